//! The configuration of a node.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The consistency level of reads and writes.
    pub consistency: CacheConsistency,
    /// The number of replicas of each key.
    pub replicas: u32,
    /// The number of ring positions (virtual nodes) per cache node.
    pub virtual_nodes: u32,
    /// How long a cache entry remains valid (its time to live).
    pub ttl: Duration,
    /// The maximum number of entries on a cache node, or `None` for no limit.
    pub capacity: Option<NonZeroUsize>,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let ttl = Duration::from_secs(1);
        Self {
            consistency: CacheConsistency::Strong,
            replicas: 3,
            virtual_nodes: 100,
            ttl,
            capacity: None,
            flaw: None,
        }
    }
}

/// The consistency level, which determines how many replicas a request waits for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CacheConsistency {
    /// A majority of the replicas takes part in each read and write.
    Strong,
    /// A read uses a single copy, preferring the coordinator's own. A write does not wait for invalidations.
    #[serde(alias = "weak")]
    Eventual,
}
