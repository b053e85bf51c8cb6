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
    Flaw::VOTE_NOT_DURABLE.name(),
    Flaw::COMMITS_OLD_TERMS.name(),
    Flaw::FOLLOWER_COMMITS_STALE_ENTRIES.name(),
    Flaw::NO_UP_TO_DATE_CHECK.name(),
    Flaw::STALE_VOTE_REPLY.name(),
    Flaw::HALF_COUNTS_AS_MAJORITY.name(),
    Flaw::UP_TO_DATE_BY_LENGTH_ONLY.name(),
    Flaw::DUPLICATE_VOTES_COUNTED.name(),
    Flaw::TRUNCATE_ALWAYS.name(),
    Flaw::NEVER_TRUNCATE.name(),
    Flaw::NO_PREV_LOG_CHECK.name(),
    Flaw::REPLY_WITH_LOG_LENGTH.name(),
    Flaw::FOLLOWER_ACKS_BEFORE_SYNC.name(),
    Flaw::NO_CHECK_QUORUM.name(),
    Flaw::NEEDS_EVERY_VOTE.name(),
    Flaw::VOTE_OUTLIVES_TERM.name(),
    Flaw::STALE_ACKS_COUNTED.name(),
    Flaw::AWAITS_EVERY_FOLLOWER.name(),
    Flaw::NEVER_STEPS_DOWN.name(),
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
            $crate::embedded::point("lonely_leader_resigned"),
            $crate::embedded::point("split_vote"),
            $crate::embedded::point("pre_vote_refused"),
            $crate::embedded::point("candidate_disregarded"),
            $crate::embedded::point("log_truncated"),
            $crate::embedded::point("late_append"),
            $crate::embedded::point("fast_backup"),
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
