//! The configuration.

use sim_protocol_parts::prelude::*;

use super::{Flaw, Resolve};

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The result of concurrent writes.
    pub resolve: Resolve,
    /// The interval at which a node compares its writes with those of another one.
    pub anti_entropy: Delay,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = Duration::from_millis(200).into();
        Self { resolve: Resolve::Siblings, anti_entropy, flaw: None }
    }
}
