//! Withdraws the claim that properties held if programs without clients did no work.

use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::work::RunWork;

use super::report::RunReport;
use super::runnable::RunnableScenario;

const CHECK_WITHOUT_INPUT: &str = "the `check` reads the workload's output, but that had printed no line before the \
                                   crash; let the crash come later, or make the workload flush its standard output";

const GAVE_UP: &str = "the program left, or gave up after a fault of a disk, without logging its `done` or `progress` \
                       line; add runs without that fault";

pub(super) fn overrule(report: &mut RunReport, work: &RunWork, runs: &RunnableScenario) {
    if runs.excuses_idleness(work) || report.violated().is_some() {
        return;
    }
    let why = (work.why_idle())
        .or_else(|| work.has_check_without_input.then_some(CHECK_WITHOUT_INPUT))
        .or_else(|| work.has_given_up.then_some(GAVE_UP));
    let Some(why) = why else { return };
    let unchecked = PropertyResult::not_checked(ReasonKind::NothingToCheck, why);
    for (_, result) in &mut report.results {
        if matches!(result, PropertyResult::Held) {
            result.clone_from(&unchecked);
        }
    }
}
