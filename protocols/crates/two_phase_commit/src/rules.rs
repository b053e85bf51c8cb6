//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Outcome, Record};
use super::{Coordinator, Participant, TwoPhaseCommitNode};

impl Coordinator {
    /// Returns the outcome of a transaction when a participant's vote does not arrive. The transaction must abort,
    /// because that participant may have voted no.
    pub(super) fn outcome_without_vote(&self) -> Outcome {
        if self.config.flaw != Some(Flaw::MissingVoteCountsAsYes) {
            Outcome::Aborted
        } else {
            Outcome::Committed
        }
    }

    /// Writes a decision durably to the log before it is announced. Otherwise a crash could lose the decision: the
    /// restarted coordinator would presume that the transaction had aborted, and would treat a retry of the request as
    /// a new transaction.
    #[track_caller]
    pub(super) fn log(
        &self,
        cx: &mut Context<TwoPhaseCommitNode>,
        outcome: Outcome,
        decided: Record,
    ) {
        let skips_record =
            self.config.flaw == Some(Flaw::AbortNotDurable) && outcome == Outcome::Aborted;
        if !skips_record {
            cx.write(decided);
            if self.config.flaw != Some(Flaw::DecisionNotDurable) {
                cx.flush();
            }
        }
    }

    /// Returns whether the coordinator must remember an outcome until all participants have acknowledged it. Commits
    /// must be remembered. Otherwise, a participant that missed the decision and asks about it later would be told that
    /// the transaction aborted.
    pub(super) fn remembers(&self, outcome: Outcome) -> bool {
        outcome == Outcome::Committed && self.config.flaw != Some(Flaw::ForgetsCommitBeforeAcks)
    }
}

impl Participant {
    /// Logs a yes vote durably before it is sent, because the participant must be able to commit even after a crash.
    #[track_caller]
    pub(super) fn log_vote(&self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        cx.write(Record::Prepared(id));
        if self.config.flaw != Some(Flaw::VoteNotDurable) {
            cx.flush();
        }
    }

    /// Asks the coordinator for its decision again. A participant that has voted yes cannot decide on its own, because
    /// it does not know whether the other participants have committed or aborted.
    #[track_caller]
    pub(super) fn wait(&mut self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        if !matches!(self.config.flaw, Some(Flaw::AbortsWhenBlocked | Flaw::CommitsWhenBlocked)) {
            return self.vote_yes(cx, id);
        }
        let commits = self.config.flaw == Some(Flaw::CommitsWhenBlocked);
        self.settle(cx, id, if commits { Outcome::Committed } else { Outcome::Aborted });
    }

    /// Remembers a transaction's outcome. Otherwise a delayed duplicate of `Prepare` would look like a new transaction.
    pub(super) fn remember(&mut self, id: RequestId, outcome: Outcome) {
        self.in_doubt.remove(&id);
        if self.config.flaw != Some(Flaw::ForgetsFinishedTransactions) {
            self.settled.insert(id, outcome);
        }
    }
}
