//! Handoff: a node that holds keys of others sends them to their replicas, and drops them when all of these have them. It
//! holds such keys because it stood in for a replica, because it coordinated a write, or because the ring has changed.

use sim_protocol_parts::prelude::*;

use super::wire::{Copies, Message};
use super::{Dynamo, Siblings};

impl Dynamo {
    /// Sends the keys that belong to other nodes to their replicas.
    pub(super) fn hand_over(&mut self, cx: &mut Context<Self>) {
        let mut parcels: BTreeMap<NodeId, Copies> = BTreeMap::new();
        for (&key, holders) in &self.strays {
            for node in self.placement.replicas(key).iter().filter(|it| !holders.contains(*it)) {
                let parcel = parcels.entry(node).or_default();
                // One key shows whether a silent node is back.
                if parcel.is_empty() || !self.silent.contains(node) {
                    parcel.insert(key, self.copy_of(key));
                }
            }
        }
        for (node, parcel) in parcels {
            self.silent.insert(node);
            self.hand(cx, node, parcel);
        }
    }

    /// Merges copies that another node had for this one, and replies with its own.
    pub(super) fn on_copies(&mut self, cx: &mut Context<Self>, from: NodeId, copies: &Copies) {
        if self.take_in_all(cx, copies) {
            cx.reached("caught_up");
        }
        let ours = copies.keys().map(|&key| (key, self.copy_of(key)));
        cx.send(from, Message::Have(Rc::new(ours.collect())));
    }

    /// Merges copies, and makes them durable. Returns whether they brought news.
    pub(super) fn take_in_all(&mut self, cx: &mut Context<Self>, copies: &Copies) -> bool {
        let mut is_news = false;
        for (&key, copy) in copies {
            is_news |= self.take_in(cx, key, copy);
        }
        if is_news {
            self.sync(cx);
        }
        is_news
    }

    /// A node has these copies now.
    pub(super) fn on_have(&mut self, cx: &mut Context<Self>, from: NodeId, copies: &Copies) {
        self.silent.remove(from);
        let mut own = Copies::new();
        for (&key, copy) in copies {
            if self.strays.contains_key(&key) {
                self.note_holder(cx, key, from, copy);
            } else if self.placement.is_replica(self.me, key) {
                own.insert(key, copy.clone());
            }
        }
        self.take_in_all(cx, &own);
    }

    /// Notes that a node has this copy of a key. If the key belongs to others and all of its replicas have it, this node
    /// drops it.
    pub(super) fn note_holder(
        &mut self,
        cx: &mut Context<Self>,
        key: Key,
        node: NodeId,
        theirs: &Siblings,
    ) {
        let Some(holders) = self.strays.get_mut(&key) else { return };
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
    use super::super::{Config, Level, Timer};
    use super::*;
    use sim_core::id::RequestId;
    use sim_protocol_parts::testing::request;

    /// A node that is no replica of `x`, and those that are.
    fn outsider() -> (Node, Vec<u32>, RequestId) {
        let mut nodes = (1..5).map(|me| {
            let mut node = Node::new(me, 5, Config::default());
            node.hears(0, ring(1, &[0, 1, 2, 3, 4], None));
            (me, node)
        });
        let (_, node) =
            nodes.find(|(me, node)| !node.placement().is_replica(NodeId(*me), X)).expect("one");
        let replicas = node.placement().replicas(X).iter().map(|node| node.0).collect();
        (node, replicas, request(1))
    }

    #[test]
    fn a_coordinator_that_is_no_replica_keeps_a_write_until_all_replicas_have_it() {
        let (mut node, replicas, id) = outsider();
        node.asked(1, put(7, Level::Quorum));
        for from in &replicas[..2] {
            node.hears(*from, Message::Written { id, epoch: 1 });
        }
        let copy = node.copies()[&X].clone();
        let told = node.rings(Timer::Tick);
        let parcel = format!("-> n{} Copies({{x: 7 ", replicas[2]);
        assert!(told.iter().any(|it| it.starts_with(&parcel)), "{told:?}");
        let have = Message::Have(Rc::new([(X, copy)].into()));
        assert_eq!(node.hears(replicas[2], have), ["reached handed_over", "write Dropped(x)"]);
        assert!(node.copies().is_empty());
        // Its next write of the key gets another version than the first.
        assert!(node.asked(2, put(8, Level::One))[0].contains("8 (2/"));
    }

    #[test]
    fn a_node_that_has_dropped_a_key_takes_it_in_again_as_a_replica_on_the_next_ring() {
        let (mut node, replicas, id) = outsider();
        let me = (1..5).find(|node| !replicas.contains(node)).expect("the outsider");
        node.asked(1, put(7, Level::All));
        let copy = node.copies()[&X].clone();
        for from in &replicas {
            node.hears(*from, Message::Have(Rc::new([(X, copy.clone())].into())));
        }
        assert!(node.copies().is_empty(), "all replicas have it");
        let next = [me, replicas[0], replicas[1]];
        let told = node.hears(0, ring(2, &[0, 1, 2, 3, 4], Some(&next)));
        assert!(told.contains(&format!("write Copy(x = 7 (1/n{me}))")), "{told:?}");
        for (epoch, is_enough) in [(1, false), (2, true)] {
            let told: Vec<_> = replicas
                .iter()
                .flat_map(|from| node.hears(*from, Message::Written { id, epoch }))
                .collect();
            assert_eq!(told.iter().any(|it| it.starts_with("=> c1#1 done")), is_enough, "{told:?}");
        }
    }
}
