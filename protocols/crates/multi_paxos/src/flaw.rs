//! Known bugs in implementations of Multi-Paxos that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: gap_skipped }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "multi_paxos/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A new leader ignores the accepted entries that are reported in the promises.
    #[breaks(agreement, state_machine_safety)]
    #[flaw(trigger = "entry_reproposed", scenario = "multi_paxos/new_leaders_crash")]
    IgnoresAcceptedEntries,
    /// A new leader re-proposes accepted entries only up to the first gap in the log.
    #[breaks(agreement, state_machine_safety)]
    #[flaw(trigger = "gap_filled", scenario = "multi_paxos/log_gap")]
    RecoveryStopsAtGap,
    /// A node skips a slot whose entry it is missing, and applies the later entries.
    #[breaks(state_machine_safety)]
    #[flaw(trigger = "slot_missed", scenario = "multi_paxos/lossy")]
    GapSkipped,
    /// When a slot is chosen, a node applies the entry that it accepted in an earlier ballot, which
    /// may not be the chosen one.
    #[breaks(state_machine_safety)]
    #[flaw(trigger = "accepted_in_older_ballot", scenario = "multi_paxos/new_leaders_crash")]
    AppliesUnchosenEntry,
    /// A node reports an acceptance before it is durable, so a crash can lose it.
    #[breaks(agreement, state_machine_safety)]
    #[flaw(trigger = "Accepted", scenario = "multi_paxos/new_leaders_crash")]
    AcceptanceNotDurable,
    /// A leader replies to the client as soon as it proposes, before a majority has accepted.
    #[breaks(acknowledged_is_chosen)]
    #[flaw(trigger = "Accepted", scenario = "multi_paxos/partition")]
    AnswersBeforeChosen,
    /// A retried request is applied again.
    ///
    /// The nodes do not keep client sessions.
    #[breaks(linearizable)]
    #[flaw(trigger = "retry_deduplicated", scenario = "multi_paxos/lossy")]
    RetryAppliedAgain,
    /// A new leader adopts the first accepted entry that is reported, instead of the one with the
    /// highest ballot.
    #[breaks(agreement, state_machine_safety)]
    #[flaw(trigger = "entry_reproposed", scenario = "multi_paxos/new_leaders_crash")]
    FirstAcceptanceWins,
    /// Exactly half of the nodes count as a majority, so two halves can choose different logs.
    #[breaks(acknowledged_is_chosen, agreement, state_machine_safety, linearizable)]
    #[flaw(trigger = "leader_elected", scenario = "multi_paxos/even_cluster")]
    HalfCountsAsMajority,
    /// A leader that receives no replies does not step down, and its heartbeats prevent an
    /// election.
    #[breaks(reply)]
    #[flaw(trigger = "leader_elected", scenario = "multi_paxos/leader_cannot_receive", no_swarm)]
    NoCheckQuorum,
    /// A candidate that cannot receive messages keeps starting higher ballots, which deposes every
    /// leader.
    #[breaks(reply)]
    #[flaw(trigger = "leader_deposed", scenario = "multi_paxos/follower_cannot_receive", no_swarm)]
    DisruptiveCandidate,
    /// A leader counts acceptances from one of its own earlier ballots.
    #[breaks(no_stale_acks_counted, acknowledged_is_chosen, state_machine_safety)]
    #[flaw(trigger = "leader_deposed", scenario = "multi_paxos/swarm")]
    CountsOldAcceptances,
    /// A node sends its promise before it is durable, so a crash can lose it.
    #[breaks(promises_are_kept)]
    #[flaw(trigger = "Promise", scenario = "multi_paxos/swarm")]
    PromiseNotDurable,
}
