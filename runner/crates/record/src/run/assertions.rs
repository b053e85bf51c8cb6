//! Adds the assertions that programs reported to the report of a run.

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::assertions::RunAssertions;
use sim_probe::work::RunWork;

use super::report::RunReport;
use super::runnable::RunnableScenario;
use crate::verdict::assertions::AssertionTallies;
use crate::verdict::unchecked::has_fault;

/// Stores the tallies, and withdraws the claim that a property held if the programs checked nothing.
pub(super) fn add(
    report: &mut RunReport,
    assertions: RunAssertions,
    work: &RunWork,
    runs: &RunnableScenario,
) {
    if !assertions.are_expected && assertions.states.is_empty() {
        return;
    }
    if let Some(why) = why_unchecked(&assertions, work, runs)
        && let Some((_, result @ PropertyResult::Held)) =
            report.results.iter_mut().find(|(property, _)| *property == ASSERTIONS)
    {
        *result = PropertyResult::not_checked(ReasonKind::NothingToCheck, why);
    }
    report.evidence.assertions = AssertionTallies::of_run(assertions, has_fault(report));
}

fn why_unchecked(
    assertions: &RunAssertions,
    work: &RunWork,
    runs: &RunnableScenario,
) -> Option<&'static str> {
    if !assertions.are_expected
        || runs.scenario.is_evidence_optional
        || assertions.has_checked_any()
    {
        return None;
    }
    if !assertions.has_output {
        return Some(
            "no SDK reported anything; check that the program was built with one, or remove `config.antithesis`",
        );
    }
    runs.needs_true_assertion(work).then_some("no assertion of an SDK was reached and true")
}
