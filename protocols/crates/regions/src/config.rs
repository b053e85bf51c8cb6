//! The configuration of a node.

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// A node's configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of regions, used if the scenario does not assign any. Nodes are then placed round-robin: with three
    /// regions, the fourth node is in the first one.
    pub regions: u32,
    /// The number of regions, counted from the first, whose rows must not be stored in any other region.
    pub pinned: u32,
    /// The interval between a leaseholder's heartbeats.
    pub heartbeat: Duration,
    /// The lease duration. Another node may take over after this long without a heartbeat.
    pub lease: Duration,
    /// The share of all requests above which a node is overloaded, and moves or splits its shards.
    pub overload_threshold: Probability,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (heartbeat, lease) = (Duration::from_millis(100), Duration::from_secs(1));
        Self {
            regions: 3,
            pinned: 0,
            heartbeat,
            lease,
            overload_threshold: Probability::ALWAYS,
            flaw: None,
        }
    }
}
