//! Adds the assertions that programs reported to the report of a run.

use sim_probe::assertions::RunAssertions;
use sim_scenario::rules::RequiredWork;

use crate::evidence::assertions::AssertionTallies;
use crate::findings::Findings;
use crate::report::RunReport;
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;

/// Stores the tallies, and finds out whether the programs have asserted too little.
pub(super) fn read(
    machines: &Machines,
    runs: &RunnableScenario,
    report: &mut RunReport,
    findings: &mut Findings,
) {
    let mut assertions = RunAssertions::default();
    machines.reports().for_each(|(_, it)| assertions.merge(&it.assertions));
    if !assertions.are_expected && assertions.states.is_empty() {
        return;
    }
    let why = why_unchecked(&assertions, runs);
    report.evidence.assertions = AssertionTallies::of_run(assertions, report.has_fault());
    findings.missing_assertion = why.or_else(|| why_regression_is_unchecked(report, runs));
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

fn why_unchecked(assertions: &RunAssertions, runs: &RunnableScenario) -> Option<&'static str> {
    if !assertions.are_expected
        || runs.rules().evidence.work == RequiredWork::Nothing
        || assertions.has_checked_any()
    {
        return None;
    }
    if !assertions.has_output {
        return Some(
            "no SDK reported anything; check that the program was built with one, or remove `config.antithesis`",
        );
    }
    runs.needs_true_assertion().then_some("no assertion of an SDK was reached and true")
}
