//! The steps of a round, in the order in which they normally occur (Ben-Or 1983, Protocol A).

use sim_protocol_parts::prelude::*;

use super::rules::receive;
use super::wire::{BinaryValue, Message, Phase};
use super::{BenOrNode, TerminationStrategy, Timer};

/// The value that each node sent in one phase, or `None` if the node abstained.
pub(super) type PhaseMessages = BTreeMap<NodeId, Option<BinaryValue>>;

impl BenOrNode {
    /// Handles a client's proposal, which is answered once the node decides. The node adopts only the first value that
    /// it receives.
    pub(super) fn on_proposal(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        value: BinaryValue,
    ) {
        if let Some(decided) = self.decided {
            return cx.reply(id, decided);
        }
        self.waiting.insert(id);
        self.proposal.get_or_insert(value);
        if self.value.is_none() {
            self.begin(cx, value);
        }
    }

    pub(super) fn begin(&mut self, cx: &mut Context<Self>, value: BinaryValue) {
        self.value = Some(value);
        self.enter_phase(cx, Phase::Report, Some(value));
        self.advance(cx);
    }

    /// Starts `phase`. The node broadcasts `value` as its report or vote, and counts its own message as received.
    pub(super) fn enter_phase(
        &mut self,
        cx: &mut Context<Self>,
        phase: Phase,
        value: Option<BinaryValue>,
    ) {
        let round = self.round;
        self.phase = phase;
        self.is_timed_out = false;
        self.received.entry((round, phase)).or_default().insert(self.me, value);
        cx.broadcast(match (phase, value) {
            (Phase::Report, Some(value)) => Message::Report { round, value },
            _ => Message::Vote { round, value },
        });
        if self.config.termination == TerminationStrategy::Timeout {
            let longer = self.config.timeout.as_nanos().saturating_mul(u64::from(round));
            cx.set_timer(Timer::Patience, Duration::from_nanos(longer));
        }
    }

    pub(super) fn on_phase_message(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        phase: (u32, Phase),
        value: Option<BinaryValue>,
    ) {
        if self.decided.is_some() {
            return;
        }
        if phase < (self.round, self.phase) {
            cx.reached("stale_message");
        }
        let Some(phase) = self.effective_phase(phase) else { return };
        let received = self.received.entry(phase).or_default();
        if !receive(received, from, value, self.nodes, self.config.flaw) {
            cx.reached("duplicate_message");
        }
        match value {
            Some(value) if self.value.is_none() => {
                cx.reached("joined_without_proposal");
                self.begin(cx, value);
            }
            _ => self.advance(cx),
        }
    }

    /// Advances from phase to phase until the node decides or has to wait for more messages.
    pub(super) fn advance(&mut self, cx: &mut Context<Self>) {
        while self.value.is_some() && self.decided.is_none() && self.has_enough_messages() {
            match self.phase {
                Phase::Report => self.vote(cx),
                Phase::Vote => self.count_votes(cx),
            }
        }
    }

    fn has_enough_messages(&self) -> bool {
        let Some(received) = self.received.get(&(self.round, self.phase)) else { return false };
        received.len() >= self.messages_needed()
            && match self.config.termination {
                TerminationStrategy::None | TerminationStrategy::Coin => true,
                TerminationStrategy::Timeout => self.is_timed_out || received.len() == self.nodes,
                TerminationStrategy::Detector => {
                    self.detector.trusted().all(|node| received.contains_key(&node))
                }
            }
    }

    pub(super) fn on_timeout(&mut self, cx: &mut Context<Self>) {
        if self.decided.is_some() {
            return;
        }
        cx.reached("timed_out");
        self.is_timed_out = true;
        self.advance(cx);
    }

    /// Votes for the value that more than half of all nodes reported, or abstains if there is none.
    fn vote(&mut self, cx: &mut Context<Self>) {
        let reports = &self.received[&(self.round, Phase::Report)];
        let winner = self.majority(reports);
        if winner.is_none() {
            cx.reached("no_majority");
        }
        self.cast_vote(cx, winner);
    }

    /// Counts the votes at the end of a round. The node decides on a value if that value has so many votes that every
    /// other node is certain to receive at least one of them. If a value has some votes but not that many, the node
    /// adopts it for the next round, because another node may have decided on it.
    fn count_votes(&mut self, cx: &mut Context<Self>) {
        let votes = &self.received[&(self.round, Phase::Vote)];
        let winner = BinaryValue::BOTH.into_iter().max_by_key(|value| count(votes, *value));
        let winner =
            winner.map(|value| (value, count(votes, value))).filter(|(_, votes)| *votes > 0);
        let next = match winner {
            Some((value, votes)) if votes >= self.votes_to_decide() => {
                return self.decide(cx, value);
            }
            Some((value, _)) => {
                cx.reached("value_adopted");
                value
            }
            None => self.guess(cx),
        };
        self.value = Some(next);
        self.round += 1;
        self.received = self.received.split_off(&(self.round, Phase::Report));
        cx.reached(if self.round == 1_000 { "thousandth_round" } else { "another_round" });
        self.enter_phase(cx, Phase::Report, Some(next));
    }

    /// Picks this node's value for the next round when it has received no votes for either value. No node can have
    /// decided in that case, so either value is safe. However, if the choice is predictable, an adversarial scheduler
    /// can use it to prevent the nodes from ever deciding.
    fn guess(&self, cx: &mut Context<Self>) -> BinaryValue {
        if self.config.termination != TerminationStrategy::Coin {
            return BinaryValue::One;
        }
        cx.reached("coin_tossed");
        self.toss(cx)
    }

    /// Decides `value`, after counting enough votes or learning of another node's decision.
    pub(super) fn decide(&mut self, cx: &mut Context<Self>, value: BinaryValue) {
        if self.decided.is_some() {
            return;
        }
        cx.reached("decided");
        self.decided = Some(value);
        self.received.clear();
        cx.broadcast(Message::Decided(value));
        for request in std::mem::take(&mut self.waiting) {
            cx.reply(request, value);
        }
    }
}

pub(super) fn count(received: &PhaseMessages, value: BinaryValue) -> usize {
    received.values().filter(|received| **received == Some(value)).count()
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::flaw::Flaw;
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    /// Returns node 0 of a five-node cluster, with the initial value 0. It waits for three messages in each phase, and
    /// needs three votes to decide.
    fn node(termination: TerminationStrategy, flaw: Option<Flaw>) -> TestNode<BenOrNode> {
        let config = Config { termination, flaw, ..Config::default() };
        let mut node = TestNode::<BenOrNode>::new(0, 5, config);
        node.call_handler(|node, cx| node.begin(cx, BinaryValue::Zero));
        node
    }

    const fn report(round: u32, value: BinaryValue) -> Message {
        Message::Report { round, value }
    }

    const fn vote(round: u32, value: Option<BinaryValue>) -> Message {
        Message::Vote { round, value }
    }

    #[test]
    fn a_run_without_faults_takes_one_round() {
        let mut node = node(TerminationStrategy::None, None);
        assert!(node.deliver_message(1, report(1, BinaryValue::Zero)).is_empty());
        assert_eq!(
            node.deliver_message(2, report(1, BinaryValue::Zero)),
            ["-> * Vote(round 1, 0)"]
        );
        assert!(node.deliver_message(1, vote(1, Some(BinaryValue::Zero))).is_empty());
        let decides = ["reached decided", "-> * Decided(0)"];
        assert_eq!(node.deliver_message(2, vote(1, Some(BinaryValue::Zero))), decides);
        assert_eq!(
            node.deliver_message(3, Message::Decided(BinaryValue::Zero)),
            [""; 0],
            "a node decides only once"
        );
    }

    #[test]
    fn one_vote_is_adopted_and_does_not_decide() {
        let mut node = node(TerminationStrategy::None, None);
        node.deliver_message(1, report(1, BinaryValue::One));
        let neither = ["reached no_majority", "-> * Vote(round 1, neither)"];
        assert_eq!(node.deliver_message(2, report(1, BinaryValue::One)), neither);
        node.deliver_message(1, vote(1, None));
        let next = ["reached value_adopted", "reached another_round", "-> * Report(round 2, 1)"];
        assert_eq!(node.deliver_message(2, vote(1, Some(BinaryValue::One))), next);
    }

    #[test]
    fn a_message_for_a_later_phase_is_buffered() {
        let mut node = node(TerminationStrategy::None, None);
        for from in [1, 2] {
            assert!(node.deliver_message(from, vote(1, Some(BinaryValue::Zero))).is_empty());
        }
        node.deliver_message(1, report(1, BinaryValue::Zero));
        let both = ["-> * Vote(round 1, 0)", "reached decided", "-> * Decided(0)"];
        assert_eq!(node.deliver_message(3, report(1, BinaryValue::Zero)), both);
    }

    #[test]
    fn with_a_timeout_a_node_waits_for_all_peers_but_not_forever() {
        let mut node = node(TerminationStrategy::Timeout, None);
        for from in [1, 2, 3] {
            assert!(node.deliver_message(from, report(1, BinaryValue::Zero)).is_empty());
        }
        let votes = node.fire_timer(Timer::Patience);
        assert_eq!(votes[1], "-> * Vote(round 1, 0)");
        assert_eq!(votes[2], "timer Patience in 50ms", "the timer restarts in each phase");
    }

    #[test]
    fn with_a_detector_it_waits_for_all_nodes_that_are_not_suspected() {
        let mut node = node(TerminationStrategy::Detector, None);
        for from in [1, 2] {
            assert!(node.deliver_message(from, report(1, BinaryValue::Zero)).is_empty());
        }
        node.fire_timer(Timer::Silence(NodeId(3)));
        assert_eq!(node.fire_timer(Timer::Silence(NodeId(4))), ["-> * Vote(round 1, 0)"]);
        let trusts_again = ["reached wrongly_suspected", "timer Silence(n3) in 100ms"];
        assert_eq!(node.deliver_message(3, Message::Alive), trusts_again, "with a longer timeout");
    }

    #[test]
    fn flawed_nodes_decide_too_early_or_wait_too_long() {
        let mut flawed = node(TerminationStrategy::None, Some(Flaw::DecidesInFirstPhase));
        flawed.deliver_message(1, report(1, BinaryValue::Zero));
        assert_eq!(flawed.deliver_message(2, report(1, BinaryValue::Zero))[0], "reached decided");
        let mut flawed = node(TerminationStrategy::None, Some(Flaw::MajorityOfRespondersOnly));
        flawed.deliver_message(1, report(1, BinaryValue::One));
        assert_eq!(
            flawed.deliver_message(2, report(1, BinaryValue::One)),
            ["-> * Vote(round 1, 1)"]
        );
        let mut flawed = node(TerminationStrategy::None, Some(Flaw::DuplicatesCounted));
        flawed.deliver_message(1, report(1, BinaryValue::Zero));
        assert_eq!(
            flawed.deliver_message(1, report(1, BinaryValue::Zero))[1],
            "-> * Vote(round 1, 0)"
        );
        let mut flawed = node(TerminationStrategy::None, Some(Flaw::WaitsForAll));
        for from in [1, 2, 3] {
            assert!(flawed.deliver_message(from, report(1, BinaryValue::Zero)).is_empty());
        }
    }
}
