//! Items kept for compatibility with version 0.1.0.

pub(super) mod kv_subject;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    VoteNotDurable, AcknowledgedBeforeCommitted, CommitsOldTerms, CommitsOwnTail, NoUpToDateCheck,
    StaleVoteReply, HalfQuorumOfEven, UpToDateByLengthOnly, DuplicateVotesCounted, NoReadIndex,
    LeaseFromAnswer, LeaseWithoutMargin, SingleServerWithoutOwnTermCommit, NoJointConsensus,
    IgnoresMembersBetween, TruncateAlways, NeverTruncate, NoPreviousCheck, ReplyWithLogLength,
    UnsyncedTail, LeaderCountsUnsynced, IgnoresCorruption, SnapshotOfUnapplied,
    SnapshotWithoutSessions, LateSnapshotInstalled, ExerciseAsWritten, LectureAsWritten,
    LabAsWritten,
}
