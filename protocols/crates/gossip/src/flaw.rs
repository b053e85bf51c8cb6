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
    #[breaks(same_copies, one_value_per_version)]
    #[flaw(trigger = "Delta", scenario = "gossip/exercise")]
    CounterOnly,
    /// A restarted node resets its version counter, so its old value overwrites its new one.
    #[breaks(versions_never_regress, one_value_per_version, same_copies)]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    CounterNotDurable,
    /// A deletion leaves no tombstone, so the key comes back from a node that missed the deletion.
    #[breaks(versions_never_regress, same_copies, one_value_per_version, answered_is_kept)]
    #[flaw(trigger = "buried", scenario = "gossip/deletions")]
    NoTombstone,
    /// The last message to arrive is treated as the newest, so a delayed message restores an old
    /// value.
    #[breaks(versions_never_regress, same_copies)]
    #[flaw(trigger = "outdated", scenario = "gossip/lossy")]
    TakesTheLatest,
    /// A write is acknowledged before it is durable, so a crash can lose it.
    #[breaks(answered_is_kept, one_value_per_version, versions_never_regress, written_once)]
    #[flaw(trigger = "Delta", scenario = "gossip/crashes")]
    AnswersBeforeItStores,
    /// A retried write is executed again, overwriting what other clients have written since.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "gossip/lossy")]
    WritesAgain,
    /// A node gossips with the same peer in every round, so updates never leave that pair.
    #[breaks(same_copies)]
    #[flaw(trigger = "Digest", scenario = "gossip/exercise")]
    SamePartner,
    /// A node can pick itself as its gossip peer, which wastes the round.
    #[breaks(gossips_with_others)]
    #[flaw(trigger = "Digest", scenario = "gossip/exercise")]
    PicksItself,
    /// Each round waits for a reply to the previous one, so a crashed node blocks every node that
    /// contacts it.
    #[breaks(same_copies)]
    #[flaw(trigger = "Digest", scenario = "gossip/one_down")]
    AwaitsAnswers,
    /// A rumour is spread forever, even after every node has received it.
    #[breaks(rumours_end)]
    #[flaw(trigger = "lost_interest", scenario = "gossip/rumours")]
    NeverStops,
    /// A node serves only the keys that were written through it, and reports all others as absent.
    #[breaks(reply_fits)]
    #[flaw(trigger = "Delta", scenario = "gossip/partition")]
    ReadsItsOwnWrites,
    /// When a tombstone expires, the tombstone of a later deletion is dropped instead.
    #[breaks(versions_never_regress)]
    #[flaw(trigger = "buried", scenario = "gossip/deletions", no_swarm)]
    DropsLaterTombstones,
}
