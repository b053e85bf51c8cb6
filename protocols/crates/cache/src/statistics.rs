//! The statistics of the cache nodes, since each of them was started.

use sim_protocol_parts::prelude::*;

use super::{Cache, CacheNode, DistributedCache};

/// The counters of a cache node.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Statistics {
    /// The reads that it has answered as their coordinator.
    pub(super) reads: u64,
    /// Those that it answered without the database.
    pub(super) hits: u64,
    /// The copies that it has received.
    pub(super) filled: u64,
    /// Those that it dropped because its memory was full.
    pub(super) evicted: u64,
}

/// The order in which keys were used last.
#[derive(Clone, Default, Debug)]
pub(super) struct Recency {
    uses: u64,
    last: BTreeMap<Key, u64>,
    keys: BTreeMap<u64, Key>,
}

impl Recency {
    pub(super) fn touch(&mut self, key: Key) {
        self.uses += 1;
        if let Some(before) = self.last.insert(key, self.uses) {
            self.keys.remove(&before);
        }
        self.keys.insert(self.uses, key);
    }

    /// Forgets the key that was not used for longest.
    pub(super) fn pop(&mut self) -> Option<Key> {
        let (_, key) = self.keys.pop_first()?;
        self.last.remove(&key);
        Some(key)
    }
}

pub(super) const NUMBERS: &[&str] = &["keys"];

pub(super) const QUANTITIES: &[Quantity<DistributedCache>] = &[
    Quantity {
        name: "hit_rate",
        about: "the fraction of reads that are served without querying the database",
        gauge: Gauge::Share(|run| sum(run, |node| (node.statistics.hits, node.statistics.reads))),
    },
    Quantity {
        name: "keys",
        about: "the number of keys on each cache node at the end of the run",
        gauge: Gauge::Lengths(|run| nodes(run).map(|it| Duration::from_secs(copies(it))).collect()),
    },
    Quantity {
        name: "memory",
        about: "the fraction of the cache capacity in use at the end of the run",
        gauge: Gauge::Share(|run| {
            sum(run, |node| {
                node.config.capacity.map_or((0, 0), |all| (copies(node), all.get() as u64))
            })
        }),
    },
    Quantity {
        name: "evictions",
        about: "the fraction of cached copies that were evicted because memory was full",
        gauge: Gauge::Share(|run| {
            sum(run, |node| (node.statistics.evicted, node.statistics.filled))
        }),
    },
];

fn nodes(run: &RunOf<DistributedCache>) -> impl Iterator<Item = &CacheNode> {
    run.processes().filter_map(|node| match node {
        Cache::Node(node) => Some(node),
        Cache::Database(_) => None,
    })
}

/// The number of keys that a node has a copy of.
fn copies(node: &CacheNode) -> u64 {
    node.entries.values().filter(|entry| entry.row.is_some()).count() as u64
}

/// Adds up a part and a whole over the cache nodes.
fn sum(run: &RunOf<DistributedCache>, share: impl Fn(&CacheNode) -> (u64, u64)) -> (u64, u64) {
    nodes(run).map(share).fold((0, 0), |sum, share| (sum.0 + share.0, sum.1 + share.1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_that_was_not_used_for_longest_comes_first() {
        let mut recency = Recency::default();
        for key in [1, 2, 3, 1] {
            recency.touch(Key(key));
        }
        assert_eq!([recency.pop(), recency.pop()], [Some(Key(2)), Some(Key(3))]);
        assert_eq!([recency.pop(), recency.pop()], [Some(Key(1)), None]);
    }
}
