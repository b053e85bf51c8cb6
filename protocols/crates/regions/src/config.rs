//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of regions, if the scenario gives none to the nodes. They are dealt to them in turn: with three, the
    /// fourth node is in the first region.
    pub regions: u32,
    /// The rows of so many regions stay there: of the first one, of the first two, and so on.
    pub pinned: u32,
    /// The time between two heartbeats of a home.
    pub heartbeat: Duration,
    /// After so long without a heartbeat, another node may take over.
    pub lease: Duration,
    /// A node that serves a greater share of all requests than this is busy: it gives rows to others.
    pub hot: Chance,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (heartbeat, lease) = (Duration::from_millis(100), Duration::from_secs(1));
        Self { regions: 3, pinned: 0, heartbeat, lease, hot: Chance::ALWAYS, flaw: None }
    }
}
