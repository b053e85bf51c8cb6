//! The time of a violation.

use sim_core::Time;

use super::workers::{RunResult, Workers};
use sim_record::chronicle::Chronicle;
use sim_record::variation::Variation;

/// The time of the violation. An invariant is violated when that is seen. A history is judged at the end of the run; it
/// was violated by the first answer after which a run that ends there violates the property too.
pub(super) fn broken(workers: &Workers<'_>, run: &Chronicle, seen: Time) -> Time {
    let is_at_the_end = run.violation.is_some_and(|id| run.event(id).time == run.world.end);
    if !is_at_the_end {
        return seen;
    }
    workers.progress.is_at(|| String::from("finding when the violation happened"));
    let completed = run.operations.iter().filter_map(|operation| operation.completed);
    let mut times: Vec<Time> = completed.map(|id| run.event(id).time).collect();
    times.sort();
    times.dedup();
    let breaks = |until: Time| {
        let variation = Variation { until: Some(until), ..Variation::default() };
        matches!(workers.attempt(&variation), Some(RunResult::Broke(_)))
    };
    if times.last().is_none_or(|last| !breaks(*last)) {
        return seen;
    }
    // Attempts break nothing once the budget is spent.
    times.get(times.partition_point(|time| !breaks(*time))).copied().unwrap_or(seen)
}
