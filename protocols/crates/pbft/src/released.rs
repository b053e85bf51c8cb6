//! Names kept for compatibility with earlier releases.

/// The former name of `CheckpointVote`, kept for backward compatibility.
pub use crate::CheckpointVote as Mark;
/// The former name of `StableCheckpoint`, kept for backward compatibility.
pub use crate::StableCheckpoint as Stable;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    VotesNotPerDigest, PrimaryCountsAsPreparer,
    #[serde(rename = "commit_quorum_2f")] CommitQuorumTooSmall, NoWaterMarks,
    NewViewIgnoresCertificates, SequenceReuse, ExecutesOutOfOrder, SignsDigestOnly,
}
