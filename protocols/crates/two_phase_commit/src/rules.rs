//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Outcome, Record};
use super::{Coordinator, Participant, TwoPhaseCommit};

impl Coordinator {
    /// A missing vote may be a no, so the transaction aborts.
    pub(super) fn outcome_without_vote(&self) -> Outcome {
        if self.flaw != Some(Flaw::SilenceIsConsent) {
            Outcome::Aborted
        } else {
            Outcome::Committed
        }
    }

    /// Logs a decision durably before it is announced. After a crash, the coordinator presumes that a transaction
    /// without a logged decision has aborted, and treats a retry of its request as new.
    #[track_caller]
    pub(super) fn log(&self, cx: &mut Context<TwoPhaseCommit>, outcome: Outcome, decided: Record) {
        let skips_record = self.flaw == Some(Flaw::AbortNotDurable) && outcome == Outcome::Aborted;
        if !skips_record {
            cx.write(decided);
            if self.flaw != Some(Flaw::DecisionNotDurable) {
                cx.flush();
            }
        }
    }

    /// Returns whether to remember a transaction until all participants have acknowledged it. A commit must be
    /// remembered, or a participant that missed the decision would be told that it aborted.
    pub(super) fn remembers(&self, outcome: Outcome) -> bool {
        outcome == Outcome::Committed && self.flaw != Some(Flaw::ForgetsUnacknowledged)
    }
}

impl Participant {
    /// Logs a yes vote durably before it is sent, because the participant must be able to commit even after a crash.
    #[track_caller]
    pub(super) fn log_vote(&self, cx: &mut Context<TwoPhaseCommit>, id: RequestId) {
        cx.write(Record::Prepared(id));
        if self.flaw != Some(Flaw::VoteNotDurable) {
            cx.flush();
        }
    }

    /// Asks for the decision again. A participant in doubt cannot decide alone, since the others may have committed or
    /// aborted.
    #[track_caller]
    pub(super) fn wait(&mut self, cx: &mut Context<TwoPhaseCommit>, id: RequestId) {
        if !matches!(self.flaw, Some(Flaw::AbortsWhenBlocked | Flaw::CommitsWhenBlocked)) {
            return self.vote_yes(cx, id);
        }
        let commits = self.flaw == Some(Flaw::CommitsWhenBlocked);
        self.settle(cx, id, if commits { Outcome::Committed } else { Outcome::Aborted });
    }

    /// Remembers a transaction's outcome. Otherwise a delayed duplicate of `Prepare` would look like a new transaction.
    pub(super) fn remember(&mut self, id: RequestId, outcome: Outcome) {
        self.in_doubt.remove(&id);
        if self.flaw != Some(Flaw::ForgetsWhatItDid) {
            self.settled.insert(id, outcome);
        }
    }
}
