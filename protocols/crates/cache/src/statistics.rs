//! Per-node cache statistics. They are reset when the node restarts.

use sim_protocol_parts::prelude::*;

use super::{CacheClusterNode, CacheNode, CacheSubject};

/// Counts the reads, cache hits, insertions and evictions on one cache node.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct CacheStatistics {
    /// The number of reads that this node completed as coordinator.
    pub(super) reads: u64,
    /// The number of reads served without querying the database.
    pub(super) hits: u64,
    /// The number of cache entries that have been filled with a row from the database.
    pub(super) filled: u64,
    /// The number of cached rows that were evicted because the cache was full.
    pub(super) evicted: u64,
}

/// The order in which keys were last used, for LRU eviction.
#[derive(Clone, Default, Debug)]
pub(super) struct LruOrder {
    uses: u64,
    last: BTreeMap<Key, u64>,
    keys: BTreeMap<u64, Key>,
}

impl LruOrder {
    pub(super) fn touch(&mut self, key: Key) {
        self.uses += 1;
        if let Some(before) = self.last.insert(key, self.uses) {
            self.keys.remove(&before);
        }
        self.keys.insert(self.uses, key);
    }

    /// Removes and returns the least recently used key.
    pub(super) fn pop(&mut self) -> Option<Key> {
        let (_, key) = self.keys.pop_first()?;
        self.last.remove(&key);
        Some(key)
    }
}

pub(super) const QUANTITIES: &[MetricDefinition<CacheSubject>] = &[
    MetricDefinition {
        name: "hit_rate",
        about: "the fraction of reads that are served without querying the database",
        gauge: MeasurementFn::Share(|run| {
            sum(run, |node| (node.statistics.hits, node.statistics.reads))
        }),
    },
    MetricDefinition {
        name: "keys",
        about: "the number of keys on each cache node at the end of the run",
        gauge: MeasurementFn::Numbers(|run| nodes(run).map(copies).collect()),
    },
    MetricDefinition {
        name: "memory",
        about: "the fraction of the cache capacity in use at the end of the run",
        gauge: MeasurementFn::Share(|run| {
            sum(run, |node| {
                node.config.capacity.map_or((0, 0), |all| (copies(node), all.get() as u64))
            })
        }),
    },
    MetricDefinition {
        name: "evictions",
        about: "the fraction of cached copies that were evicted because memory was full",
        gauge: MeasurementFn::Share(|run| {
            sum(run, |node| (node.statistics.evicted, node.statistics.filled))
        }),
    },
];

fn nodes(run: &RunOf<CacheSubject>) -> impl Iterator<Item = &CacheNode> {
    run.processes().filter_map(|node| match node {
        CacheClusterNode::Node(node) => Some(node),
        CacheClusterNode::Database(_) => None,
    })
}

/// Returns the number of cache entries on `node` that currently hold a row.
fn copies(node: &CacheNode) -> u64 {
    node.entries.values().filter(|entry| entry.row.is_some()).count() as u64
}

/// Computes a cluster-wide ratio. `share` returns one node's numerator and denominator, and each of them is summed over
/// all cache nodes.
fn sum(run: &RunOf<CacheSubject>, share: impl Fn(&CacheNode) -> (u64, u64)) -> (u64, u64) {
    nodes(run).map(share).fold((0, 0), |sum, share| (sum.0 + share.0, sum.1 + share.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_key_comes_first() {
        let mut recency = LruOrder::default();
        for key in [1, 2, 3, 1] {
            recency.touch(Key(key));
        }
        assert_eq!([recency.pop(), recency.pop()], [Some(Key(2)), Some(Key(3))]);
        assert_eq!([recency.pop(), recency.pop()], [Some(Key(1)), None]);
    }
}
