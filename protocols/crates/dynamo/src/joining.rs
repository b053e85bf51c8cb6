//! Transfers keys to their new replicas during a ring change.
//!
//! A new replica fetches its keys from a majority of the old replicas. A single old replica may have missed some
//! writes, but every write that a quorum acknowledged is stored on at least one node of any majority.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, SiblingsByKey};
use super::{DynamoNode, ReplicaPlacement, rules};

/// Tracks the keys that this node still has to fetch from other nodes before the current membership change can
/// complete.
#[derive(Clone, Default, Debug)]
pub(super) struct PendingTransfers {
    /// For each key range that this node takes over, the nodes that used to replicate it. An entry is removed once a
    /// majority of them has sent its keys.
    sources: BTreeSet<NodeSet>,
    received: NodeSet,
}

impl PendingTransfers {
    pub(super) fn new(me: NodeId, placement: &ReplicaPlacement) -> Self {
        Self { sources: placement.gains(me), received: NodeSet::new() }
    }

    /// Returns whether the node has received all of the keys that it owns on the next ring.
    pub(super) fn has_all_keys(&self) -> bool {
        self.sources.is_empty()
    }
}

impl DynamoNode {
    /// Requests keys from the old replicas that have not sent them yet.
    pub(super) fn fetch(&self, cx: &mut Context<Self>) {
        let PendingTransfers { sources, received } = &self.joining;
        let unresponsive =
            sources.iter().flat_map(|old| old.iter()).filter(|node| !received.contains(*node));
        self.multicast(
            cx,
            unresponsive.collect(),
            Message::Fetch { epoch: self.placement.epoch() },
        );
    }

    /// Handles a `Fetch` request. Replies with every key that this node replicated on the old ring and that `from`
    /// takes over in the membership change.
    pub(super) fn on_fetch(&self, cx: &mut Context<Self>, from: NodeId, epoch: u64) {
        // Only respond if this node is in the same ring epoch as the requester. Once it is, it rejects writes from
        // coordinators that still use the old ring, so no such write can be accepted after the keys have been sent.
        if epoch != self.placement.epoch() {
            return;
        }
        let is_theirs = |key: Key| {
            let mut lists = self.placement.lists_of(key);
            let (Some(old), Some(new)) = (lists.next(), lists.next()) else { return false };
            old.contains(&self.me) && new.contains(&from) && !old.contains(&from)
        };
        let copies = self.copies.iter().filter(|(key, _)| is_theirs(**key));
        let copies: SiblingsByKey = copies.map(|(&key, copy)| (key, copy.clone())).collect();
        cx.send(from, Message::Keys { epoch, copies: Rc::new(copies) });
    }

    /// Stores the keys received from an old replica.
    pub(super) fn on_keys(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        epoch: u64,
        copies: &SiblingsByKey,
    ) {
        if epoch != self.placement.epoch() || self.joining.has_all_keys() {
            return;
        }
        self.merge_copies(cx, copies);
        let flaw = self.config.flaw;
        let PendingTransfers { sources, received } = &mut self.joining;
        received.insert(from);
        sources.retain(|old| old.overlap(received) < rules::needed_sources(old, flaw));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, put, ring};
    use super::super::{Config, ConsistencyLevel, Flaw};
    use super::*;
    use sim_protocol_parts::ring::place;
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_new_replica_needs_the_keys_of_a_majority_of_the_old_ones() {
        for (flaw, needed) in [(None, 2), (Some(Flaw::BootstrapsFromOneReplica), 1)] {
            let mut node = Node::new(3, 4, Config { flaw, ..Config::default() });
            let change = ring(2, &[0, 1, 2], Some(&[0, 1, 2, 3]));
            let effects = node.deliver_message(0, change.clone());
            assert_eq!(effects[2..], ["-> {n0, n1, n2} Fetch(2)", "-> n0 Alive(2, not settled)"]);
            for from in 0..needed {
                assert!(!node.joining.has_all_keys());
                node.deliver_message(from, Message::Keys { epoch: 2, copies: Rc::default() });
            }
            assert!(node.joining.has_all_keys());
            assert_eq!(node.deliver_message(0, change), ["-> n0 Alive(2, settled)"]);
        }
    }

    #[test]
    fn an_old_replica_sends_the_keys_that_move_and_refuses_the_old_ring_from_then_on() {
        let mut node = Node::new(1, 4, Config::default());
        node.deliver_message(0, ring(1, &[0, 1, 2], None));
        node.deliver_request(1, put(7, ConsistencyLevel::One));
        node.deliver_message(0, ring(2, &[0, 1, 2], Some(&[0, 1, 2, 3])));
        let key = super::super::testing::X;
        let moves = node.placement().rings()[1].replicas(place(&key), 3).contains(&NodeId(3));
        let effects = node.deliver_message(3, Message::Fetch { epoch: 2 });
        assert_eq!(
            effects,
            [if moves { "-> n3 Keys(2, {x: 7 (1/n1)})" } else { "-> n3 Keys(2, {})" }]
        );
        let effects = node.deliver_message(2, Message::Read { id: request(9), epoch: 1, key });
        assert_eq!(
            effects,
            ["reached stale_ring_rejected", "-> n2 Ring(2: {n0, n1, n2} to {n0, n1, n2, n3})"]
        );
    }
}
