//! The rules that the correctness of Paxos depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Ballot, Paxos, Proposal, Record, Timer, Value};

/// Rules shared by all roles.
impl Paxos {
    /// Returns the quorum size. Any two majorities share an acceptor, through which a later ballot learns what an
    /// earlier one may have chosen.
    pub(super) fn majority(&self) -> usize {
        let acceptors = self.roles.acceptors.len();
        let majority = acceptors / 2 + 1;
        match self.flaw {
            // Two halves have no acceptor in common.
            Some(Flaw::HalfQuorumOfEven) => acceptors.div_ceil(2),
            // A single crashed acceptor blocks all progress.
            Some(Flaw::WaitsForAll) => acceptors,
            _ => majority,
        }
    }

    /// Persists a record before the corresponding message is sent, because other nodes rely on it even after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, record: Record) {
        if self.flaw != Some(flaw_that_skips(&record)) {
            cx.persist(record);
        }
    }
}

/// Returns the flaw under which `record` is not persisted.
const fn flaw_that_skips(record: &Record) -> Flaw {
    match record {
        Record::Tried(_) => Flaw::BallotNotDurable,
        Record::Promised(_) => Flaw::PromiseNotDurable,
        Record::Accepted(_) => Flaw::AcceptanceNotDurable,
    }
}

/// The proposer.
impl Paxos {
    /// Returns this proposer's ballot for `round`. The node ID makes the ballot unique, so that only one value is
    /// proposed in it.
    pub(super) fn ballot(&self, round: u32) -> Ballot {
        let proposer = if self.flaw != Some(Flaw::BallotsShared) { self.me } else { NodeId(0) };
        Ballot { round, proposer }
    }

    /// The value that an earlier ballot may have chosen, or the proposer's own if there is none. A proposer without a
    /// value proposes nothing.
    pub(super) fn value(&self, accepted: Option<Value>, own: Option<Value>) -> Option<Value> {
        let value = accepted.or(own);
        match self.flaw {
            Some(Flaw::IgnoresAccepted) => own.or(accepted),
            Some(Flaw::ProposesNothing) => value.or_else(|| Some(Value::default())),
            _ => value,
        }
    }

    /// A preempted proposer pauses before it retries. Otherwise, two proposers could preempt each other forever.
    #[track_caller]
    pub(super) fn back_off(&mut self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::NoBackOff) {
            cx.set_timer(Timer::Retry, self.config.back_off);
        } else {
            self.begin(cx);
        }
    }
}

/// A promise counts only for its own ballot, because the acceptor may have accepted another value since.
pub(super) fn is_for(ballot: Ballot, promised: Ballot, flaw: Option<Flaw>) -> bool {
    promised == ballot || flaw == Some(Flaw::StalePromisesCounted)
}

/// Counts each acceptor once, even if its promise is duplicated. Returns whether the promise is new.
pub(super) fn count(
    promises: &mut NodeSet,
    from: NodeId,
    acceptors: &NodeSet,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = promises.insert(from);
    if !is_new && flaw == Some(Flaw::CopiedPromisesCounted) {
        count_silent(promises, acceptors.iter());
    }
    is_new
}

/// Returns whichever of two accepted proposals may have been chosen. This is the one with the higher ballot, whose
/// proposer adopted any value chosen in a lower ballot.
pub(super) fn may_be_chosen(one: Proposal, other: Proposal, flaw: Option<Flaw>) -> Proposal {
    if flaw != Some(Flaw::AdoptsLowest) { one.max(other) } else { one.min(other) }
}

/// The acceptor.
impl Paxos {
    /// Each ballot has a single proposer, so a second `Prepare` for the same ballot is a duplicate.
    pub(super) fn is_promised(&self, ballot: Ballot) -> bool {
        self.promised == Some(ballot) && self.flaw != Some(Flaw::BallotsShared)
    }

    /// Returns the higher promise that forbids accepting `ballot`, if any. Another proposer relies on that promise.
    pub(super) fn forbids(&self, ballot: Ballot) -> Option<Ballot> {
        let higher = self.promised.filter(|promised| *promised > ballot);
        higher.filter(|_| self.flaw != Some(Flaw::AcceptsAgainstPromise))
    }

    /// Accepts a proposal whose ballot is at least the promised one, and raises the promise to that ballot. Returns
    /// whether the proposal was accepted.
    pub(super) fn accept(&mut self, proposal: Proposal) -> bool {
        let promised = self.promised.replace(proposal.ballot);
        match self.flaw {
            Some(Flaw::AcceptanceIsNoPromise) => self.promised = promised,
            // No proposer can then succeed in the ballot for which it collected promises.
            Some(Flaw::AcceptsOnlyAbovePromise) if promised == self.promised => return false,
            _ => {}
        }
        self.accepted = Some(proposal);
        true
    }
}

/// The learner.
impl Paxos {
    /// Replies with the chosen value, which may have been proposed by a different client.
    #[track_caller]
    pub(super) fn answer(
        &self,
        cx: &mut Context<Self>,
        id: RequestId,
        proposed: Value,
        chosen: Value,
    ) {
        cx.reply(id, if self.flaw != Some(Flaw::AnswersAsAsked) { chosen } else { proposed });
    }
}
