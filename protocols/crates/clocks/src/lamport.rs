//! Lamport clocks (Lamport 1978).

use sim_protocol_parts::prelude::*;

/// A Lamport timestamp. If event A happened before event B, then A has a lower timestamp than B.
///
/// A lower timestamp does not imply that an event happened before another, because the two may be concurrent. Events
/// can be totally ordered by comparing their timestamps and breaking ties by node ID.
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
