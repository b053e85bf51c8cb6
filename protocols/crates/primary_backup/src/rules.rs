//! The rules on which the replication rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::PrimaryBackup;
use super::flaw::Flaw;
use super::primary::Primary;
use super::server::Server;
use super::view_service::ViewService;
use super::wire::{Message, Timer, View};

impl ViewService {
    /// The backup replaces the primary when the primary has confirmed that it can: before that, it may not have the state.
    pub(super) fn may_move_on(&self) -> bool {
        self.acknowledged || self.flaw == Some(Flaw::MovesOnUnacknowledged)
    }
}

/// The primary.
impl<M: Machine> Server<M> {
    /// Serves a request. A read goes through the backup like each operation: only its acknowledgement shows that no later
    /// view exists, in which another value may have been written.
    #[track_caller]
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<PrimaryBackup<M>>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.flaw == Some(Flaw::ReadsAlone)
            && self.is_primary()
            && let Some(output) = self.state.machine().read(&command)
        {
            return cx.reply(id, output);
        }
        self.on_request(cx, id, command);
    }

    /// The number of operations whose clients get their replies: those that would survive this server.
    pub(super) fn answerable(&self) -> u64 {
        let believes = self.flaw == Some(Flaw::AnswersAlone);
        if believes { self.state.length() } else { self.safe() }
    }

    /// Whether the backup, if there is one, has the state and could replace this server.
    pub(super) fn is_replaceable(&self, primary: &Primary<M>) -> bool {
        let is_replaceable = primary.is_backed_up() || self.view.backup.is_none();
        is_replaceable || self.flaw == Some(Flaw::ReadyAtOnce)
    }

    /// Whether the backup needs no message: it has all operations.
    pub(super) fn is_up_to_date(&self, primary: &Primary<M>) -> bool {
        // A backup that watches the primary needs messages to watch.
        primary.unacknowledged.is_empty() && self.flaw != Some(Flaw::PromotesItself)
    }
}

/// The backup.
impl<M: Machine> Server<M> {
    /// A server that receives nothing for too long stops its pings, and is replaced: it can still send, but not do its work.
    pub(super) fn hears_enough(&self, silence: u64) -> bool {
        silence <= self.config.patience.as_nanos() || self.flaw == Some(Flaw::DeafServerStays)
    }

    /// A delayed copy of the state must not undo the operations after it.
    pub(super) fn installs(&self, has_more: bool) -> bool {
        !has_more || self.flaw == Some(Flaw::LateStateInstalled)
    }

    /// The primary replies to its clients when the backup has an operation on disk.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<PrimaryBackup<M>>) {
        if self.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// The primary of an earlier view hears of the later one, and stops: its clients would get replies that the new primary
    /// does not know.
    pub(super) fn answer_to_deposed(&self, view: u64) -> Message<M> {
        match self.flaw {
            Some(Flaw::ObeysOldPrimary) => {
                Message::Acknowledge { view, length: self.state.length() }
            }
            _ => Message::View(self.view),
        }
    }

    /// Only the view service replaces a primary. A backup that watches it by itself cannot tell a crash from a partition.
    #[track_caller]
    pub(super) fn watch(&self, cx: &mut Context<PrimaryBackup<M>>, primary: NodeId) {
        if self.flaw == Some(Flaw::PromotesItself) {
            cx.set_timer(Timer::Silence(primary), self.config.patience);
        }
    }

    /// Takes over from a silent primary, without the view service. So there may be two primaries.
    #[track_caller]
    pub(super) fn on_silence(&mut self, cx: &mut Context<PrimaryBackup<M>>, primary: NodeId) {
        if self.is_backup() && self.view.primary == Some(primary) {
            self.view = View { primary: Some(self.me), backup: None, ..self.view };
            self.assume_role(cx);
        }
    }
}
