//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    VotesNotPerDigest, PrimaryCountsAsPreparer,
    #[serde(rename = "commit_quorum_2f")] CommitQuorumTooSmall, NoWaterMarks,
    NewViewIgnoresCertificates, SequenceReuse, ExecutesOutOfOrder, SignsDigestOnly,
}
