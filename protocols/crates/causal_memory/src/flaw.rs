//! Known bugs (*flaws*) that a scenario can deliberately enable in this protocol.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: orders_each_node }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "causal_memory/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Writes are ordered only per key, so a reader can see a write without the writes to other
    /// keys that it depends on.
    #[breaks(same_copies, causal)]
    #[flaw(trigger = "early", scenario = "causal_memory/moving")]
    ForgetsTheCauses,
    /// Writes are ordered only per origin node, so a write can become visible before its
    /// dependencies from other nodes.
    #[breaks(causes_first)]
    #[flaw(trigger = "early", scenario = "causal_memory/lossy")]
    OrdersEachNode,
    /// A node applies each write on arrival, and discards earlier writes that arrive late as stale.
    #[breaks(causes_first)]
    #[flaw(trigger = "early", scenario = "causal_memory/lossy")]
    ShowsAtOnce,
    /// When a client switches nodes, the new node serves it without waiting for the writes that the
    /// client has already seen.
    #[breaks(causes_first, read_your_writes, monotonic_reads, causal)]
    #[flaw(trigger = "behind", scenario = "causal_memory/moving")]
    ServesBehind,
    /// A write replaces every value in its client's causal past, including values of this key that
    /// the client never read.
    #[breaks(nothing_unseen_is_lost, seen_is_replaced)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    ReplacesItsPast,
    /// A write does not replace the concurrent values that its client has read, so conflicts
    /// accumulate.
    #[breaks(seen_is_replaced)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    KeepsTheSeen,
    /// An overwritten value is not removed if it was originally written at another node.
    #[breaks(seen_is_replaced)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/lossy")]
    KeepsTheReceived,
    /// Each node keeps whichever of two concurrent writes arrived last, so replicas diverge.
    #[breaks(nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    LastArrivalWins,
    /// A node that resolves a conflict for a reply also stores the result, under the ID of one of
    /// the conflicting writes.
    #[breaks(nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    StoresTheResult,
    /// A retried write is executed again, and restores a value that had been overwritten.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "causal_memory/lossy")]
    WritesAgain,
    /// A node sends a write before it is durable, loses it in a crash, and reuses its ID for the
    /// next write.
    #[breaks(answered_is_kept, one_write_per_dot, causes_first, same_copies)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/moving")]
    TellsBeforeItStores,
    /// A node retires immediately, even if it holds the only copy of some writes.
    #[breaks(handed_over)]
    #[flaw(trigger = "Known", scenario = "causal_memory/joins_and_leaves")]
    RetiresAtOnce,
    /// Two nodes retire at the same time, each relying on the other to keep its writes.
    #[breaks(handed_over)]
    #[flaw(trigger = "Known", scenario = "causal_memory/two_leave")]
    TrustsTheRetiring,
    /// A node resolves concurrent writes to the smallest value instead of the last writer's value.
    #[breaks(reply_fits)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/last_writer")]
    ShowsTheSmallest,
}
