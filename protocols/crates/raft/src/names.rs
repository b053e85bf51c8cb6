//! Coverage points, flaws and settings under the names that `sim` prints, so that a search finds the code that uses them.
//!
//! The identifiers behind them cannot change: fingerprints hash the strings, and the variants and fields are public.

use sim_core::units::PartsPerMillion;

use super::flaw::Flaw;
use super::{Config, InitialRole};

pub(crate) const HALF_OF_VOTES_RECEIVED: &str = "half_voted";
pub(crate) const DUPLICATE_VOTE: &str = "copied_vote";
pub(crate) const STALE_LOG_SUFFIX: &str = "foreign_tail";
pub(crate) const FAST_LOG_BACKTRACKING: &str = "fast_backup";
pub(crate) const OLD_TERM_ENTRY_ON_MAJORITY: &str = "old_term_counted";
pub(crate) const CHECK_QUORUM_FAILED: &str = "lonely_leader_resigned";
pub(crate) const VOTE_REQUEST_IGNORED: &str = "candidate_disregarded";
pub(crate) const TIMEOUT_NOW_RECEIVED: &str = "told_to_stand";
pub(crate) const RECONFIGURATION_DEFERRED: &str = "change_held_back";
pub(crate) const RECONFIGURATION_REVERTED: &str = "change_undone";
pub(crate) const INTERIM_VOTER_CAMPAIGNED: &str = "voter_in_between";
pub(crate) const PIPELINE_GAP: &str = "stream_broken";
pub(crate) const RETRY_DEDUPLICATED: &str = "session_answered";

impl Flaw {
    pub(crate) const VOTE_NOT_DURABLE: Self = Self::VoteNotDurable;
    pub(crate) const ACKNOWLEDGED_BEFORE_COMMITTED: Self = Self::AcknowledgedBeforeCommitted;
    pub(crate) const COMMITS_OLD_TERMS: Self = Self::CommitsOldTerms;
    pub(crate) const FOLLOWER_COMMITS_STALE_ENTRIES: Self = Self::CommitsOwnTail;
    pub(crate) const NO_UP_TO_DATE_CHECK: Self = Self::NoUpToDateCheck;
    pub(crate) const STALE_VOTE_REPLY: Self = Self::StaleVoteReply;
    pub(crate) const HALF_COUNTS_AS_MAJORITY: Self = Self::HalfQuorumOfEven;
    pub(crate) const UP_TO_DATE_BY_LENGTH_ONLY: Self = Self::UpToDateByLengthOnly;
    pub(crate) const DUPLICATE_VOTES_COUNTED: Self = Self::DuplicateVotesCounted;
    pub(crate) const NO_READ_INDEX: Self = Self::NoReadIndex;
    pub(crate) const LEASE_TIMED_FROM_REPLY: Self = Self::LeaseFromAnswer;
    pub(crate) const LEASE_WITHOUT_MARGIN: Self = Self::LeaseWithoutMargin;
    pub(crate) const SINGLE_SERVER_WITHOUT_OWN_TERM_COMMIT: Self =
        Self::SingleServerWithoutOwnTermCommit;
    pub(crate) const NO_JOINT_CONSENSUS: Self = Self::NoJointConsensus;
    pub(crate) const REMOVED_VOTER_NEVER_CAMPAIGNS: Self = Self::IgnoresMembersBetween;
    pub(crate) const TRUNCATE_ALWAYS: Self = Self::TruncateAlways;
    pub(crate) const NEVER_TRUNCATE: Self = Self::NeverTruncate;
    pub(crate) const NO_PREV_LOG_CHECK: Self = Self::NoPreviousCheck;
    pub(crate) const REPLY_WITH_LOG_LENGTH: Self = Self::ReplyWithLogLength;
    pub(crate) const FOLLOWER_ACKS_BEFORE_SYNC: Self = Self::UnsyncedTail;
    pub(crate) const LEADER_COUNTS_UNSYNCED: Self = Self::LeaderCountsUnsynced;
    pub(crate) const IGNORES_CORRUPTION: Self = Self::IgnoresCorruption;
    pub(crate) const SNAPSHOT_INDEX_TOO_HIGH: Self = Self::SnapshotOfUnapplied;
    pub(crate) const SNAPSHOT_WITHOUT_SESSIONS: Self = Self::SnapshotWithoutSessions;
    pub(crate) const LATE_SNAPSHOT_INSTALLED: Self = Self::LateSnapshotInstalled;
    pub(crate) const VOLATILE_VOTES_AND_EARLY_REPLIES: Self = Self::ExerciseAsWritten;
    pub(crate) const MAJORITY_OFF_BY_ONE: Self = Self::LectureAsWritten;
    pub(crate) const RANDOM_VOTES_NO_HEARTBEATS: Self = Self::LabAsWritten;
    pub(crate) const NO_CHECK_QUORUM: Self = Self::DeafLeaderStays;
    pub(crate) const NEEDS_EVERY_VOTE: Self = Self::NeedsEveryVote;
    pub(crate) const VOTE_OUTLIVES_TERM: Self = Self::VoteOutlivesTerm;
    pub(crate) const LEASE_OUTLIVES_TRANSFER: Self = Self::LeaseOutlivesTransfer;
    pub(crate) const STALE_ACKS_COUNTED: Self = Self::CountsOldAnswers;
    pub(crate) const AWAITS_EVERY_FOLLOWER: Self = Self::AwaitsEveryFollower;
    pub(crate) const NEVER_STEPS_DOWN: Self = Self::NeverStepsDown;
}

impl Config {
    pub(crate) const fn max_clock_drift(&self) -> PartsPerMillion {
        self.clock_bound
    }

    pub(crate) const fn membership(&self) -> InitialRole {
        self.standing
    }
}
