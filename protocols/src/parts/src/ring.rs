//! *Consistent hashing* (Karger et al. 1997): nodes and keys have places on a ring, and a key belongs to the nodes that
//! follow it clockwise.

use crate::prelude::*;

/// The places of nodes on a ring. Each node has several (*virtual nodes*), so that many others share its keys when it
/// leaves.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{} places", self.places.len())]
pub struct Places {
    /// In order. Two nodes may have the same place: both entries stay, and the lower name comes first.
    places: Vec<(u64, NodeId)>,
}

/// The place of a key, or of one of the places of a node.
pub fn place<T: Hash>(what: &T) -> u64 {
    content(what)
}

impl FromIterator<(u64, NodeId)> for Places {
    fn from_iter<I: IntoIterator<Item = (u64, NodeId)>>(places: I) -> Self {
        let mut places: Vec<_> = places.into_iter().collect();
        places.sort_unstable();
        Self { places }
    }
}

impl Places {
    /// All places with their nodes, in order.
    pub fn iter(&self) -> impl Iterator<Item = (u64, NodeId)> + '_ {
        self.places.iter().copied()
    }

    /// The nodes that follow a place clockwise, for one turn: a node is named once for each of its places.
    pub fn clockwise(&self, from: u64) -> impl Iterator<Item = NodeId> + '_ {
        let (before, after) = self.places.split_at(self.next(from));
        after.iter().chain(before).map(|(_, node)| *node)
    }

    /// The node that follows a place; `None` if the ring is empty.
    #[must_use]
    pub fn owner(&self, place: u64) -> Option<NodeId> {
        self.clockwise(place).next()
    }

    /// The node that follows a place without passing the end of the ring: the mistake of a search that does not wrap
    /// around.
    #[must_use]
    pub fn owner_before_the_end(&self, place: u64) -> Option<NodeId> {
        self.places.get(self.next(place)).map(|(_, node)| *node)
    }

    /// The first so many different nodes that follow a place: the *preference list* of Dynamo.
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

    /// The part of the ring that each node owns, in units of 2⁻⁶⁴.
    #[must_use]
    pub fn owned(&self) -> BTreeMap<NodeId, u64> {
        let mut owned = BTreeMap::new();
        let last = self.places.last().map_or(0, |(place, _)| *place);
        let before = std::iter::once(last).chain(self.iter().map(|(place, _)| place));
        for ((place, node), before) in self.iter().zip(before) {
            let whole_turn = self.places.len() == 1;
            let length = if whole_turn { u64::MAX } else { place.wrapping_sub(before) };
            let arcs = owned.entry(node).or_insert(0_u64);
            *arcs = arcs.saturating_add(length);
        }
        owned
    }

    fn next(&self, from: u64) -> usize {
        self.places.partition_point(|(place, _)| *place < from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: u32 = 2_000;

    fn ring(salt: u32, nodes: impl IntoIterator<Item = u32>, places: u32) -> Places {
        let of = |node| (0..places).map(move |number| (place(&(salt, node, number)), NodeId(node)));
        nodes.into_iter().flat_map(of).collect()
    }

    #[test]
    fn a_key_has_different_replicas_and_two_nodes_may_share_a_place() {
        let ring: Places =
            [(5, 1), (9, 2), (5, 0), (7, 1)].map(|(at, n)| (at, NodeId(n))).into_iter().collect();
        assert_eq!(ring.replicas(5, 2), [0, 1].map(NodeId));
        assert_eq!(ring.replicas(6, 5), [1, 2, 0].map(NodeId), "one turn, past the end");
        assert_eq!((ring.owner(10), ring.owner_before_the_end(10)), (Some(NodeId(0)), None));
        assert_eq!(Places::default().owner(0), None);
        // 0 owns the arc from 9 around to 5, and 1 the two places up to 7, of which the first has no length.
        let owned = [(NodeId(0), 5_u64.wrapping_sub(9)), (NodeId(1), 2), (NodeId(2), 2)];
        assert_eq!(ring.owned(), BTreeMap::from(owned));
    }

    /// A node that joins has an `n`-th of the copies, and is a replica of `N` of `n` keys; all copies that move, move to
    /// it. Averaged over many rings, since a single one has more or less than its mean.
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
        // The arcs of a ring with 20 places a node vary by a fifth, which leaves three hundredths after 40 rings.
        let share = affected as f64 / f64::from(rings * KEYS);
        assert!((share - 3.0 / 6.0).abs() < 0.05, "{share}");
    }
}
