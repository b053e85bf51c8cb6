//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_paxos::Ballot;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::wire::{Entry, Proposal, Slot};
use super::{MultiPaxos, Role};

/// Rules for leader election.
impl<M: StateMachine> MultiPaxos<M> {
    /// Returns the quorum size, which is a majority of the nodes. Any two majorities overlap, so a new leader always
    /// learns about any entry that may have been chosen under a previous leader.
    pub(super) fn majority(&self) -> usize {
        let majority = self.nodes / 2 + 1;
        let has_half = self.config.flaw == Some(Flaw::HalfCountsAsMajority);
        if has_half { self.nodes.div_ceil(2) } else { majority }
    }

    /// If this node is a candidate that timed out, returns its current ballot so that it can retry with the same
    /// ballot. No node has rejected that ballot, so there is no reason to raise it. Raising it could also depose a
    /// working leader whose messages do not reach this node.
    pub(super) fn ballot_to_repeat(&self) -> Option<Ballot> {
        let repeats = matches!(self.role, Role::Candidate(_));
        self.promised.filter(|_| repeats && self.config.flaw != Some(Flaw::DisruptiveCandidate))
    }

    /// Flushes a promise to disk. The candidate assumes that the promise still holds after this node crashes and
    /// restarts.
    #[track_caller]
    pub(super) fn make_promise_durable(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::PromiseNotDurable) {
            cx.flush();
        }
    }

    /// Returns the entry that a new leader proposes for a slot. If an acceptor reported an entry, it may already have
    /// been chosen and must be proposed again. Otherwise, a no-op fills the gap so that later slots can be applied.
    pub(super) fn recovered_entry(
        &self,
        reported: Option<&Proposal<M::Command>>,
    ) -> Option<Entry<M::Command>> {
        let entry = reported.map_or(Entry::Noop, |reported| reported.entry.clone());
        match (self.config.flaw, reported) {
            (Some(Flaw::IgnoresAcceptedEntries), Some(_))
            | (Some(Flaw::RecoveryStopsAtGap), None) => None,
            _ => Some(entry),
        }
    }

    /// Returns whether a leader steps down when it stops hearing from a majority. If it stayed leader, its heartbeats
    /// would prevent the other nodes from electing a leader that they can reach.
    pub(super) fn checks_quorum(&self) -> bool {
        self.majority() > 1 && self.config.flaw != Some(Flaw::NoCheckQuorum)
    }
}

/// Records a proposal that an acceptor reported for `slot`, keeping only the proposal with the highest ballot. This is
/// safe because the leader of that ballot must have adopted any entry that was chosen in a lower ballot.
pub(super) fn keep_highest<C: Clone>(
    reported: &mut BTreeMap<Slot, Proposal<C>>,
    slot: Slot,
    accepted: &Proposal<C>,
    flaw: Option<Flaw>,
) {
    let known = reported.entry(slot).or_insert_with(|| accepted.clone());
    if known.ballot < accepted.ballot && flaw != Some(Flaw::FirstAcceptanceWins) {
        *known = accepted.clone();
    }
}

/// Rules for log replication.
impl<M: StateMachine> MultiPaxos<M> {
    /// Proposes a command. The client gets no reply until the command is chosen, because it could still be lost before
    /// then.
    #[track_caller]
    pub(super) fn propose_command(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.config.flaw != Some(Flaw::AnswersBeforeChosen) {
            return self.propose(cx, vec![Entry::Command { id, command }]);
        }
        cx.reply(id, self.machine.clone().apply(&command));
        self.propose(cx, vec![Entry::Command { id, command }]);
    }

    /// Returns whether an acceptance is for the leader's current ballot. Acceptances from earlier ballots must be
    /// ignored, because they may refer to a different entry in the same slot.
    pub(super) fn is_current(&self, accepted_in: Ballot) -> bool {
        self.promised == Some(accepted_in) || self.config.flaw == Some(Flaw::CountsOldAcceptances)
    }

    /// Flushes an accepted proposal to disk. The leader assumes that this node will still have it after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::AcceptanceNotDurable) {
            cx.flush();
        }
    }

    /// Returns whether the entry that this node stores for a slot is known to be the chosen entry. This requires that
    /// it was accepted in the leader's ballot, since an entry from an earlier ballot may have been superseded.
    pub(super) fn has_chosen(&self, accepted: Option<Ballot>, ballot: Ballot) -> bool {
        let has_chosen = accepted == Some(ballot);
        match self.config.flaw {
            Some(Flaw::AppliesUnchosenEntry) => accepted.is_some(),
            Some(Flaw::GapSkipped) => has_chosen || accepted.is_none(),
            _ => has_chosen,
        }
    }
}

/// Applies a command at most once, even if the client retried it, and returns the reply.
pub(super) fn apply<M: StateMachine>(
    machine: &mut M,
    sessions: &mut Sessions<M::Output>,
    id: RequestId,
    command: &M::Command,
    flaw: Option<Flaw>,
) -> Option<M::Output> {
    if flaw != Some(Flaw::RetryAppliedAgain) {
        sessions.apply(machine, id, command)
    } else {
        Some(machine.apply(command))
    }
}
