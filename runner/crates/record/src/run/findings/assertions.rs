//! Adds the assertions that programs reported to the report of a run.

use sim_core::check::builtin::ASSERTIONS;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_probe::assertions::RunAssertions;
use sim_probe::work::RunWork;

use crate::run::report::RunReport;
use crate::run::scenario::runnable::RunnableScenario;
use crate::verdict::assertions::AssertionTallies;
use crate::verdict::unchecked::has_fault;

/// Stores the tallies, and withdraws the claim that a property held if the programs checked nothing.
pub(crate) fn add(
    report: &mut RunReport,
    assertions: RunAssertions,
    work: &RunWork,
    runs: &RunnableScenario,
) {
    if !assertions.are_expected && assertions.states.is_empty() {
        return;
    }
    let why = why_unchecked(&assertions, work, runs);
    report.evidence.assertions = AssertionTallies::of_run(assertions, has_fault(report));
    if let Some(why) = why.or_else(|| why_regression_is_unchecked(report, runs))
        && let Some((_, result @ PropertyResult::Held)) =
            report.results.iter_mut().find(|(property, _)| *property == ASSERTIONS)
    {
        *result = PropertyResult::not_checked(ReasonKind::NothingToCheck, why);
    }
}

/// Without variations, only the exact case can reach the assertion that had failed.
fn why_regression_is_unchecked(
    report: &RunReport,
    runs: &RunnableScenario,
) -> Option<&'static str> {
    let message = runs.scenario.regression.as_ref()?.assertion.as_ref()?;
    (!runs.relies_on_variations && !report.has_reached_assertion(message))
        .then_some("the run did not reach the assertion under `regression.assertion`")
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
