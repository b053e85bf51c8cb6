//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of past commits whose snapshots can be read although no transaction uses them.
    pub retain: u64,
    /// The time after which an open transaction no longer keeps its snapshot.
    pub patience: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { retain: 0, patience: Duration::from_secs(5), flaw: None }
    }
}
