//! The proposer role. A proposer keeps starting new ballots until it learns which value was chosen (Paxos Made Simple
//! §2.2).

use sim_protocol_parts::prelude::*;

use super::rules::{count, matches_ballot, may_be_chosen};
use super::{Ballot, Message, Paxos, Proposal, Record, Timer, Value};

/// The proposer's state for its current ballot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct BallotAttempt {
    pub(super) ballot: Ballot,
    /// The acceptors that have sent a promise for this ballot. Once a majority has done so, further promises are
    /// ignored.
    pub(super) promises: NodeSet,
    /// Of the accepted proposals reported in the promises so far, the proposal with the highest ballot.
    pub(super) highest: Option<Proposal>,
}

impl Paxos {
    /// Handles a client's request to propose `value`. If a value has already been chosen, replies with that value
    /// immediately.
    pub(super) fn serve(&mut self, cx: &mut Context<Self>, id: RequestId, value: Value) {
        if let Some(chosen) = self.chosen {
            return cx.reply(id, chosen);
        }
        if !self.waiting.contains(&(id, value)) {
            self.waiting.push((id, value));
        }
        if self.attempt.is_none() {
            self.begin(cx);
        }
    }

    /// Starts a ballot that is higher than any this node has seen.
    pub(super) fn begin(&mut self, cx: &mut Context<Self>) {
        let known = self.preempted_by.max(self.promised).map_or(0, |ballot| ballot.round);
        let round = self.last_round_used.max(known) + 1;
        if self.config.max_round.is_some_and(|last| round > last) {
            return;
        }
        self.last_round_used = round;
        self.persist(cx, Record::Tried(round));
        let ballot = self.ballot(round);
        self.attempt = Some(BallotAttempt { ballot, promises: NodeSet::new(), highest: None });
        cx.set_timer(Timer::Retry, self.config.timeout);
        self.multicast(cx, self.roles.acceptors.clone(), Message::Prepare { ballot });
    }

    /// Handles an acceptor's promise. Counts it towards the majority, and takes note of any proposal that the acceptor
    /// has already accepted.
    pub(super) fn on_promise(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        ballot: Ballot,
        accepted: Option<Proposal>,
    ) {
        let (majority, acceptors) = (self.majority(), self.roles.acceptors.len());
        let Some(attempt) =
            self.attempt.as_mut().filter(|attempt| attempt.promises.len() < majority)
        else {
            return;
        };
        if ballot != attempt.ballot {
            cx.reached("stale_promise");
        }
        if !matches_ballot(attempt.ballot, ballot, self.config.flaw) {
            return;
        }
        if !count(&mut attempt.promises, from, &self.roles.acceptors, self.config.flaw) {
            cx.reached("duplicate_promise");
        }
        if let (Some(known), Some(accepted)) = (attempt.highest, accepted)
            && known.value != accepted.value
        {
            cx.reached("two_values_accepted");
        }
        let both = attempt.highest.into_iter().chain(accepted);
        attempt.highest = both.reduce(|one, other| may_be_chosen(one, other, self.config.flaw));
        if 2 * attempt.promises.len() == acceptors {
            cx.reached("half_of_promises_received");
        }
        if attempt.promises.len() >= majority {
            self.propose(cx);
        }
    }

    /// Runs phase 2a. If the promises reported any accepted proposals, proposes the value with the highest ballot,
    /// because that value may already have been chosen. Otherwise, proposes a client's value.
    fn propose(&mut self, cx: &mut Context<Self>) {
        let Some(&BallotAttempt { ballot, highest, .. }) = self.attempt.as_ref() else { return };
        let own = self.waiting.first().map(|&(_, value)| value);
        if let Some(highest) = highest
            && Some(highest.value) != own
        {
            cx.reached("adopted");
        }
        if highest.is_none() && own.is_none() {
            cx.reached("nothing_to_propose");
        }
        let Some(value) = self.value(highest.map(|proposal| proposal.value), own) else {
            self.attempt = None;
            return cx.cancel_timer(Timer::Retry);
        };
        let proposal = Proposal { ballot, value };
        self.multicast(cx, self.roles.acceptors.clone(), Message::Accept { proposal });
    }

    /// Handles a rejection from an acceptor that has promised a higher ballot. The current ballot may now fail, so the
    /// proposer backs off before trying again.
    pub(super) fn on_refused(&mut self, cx: &mut Context<Self>, promised: Ballot) {
        if self.attempt.as_ref().is_none_or(|attempt| promised <= attempt.ballot)
            || self.preempted_by >= Some(promised)
        {
            return;
        }
        self.preempted_by = Some(promised);
        cx.reached("proposer_preempted");
        self.back_off(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::super::Request;
    use super::super::flaw::Flaw;
    use super::super::testing::{ballot, node, proposal};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    /// Returns node 0 after a client has asked it to propose the value 7. The node has started its first ballot, and
    /// has promised that ballot in its role as an acceptor.
    fn proposing(flaw: Option<Flaw>) -> TestNode<Paxos> {
        let mut node = node(flaw);
        node.deliver_request(1, Request(Value(7)));
        node
    }

    fn promise(round: u32, accepted: Option<Proposal>) -> Message {
        Message::Promise { ballot: ballot(round, 0), accepted }
    }

    /// Returns the proposal in the first `Accept` message among `effects`.
    fn proposes(effects: &[String]) -> Option<&str> {
        effects.iter().find_map(|effect| effect.strip_prefix("-> {n1, n2} Accept"))
    }

    #[test]
    fn a_ballot_is_durable_before_it_is_sent() {
        let begins = node(None).deliver_request(1, Request(Value(7)));
        let first = ["write Tried(1)", "flush", "timer Retry in 200ms..400ms"];
        assert_eq!(begins[..3], first);
        assert_eq!(begins[3], "-> {n1, n2} Prepare(ballot 1/n0)");
        assert_eq!(begins[4], "write Promised(1/n0)");
    }

    #[test]
    fn a_majority_of_promises_lets_a_proposer_propose_its_own_value_once() {
        let mut node = proposing(None);
        assert_eq!(proposes(&node.deliver_message(1, promise(1, None))), Some("(ballot 1/n0: 7)"));
        assert!(node.deliver_message(2, promise(1, None)).is_empty());
    }

    #[test]
    fn the_value_accepted_in_the_highest_ballot_is_adopted() {
        let adopts = |flaw| {
            let mut node = proposing(flaw);
            node.attempt.as_mut().expect("a ballot is in progress").highest =
                Some(proposal(1, 1, 8));
            let effects = node.deliver_message(1, promise(1, Some(proposal(2, 2, 9))));
            proposes(&effects).map(str::to_owned)
        };
        assert_eq!(adopts(None).as_deref(), Some("(ballot 1/n0: 9)"));
        assert_eq!(adopts(Some(Flaw::AdoptsLowestBallot)).as_deref(), Some("(ballot 1/n0: 8)"));
        assert_eq!(adopts(Some(Flaw::IgnoresAccepted)).as_deref(), Some("(ballot 1/n0: 7)"));
    }

    #[test]
    fn duplicated_and_stale_promises_do_not_count() {
        let counts = |flaw, from, round| {
            let mut node = proposing(flaw);
            proposes(&node.deliver_message(from, promise(round, None))).is_some()
        };
        assert!(!counts(None, 0, 1), "a duplicate of its own promise");
        assert!(counts(Some(Flaw::DuplicatePromisesCounted), 0, 1));
        assert!(!counts(None, 1, 0));
        assert!(counts(Some(Flaw::StalePromisesCounted), 1, 0));
    }

    #[test]
    fn a_proposer_that_is_outbid_backs_off_and_begins_a_higher_ballot() {
        let refused = || Message::Refused { promised: ballot(5, 1) };
        let mut node = proposing(None);
        let waits = ["reached proposer_preempted", "timer Retry in 10ms..200ms"];
        assert_eq!(node.deliver_message(1, refused()), waits);
        assert!(node.deliver_message(2, refused()).is_empty(), "a refusal by the same ballot");
        assert_eq!(node.fire_timer(Timer::Retry)[0], "write Tried(6)");
        let mut flawed = proposing(Some(Flaw::NoBackOff));
        assert_eq!(flawed.deliver_message(1, refused())[1], "write Tried(6)");
    }

    #[test]
    fn a_proposer_without_a_value_proposes_none() {
        let asked = |flaw| {
            let mut node = node(flaw);
            node.deliver_message(1, Message::Ask);
            node.deliver_message(1, promise(1, None))
        };
        assert_eq!(asked(None), ["reached nothing_to_propose", "cancel Retry"]);
        let nothing = asked(Some(Flaw::ProposesDefaultValue));
        assert_eq!(proposes(&nothing), Some("(ballot 1/n0: 0)"));
    }
}
