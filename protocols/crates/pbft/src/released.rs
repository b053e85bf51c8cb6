//! Names kept for compatibility with earlier releases.

/// The released name of `CheckpointVote`.
pub use crate::CheckpointVote as Mark;
/// The released name of `StableCheckpoint`.
pub use crate::StableCheckpoint as Stable;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    VotesNotPerDigest, PrimaryCountsAsPreparer,
    #[serde(rename = "commit_quorum_2f")] CommitQuorumTooSmall, NoWaterMarks,
    NewViewIgnoresCertificates, SequenceReuse, ExecutesOutOfOrder, SignsDigestOnly,
}
