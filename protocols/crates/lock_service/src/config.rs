//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The silence after which a client loses its locks.
    pub lease: Duration,
    /// The interval of a leader's heartbeats.
    pub heartbeat: Duration,
    /// The time that a manager waits for a leader, drawn anew each time.
    pub election_timeout: Delay,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let [lease, heartbeat, from, to] = [1_000, 50, 150, 300].map(Duration::from_millis);
        Self { lease, heartbeat, election_timeout: Delay::Uniform { from, to }, flaw: None }
    }
}
