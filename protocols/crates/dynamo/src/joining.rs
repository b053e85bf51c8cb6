//! The transfer of keys to their new replicas, while the ring changes.
//!
//! A new replica needs the keys of a majority of the old ones: each write that a quorum has acknowledged is on one of them.
//! A single old replica is not enough, since it may have missed some.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use super::wire::{Copies, Message};
use super::{Dynamo, Placement, rules};

/// The keys that a node still needs for the next ring.
#[derive(Clone, Default, Debug)]
pub(super) struct Joining {
    /// The old replicas of the keys that it gets, as far as too few of them have sent theirs.
    sources: BTreeSet<NodeSet>,
    received: NodeSet,
}

impl Joining {
    pub(super) fn new(me: NodeId, placement: &Placement) -> Self {
        Self { sources: placement.gains(me), received: NodeSet::new() }
    }

    /// Whether the node has all keys that the next ring gives it.
    pub(super) fn is_settled(&self) -> bool {
        self.sources.is_empty()
    }
}

impl Dynamo {
    /// Asks the old replicas that have not sent their keys.
    pub(super) fn fetch(&self, cx: &mut Context<Self>) {
        let Joining { sources, received } = &self.joining;
        let silent = sources.iter().flat_map(|old| old.iter()).filter(|it| !received.contains(*it));
        self.multicast(cx, silent.collect(), Message::Fetch { epoch: self.placement.epoch() });
    }

    /// Sends a node the keys of which it is a new replica, and this node an old one.
    pub(super) fn on_fetch(&self, cx: &mut Context<Self>, from: NodeId, epoch: u64) {
        // From this epoch on, this node refuses the coordinators that know only the old ring. So it sends all that they
        // have written.
        if epoch != self.placement.epoch() {
            return;
        }
        let is_theirs = |key: Key| {
            let mut lists = self.placement.lists(place(&key));
            let (Some(old), Some(new)) = (lists.next(), lists.next()) else { return false };
            old.contains(&self.me) && new.contains(&from) && !old.contains(&from)
        };
        let copies = self.copies.iter().filter(|(key, _)| is_theirs(**key));
        let copies: Copies = copies.map(|(&key, copy)| (key, copy.clone())).collect();
        cx.send(from, Message::Keys { epoch, copies: Rc::new(copies) });
    }

    /// Takes in the keys of an old replica.
    pub(super) fn on_keys(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        epoch: u64,
        copies: &Copies,
    ) {
        if epoch != self.placement.epoch() || self.joining.is_settled() {
            return;
        }
        self.take_in_all(cx, copies);
        let flaw = self.config.flaw;
        let Joining { sources, received } = &mut self.joining;
        received.insert(from);
        sources.retain(|old| old.overlap(received) < rules::needed_sources(old, flaw));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, put, ring};
    use super::super::{Config, Flaw, Level};
    use super::*;
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_new_replica_needs_the_keys_of_a_majority_of_the_old_ones() {
        for (flaw, needed) in [(None, 2), (Some(Flaw::FetchesFromOne), 1)] {
            let mut node = Node::new(3, 4, Config { flaw, ..Config::default() });
            let change = ring(2, &[0, 1, 2], Some(&[0, 1, 2, 3]));
            let told = node.hears(0, change.clone());
            assert_eq!(told[2..], ["-> {n0, n1, n2} Fetch(2)", "-> n0 Alive(2, not settled)"]);
            for from in 0..needed {
                assert!(!node.joining.is_settled());
                node.hears(from, Message::Keys { epoch: 2, copies: Rc::default() });
            }
            assert!(node.joining.is_settled());
            assert_eq!(node.hears(0, change), ["-> n0 Alive(2, settled)"]);
        }
    }

    #[test]
    fn an_old_replica_sends_the_keys_that_move_and_refuses_the_old_ring_from_then_on() {
        let mut node = Node::new(1, 4, Config::default());
        node.hears(0, ring(1, &[0, 1, 2], None));
        node.asked(1, put(7, Level::One));
        node.hears(0, ring(2, &[0, 1, 2], Some(&[0, 1, 2, 3])));
        let key = super::super::testing::X;
        let moves = node.placement().rings()[1].replicas(place(&key), 3).contains(&NodeId(3));
        let told = node.hears(3, Message::Fetch { epoch: 2 });
        assert_eq!(
            told,
            [if moves { "-> n3 Keys(2, {x: 7 (1/n1)})" } else { "-> n3 Keys(2, {})" }]
        );
        let told = node.hears(2, Message::Read { id: request(9), epoch: 1, key });
        assert_eq!(told, ["reached behind", "-> n2 Ring(2: {n0, n1, n2} to {n0, n1, n2, n3})"]);
    }
}
