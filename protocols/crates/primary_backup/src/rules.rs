//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::PrimaryBackupNode;
use super::flaw::Flaw;
use super::primary::PrimaryState;
use super::server::Server;
use super::view_service::ViewService;
use super::wire::{Message, Timer, View};

impl ViewService {
    /// Returns whether the backup may be promoted to primary. This is safe only once the primary has acknowledged the
    /// current view. Before that, the backup may not have received the primary's state.
    pub(super) fn may_promote_backup(&self) -> bool {
        self.acknowledged || self.config.flaw == Some(Flaw::PromotesUninitialisedBackup)
    }
}

/// Rules for the primary.
impl<M: StateMachine> Server<M> {
    /// Serves a client request. Even reads are forwarded to the backup. Only the backup's acknowledgement proves that
    /// this server is still the primary, and therefore that no newer primary has changed the value.
    #[track_caller]
    pub(super) fn serve(
        &mut self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        id: RequestId,
        command: M::Command,
    ) {
        if self.config.flaw != Some(Flaw::ReadsWithoutBackup) {
            return self.on_request(cx, id, command);
        }
        match self.state.machine().read(&command) {
            Some(output) if self.is_primary() => cx.reply(id, output),
            _ => self.on_request(cx, id, command),
        }
    }

    /// Returns the number of operations whose replies may be sent. An operation may be answered only once it would
    /// survive a failure of this server.
    pub(super) fn replyable_length(&self) -> u64 {
        if self.config.flaw != Some(Flaw::RepliesWithoutReplicating) {
            self.replicated_length()
        } else {
            self.state.length()
        }
    }

    /// Returns whether the backup has received this server's state and could take over. Also returns `true` if the view
    /// has no backup.
    pub(super) fn is_replaceable(&self, primary: &PrimaryState<M>) -> bool {
        let is_replaceable = primary.is_backed_up() || self.view.backup.is_none();
        is_replaceable || self.config.flaw == Some(Flaw::AcksViewBeforeTransfer)
    }

    /// Returns whether the backup has all operations, so that there is nothing to send.
    pub(super) fn is_up_to_date(&self, primary: &PrimaryState<M>) -> bool {
        // With the `BackupPromotesItself` bug enabled, the backup treats updates as heartbeats, so the primary must
        // keep sending them even when they are empty.
        primary.unacknowledged.is_empty() && self.config.flaw != Some(Flaw::BackupPromotesItself)
    }
}

/// Rules for the backup.
impl<M: StateMachine> Server<M> {
    /// Returns whether the server has received a message recently. A server that can send but not receive cannot do its
    /// job, so it must eventually stop pinging and be replaced.
    pub(super) fn is_receiving(&self, silence: u64) -> bool {
        silence <= self.config.timeout.as_nanos()
            || self.config.flaw == Some(Flaw::UnreachableServerNotReplaced)
    }

    /// Returns whether to install the state that the primary has transferred. A transfer that arrives late must not
    /// overwrite newer operations.
    pub(super) fn should_install(&self, has_more: bool) -> bool {
        !has_more || self.config.flaw == Some(Flaw::LateStateInstalled)
    }

    /// Syncs the forwarded operations to disk. The backup must do this before acknowledging them, because the primary
    /// replies to the clients as soon as it receives the acknowledgement.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<PrimaryBackupNode<M>>) {
        if self.config.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Builds the reply to a deposed primary. The reply announces the current view, so that the old primary stops
    /// confirming operations that the new primary does not have.
    pub(super) fn answer_to_deposed(&self, view: u64) -> Message<M> {
        if self.config.flaw != Some(Flaw::ObeysOldPrimary) {
            return Message::View(self.view);
        }
        Message::Acknowledge { view, length: self.state.length() }
    }

    /// Starts a timer to detect an unresponsive primary, but only if the `BackupPromotesItself` bug is enabled. A
    /// correct backup cannot tell a crash from a partition, so it leaves replacing the primary to the view service.
    #[track_caller]
    pub(super) fn watch(&self, cx: &mut Context<PrimaryBackupNode<M>>, primary: NodeId) {
        if self.config.flaw == Some(Flaw::BackupPromotesItself) {
            cx.set_timer(Timer::Silence(primary), self.config.timeout);
        }
    }

    /// Takes over from an unresponsive primary without consulting the view service, which can result in two primaries.
    /// This is called only if the `BackupPromotesItself` bug is enabled.
    #[track_caller]
    pub(super) fn on_silence(&mut self, cx: &mut Context<PrimaryBackupNode<M>>, primary: NodeId) {
        if self.is_backup() && self.view.primary == Some(primary) {
            self.view = View { primary: Some(self.me), backup: None, ..self.view };
            self.assume_role(cx);
        }
    }
}
