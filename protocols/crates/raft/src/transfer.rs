//! Leadership transfer: a leader hands over to a given node (dissertation §3.10).
//!
//! The leader accepts no more requests, brings the other node's log up to date, and tells it to
//! start an election at once. It wins, because no other node is a candidate then. If this takes
//! longer than an election timeout, the leader accepts requests again.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::request::Reply;

use super::log::Term;
use super::wire::{Message, Timer};
use super::{Raft, Role};

/// An order to transfer the leadership.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Handover {
    to: NodeId,
    /// The request that gets the reply when it is done.
    id: RequestId,
}

impl<M: Machine> Raft<M> {
    /// Starts a transfer on an administrator's order.
    pub(super) fn transfer(&mut self, cx: &mut Context<Self>, id: RequestId, to: NodeId) {
        if to == self.me {
            return cx.reply(id, Reply::Done);
        }
        match self.handover {
            Some(other) if other.to == to => {}
            None if self.members.has_voter(to) => {
                self.handover = Some(Handover { to, id });
                cx.reached("transfer_began");
                cx.set_timer(Timer::Transfer, self.config.election_timeout);
                self.hand_over(cx);
            }
            _ => cx.redirect(id, None),
        }
    }

    /// Tells the successor to start an election, if its log is complete.
    pub(super) fn hand_over(&mut self, cx: &mut Context<Self>) {
        let last = self.log.last().index;
        let Role::Leader(leadership) = &self.role else { return };
        let Some(Handover { to, .. }) = self.handover else { return };
        if leadership.matched(to) == last {
            self.end_lease();
            cx.send(to, Message::TimeoutNow { term: self.term });
        }
    }

    /// Whether this leader is handing over, and accepts no requests.
    pub(super) const fn is_handing_over(&self) -> bool {
        self.is_leader() && self.handover.is_some()
    }

    /// Gives up a transfer that took too long, and continues as leader.
    pub(super) fn abort_transfer(&mut self, cx: &mut Context<Self>) {
        // A deposed leader keeps the order until it knows whether the successor leads.
        if self.is_leader() && self.handover.take().is_some() {
            cx.reached("transfer_aborted");
        }
    }

    /// Replies to the administrator if the successor leads now. If another node does, the
    /// administrator has to retry.
    pub(super) fn answer_transfer(&mut self, cx: &mut Context<Self>) {
        if let Some(done) = self.handover.take().filter(|done| Some(done.to) == self.leader) {
            cx.reply(done.id, Reply::Done);
        }
    }

    /// Starts an election on the order of this term's leader. The order of an earlier leader is
    /// void.
    pub(super) fn on_timeout_now(&mut self, cx: &mut Context<Self>, term: Term) {
        let stands = term == self.term && !self.is_leader() && self.may_stand(cx);
        if stands {
            cx.reached("told_to_stand");
            self.start_election(cx, true);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Protocol;

    use super::super::testing::{REQUEST, cx, in_term, leader, node};
    use super::super::{Batch, EntryId, Index, Order, Request};
    use super::*;
    use sim_protocol_parts::kv::{Command, Kv};
    use sim_protocol_parts::testing::request;

    const TO_B: Request<Command> = Request::Order(Order::Transfer(NodeId(1)));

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
                "reached old_term_counted",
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
        for (next, said) in [(1, 1), (2, 0)] {
            let mut node = leader(2, &[1, 2]);
            node.on_request(&mut cx(), request(1), TO_B);
            let mut cx = cx();
            let (previous, entries, commit) = (EntryId::default(), Batch::EMPTY, Index(0));
            let message = Message::AppendEntries { term: Term(3), previous, entries, commit };
            node.on_message(&mut cx, NodeId(next), message.clone());
            node.on_message(&mut cx, NodeId(next), message);
            let done = cx.effects().iter().filter(|effect| **effect == "=> c1#1 done").count();
            assert_eq!(done, said, "n{next} leads");
        }
    }

    #[test]
    fn the_successor_starts_an_election_at_once_and_names_the_transfer() {
        let mut node = in_term(2, node(&[1, 2]));
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(2), Message::TimeoutNow { term: Term(1) });
        assert!(cx.effects().is_empty(), "the order of an earlier leader");
        node.on_message(&mut cx, NodeId(2), Message::TimeoutNow { term: Term(2) });
        let asks = "-> * RequestVote(term 3, last 2/2, leadership transfer)";
        assert_eq!(cx.effects().last().expect("it asks"), &asks);
    }

    #[test]
    fn a_transfer_to_the_leader_itself_is_done_at_once() {
        let mut node: Raft<Kv> = leader(2, &[1, 2]);
        let mut cx = cx();
        node.on_request(&mut cx, request(1), Request::Order(Order::Transfer(NodeId(0))));
        assert_eq!(cx.effects(), ["=> c1#1 done"]);
    }
}
