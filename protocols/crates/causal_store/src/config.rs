//! The configuration.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The interval at which a node compares its copies with another one.
    pub anti_entropy: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { anti_entropy: Duration::from_millis(200), flaw: None }
    }
}
