//! Records the failing run within the budget.

use std::ops::ControlFlow;

use sim_core::Duration;

use super::workers::Workers;
use sim_record::chronicle::{Chronicle, Lines};
use sim_record::outcome::Outcome;
use sim_record::run::stopwatch::Stopwatch;
use sim_record::run::watch::{self, Position};
use sim_record::variation::Variation;

/// The failing run, and the lines of code that it took.
pub(super) struct Recorded {
    pub(super) run: Chronicle,
    pub(super) lines: Lines,
    /// Whether there was time to record the states of processes.
    pub(super) has_states: bool,
}

impl Recorded {
    /// The states may take a hundred times as long as the rest, so they get half of the time at most. The run without
    /// them is recorded in any case: no explanation can do with less.
    pub(super) fn of(workers: &Workers<'_>, outcome: &Outcome) -> Self {
        workers.progress.is_at(|| String::from("recording the events of the run"));
        let record = |has_states| {
            let as_it_is = Variation::default();
            let (run, lines) =
                workers.scenario.chronicle_with_lines(workers.seed, &as_it_is, has_states);
            Self { run, lines, has_states }
        };
        let allowed = Duration::from_nanos(workers.deadline.left().as_nanos() / 2);
        let (clock, all) = (Stopwatch::start(), outcome.counters.events);
        let watch = move |at: Position| match is_too_slow(clock.elapsed(), allowed, at.events, all)
        {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        };
        watch::watched(watch, || record(true)).unwrap_or_else(|| record(false))
    }
}

/// Whether all events would take longer than allowed, at the pace of the first ones. States grow, so the pace does not
/// improve. It is judged only after a tenth of the allowed time, which a short stall of the machine does not fill.
fn is_too_slow(spent: Duration, allowed: Duration, events: u64, all: u64) -> bool {
    let (spent, allowed) = (u128::from(spent.as_nanos()), u128::from(allowed.as_nanos()));
    spent >= allowed / 10 && spent * u128::from(all) >= allowed * u128::from(events)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_are_given_up_as_soon_as_their_pace_shows() {
        let after = |seconds, events| {
            is_too_slow(Duration::from_secs(seconds), Duration::from_secs(30), events, 100_000)
        };
        assert!(!after(2, 1_000), "it is too early to tell");
        assert!(after(3, 5_000) && !after(3, 20_000));
        assert!(after(30, 99_000) && !after(29, 99_000));
    }
}
