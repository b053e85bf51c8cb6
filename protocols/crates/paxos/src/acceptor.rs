//! The acceptor role (Paxos Made Simple §2.2). An acceptor answers `Prepare` messages with promises, and accepts a
//! proposal unless it has promised a higher ballot.

use std::cmp::Ordering;

use sim_protocol_parts::prelude::*;

use super::{Ballot, Message, Paxos, Proposal, Record};

impl Paxos {
    /// Handles a `Prepare` message (phase 1b). The acceptor replies with a promise, or refuses if it has already
    /// promised a higher ballot.
    pub(super) fn on_prepare(&mut self, cx: &mut Context<Self>, from: NodeId, ballot: Ballot) {
        match self.promised {
            Some(promised) if promised > ballot => {
                self.send(cx, from, Message::Refused { promised });
            }
            // Ignore a duplicate `Prepare`, because the original has already been answered.
            _ if self.is_promised(ballot) => {}
            _ => {
                if self.promised.is_some_and(|promised| promised.round == ballot.round) {
                    cx.reached("same_round");
                }
                self.promised = Some(ballot);
                self.persist(cx, Record::Promised(ballot));
                let accepted = self.accepted;
                self.send(cx, from, Message::Promise { ballot, accepted });
            }
        }
    }

    /// Handles an `Accept` message (phase 2b). The acceptor accepts the proposal unless it has promised a higher
    /// ballot.
    pub(super) fn on_accept(&mut self, cx: &mut Context<Self>, from: NodeId, proposal: Proposal) {
        match self.promised.cmp(&Some(proposal.ballot)) {
            Ordering::Greater => cx.reached("accept_refused"),
            Ordering::Equal => {}
            Ordering::Less => cx.reached("accepted_unpromised"),
        }
        if let Some(promised) = self.conflicting_promise(proposal.ballot) {
            return self.send(cx, from, Message::Refused { promised });
        }
        if !self.accept(proposal) {
            return;
        }
        self.persist(cx, Record::Accepted(proposal));
        let mut recipients = self.roles.learners.clone();
        recipients.insert(from);
        self.multicast(cx, recipients, Message::Accepted { proposal });
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{ballot, node, proposal};
    use super::*;

    fn prepare(round: u32, proposer: u32) -> Message {
        Message::Prepare { ballot: ballot(round, proposer) }
    }

    fn accept(round: u32, proposer: u32, value: u32) -> Message {
        Message::Accept { proposal: proposal(round, proposer, value) }
    }

    #[test]
    fn a_promise_is_durable_before_it_is_given_and_tells_what_was_accepted() {
        let mut node = node(None);
        let promises = ["write Promised(1/n1)", "flush", "-> n1 Promise(ballot 1/n1)"];
        assert_eq!(node.deliver_message(1, prepare(1, 1)), promises);
        let accepts = node.deliver_message(1, accept(1, 1, 7));
        assert_eq!(accepts[..2], ["write Accepted(ballot 1/n1: 7)", "flush"]);
        assert_eq!(accepts[2], "-> {n1, n2} Accepted(ballot 1/n1: 7)");
        let promises = node.deliver_message(2, prepare(2, 2));
        assert_eq!(promises[2], "-> n2 Promise(ballot 2/n2, accepted 7 in 1/n1)");
    }

    #[test]
    fn a_refusal_names_the_promised_ballot() {
        let mut node = node(None);
        node.deliver_message(2, prepare(1, 2));
        assert_eq!(node.deliver_message(1, prepare(1, 1)), ["-> n1 Refused(promised 1/n2)"]);
        let refuses = ["reached accept_refused", "-> n1 Refused(promised 1/n2)"];
        assert_eq!(node.deliver_message(1, accept(1, 1, 7)), refuses);
        assert!(node.deliver_message(2, prepare(1, 2)).is_empty(), "a duplicate");
    }

    #[test]
    fn to_accept_in_a_ballot_is_to_promise_it() {
        let mut correct = node(None);
        assert_eq!(correct.deliver_message(1, accept(2, 1, 8))[0], "reached accepted_unpromised");
        assert_eq!(correct.deliver_message(2, accept(1, 2, 7))[0], "reached accept_refused");
        let mut flawed = node(Some(Flaw::AcceptDoesNotRaisePromise));
        flawed.deliver_message(1, accept(2, 1, 8));
        flawed.deliver_message(2, accept(1, 2, 7));
        assert_eq!(flawed.accepted, Some(proposal(1, 2, 7)));
    }

    #[test]
    fn a_flawed_acceptor_forgets_or_breaks_its_promise() {
        let mut forgetful = node(Some(Flaw::PromiseNotDurable));
        assert_eq!(forgetful.deliver_message(1, prepare(1, 1)), ["-> n1 Promise(ballot 1/n1)"]);
        let mut unfaithful = node(Some(Flaw::AcceptsAgainstPromise));
        unfaithful.deliver_message(1, prepare(2, 1));
        unfaithful.deliver_message(2, accept(1, 2, 7));
        assert_eq!(unfaithful.accepted, Some(proposal(1, 2, 7)));
        let mut stubborn = node(Some(Flaw::AcceptsOnlyAbovePromise));
        stubborn.deliver_message(1, prepare(1, 1));
        assert!(stubborn.deliver_message(1, accept(1, 1, 7)).is_empty());
    }
}
