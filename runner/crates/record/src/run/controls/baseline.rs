//! Repeats a seed without some or all of its faults, to show how the system behaves by design.

use sim_core::engine::Continuation;
use sim_core::fault::{Fault, FaultCategory};

use crate::run::ending::cluster::active_faults;
use crate::run::ending::{EndingRule, survey};
use crate::run::process::watch;
use crate::run::scenario::runnable::{RunSetup, RunnableScenario};

/// Returns the faults whose effects the system still had to bear at the end, or `None` if it had no others.
pub(crate) fn lasting_faults(run: &dyn Continuation) -> Option<Vec<Fault>> {
    let active = active_faults(run).map(|(_, fault)| fault);
    let changes = run.world().faults.iter().filter(|fault| changes_cluster(fault));
    let lasting: Vec<Fault> =
        active.filter(|fault| !changes_cluster(fault)).chain(changes).cloned().collect();
    // Crashes in the middle of a step, and tampered messages, are not in the list.
    let has_others = lasting.len() < run.world().faults.len() || !run.world().traps.is_empty();
    has_others.then_some(lasting)
}

const fn changes_cluster(fault: &Fault) -> bool {
    matches!(fault.kind.family(), FaultCategory::Start | FaultCategory::Upgrade)
}

/// Whether the system keeps serving its workload if it only has the given faults.
pub(crate) fn serves_workload(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    faults: &[Fault],
) -> bool {
    let adjust = |RunSetup { plan, schedule, .. }: &mut RunSetup| {
        *schedule = None;
        plan.faults = None;
        plan.world.faults = faults.to_vec();
        plan.world.traps.clear();
        plan.timing = None;
        plan.restore_check = None;
    };
    scenario.hidden_session(rule.seed, adjust, |run, _| {
        watch::resume(run);
        // A control run that does not finish excuses nothing.
        run.violation().is_some() || !survey::was_silent(run, rule)
    })
}
