//! Lamport clocks (Lamport 1978).

use sim_protocol_parts::prelude::*;

/// The time of a Lamport clock: a number that is higher than those of all causes of the event.
///
/// The converse fails: of two events with different times, the earlier one need not be a cause of
/// the later one. Ties between nodes are broken by the node, which gives a total order.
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
    /// The time of the next event (rule IR1). For a received message, the clock first takes the
    /// greater of both times (rule IR2).
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}
