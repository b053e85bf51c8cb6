//! The rules on which the log rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_paxos::Ballot;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::wire::{Entry, Proposal, Slot};
use super::{MultiPaxos, Role};

/// Elections.
impl<M: Machine> MultiPaxos<M> {
    /// Any two majorities share a node, which tells the next leader what the last one may have chosen.
    pub(super) fn majority(&self) -> usize {
        let majority = self.nodes / 2 + 1;
        let has_half = self.flaw == Some(Flaw::HalfQuorumOfEven);
        if has_half { self.nodes.div_ceil(2) } else { majority }
    }

    /// A candidate that hears nothing repeats its ballot: no node refused it, so a higher one would gain nothing, and could
    /// depose a leader that the candidate does not hear.
    pub(super) fn ballot_to_repeat(&self) -> Option<Ballot> {
        let repeats = matches!(self.role, Role::Candidate(_));
        self.promised.filter(|_| repeats && self.flaw != Some(Flaw::OutbidsItself))
    }

    /// The candidate counts on a promise even after a crash of this node.
    #[track_caller]
    pub(super) fn make_promise_durable(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::PromiseNotDurable) {
            cx.flush();
        }
    }

    /// The proposal of a new leader for a slot: the entry that may be chosen there, or else a no-op, so that the later slots
    /// can be applied.
    pub(super) fn taken_up(
        &self,
        found: Option<&Proposal<M::Command>>,
    ) -> Option<Entry<M::Command>> {
        match (self.flaw, found) {
            (Some(Flaw::StartsAfresh), Some(_)) | (Some(Flaw::StopsAtGap), None) => None,
            (_, found) => Some(found.map_or(Entry::Noop, |found| found.entry.clone())),
        }
    }

    /// A leader that no majority answers steps down: its heartbeats would keep the others from electing one that they can
    /// answer.
    pub(super) fn needs_answers(&self) -> bool {
        self.majority() > 1 && self.flaw != Some(Flaw::DeafLeaderStays)
    }
}

/// Takes in the proposal that an acceptor has accepted in a slot. That of the highest ballot counts, which took up whatever
/// a lower one had chosen.
pub(super) fn take_in<C: Clone>(
    found: &mut BTreeMap<Slot, Proposal<C>>,
    slot: Slot,
    accepted: &Proposal<C>,
    flaw: Option<Flaw>,
) {
    let known = found.entry(slot).or_insert_with(|| accepted.clone());
    if known.ballot < accepted.ballot && flaw != Some(Flaw::FirstAcceptanceWins) {
        *known = accepted.clone();
    }
}

/// The log.
impl<M: Machine> MultiPaxos<M> {
    /// Proposes a command. Its client gets the reply when the command is chosen: until then it may reach no other node.
    #[track_caller]
    pub(super) fn propose_command(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.flaw == Some(Flaw::AnswersBeforeChosen) {
            cx.reply(id, self.machine.clone().apply(&command));
        }
        self.propose(cx, vec![Entry::Command { id, command }]);
    }

    /// An acceptance counts in its own ballot: in an earlier one, the slot may have had another entry.
    pub(super) fn is_current(&self, accepted_in: Ballot) -> bool {
        self.promised == Some(accepted_in) || self.flaw == Some(Flaw::CountsOldAcceptances)
    }

    /// The leader counts on an acceptance even after a crash of this node.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::AcceptanceNotDurable) {
            cx.flush();
        }
    }

    /// Whether this node has the chosen entry of a slot: the one that it accepted in the leader's ballot. A later ballot may
    /// have chosen another one than it accepted before.
    pub(super) fn has_chosen(&self, accepted: Option<Ballot>, ballot: Ballot) -> bool {
        let has_chosen = accepted == Some(ballot);
        match self.flaw {
            Some(Flaw::LearnsWhatItAccepted) => accepted.is_some(),
            Some(Flaw::GapSkipped) => has_chosen || accepted.is_none(),
            _ => has_chosen,
        }
    }
}

/// Applies a command once, however often its client sent it. Returns the reply.
pub(super) fn apply<M: Machine>(
    machine: &mut M,
    sessions: &mut Sessions<M::Output>,
    id: RequestId,
    command: &M::Command,
    flaw: Option<Flaw>,
) -> Option<M::Output> {
    if flaw == Some(Flaw::RetryAppliedAgain) {
        return Some(machine.apply(command));
    }
    sessions.apply(machine, id, command)
}
