//! Lamport clocks (Lamport 1978).

use sim_protocol_parts::prelude::*;

/// A Lamport timestamp. If one event happened before another, it has a lower timestamp.
///
/// The converse does not hold: an event with a lower timestamp may be concurrent with the other. Breaking ties by node
/// ID gives a total order.
///
/// ```
/// use sim_clocks::Lamport;
///
/// let (latest, received) = (Lamport(3), Lamport(7));
/// assert_eq!(latest.max(received).next(), Lamport(8));
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0:?}")]
pub struct Lamport(pub u64);

impl Lamport {
    /// Returns the timestamp of the next event (rule IR1). When receiving a message, call this on the greater of the
    /// local and received timestamps (rule IR2).
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}
