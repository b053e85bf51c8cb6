//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: ties_broken_by_arrival }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "shared_text/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Letters typed at the same position are ordered by arrival, which differs between nodes.
    #[breaks(strong_convergence, insertion_order_preserved, replicas_converge)]
    #[flaw(trigger = "concurrent_insert", scenario = "shared_text/concurrent_words")]
    TiesBrokenByArrival,
    /// Concurrent insertions at the end of the text interleave.
    #[breaks(no_interleaving, insertion_order_preserved)]
    #[flaw(trigger = "concurrent_insert", scenario = "shared_text/concurrent_words")]
    InterleavesWords,
    /// An erased letter leaves no tombstone, although other users may still type next to it.
    #[breaks(
        insertion_order_preserved,
        strong_convergence,
        no_interleaving,
        text_matches_edits,
        replicas_converge
    )]
    #[flaw(trigger = "insert_beside_tombstone", scenario = "shared_text/offline_replicas")]
    NoTombstone,
    /// A duplicate of an edit is mistaken for the next edit in the sequence, which is then ignored.
    #[breaks(
        strong_convergence,
        no_interleaving,
        insertion_order_preserved,
        acknowledged_writes_durable,
        replicas_converge
    )]
    #[flaw(trigger = "duplicate_update", scenario = "shared_text/lossy")]
    DuplicateEditsCounted,
    /// A node that receives an edit also acknowledges all earlier edits, so any that it missed are
    /// never resent.
    #[breaks(strong_convergence, no_interleaving, insertion_order_preserved, replicas_converge)]
    #[flaw(trigger = "dependency_missing", scenario = "shared_text/lossy")]
    AcksMissingEdits,
    /// A node ignores the deletion of a letter that it has not received yet, so the letter stays
    /// visible.
    #[breaks(strong_convergence, replicas_converge, text_matches_edits)]
    #[flaw(trigger = "dependency_missing", scenario = "shared_text/lossy")]
    DropsOutOfOrderDeletes,
    /// A node broadcasts edits before they are on disk, and reuses their IDs after a crash.
    #[breaks(acknowledged_writes_durable, unique_edit_ids, strong_convergence, replicas_converge)]
    #[flaw(trigger = "Edits", scenario = "shared_text/offline_replicas")]
    SendsBeforeSync,
    /// Lost edits are not sent again, so a node that was disconnected never receives them.
    #[breaks(replicas_converge)]
    #[flaw(trigger = "edits_resent", scenario = "shared_text/offline_replicas")]
    NoRetransmission,
    /// Letters are sorted by position identifiers, as in Logoot, so words typed at the same
    /// position interleave.
    #[breaks(no_interleaving)]
    #[flaw(trigger = "concurrent_insert", scenario = "shared_text/concurrent_words")]
    LogootInterleaving,
    /// Two letters can be assigned the same position identifier, which makes it impossible to
    /// insert between them.
    ///
    /// This is the same as the `logoot_interleaving` flaw, except that position identifiers do not include a node ID.
    #[breaks(insertion_order_preserved, no_interleaving)]
    #[flaw(trigger = "concurrent_insert", scenario = "shared_text/insert_between_concurrent_edits")]
    PositionsWithoutSiteId,
    /// Erased letters are kept forever, so a text of constant length uses more and more memory.
    #[breaks(bounded_tombstones)]
    #[flaw(trigger = "tombstone_collected", scenario = "shared_text/tombstones", no_swarm)]
    KeepsTombstones,
    /// A node overwrites its state with a peer's state instead of merging the two, and loses its
    /// local edits.
    #[breaks(
        acknowledged_writes_durable,
        strong_convergence,
        text_matches_edits,
        unique_edit_ids,
        replicas_converge
    )]
    #[flaw(trigger = "duplicate_update", scenario = "shared_text/state_based_sync")]
    OverwritesInsteadOfMerging,
}
