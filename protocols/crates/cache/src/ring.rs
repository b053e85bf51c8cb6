//! The hash ring of the cache nodes.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{self, place};

use super::{Config, DATABASE};

/// A hash ring with fixed membership. The result of each replica lookup is memoised.
#[derive(Clone, Hash, CustomDebug)]
#[debug("{places:?}")]
pub(super) struct HashRing {
    places: ring::HashRing,
    /// The number of replicas per key, which is limited by the number of cache nodes.
    pub(super) replica_count: usize,
    lookups: BTreeMap<u64, Arc<[NodeId]>>,
}

impl HashRing {
    pub(super) fn new(cluster: &Cluster<Config>, config: &Config, salt: NodeId) -> Self {
        let positions =
            |node| (0..config.virtual_nodes).map(move |at| (place(&(salt, node, at)), node));
        let places: ring::HashRing =
            cluster.peers(DATABASE).into_iter().flat_map(positions).collect();
        let replica_count = places.replicas(0, config.replicas as usize).len();
        Self { places, replica_count, lookups: BTreeMap::new() }
    }

    /// Returns the nodes that replicate the keys at ring position `at`, in clockwise order.
    pub(super) fn replicas(&mut self, at: u64) -> &Arc<[NodeId]> {
        self.lookups
            .entry(at)
            .or_insert_with(|| self.places.replicas(at, self.replica_count).into())
    }
}
