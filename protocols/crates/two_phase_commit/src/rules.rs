//! The rules on which the commit rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Outcome, Record};
use super::{Coordinator, Participant, TwoPhaseCommit};

impl Coordinator {
    /// A missing vote may be a no, so the transaction aborts.
    pub(super) fn outcome_without_vote(&self) -> Outcome {
        let consents = self.flaw == Some(Flaw::SilenceIsConsent);
        if consents { Outcome::Committed } else { Outcome::Aborted }
    }

    /// A decision is on disk before any node hears of it. After a crash, the coordinator takes a transaction without one
    /// for aborted, and a retried request without one for new.
    #[track_caller]
    pub(super) fn log(&self, cx: &mut Context<TwoPhaseCommit>, outcome: Outcome, decided: Record) {
        match (self.flaw, outcome) {
            (Some(Flaw::AbortNotDurable), Outcome::Aborted) => {}
            (Some(Flaw::DecisionNotDurable), _) => cx.write(decided),
            _ => cx.persist(decided),
        }
    }

    /// The coordinator remembers a commit until all participants have acknowledged it: one that missed the decision asks,
    /// and an unknown transaction counts as aborted.
    pub(super) fn remembers(&self, outcome: Outcome) -> bool {
        outcome == Outcome::Committed && self.flaw != Some(Flaw::ForgetsUnacknowledged)
    }
}

impl Participant {
    /// A yes is a promise to commit even after a crash, so it is on disk before the coordinator hears of it.
    #[track_caller]
    pub(super) fn promise(&self, cx: &mut Context<TwoPhaseCommit>, id: RequestId) {
        cx.write(Record::Prepared(id));
        if self.flaw != Some(Flaw::VoteNotDurable) {
            cx.flush();
        }
    }

    /// A participant in doubt can only ask again: other participants may have committed, or aborted.
    #[track_caller]
    pub(super) fn wait(&mut self, cx: &mut Context<TwoPhaseCommit>, id: RequestId) {
        match self.flaw {
            Some(Flaw::AbortsWhenBlocked) => self.settle(cx, id, Outcome::Aborted),
            Some(Flaw::CommitsWhenBlocked) => self.settle(cx, id, Outcome::Committed),
            _ => self.vote_yes(cx, id),
        }
    }

    /// A participant remembers what it has done: a delayed copy of `Prepare` would look like a new transaction.
    pub(super) fn remember(&mut self, id: RequestId, outcome: Outcome) {
        self.in_doubt.remove(&id);
        if self.flaw != Some(Flaw::ForgetsWhatItDid) {
            self.settled.insert(id, outcome);
        }
    }
}
