//! Node configuration.

use sim_protocol_parts::prelude::*;

use super::{ConflictResolution, Flaw};

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How concurrent writes are resolved.
    pub resolve: ConflictResolution,
    /// How often a node compares its writes with a random peer's.
    pub anti_entropy: DelayDistribution,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = Duration::from_millis(200).into();
        Self { resolve: ConflictResolution::Siblings, anti_entropy, flaw: None }
    }
}
