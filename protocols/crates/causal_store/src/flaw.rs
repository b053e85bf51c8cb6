//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: overwrites_unseen }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "causal_store/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write replaces all stored values of its key, including those that its client had not seen.
    #[breaks(nothing_unseen_is_lost)]
    #[flaw(trigger = "side_by_side", scenario = "causal_store/offline")]
    OverwritesUnseen,
    /// When two replicas of a key differ, the replica that has seen fewer writes is discarded
    /// instead of merged.
    #[breaks(nothing_unseen_is_lost, overwritten_stays_away, same_copies)]
    #[flaw(trigger = "met", scenario = "causal_store/offline")]
    MoreWins,
    /// An overwritten value is restored if another node still has it.
    #[breaks(overwritten_stays_away, same_copies)]
    #[flaw(trigger = "overwritten_again", scenario = "causal_store/offline")]
    BringsBack,
    /// A node keeps no record of deleted keys, so a stale replica brings their values back.
    #[breaks(
        overwritten_stays_away,
        one_value_per_dot,
        nothing_unseen_is_lost,
        same_copies,
        answered_is_kept
    )]
    #[flaw(trigger = "overwritten_again", scenario = "causal_store/offline")]
    ForgetsTheDeleted,
    /// A client that switches to another node may not see its own writes there.
    #[breaks(shows_what_was_seen)]
    #[flaw(trigger = "behind", scenario = "causal_store/offline")]
    AnswersBehind,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "causal_store/lossy")]
    WritesAgain,
    /// A node sends a write before it is durable, loses it in a crash, and reuses its ID for the
    /// next write.
    #[breaks(answered_is_kept, one_value_per_dot, nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "Copies", scenario = "causal_store/offline")]
    TellsBeforeItStores,
    /// The Merkle tree hashes only the keys, so anti-entropy misses keys whose values differ.
    #[breaks(same_copies, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/offline")]
    HashesTheKeys,
    /// Client writes are not added to the Merkle tree, so anti-entropy does not find them.
    #[breaks(same_copies, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/swarm")]
    TreeNotFed,
}
