//! Finds when a violation happened, which may be earlier than when it was detected.

use sim_core::Time;
use sim_run::choices::variation::RunVariation;
use sim_run::trace::run_trace::RunTrace;

use super::workers::{RerunOutcome, VariationRunner};

/// Whether the violation may have happened before it was detected, because it was only checked at the end of the run.
pub(super) fn may_be_earlier(workers: &VariationRunner<'_>, run: &RunTrace) -> bool {
    !workers.needs_ending && run.violation.is_some_and(|id| run.event(id).time == run.plan.end)
}

/// Returns the time of a violation that [may be earlier](may_be_earlier), by a binary search for the first reply that
/// makes the history invalid.
pub(super) fn violated_at(workers: &VariationRunner<'_>, run: &RunTrace, seen: Time) -> Time {
    workers.progress.is_at(|| String::from("finding when the violation happened"));
    let completed = run.operations.iter().filter_map(|operation| operation.completed);
    let mut times: Vec<Time> = completed.map(|id| run.event(id).time).collect();
    times.sort();
    times.dedup();
    let violates = |until: Time| {
        let variation = RunVariation { until: Some(until), ..RunVariation::default() };
        matches!(workers.attempt(&variation), Some(RerunOutcome::Violated(_)))
    };
    if times.last().is_none_or(|last| !violates(*last)) {
        return seen;
    }
    // Fall back to the detection time if the bisection finds nothing, which can happen when the time limit expires.
    times.get(times.partition_point(|time| !violates(*time))).copied().unwrap_or(seen)
}
