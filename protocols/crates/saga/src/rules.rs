//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Message, Outcome, Record};
use super::{Coordinator, SagaNode, Service};

impl Coordinator {
    /// Syncs a record to disk before the coordinator acts on it. After a crash, the coordinator needs these records to
    /// finish or compensate every trip that it started. They also prevent it from resuming a trip that is being
    /// compensated, or rerunning a trip whose result it has already reported.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<SagaNode>, record: Record) {
        let skips_sync = match record {
            Record::Begun { .. } => self.config.flaw == Some(Flaw::StartNotDurable),
            Record::Failed { .. } => self.config.flaw == Some(Flaw::AbortNotDurable),
            Record::Ended { .. } => self.config.flaw == Some(Flaw::OutcomeNotDurable),
            _ => false,
        };
        cx.write(record);
        if !skips_sync {
            cx.flush();
        }
    }

    /// Returns the services that a trip calls, in order. A trip in progress keeps the steps it started with, even if
    /// its definition changes later.
    pub(super) fn steps(&self, id: RequestId) -> &[NodeId] {
        let Some((name, steps)) = self.trip_steps.get(&id) else { return &self.services };
        if self.config.flaw != Some(Flaw::DefinitionChangesMidSaga) {
            steps
        } else {
            &self.definitions[name]
        }
    }

    /// Asks one service to undo its step. Steps are undone one at a time in reverse order, because a later step may
    /// depend on an earlier one.
    #[track_caller]
    pub(super) fn send_undo(&self, cx: &mut Context<SagaNode>, service: NodeId, id: RequestId) {
        if self.config.flaw != Some(Flaw::CompensatesInParallel) {
            cx.send(service, Message::Undo(id));
        } else {
            cx.broadcast(Message::Undo(id));
        }
    }

    /// Retries a compensation until the service confirms it. Otherwise the seat could stay reserved forever.
    #[track_caller]
    pub(super) fn retry_undo(
        &mut self,
        cx: &mut Context<SagaNode>,
        service: NodeId,
        id: RequestId,
    ) {
        if self.config.flaw != Some(Flaw::CompensationNotRetried) {
            self.send_request(cx, id);
        } else {
            self.on_undone(cx, service, id);
        }
    }

    /// Starts compensating a trip because the service for its current step is not responding. That step is undone too,
    /// because the service may have performed it even though no reply arrived.
    #[track_caller]
    pub(super) fn give_up(&mut self, cx: &mut Context<SagaNode>, service: NodeId, id: RequestId) {
        self.compensate(cx, id, Outcome::GivenUp);
        if self.config.flaw == Some(Flaw::TimedOutStepNotCompensated) {
            self.on_undone(cx, service, id);
        }
    }
}

impl Service {
    /// Returns whether the step has already been performed, so that duplicate requests have no effect.
    pub(super) fn has_done(&self, id: RequestId) -> bool {
        self.seats.contains_key(&id) && self.config.flaw != Some(Flaw::RetryNotDeduplicated)
    }

    /// Syncs a reservation to disk before it is confirmed. The coordinator assumes that a confirmed reservation
    /// survives a crash of this service.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<SagaNode>, done: Record) {
        cx.write(done);
        if self.config.flaw != Some(Flaw::StepNotDurable) {
            cx.flush();
        }
    }

    /// Cancels a reservation and remembers the cancellation, so that a delayed request cannot reserve the seat again.
    pub(super) fn undo(&mut self, id: RequestId) {
        self.seats.remove(&id);
        if self.config.flaw != Some(Flaw::RunsStepAfterCompensation) {
            self.undone.insert(id);
        }
    }
}
