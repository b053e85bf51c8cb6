//! The hash ring of the cache nodes.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{self, RingPool, place};

use super::{Config, DATABASE};

thread_local! {
    /// The rings by their salt, the size of the cluster and the number of virtual nodes per cache node.
    static RINGS: RingPool<(NodeId, u32, u32)> = RingPool::default();
}

/// A hash ring with fixed membership. The result of each replica lookup is memoised.
#[derive(Clone, Hash, CustomDebug)]
#[debug("{places:?}")]
pub(super) struct HashRing {
    places: Arc<ring::HashRing>,
    /// The number of replicas per key, which is limited by the number of cache nodes.
    pub(super) replica_count: usize,
    lookups: BTreeMap<u64, Arc<[NodeId]>>,
}

impl HashRing {
    pub(super) fn new(cluster: &Cluster<Config>, config: &Config, salt: NodeId) -> Self {
        let layout = (salt, cluster.size(), config.virtual_nodes);
        let places = RINGS.with(|rings| {
            rings.get(layout, |&(salt, size, virtual_nodes)| {
                let caches = (0..size).map(NodeId).filter(|node| *node != DATABASE);
                let of = |node| (0..virtual_nodes).map(move |at| (place(&(salt, node, at)), node));
                caches.flat_map(of).collect()
            })
        });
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
