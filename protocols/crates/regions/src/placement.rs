//! The placement of nodes and rows in regions.

use sim_protocol_parts::prelude::*;

use super::{Config, ShardId};

/// Maps nodes and shards to regions. Rows are assigned to regions round-robin.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct RegionMap {
    /// The region of each node. A node that has no region still stores replicas. However, it is never chosen as an
    /// initial leaseholder, and its replicas do not count towards any region.
    of: Rc<[Option<u32>]>,
    regions: u32,
    /// The number of pinned regions. A row whose home region is in `0..pinned` may only be stored in that region.
    pinned: u32,
}

impl RegionMap {
    /// Builds the map from the regions specified in `cluster`. If no regions are specified, assigns the nodes to
    /// regions round-robin.
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let nodes = (0..cluster.size()).map(NodeId);
        let named: Vec<Option<u16>> = nodes.map(|node| cluster.region(node)).collect();
        let regions: Vec<u16> = named.iter().copied().flatten().sorted().dedup().collect();
        if regions.is_empty() {
            return Self::round_robin(me, cluster);
        }
        let number =
            |region| (0..).zip(&regions).find(|(_, other)| **other == region).map(|(at, _)| at);
        Self {
            of: named.into_iter().map(|region| region.and_then(number)).collect(),
            regions: u32::try_from(regions.len()).expect("there are no more regions than nodes"),
            pinned: cluster.config(me).pinned,
        }
    }

    /// Assigns the nodes to regions round-robin.
    pub(super) fn round_robin(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me);
        let regions = config.regions.clamp(1, cluster.size());
        let of = (0..cluster.size()).map(|node| Some(node % regions)).collect();
        Self { of, regions, pinned: config.pinned }
    }

    /// The number of regions.
    pub(super) const fn regions(&self) -> u32 {
        self.regions
    }

    /// Returns the shard's home region.
    pub(super) const fn home_region(&self, shard: ShardId) -> u32 {
        shard.0 % self.regions
    }

    /// Returns whether the shard may be stored only in its home region.
    pub(super) const fn is_pinned(&self, shard: ShardId) -> bool {
        self.home_region(shard) < self.pinned
    }

    /// Returns whether `node` is in the shard's home region.
    pub(super) fn is_in_home_region(&self, node: NodeId, shard: ShardId) -> bool {
        self.of[node.index()] == Some(self.home_region(shard))
    }

    /// Returns the lowest-numbered node in `region`.
    pub(super) fn first(&self, region: u32) -> NodeId {
        let mut nodes = (0..).map(NodeId).zip(self.of.iter());
        nodes.find(|(_, of)| **of == Some(region)).expect("a region has nodes").0
    }

    /// Returns the smallest number of nodes that can commit a write. This is a majority of the smallest pinned region,
    /// or a majority of the whole cluster if no region is pinned.
    pub(super) fn quorum(&self) -> usize {
        let pinned = (0..self.regions.min(self.pinned)).map(Some);
        let sizes = pinned.map(|region| self.of.iter().filter(|of| **of == region).count());
        sizes.chain([self.of.len()]).min().map_or(0, |size| size / 2 + 1)
    }

    /// Whether every shard can still commit a write after the loss of any one node. That takes a majority of its replicas
    /// and, in a cluster with several regions, two regions.
    pub(super) fn survives_any_loss(&self) -> bool {
        let size = |region: u32| self.of.iter().filter(|of| **of == Some(region)).count();
        let fewest = if self.regions == 2 { 2 } else { 1 };
        self.of.len() >= 3
            && self.of.iter().all(Option::is_some)
            && (0..self.regions).all(|it| size(it) >= if it < self.pinned { 3 } else { fewest })
    }

    /// Given each node's log length, returns the length of the longest log prefix that is stored in at least two
    /// regions. Returns `u64::MAX` if the cluster has only one region, because replication to a second region is not
    /// required in that case.
    pub(super) fn length_in_two_regions(
        &self,
        lengths: impl IntoIterator<Item = (NodeId, u64)>,
    ) -> u64 {
        if self.regions == 1 {
            return u64::MAX;
        }
        // Find the region that has the longest log, and the length of the longest log in any other region.
        let (mut leading_region, mut longest, mut elsewhere) = (0, 0, 0);
        for (node, length) in lengths {
            let Some(region) = self.of[node.index()] else { continue };
            if region != leading_region {
                elsewhere = length.min(longest).max(elsewhere);
            }
            if length > longest {
                (leading_region, longest) = (region, length);
            }
        }
        elsewhere
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn placement(regions: &[Option<u16>], pinned: u32) -> RegionMap {
        let config = Config { pinned, ..Config::default() };
        RegionMap::new(NodeId(0), &Cluster::new(vec![config; 5]).with_regions(regions))
    }

    #[test]
    fn a_region_of_the_scenario_takes_precedence_over_the_order_of_the_nodes() {
        let round_robin = placement(&[], 0);
        assert_eq!((round_robin.regions(), &*round_robin.of), (3, &[0, 1, 2, 0, 1].map(Some)[..]));
        let named = placement(&[Some(4), Some(4), Some(4), Some(7)], 1);
        assert_eq!((round_robin.quorum(), named.regions(), named.quorum()), (3, 2, 2));
        assert_eq!([0, 1].map(|region| named.first(region)), [0, 3].map(NodeId));
        assert!(named.is_pinned(ShardId(2)) && named.is_in_home_region(NodeId(2), ShardId(2)));
        assert!(![3, 4].iter().any(|&node| named.is_in_home_region(NodeId(node), ShardId(2))));
    }

    #[test]
    fn a_loss_is_survived_unless_a_row_depends_on_one_node() {
        let survives =
            |regions: [u16; 5], pinned| placement(&regions.map(Some), pinned).survives_any_loss();
        assert!(survives([0, 1, 2, 0, 1], 0) && survives([0, 0, 0, 1, 1], 1));
        assert!(!survives([0, 1, 2, 0, 1], 1), "a pinned row has only two replicas");
        assert!(!survives([0, 0, 0, 0, 1], 0), "a write needs the second region");
    }

    #[test]
    fn a_majority_in_one_region_cannot_commit_alone() {
        let placement = placement(&[Some(0), Some(0), Some(0), Some(1)], 0);
        let with =
            |lengths: [u64; 5]| placement.length_in_two_regions((0..).map(NodeId).zip(lengths));
        assert_eq!(with([7, 7, 7, 2, 9]), 2);
        assert_eq!(with([7, 1, 1, 9, 0]), 7);
    }
}
