//! The two clocks that a handler can read.

use std::time::{Instant, SystemTime};

use sim_core::Time;

/// A monotonic clock that continues across restarts, as that of a simulated machine does.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    started: Instant,
    start: Time,
}

impl Clock {
    /// Starts from the wall clock, so that downtime counts, but never before a time that a record may contain.
    pub(crate) fn resume(stored: Option<Time>) -> Self {
        Self { started: Instant::now(), start: wall().max(stored.unwrap_or_default()) }
    }

    pub(crate) fn now(self) -> Time {
        self.start.saturating_add(self.started.elapsed().into())
    }

    /// Returns the monotonic clock and the wall clock.
    pub(crate) fn read(self) -> (Time, Time) {
        (self.now(), wall())
    }
}

fn wall() -> Time {
    SystemTime::now().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wall_clock_that_was_set_back_does_not_move_the_monotonic_one() {
        let stored = wall() + sim_core::Duration::from_secs(86_400);
        let (now, wall) = Clock::resume(Some(stored)).read();
        assert!(wall < stored && stored <= now);
    }
}
