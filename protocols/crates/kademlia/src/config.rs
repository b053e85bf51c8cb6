//! The configuration of a node.

use std::num::NonZeroU32;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The capacity of a routing table bucket, which is also the number of replicas of each document.
    pub k: NonZeroU32,
    /// The maximum number of concurrent requests in a lookup.
    pub alpha: NonZeroU32,
    /// How long a node waits after starting before it joins the network.
    pub join_delay: DelayDistribution,
    /// Whether the routing tables start out populated, as in a long-running network.
    pub prefilled_buckets: bool,
    /// How long to wait for a reply before treating a node as down.
    pub timeout: Duration,
    /// How long a bucket may go without a lookup before it is refreshed.
    pub refresh: Duration,
    /// The interval at which replicas are republished.
    pub republish: Duration,
    /// The longest time for which a node caches a document that was looked up. Zero disables caching.
    pub cache: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let ten_seconds = Duration::from_secs(10);
        Self {
            k: NonZeroU32::new(20).expect("20 is not zero"),
            alpha: NonZeroU32::new(3).expect("3 is not zero"),
            join_delay: DelayDistribution::NONE,
            prefilled_buckets: false,
            timeout: Duration::from_millis(200),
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
