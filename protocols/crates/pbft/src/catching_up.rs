//! Retransmission of messages that a replica has missed (Castro & Liskov 2002 §5.2).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Pbft;
use super::statements::Certificate;
use super::wire::{Message, ReplicaStatus, Timer};

impl<M: StateMachine> Pbft<M> {
    pub(super) fn broadcast_status(&mut self, cx: &mut Context<Self>) {
        let (executed, stable) = (self.state.executed(), self.stable.sequence());
        let status = ReplicaStatus { view: self.view, entered: self.entered, executed, stable };
        cx.broadcast(Message::Status(status));
        cx.set_timer(Timer::Status, self.config.status_interval);
    }

    pub(super) fn on_status(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        status: ReplicaStatus,
    ) {
        let is_stuck = self.statuses.insert(from, status) == Some(status);
        if (status.view, status.entered) < (self.view, true) {
            match (&self.new_view, self.changes.get(&self.me)) {
                (Some(new_view), _) if self.entered => {
                    cx.send(from, Message::NewView(Rc::clone(new_view)));
                }
                (_, Some(change)) => cx.send(from, Message::ViewChange(Rc::clone(change))),
                _ => {}
            }
        }
        if status.stable > self.state.executed() {
            return cx.send(from, Message::Fetch);
        }
        // Only retransmit if the sender reports the same status as last time. If the sender is still making progress,
        // the messages that it is missing may simply be in flight.
        if is_stuck {
            self.retransmit(cx, from, status);
        }
    }

    /// Resends what a stuck replica appears to be missing: committed batches, this replica's proposals and votes for
    /// uncommitted batches, and checkpoint messages.
    fn retransmit(&self, cx: &mut Context<Self>, stuck: NodeId, status: ReplicaStatus) {
        for (_, slot) in self.slots.range(status.executed.next()..) {
            if let Some(certificate) = &slot.committed {
                cx.send(stuck, Message::Committed(Rc::clone(certificate)));
                continue;
            }
            let proposal =
                slot.proposal.as_ref().filter(|proposal| proposal.vote.view == self.view);
            if let Some(proposal) = proposal.filter(|_| self.is_primary()) {
                cx.send(stuck, Message::PrePrepare(proposal.clone()));
            }
            for vote in slot.votes_of(self.me).filter(|vote| vote.view == self.view) {
                cx.send(stuck, Message::Vote(vote.clone()));
            }
        }
        let mine = self.checkpoint_votes.iter().filter(|((_, node), _)| *node == self.me);
        let checkpoint_votes = self.stable.proof.iter().chain(mine.map(|(_, mark)| mark));
        for mark in checkpoint_votes.filter(|mark| mark.sequence > status.stable) {
            cx.send(stuck, Message::Checkpoint(mark.clone()));
        }
    }

    /// Handles a commit certificate. A certificate proves that a batch was committed, no matter which replica sent it
    /// or which view it comes from.
    pub(super) fn on_committed(
        &mut self,
        cx: &mut Context<Self>,
        certificate: Rc<Certificate<M::Command>>,
    ) {
        let Some(about) = certificate.about() else { return };
        if about.sequence <= self.state.executed() || !self.is_in_window(about.sequence) {
            return;
        }
        if !self.is_committed(&certificate) {
            return cx.reached("proof_refused");
        }
        cx.reached("commit_certificate_received");
        self.slots.entry(about.sequence).or_default().committed.get_or_insert(certificate);
        self.execute(cx);
    }
}
