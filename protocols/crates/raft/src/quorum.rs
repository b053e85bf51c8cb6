//! Makes a leader step down when it stops hearing from a majority (dissertation §6.2).
//!
//! Basic Raft does not need this, because the other nodes simply elect a new leader. With `prevote`, however, nodes
//! ignore candidates while they hear from a leader, so a leader that can send but not receive would block the cluster
//! forever.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Raft;
use super::log::Term;
use super::wire::Timer;

impl<M: StateMachine> Raft<M> {
    /// Starts counting the members that reply within the next election timeout.
    pub(super) fn start_quorum_check(&mut self, cx: &mut Context<Self>) {
        if self.sticks_to_leader() {
            self.answered.clear();
            self.answered.insert(self.me);
            cx.set_timer(Timer::Quorum, self.config.election_timeout);
        }
    }

    /// Records that `from` is reachable, if its message belongs to the current term.
    pub(super) fn note_answer(&mut self, from: NodeId, term: Term) {
        if self.is_leader() && term == self.term {
            self.answered.insert(from);
        }
    }

    /// Steps down as leader unless it has heard from a majority of the voters, counting itself, since the previous
    /// check.
    pub(super) fn check_quorum(&mut self, cx: &mut Context<Self>) {
        if !self.is_leader() {
            return;
        }
        if self.has_quorum_contact() {
            return self.start_quorum_check(cx);
        }
        cx.reached("check_quorum_failed");
        self.stop_leading(cx);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;

    use super::super::testing::{cx, leader};
    use super::super::{Index, Message};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn sticky() -> Raft<Kv> {
        let mut node = leader(2, &[1, 2]);
        node.config.pre_vote = true;
        node.start_quorum_check(&mut cx());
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
        let effects =
            ["reached check_quorum_failed", "cancel Heartbeat", "timer Election in 150ms..300ms"];
        assert_eq!(cx.effects(), effects);
        assert_eq!((node.role(), node.term), ("follower", Term(2)));
    }
}
