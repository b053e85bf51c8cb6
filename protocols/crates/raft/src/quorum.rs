//! A leader without replies from a majority steps down (dissertation §6.2).
//!
//! In the paper it need not, because the others elect a new leader meanwhile. But nodes that hear
//! from a leader may ignore candidates (`prevote`). Then a leader that can send but not receive
//! would block the cluster for ever.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::Raft;
use super::log::Term;
use super::wire::Timer;

impl<M: Machine> Raft<M> {
    /// Starts to count the members that reply within an election timeout.
    pub(super) fn count_answers(&mut self, cx: &mut Context<Self>) {
        if self.sticks_to_leader() {
            self.answered.clear();
            self.answered.insert(self.me);
            cx.set_timer(Timer::Quorum, self.config.election_timeout);
        }
    }

    /// Notes a message of a member in this term.
    pub(super) fn note_answer(&mut self, from: NodeId, term: Term) {
        if self.is_leader() && term == self.term {
            self.answered.insert(from);
        }
    }

    /// Steps down if no majority has replied in time.
    pub(super) fn check_quorum(&mut self, cx: &mut Context<Self>) {
        if !self.is_leader() {
            return;
        }
        if self.is_heard() {
            return self.count_answers(cx);
        }
        cx.reached("lonely_leader_resigned");
        self.stop_leading(cx);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Protocol;

    use super::super::testing::{cx, leader};
    use super::super::{Index, Message};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn sticky() -> Raft<Kv> {
        let mut node = leader(2, &[1, 2]);
        node.config.pre_vote = true;
        node.count_answers(&mut cx());
        node
    }

    #[test]
    fn a_leader_with_replies_from_a_majority_continues() {
        let mut node = sticky();
        let answer = Message::Appended { term: Term(2), matched: Index(0) };
        node.on_message(&mut cx(), NodeId(2), answer);
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Quorum);
        assert_eq!(cx.effects(), ["timer Quorum in 150ms..300ms"]);
        assert!(node.is_leader());
        node.on_timer(&mut cx, Timer::Quorum);
        assert!(!node.is_leader(), "earlier replies do not count");
    }

    #[test]
    fn a_leader_without_replies_steps_down_in_its_term() {
        let mut node = sticky();
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Quorum);
        let effects = [
            "reached lonely_leader_resigned",
            "cancel Heartbeat",
            "timer Election in 150ms..300ms",
        ];
        assert_eq!(cx.effects(), effects);
        assert_eq!((node.role(), node.term), ("follower", Term(2)));
    }
}
