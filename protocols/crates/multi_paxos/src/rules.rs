//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_paxos::Ballot;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::wire::{Entry, Proposal, Slot};
use super::{MultiPaxos, Role};

/// Rules for leader election.
impl<M: Machine> MultiPaxos<M> {
    /// Returns the quorum size. Any two majorities share a node, through which a new leader learns what its predecessor
    /// may have chosen.
    pub(super) fn majority(&self) -> usize {
        let majority = self.nodes / 2 + 1;
        let has_half = self.flaw == Some(Flaw::HalfQuorumOfEven);
        if has_half { self.nodes.div_ceil(2) } else { majority }
    }

    /// Returns the ballot to retry if this node is a candidate that timed out. No node has rejected that ballot, so a
    /// higher one would gain nothing, and could depose a leader whose messages do not reach this node.
    pub(super) fn ballot_to_repeat(&self) -> Option<Ballot> {
        let repeats = matches!(self.role, Role::Candidate(_));
        self.promised.filter(|_| repeats && self.flaw != Some(Flaw::OutbidsItself))
    }

    /// Flushes a promise, because the candidate relies on it even if this node crashes.
    #[track_caller]
    pub(super) fn make_promise_durable(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::PromiseNotDurable) {
            cx.flush();
        }
    }

    /// Returns the entry that a new leader proposes for a slot: the one that may have been chosen, or else a no-op, so
    /// that later slots can be applied.
    pub(super) fn recovered_entry(
        &self,
        reported: Option<&Proposal<M::Command>>,
    ) -> Option<Entry<M::Command>> {
        let entry = reported.map_or(Entry::Noop, |reported| reported.entry.clone());
        match (self.flaw, reported) {
            (Some(Flaw::StartsAfresh), Some(_)) | (Some(Flaw::StopsAtGap), None) => None,
            _ => Some(entry),
        }
    }

    /// A leader must step down if it does not hear from a majority. Otherwise, its heartbeats would prevent the other
    /// nodes from electing a reachable leader.
    pub(super) fn checks_quorum(&self) -> bool {
        self.majority() > 1 && self.flaw != Some(Flaw::DeafLeaderStays)
    }
}

/// Records a proposal that an acceptor reported for `slot`. The highest ballot wins, because its leader adopted any
/// entry chosen in a lower ballot.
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
impl<M: Machine> MultiPaxos<M> {
    /// Proposes a command. The client gets no reply until the command is chosen, because it could still be lost before
    /// then.
    #[track_caller]
    pub(super) fn propose_command(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.flaw != Some(Flaw::AnswersBeforeChosen) {
            return self.propose(cx, vec![Entry::Command { id, command }]);
        }
        cx.reply(id, self.machine.clone().apply(&command));
        self.propose(cx, vec![Entry::Command { id, command }]);
    }

    /// Returns whether an acceptance is for the leader's current ballot. One for an earlier ballot must not count,
    /// because the slot may then have held a different entry.
    pub(super) fn is_current(&self, accepted_in: Ballot) -> bool {
        self.promised == Some(accepted_in) || self.flaw == Some(Flaw::CountsOldAcceptances)
    }

    /// Flushes an acceptance, because the leader relies on it even if this node crashes.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::AcceptanceNotDurable) {
            cx.flush();
        }
    }

    /// Returns whether this node holds a slot's chosen entry. That is only certain if it accepted the entry in the
    /// leader's ballot, since an entry from an earlier ballot may have been replaced.
    pub(super) fn has_chosen(&self, accepted: Option<Ballot>, ballot: Ballot) -> bool {
        let has_chosen = accepted == Some(ballot);
        match self.flaw {
            Some(Flaw::LearnsWhatItAccepted) => accepted.is_some(),
            Some(Flaw::GapSkipped) => has_chosen || accepted.is_none(),
            _ => has_chosen,
        }
    }
}

/// Applies a command at most once, even if the client retried it, and returns the reply.
pub(super) fn apply<M: Machine>(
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
