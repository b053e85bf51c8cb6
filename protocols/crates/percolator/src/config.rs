//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long a client with locks may be silent before the node asks for the outcome, or aborts
    /// the transaction.
    pub patience: Duration,
    /// The number of versions that are kept of each key. A transaction that reads from before them
    /// has to begin again.
    pub versions: NonZeroUsize,
    /// The flaw of this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let versions = NonZeroUsize::new(8).expect("8 is not zero");
        Self { patience: Duration::from_millis(200), versions, flaw: None }
    }
}
