//! *Consistent hashing* (Karger et al. 1997): nodes and keys are hashed to positions on a ring, and a key belongs to
//! the nodes that follow it clockwise.

use std::cell::RefCell;
use std::sync::{Arc, Weak};

use crate::prelude::*;

/// The positions of nodes on a hash ring. Each node has several positions, called *virtual nodes*, so that when it
/// leaves, its keys are spread over many of the remaining nodes.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{} places", self.positions.len())]
pub struct HashRing {
    /// The virtual nodes, sorted by position. If two of them hash to the same position, both are kept and the lower
    /// node ID comes first.
    positions: Vec<(u64, NodeId)>,
}

/// Hashes a key or a virtual node to its position on the ring.
pub fn place<T: Hash>(what: &T) -> u64 {
    content(what)
}

impl FromIterator<(u64, NodeId)> for HashRing {
    fn from_iter<I: IntoIterator<Item = (u64, NodeId)>>(positions: I) -> Self {
        let mut positions: Vec<_> = positions.into_iter().collect();
        positions.sort_unstable();
        Self { positions }
    }
}

impl HashRing {
    /// Iterates over all positions and their nodes, in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = (u64, NodeId)> + '_ {
        self.positions.iter().copied()
    }

    /// Walks once around the ring, clockwise from position `from`. A node appears once for each of its virtual nodes.
    pub fn clockwise(&self, from: u64) -> impl Iterator<Item = NodeId> + '_ {
        let (before, after) = self.positions.split_at(self.next(from));
        after.iter().chain(before).map(|(_, node)| *node)
    }

    /// Returns the first node at or after a position, or `None` if the ring is empty.
    #[must_use]
    pub fn owner(&self, place: u64) -> Option<NodeId> {
        self.clockwise(place).next()
    }

    /// Like [`owner`](Self::owner), but does not wrap around at the end of the ring. Forgetting to wrap around is a
    /// common bug, and protocols use this method to simulate it.
    #[must_use]
    pub fn owner_before_the_end(&self, place: u64) -> Option<NodeId> {
        self.positions.get(self.next(place)).map(|(_, node)| *node)
    }

    /// Returns the first `count` distinct nodes at or after a position. Dynamo calls this the *preference list*.
    #[must_use]
    pub fn replicas(&self, place: u64, count: usize) -> Vec<NodeId> {
        let mut replicas = Vec::with_capacity(count);
        for node in self.clockwise(place) {
            if replicas.len() == count {
                break;
            }
            if !replicas.contains(&node) {
                replicas.push(node);
            }
        }
        replicas
    }

    /// Returns the fraction of the ring that each node owns, in units of 2⁻⁶⁴.
    #[must_use]
    pub fn owned(&self) -> BTreeMap<NodeId, u64> {
        let mut owned = BTreeMap::new();
        let last = self.positions.last().map_or(0, |(place, _)| *place);
        let before = std::iter::once(last).chain(self.iter().map(|(place, _)| place));
        for ((place, node), before) in self.iter().zip(before) {
            let whole_turn = self.positions.len() == 1;
            let length = if whole_turn { u64::MAX } else { place.wrapping_sub(before) };
            let arcs = owned.entry(node).or_insert(0_u64);
            *arcs = arcs.saturating_add(length);
        }
        owned
    }

    fn next(&self, from: u64) -> usize {
        self.positions.partition_point(|(place, _)| *place < from)
    }
}

/// The rings that are in use, each with the *layout* from which it was built.
///
/// Every node of a cluster builds the same ring, which would take quadratic time and memory. A protocol keeps one pool
/// in a thread-local variable instead. No run can observe the pool, because rings are immutable.
#[derive(Debug)]
pub struct RingPool<Layout>(RefCell<Vec<(Layout, Weak<HashRing>)>>);

impl<Layout> Default for RingPool<Layout> {
    fn default() -> Self {
        Self(RefCell::default())
    }
}

impl<Layout: PartialEq> RingPool<Layout> {
    /// Returns the ring with this layout, and builds it unless it is in use. `build` must depend only on the layout.
    pub fn get(&self, layout: Layout, build: impl FnOnce(&Layout) -> HashRing) -> Arc<HashRing> {
        let mut rings = self.0.borrow_mut();
        rings.retain(|(_, ring)| ring.strong_count() > 0);
        let known = rings.iter().find(|(known, _)| *known == layout);
        known.and_then(|(_, ring)| ring.upgrade()).unwrap_or_else(|| {
            let ring = Arc::new(build(&layout));
            rings.push((layout, Arc::downgrade(&ring)));
            ring
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: u32 = 2_000;

    fn ring(salt: u32, nodes: impl IntoIterator<Item = u32>, positions: u32) -> HashRing {
        let of =
            |node| (0..positions).map(move |number| (place(&(salt, node, number)), NodeId(node)));
        nodes.into_iter().flat_map(of).collect()
    }

    #[test]
    fn a_key_has_different_replicas_and_two_nodes_may_share_a_place() {
        let ring: HashRing =
            [(5, 1), (9, 2), (5, 0), (7, 1)].map(|(at, n)| (at, NodeId(n))).into_iter().collect();
        assert_eq!(ring.replicas(5, 2), [0, 1].map(NodeId));
        assert_eq!(ring.replicas(6, 5), [1, 2, 0].map(NodeId), "one turn, past the end");
        assert_eq!((ring.owner(10), ring.owner_before_the_end(10)), (Some(NodeId(0)), None));
        assert_eq!(HashRing::default().owner(0), None);
        // Node 0 owns the range that starts at 9 and wraps around to 5. Node 1 owns the range from 5 to 7, plus an
        // empty range at 5.
        let owned = [(NodeId(0), 5_u64.wrapping_sub(9)), (NodeId(1), 2), (NodeId(2), 2)];
        assert_eq!(ring.owned(), BTreeMap::from(owned));
    }

    #[test]
    fn a_pool_shares_a_ring_while_it_is_in_use() {
        let pool = RingPool::default();
        let get = |nodes: u32| pool.get(nodes, |nodes| ring(0, 0..*nodes, 4));
        let (three, four) = (get(3), get(4));
        assert!(Arc::ptr_eq(&three, &get(3)));
        assert_eq!((&*three, &*four), (&ring(0, 0..3, 4), &ring(0, 0..4, 4)));
        drop((three, four));
        assert_eq!(*get(3), ring(0, 0..3, 4));
        assert_eq!(pool.0.borrow().len(), 1);
    }

    /// With `n` nodes and `N` replicas per key, a joining node becomes a replica for `N/n` of the keys, and no data
    /// moves between other nodes. Individual rings vary, so the test averages over many.
    #[test]
    fn a_node_that_joins_takes_its_share_and_no_other_copy_moves() {
        const REPLICAS: usize = 3;
        let (mut affected, rings) = (0, 40);
        for salt in 0..rings {
            let [before, now] = [5, 6].map(|nodes| ring(salt, 0..nodes, 20));
            for key in 0..KEYS {
                let [was, is] = [&before, &now].map(|ring| ring.replicas(place(&key), REPLICAS));
                let new: Vec<&NodeId> = is.iter().filter(|node| !was.contains(node)).collect();
                assert!(new.is_empty() || new == [&NodeId(5)]);
                affected += new.len();
            }
        }
        // With 20 virtual nodes per node, a node's share of the keys varies by about 20%. Averaging over 40 rings
        // reduces the variation to about 3%.
        let share = affected as f64 / f64::from(rings * KEYS);
        assert!((share - 3.0 / 6.0).abs() < 0.05, "{share}");
    }
}
