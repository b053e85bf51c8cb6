//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// A node's configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How long to keep a file that the current snapshot does not reference. This must be longer than any commit takes.
    pub retention: Duration,
    /// The interval between scans for orphan files.
    pub cleanup_interval: Duration,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (retention, cleanup_interval) = (Duration::from_secs(10), Duration::from_secs(1));
        Self { retention, cleanup_interval, flaw: None }
    }
}
