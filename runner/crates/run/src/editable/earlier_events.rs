//! Checks that a change leaves the run before it as it was.
//!
//! The engine keys its random numbers by what they decide, so that is normally the case. However, a few features plan
//! ahead. With `ties: seeded`, the order of simultaneous events depends on how many faults there are, and a load that stops
//! after the recovery waits for the last fault. Running both scenarios detects these and any other such dependency.

use sim_core::Time;

use super::RefusedChange;
use crate::scenario::RunnableScenario;
use crate::seed::options::RunOptions;
use crate::trace::run_trace::{EventId, RunTrace, TraceCaptureOptions};

/// Longer runs are not compared, because no interactive view can show them.
const MAX_EVENTS: usize = 1_000_000;

/// Compares the events before `time` in the scenarios before and after a change.
pub(super) fn compare(
    scenarios: [&RunnableScenario; 2],
    seed: u64,
    time: Time,
) -> Result<(), RefusedChange> {
    let options = TraceCaptureOptions {
        until: time,
        most_events: MAX_EVENTS,
        ..TraceCaptureOptions::without_states()
    };
    let runs = scenarios.map(|it| it.try_run(seed, RunOptions::capturing(options.clone())));
    let [Some(before), Some(after)] = runs else { return Ok(()) };
    if let Some(began) = before.report.ending.began.filter(|began| *began < time) {
        return Err(RefusedChange::InEnding(began));
    }
    // A missed deadline stops a run, which continues if the change moves that deadline.
    let time =
        if before.report.violated().is_some() { time.min(before.report.ended) } else { time };
    let (mut before, mut after) = (events(&before.captured, time), events(&after.captured, time));
    loop {
        match (before.next(), after.next()) {
            (one, other) if one != other => {
                let first = one.into_iter().chain(other).map(|(time, ..)| time).min();
                return Err(RefusedChange::AltersEarlierEvents(first.unwrap_or(time)));
            }
            (None, _) => return Ok(()),
            (Some(_), _) => {}
        }
    }
}

/// Describes the events before `time`.
fn events(run: &RunTrace, time: Time) -> impl Iterator<Item = (Time, String, String)> {
    let ids = (0..run.events.len()).map(EventId).filter(|id| Some(*id) != run.violation);
    ids.take_while(move |id| run.event(*id).time < time)
        .map(|id| (run.event(id).time, run.whose(id), run.headline(id)))
}
