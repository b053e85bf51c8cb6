//! Lamport clocks (Lamport 1978).

use sim_protocol_parts::prelude::*;

/// A Lamport timestamp. If one event happened before another, it has a lower timestamp.
///
/// The converse does not hold: an event with a lower timestamp may be concurrent with the other. Breaking ties by node
/// ID gives a total order.
///
/// ```
/// use sim_clocks::LamportTimestamp;
///
/// let (latest, received) = (LamportTimestamp(3), LamportTimestamp(7));
/// assert_eq!(latest.max(received).next(), LamportTimestamp(8));
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0:?}")]
pub struct LamportTimestamp(pub u64);

impl LamportTimestamp {
    /// Returns the timestamp of the next event. When receiving a message, call this on the greater of the local and
    /// received timestamps (Lamport 1978, rules IR1 and IR2).
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}
