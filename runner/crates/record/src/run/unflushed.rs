//! Keeps a run from passing if a forbidden line or a false assertion may have stayed in the buffer of a program.

use std::rc::Rc;

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::programs::Programs;
use sim_probe::unflushed::BufferCheck;

use super::report::RunReport;
use super::runnable::RunnableScenario;

/// Returns a check for one run, if the scenario needs one.
pub(super) fn new_check(runs: &RunnableScenario) -> Option<Rc<BufferCheck>> {
    (runs.facts.runs_programs && !runs.scenario.is_evidence_optional).then(Rc::default)
}

/// This ends the programs, so the run cannot continue afterwards.
pub(super) fn overrule(report: &mut RunReport, check: Option<&BufferCheck>, programs: &Programs) {
    if let Some(text) = check.filter(|_| report.has_passed()).and_then(|it| it.finish(programs)) {
        report.set(ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text));
    }
}
