//! Known bugs in implementations of gossip that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: no_tombstone }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "gossip/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Versions have no node ID to break ties, so replicas may never converge after concurrent
    /// writes.
    #[breaks(replicas_converge, one_value_per_version)]
    #[flaw(trigger = "Delta", scenario = "gossip/pull_ten_nodes")]
    VersionsWithoutNodeId,
    /// A restarted node resets its version counter, so its old value overwrites its new one.
    #[breaks(versions_never_regress, one_value_per_version, replicas_converge)]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    CounterNotDurable,
    /// A deletion leaves no tombstone, so the key comes back from a node that missed the deletion.
    #[breaks(
        versions_never_regress,
        replicas_converge,
        one_value_per_version,
        acknowledged_writes_durable
    )]
    #[flaw(trigger = "deletion_received", scenario = "gossip/deletions")]
    NoTombstone,
    /// The last message to arrive is treated as the newest, so a delayed message restores an old
    /// value.
    #[breaks(versions_never_regress, replicas_converge)]
    #[flaw(trigger = "stale_update", scenario = "gossip/lossy")]
    LastArrivalWins,
    /// A write is acknowledged before it is durable, so a crash can lose it.
    #[breaks(
        acknowledged_writes_durable,
        one_value_per_version,
        versions_never_regress,
        at_most_once_writes
    )]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    AnswersBeforeSync,
    /// A retried write is executed again, overwriting what other clients have written since.
    #[breaks(at_most_once_writes)]
    #[flaw(trigger = "duplicate_request", scenario = "gossip/lossy")]
    RetryNotDeduplicated,
    /// A node gossips with the same peer in every round, so updates never leave that pair.
    #[breaks(replicas_converge)]
    #[flaw(trigger = "Digest", scenario = "gossip/pull_ten_nodes")]
    AlwaysSamePeer,
    /// A node can pick itself as its gossip peer, which wastes the round.
    #[breaks(no_self_gossip)]
    #[flaw(trigger = "Digest", scenario = "gossip/pull_ten_nodes")]
    GossipsWithItself,
    /// Each round waits for a reply to the previous one, so a crashed node blocks every node that
    /// contacts it.
    #[breaks(replicas_converge)]
    #[flaw(trigger = "Digest", scenario = "gossip/one_down")]
    RoundBlocksOnReply,
    /// A rumour is spread forever, even after every node has received it.
    #[breaks(rumours_end)]
    #[flaw(trigger = "rumour_stopped", scenario = "gossip/rumours")]
    RumourNeverStops,
    /// A node serves only the keys that were written through it, and reports all others as absent.
    #[breaks(reply_matches_state)]
    #[flaw(trigger = "Delta", scenario = "gossip/partition")]
    ServesOnlyLocalWrites,
    /// When a tombstone expires, the tombstone of a later deletion is dropped instead.
    #[breaks(versions_never_regress)]
    #[flaw(trigger = "deletion_received", scenario = "gossip/deletions", no_swarm)]
    ExpiresWrongTombstone,
}
