//! The config of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The interval of a leader's heartbeats, which also resend entries that are not chosen yet.
    pub heartbeat: Duration,
    /// The time that a node waits for a leader, or for promises, before it begins a ballot. It is
    /// drawn anew each time, so that two candidates do not outbid each other for ever.
    pub election_timeout: Delay,
    /// The number of entries that one heartbeat resends, or one fetch returns, at most.
    pub max_batch: NonZeroUsize,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
        Self {
            heartbeat: Duration::from_millis(50),
            election_timeout: Delay::Uniform { from, to },
            max_batch: const { NonZeroUsize::new(64).expect("64 is not zero") },
            flaw: None,
        }
    }
}
