//! The configuration of a node.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The size of a bucket, and the number of replicas of each document.
    pub k: NonZeroU32,
    /// The number of requests that a lookup has in flight.
    pub alpha: NonZeroU32,
    /// The time from the start of a node until it joins.
    pub join: Delay,
    /// Whether the nodes know each other from the beginning, as in a network that has been up for long.
    pub settled: bool,
    /// The silence after which a node that was asked counts as down.
    pub patience: Duration,
    /// The time after which a bucket without lookups is refreshed.
    pub refresh: Duration,
    /// The time after which a replica is stored anew.
    pub republish: Duration,
    /// How long the closest node keeps a cached copy. Zero: nothing is cached.
    pub cache: Duration,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let ten_seconds = Duration::from_secs(10);
        Self {
            k: NonZeroU32::new(20).expect("twenty"),
            alpha: NonZeroU32::new(3).expect("three"),
            join: Delay::NONE,
            settled: false,
            patience: Duration::from_millis(200),
            refresh: ten_seconds,
            republish: ten_seconds,
            cache: Duration::ZERO,
            flaw: None,
        }
    }
}

impl Config {
    pub(super) const fn k(&self) -> usize {
        self.k.get() as usize
    }
}
