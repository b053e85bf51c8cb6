//! The regions of nodes and rows.

use sim_protocol_parts::prelude::*;

use super::{Config, Shard};

/// The region of each node. The rows are dealt to the regions in turn.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Places {
    /// A node without a region has copies of rows, but is no home of theirs from the beginning, and counts for no region.
    of: Rc<[Option<u32>]>,
    regions: u32,
    /// The rows of so many regions stay there.
    pinned: u32,
}

impl Places {
    /// The regions that the nodes of a cluster are in. Without any, the nodes are dealt to them in turn.
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let nodes = (0..cluster.size()).map(NodeId);
        let named: Vec<Option<u16>> = nodes.map(|node| cluster.region(node)).collect();
        let regions: Vec<u16> = named.iter().copied().flatten().sorted().dedup().collect();
        if regions.is_empty() {
            return Self::in_turn(me, cluster);
        }
        let number = |region| (0..).zip(&regions).find(|(_, it)| **it == region).map(|(at, _)| at);
        Self {
            of: named.into_iter().map(|region| region.and_then(number)).collect(),
            regions: u32::try_from(regions.len()).expect("one a node at most"),
            pinned: cluster.config(me).pinned,
        }
    }

    /// Nodes that are dealt to the regions in turn.
    pub(super) fn in_turn(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me);
        let regions = config.regions.clamp(1, cluster.size());
        let of = (0..cluster.size()).map(|node| Some(node % regions)).collect();
        Self { of, regions, pinned: config.pinned }
    }

    /// The number of regions.
    pub(super) const fn regions(&self) -> u32 {
        self.regions
    }

    /// The region whose rows a shard has.
    pub(super) const fn home(&self, shard: Shard) -> u32 {
        shard.0 % self.regions
    }

    /// Whether the rows of a shard stay in their region.
    pub(super) const fn is_pinned(&self, shard: Shard) -> bool {
        self.home(shard) < self.pinned
    }

    /// Whether a node is in the region of a shard.
    pub(super) fn is_near(&self, node: NodeId, shard: Shard) -> bool {
        self.of[node.index()] == Some(self.home(shard))
    }

    /// The first node of a region.
    pub(super) fn first(&self, region: u32) -> NodeId {
        let mut nodes = (0..).map(NodeId).zip(self.of.iter());
        nodes.find(|(_, of)| **of == Some(region)).expect("a region has nodes").0
    }

    /// The fewest nodes that can write some row: a majority of all, or of a region whose rows stay there.
    pub(super) fn quorum(&self) -> usize {
        let pinned = (0..self.regions.min(self.pinned)).map(Some);
        let sizes = pinned.map(|region| self.of.iter().filter(|of| **of == region).count());
        sizes.chain([self.of.len()]).min().map_or(0, |size| size / 2 + 1)
    }

    /// The length up to which nodes of two regions have a log, by the lengths that single nodes have. If there is one
    /// region alone, no other has to have it.
    pub(super) fn in_two(&self, lengths: impl IntoIterator<Item = (NodeId, u64)>) -> u64 {
        let mut longest = vec![0; self.regions as usize];
        for (node, length) in lengths {
            if let Some(region) = self.of[node.index()] {
                longest[region as usize] = length.max(longest[region as usize]);
            }
        }
        longest.sort_unstable();
        longest.iter().rev().nth(1).copied().unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(regions: &[Option<u16>], pinned: u32) -> Places {
        let config = Config { pinned, ..Config::default() };
        Places::new(NodeId(0), &Cluster::new(vec![config; 5]).with_regions(regions))
    }

    #[test]
    fn a_region_of_the_scenario_takes_precedence_over_the_order_of_the_nodes() {
        let dealt = places(&[], 0);
        assert_eq!((dealt.regions(), &*dealt.of), (3, &[0, 1, 2, 0, 1].map(Some)[..]));
        let named = places(&[Some(4), Some(4), Some(4), Some(7)], 1);
        assert_eq!((dealt.quorum(), named.regions(), named.quorum()), (3, 2, 2));
        assert_eq!([0, 1].map(|region| named.first(region)), [0, 3].map(NodeId));
        assert!(named.is_pinned(Shard(2)) && named.is_near(NodeId(2), Shard(2)));
        assert!(![3, 4].iter().any(|&node| named.is_near(NodeId(node), Shard(2))));
    }

    #[test]
    fn most_nodes_may_be_in_one_region_and_then_another_one_has_to_have_a_write() {
        let places = places(&[Some(0), Some(0), Some(0), Some(1)], 0);
        let with = |lengths: [u64; 5]| places.in_two((0..).map(NodeId).zip(lengths));
        assert_eq!(with([7, 7, 7, 2, 9]), 2);
        assert_eq!(with([7, 1, 1, 9, 0]), 7);
    }
}
