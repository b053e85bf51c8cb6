//! The learner role, which detects when a value has been chosen. A value is chosen once a majority of the acceptors has
//! accepted it in the same ballot (Paxos Made Simple §2.3).

use sim_protocol_parts::prelude::*;

use super::{Message, Paxos, Proposal, Timer, Value};

/// The latest proposal that is known to have been accepted, and the acceptors that accepted it. Earlier proposals do
/// not need to be tracked, because if an earlier proposal was chosen, every later proposal has the same value.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct AcceptanceTally {
    pub(super) latest: Proposal,
    pub(super) by: NodeSet,
}

impl Paxos {
    /// Records that `from` has accepted `proposal`, and learns the value once a majority has done so.
    pub(super) fn on_accepted(&mut self, cx: &mut Context<Self>, from: NodeId, proposal: Proposal) {
        let majority = self.majority();
        if self.chosen.is_some() {
            return;
        }
        let new = || AcceptanceTally { latest: proposal, by: NodeSet::new() };
        let tally = self.tally.get_or_insert_with(new);
        if tally.latest < proposal {
            *tally = new();
        }
        if tally.latest == proposal {
            tally.by.insert(from);
            if tally.by.len() >= majority {
                self.learn(cx, proposal.value);
            }
        }
    }

    /// Records the chosen value and replies to all waiting clients.
    pub(super) fn learn(&mut self, cx: &mut Context<Self>, value: Value) {
        if self.chosen.is_some() {
            return;
        }
        self.chosen = Some(value);
        self.tally = None;
        cx.reached("learned");
        cx.cancel_timer(Timer::Ask);
        if self.attempt.take().is_some() {
            cx.cancel_timer(Timer::Retry);
        }
        for (request, asked) in std::mem::take(&mut self.waiting) {
            if asked != value {
                cx.reached("other_value_returned");
            }
            self.answer(cx, request, asked, value);
        }
    }

    /// Asks the proposers for the chosen value. The query is sent to all of them, because many may be down.
    pub(super) fn ask(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Ask, self.config.learner_timeout);
        self.multicast(cx, self.roles.proposers.clone(), Message::Ask);
    }

    /// Answers a learner's query. A proposer that does not know the chosen value starts a ballot to discover it.
    pub(super) fn on_ask(&mut self, cx: &mut Context<Self>, from: NodeId) {
        match self.chosen {
            Some(value) => self.send(cx, from, Message::Chosen { value }),
            None if self.attempt.is_none() => self.begin(cx),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Request;
    use super::super::flaw::Flaw;
    use super::super::testing::{node, proposal};
    use super::*;

    fn accepted(round: u32, proposer: u32, value: u32) -> Message {
        Message::Accepted { proposal: proposal(round, proposer, value) }
    }

    #[test]
    fn a_value_is_chosen_when_a_majority_accepted_it_in_one_ballot() {
        let mut node = node(None);
        assert!(node.deliver_message(0, accepted(1, 0, 7)).is_empty());
        assert!(node.deliver_message(0, accepted(1, 0, 7)).is_empty(), "a duplicate");
        assert!(node.deliver_message(1, accepted(2, 1, 8)).is_empty(), "another ballot");
        assert!(
            node.deliver_message(2, accepted(1, 0, 7)).is_empty(),
            "the count of ballot 1 was dropped"
        );
        assert_eq!(node.deliver_message(2, accepted(2, 1, 8)), ["reached learned", "cancel Ask"]);
        assert_eq!(node.chosen, Some(Value(8)));
    }

    #[test]
    fn every_client_receives_the_chosen_value() {
        let reply_with = |flaw| {
            let mut node = node(flaw);
            node.deliver_request(1, Request(Value(7)));
            let effects = node.deliver_message(1, Message::Chosen { value: Value(8) });
            effects.last().cloned()
        };
        assert_eq!(reply_with(None).as_deref(), Some("=> c1#1 8"));
        assert_eq!(reply_with(Some(Flaw::ReturnsUnchosenValue)).as_deref(), Some("=> c1#1 7"));
    }

    #[test]
    fn a_learner_asks_until_it_knows_the_chosen_value() {
        let mut node = node(None);
        assert_eq!(node.fire_timer(Timer::Ask)[..2], ["timer Ask in 500ms..1s", "-> {n1, n2} Ask"]);
        assert!(node.attempt.is_some(), "it begins a ballot to find the value out");
        node.deliver_message(1, Message::Chosen { value: Value(8) });
        assert_eq!(node.deliver_message(2, Message::Ask), ["-> n2 Chosen(8)"]);
    }
}
