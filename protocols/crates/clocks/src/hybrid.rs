//! Hybrid logical clocks (Kulkarni et al. 2014).

use sim_protocol_parts::prelude::*;

/// A hybrid logical timestamp: the latest wall-clock reading in an event's causal history, and a counter that orders
/// events with the same reading.
///
/// It orders events like a Lamport clock, while staying close to physical time.
///
/// ```
/// use sim_clocks::HybridTimestamp;
/// use sim_core::Time;
///
/// let at = |nanos, counter| HybridTimestamp { time: Time::from_nanos(nanos), counter };
/// // The counter is reset if the wall clock has advanced, and incremented otherwise.
/// assert_eq!(at(10, 5).next(Time::from_nanos(11)), at(11, 0));
/// assert_eq!(at(10, 5).next(Time::from_nanos(9)), at(10, 6));
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{time}+{counter}")]
pub struct HybridTimestamp {
    /// The physical component: the latest known wall-clock reading (`l` in Kulkarni et al. 2014).
    pub time: Time,
    /// The logical component, which orders events that have the same `time` (`c` in Kulkarni et al. 2014).
    pub counter: u64,
}

impl HybridTimestamp {
    /// Returns the timestamp of the next event, given the node's current wall-clock time.
    ///
    /// When a message is received, call this method on the greater of the local and received timestamps. That is
    /// equivalent to the receive rule in Kulkarni et al. (2014, figure 5), because each of the rule's four cases either
    /// resets the counter or increments the counter of the greater timestamp.
    #[must_use]
    pub const fn next(self, wall: Time) -> Self {
        if wall.as_nanos() > self.time.as_nanos() {
            Self { time: wall, counter: 0 }
        } else {
            Self { time: self.time, counter: self.counter + 1 }
        }
    }

    /// Returns how far this timestamp is ahead of `wall`.
    #[must_use]
    pub const fn ahead_of(self, wall: Time) -> Duration {
        self.time.since(wall)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A reference implementation of the rule for receiving a message, following Kulkarni et al. (2014, figure 5).
    fn figure_5(own: HybridTimestamp, received: HybridTimestamp, wall: Time) -> HybridTimestamp {
        let time = own.time.max(received.time).max(wall);
        let counter = if time == own.time && time == received.time {
            own.counter.max(received.counter) + 1
        } else if time == own.time {
            own.counter + 1
        } else if time == received.time {
            received.counter + 1
        } else {
            0
        };
        HybridTimestamp { time, counter }
    }

    #[test]
    fn a_receipt_follows_figure_5_of_the_paper() {
        let readings = || (0..4).map(Time::from_nanos);
        let times = || {
            readings().flat_map(|time| (0..4).map(move |counter| HybridTimestamp { time, counter }))
        };
        for (own, received) in times().flat_map(|own| times().map(move |received| (own, received)))
        {
            for wall in readings() {
                let next = own.max(received).next(wall);
                assert_eq!(next, figure_5(own, received, wall), "{own:?} {received:?} {wall}");
                assert!(next > own && next > received);
            }
        }
    }
}
