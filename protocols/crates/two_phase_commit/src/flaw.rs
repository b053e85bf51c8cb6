//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: aborts_when_blocked }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "two_phase_commit/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A participant that voted yes aborts on its own after a timeout.
    #[breaks(no_lone_decision)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/coordinator_away")]
    AbortsWhenBlocked,
    /// A participant that voted yes commits on its own after a timeout.
    #[breaks(no_lone_decision)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/coordinator_away")]
    CommitsWhenBlocked,
    /// The coordinator announces a decision before it is on disk.
    #[breaks(atomic, true_answers)]
    #[flaw(trigger = "abort_presumed", scenario = "two_phase_commit/hunted")]
    DecisionNotDurable,
    /// The coordinator does not log aborts, so a retried request can restart an aborted
    /// transaction.
    #[breaks(true_answers, atomic)]
    #[flaw(trigger = "abort_presumed", scenario = "two_phase_commit/hunted")]
    AbortNotDurable,
    /// A participant votes yes before the vote is on disk.
    #[breaks(votes_last)]
    #[flaw(trigger = "Vote", scenario = "two_phase_commit/hunted")]
    VoteNotDurable,
    /// The coordinator counts a missing vote as a yes.
    #[breaks(unanimous)]
    #[flaw(trigger = "vote_missing", scenario = "two_phase_commit/lossy")]
    SilenceIsConsent,
    /// The coordinator forgets a commit before all participants have acknowledged it.
    #[breaks(atomic, true_answers)]
    #[flaw(trigger = "blocked_in_doubt", scenario = "two_phase_commit/lossy")]
    ForgetsUnacknowledged,
    /// A participant forgets finished transactions, and treats a delayed Prepare as a new one.
    #[breaks(atomic, true_answers)]
    #[flaw(trigger = "asked_again", scenario = "two_phase_commit/lossy")]
    ForgetsWhatItDid,
}
