//! Node configuration and quorum sizes.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;

use super::Flaw;

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The consistency level.
    pub consistency: ConsistencyLevel,
    /// The size of a read quorum. By default a majority, or more if that is needed to overlap with
    /// each write quorum.
    pub read_quorum: Option<NonZeroUsize>,
    /// The size of a write quorum. By default a majority, or more if that is needed to overlap with
    /// each read quorum.
    pub write_quorum: Option<NonZeroUsize>,
    /// How often a node sends all of its copies to a random peer.
    pub anti_entropy: Duration,
    /// The known bug to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let anti_entropy = Duration::from_millis(100);
        Self {
            consistency: ConsistencyLevel::Strong,
            read_quorum: None,
            write_quorum: None,
            anti_entropy,
            flaw: None,
        }
    }
}

/// Whether the store stays consistent or available during a partition. No store can do both (Gilbert and Lynch 2002).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ConsistencyLevel {
    /// Consistency: operations are linearizable, and get no reply without a quorum.
    Strong,
    /// Availability: every operation gets a reply, but reads may be stale, and one of two
    /// concurrent writes may be lost.
    #[serde(alias = "eventual")]
    Weak,
}

/// The number of nodes that must reply in each phase of a request, including the coordinator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct QuorumSizes {
    /// The number of nodes that must report their version in the first phase.
    pub read: usize,
    /// The number of nodes that must store the version in the second phase.
    pub write: usize,
}

impl Config {
    /// Returns the quorum sizes for a cluster of `nodes` nodes.
    ///
    /// Reads are linearizable only if every read quorum overlaps every write quorum (Gifford 1979, §2). The returned
    /// sizes ensure this overlap, unless the configuration sets both `read_quorum` and `write_quorum` explicitly.
    #[must_use]
    pub fn quorums(&self, nodes: usize) -> QuorumSizes {
        if self.consistency == ConsistencyLevel::Weak {
            return QuorumSizes { read: 1, write: 1 };
        }
        let majority = nodes / 2 + 1;
        let [read, write] =
            [self.read_quorum, self.write_quorum].map(|size| Some(size?.get().min(nodes)));
        let overlapping =
            |other: Option<usize>| majority.max(nodes + 1 - other.unwrap_or(majority));
        QuorumSizes {
            read: read.unwrap_or_else(|| overlapping(write)),
            write: write.unwrap_or_else(|| overlapping(read)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_used_as_written_and_a_default_overlaps() {
        for nodes in 1..=7 {
            for (read, write) in (0..=8).flat_map(|read| (0..=8).map(move |write| (read, write))) {
                let [read, write] = [read, write].map(NonZeroUsize::new);
                let quorums =
                    Config { read_quorum: read, write_quorum: write, ..Config::default() }
                        .quorums(nodes);
                for (written, used) in [(read, quorums.read), (write, quorums.write)] {
                    assert!(written.is_none_or(|size| used == size.get().min(nodes)));
                }
                let overlap = quorums.read + quorums.write > nodes;
                assert!(overlap || read.and(write).is_some(), "{quorums:?} of {nodes}");
                assert!(quorums.read.max(quorums.write) <= nodes, "{quorums:?} of {nodes}");
            }
        }
    }

    #[test]
    fn a_majority_of_four_is_three_and_the_weak_level_needs_one_node() {
        assert_eq!(Config::default().quorums(4), QuorumSizes { read: 3, write: 3 });
        let weak = Config { consistency: ConsistencyLevel::Weak, ..Config::default() };
        assert_eq!(weak.quorums(4), QuorumSizes { read: 1, write: 1 });
    }
}
