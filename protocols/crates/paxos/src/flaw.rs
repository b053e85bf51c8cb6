//! The flaws that Paxos can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: adopts_lowest }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "paxos/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Ballots are plain numbers, so acceptors may promise the same one to two proposers.
    ///
    /// Ballots are plain numbers, and an acceptor promises one ballot to several proposers.
    #[breaks(agreement, one_value_per_ballot, chosen_stays)]
    #[flaw(trigger = "same_round", scenario = "paxos/duel")]
    BallotsShared,
    /// A proposer that restarts uses its first ballot again, with another value.
    #[breaks(one_value_per_ballot, chosen_stays, agreement)]
    #[flaw(trigger = "restarted_with_ballot", scenario = "paxos/reborn_proposers")]
    BallotNotDurable,
    /// A promise is not written to disk: an acceptor that restarts may break it.
    #[breaks(promises_kept, agreement)]
    #[flaw(trigger = "restarted_with_promise", scenario = "paxos/crashes")]
    PromiseNotDurable,
    /// Acceptances are not on disk: an acceptor that restarts forgets a chosen value.
    ///
    /// An accepted proposal is only in memory.
    #[breaks(chosen_stays, promises_kept)]
    #[flaw(trigger = "restarted_with_acceptance", scenario = "paxos/crashes")]
    AcceptanceNotDurable,
    /// A duplicated promise counts as that of another acceptor.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = "copied_promise", scenario = "paxos/lossy")]
    CopiedPromisesCounted,
    /// A promise for a proposer's earlier ballot counts for its present one.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = "stale_promise", scenario = "paxos/lost_proposals")]
    StalePromisesCounted,
    /// An acceptor accepts in any ballot, whatever it promised.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accept_refused", scenario = "paxos/lossy")]
    AcceptsAgainstPromise,
    /// An acceptor accepts only above the ballot that it promised: no value is chosen.
    #[breaks(learned, reply)]
    #[flaw(trigger = "Accept", scenario = "paxos/duel")]
    AcceptsOnlyAbovePromise,
    /// An acceptor accepts in a ballot that it did not promise, and then in a lower one.
    ///
    /// Accepting in a ballot does not count as a promise of it.
    #[breaks(promises_kept)]
    #[flaw(trigger = "accepted_unpromised", scenario = "paxos/lost_proposals")]
    AcceptanceIsNoPromise,
    /// A proposer proposes its own value although another was accepted.
    #[breaks(chosen_stays)]
    #[flaw(trigger = "adopted", scenario = "paxos/lossy")]
    IgnoresAccepted,
    /// Of two accepted values a proposer adopts that of the lower ballot.
    #[breaks(chosen_stays, agreement)]
    #[flaw(trigger = "two_values_accepted", scenario = "paxos/lost_proposals")]
    AdoptsLowest,
    /// Two of four acceptors count as a majority: two halves have no acceptor in common.
    ///
    /// Half of an even number of acceptors counts as a majority.
    #[breaks(answered_is_chosen, chosen_stays)]
    #[flaw(trigger = "half_promised", scenario = "paxos/even_cluster", no_swarm)]
    HalfQuorumOfEven,
    /// A proposer that is outbid begins a higher ballot at once: proposers duel for ever.
    #[breaks(learned, reply)]
    #[flaw(trigger = "outbid", scenario = "paxos/duel")]
    NoBackOff,
    /// A proposer without a client proposes a default value when a learner asks it.
    #[breaks(validity)]
    #[flaw(trigger = "nothing_to_propose", scenario = "paxos/crashes")]
    ProposesNothing,
    /// A client is told that its value was chosen, although another one was.
    ///
    /// A proposer replies to each client with the client's own value, not with the chosen one.
    #[breaks(answered_is_chosen)]
    #[flaw(trigger = "told_another", scenario = "paxos/two_proposers")]
    AnswersAsAsked,
    /// Paxos as the exercise has it.
    #[breaks(answered_is_chosen, agreement)]
    #[flaw(
        trigger = "told_another",
        scenario = "paxos/two_proposers",
        about = "Paxos as in a student exercise: replies are counted without checking their senders"
    )]
    ExerciseAsWritten,
    /// Paxos as the lecture has it.
    #[breaks(agreement, answered_is_chosen, chosen_stays)]
    #[flaw(
        trigger = "told_another",
        scenario = "paxos/two_proposers",
        about = "Paxos as in a lecture: an acceptance in ballot 0 counts as none"
    )]
    LectureAsWritten,
    /// A ballot needs all acceptors, so one that is down or receives nothing prevents a choice.
    #[breaks(reply, learned)]
    #[flaw(trigger = "Prepare", scenario = "paxos/deaf_proposer", no_swarm)]
    WaitsForAll,
}
