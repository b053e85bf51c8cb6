//! The flaws that Multi-Paxos can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: gap_skipped }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "multi_paxos/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A new leader ignores the entries that the promises report as accepted.
    ///
    /// A new leader proposes none of the entries that others accepted.
    #[breaks(agreement, one_log)]
    #[flaw(trigger = "taken_up", scenario = "multi_paxos/hunted_leaders")]
    StartsAfresh,
    /// A new leader proposes accepted entries again only up to the first gap.
    #[breaks(agreement, one_log)]
    #[flaw(trigger = "gap_filled", scenario = "multi_paxos/gap")]
    StopsAtGap,
    /// A node skips a slot whose entry it lacks, and applies the later ones.
    #[breaks(one_log)]
    #[flaw(trigger = "slot_missed", scenario = "multi_paxos/lossy")]
    GapSkipped,
    /// A node takes an entry that it accepted in an earlier ballot for the chosen one.
    #[breaks(one_log)]
    #[flaw(trigger = "accepted_earlier", scenario = "multi_paxos/hunted_leaders")]
    LearnsWhatItAccepted,
    /// A node reports an acceptance before it is durable: a crash may undo it.
    #[breaks(agreement, one_log)]
    #[flaw(trigger = "Accepted", scenario = "multi_paxos/hunted_leaders")]
    AcceptanceNotDurable,
    /// A leader replies when it proposes, before a majority has accepted.
    #[breaks(acknowledged_is_chosen)]
    #[flaw(trigger = "Accepted", scenario = "multi_paxos/partition")]
    AnswersBeforeChosen,
    /// A retried request is applied again.
    ///
    /// Client sessions are not kept, so a retry is applied again.
    #[breaks(linearizable)]
    #[flaw(trigger = "session_answered", scenario = "multi_paxos/lossy")]
    RetryAppliedAgain,
    /// A new leader takes up the acceptance it hears of first, and not that of the highest ballot.
    #[breaks(agreement, one_log)]
    #[flaw(trigger = "taken_up", scenario = "multi_paxos/hunted_leaders")]
    FirstAcceptanceWins,
    /// Half of an even number of nodes counts as a majority: two halves choose two logs.
    #[breaks(acknowledged_is_chosen, agreement, one_log, linearizable)]
    #[flaw(trigger = "leader_elected", scenario = "multi_paxos/even_cluster")]
    HalfQuorumOfEven,
    /// A leader that receives no replies goes on, and its heartbeats prevent an election.
    ///
    /// A leader that no majority answers leads on.
    #[breaks(reply)]
    #[flaw(trigger = "leader_elected", scenario = "multi_paxos/deaf_leader", no_swarm)]
    DeafLeaderStays,
    /// A candidate that hears nothing begins one ballot after the other, and deposes each leader.
    ///
    /// A candidate that gets no answer begins a higher ballot.
    #[breaks(reply)]
    #[flaw(trigger = "leader_deposed", scenario = "multi_paxos/deaf_follower", no_swarm)]
    OutbidsItself,
    /// A leader counts acceptances from an earlier ballot of its own.
    #[breaks(counts_its_own_ballot, acknowledged_is_chosen, one_log)]
    #[flaw(trigger = "leader_deposed", scenario = "multi_paxos/swarm")]
    CountsOldAcceptances,
    /// A node sends its promise before that is durable: a crash may undo it.
    #[breaks(promises_are_kept)]
    #[flaw(trigger = "Promise", scenario = "multi_paxos/swarm")]
    PromiseNotDurable,
}
