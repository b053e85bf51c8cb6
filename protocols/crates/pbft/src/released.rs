//! Names kept for compatibility with earlier releases.

pub(super) mod kv_subject;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    VotesNotPerDigest, PrimaryCountsAsPreparer,
    #[serde(rename = "commit_quorum_2f")] CommitQuorumTooSmall, NoWaterMarks,
    NewViewIgnoresCertificates, SequenceReuse, ExecutesOutOfOrder, SignsDigestOnly,
}
