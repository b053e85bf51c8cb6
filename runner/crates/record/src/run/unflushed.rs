//! Keeps a run from passing if a forbidden line or a false assertion may still be in the buffer of a program.

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::work::RunWork;

use super::report::RunReport;
use super::runnable::RunnableScenario;

/// This ends the programs, so the run cannot continue afterwards.
pub(super) fn overrule(report: &mut RunReport, work: &RunWork, runs: &RunnableScenario) {
    if !report.has_passed() || runs.scenario.is_evidence_optional {
        return;
    }
    if let Some(text) = work.programs.machines().find_map(|it| it.find_unflushed_line()) {
        report.results.retain(|(property, _)| *property != ASSERTIONS);
        report.results.push((ASSERTIONS, PropertyResult::not_checked(ReasonKind::Undecided, text)));
    }
}
