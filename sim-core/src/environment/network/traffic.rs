//! Queueing on links and nodes that have limited capacity.

use std::collections::BTreeMap;

use super::{DeliveryOutcome, EndpointIndex, Link, happens, key_of};
use crate::values::chance::{DelayDistribution, Probability};
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};
use crate::values::units::Bandwidth;

/// Capacity limits that apply to all links and nodes. By default there are none: a link carries any number of messages
/// at once, and a node processes a message instantly.
///
/// ```
/// use sim_core::internal::Simulation;
/// use sim_core::{Duration, MachineId, Time};
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// setup.plan.traffic.processing = Duration::from_millis(3).into();
/// let mut run = Simulation::new(setup);
/// while run.process(MachineId(2)).is_none_or(|node| node.seen < 7) && run.next_event() {}
/// // `n0` broadcasts after 10 ms. The message takes 1 ms to arrive, and 3 ms to process.
/// assert_eq!(run.now(), Time::ZERO + Duration::from_millis(10 + 1 + 3));
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrafficLimits {
    /// The bandwidth of each link in each direction. A message is queued until all earlier messages on the link have
    /// been transmitted. The [size](crate::internal::hash::size) of a message is the total size of its fields.
    pub bandwidth: Option<Bandwidth>,
    /// Whether the messages of a link arrive in the order in which they were sent.
    pub ordered: bool,
    /// If set, losses come in bursts of this duration, during which a link drops every message.
    pub bursts: Option<Duration>,
    /// If set, time is divided into periods of this length, and each connection is reset at a random instant in every
    /// period. A reset drops all messages in flight on the connection.
    pub resets: Option<Duration>,
    /// How long a node takes to process a message or request before it can start the next one.
    pub processing: DelayDistribution,
}

impl Default for TrafficLimits {
    fn default() -> Self {
        Self {
            bandwidth: None,
            ordered: false,
            bursts: None,
            resets: None,
            processing: DelayDistribution::NONE,
        }
    }
}

/// The queueing state of all links and nodes.
pub(crate) struct TrafficQueues {
    limits: TrafficLimits,
    /// The queue of each link that has carried a message, keyed by (sender, receiver).
    links: BTreeMap<(EndpointIndex, EndpointIndex), LinkQueue>,
    /// For each node, the time at which it will finish processing its queued messages.
    free: Vec<Time>,
}

/// The queueing state of one link.
#[derive(Clone, Copy)]
struct LinkQueue {
    /// When the link finishes transmitting its last message.
    free: Time,
    /// The latest arrival time of any message sent on this link so far.
    last: Time,
}

/// Tags that are mixed into a link's random seed, so that loss bursts and connection resets use independent random
/// numbers.
const BURST: u64 = 5;
const RESET: u64 = 6;

impl TrafficQueues {
    pub(super) const fn new(limits: TrafficLimits) -> Self {
        Self { limits, links: BTreeMap::new(), free: Vec::new() }
    }

    /// Returns whether bandwidth is limited, in which case a message's size affects its delivery time.
    pub(super) const fn limits_bandwidth(&self) -> bool {
        self.limits.bandwidth.is_some()
    }

    pub(super) const fn stop_resets(&mut self) {
        self.limits.resets = None;
    }

    pub(super) fn backlog_ends(&self) -> Time {
        let links = self.links.values().map(|link| link.free);
        links.chain(self.free.iter().copied()).max().unwrap_or(Time::ZERO)
    }

    /// Whether nodes need time to process a message.
    pub(super) fn processes(&self) -> bool {
        self.limits.processing != DelayDistribution::NONE
    }

    /// Decides whether a message is lost. If losses come in bursts, time is divided into windows, and the link drops
    /// either all or none of the messages in each window. This is the channel model of Gilbert (1960), but with
    /// fixed-length windows.
    pub(super) fn loses(&self, key: RngKey, message: RngKey, now: Time, loss: Probability) -> bool {
        let Some(burst) = self.limits.bursts else { return happens(message, super::LOSS, loss) };
        let window = now.as_nanos() / burst.as_nanos();
        happens(key.about(window), BURST, loss)
    }

    /// Adjusts when and whether a message is delivered, to account for limited bandwidth, in-order delivery and
    /// connection resets.
    pub(super) fn carry(
        &mut self,
        link: Link,
        network: RngKey,
        (now, size): (Time, u64),
        delivery: DeliveryOutcome,
    ) -> DeliveryOutcome {
        let TrafficLimits { bandwidth, ordered, resets: every, .. } = self.limits;
        if bandwidth.is_none() && !ordered && every.is_none() {
            return delivery;
        }
        let idle = LinkQueue { free: Time::ZERO, last: Time::ZERO };
        let queue = self.links.entry((link.from, link.to)).or_insert(idle);
        // A message that is lost in transit still uses bandwidth.
        if let Some(bandwidth) = bandwidth {
            queue.free = queue.free.max(now).saturating_add(bandwidth.time_for(size));
        }
        let leaves = queue.free.max(now);
        let DeliveryOutcome::Arrives { after, copy } = delivery else { return delivery };
        let mut arrival = |after: Duration| {
            let mut at = leaves.saturating_add(after);
            if ordered {
                // Deliver strictly after the previous message, because simultaneous events may be reordered.
                at = at.max(queue.last.saturating_add(Duration::from_nanos(1)));
            }
            let both = || Link { from: link.from.min(link.to), to: link.from.max(link.to) };
            let resets = |every| resets_between(key_of(network, both()), every, now, at);
            if every.is_some_and(resets) {
                return None;
            }
            queue.last = queue.last.max(at);
            Some(at.since(now))
        };
        match arrival(after) {
            None => DeliveryOutcome::Lost,
            Some(after) => DeliveryOutcome::Arrives { after, copy: copy.and_then(arrival) },
        }
    }

    /// Queues a message at a node, and returns when the node will have finished processing it.
    pub(super) fn enqueue_at_node(
        &mut self,
        node: EndpointIndex,
        message: RngKey,
        now: Time,
    ) -> Time {
        let index = node.0 as usize;
        if self.free.len() <= index {
            self.free.resize(index + 1, Time::ZERO);
        }
        let takes = self.limits.processing.draw(&mut message.draw());
        self.free[index] = self.free[index].max(now).saturating_add(takes);
        self.free[index]
    }
}

/// Whether a connection is reset in the interval `(from, to]`. There is one reset in each window of length `every`.
fn resets_between(both: RngKey, every: Duration, from: Time, to: Time) -> bool {
    let window = |time: Time| time.as_nanos() / every.as_nanos();
    let (first, last) = (window(from), window(to));
    // An interval that spans a whole window always contains a reset.
    last - first > 1
        || (first..=last).any(|window| {
            let reset = both.about(window).about(RESET).draw().below(every.as_nanos());
            let reset = window.saturating_mul(every.as_nanos()).saturating_add(reset);
            from.as_nanos() < reset && reset <= to.as_nanos()
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINK: Link = Link { from: EndpointIndex(0), to: EndpointIndex(1) };

    fn ms(millis: u64) -> Duration {
        Duration::from_millis(millis)
    }

    fn at(millis: u64) -> Time {
        Time::ZERO + ms(millis)
    }

    fn arrives(after: Duration) -> DeliveryOutcome {
        DeliveryOutcome::Arrives { after, copy: None }
    }

    #[test]
    fn messages_leave_one_after_another() {
        let bandwidth = Some(Bandwidth::bytes_per_second(1_000_000));
        let mut queues =
            TrafficQueues::new(TrafficLimits { bandwidth, ..TrafficLimits::default() });
        let mut send =
            |now, link| queues.carry(link, RngKey::new(1), (at(now), 2_000), arrives(ms(5)));
        assert_eq!([send(0, LINK), send(0, LINK), send(1, LINK)], [7, 9, 10].map(ms).map(arrives));
        let back = Link { from: EndpointIndex(1), to: EndpointIndex(0) };
        assert_eq!([send(1, back), send(20, LINK)], [ms(7); 2].map(arrives), "these are free");
        queues.carry(LINK, RngKey::new(1), (at(40), 2_000), DeliveryOutcome::Lost);
        let behind = queues.carry(LINK, RngKey::new(1), (at(40), 2_000), arrives(ms(5)));
        assert_eq!(behind, arrives(ms(9)), "a lost message has left too");
    }

    #[test]
    fn an_ordered_link_delivers_in_the_order_of_sending() {
        let mut queues =
            TrafficQueues::new(TrafficLimits { ordered: true, ..TrafficLimits::default() });
        let key = RngKey::new(3);
        let mut last = Time::ZERO;
        for sent in 0..1_000 {
            let latency = DelayDistribution::from(ms(1)..=ms(50)).draw(&mut key.about(sent).draw());
            let copy = sent.is_multiple_of(7).then_some(latency);
            let delivery = DeliveryOutcome::Arrives { after: latency, copy };
            let delivery = queues.carry(LINK, key, (at(sent), 0), delivery);
            let DeliveryOutcome::Arrives { after, copy } = delivery else {
                panic!("it is {delivery:?}")
            };
            assert!(at(sent) + after > last && copy.is_none_or(|copy| copy > after));
            last = at(sent) + copy.unwrap_or(after);
        }
    }

    #[test]
    fn losses_in_bursts_are_as_frequent_as_others() {
        let queues =
            TrafficQueues::new(TrafficLimits { bursts: Some(ms(100)), ..TrafficLimits::default() });
        let loss = Probability::from_percent(10);
        let lost = |now| queues.loses(RngKey::new(5), RngKey::new(now), at(now), loss);
        let lost: Vec<bool> = (0..1_000_000).map(lost).collect();
        // Expect 1,000 of the 10,000 windows to be lossy, with a standard deviation of 30. Allow five standard
        // deviations.
        assert!((85_000..115_000).contains(&lost.iter().filter(|lost| **lost).count()));
        assert!(lost.chunks(100).all(|window| window.iter().all(|lost| *lost == window[0])));
    }

    #[test]
    fn a_connection_is_reset_once_in_each_window() {
        let both = RngKey::new(7);
        let hits = |length| {
            (0..10_000)
                .filter(move |&from| resets_between(both, ms(1_000), at(from), at(from + length)))
        };
        assert_eq!(hits(1).count(), 10, "one a second, each within one millisecond");
        assert_eq!(hits(50).count(), 10 * 50);
        assert_eq!(hits(3_000).count(), 10_000);
    }

    /// Compares the measured waiting time with queueing theory. By the Pollaczek–Khinchine formula, the mean wait in an
    /// M/D/1 queue at 50% load is half the service time.
    #[test]
    fn messages_wait_as_in_a_queue() {
        let mut queues = TrafficQueues::new(TrafficLimits {
            processing: ms(1).into(),
            ..TrafficLimits::default()
        });
        let (mut now, mut waited) = (Time::ZERO, Duration::ZERO);
        const MESSAGES: u64 = 200_000;
        for message in 0..MESSAGES {
            now += DelayDistribution::exponential(ms(2))
                .draw(&mut RngKey::new(9).about(message).draw());
            waited = waited
                + queues.enqueue_at_node(EndpointIndex(0), RngKey::new(message), now).since(now)
                - ms(1);
        }
        let mean = waited.as_nanos() / MESSAGES;
        assert!((480_000..520_000).contains(&mean), "{mean} ns");
    }
}
