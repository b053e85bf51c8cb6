//! Node configuration.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How often a node compares its data with a random peer.
    pub anti_entropy: Duration,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { anti_entropy: Duration::from_millis(200), flaw: None }
    }
}
