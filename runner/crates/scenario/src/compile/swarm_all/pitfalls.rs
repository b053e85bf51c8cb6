//! Warns about written values that are used as they are, but keep a swarm from showing what its author expects.

use super::Inputs;
use super::timing::Timing;
use crate::compile::{given, section};
use crate::model::durations::slow_case;
use crate::model::requester::Requester;

/// Returns the warnings for the verdict.
pub(super) fn warnings(inputs: &Inputs<'_>, timing: &Timing) -> Vec<String> {
    let Inputs { document, metadata, .. } = inputs;
    let (clients, chaos) = (section(&document.clients), timing.chaos);
    let mut warnings = Vec::new();
    if document.script.is_some() && document.clients.is_none() && !metadata.operations.is_empty() {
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
        warnings.push(match inputs.requester {
            Requester::Swarm => format!(
                "a client may send no request in the {chaos} of faults; lower `clients.think`, or raise `run.chaos`"
            ),
            // A table ignores `run.chaos`, and its faults have another length.
            Requester::Table { .. } => "a client may send no request during a fault; lower `clients.think`".into(),
        });
    }
    warnings.extend(mismatched_reads(inputs));
    warnings
}

/// Warns if a mix writes only registers and reads only lists, or the reverse. Their operations have similar names.
fn mismatched_reads(inputs: &Inputs<'_>) -> Option<String> {
    let mix = section(&section(&inputs.document.clients)?.mix)?;
    let has =
        |operation: &str| mix.0.iter().any(|(name, _)| name.value.as_deref() == Some(operation));
    let pairs = inputs.metadata.fault_model.substitutes;
    let &(get, read) = pairs.iter().find(|(original, _)| *original == "get")?;
    let writes = || pairs.iter().filter(|(original, _)| *original != get);
    let (written, needed) = match (writes().any(|it| has(it.0)), writes().any(|it| has(it.1))) {
        (true, false) => (read, get),
        (false, true) => (get, read),
        _ => return None,
    };
    has(written).then(|| {
        format!("`{written}` cannot see what the other operations in `clients.mix` write; use `{needed}`")
    })
}
