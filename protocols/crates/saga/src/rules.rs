//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Message, Outcome, Record};
use super::{Coordinator, Saga, Service};

impl Coordinator {
    /// Syncs a record before the coordinator acts on it. After a crash, the coordinator must finish or compensate every
    /// trip that it started, must not resume one that is being compensated, and must not rerun one that it has
    /// answered.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Saga>, record: Record) {
        cx.write(record);
        let skips_sync = match record {
            Record::Begun { .. } => self.flaw == Some(Flaw::BeginsUnwritten),
            Record::Failed { .. } => self.flaw == Some(Flaw::FailsUnwritten),
            Record::Ended { .. } => self.flaw == Some(Flaw::EndsUnwritten),
            Record::Done { .. } | Record::Undone(_) => false,
        };
        if !skips_sync {
            cx.flush();
        }
    }

    /// Returns the trip's services in order. A trip keeps its original steps even if its definition changes.
    pub(super) fn steps(&self, id: RequestId) -> &[NodeId] {
        let Some((name, steps)) = self.trip_steps.get(&id) else { return &self.services };
        if self.flaw != Some(Flaw::FollowsNewDefinitions) { steps } else { &self.definitions[name] }
    }

    /// Asks one service to undo its step. Steps are undone one at a time in reverse order, because a later step may
    /// depend on an earlier one.
    #[track_caller]
    pub(super) fn send_undo(&self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        if self.flaw != Some(Flaw::UndoesAllAtOnce) {
            cx.send(service, Message::Undo(id));
        } else {
            cx.broadcast(Message::Undo(id));
        }
    }

    /// Retries a compensation until the service confirms it. Otherwise the seat could stay reserved forever.
    #[track_caller]
    pub(super) fn retry_undo(&mut self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        if self.flaw != Some(Flaw::GivesUpUndoing) {
            self.send_request(cx, id);
        } else {
            self.on_undone(cx, service, id);
        }
    }

    /// Compensates a trip whose current service is unresponsive. That service is included, because it may have
    /// performed its step and only the reply was lost.
    #[track_caller]
    pub(super) fn give_up(&mut self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        self.compensate(cx, id, Outcome::GivenUp);
        if self.flaw == Some(Flaw::SkipsWhoIsSilent) {
            self.on_undone(cx, service, id);
        }
    }
}

impl Service {
    /// Returns whether the step has already been performed, so that duplicate requests have no effect.
    pub(super) fn has_done(&self, id: RequestId) -> bool {
        self.seats.contains_key(&id) && self.flaw != Some(Flaw::DoesItTwice)
    }

    /// Syncs a reservation before it is confirmed, because the coordinator relies on it even if this service crashes.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Saga>, done: Record) {
        cx.write(done);
        if self.flaw != Some(Flaw::DoneUnwritten) {
            cx.flush();
        }
    }

    /// Cancels a reservation and remembers the cancellation, so that a delayed request cannot reserve the seat again.
    pub(super) fn undo(&mut self, id: RequestId) {
        self.seats.remove(&id);
        if self.flaw != Some(Flaw::ForgetsWhatItUndid) {
            self.undone.insert(id);
        }
    }
}
