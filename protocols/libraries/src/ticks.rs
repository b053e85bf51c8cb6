//! Support for libraries that measure time in ticks.

use sim_core::Duration;

/// The length of a tick.
pub(crate) const TICK: Duration = Duration::from_millis(10);

/// The timer that triggers a node's next tick.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Tick;

/// Converts a duration to a number of ticks. The result is always at least 1.
pub(crate) fn ticks(length: Duration) -> u64 {
    (length.as_nanos() / TICK.as_nanos()).max(1)
}
