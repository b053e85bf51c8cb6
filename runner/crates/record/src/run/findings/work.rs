//! Withdraws the claim that properties held if programs without clients did no work, or did not complete it.

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind, Warning};
use sim_probe::work::RunWork;

use crate::run::report::RunReport;
use crate::run::scenario::runnable::RunnableScenario;

const CHECK_WITHOUT_INPUT: &str = "the `check` reads the workload's output, but that had printed no line before the \
                                   crash; let the crash come later, or make the workload flush its standard output";

const GAVE_UP: &str = "the program left, or gave up after a fault of a disk, without logging its `done` or `progress` \
                       line; add runs without that fault";

const LATE_FAULTS: &str = "the tests had finished before the first fault, so nothing used the servers after it; let the \
                           fault come earlier, or the tests run for longer";

pub(crate) fn overrule(report: &mut RunReport, work: &RunWork, runs: &RunnableScenario) {
    overrule_overdue_check(report, work, runs);
    if runs.excuses_idleness(work) || report.violated().is_some() {
        return;
    }
    let why = (work.why_idle())
        .or_else(|| work.has_check_without_input.then_some(CHECK_WITHOUT_INPUT))
        .or_else(|| work.has_given_up.then_some(GAVE_UP))
        .or_else(|| work.has_only_late_faults.then_some(LATE_FAULTS));
    let Some(why) = why else { return };
    let unchecked = PropertyResult::not_checked(ReasonKind::NothingToCheck, why);
    for (_, result) in &mut report.results {
        if matches!(result, PropertyResult::Held) {
            result.clone_from(&unchecked);
        }
    }
}

/// An ending waits for such a check, but the run may have none, or may ignore the node.
fn overrule_overdue_check(report: &mut RunReport, work: &RunWork, runs: &RunnableScenario) {
    let overdue = work.check_deadlines.iter().find(|(_, deadline)| **deadline <= report.ended);
    if let Some((node, _)) = overdue.filter(|_| report.has_passed()) {
        let text = format!(
            "the `check` on {} did not end in time, but may have been waiting for another node; let `run.ending` wait for it",
            runs.names().node(*node)
        );
        report.set(ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text));
    }
}

/// Describes a line that may be forbidden. Call this when the run is over.
pub(crate) fn ambiguous_line(work: &RunWork) -> Option<String> {
    let cut_off = || work.programs.machines().find_map(|it| it.find_cut_off_line());
    work.ambiguous_line.clone().or_else(cut_off)
}

pub(crate) fn overrule_ambiguous_line(
    report: &mut RunReport,
    work: &RunWork,
    runs: &RunnableScenario,
) {
    let Some(text) = ambiguous_line(work).filter(|_| report.has_passed()) else { return };
    if runs.scenario.is_evidence_optional {
        report.warnings.push(Warning::new("ambiguous line", text));
    } else {
        report.set(ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text));
    }
}
