//! Lamport clocks, vector clocks and hybrid logical clocks, run side by side so that their orderings of events can be
//! compared.
//!
//! `README.md`, which `sim list clocks` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Event A *happened before* event B if A occurred earlier on the same node, or if a chain of messages leads from A to
//! B. A is then called a *cause* of B. If neither event happened before the other, they are concurrent. Each node
//! timestamps its events with three logical clocks. The following guarantees hold even if wall clocks are wrong or
//! nodes restart:
//!
//! * [Lamport timestamps](LamportTimestamp) are consistent with the causal order: an event has a higher timestamp than
//!   each of its causes. Concurrent events are ordered arbitrarily.
//! * [Vector timestamps](VectorTimestamp) capture the causal order exactly: event A's timestamp is less than event B's
//!   if and only if A happened before B. A vector timestamp has one entry per node.
//! * [Hybrid timestamps](HybridTimestamp), like Lamport timestamps, are consistent with the causal order and have a
//!   constant size. They also stay close to wall-clock time, because each contains the highest wall-clock reading of
//!   the event and its causes.
//!
//! Each event also records the wall-clock time, which gives no ordering guarantee. When clocks are skewed, an effect
//! often appears to precede its cause. The quantity `effect_before_cause` measures how often this happens.
//!
//! # How it works
//!
//! All three clocks follow the same two rules. First, every event advances the clock of the node on which it occurs.
//! Second, every message carries the timestamp at which it was sent, and the receiver sets its clock to the maximum of
//! that timestamp and the clock's current value before advancing it.
//!
//! A node writes each event to its journal before sending any message or reply that mentions the event. After a crash,
//! the clocks resume from the last event in the journal, so no timestamp is issued twice.
//!
//! A single wall clock that is far ahead would permanently drag every hybrid clock forward. To prevent this, a node
//! drops any message whose hybrid time is more than `max_offset` ahead of the node's own wall clock. A node's hybrid
//! time is therefore at most `max_offset` ahead of the highest time that its wall clock has shown, even if the wall
//! clock jumps back.
//!
//! If every wall clock is within e of the true time, then so is every hybrid clock. A node's hybrid time is then at
//! most 2e ahead of its wall clock. This is corollary 1 in Kulkarni et al., where ε is the maximum difference between
//! two clocks.
//!
//! # Differences from the papers
//!
//! * The clocks are persisted in a journal, at the cost of one disk sync per event. A node could instead persist an
//!   upper bound on its next thousand timestamps, and resume from that bound after a crash. However, its vector clock
//!   would then lose the entries that it had learned from other nodes.
//! * The hybrid clock has nanosecond resolution. Kulkarni et al. bound its counter by N(ε + 1), assuming that the wall
//!   clock ticks between any two events on a node. This crate instead checks the counter against the length of the
//!   longest causal chain of events whose hybrid timestamps have the same time component (theorem 4). That bound needs
//!   no such assumption.
//! * If a message is dropped because its hybrid time is too far ahead, it does not advance the Lamport or vector clock
//!   either.

mod causes;
mod checks;
mod early;
mod flaw;
mod highlight;
mod hybrid;
mod lamport;
pub mod predictions;
mod quantities;
mod renames;
mod rules;
mod subject;
mod usage;
mod vector;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    BoundedHybridClockDrift, HybridClockAccuracy, HybridClockCausality, LamportClockCondition,
    TimestampStability, VectorClockCausality,
};
pub use self::flaw::Flaw;
pub use self::hybrid::HybridTimestamp;
pub use self::lamport::LamportTimestamp;
pub use self::subject::LogicalClocksSubject;
pub use self::vector::VectorTimestamp;
pub use self::wire::{Event, EventId, EventTimestamps, EventTrigger, Message, Request};

sim_protocol_parts::engine!(LogicalClocksSubject);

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
        let vector = VectorTimestamp::zero(cluster.size() as usize);
        let clocks = EventTimestamps { vector, ..EventTimestamps::default() };
        Self { me, config, clocks, journal: Vec::new(), answered: BTreeMap::new() }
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
                // Ignore a delayed retry of an old request. The client has since sent a newer request.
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

    /// Answers a retry of a client's latest request with the event that was created for the first attempt.
    fn reply_to_retry(&self, cx: &mut Context<Self>, id: RequestId) {
        cx.reached("duplicate_request");
        cx.reply(
            id,
            rules::retry_reply(self.config.flaw, &self.answered[&id.client], &self.clocks),
        );
    }

    /// Reports a coverage point for each special case that applies to the next event, such as the wall clock having
    /// gone backwards.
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
            cx.reached("lamport_clock_advanced");
        }
        if received.vector.partial_cmp(&latest.vector).is_none() {
            cx.reached("concurrent");
        }
        if received.vector.entries.len() > latest.vector.entries.len() {
            cx.reached("longer_vector");
        }
        if latest.hybrid.time > received.hybrid.time.max(wall) {
            cx.reached("local_hybrid_time_ahead");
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
    use sim_core::{NodeId, Time};
    use sim_protocol_parts::testing::{TestNode, request};

    use super::*;

    fn node(me: u32) -> TestNode<ClockNode> {
        TestNode::new(me, 2, Config::default())
    }

    #[test]
    fn an_event_is_persisted_before_its_message_is_sent() {
        let stamp = "wall 0.000ms, Lamport 1, vector [1, 0], hybrid 0.000ms+1";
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
            assert_eq!(
                node.deliver_request(1, Request::Work),
                ["reached duplicate_request", &reply]
            );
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
