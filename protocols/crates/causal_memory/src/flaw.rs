//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: orders_each_node }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "causal_memory/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A reader sees an answer without the question, as in a store that orders each key alone.
    ///
    /// A write does not name the writes that led to it.
    #[breaks(same_copies, causal)]
    #[flaw(trigger = "early", scenario = "causal_memory/moving")]
    ForgetsTheCauses,
    /// A node shows an answer before the question, and its readers wait for that.
    ///
    /// A write waits only for the earlier ones of its node.
    #[breaks(causes_first)]
    #[flaw(trigger = "early", scenario = "causal_memory/lossy")]
    OrdersEachNode,
    /// A node shows each write when it comes, and takes earlier ones that are delayed for old.
    #[breaks(causes_first)]
    #[flaw(trigger = "early", scenario = "causal_memory/lossy")]
    ShowsAtOnce,
    /// A client that moves to another node does not find there what it knows.
    ///
    /// A node serves a client that knows more writes than it has.
    #[breaks(causes_first, read_your_writes, monotonic_reads, causal)]
    #[flaw(trigger = "behind", scenario = "causal_memory/moving")]
    ServesBehind,
    /// A client that has read another key replaces values of this one that it has not read.
    ///
    /// A write replaces all values on which its client depends, also those that it has not read.
    #[breaks(nothing_unseen_is_lost, seen_is_replaced)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    ReplacesItsPast,
    /// A client that has read two values writes a third one beside them, and conflicts grow.
    ///
    /// A write replaces nothing.
    #[breaks(seen_is_replaced)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    KeepsTheSeen,
    /// A write leaves the value that it replaces, if that was written at another node.
    #[breaks(seen_is_replaced)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/lossy")]
    KeepsTheReceived,
    /// Of two concurrent writes each node keeps the one that came last, and replicas differ.
    ///
    /// A write replaces all values that a node has when it comes.
    #[breaks(nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    LastArrivalWins,
    /// A node that replies stores the result of a conflict under the dot of one of the writes.
    ///
    /// A node stores the result of concurrent writes when it replies, as if it had been written.
    #[breaks(nothing_unseen_is_lost, same_copies)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/lossy")]
    StoresTheResult,
    /// A retried write is executed again, and brings back a value that was replaced.
    #[breaks(written_once)]
    #[flaw(trigger = "asked_again", scenario = "causal_memory/lossy")]
    WritesAgain,
    /// A node loses a sent write in a crash, and gives its dot to the next write.
    ///
    /// A node sends a write before it is on disk.
    #[breaks(answered_is_kept, one_write_per_dot, causes_first, same_copies)]
    #[flaw(trigger = "Writes", scenario = "causal_memory/moving")]
    TellsBeforeItStores,
    /// A node is shut down with writes that are nowhere else.
    ///
    /// A node that is to be shut down does not wait until another one has its writes.
    #[breaks(handed_over)]
    #[flaw(trigger = "Known", scenario = "causal_memory/joins_and_leaves")]
    RetiresAtOnce,
    /// Two nodes are shut down, each because the other one has its writes.
    #[breaks(handed_over)]
    #[flaw(trigger = "Known", scenario = "causal_memory/two_leave")]
    TrustsTheRetiring,
    /// Of concurrent writes a node shows the smallest value, and not that of the last writer.
    #[breaks(reply_fits)]
    #[flaw(trigger = "side_by_side", scenario = "causal_memory/last_writer")]
    ShowsTheSmallest,
}
