//! The configuration of a node.

use std::num::{NonZeroU64, NonZeroUsize};

use sim_protocol_parts::prelude::*;

use super::{AuthenticationScheme, Flaw};

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The view-change timeout: how long a backup waits for a request to be executed, or for a new view to start,
    /// before it requests the next view. It doubles with each consecutive timeout (§4.5.2).
    pub view_change_timeout: Duration,
    /// The interval between status messages, which let peers detect what this node has missed.
    pub status_interval: Duration,
    /// The maximum number of requests in a batch.
    pub max_batch: NonZeroUsize,
    /// The maximum number of batches that the primary has proposed but not yet executed. Further requests are queued
    /// for the next batch.
    pub max_in_flight: NonZeroU64,
    /// The number of sequence numbers between checkpoints. The water marks are twice this far apart.
    pub checkpoint_after: NonZeroU64,
    /// How nodes authenticate their statements.
    pub auth: AuthenticationScheme,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            view_change_timeout: Duration::from_millis(400),
            status_interval: Duration::from_millis(100),
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            max_in_flight: const { NonZeroU64::new(8).expect("8 is not zero") },
            checkpoint_after: const { NonZeroU64::new(16).expect("16 is not zero") },
            auth: AuthenticationScheme::default(),
            flaw: None,
        }
    }
}
