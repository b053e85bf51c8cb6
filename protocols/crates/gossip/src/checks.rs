//! The invariants and liveness properties of gossip, which are checked against the nodes' records and messages.

use sim_core::check::Subscription;
use sim_protocol_parts::copies::NO_WRITE;
use sim_protocol_parts::peers::names;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::GossipNode;
use super::wire::{ItemKey, Message, Version, VersionedValue};

/// `versions_never_regress`: no node replaces a value with an older version or resurrects a deleted
/// key.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicVersions {
    /// For each node, the latest version of each item that the node has stored.
    latest: Vec<BTreeMap<ItemKey, VersionedValue>>,
}

impl Invariant<GossipNode> for MonotonicVersions {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, GossipNode>) -> Result<(), String> {
        for record in step.records() {
            let (node, item, stored) = (step.node, record.item, record.stored);
            let latest = grow_to(&mut self.latest, node.index()).entry(item).or_insert(stored);
            if stored.version < latest.version {
                return Err(format!(
                    "node {node} replaced version {:?} of {item:?} with the older version {:?}",
                    latest.version, stored.version
                ));
            }
            *latest = stored;
        }
        Ok(())
    }
}

/// `one_value_per_version`: a version has the same value on every node.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneValuePerVersion {
    values: BTreeMap<ItemKey, SortedMap<Version, Option<u64>>>,
}

impl Invariant<GossipNode> for OneValuePerVersion {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, GossipNode>) -> Result<(), String> {
        for record in step.records() {
            let (item, stored) = (record.item, record.stored);
            let first =
                *self.values.entry(item).or_default().entry(stored.version).or_insert(stored.value);
            if first != stored.value {
                let (node, first) = (step.node, VersionedValue { value: first, ..stored });
                return Err(format!(
                    "{node} has {item:?} = {stored:?}, but another node has {first:?}"
                ));
            }
        }
        Ok(())
    }
}

/// `at_most_once_writes`: a retried write is not executed again.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtMostOnceWrites {
    written: BTreeSet<RequestId>,
}

impl Invariant<GossipNode> for AtMostOnceWrites {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, GossipNode>) -> Result<(), String> {
        for id in step.records().filter_map(|record| record.written_for) {
            if !self.written.insert(id) {
                return Err(format!("write {id} was executed a second time"));
            }
        }
        Ok(())
    }
}

/// `acknowledged_writes_durable`: a restarted node still has every write that it has acknowledged, or a newer
/// one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WriteDurability {
    /// For each node, its incarnation (restart count) at the last check, and the writes that it has acknowledged.
    nodes: Vec<(u32, BTreeMap<ItemKey, Version>)>,
}

impl Invariant<GossipNode> for WriteDurability {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, GossipNode>) -> Result<(), String> {
        let (incarnation, acknowledged) = grow_to(&mut self.nodes, step.node.index());
        if let Some(state) = step.state
            && *incarnation != step.incarnation
        {
            *incarnation = step.incarnation;
            let stored_version = |item| state.copies().get(item).map(|copy| copy.stored.version);
            if let Some((item, version)) = acknowledged
                .iter()
                .find(|(item, acknowledged)| stored_version(item) < Some(**acknowledged))
            {
                let node = step.node;
                return Err(format!(
                    "{node} lost version {version:?} of {item:?} after acknowledging the write"
                ));
            }
        }
        if step.replies().next().is_some() {
            acknowledged.extend(step.effects.iter().filter_map(|effect| match effect {
                Effect::Write { record } => Some((record.item, record.stored.version)),
                _ => None,
            }));
        }
        Ok(())
    }
}

/// `no_self_gossip`: no node gossips with itself.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct NoSelfGossip;

impl Invariant<GossipNode> for NoSelfGossip {
    fn observe(&mut self, step: &Step<'_, GossipNode>) -> Result<(), String> {
        for effect in step.effects {
            let Effect::Send { to: Destination::Many(others), message } = effect else { continue };
            let begins = matches!(message, Message::Digest { .. } | Message::Rumours(_));
            if begins && others.contains(step.node) {
                return Err(format!("{} gossiped with itself", step.node));
            }
        }
        Ok(())
    }
}

/// `replicas_converge`: all running nodes have the same values.
///
/// The cost of checking a step does not depend on the number of nodes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ReplicaConvergence {
    /// The checksum of each node that is up.
    nodes: Vec<Option<u64>>,
    /// Maps each checksum to the number of nodes that currently have it.
    counts: BTreeMap<u64, u32>,
    has_write: bool,
    since: Option<Time>,
}

impl ReplicaConvergence {
    /// Records a node's current checksum. Pass `None` if the node has crashed.
    fn set_checksum(&mut self, time: Time, node: NodeId, checksum: Option<u64>) {
        let before = std::mem::replace(grow_to(&mut self.nodes, node.index()), checksum);
        if before == checksum {
            return;
        }
        // Until the first write, all nodes have the same checksum.
        self.has_write |=
            checksum.is_some_and(|it| !self.counts.is_empty() && !self.counts.contains_key(&it));
        if let Some(before) = before
            && let Some(count) = self.counts.get_mut(&before)
        {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&before);
            }
        }
        if let Some(checksum) = checksum {
            *self.counts.entry(checksum).or_default() += 1;
        }
        self.since = (self.counts.len() == 1).then(|| self.since.unwrap_or(time));
    }
}

impl LivenessChecker<GossipNode> for ReplicaConvergence {
    fn observe(&mut self, step: &Step<'_, GossipNode>) {
        if let Some(state) = step.state {
            self.set_checksum(step.time, step.node, Some(state.checksum()));
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.set_checksum(time, node, None);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.has_write).then_some(NO_WRITE)
    }

    fn waiting_for(&self) -> String {
        let Some((most, count)) = self.counts.iter().max_by_key(|(_, count)| **count) else {
            return "no node is up".into();
        };
        let is_other =
            |node: &NodeId| self.nodes[node.index()].is_some_and(|checksum| checksum != *most);
        let others = (0..).map(NodeId).take(self.nodes.len()).filter(is_other);
        let others: Vec<NodeId> = others.collect();
        let all = *count as usize + others.len();
        format!("the values agree on only {count} of {all} nodes, and differ on {}", names(&others))
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.counts.is_empty() { "no node up" } else { "replicas differ" })
    }
}

/// `rumours_end`: every node has stopped spreading rumours.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct RumourTermination {
    spreading: BlockedNodeTracker<()>,
}

impl LivenessChecker<GossipNode> for RumourTermination {
    fn observe(&mut self, step: &Step<'_, GossipNode>) {
        let Some(state) = step.state else { return };
        self.spreading.see(step.time, step.node, state.has_rumours().then_some(()));
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.spreading.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.spreading.nobody_since()
    }

    fn waiting_for(&self) -> String {
        let spreading: Vec<NodeId> = self.spreading.nodes().map(|(node, ())| node).collect();
        format!("rumours are still being spread by {}", names(&spreading))
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("active rumour")
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, node, put, stored};
    use super::super::wire::Record;
    use super::*;
    use sim_protocol_parts::kv::Output;
    use sim_protocol_parts::testing::{request, step};

    fn writes(counter: u64, by: u32, value: Option<u64>) -> [Effect<GossipNode>; 1] {
        let (stored, written_for) = (stored(counter, by, value), Some(request(1)));
        [Effect::Write { record: Record { item: X, stored, written_for } }]
    }

    #[test]
    fn regressed_versions_reused_versions_and_repeated_writes_are_detected() {
        let node = node(0, None);
        let (mut rise, mut one) = (MonotonicVersions::default(), OneValuePerVersion::default());
        let mut once = AtMostOnceWrites::default();
        let newer = writes(2, 1, Some(7));
        assert_eq!(rise.observe(&step(0, &node, &newer)), Ok(()));
        assert_eq!(one.observe(&step(0, &node, &newer)), Ok(()));
        assert_eq!(once.observe(&step(0, &node, &newer)), Ok(()));
        let error = rise.observe(&step(0, &node, &writes(2, 0, None)));
        assert_eq!(
            error,
            Err("node n0 replaced version 2/n1 of x with the older version 2/n0".into())
        );
        let error = one.observe(&step(1, &node, &writes(2, 1, Some(8))));
        assert_eq!(error, Err("n1 has x = 8 (2/n1), but another node has 7 (2/n1)".into()));
        let error = once.observe(&step(1, &node, &newer));
        assert_eq!(error, Err("write c1#1 was executed a second time".into()));
    }

    #[test]
    fn acknowledged_writes_must_survive_a_restart() {
        let (fresh, mut kept) = (node(0, None), node(0, None));
        kept.restart_from([Record { item: X, stored: stored(1, 0, Some(7)), written_for: None }]);
        let mut check = WriteDurability::default();
        let [write] = writes(1, 0, Some(7));
        let answers = [write, Effect::Reply { request: request(1), reply: Output::Done }];
        assert_eq!(check.observe(&step(0, &fresh, &answers)), Ok(()));
        fn restarted(node: &GossipNode) -> Step<'_, GossipNode> {
            Step { incarnation: 1, ..step(0, node, &[]) }
        }
        assert_eq!(check.clone().observe(&restarted(&kept)), Ok(()));
        let error = check.observe(&restarted(&fresh)).expect_err("the write was lost");
        assert!(error.ends_with("lost version 1/n0 of x after acknowledging the write"), "{error}");
    }

    #[test]
    fn no_node_gossips_with_itself() {
        let node = node(2, None);
        let gossips = |with: &[u32]| {
            let to = Destination::Many(with.iter().map(|node| NodeId(*node)).collect());
            [Effect::Send { to, message: Message::Rumours([].into()) }]
        };
        assert_eq!(NoSelfGossip.observe(&step(2, &node, &gossips(&[0, 1]))), Ok(()));
        let error = NoSelfGossip.observe(&step(2, &node, &gossips(&[1, 2])));
        assert_eq!(error, Err("n2 gossiped with itself".into()));
    }

    #[test]
    fn running_nodes_must_converge() {
        let mut nodes = [0, 1, 2].map(|me| node(me, None));
        let mut liveness = ReplicaConvergence::default();
        for (me, node) in (0..).zip(&nodes) {
            liveness.observe(&step(me, node, &[]));
        }
        assert!(liveness.met_since().is_some());
        nodes[1].deliver_request(1, put(7));
        liveness.observe(&step(1, &nodes[1], &[]));
        assert_eq!(liveness.met_since(), None);
        assert_eq!(
            liveness.waiting_for(),
            "the values agree on only 2 of 3 nodes, and differ on n1"
        );
        liveness.crashed(Time::ZERO, NodeId(1));
        assert!(liveness.met_since().is_some());
    }
}
