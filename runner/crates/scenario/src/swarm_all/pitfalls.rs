//! Warns about written values that are used as they are, but keep a swarm from showing what its author expects.

use sim_core::fault::FaultCategory;
use sim_core::subject::PermanentCrashTolerance;

use super::Inputs;
use super::timing::{Timing, slow_case};
use crate::compile::{given, section};
use crate::schema::ScenarioDocument;

/// Returns the warnings for the verdict.
pub(super) fn warnings(inputs: &Inputs<'_>, timing: &Timing, checks_liveness: bool) -> Vec<String> {
    let Inputs { document, facts, .. } = inputs;
    let (clients, chaos) = (section(&document.clients), timing.chaos);
    let mut warnings = Vec::new();
    if document.script.is_some() && document.clients.is_none() && !facts.operations.is_empty() {
        warnings.push(String::from(
            "the `script` replaces the random requests and their liveness check; to keep them, add \
             `clients: { count: 4 }`",
        ));
    }
    if clients.and_then(|it| given(&it.from)).is_some_and(|from| from >= chaos) {
        warnings.push(format!(
            "no request meets a random fault, because the faults end at {chaos}; lower `clients.from`"
        ));
    }
    if clients.and_then(|it| given(&it.think)).is_some_and(|think| slow_case(think) >= chaos) {
        warnings.push(format!(
            "a client may send no request in the {chaos} of faults; lower `clients.think`, or raise `run.chaos`"
        ));
    }
    if checks_liveness
        && facts.fault_model.deaths == PermanentCrashTolerance::None
        && has_permanent_crash(document)
    {
        warnings.push(String::from(
            "a crash under `faults` never ends, and the protocol does not guarantee liveness after that; add `until`",
        ));
    }
    warnings
}

fn has_permanent_crash(document: &ScenarioDocument) -> bool {
    let entries =
        section(&document.faults).into_iter().flatten().filter_map(|entry| entry.value.as_ref());
    let endless =
        entries.filter(|fault| fault.keys.until.is_none() && fault.keys.lasting.is_none());
    let kinds: Vec<FaultCategory> =
        endless.flat_map(|fault| &fault.kinds).map(|it| it.kind.family).collect();
    kinds.contains(&FaultCategory::Crash) && !kinds.contains(&FaultCategory::Restart)
}
