//! The configuration of a node.

use std::num::{NonZeroU64, NonZeroUsize};

use sim_protocol_parts::prelude::*;

use super::{Auth, Flaw};

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long a backup waits for a request to be executed, or for a new view to begin, before it
    /// asks for the next view. Doubled for each timeout in a row (§4.5.2).
    pub patience: Duration,
    /// The interval of status messages, by which others see what the node missed.
    pub status: Duration,
    /// The most requests in a batch.
    pub max_batch: NonZeroUsize,
    /// How many sequence numbers the primary assigns before the first of them is executed. Requests
    /// that arrive meanwhile are batched.
    pub max_in_flight: NonZeroU64,
    /// The interval of checkpoints, in sequence numbers. Two intervals fit between the water marks.
    pub checkpoint_after: NonZeroU64,
    /// How nodes authenticate their statements.
    pub auth: Auth,
    /// The flaw of this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            patience: Duration::from_millis(400),
            status: Duration::from_millis(100),
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            max_in_flight: const { NonZeroU64::new(8).expect("8 is not zero") },
            checkpoint_after: const { NonZeroU64::new(16).expect("16 is not zero") },
            auth: Auth::default(),
            flaw: None,
        }
    }
}
