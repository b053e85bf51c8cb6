//! Slows down the clients of a run in the periods of `run.slow_load`.

use std::ops::Range;

use sim_core::internal::decide::DecisionHook;
use sim_core::internal::events::{Event, Observer};
use sim_core::{ClientId, Duration, Time};
use sim_probe::test_load::SLOW_INTERVAL;

/// Lengthens the pauses of the clients. A decider does not receive the time, so this observes the run too.
pub(super) struct SlowClients {
    periods: Vec<Range<Time>>,
    now: Time,
}

impl SlowClients {
    pub(super) const fn new(periods: Vec<Range<Time>>) -> Self {
        Self { periods, now: Time::ZERO }
    }
}

impl Observer for SlowClients {
    fn happened(&mut self, now: Time, _: &Event<'_>) {
        self.now = now;
    }
}

impl DecisionHook for SlowClients {
    fn gap(&mut self, _: ClientId, drawn: Duration) -> Duration {
        let is_slow = self.periods.iter().any(|period| period.contains(&self.now));
        if is_slow { drawn.max(SLOW_INTERVAL) } else { drawn }
    }
}
