//! The rules on which Paxos rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Ballot, Paxos, Proposal, Record, Timer, Value};

/// All roles.
impl Paxos {
    /// Any two majorities share an acceptor, which tells the later ballot what the earlier one may have chosen.
    pub(super) fn majority(&self) -> usize {
        let acceptors = self.roles.acceptors.len();
        let majority = acceptors / 2 + 1;
        match self.flaw {
            // Two halves have no acceptor in common.
            Some(Flaw::HalfQuorumOfEven) => acceptors.div_ceil(2),
            // One acceptor that is down prevents a choice.
            Some(Flaw::WaitsForAll) => acceptors,
            _ => majority,
        }
    }

    /// Others rely on what a node has told them, so it is on disk before.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, record: Record) {
        let forgets = match record {
            Record::Tried(_) => Flaw::BallotNotDurable,
            Record::Promised(_) => Flaw::PromiseNotDurable,
            Record::Accepted(_) => Flaw::AcceptanceNotDurable,
        };
        if self.flaw != Some(forgets) {
            cx.persist(record);
        }
    }
}

/// The proposer.
impl Paxos {
    /// A ballot belongs to one proposer, so that it has one value: two of the same round differ by name.
    pub(super) fn ballot(&self, round: u32) -> Ballot {
        let proposer = if self.flaw == Some(Flaw::BallotsShared) { NodeId(0) } else { self.me };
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

    /// A proposer that was outbid pauses, or the two would outbid each other for ever.
    #[track_caller]
    pub(super) fn back_off(&mut self, cx: &mut Context<Self>) {
        if self.flaw == Some(Flaw::NoBackOff) {
            return self.begin(cx);
        }
        cx.set_timer(Timer::Retry, self.config.back_off);
    }
}

/// A promise counts for its own ballot: since then the acceptor may have accepted another value.
pub(super) fn is_for(ballot: Ballot, promised: Ballot, flaw: Option<Flaw>) -> bool {
    promised == ballot || flaw == Some(Flaw::StalePromisesCounted)
}

/// An acceptor counts once, however often its promise arrives. Returns whether it is new.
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

/// Of two accepted proposals, the one that may be chosen. That of the higher ballot took up whatever the lower ballot had
/// chosen.
pub(super) fn may_be_chosen(one: Proposal, other: Proposal, flaw: Option<Flaw>) -> Proposal {
    if flaw == Some(Flaw::AdoptsLowest) { one.min(other) } else { one.max(other) }
}

/// The acceptor.
impl Paxos {
    /// A ballot has one proposer, so a second request for its promise is a duplicate.
    pub(super) fn is_promised(&self, ballot: Ballot) -> bool {
        self.promised == Some(ballot) && self.flaw != Some(Flaw::BallotsShared)
    }

    /// The promise that forbids to accept in a ballot: that of a higher one, whose proposer counts on it.
    pub(super) fn forbids(&self, ballot: Ballot) -> Option<Ballot> {
        let higher = self.promised.filter(|promised| *promised > ballot);
        higher.filter(|_| self.flaw != Some(Flaw::AcceptsAgainstPromise))
    }

    /// Accepts in the promised ballot or a higher one, and promises that one too. Returns whether it does.
    pub(super) fn accept(&mut self, proposal: Proposal) -> bool {
        let promised = self.promised.replace(proposal.ballot);
        match self.flaw {
            Some(Flaw::AcceptanceIsNoPromise) => self.promised = promised,
            // No proposer can then succeed in the ballot that it was promised.
            Some(Flaw::AcceptsOnlyAbovePromise) if promised == self.promised => return false,
            _ => {}
        }
        self.accepted = Some(proposal);
        true
    }
}

/// The learner.
impl Paxos {
    /// A client gets the chosen value, which may be that of another one.
    #[track_caller]
    pub(super) fn answer(
        &self,
        cx: &mut Context<Self>,
        id: RequestId,
        proposed: Value,
        chosen: Value,
    ) {
        let believes = self.flaw == Some(Flaw::AnswersAsAsked);
        cx.reply(id, if believes { proposed } else { chosen });
    }
}
