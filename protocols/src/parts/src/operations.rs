//! The arguments of operations: drawn for a workload, or read from a script.

use sim_core::subject::NodeByName;

use crate::prelude::*;

/// A random number below a bound; 0 if the bound is 0.
pub fn below(bound: u32, draw: &mut Draw) -> u32 {
    u32::try_from(draw.below(bound.max(1).into())).expect("below a u32")
}

/// A random node, but none of the first `spared` ones.
pub fn node_after(spared: u32, scope: Scope, draw: &mut Draw) -> NodeId {
    NodeId(spared + below(scope.nodes.saturating_sub(spared), draw))
}

/// The node that a script names.
///
/// # Errors
/// There is no such node.
pub fn parse_node(name: &str, node: NodeByName<'_>) -> Result<NodeId, String> {
    node(name).ok_or_else(|| format!("unknown node `{name}`"))
}
