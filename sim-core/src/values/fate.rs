//! What the network does with a message.

use crate::values::time::Duration;

/// Whether and when a message is delivered.
///
/// ```
/// use sim_core::{Duration, Fate};
///
/// /// The number of times that a message arrives.
/// fn arrivals(fate: Fate) -> u32 {
///     match fate {
///         Fate::Cut | Fate::Lost => 0,
///         Fate::Arrives { copy, .. } => 1 + u32::from(copy.is_some()),
///     }
/// }
/// let ms = Duration::from_millis;
/// assert_eq!(arrivals(Fate::Arrives { after: ms(1), copy: Some(ms(4)) }), 2);
/// assert_eq!(arrivals(Fate::Lost), 0);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// The message is dropped, because a partition or another fault blocks its link.
    Cut,
    /// The message is lost in transit.
    Lost,
    /// The message is delivered.
    Arrives {
        /// The time from sending to delivery.
        after: Duration,
        /// The latency of a duplicate, if there is one.
        copy: Option<Duration>,
    },
}
