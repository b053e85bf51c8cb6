//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::PrimaryBackup;
use super::flaw::Flaw;
use super::primary::PrimaryState;
use super::server::Server;
use super::view_service::ViewService;
use super::wire::{Message, Timer, View};

impl ViewService {
    /// Returns whether the backup may be promoted. Until the primary acknowledges the view, the backup may lack the
    /// state.
    pub(super) fn may_promote_backup(&self) -> bool {
        self.acknowledged || self.flaw == Some(Flaw::MovesOnUnacknowledged)
    }
}

/// Rules for the primary.
impl<M: Machine> Server<M> {
    /// Serves a request. Reads also go through the backup, because only its acknowledgement proves that there is no
    /// later view in which the value may have changed.
    #[track_caller]
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<PrimaryBackup<M>>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.flaw != Some(Flaw::ReadsAlone) {
            return self.on_request(cx, id, command);
        }
        match self.state.machine().read(&command) {
            Some(output) if self.is_primary() => cx.reply(id, output),
            _ => self.on_request(cx, id, command),
        }
    }

    /// Returns how many operations may be answered: only those that would survive a failure of this server.
    pub(super) fn replyable_length(&self) -> u64 {
        if self.flaw != Some(Flaw::AnswersAlone) {
            self.replicated_length()
        } else {
            self.state.length()
        }
    }

    /// Whether the backup, if there is one, has the state and could replace this server.
    pub(super) fn is_replaceable(&self, primary: &PrimaryState<M>) -> bool {
        let is_replaceable = primary.is_backed_up() || self.view.backup.is_none();
        is_replaceable || self.flaw == Some(Flaw::ReadyAtOnce)
    }

    /// Returns whether the backup has all operations, so that there is nothing to send.
    pub(super) fn is_up_to_date(&self, primary: &PrimaryState<M>) -> bool {
        // With the `PromotesItself` bug enabled, the backup treats updates as heartbeats, so the primary must keep
        // sending them even when they are empty.
        primary.unacknowledged.is_empty() && self.flaw != Some(Flaw::PromotesItself)
    }
}

/// Rules for the backup.
impl<M: Machine> Server<M> {
    /// Returns whether the server has received a message recently. A server that can send but not receive cannot do its
    /// job, so it must eventually stop pinging and be replaced.
    pub(super) fn is_receiving(&self, silence: u64) -> bool {
        silence <= self.config.patience.as_nanos() || self.flaw == Some(Flaw::DeafServerStays)
    }

    /// Returns whether to install a state transfer. A delayed one must not overwrite newer operations.
    pub(super) fn should_install(&self, has_more: bool) -> bool {
        !has_more || self.flaw == Some(Flaw::LateStateInstalled)
    }

    /// Syncs forwarded operations before they are acknowledged, because the primary then replies to their clients.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<PrimaryBackup<M>>) {
        if self.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Returns the reply to a deposed primary, which tells it about the current view. Otherwise it would keep
    /// confirming operations that the new primary does not have.
    pub(super) fn answer_to_deposed(&self, view: u64) -> Message<M> {
        if self.flaw != Some(Flaw::ObeysOldPrimary) {
            return Message::View(self.view);
        }
        Message::Acknowledge { view, length: self.state.length() }
    }

    /// Does nothing in a correct backup. Only the view service may replace a primary, because a backup cannot
    /// distinguish a crash from a partition.
    #[track_caller]
    pub(super) fn watch(&self, cx: &mut Context<PrimaryBackup<M>>, primary: NodeId) {
        if self.flaw == Some(Flaw::PromotesItself) {
            cx.set_timer(Timer::Silence(primary), self.config.patience);
        }
    }

    /// Takes over from an unresponsive primary without the view service, which can result in two primaries. Only
    /// reached with `PromotesItself`.
    #[track_caller]
    pub(super) fn on_silence(&mut self, cx: &mut Context<PrimaryBackup<M>>, primary: NodeId) {
        if self.is_backup() && self.view.primary == Some(primary) {
            self.view = View { primary: Some(self.me), backup: None, ..self.view };
            self.assume_role(cx);
        }
    }
}
