//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A node's configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of past snapshots that stay readable even if no transaction uses them.
    pub retain: u64,
    /// How long an open transaction protects its snapshot from garbage collection.
    pub snapshot_ttl: Duration,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { retain: 0, snapshot_ttl: Duration::from_secs(5), flaw: None }
    }
}
