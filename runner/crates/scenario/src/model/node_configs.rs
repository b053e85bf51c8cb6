//! The protocol config of each node.

use sim_core::NodeId;
use sim_core::protocol::Cluster;

/// The protocol configs of a scenario: the cluster default, per-node overrides and upgrades.
#[derive(Clone, Debug)]
pub struct NodeConfigs<C> {
    pub(crate) usual: C,
    pub(crate) own: Vec<(NodeId, C)>,
    pub(crate) upgrades: Vec<C>,
}

impl<C: Clone> NodeConfigs<C> {
    /// Returns the config of every node in a cluster of the given size.
    #[must_use]
    pub fn cluster(&self, nodes: u32) -> Cluster<C> {
        Cluster::new((0..nodes).map(|node| self.of(NodeId(node)).clone()).collect())
    }

    /// Returns a node's own config, or the cluster's default if it has none.
    #[must_use]
    pub fn of(&self, node: NodeId) -> &C {
        self.own.iter().find(|(whose, _)| *whose == node).map_or(&self.usual, |(_, own)| own)
    }

    /// Returns the configs that nodes can be upgraded to. An upgrade fault selects a config by its index in this slice.
    #[must_use]
    pub fn upgrades(&self) -> &[C] {
        &self.upgrades
    }
}
