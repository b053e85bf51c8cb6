//! The possible outcomes of sending a message over the simulated network.

use crate::values::time::Duration;

/// Whether and when a message is delivered.
///
/// ```
/// use sim_core::{Duration, DeliveryOutcome};
///
/// /// The number of times that a message arrives.
/// fn arrivals(fate: DeliveryOutcome) -> u32 {
///     match fate {
///         DeliveryOutcome::Cut | DeliveryOutcome::Lost => 0,
///         DeliveryOutcome::Arrives { copy, .. } => 1 + u32::from(copy.is_some()),
///     }
/// }
/// let ms = Duration::from_millis;
/// assert_eq!(arrivals(DeliveryOutcome::Arrives { after: ms(1), copy: Some(ms(4)) }), 2);
/// assert_eq!(arrivals(DeliveryOutcome::Lost), 0);
/// ```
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
