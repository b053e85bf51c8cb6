//! Lamport clocks, vector clocks and hybrid logical clocks, run side by side so that their orderings of events can be
//! compared.
//!
//! # Guarantees
//!
//! An event *happened before* another, and is called one of its *causes*, if it came earlier on the same node or a
//! chain of messages leads from it to the other. Otherwise, the events are concurrent. Each node stamps its events with
//! three logical clocks, whose guarantees hold regardless of the wall clocks, and across restarts:
//!
//! * [Lamport timestamps](LamportTimestamp) are consistent with the causal order: an event has a higher timestamp than
//!   each of its causes. Concurrent events are ordered arbitrarily.
//! * [Vector timestamps](VectorTimestamp) capture the causal order exactly: one is less than another if and only if its
//!   event happened before the other. They need one entry per node.
//! * [Hybrid timestamps](HybridTimestamp) are consistent with the causal order and have a constant size, like Lamport
//!   timestamps. They also stay close to the wall clock, because they hold the latest reading in the event's causal
//!   history.
//!
//! Each event also records the wall-clock time, which guarantees nothing: with skewed clocks, an effect often appears
//! to precede its cause. The quantity `effect_before_cause` measures how often.
//!
//! # How it works
//!
//! All three clocks follow the same two rules. Each event advances its node's clock. A message carries the timestamp of
//! its send event, and the receiver first takes the maximum of that and its own. A node writes each event to its
//! journal before any message or reply reveals it. After a crash, the clocks resume from the last event in the journal,
//! so no timestamp is issued twice.
//!
//! A single wall clock that is far ahead would permanently drag every hybrid clock forward. A node therefore drops
//! messages whose hybrid time is more than `max_offset` ahead of its own wall clock. Its hybrid time then never exceeds
//! that clock's highest reading by more than `max_offset`, even if the clock jumps back. If no wall clock is off by
//! more than e, neither is any hybrid time, so a hybrid time is at most 2e ahead of its node's wall clock (corollary 1
//! of the paper, whose ε is the difference between two clocks).
//!
//! # Assumptions
//!
//! Nodes may crash and restart with their disks, but are not Byzantine. Messages may be lost, delayed, duplicated and
//! reordered, and wall clocks may be skewed, drift, stop and jump. Nodes may join at any time. Causality outside the
//! system's messages is invisible: a client that passes one node's reply to another node would have to include the
//! timestamp.
//!
//! # Differences from the papers
//!
//! * The clocks are made durable by a journal, with one sync per event. A node could instead persist an upper bound for
//!   its next thousand timestamps and resume from there, but a vector clock would then forget what it had received.
//! * The hybrid clock has nanosecond resolution. The paper's bound on the counter, N(ε + 1), assumes that the wall
//!   clock ticks between any two events on a node. Here the counter is compared with the longest causal chain that
//!   shares the reading (theorem 4), which needs no such assumption.
//! * A message that is dropped because of its hybrid time does not advance the other clocks either.
//!
//! # Read first
//!
//! Leslie Lamport, *Time, Clocks, and the Ordering of Events in a Distributed System*, CACM 21
//! (1978). Friedemann Mattern, *Virtual Time and Global States of Distributed Systems* (1989); Colin
//! Fidge, *Timestamps in Message-Passing Systems That Preserve the Partial Ordering* (1988). Sandeep
//! Kulkarni, Murat Demirbas, Deepak Madappa, Bharadwaj Avva and Marcelo Leone, *Logical Physical
//! Clocks and Consistent Snapshots in Globally Distributed Databases* (2014).

mod causes;
mod checks;
mod early;
mod flaw;
mod hybrid;
mod lamport;
pub mod laws;
mod quantities;
mod released;
mod rules;
mod subject;
mod vector;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    BoundedHybridClockDrift, HybridClockAccuracy, HybridOrder, LamportOrder, TimestampStability,
    VectorOrder,
};
pub use self::flaw::Flaw;
pub use self::hybrid::HybridTimestamp;
pub use self::lamport::LamportTimestamp;
pub use self::released::{
    Clocks, FinalStamps, Hybrid, HybridIsLatestReading, HybridNearWall, Input, Lamport, Stamp,
    Vector,
};
pub use self::subject::LogicalClocks;
pub use self::vector::VectorTimestamp;
pub use self::wire::{Event, EventId, EventTimestamps, EventTrigger, Message, Request};

sim_protocol_parts::engine!(LogicalClocks);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How far the hybrid time of a message may be ahead of the node's wall clock.
    pub max_offset: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { max_offset: Duration::from_millis(500), flaw: None }
    }
}

/// A node that timestamps its events with a Lamport clock, a vector clock and a hybrid logical clock.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ClockNode {
    me: NodeId,
    config: Config,
    /// The timestamps of the node's latest event.
    clocks: EventTimestamps,
    /// All of the node's events, which are also stored on disk.
    journal: Vec<Rc<Event>>,
    /// The event created by each client's latest request, kept for answering retries.
    answered: BTreeMap<ClientId, Rc<Event>>,
}

impl Protocol for ClockNode {
    type Config = Config;
    type Message = Message;
    type Timer = Never;
    type Request = Request;
    type Reply = Event;
    type Record = Rc<Event>;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let (clocks, journal, answered) = (EventTimestamps::default(), Vec::new(), BTreeMap::new());
        Self { me, config, clocks, journal, answered }
    }

    fn restore(&mut self, found: RecoveredRecords<Rc<Event>>) {
        for event in found.records() {
            self.record(event);
        }
        self.clocks.hybrid = rules::restored(self.config.flaw, self.clocks.hybrid);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if let Some(event) = self.answered.get(&id.client) {
            match event.input {
                EventTrigger::Request(latest) if latest == id => {
                    return self.reply_to_retry(cx, id);
                }
                // This is a delayed retry of a request that the client has already completed.
                EventTrigger::Request(latest) if latest.number > id.number => return,
                _ => {}
            }
        }
        let event = self.next_event(cx, EventTrigger::Request(id), None);
        rules::persist_and_send(self.config.flaw, cx, &event, request);
        cx.reply(id, (*event).clone());
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, Message(sent): Message) {
        let is_too_far_ahead = sent.stamp.hybrid.ahead_of(cx.wall()) > self.config.max_offset;
        if is_too_far_ahead {
            cx.reached("too_far_ahead");
            if rules::refuses_times_far_ahead(self.config.flaw) {
                return;
            }
        }
        let event = self.next_event(cx, EventTrigger::Message(sent.id), Some(&sent.stamp));
        cx.persist(event);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}

impl ClockNode {
    /// Creates and records the node's next event. For a receive event, `received` is the message's timestamp.
    fn next_event(
        &mut self,
        cx: &mut Context<Self>,
        input: EventTrigger,
        received: Option<&EventTimestamps>,
    ) -> Rc<Event> {
        self.report_coverage(cx, received);
        let id = EventId { node: self.me, number: self.journal.len() as u64 + 1 };
        let stamp = rules::next(self.config.flaw, self.me, &self.clocks, received, cx.wall());
        let event = Rc::new(Event { id, input, stamp });
        self.record(event.clone());
        event
    }

    fn record(&mut self, event: Rc<Event>) {
        if let EventTrigger::Request(id) = event.input {
            self.answered.insert(id.client, event.clone());
        }
        self.clocks = event.stamp.clone();
        self.journal.push(event);
    }

    /// Answers a retry of a client's latest request with the original event.
    fn reply_to_retry(&self, cx: &mut Context<Self>, id: RequestId) {
        cx.reached("asked_again");
        cx.reply(
            id,
            rules::retry_reply(self.config.flaw, &self.answered[&id.client], &self.clocks),
        );
    }

    /// Reports the coverage points that the next event reaches.
    fn report_coverage(&self, cx: &mut Context<Self>, received: Option<&EventTimestamps>) {
        let (latest, wall) = (&self.clocks, cx.wall());
        if wall < latest.wall {
            cx.reached("clock_went_back");
        }
        if wall <= latest.hybrid.time {
            cx.reached("wall_clock_behind");
        }
        let Some(received) = received else { return };
        if wall < received.wall {
            cx.reached("effect_before_cause");
        }
        if received.lamport > latest.lamport {
            cx.reached("caught_up");
        }
        if received.vector.partial_cmp(&latest.vector).is_none() {
            cx.reached("concurrent");
        }
        if received.vector.0.len() > latest.vector.0.len() {
            cx.reached("longer_vector");
        }
        if latest.hybrid.time > received.hybrid.time.max(wall) {
            cx.reached("own_time_later");
        }
    }
}

/// Accessors for invariants, metrics and tests.
impl ClockNode {
    /// Returns all of the node's events, oldest first.
    #[must_use]
    pub fn journal(&self) -> &[Rc<Event>] {
        &self.journal
    }

    /// Returns how far a message's hybrid time may be ahead of the node's wall clock.
    #[must_use]
    pub const fn max_offset(&self) -> Duration {
        self.config.max_offset
    }
}

#[cfg(test)]
mod tests {
    use sim_core::id::NodeId;
    use sim_core::time::Time;
    use sim_protocol_parts::testing::{TestNode, request};

    use super::*;

    fn node(me: u32) -> TestNode<ClockNode> {
        TestNode::new(me, 2, Config::default())
    }

    #[test]
    fn an_event_is_persisted_before_its_message_is_sent() {
        let stamp = "wall 0.000ms, Lamport 1, vector [1], hybrid 0.000ms+1";
        let event = format!("n0#1(c1#1: {stamp})");
        let effects = [
            "reached wall_clock_behind".into(),
            format!("write {event}"),
            "flush".into(),
            format!("-> n1 Message(n0#1: {stamp})"),
            format!("=> c1#1 {event}"),
        ];
        assert_eq!(node(0).deliver_request(1, Request::Send(NodeId(1))), effects);
    }

    #[test]
    fn a_retry_is_answered_with_the_same_event_also_after_a_crash() {
        let mut first = node(0);
        let reply = first.deliver_request(1, Request::Work).pop().expect("a reply");
        let journal = first.journal().to_vec();
        let mut restarted = node(0);
        restarted.restart_from(journal);
        for node in [&mut first, &mut restarted] {
            assert_eq!(node.deliver_request(1, Request::Work), ["reached asked_again", &reply]);
            node.deliver_request(2, Request::Work);
            assert!(node.deliver_request(1, Request::Work).is_empty(), "the client has its answer");
            assert_eq!(
                node.journal().last().map(|event| event.stamp.lamport),
                Some(LamportTimestamp(2))
            );
        }
    }

    #[test]
    fn a_message_from_the_far_future_is_dropped() {
        let send = |millis| {
            let time = Time::ZERO + Duration::from_millis(millis);
            let stamp = EventTimestamps {
                hybrid: HybridTimestamp { time, counter: 0 },
                ..EventTimestamps::default()
            };
            let id = EventId { node: NodeId(1), number: 1 };
            Message(Rc::new(Event { id, input: EventTrigger::Request(request(1)), stamp }))
        };
        let mut node = node(0);
        assert_eq!(node.deliver_message(1, send(501)), ["reached too_far_ahead"]);
        assert!(node.journal().is_empty());
        node.deliver_message(1, send(500));
        assert_eq!(node.journal().len(), 1);
    }
}
