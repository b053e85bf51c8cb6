//! The flaws that a causal store can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: overwrites_unseen }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "causal_store/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A write replaces all values that its node has, also those its client had not seen.
    #[breaks(nothing_unseen_is_lost)]
    #[flaw(trigger = "side_by_side", scenario = "causal_store/offline")]
    OverwritesUnseen,
    /// Of two nodes that differ, the values of the one that knows more writes win.
    #[breaks(nothing_unseen_is_lost, overwritten_stays_away, same_copies)]
    #[flaw(trigger = "met", scenario = "causal_store/offline")]
    MoreWins,
    /// A value that another node still has counts as never overwritten.
    #[breaks(overwritten_stays_away, same_copies)]
    #[flaw(trigger = "overwritten_again", scenario = "causal_store/offline")]
    BringsBack,
    /// A node forgets deleted keys, and an outdated replica brings their values back.
    ///
    /// A key without a value is forgotten, together with its version vector.
    #[breaks(overwritten_stays_away, one_value_per_dot, nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "overwritten_again", scenario = "causal_store/offline")]
    ForgetsTheDeleted,
    /// A client that changes to another node does not find its own writes there.
    ///
    /// A read returns older values than its client has seen at another node.
    #[breaks(shows_what_was_seen)]
    #[flaw(trigger = "behind", scenario = "causal_store/offline")]
    AnswersBehind,
    /// A retried write is executed again, and brings back a value that was overwritten.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "causal_store/lossy")]
    WritesAgain,
    /// A node loses a sent write in a crash, and gives its dot to the next write.
    ///
    /// A node sends a write before it is on disk.
    #[breaks(answered_is_kept, one_value_per_dot, nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "Copies", scenario = "causal_store/offline")]
    TellsBeforeItStores,
    /// Nodes compare only which keys they have, and so miss different values.
    #[breaks(same_copies, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/offline")]
    HashesTheKeys,
    /// The tree of hashes lacks the writes of clients, and a comparison does not find them.
    #[breaks(same_copies, reply)]
    #[flaw(trigger = "Leaf", scenario = "causal_store/swarm")]
    TreeNotFed,
}
