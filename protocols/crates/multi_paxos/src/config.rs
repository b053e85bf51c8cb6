//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The interval between a leader's heartbeats, which also resend entries that are not yet chosen.
    pub heartbeat: Duration,
    /// How long a node waits for a leader, or for promises, before it starts a ballot. A new timeout is drawn each
    /// time, so that two candidates do not preempt each other forever.
    pub election_timeout: DelayDistribution,
    /// The maximum number of entries in a heartbeat or in the reply to a fetch.
    pub max_batch: NonZeroUsize,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
        Self {
            heartbeat: Duration::from_millis(50),
            election_timeout: DelayDistribution::Uniform { from, to },
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            flaw: None,
        }
    }
}
