//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long a node holds a lock before it asks for the transaction's outcome or aborts it.
    pub lock_ttl: Duration,
    /// The number of versions retained per key. A transaction that needs an older version must restart.
    pub max_versions: NonZeroUsize,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let max_versions = NonZeroUsize::new(8).expect("8 is not zero");
        Self { lock_ttl: Duration::from_millis(200), max_versions, flaw: None }
    }
}
