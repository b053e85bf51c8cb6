//! Support for embedding Raft in another protocol.
//!
//! The embedding protocol implements [`HostProtocol<Raft<M>>`](sim_protocol_parts::embed::HostProtocol), and appends
//! commands with [`Raft::propose`](crate::Raft::propose). Its [`Subject`] implementation can reuse the invariants,
//! coverage points and known bugs that apply to a Raft group with fixed membership and pre-votes: see
//! [`with_raft_invariants!`](crate::with_raft_invariants), [`with_raft_points!`](crate::with_raft_points) and
//! [`with_raft_flaws!`](crate::with_raft_flaws).

use sim_protocol_parts::prelude::*;

use crate::flaw::Flaw;
use crate::subject::POINTS;

/// The known bugs that can be enabled in an embedded Raft.
pub const FLAWS: &[Flaw] = &[
    Flaw::VoteNotDurable,
    Flaw::CommitsOldTerms,
    Flaw::FollowerCommitsStaleEntries,
    Flaw::NoUpToDateCheck,
    Flaw::StaleVoteReply,
    Flaw::HalfCountsAsMajority,
    Flaw::UpToDateByLengthOnly,
    Flaw::DuplicateVotesCounted,
    Flaw::TruncateAlways,
    Flaw::NeverTruncate,
    Flaw::NoPrevLogCheck,
    Flaw::ReplyWithLogLength,
    Flaw::FollowerAcksBeforeSync,
    Flaw::NoCheckQuorum,
    Flaw::NeedsEveryVote,
    Flaw::VoteOutlivesTerm,
    Flaw::StaleAcksCounted,
    Flaw::AwaitsEveryFollower,
    Flaw::NeverStepsDown,
];

/// Returns a host's flaws, followed by [`FLAWS`].
///
/// # Panics
///
/// Panics if `N` is not their total number.
#[must_use]
pub const fn flaws_after<const N: usize>(own: &[subject::Flaw]) -> [subject::Flaw; N] {
    let mut all = [Flaw::TABLE[0]; N];
    let (first, embedded) = all.split_at_mut(N - FLAWS.len());
    first.copy_from_slice(own);
    let mut index = 0;
    while index < FLAWS.len() {
        embedded[index] = subject::Flaw { is_embedded: true, ..Flaw::TABLE[FLAWS[index] as usize] };
        index += 1;
    }
    all
}

/// Expands to a slice that contains the given table of flaws, followed by the flaws of an embedded Raft node.
#[macro_export]
macro_rules! with_raft_flaws {
    ($own:expr) => {
        &$crate::embedded::flaws_after::<{ $own.len() + $crate::embedded::FLAWS.len() }>($own)
    };
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn embedded_flaws_follow_those_of_the_host() {
        const OWN: &[subject::Flaw] = Flaw::TABLE.split_at(2).0;
        const ALL: &[subject::Flaw] = with_raft_flaws!(OWN);
        let own = OWN.iter().map(|flaw| (flaw.name, false));
        let expected = own.chain(FLAWS.iter().map(|flaw| (flaw.name(), true)));
        assert!(ALL.iter().map(|flaw| (flaw.name, flaw.is_embedded)).eq(expected));
    }
}
