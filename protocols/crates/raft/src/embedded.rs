//! Support for embedding Raft in another protocol.
//!
//! The embedding protocol implements [`HostProtocol<Raft<M>>`](sim_protocol_parts::embed::HostProtocol), and appends
//! commands with [`Raft::propose`](crate::Raft::propose). Its [`Subject`] implementation can reuse the invariants,
//! coverage points and known bugs that apply to a Raft group with fixed membership and pre-votes: see
//! [`with_raft_invariants!`](crate::with_raft_invariants), [`with_raft_points!`](crate::with_raft_points) and
//! [`FLAWS`].

use sim_protocol_parts::prelude::*;

use crate::flaw::Flaw;
use crate::subject::POINTS;

/// The names of the known bugs that can be enabled in an embedded Raft. The embedding protocol lists them in
/// [`Subject::MUTANTS`].
pub const FLAWS: &[&str] = &[
    Flaw::VoteNotDurable.name(),
    Flaw::CommitsOldTerms.name(),
    Flaw::FollowerCommitsStaleEntries.name(),
    Flaw::NoUpToDateCheck.name(),
    Flaw::StaleVoteReply.name(),
    Flaw::HalfCountsAsMajority.name(),
    Flaw::UpToDateByLengthOnly.name(),
    Flaw::DuplicateVotesCounted.name(),
    Flaw::TruncateAlways.name(),
    Flaw::NeverTruncate.name(),
    Flaw::NoPrevLogCheck.name(),
    Flaw::ReplyWithLogLength.name(),
    Flaw::FollowerAcksBeforeSync.name(),
    Flaw::NoCheckQuorum.name(),
    Flaw::NeedsEveryVote.name(),
    Flaw::VoteOutlivesTerm.name(),
    Flaw::StaleAcksCounted.name(),
    Flaw::AwaitsEveryFollower.name(),
    Flaw::NeverStepsDown.name(),
];

/// Looks up one of Raft's coverage points by name.
///
/// # Panics
///
/// Panics if no coverage point has this name. In a const context, the panic becomes a compile error.
#[must_use]
pub const fn point(name: &str) -> CoveragePoint {
    let mut rest = POINTS;
    while let [point, others @ ..] = rest {
        // Strings cannot be compared with `==` in a `const fn`. A case-insensitive comparison is equivalent here,
        // because all names are lowercase.
        if point.name.as_bytes().eq_ignore_ascii_case(name.as_bytes()) {
            return *point;
        }
        rest = others;
    }
    panic!("Raft has no coverage point of this name")
}

/// Expands to a slice that contains the given coverage points, followed by the coverage points of an embedded Raft
/// node.
#[macro_export]
macro_rules! with_raft_points {
    ($($point:expr),* $(,)?) => {
        &[
            $($point,)*
            $crate::embedded::point("leader_deposed"),
            $crate::embedded::point("check_quorum_failed"),
            $crate::embedded::point("split_vote"),
            $crate::embedded::point("pre_vote_refused"),
            $crate::embedded::point("vote_request_ignored"),
            $crate::embedded::point("log_truncated"),
            $crate::embedded::point("late_append"),
            $crate::embedded::point("fast_log_backtracking"),
            $crate::embedded::point("old_term_entry_committed"),
            $crate::embedded::point("restarted_with_vote"),
        ]
    };
}

/// Expands to a slice that contains the given properties, followed by the invariants of an embedded Raft node.
/// `$machine` is the state machine that Raft replicates.
#[macro_export]
macro_rules! with_raft_invariants {
    (@ $machine:ty; $($property:expr),*; $($invariant:ident),*) => {
        &[
            $($property,)*
            $(::sim_core::subject::Property::invariant::<
                ::sim_protocol_parts::embed::GuestInvariant<$crate::Raft<$machine>, $crate::$invariant, false>,
            >(),)*
            // Unlike the invariants above, this invariant inspects the messages of every step, so those messages still
            // have to be copied for it.
            ::sim_core::subject::Property::invariant::<
                ::sim_protocol_parts::embed::GuestInvariant<$crate::Raft<$machine>, $crate::NoStaleAcksCounted>,
            >(),
        ]
    };
    ($machine:ty; $($property:expr),* $(,)?) => {
        $crate::with_raft_invariants!(@ $machine; $($property),*;
            OneLeaderPerTerm, OneVotePerTerm, LeaderAppendOnly, LogMatching, LeaderCompleteness,
            StateMachineSafety, CommitMonotonicity)
    };
}
