//! Hands off keys to the nodes that should store them. A node can end up holding a key for which it is not a replica
//! after acting as a fallback, after coordinating a write, or after a ring change. It sends the key to the key's
//! replicas, and deletes its own copy once all of them have it.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, SiblingsByKey};
use super::{DynamoNode, Siblings};

impl DynamoNode {
    /// Sends the keys that this node does not own to their replicas.
    pub(super) fn hand_over(&mut self, cx: &mut Context<Self>) {
        let mut batches: SortedMap<NodeId, SiblingsByKey> = SortedMap::new();
        for (&key, holders) in &self.pending_handoffs {
            for node in self.placement.replicas(key).iter().filter(|node| !holders.contains(*node))
            {
                let batch = batches.entry(node).or_default();
                // Send an unresponsive node only one key, which is enough to find out whether it has recovered.
                if batch.is_empty() || !self.unresponsive.contains(node) {
                    batch.insert(key, self.copy_of(key));
                }
            }
        }
        for (node, batch) in batches {
            self.unresponsive.insert(node);
            self.send_handoff(cx, node, batch);
        }
    }

    /// Merges copies received from a peer, and replies with the merged copies.
    pub(super) fn on_copies(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        copies: &SiblingsByKey,
    ) {
        if self.merge_copies(cx, copies) {
            cx.reached("caught_up");
        }
        let ours = copies.keys().map(|&key| (key, self.copy_of(key)));
        cx.send(from, Message::Have(Rc::new(ours.collect())));
    }

    /// Merges `copies` into local storage and flushes. Returns whether anything changed.
    pub(super) fn merge_copies(&mut self, cx: &mut Context<Self>, copies: &SiblingsByKey) -> bool {
        let mut has_changed = false;
        for (&key, copy) in copies {
            has_changed |= self.merge_copy(cx, key, copy);
        }
        if has_changed {
            self.sync(cx);
        }
        has_changed
    }

    /// Handles a peer's acknowledgement, which contains the copies that the peer now stores.
    pub(super) fn on_have(&mut self, cx: &mut Context<Self>, from: NodeId, copies: &SiblingsByKey) {
        self.unresponsive.remove(from);
        let mut own = SiblingsByKey::new();
        for (&key, copy) in copies {
            if self.pending_handoffs.contains_key(&key) {
                self.note_holder(cx, key, from, copy);
            } else if self.placement.is_replica(self.me, key) {
                own.insert(key, copy.clone());
            }
        }
        self.merge_copies(cx, &own);
    }

    /// Records that `node` has stored the copy `theirs` of `key`. If this node is not a replica of the key and all
    /// replicas are now up to date, this node deletes its own copy.
    pub(super) fn note_holder(
        &mut self,
        cx: &mut Context<Self>,
        key: Key,
        node: NodeId,
        theirs: &Siblings,
    ) {
        let Some(holders) = self.pending_handoffs.get_mut(&key) else { return };
        if self.copies.get(&key).is_some_and(|ours| theirs.seen().covers(ours.seen())) {
            holders.insert(node);
            if self.placement.replicas(key).iter().all(|node| holders.contains(node)) {
                cx.reached("handed_over");
                self.drop_copy(cx, key);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, X, put, ring};
    use super::super::{Config, ConsistencyLevel, Timer};
    use super::*;
    use sim_core::RequestId;
    use sim_protocol_parts::testing::request;

    /// Returns a node that is not a replica of `x`, the replicas of `x`, and a request ID.
    fn outsider() -> (Node, Vec<u32>, RequestId) {
        let mut nodes = (1..5).map(|me| {
            let mut node = Node::new(me, 5, Config::default());
            node.deliver_message(0, ring(1, &[0, 1, 2, 3, 4], None));
            (me, node)
        });
        let (_, node) = nodes
            .find(|(me, node)| !node.placement().is_replica(NodeId(*me), X))
            .expect("some node is not a replica");
        let replicas = node.placement().replicas(X).iter().map(|node| node.0).collect();
        (node, replicas, request(1))
    }

    #[test]
    fn a_non_replica_coordinator_keeps_a_write_until_all_replicas_have_it() {
        let (mut node, replicas, id) = outsider();
        node.deliver_request(1, put(7, ConsistencyLevel::Quorum));
        for from in &replicas[..2] {
            node.deliver_message(*from, Message::Written { id, epoch: 1 });
        }
        let copy = node.copies()[&X].clone();
        let effects = node.fire_timer(Timer::Tick);
        let batch = format!("-> n{} Copies({{x: 7 ", replicas[2]);
        assert!(effects.iter().any(|effect| effect.starts_with(&batch)), "{effects:?}");
        let have = Message::Have(Rc::new([(X, copy)].into()));
        assert_eq!(
            node.deliver_message(replicas[2], have),
            ["reached handed_over", "write Dropped(x)"]
        );
        assert!(node.copies().is_empty());
        // Although it has dropped the key, the node must not reuse the version of its first write.
        assert!(node.deliver_request(2, put(8, ConsistencyLevel::One))[0].contains("8 (2/"));
    }

    #[test]
    fn a_coordinator_stores_a_dropped_key_again_when_it_becomes_a_replica() {
        let (mut node, replicas, id) = outsider();
        let me = (1..5).find(|node| !replicas.contains(node)).expect("some node is not a replica");
        node.deliver_request(1, put(7, ConsistencyLevel::All));
        let copy = node.copies()[&X].clone();
        for from in &replicas {
            node.deliver_message(*from, Message::Have(Rc::new([(X, copy.clone())].into())));
        }
        assert!(node.copies().is_empty(), "all replicas have it");
        let next = [me, replicas[0], replicas[1]];
        let effects = node.deliver_message(0, ring(2, &[0, 1, 2, 3, 4], Some(&next)));
        assert!(effects.contains(&format!("write Copy(x = 7 (1/n{me}))")), "{effects:?}");
        for (epoch, is_enough) in [(1, false), (2, true)] {
            let effects: Vec<_> = replicas
                .iter()
                .flat_map(|from| node.deliver_message(*from, Message::Written { id, epoch }))
                .collect();
            assert_eq!(
                effects.iter().any(|effect| effect.starts_with("=> c1#1 done")),
                is_enough,
                "{effects:?}"
            );
        }
    }
}
