//! Decides whether a test may have failed because the simulated kernel has neither `inotify` nor terminals.

use std::collections::BTreeSet;

use crate::ending::baseline;
use crate::findings::{Excuse, ExcuseKind};
use crate::report::RunReport;
use crate::scenario::hidden::unobserved;
use crate::scenario::machines::Machines;
use crate::scenario::{RunSetup, RunnableScenario};
use crate::seed::seed_runner::SeedRunner;

/// Returns an excuse and its description for a test that has failed after these declined `calls`, unless another seed shows
/// that it can do without them.
///
/// Only the two adjacent seeds are tried, so the result depends on no other run of the sweep. That loses nothing, because a
/// range of seeds that has both passes and failures has one next to the other.
pub(super) fn find_excuse(
    scenario: &RunnableScenario,
    report: &RunReport,
    calls: &BTreeSet<String>,
) -> Option<(Excuse, String)> {
    let (seed, (_, failure)) = (report.seed, report.violated()?);
    let mut neighbours = [seed.checked_sub(1), seed.checked_add(1)].into_iter().flatten();
    if neighbours.any(|other| unobserved(|| passes_without(scenario, other, calls))) {
        return None;
    }
    let text = format!(
        "the test failed, possibly because the simulated kernel declined {}; do not run the cases that try `inotify` or a \
         terminal\n{}",
        Vec::from_iter(calls.iter().map(String::as_str)).join(", "),
        failure.text
    );
    Some((ExcuseKind::MissingFeature.of_cluster(), text))
}

/// The control run has no faults, because a saved failure gives every seed those of the one that failed.
fn passes_without(scenario: &RunnableScenario, seed: u64, calls: &BTreeSet<String>) -> bool {
    let without_faults = |setup: &mut RunSetup| {
        let mut faults = std::mem::take(&mut setup.inputs.plan.faults);
        faults.retain(baseline::changes_cluster);
        baseline::replace_faults(setup, faults);
    };
    let mut runner = SeedRunner::new(scenario);
    runner.seek_only_violations();
    let (report, ()) = runner.run_with(seed, without_faults);
    let machines = runner.simulation().continuation().map(|run| Machines::of(run));
    report.has_passed()
        && machines.is_some_and(|it| it.stalls().missing_features.is_superset(calls))
}
