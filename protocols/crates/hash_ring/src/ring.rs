//! The hash ring, which determines the owner of each key.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{HashRing, RingPool, place};

thread_local! {
    static TABLES: RingPool<Ring> = RingPool::default();
}

/// One version of the consistent hash ring.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Ring {
    /// The ring's version number, starting at 1.
    pub number: u64,
    /// The nodes on the ring.
    pub members: NodeSet,
    /// The number of positions (virtual nodes) per member.
    pub places: u32,
}

/// A membership change from one version of the ring to the next.
///
/// If `before` and `now` have the same version number, the value represents a *failure notice* rather than a membership
/// change. It means that the members that are in `before` but not in `now` have failed permanently.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{}: {:?}", self.now.number, self.now.members)]
pub struct RingChange {
    /// The old ring.
    pub before: Ring,
    /// The new ring.
    pub now: Ring,
}

impl RingChange {
    /// Builds a *failure notice*, a special `RingChange` which announces that the nodes in `lost` failed permanently
    /// while this change was in progress.
    pub(super) fn without(&self, lost: &NodeSet) -> Self {
        let mut before = self.now.clone();
        before.members.extend(&self.before.members);
        let members = before.members.iter().filter(|node| !lost.contains(*node)).collect();
        Self { now: Ring { members, ..before.clone() }, before }
    }

    /// If this value announces permanent node failures, returns the failed nodes. Returns `None` if it is an ordinary
    /// membership change.
    pub(super) fn lost(&self) -> Option<NodeSet> {
        let [before, now] = [&self.before, &self.now];
        let lost = || before.members.iter().filter(|node| !now.members.contains(*node)).collect();
        (before.number == now.number).then(lost)
    }
}

impl Ring {
    /// Returns the owner of `key`, which is the node at the next position clockwise, or `None` if the ring is empty.
    #[must_use]
    pub fn owner(&self, key: Key) -> Option<NodeId> {
        // For a single lookup, a scan is cheaper than sorting the positions.
        let from = place(&key);
        let distances = self.positions().map(|(at, node)| (at.wrapping_sub(from), node));
        distances.min().map(|(_, node)| node)
    }

    /// Returns the ring positions of all members, in sorted order. A node's positions are the same no matter which
    /// other nodes are on the ring.
    pub(super) fn table(&self) -> Arc<HashRing> {
        // The positions do not depend on the version number.
        let layout = Self { number: 0, ..self.clone() };
        TABLES.with(|tables| tables.get(layout, |ring| ring.positions().collect()))
    }

    fn positions(&self) -> impl Iterator<Item = (u64, NodeId)> {
        let of =
            |node: NodeId| (0..self.places).map(move |number| (place(&(node.0, number)), node));
        self.members.iter().flat_map(of)
    }
}

#[cfg(test)]
mod tests {
    use super::super::rules::owner_by_remainder;
    use super::*;

    const KEYS: u32 = 10_000;

    fn ring(members: impl IntoIterator<Item = u32>, places: u32) -> Ring {
        Ring { number: 1, members: members.into_iter().map(NodeId).collect(), places }
    }

    fn owners(ring: &Ring) -> Vec<NodeId> {
        let table = ring.table();
        (0..KEYS).map(|key| table.owner(place(&Key(key))).expect("there are members")).collect()
    }

    #[test]
    fn a_node_that_joins_takes_a_share_from_all_and_no_other_key_moves() {
        let (four, five) = (owners(&ring(1..5, 64)), owners(&ring(1..6, 64)));
        let moved: Vec<_> = four.iter().zip(&five).filter(|(was, is)| was != is).collect();
        assert!(moved.iter().all(|(_, is)| **is == NodeId(5)));
        // On average, a fifth of the keys move. The new node has 64 of 320 positions, so its share has a relative
        // standard deviation of 1/8 (Karger et al. 1997). Allow three standard deviations.
        let share = moved.len() as f64 / f64::from(KEYS);
        assert!((share - 0.2).abs() < 3.0 * 0.2 / 8.0, "{share}");
        let from: NodeSet = moved.iter().map(|(was, _)| **was).collect();
        assert_eq!(from.len(), 4);
    }

    #[test]
    fn with_a_remainder_nearly_all_keys_move() {
        let moves = |key: &u32| {
            let owner = |members: u32| owner_by_remainder(&ring(1..=members, 1), Key(*key));
            owner(4) != owner(5)
        };
        let moved = (0..KEYS).filter(moves).count() as f64 / f64::from(KEYS);
        assert!((moved - 0.8).abs() < 0.02, "{moved}");
    }
}
