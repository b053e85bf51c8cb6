//! The invariants and liveness properties of reliable broadcast. They observe only honest nodes; Byzantine nodes need
//! not deliver anything.

use sim_protocol_parts::prelude::*;

use super::wire::{BroadcastId, Message, Value};
use super::{BrachaNode, BroadcastState};

/// Returns the broadcasts for which the node sent a message or delivered a value during `step`. No other broadcasts
/// need to be rechecked after this step.
fn changed_broadcasts<'a>(
    step: &'a Step<'_, BrachaNode>,
) -> impl Iterator<Item = (BroadcastId, Option<&'a BroadcastState>)> + 'a {
    let is_delivery =
        |effect: &Effect<BrachaNode>| matches!(effect, Effect::Reached { point: "delivered" });
    let delivers = step.effects.iter().any(is_delivery);
    let delivered = step.state.filter(|_| delivers).and_then(|node| *node.last_delivered);
    let ids = step.messages().map(id_of).chain(delivered);
    ids.map(|id| (id, step.state.and_then(|node| node.broadcasts().get(&id))))
}

const fn id_of(message: &Message) -> BroadcastId {
    let (Message::Initial { id, .. } | Message::Echo { id, .. } | Message::Ready { id, .. }) =
        message;
    *id
}

/// `agreement`: no two honest nodes deliver different values for the same broadcast.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Agreement {
    delivered: BTreeMap<BroadcastId, (NodeId, Value)>,
}

impl Invariant<BrachaNode> for Agreement {
    fn observe(&mut self, step: &Step<'_, BrachaNode>) -> Result<(), String> {
        if step.effects.is_empty() {
            return Ok(());
        }
        for (id, broadcast) in changed_broadcasts(step) {
            let Some(value) = broadcast.and_then(BroadcastState::delivered) else { continue };
            let (first, other) = *self.delivered.entry(id).or_insert((step.node, value));
            if other != value {
                return Err(format!(
                    "for broadcast {id}, {first} delivered {other}, but {} delivered {value}",
                    step.node
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.delivered.retain(|_, (first, _)| *first != node);
    }
}

/// `one_ready_value`: no two honest nodes send `Ready` for different values in the same broadcast.
///
/// See Bracha 1987, Lemma 2.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ReadyValueAgreement {
    ready: BTreeMap<BroadcastId, (NodeId, Value)>,
}

impl Invariant<BrachaNode> for ReadyValueAgreement {
    fn observe(&mut self, step: &Step<'_, BrachaNode>) -> Result<(), String> {
        for message in step.messages() {
            let Message::Ready { id, value } = message else { continue };
            let (first, other) = *self.ready.entry(*id).or_insert((step.node, *value));
            if other != *value {
                let node = step.node;
                return Err(format!(
                    "for broadcast {id}, {first} was ready to deliver {other}, but \
                     {node} was ready to deliver {value}"
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.ready.retain(|_, (first, _)| *first != node);
    }
}

/// `integrity`: honest nodes deliver each broadcast at most once, and never alter the value of an
/// honest sender.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Integrity {
    begun: BTreeMap<BroadcastId, Value>,
    delivered: BTreeMap<(NodeId, BroadcastId), Value>,
    byzantine: NodeSet,
}

impl Invariant<BrachaNode> for Integrity {
    fn observe(&mut self, step: &Step<'_, BrachaNode>) -> Result<(), String> {
        if step.effects.is_empty() {
            return Ok(());
        }
        for message in step.messages() {
            if let Message::Initial { id, value } = message {
                self.begun.insert(*id, *value);
            }
        }
        for (id, broadcast) in changed_broadcasts(step) {
            let Some(value) = broadcast.and_then(BroadcastState::delivered) else { continue };
            let node = step.node;
            let first = *self.delivered.entry((node, id)).or_insert(value);
            if first != value {
                return Err(format!(
                    "{node} delivered two values for broadcast {id}: {first} and {value}"
                ));
            }
            let begun = self.begun.get(&id);
            if !self.byzantine.contains(id.origin) && begun != Some(&value) {
                let origin = id.origin;
                let sent = begun.map_or_else(|| "nothing".into(), Value::to_string);
                return Err(format!(
                    "{node} delivered {value} for broadcast {id}, but {origin} broadcast {sent}"
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.byzantine.insert(node);
        self.delivered.retain(|(who, _), _| *who != node);
    }
}

/// Tracks the broadcasts that all honest nodes must deliver.
#[derive(Clone, Default, Hash, Debug)]
struct DeliveryTracker {
    /// The honest nodes that are up.
    running: NodeSet,
    /// For each broadcast that must be delivered, the nodes that have delivered it so far.
    required: BTreeMap<BroadcastId, NodeSet>,
    /// The broadcasts that must be delivered, but that some running node has not delivered yet.
    undelivered: SortedSet<BroadcastId>,
    /// The time at which the running nodes last finished delivering all required broadcasts, or `None` if a delivery is
    /// still outstanding.
    since: Option<Time>,
}

impl DeliveryTracker {
    fn update(
        &mut self,
        step: &Step<'_, BrachaNode>,
        is_required: impl Fn(BroadcastId, &BroadcastState) -> bool,
    ) {
        if !self.running.contains(step.node) {
            self.running.insert(step.node);
            self.recompute_undelivered();
        } else if step.effects.is_empty() {
            return;
        }
        for (id, broadcast) in changed_broadcasts(step) {
            let Some(broadcast) = broadcast else { continue };
            let is_delivered = broadcast.delivered().is_some();
            let nodes = if is_required(id, broadcast) {
                self.required.entry(id).or_default()
            } else if is_delivered && let Some(nodes) = self.required.get_mut(&id) {
                nodes
            } else {
                continue;
            };
            if is_delivered {
                nodes.insert(step.node);
            }
            if nodes.overlap(&self.running) < self.running.len() {
                self.undelivered.insert(id);
            } else {
                self.undelivered.remove(&id);
            }
        }
        self.update_since(step.time);
    }

    fn remove_node(&mut self, time: Time, node: NodeId) {
        self.running.remove(node);
        self.recompute_undelivered();
        self.update_since(time);
    }

    /// Recomputes `undelivered` after the set of running nodes has changed.
    fn recompute_undelivered(&mut self) {
        let is_undelivered = |nodes: &NodeSet| nodes.overlap(&self.running) < self.running.len();
        self.undelivered = self
            .required
            .iter()
            .filter(|(_, nodes)| is_undelivered(nodes))
            .map(|(id, _)| *id)
            .collect();
    }

    fn update_since(&mut self, time: Time) {
        let done = !self.required.is_empty() && self.undelivered.is_empty();
        self.since = if done { self.since.or(Some(time)) } else { None };
    }

    fn waiting_for(&self) -> String {
        let undelivered = self.required.iter().find_map(|(id, nodes)| {
            let node = self.running.iter().find(|node| !nodes.contains(*node))?;
            Some(format!("{node} has not delivered broadcast {id}"))
        });
        let (all, none) =
            ("the last broadcast was not delivered everywhere until", "nothing was delivered");
        undelivered.unwrap_or_else(|| {
            self.since.map_or_else(|| none.into(), |since| format!("{all} {since}"))
        })
    }

    fn obstacle(&self) -> Option<&'static str> {
        let is_missing = self
            .required
            .iter()
            .any(|(_, nodes)| self.running.iter().any(|node| !nodes.contains(node)));
        Some(match self.since {
            _ if is_missing => "undelivered broadcast",
            Some(_) => "too late",
            None => "no delivery",
        })
    }
}

/// `totality`: if one honest node delivers a broadcast, all honest nodes do.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Totality(DeliveryTracker);

impl LivenessChecker<BrachaNode> for Totality {
    fn observe(&mut self, step: &Step<'_, BrachaNode>) {
        self.0.update(step, |_, broadcast| broadcast.delivered().is_some());
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.0.remove_node(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.0.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        self.0.waiting_for()
    }

    fn obstacle(&self) -> Option<&'static str> {
        self.0.obstacle()
    }
}

/// `validity`: all honest nodes deliver what an honest node broadcasts.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Validity {
    deliveries: DeliveryTracker,
}

impl LivenessChecker<BrachaNode> for Validity {
    fn observe(&mut self, step: &Step<'_, BrachaNode>) {
        // Require delivery only if this node really sent the `Initial` message. A Byzantine node can make up a
        // broadcast and claim that it came from this node.
        let begun = |id: BroadcastId| {
            step.messages().any(|sent| matches!(sent, Message::Initial { .. }) && id_of(sent) == id)
        };
        self.deliveries.update(step, |id, _| id.origin == step.node && begun(id));
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.deliveries.required.retain(|id, _| id.origin != node);
        self.deliveries.remove_node(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.deliveries.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        self.deliveries.waiting_for()
    }

    fn obstacle(&self) -> Option<&'static str> {
        self.deliveries.obstacle()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Cluster;
    use sim_core::{Context, NodeId, Protocol};

    use super::super::{Config, Request};
    use super::*;
    use sim_protocol_parts::testing;

    const ID: BroadcastId = BroadcastId { origin: NodeId(1), number: 1 };

    /// Returns the state and effects of a node that has delivered `value` for n1's first broadcast, in a four-node
    /// cluster.
    fn delivered(me: u32, value: u32) -> (BrachaNode, Vec<Effect<BrachaNode>>) {
        let mut node = BrachaNode::new(NodeId(me), &Cluster::new(vec![Config::default(); 4]));
        let mut cx = Context::bare(NodeId(me), 4);
        for from in (0..4).filter(|from| *from != me) {
            node.on_message(&mut cx, NodeId(from), Message::Ready { id: ID, value: Value(value) });
        }
        (node, cx.take_effects())
    }

    fn step<'a>(
        time: u64,
        me: u32,
        result: &'a (BrachaNode, Vec<Effect<BrachaNode>>),
    ) -> Step<'a, BrachaNode> {
        Step { time: Time::from_nanos(time), ..testing::step(me, &result.0, &result.1) }
    }

    /// Returns the state and effects of n1 after a client has asked it to broadcast 7.
    fn begun() -> (BrachaNode, Vec<Effect<BrachaNode>>) {
        let mut node = BrachaNode::new(NodeId(1), &Cluster::new(vec![Config::default(); 4]));
        let mut cx = Context::bare(NodeId(1), 4);
        node.on_request(&mut cx, testing::request(1), Request(Value(7)));
        (node, cx.take_effects())
    }

    #[test]
    fn two_honest_nodes_deliver_the_same() {
        let mut check = Agreement::default();
        assert_eq!(check.observe(&step(1, 0, &delivered(0, 7))), Ok(()));
        assert_eq!(check.observe(&step(1, 2, &delivered(2, 7))), Ok(()));
        let error = check.observe(&step(1, 3, &delivered(3, 8))).expect_err("the values differ");
        assert_eq!(error, "for broadcast n1/1, n0 delivered 7, but n3 delivered 8");
        let mut ready = ReadyValueAgreement::default();
        assert_eq!(ready.observe(&step(1, 0, &delivered(0, 7))), Ok(()));
        assert!(ready.observe(&step(1, 3, &delivered(3, 8))).is_err());
    }

    #[test]
    fn nothing_is_delivered_that_an_honest_origin_did_not_broadcast() {
        let mut check = Integrity::default();
        let error = check.observe(&step(1, 0, &delivered(0, 7))).expect_err("not broadcast");
        assert_eq!(error, "n0 delivered 7 for broadcast n1/1, but n1 broadcast nothing");
        let mut check = Integrity::default();
        assert_eq!(check.observe(&step(1, 1, &begun())), Ok(()));
        assert_eq!(check.observe(&step(2, 0, &delivered(0, 7))), Ok(()));
        assert!(check.observe(&step(3, 2, &delivered(2, 8))).is_err());
        let mut check = Integrity::default();
        check.corrupted(NodeId(1));
        assert_eq!(check.observe(&step(1, 0, &delivered(0, 7))), Ok(()), "a Byzantine origin");
    }

    #[test]
    fn all_nodes_that_are_up_must_deliver_what_one_delivers() {
        let mut liveness = Totality::default();
        let nothing = (delivered(2, 7).0, Vec::new());
        liveness.observe(&step(1, 0, &delivered(0, 7)));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(1)));
        liveness.observe(&step(2, 2, &nothing));
        assert_eq!(liveness.met_since(), None);
        assert_eq!(liveness.waiting_for(), "n2 has not delivered broadcast n1/1");
        liveness.observe(&step(3, 2, &delivered(2, 7)));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(3)));
        liveness.observe(&step(4, 3, &nothing));
        liveness.corrupted(Time::from_nanos(5), NodeId(3));
        assert_eq!(
            liveness.met_since(),
            Some(Time::from_nanos(5)),
            "a Byzantine node need not deliver"
        );
    }

    #[test]
    fn a_broadcast_that_a_byzantine_node_invents_is_not_due() {
        let (mut node, _) = delivered(1, 7);
        let mut cx = Context::bare(NodeId(1), 4);
        let id = BroadcastId { number: 2, ..ID };
        node.on_message(&mut cx, NodeId(3), Message::Echo { id, value: Value(8) });
        let mut liveness = Validity::default();
        liveness.observe(&step(1, 1, &(node, delivered(1, 7).1)));
        assert_eq!(liveness.waiting_for(), "nothing was delivered");
    }

    #[test]
    fn a_broadcast_of_an_honest_node_is_due_as_soon_as_it_begins() {
        let mut liveness = Validity::default();
        liveness.observe(&step(1, 0, &delivered(0, 7)));
        assert_eq!(liveness.met_since(), None, "no node broadcast it");
        liveness.observe(&step(2, 1, &begun()));
        assert_eq!(liveness.waiting_for(), "n0 has not delivered broadcast n1/1");
        liveness.observe(&step(3, 0, &delivered(0, 7)));
        liveness.observe(&step(3, 1, &delivered(1, 7)));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(3)));
    }
}
