//! The steps of a broadcast, in the order in which they normally occur (Bracha 1987, Figure 2).

use sim_protocol_parts::prelude::*;

use super::BrachaNode;
use super::rules::count;
use super::wire::{BroadcastId, Message, Value};

/// The state of one broadcast at a node.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct BroadcastState {
    /// The first value received from the node that started the broadcast.
    pub(super) initial: Option<Value>,
    /// The value for which this node sent `Echo`.
    pub(super) echoed: Option<Value>,
    /// The value for which this node sent `Ready`.
    readied: Option<Value>,
    /// The value that this node delivered.
    delivered: Option<Value>,
    /// The nodes that echoed each value.
    echoes: SortedMap<Value, NodeSet>,
    /// The nodes that sent `Ready` for each value.
    readies: SortedMap<Value, NodeSet>,
}

/// The numbers of matching messages that a node must receive before it can take each step of a broadcast.
#[derive(Clone, Copy)]
struct QuorumThresholds {
    echoes_to_send: usize,
    readies_to_send: usize,
    readies_to_deliver: usize,
}

impl BroadcastState {
    /// Returns the value for which the node has sent `Ready`, if any.
    #[must_use]
    pub const fn readied(&self) -> Option<Value> {
        self.readied
    }

    /// Returns the value that the node has delivered, if any.
    #[must_use]
    pub const fn delivered(&self) -> Option<Value> {
        self.delivered
    }

    fn echoes(&self, value: Value) -> usize {
        self.echoes.get(&value).map_or(0, NodeSet::len)
    }

    fn readies(&self, value: Value) -> usize {
        self.readies.get(&value).map_or(0, NodeSet::len)
    }

    /// Returns whether this node has received enough `Echo` or `Ready` messages for `value` to send its own `Echo` and
    /// `Ready`.
    fn has_support(&self, value: Value, thresholds: QuorumThresholds) -> bool {
        self.echoes(value) >= thresholds.echoes_to_send
            || self.readies(value) >= thresholds.readies_to_send
    }

    /// Sends `Echo` and `Ready` if their thresholds have been reached, and returns whether `value` should now be
    /// delivered. This node's own messages count towards the thresholds immediately, so a single call can pass several
    /// thresholds.
    fn advance(
        &mut self,
        cx: &mut Context<BrachaNode>,
        thresholds: QuorumThresholds,
        id: BroadcastId,
        value: Value,
        is_initial: bool,
    ) -> bool {
        if self.echoed.is_none() && (is_initial || self.has_support(value, thresholds)) {
            self.echoed = Some(value);
            self.echoes.entry(value).or_default().insert(cx.me());
            cx.broadcast(Message::Echo { id, value });
        }
        if self.readied.is_none() && self.has_support(value, thresholds) {
            if self.echoes(value) < thresholds.echoes_to_send {
                cx.reached("ready_amplified");
            }
            self.readied = Some(value);
            self.readies.entry(value).or_default().insert(cx.me());
            cx.broadcast(Message::Ready { id, value });
        }
        let delivers =
            self.delivered.is_none() && self.readies(value) >= thresholds.readies_to_deliver;
        if delivers {
            self.delivered = Some(value);
        }
        delivers
    }
}

impl BrachaNode {
    pub(super) fn begin(&mut self, cx: &mut Context<Self>, request: RequestId, value: Value) {
        self.begun += 1;
        let id = BroadcastId { origin: self.me, number: self.begun };
        self.waiting.insert(id, request);
        cx.broadcast(Message::Initial { id, value });
        self.on_initial(cx, self.me, id, value);
    }

    /// Handles an `Initial` message. It is accepted only from the node that started the broadcast, and only the first
    /// value is echoed.
    pub(super) fn on_initial(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: BroadcastId,
        value: Value,
    ) {
        if !self.may_begin(from, id) {
            return cx.reached("forged_sender_rejected");
        }
        let thresholds = self.thresholds();
        let broadcast = self.broadcasts.entry(id).or_default();
        let first = *broadcast.initial.get_or_insert(value);
        if first != value {
            cx.reached("conflicting_initials");
        }
        if broadcast.advance(cx, thresholds, id, value, first == value) {
            self.deliver(cx, id);
        }
    }

    pub(super) fn on_echo(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: BroadcastId,
        value: Value,
    ) {
        let thresholds = self.thresholds();
        let broadcast = self.broadcasts.entry(id).or_default();
        let elsewhere =
            |(other, nodes): (&Value, &NodeSet)| *other != value && nodes.contains(from);
        if broadcast.echoes.iter().any(elsewhere) {
            cx.reached("conflicting_echoes");
        }
        let echoes = broadcast.echoes.entry(value).or_default();
        if !count(echoes, from, self.nodes, self.config.flaw) {
            cx.reached("duplicate_echo");
        }
        if broadcast.advance(cx, thresholds, id, value, false) {
            self.deliver(cx, id);
        }
    }

    pub(super) fn on_ready(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: BroadcastId,
        value: Value,
    ) {
        let thresholds = self.thresholds();
        let broadcast = self.broadcasts.entry(id).or_default();
        broadcast.readies.entry(value).or_default().insert(from);
        if broadcast.advance(cx, thresholds, id, value, false) {
            self.deliver(cx, id);
        }
    }

    fn deliver(&mut self, cx: &mut Context<Self>, id: BroadcastId) {
        *self.last_delivered = Some(id);
        cx.reached("delivered");
        if let Some(request) = self.waiting.remove(&id) {
            cx.reply(request, ());
        }
    }

    fn thresholds(&self) -> QuorumThresholds {
        QuorumThresholds {
            echoes_to_send: self.echo_quorum(),
            readies_to_send: self.amplification_threshold(),
            readies_to_deliver: self.ready_quorum(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::{Config, Request};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    const ID: BroadcastId = BroadcastId { origin: NodeId(1), number: 1 };

    /// Returns node 0 of a four-node cluster.
    fn node(flaw: Option<Flaw>) -> TestNode<BrachaNode> {
        TestNode::new(0, 4, Config { flaw })
    }

    fn initial(value: u32) -> Message {
        Message::Initial { id: ID, value: Value(value) }
    }

    fn echo(value: u32) -> Message {
        Message::Echo { id: ID, value: Value(value) }
    }

    fn ready(value: u32) -> Message {
        Message::Ready { id: ID, value: Value(value) }
    }

    #[test]
    fn an_origin_broadcasts_its_value_and_echoes_it() {
        let begins = node(None).deliver_request(1, Request(Value(7)));
        assert_eq!(begins, ["-> * Initial(n0/1: 7)", "-> * Echo(n0/1: 7)"]);
    }

    #[test]
    fn a_run_without_faults_ends_with_delivery() {
        let mut node = node(None);
        assert_eq!(node.deliver_message(1, initial(7)), ["-> * Echo(n1/1: 7)"]);
        assert!(node.deliver_message(1, echo(7)).is_empty());
        assert_eq!(node.deliver_message(2, echo(7)), ["-> * Ready(n1/1: 7)"]);
        assert!(node.deliver_message(2, ready(7)).is_empty());
        assert_eq!(node.deliver_message(3, ready(7)), ["reached delivered"]);
        assert_eq!(node.broadcasts()[&ID].delivered(), Some(Value(7)));
        assert!(node.deliver_message(1, ready(7)).is_empty(), "a value is delivered only once");
    }

    #[test]
    fn only_the_first_value_from_the_origin_itself_is_echoed() {
        let mut node = node(None);
        assert_eq!(node.deliver_message(2, initial(7)), ["reached forged_sender_rejected"]);
        assert_eq!(node.deliver_message(1, initial(7)), ["-> * Echo(n1/1: 7)"]);
        assert_eq!(node.deliver_message(1, initial(8)), ["reached conflicting_initials"]);
    }

    #[test]
    fn f_plus_1_ready_nodes_make_another_ready_without_echoes() {
        let mut node = node(None);
        assert!(node.deliver_message(1, ready(7)).is_empty());
        let joins = ["-> * Echo(n1/1: 7)", "reached ready_amplified", "-> * Ready(n1/1: 7)"];
        assert_eq!(node.deliver_message(2, ready(7))[..3], joins);
    }

    #[test]
    fn flawed_nodes_count_messages_wrongly() {
        let mut flawed = node(Some(Flaw::SenderNotChecked));
        assert_eq!(flawed.deliver_message(2, initial(7)), ["-> * Echo(n1/1: 7)"]);
        let mut flawed = node(Some(Flaw::DuplicateEchoesCounted));
        flawed.deliver_message(1, initial(7));
        flawed.deliver_message(3, echo(7));
        assert_eq!(flawed.deliver_message(3, echo(7))[1], "-> * Ready(n1/1: 7)");
        let mut flawed = node(Some(Flaw::EchoByMajority));
        flawed.deliver_message(1, initial(7));
        assert_eq!(flawed.deliver_message(3, echo(7)), ["-> * Ready(n1/1: 7)"]);
        let mut flawed = node(Some(Flaw::NoAmplification));
        flawed.deliver_message(1, ready(7));
        assert!(flawed.deliver_message(2, ready(7)).is_empty());
    }
}
