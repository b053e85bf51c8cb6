//! Known bugs in implementations of Paxos that a scenario can switch on.

use sim_protocol_parts::prelude::*;

use super::names;

/// A known bug that a scenario can enable, as in `config: { flaw: adopts_lowest }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "paxos/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Ballots are plain numbers, so acceptors may promise the same ballot to two proposers.
    #[breaks(agreement, one_value_per_ballot, chosen_stays)]
    #[flaw(trigger = "same_round", scenario = "paxos/duel")]
    BallotsShared,
    /// A proposer that restarts reuses its first ballot with a different value.
    #[breaks(one_value_per_ballot, chosen_stays, agreement)]
    #[flaw(trigger = "restarted_with_ballot", scenario = "paxos/reborn_proposers")]
    BallotNotDurable,
    /// Promises are not written to disk, so an acceptor may break its promise after a restart.
    #[breaks(promises_kept, agreement)]
    #[flaw(trigger = "restarted_with_promise", scenario = "paxos/crashes")]
    PromiseNotDurable,
    /// Accepted values are not written to disk, so an acceptor that restarts forgets a chosen
    /// value.
    #[breaks(chosen_stays, promises_kept)]
    #[flaw(trigger = "restarted_with_acceptance", scenario = "paxos/crashes")]
    AcceptanceNotDurable,
    /// A duplicated promise is counted as coming from another acceptor.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = names::DUPLICATE_PROMISE, scenario = "paxos/lossy")]
    CopiedPromisesCounted,
    /// A proposer counts promises for its earlier ballots towards its current ballot.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = "stale_promise", scenario = "paxos/lost_proposals")]
    StalePromisesCounted,
    /// An acceptor accepts any ballot, regardless of its promise.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accept_refused", scenario = "paxos/lossy")]
    AcceptsAgainstPromise,
    /// An acceptor accepts only ballots higher than the one it promised, so no value is chosen.
    #[breaks(learned, reply)]
    #[flaw(trigger = "Accept", scenario = "paxos/duel")]
    AcceptsOnlyAbovePromise,
    /// Accepting a ballot does not count as promising it, so an acceptor may later accept a lower
    /// one.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accepted_unpromised", scenario = "paxos/lost_proposals")]
    AcceptanceIsNoPromise,
    /// A proposer proposes its own value even though a different value has already been accepted.
    #[breaks(chosen_stays)]
    #[flaw(trigger = "adopted", scenario = "paxos/lossy")]
    IgnoresAccepted,
    /// Given two accepted values, a proposer adopts the one with the lower ballot.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = "two_values_accepted", scenario = "paxos/lost_proposals")]
    AdoptsLowest,
    /// Two of four acceptors count as a majority, so two majorities may not overlap.
    #[breaks(answered_is_chosen, chosen_stays)]
    #[flaw(trigger = names::HALF_OF_PROMISES_RECEIVED, scenario = "paxos/even_cluster", no_swarm)]
    HalfQuorumOfEven,
    /// A preempted proposer starts a higher ballot immediately, so proposers duel forever.
    #[breaks(learned, reply)]
    #[flaw(trigger = names::PROPOSER_PREEMPTED, scenario = "paxos/duel")]
    NoBackOff,
    /// A proposer with no client request proposes a default value when a learner queries it.
    #[breaks(validity)]
    #[flaw(trigger = "nothing_to_propose", scenario = "paxos/crashes")]
    ProposesNothing,
    /// A node returns the value that the client proposed, even if a different value was chosen.
    #[breaks(answered_is_chosen)]
    #[flaw(trigger = names::OTHER_VALUE_RETURNED, scenario = "paxos/two_proposers")]
    AnswersAsAsked,
    /// Paxos as presented in a teaching exercise (see the `as_written` module).
    #[breaks(answered_is_chosen, agreement)]
    #[flaw(
        trigger = names::OTHER_VALUE_RETURNED,
        scenario = "paxos/two_proposers",
        about = "replies are counted without checking their senders"
    )]
    ExerciseAsWritten,
    /// Paxos as presented in a lecture (see the `as_written` module).
    #[breaks(agreement, answered_is_chosen, chosen_stays)]
    #[flaw(
        trigger = names::OTHER_VALUE_RETURNED,
        scenario = "paxos/two_proposers",
        about = "a value accepted in ballot 0 is treated as not accepted"
    )]
    LectureAsWritten,
    /// A proposer waits for all acceptors, so no value is chosen while any acceptor is down or
    /// unreachable.
    #[breaks(reply, learned)]
    #[flaw(trigger = "Prepare", scenario = "paxos/deaf_proposer", no_swarm)]
    WaitsForAll,
}
