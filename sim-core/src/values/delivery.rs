//! The possible outcomes of sending a message over the simulated network.

use crate::values::time::Duration;

/// Whether and when a message is delivered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DeliveryOutcome {
    /// The message is dropped, because a partition or another fault blocks its link.
    Cut,
    /// The message is lost in transit.
    Lost,
    /// The message is delivered.
    Arrives {
        /// The time from sending to delivery.
        after: Duration,
        /// If the network duplicates the message, the latency of the second copy.
        copy: Option<Duration>,
    },
}
