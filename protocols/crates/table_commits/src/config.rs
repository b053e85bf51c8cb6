//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The time for which a file is kept that the current snapshot does not have. It must be longer than a commit
    /// takes.
    pub retention: Duration,
    /// The interval at which orphan files are looked for.
    pub clean: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (retention, clean) = (Duration::from_secs(10), Duration::from_secs(1));
        Self { retention, clean, flaw: None }
    }
}
