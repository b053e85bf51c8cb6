//! Known bugs in implementations of Paxos that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: adopts_lowest_ballot }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "paxos/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Ballots are plain numbers, so acceptors may promise the same ballot to two proposers.
    #[breaks(agreement, one_value_per_ballot, chosen_value_is_stable)]
    #[flaw(trigger = "same_round", scenario = "paxos/duelling_proposers")]
    BallotsNotUnique,
    /// A proposer that restarts reuses its first ballot with a different value.
    #[breaks(one_value_per_ballot, chosen_value_is_stable, agreement)]
    #[flaw(trigger = "restarted_with_ballot", scenario = "paxos/proposers_restart")]
    BallotNotDurable,
    /// Promises are not written to disk, so an acceptor may break its promise after a restart.
    #[breaks(promises_kept, agreement)]
    #[flaw(trigger = "restarted_with_promise", scenario = "paxos/crashes")]
    PromiseNotDurable,
    /// Accepted values are not written to disk, so an acceptor that restarts forgets a chosen
    /// value.
    #[breaks(chosen_value_is_stable, promises_kept)]
    #[flaw(trigger = "restarted_with_acceptance", scenario = "paxos/crashes")]
    AcceptanceNotDurable,
    /// A duplicated promise is counted as coming from another acceptor.
    #[breaks(chosen_value_is_stable, agreement)]
    #[flaw(trigger = "duplicate_promise", scenario = "paxos/lossy")]
    DuplicatePromisesCounted,
    /// A proposer counts promises for its earlier ballots towards its current ballot.
    #[breaks(chosen_value_is_stable, agreement)]
    #[flaw(trigger = "stale_promise", scenario = "paxos/lost_proposals")]
    StalePromisesCounted,
    /// An acceptor accepts any ballot, regardless of its promise.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accept_refused", scenario = "paxos/lossy")]
    AcceptsAgainstPromise,
    /// An acceptor accepts only ballots higher than the one it promised, so no value is chosen.
    #[breaks(learned, reply)]
    #[flaw(trigger = "Accept", scenario = "paxos/duelling_proposers")]
    AcceptsOnlyAbovePromise,
    /// Accepting a ballot does not count as promising it, so an acceptor may later accept a lower
    /// one.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accepted_unpromised", scenario = "paxos/lost_proposals")]
    AcceptDoesNotRaisePromise,
    /// A proposer proposes its own value even though a different value has already been accepted.
    #[breaks(chosen_value_is_stable)]
    #[flaw(trigger = "adopted", scenario = "paxos/lossy")]
    IgnoresAccepted,
    /// Given two accepted values, a proposer adopts the one with the lower ballot.
    #[breaks(chosen_value_is_stable, agreement)]
    #[flaw(trigger = "two_values_accepted", scenario = "paxos/lost_proposals")]
    AdoptsLowestBallot,
    /// Two of four acceptors count as a majority, so two majorities may not overlap.
    #[breaks(returned_value_is_chosen, chosen_value_is_stable)]
    #[flaw(trigger = "half_of_promises_received", scenario = "paxos/even_cluster", no_swarm)]
    HalfCountsAsMajority,
    /// A preempted proposer starts a higher ballot immediately, so proposers duel forever.
    #[breaks(learned, reply)]
    #[flaw(trigger = "proposer_preempted", scenario = "paxos/duelling_proposers")]
    NoBackOff,
    /// A proposer with no client request proposes a default value when a learner queries it.
    #[breaks(validity)]
    #[flaw(trigger = "nothing_to_propose", scenario = "paxos/crashes")]
    ProposesDefaultValue,
    /// A node returns the value that the client proposed, even if a different value was chosen.
    #[breaks(returned_value_is_chosen)]
    #[flaw(trigger = "other_value_returned", scenario = "paxos/two_proposers")]
    ReturnsUnchosenValue,
    /// Paxos as presented in a teaching exercise (see the `as_written` module).
    #[breaks(returned_value_is_chosen, agreement)]
    #[flaw(
        trigger = "other_value_returned",
        scenario = "paxos/two_proposers",
        about = "replies are counted without checking their senders"
    )]
    ReplySendersNotChecked,
    /// Paxos as presented in a lecture (see the `as_written` module).
    #[breaks(agreement, returned_value_is_chosen, chosen_value_is_stable)]
    #[flaw(
        trigger = "other_value_returned",
        scenario = "paxos/two_proposers",
        about = "a value accepted in ballot 0 is treated as not accepted"
    )]
    IgnoresBallotZero,
    /// A proposer waits for all acceptors, so no value is chosen while any acceptor is down or
    /// unreachable.
    #[breaks(reply, learned)]
    #[flaw(trigger = "Prepare", scenario = "paxos/proposer_cannot_receive", no_swarm)]
    WaitsForAll,
}
