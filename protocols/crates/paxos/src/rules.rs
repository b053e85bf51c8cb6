//! The rules that the correctness of Paxos depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Ballot, Paxos, Proposal, Record, Timer, Value};

/// Rules shared by all roles.
impl Paxos {
    /// Returns the quorum size, which is a majority of the acceptors. Any two majorities have an acceptor in common, so
    /// a proposer always finds out about a value that may have been chosen in an earlier ballot.
    pub(super) fn majority(&self) -> usize {
        let acceptors = self.roles.acceptors.len();
        let majority = acceptors / 2 + 1;
        match self.config.flaw {
            // Bug: with an even number of acceptors, two quorums of this size may not overlap.
            Some(Flaw::HalfCountsAsMajority) => acceptors.div_ceil(2),
            // Bug: requiring every acceptor means that a single crash blocks all progress.
            Some(Flaw::WaitsForAll) => acceptors,
            _ => majority,
        }
    }

    /// Persists a record before the corresponding message is sent, because other nodes rely on it even after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, record: Record) {
        if self.config.flaw != Some(flaw_that_skips(&record)) {
            cx.persist(record);
        }
    }
}

/// Returns the flaw that, when enabled, stops this kind of record from being persisted.
const fn flaw_that_skips(record: &Record) -> Flaw {
    match record {
        Record::Tried(_) => Flaw::BallotNotDurable,
        Record::Promised(_) => Flaw::PromiseNotDurable,
        Record::Accepted(_) => Flaw::AcceptanceNotDurable,
    }
}

/// Rules for proposers.
impl Paxos {
    /// Returns this proposer's ballot for `round`. Including the node ID ensures that no two proposers share a ballot,
    /// so at most one value is proposed in each ballot.
    pub(super) fn ballot(&self, round: u32) -> Ballot {
        let proposer =
            if self.config.flaw != Some(Flaw::BallotsNotUnique) { self.me } else { NodeId(0) };
        Ballot { round, proposer }
    }

    /// Selects the value to propose. A value that an acceptor has already accepted takes precedence over the proposer's
    /// own value, because it may already have been chosen. Returns `None` if both `accepted` and `own` are `None`.
    pub(super) fn value(&self, accepted: Option<Value>, own: Option<Value>) -> Option<Value> {
        let value = accepted.or(own);
        match self.config.flaw {
            Some(Flaw::IgnoresAccepted) => own.or(accepted),
            Some(Flaw::ProposesDefaultValue) => value.or_else(|| Some(Value::default())),
            _ => value,
        }
    }

    /// Waits before retrying after this proposer has been preempted by a higher ballot. Without the delay, two
    /// proposers could keep preempting each other forever.
    #[track_caller]
    pub(super) fn back_off(&mut self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::NoBackOff) {
            cx.set_timer(Timer::Retry, self.config.back_off);
        } else {
            self.begin(cx);
        }
    }
}

/// Returns whether a promise for the ballot `promised` counts towards `ballot`. Promises for earlier ballots must not
/// count, because the acceptor may have accepted another value in the meantime.
pub(super) fn matches_ballot(ballot: Ballot, promised: Ballot, flaw: Option<Flaw>) -> bool {
    promised == ballot || flaw == Some(Flaw::StalePromisesCounted)
}

/// Adds `from` to the acceptors that have promised, and returns whether it was newly added. Each acceptor must be
/// counted only once, even if its message is duplicated.
pub(super) fn count(
    promises: &mut NodeSet,
    from: NodeId,
    acceptors: &NodeSet,
    flaw: Option<Flaw>,
) -> bool {
    let is_new = promises.insert(from);
    if !is_new && flaw == Some(Flaw::DuplicatePromisesCounted) {
        count_silent(promises, acceptors.iter());
    }
    is_new
}

/// Given two accepted proposals, returns the proposal with the higher ballot. This is safe because if a value was
/// chosen in a lower ballot, the proposer of the higher ballot must have adopted that same value.
pub(super) fn may_be_chosen(one: Proposal, other: Proposal, flaw: Option<Flaw>) -> Proposal {
    if flaw != Some(Flaw::AdoptsLowestBallot) { one.max(other) } else { one.min(other) }
}

/// Rules for acceptors.
impl Paxos {
    /// Returns whether `ballot` has already been promised. Each ballot has a single proposer, so a second `Prepare` for
    /// it must be a duplicate.
    pub(super) fn is_promised(&self, ballot: Ballot) -> bool {
        self.promised == Some(ballot) && self.config.flaw != Some(Flaw::BallotsNotUnique)
    }

    /// If this acceptor has promised a ballot higher than `ballot`, returns the promised ballot. The acceptor must then
    /// reject `ballot`, because another proposer is relying on that promise.
    pub(super) fn conflicting_promise(&self, ballot: Ballot) -> Option<Ballot> {
        let higher = self.promised.filter(|promised| *promised > ballot);
        higher.filter(|_| self.config.flaw != Some(Flaw::AcceptsAgainstPromise))
    }

    /// Accepts a proposal whose ballot is at least as high as the promised ballot, and updates the promised ballot to
    /// match. Returns whether the proposal was accepted.
    pub(super) fn accept(&mut self, proposal: Proposal) -> bool {
        let promised = self.promised.replace(proposal.ballot);
        match self.config.flaw {
            Some(Flaw::AcceptDoesNotRaisePromise) => self.promised = promised,
            // Bug: the acceptor rejects the very ballot that it promised, so no proposer can succeed.
            Some(Flaw::AcceptsOnlyAbovePromise) if promised == self.promised => return false,
            _ => {}
        }
        self.accepted = Some(proposal);
        true
    }
}

/// Rules for learners.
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
        cx.reply(
            id,
            if self.config.flaw != Some(Flaw::ReturnsUnchosenValue) { chosen } else { proposed },
        );
    }
}
