//! What a folder and a connection must agree on with the node that uses them.

use serde::{Deserialize, Serialize};
use sim_core::NodeId;

/// One node of one cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) cluster: String,
    /// The number of nodes. It cannot change, because the IDs of clients are derived from it.
    pub(crate) size: u32,
    pub(crate) node: NodeId,
    pub(crate) version: u32,
}

impl Identity {
    /// Describes the first way in which this identity differs from `expected`.
    pub(crate) fn difference(&self, expected: &Self) -> Option<String> {
        let parts = |Self { cluster, size, node, version }: &Self| {
            [
                format!("the cluster name {cluster:?}"),
                format!("the cluster size {size}"),
                format!("the node ID {}", node.0),
                format!("the version {version}"),
            ]
        };
        let mut pairs = parts(self).into_iter().zip(parts(expected));
        let (found, expected) = pairs.find(|(found, expected)| found != expected)?;
        Some(format!("{found} instead of {expected}"))
    }
}
