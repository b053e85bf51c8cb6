//! Leadership transfer: a leader hands over to a given node (dissertation §3.10).
//!
//! The leader stops accepting requests, brings the successor's log up to date, and tells it to start an election
//! immediately. The successor normally wins, because there are no competing candidates. If the transfer takes longer
//! than an election timeout, the leader resumes accepting requests.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;

use super::log::Term;
use super::wire::{Message, Timer};
use super::{Raft, Role};

/// A leadership transfer in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct LeadershipTransfer {
    to: NodeId,
    /// The ID of the administrator's request, which is answered when the transfer completes.
    id: RequestId,
}

impl<M: StateMachine> Raft<M> {
    /// Handles an administrator's request to transfer leadership.
    pub(super) fn transfer(&mut self, cx: &mut Context<Self>, id: RequestId, to: NodeId) {
        if to == self.me {
            return cx.reply(id, Reply::Done);
        }
        match self.handover {
            Some(other) if other.to == to => {}
            None if self.members.has_voter(to) => {
                self.handover = Some(LeadershipTransfer { to, id });
                cx.reached("transfer_began");
                cx.set_timer(Timer::Transfer, self.config.election_timeout);
                self.hand_over(cx);
            }
            _ => cx.redirect(id, None),
        }
    }

    /// Tells the successor to start an election, provided that its log has caught up with the leader's.
    pub(super) fn hand_over(&mut self, cx: &mut Context<Self>) {
        let last = self.log.last().index;
        let Role::Leader(leadership) = &self.role else { return };
        let Some(LeadershipTransfer { to, .. }) = self.handover else { return };
        if leadership.matched(to) == last {
            self.end_lease();
            cx.send(to, Message::TimeoutNow { term: self.term });
        }
    }

    /// Returns whether this leader is transferring leadership, and therefore refusing commands.
    pub(super) const fn is_handing_over(&self) -> bool {
        self.is_leader() && self.handover.is_some()
    }

    /// Aborts a transfer that took too long, and continues as leader.
    pub(super) fn abort_transfer(&mut self, cx: &mut Context<Self>) {
        // Abort only if this node is still the leader. A deposed leader keeps its record of the transfer until it
        // learns who won the election.
        if self.is_leader() && self.handover.take().is_some() {
            cx.reached("transfer_aborted");
        }
    }

    /// Replies to the administrator if the intended successor is now the leader. Otherwise, the administrator has to
    /// retry.
    pub(super) fn answer_transfer(&mut self, cx: &mut Context<Self>) {
        if let Some(done) = self.handover.take().filter(|done| Some(done.to) == self.leader) {
            cx.reply(done.id, Reply::Done);
        }
    }

    /// Starts an election at the current leader's request. Requests from earlier terms are ignored.
    pub(super) fn on_timeout_now(&mut self, cx: &mut Context<Self>, term: Term) {
        let should_campaign = term == self.term && !self.is_leader() && self.may_campaign(cx);
        if should_campaign {
            cx.reached("timeout_now_received");
            self.start_election(cx, true);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::testing::{REQUEST, cx, in_term, leader, node};
    use super::super::{AdminCommand, Batch, EntryId, Index, Request};
    use super::*;
    use sim_protocol_parts::kv::{Command, Kv};
    use sim_protocol_parts::testing::request;

    const TO_B: Request<Command> = Request::Order(AdminCommand::Transfer(NodeId(1)));

    fn appended(matched: u64) -> Message<Kv> {
        Message::Appended { term: Term(2), matched: Index(matched) }
    }

    #[test]
    fn the_successor_is_told_once_its_log_is_complete() {
        let mut node = leader(2, &[1, 2]);
        let mut cx = cx();
        node.on_request(&mut cx, request(1), TO_B);
        node.on_request(&mut cx, request(2), REQUEST);
        node.on_message(&mut cx, NodeId(2), appended(1));
        node.on_message(&mut cx, NodeId(1), appended(2));
        assert_eq!(
            cx.effects(),
            [
                "reached transfer_began",
                "timer Transfer in 150ms..300ms",
                "=> c1#2 ask another",
                "reached old_term_entry_on_majority",
                "reached entry_committed",
                "reached old_term_entry_committed",
                "-> n1 TimeoutNow(term 2)",
            ]
        );
    }

    #[test]
    fn a_transfer_that_takes_too_long_is_given_up() {
        let mut node = leader(2, &[1, 2]);
        node.on_request(&mut cx(), request(1), TO_B);
        assert!(node.is_handing_over());
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Transfer);
        assert_eq!(cx.effects(), ["reached transfer_aborted"]);
        assert!(!node.is_handing_over());
    }

    #[test]
    fn a_leader_that_is_elected_again_takes_requests() {
        let mut node = leader(2, &[1, 2]);
        node.on_request(&mut cx(), request(1), TO_B);
        node.on_message(&mut cx(), NodeId(2), Message::Vote { term: Term(3), granted: false });
        node.on_timer(&mut cx(), Timer::Transfer);
        node.on_timer(&mut cx(), Timer::Election);
        node.on_message(&mut cx(), NodeId(2), Message::Vote { term: Term(4), granted: true });
        assert_eq!((node.role(), node.is_handing_over()), ("leader", false));
    }

    #[test]
    fn a_transfer_is_done_when_the_successor_leads() {
        for (next, expected_replies) in [(1, 1), (2, 0)] {
            let mut node = leader(2, &[1, 2]);
            node.on_request(&mut cx(), request(1), TO_B);
            let mut cx = cx();
            let (previous, entries, commit) = (EntryId::default(), Batch::EMPTY, Index(0));
            let message = Message::AppendEntries { term: Term(3), previous, entries, commit };
            node.on_message(&mut cx, NodeId(next), message.clone());
            node.on_message(&mut cx, NodeId(next), message);
            let done = cx.effects().iter().filter(|effect| **effect == "=> c1#1 done").count();
            assert_eq!(done, expected_replies, "n{next} leads");
        }
    }

    #[test]
    fn the_successor_starts_an_election_at_once_and_names_the_transfer() {
        let mut node = in_term(2, node(&[1, 2]));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(2), Message::TimeoutNow { term: Term(1) });
        assert!(cx.effects().is_empty(), "the request is from an earlier term");
        node.on_message(&mut cx, NodeId(2), Message::TimeoutNow { term: Term(2) });
        let asks = "-> * RequestVote(term 3, last 2/2, leadership transfer)";
        assert_eq!(cx.effects().last().expect("the node requests votes"), &asks);
    }

    #[test]
    fn a_transfer_to_the_leader_itself_is_done_at_once() {
        let mut node: Raft<Kv> = leader(2, &[1, 2]);
        let mut cx = cx();
        node.on_request(&mut cx, request(1), Request::Order(AdminCommand::Transfer(NodeId(0))));
        assert_eq!(cx.effects(), ["=> c1#1 done"]);
    }
}
