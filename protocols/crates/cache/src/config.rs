//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The consistency level.
    pub level: Level,
    /// The number of replicas of each key.
    pub replicas: u32,
    /// The number of places that each cache node has on the ring.
    pub places: u32,
    /// The time to live of an entry.
    pub ttl: Duration,
    /// The number of entries that a cache node has memory for. Without it, there is room for all.
    pub capacity: Option<NonZeroUsize>,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let ttl = Duration::from_secs(1);
        Self { level: Level::Strong, replicas: 3, places: 100, ttl, capacity: None, flaw: None }
    }
}

/// The consistency level.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Level {
    /// A majority of the replicas takes part in each read and write.
    Strong,
    /// A read takes one copy, the coordinator's own if it is a replica. A write does not wait for invalidations.
    Eventual,
}
