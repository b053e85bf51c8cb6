//! The rules on which a saga rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Message, Outcome, Record};
use super::{Coordinator, Saga, Service};

impl Coordinator {
    /// The coordinator does what is on its disk: after a crash, it must finish or compensate each trip that it has begun,
    /// must not resume one that services are undoing, and must not begin one again whose client has the reply.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Saga>, record: Record) {
        let forgets = match record {
            Record::Begun { .. } => self.flaw == Some(Flaw::BeginsUnwritten),
            Record::Failed { .. } => self.flaw == Some(Flaw::FailsUnwritten),
            Record::Ended { .. } => self.flaw == Some(Flaw::EndsUnwritten),
            Record::Done { .. } | Record::Undone(_) => false,
        };
        cx.write(record);
        if !forgets {
            cx.flush();
        }
    }

    /// The services of a trip, in order. It keeps the steps with which it began, whatever its definition is now.
    pub(super) fn steps(&self, id: RequestId) -> &[NodeId] {
        let Some((name, steps)) = self.kinds.get(&id) else { return &self.services };
        let is_new = self.flaw == Some(Flaw::FollowsNewDefinitions);
        if is_new { &self.definitions[name] } else { steps }
    }

    /// Steps are undone one after another, the last one first: an earlier step may be what a later one depends on.
    #[track_caller]
    pub(super) fn send_undo(&self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        match self.flaw {
            Some(Flaw::UndoesAllAtOnce) => cx.broadcast(Message::Undo(id)),
            _ => cx.send(service, Message::Undo(id)),
        }
    }

    /// A service is told to undo its step until it answers: it would keep the seat for ever.
    #[track_caller]
    pub(super) fn insist(&mut self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        match self.flaw {
            Some(Flaw::GivesUpUndoing) => self.on_undone(cx, service, id),
            _ => self.send_request(cx, id),
        }
    }

    /// Compensates a trip whose present service is silent. That one is undone too: it may have performed its step, and only
    /// its answer was lost.
    #[track_caller]
    pub(super) fn give_up(&mut self, cx: &mut Context<Saga>, service: NodeId, id: RequestId) {
        self.compensate(cx, id, Outcome::GivenUp);
        if self.flaw == Some(Flaw::SkipsWhoIsSilent) {
            self.on_undone(cx, service, id);
        }
    }
}

impl Service {
    /// A service performs its step once, however often the request arrives.
    pub(super) fn has_done(&self, id: RequestId) -> bool {
        self.seats.contains_key(&id) && self.flaw != Some(Flaw::DoesItTwice)
    }

    /// The coordinator counts on a confirmed seat even after a crash of this service.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Saga>, done: Record) {
        cx.write(done);
        if self.flaw != Some(Flaw::DoneUnwritten) {
            cx.flush();
        }
    }

    /// A service remembers what it has undone: a delayed request would take a seat for a trip that is over.
    pub(super) fn undo(&mut self, id: RequestId) {
        self.seats.remove(&id);
        if self.flaw != Some(Flaw::ForgetsWhatItUndid) {
            self.undone.insert(id);
        }
    }
}
