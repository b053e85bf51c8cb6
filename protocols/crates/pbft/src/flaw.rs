//! Known bugs in implementations of PBFT that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: votes_not_per_digest }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "pbft/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Votes are counted per sequence number, regardless of which batch they are for.
    #[breaks(no_conflicting_prepares, agreement)]
    #[flaw(trigger = "PrePrepare", scenario = "pbft/equivocating_primary")]
    VotesNotPerDigest,
    /// The primary's proposal also counts as a prepare vote, as if the primary were a backup.
    #[breaks(no_conflicting_prepares)]
    #[flaw(trigger = "PrePrepare", scenario = "pbft/equivocating_primary")]
    PrimaryCountsAsPreparer,
    /// A batch is committed with one vote fewer than a quorum.
    #[breaks(agreement)]
    #[flaw(
        trigger = "Commit",
        scenario = "pbft/commit_below_quorum",
        no_swarm,
        name = "commit_quorum_2f"
    )]
    #[serde(rename = "commit_quorum_2f")]
    CommitQuorum2f,
    /// Sequence numbers beyond the water marks are accepted.
    #[breaks(votes_within_water_marks, no_conflicting_prepares)]
    #[flaw(trigger = "beyond_water_marks", scenario = "pbft/sequence_number_exhaustion")]
    NoWaterMarks,
    /// A new view drops the batches that were prepared in earlier views.
    #[breaks(agreement)]
    #[flaw(trigger = "batch_reproposed", scenario = "pbft/new_primaries_partitioned")]
    NewViewIgnoresCertificates,
    /// A primary reuses sequence numbers that it assigned before a crash.
    #[breaks(no_conflicting_proposals)]
    #[flaw(trigger = "PrePrepare", scenario = "pbft/primary_restarts")]
    SequenceReuse,
    /// A replica executes a committed batch without waiting for batches with lower sequence
    /// numbers.
    #[breaks(executes_in_order, agreement)]
    #[flaw(trigger = "committed_out_of_order", scenario = "pbft/normal")]
    ExecutesOutOfOrder,
    /// A signature covers only the digest, so it is valid for any sequence number and phase.
    #[breaks(agreement)]
    #[flaw(trigger = "proof_refused", scenario = "pbft/replayed_votes")]
    SignsDigestOnly,
    /// A backup does not time out while the primary keeps sending messages, even if no requests are
    /// served.
    #[breaks(reply)]
    #[flaw(trigger = "primary_timed_out", scenario = "pbft/primary_cannot_receive", no_swarm)]
    AnyMessageResetsTimeout,
    /// A new view carries over the oldest prepared batch for a sequence number instead of the
    /// newest.
    #[breaks(agreement)]
    #[flaw(trigger = "batch_reproposed", scenario = "pbft/conflicting_certificates", no_swarm)]
    OldestCertificateWins,
    /// The quorum is 2f + 1 even with more than 3f + 1 nodes, so each half of a six-node cluster
    /// can commit on its own.
    #[breaks(agreement, linearizable, no_conflicting_prepares)]
    #[flaw(trigger = "new_view", scenario = "pbft/six_nodes", name = "quorum_2f_plus_1")]
    #[serde(rename = "quorum_2f_plus_1")]
    Quorum2fPlus1,
    /// A backup sets no timer for a request, so it waits forever for a crashed primary.
    #[breaks(reply)]
    #[flaw(trigger = "primary_timed_out", scenario = "pbft/dead_primary", no_swarm)]
    NoViewChangeTimer,
    /// The primary is fixed at startup, so no other node ever takes over.
    ///
    /// The first node acts as the primary in every view.
    #[breaks(reply)]
    #[flaw(trigger = "new_view", scenario = "pbft/dead_primary", no_swarm)]
    PrimaryNeverRotates,
    /// A backup doubles its timeout each time it expires, and never resets it.
    #[breaks(view_change_timeout_resets)]
    #[flaw(trigger = "primary_timed_out", scenario = "pbft/dead_primary")]
    TimeoutNeverResets,
    /// A request that its client retries is executed again, and overwrites later writes.
    #[breaks(linearizable)]
    #[flaw(trigger = "duplicate_request_answered", scenario = "pbft/client_retries")]
    RetryNotDeduplicated,
}
