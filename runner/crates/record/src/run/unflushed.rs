//! Keeps a run from passing if a forbidden line or a false assertion may still be in the buffer of a program.

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::work;

use super::checks::CheckedRun;
use super::runnable::RunnableScenario;

/// This ends the programs, so the run cannot continue afterwards.
pub(super) fn check(checked: &mut CheckedRun, runs: &RunnableScenario) {
    let has_failed =
        checked.results.iter().any(|(_, it)| matches!(it, PropertyResult::Violated(_)));
    if has_failed || runs.scenario.is_evidence_optional {
        return;
    }
    let machines = work::access(|run| run.programs.machines()).unwrap_or_default();
    if let Some(text) = machines.iter().find_map(|machine| machine.find_unflushed_line()) {
        checked.set(ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text));
    }
}
