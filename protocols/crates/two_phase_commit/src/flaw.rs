//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: aborts_when_blocked }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "two_phase_commit/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A participant that voted yes aborts on its own after a timeout.
    #[breaks(no_unilateral_decision)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/coordinator_restarts")]
    AbortsWhenBlocked,
    /// A participant that voted yes commits on its own after a timeout.
    #[breaks(no_unilateral_decision)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/coordinator_restarts")]
    CommitsWhenBlocked,
    /// The coordinator announces a decision before it is on disk.
    #[breaks(atomic_commit, reply_matches_outcome)]
    #[flaw(trigger = "abort_presumed", scenario = "two_phase_commit/crash_after_send")]
    DecisionNotDurable,
    /// The coordinator does not log aborts, so a retried request can restart an aborted
    /// transaction.
    #[breaks(reply_matches_outcome, atomic_commit)]
    #[flaw(trigger = "abort_presumed", scenario = "two_phase_commit/crash_after_send")]
    AbortNotDurable,
    /// A participant votes yes before the vote is on disk.
    #[breaks(votes_are_durable)]
    #[flaw(trigger = "Vote", scenario = "two_phase_commit/crash_after_send")]
    VoteNotDurable,
    /// The coordinator counts a missing vote as a yes.
    #[breaks(commit_is_unanimous)]
    #[flaw(trigger = "vote_missing", scenario = "two_phase_commit/lossy")]
    MissingVoteCountsAsYes,
    /// The coordinator forgets a commit before all participants have acknowledged it.
    #[breaks(atomic_commit, reply_matches_outcome)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/lossy")]
    ForgetsCommitBeforeAcks,
    /// A participant forgets finished transactions, and treats a delayed Prepare as a new one.
    #[breaks(atomic_commit, reply_matches_outcome)]
    #[flaw(trigger = "duplicate_request", scenario = "two_phase_commit/lossy")]
    ForgetsFinishedTransactions,
}
