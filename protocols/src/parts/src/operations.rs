//! Helpers for generating and parsing the arguments of operations.

use sim_core::subject::NodeByName;

use crate::prelude::*;

/// Returns a random number in `0..bound`, or 0 if `bound` is 0.
pub fn below(bound: u32, draw: &mut KeyedRng) -> u32 {
    u32::try_from(draw.below(bound.max(1).into())).expect("the value is less than a u32 bound")
}

/// Picks a random node, excluding the first `spared` nodes. If the cluster has no others, returns its last node.
pub fn node_after(spared: u32, scope: ArgumentLimits, draw: &mut KeyedRng) -> NodeId {
    let spared = spared.min(scope.nodes.saturating_sub(1));
    NodeId(spared + below(scope.nodes.saturating_sub(spared), draw))
}

/// Looks up a node by the name that it has in a scenario, such as `A`.
///
/// # Errors
/// Fails if no node has that name.
pub fn parse_node(name: &str, node: NodeByName<'_>) -> Result<NodeId, String> {
    node(name).ok_or_else(|| format!("unknown node `{name}`"))
}
