//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How often a node exchanges missing edits with a random peer.
    pub anti_entropy: Duration,
    /// Whether nodes send individual edits or their full state.
    pub spread: PropagationMode,
    /// Whether a node drops an erased letter once every node knows that it is erased.
    pub collect_tombstones: bool,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

/// How nodes propagate edits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum PropagationMode {
    /// Broadcasts each edit immediately, and resends lost edits later.
    Edits,
    /// Periodically sends the full state, which the receiver merges with its own.
    State,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            anti_entropy: Duration::from_millis(200),
            spread: PropagationMode::Edits,
            collect_tombstones: false,
            flaw: None,
        }
    }
}
