//! Reports what `state_is_restored` verified in a run that did not violate it.

use sim_core::internal::engine::Simulator;
use sim_core::internal::report::{Warning, WarningKind};
use sim_core::report::{PropertyResult, ReasonKind};

/// Returns whether the property held or was not checked.
pub(crate) fn result(simulation: &dyn Simulator) -> PropertyResult {
    match simulation.restore_audit() {
        Some(audit) => audit.result(),
        None => PropertyResult::not_checked(
            ReasonKind::NothingToCheck,
            "it only applies to state machines that write a log of records; remove it from `expect`",
        ),
    }
}

/// Returns a warning for each exemption that the run did not need.
pub(crate) fn unused_exemptions(simulation: &dyn Simulator) -> Vec<Warning> {
    let Some(audit) = simulation.restore_audit() else { return Vec::new() };
    let warnings = audit.unused_exemptions().map(|exemption| {
        let text = format!(
            "`{exemption}` under `may_lose` matched nothing; check its spelling, or remove it if more seeds do not need it either"
        );
        Warning::new(exemption.to_string(), text).with_kind(WarningKind::Unanimous)
    });
    warnings.collect()
}
