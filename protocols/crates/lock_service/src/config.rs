//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A node's settings.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// How long a client may be inactive before it loses its locks.
    pub lease: Duration,
    /// The interval between a leader's heartbeats.
    pub heartbeat: Duration,
    /// The managers' randomised Raft election timeout.
    pub election_timeout: DelayDistribution,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [lease, heartbeat, from, to] = [1_000, 50, 150, 300].map(Duration::from_millis);
        Self {
            lease,
            heartbeat,
            election_timeout: DelayDistribution::Uniform { from, to },
            flaw: None,
        }
    }
}
