//! Precomputed preference lists, so that finding a key's replicas takes one binary search and no allocation.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::HashRing;

use super::{Flaw, rules};

/// The *preference list* of each virtual node on a ring. A preference list names the nodes that replicate the virtual
/// node's keys, in clockwise order.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct PreferenceLists {
    positions: Vec<u64>,
    /// The preference lists of all ring positions, concatenated into one vector.
    nodes: Vec<NodeId>,
    /// The length of each preference list. This equals the replication factor, unless the ring has too few members.
    width: usize,
}

impl PreferenceLists {
    pub(super) fn new(ring: &HashRing, replicas: usize, flaw: Option<Flaw>) -> Self {
        let (positions, owners): (Vec<u64>, Vec<NodeId>) = ring.iter().unzip();
        let (mut nodes, mut width) = (Vec::new(), replicas);
        for first in 0..owners.len() {
            let start = nodes.len();
            for &node in owners[first..].iter().chain(&owners[..first]) {
                if rules::is_new_replica(node, &nodes[start..], flaw) {
                    nodes.push(node);
                    if nodes.len() - start == width {
                        break;
                    }
                }
            }
            width = nodes.len() - start;
        }
        Self { positions, nodes, width }
    }

    /// Returns the replicas for ring position `at`. The list is empty if the ring has no members.
    pub(super) fn get(&self, at: u64) -> &[NodeId] {
        let next = self.positions.partition_point(|position| *position < at);
        let start = if next < self.positions.len() { next * self.width } else { 0 };
        self.nodes.get(start..start + self.width).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_match_a_walk_around_the_ring() {
        let places = [(5, 1), (9, 2), (5, 0), (7, 1)].map(|(at, node)| (at, NodeId(node)));
        for (size, replicas) in (0..=4).cartesian_product(1..=4) {
            let ring: HashRing = places.into_iter().take(size).collect();
            let lists = PreferenceLists::new(&ring, replicas, None);
            for at in 0..12 {
                assert_eq!(lists.get(at), ring.replicas(at, replicas));
            }
        }
    }
}
