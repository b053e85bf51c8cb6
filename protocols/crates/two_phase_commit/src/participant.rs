//! A participant, which votes and then follows the coordinator's decision.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, Outcome, Record, Timer};
use super::{COORDINATOR, Config, TwoPhaseCommitNode};

/// A node that votes on transactions and follows the coordinator's decisions.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Participant {
    pub(super) config: Config,
    /// The transactions for which this participant has voted yes but has not yet received the decision. The participant
    /// must remain able to either commit or abort them.
    pub(super) in_doubt: BTreeSet<RequestId>,
    /// The outcomes of finished transactions.
    pub(super) settled: BTreeMap<RequestId, Outcome>,
}

impl Participant {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, in_doubt: BTreeSet::new(), settled: BTreeMap::new() }
    }

    /// Returns the transactions for which this participant has voted yes but has not yet received the decision.
    #[must_use]
    pub const fn in_doubt(&self) -> &BTreeSet<RequestId> {
        &self.in_doubt
    }

    /// Returns whether this participant has any record of transaction `id`.
    pub(super) fn knows(&self, id: RequestId) -> bool {
        self.in_doubt.contains(&id) || self.settled.contains_key(&id)
    }

    /// Votes on a transaction. A participant never changes its vote.
    pub(super) fn on_prepare(&mut self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        match self.settled.get(&id) {
            // The transaction has already finished, so this request is a delayed duplicate. If the transaction
            // committed, no reply is needed, because the coordinator must have received our yes vote.
            Some(outcome) => {
                cx.reached("duplicate_request");
                if *outcome == Outcome::Aborted {
                    cx.send(COORDINATOR, Message::Vote { id, yes: false });
                }
                return;
            }
            None if self.in_doubt.contains(&id) => {}
            None if cx.chance(self.config.abort_chance) => {
                self.settle(cx, id, Outcome::Aborted);
                cx.flush();
                return cx.send(COORDINATOR, Message::Vote { id, yes: false });
            }
            None => {
                self.in_doubt.insert(id);
                self.log_vote(cx, id);
            }
        }
        self.vote_yes(cx, id);
    }

    /// Votes yes and sets a timer. If no decision arrives before the timer fires, the participant asks for the decision
    /// by resending its vote.
    pub(super) fn vote_yes(&self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        cx.send(COORDINATOR, Message::Vote { id, yes: true });
        cx.set_timer(Timer::Doubt(id), self.config.retry);
    }

    /// Handles a timeout while waiting for the decision.
    pub(super) fn on_decision_timeout(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        id: RequestId,
    ) {
        cx.reached("blocked_in_doubt");
        self.wait(cx, id);
    }

    /// Applies the coordinator's decision, and acknowledges it if it is a commit.
    pub(super) fn on_decision(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        id: RequestId,
        outcome: Outcome,
    ) {
        if !self.settled.contains_key(&id) {
            cx.cancel_timer(Timer::Doubt(id));
            self.settle(cx, id, outcome);
            // Only a commit has to be flushed. If a crash loses the record of an abort, the participant asks the
            // coordinator again and receives the same decision.
            if outcome == Outcome::Committed {
                cx.flush();
            }
        }
        if outcome == Outcome::Committed {
            cx.send(COORDINATOR, Message::Acknowledge(id));
        }
    }

    pub(super) fn settle(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        id: RequestId,
        outcome: Outcome,
    ) {
        cx.write(Record::Settled { id, outcome });
        self.remember(id, outcome);
    }

    pub(super) fn restore(&mut self, record: &Record) {
        match *record {
            Record::Prepared(id) => drop(self.in_doubt.insert(id)),
            Record::Settled { id, outcome } => self.remember(id, outcome),
            Record::Decided { .. } | Record::Ended(_) => {}
        }
    }

    /// Called after a restart. Asks the coordinator for the outcome of every transaction that is still in doubt.
    pub(super) fn resume(&self, cx: &mut Context<TwoPhaseCommitNode>) {
        for &id in &self.in_doubt {
            cx.reached("restarted_in_doubt");
            self.vote_yes(cx, id);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;
    use sim_core::chance::Probability;

    use super::super::flaw::Flaw;
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const ID: RequestId = request(1);

    fn participant(flaw: Option<Flaw>) -> TestNode<TwoPhaseCommitNode> {
        let config =
            Config { abort_chance: Probability::from_percent(10), flaw, ..Config::default() };
        TestNode::new(1, 3, config)
    }

    const ASKS: [&str; 2] = ["-> n0 Vote(c1#1, yes)", "timer Doubt(c1#1) in 200ms"];

    #[test]
    fn it_logs_its_yes_vote_and_then_follows_the_decision() {
        let mut node = participant(None);
        let votes = node.deliver_message(0, Message::Prepare(ID));
        assert_eq!(votes, [["write Prepared(c1#1)", "flush"], ASKS].concat());
        let commit = Message::Decision { id: ID, outcome: Outcome::Committed };
        assert_eq!(
            node.deliver_message(0, commit.clone()),
            [
                "cancel Doubt(c1#1)",
                "write Settled(c1#1, committed)",
                "flush",
                "-> n0 Acknowledge(c1#1)",
            ]
        );
        assert_eq!(
            node.deliver_message(0, commit),
            ["-> n0 Acknowledge(c1#1)"],
            "the first was lost"
        );
        assert_eq!(node.deliver_message(0, Message::Prepare(ID)), ["reached duplicate_request"]);
    }

    #[test]
    fn a_no_is_final() {
        let mut node = participant(None);
        let refuses = node.call_handler(|node, cx| {
            cx.script(vec![1]);
            node.on_message(cx, COORDINATOR, Message::Prepare(ID));
        });
        let no = "-> n0 Vote(c1#1, no)";
        assert_eq!(refuses, ["write Settled(c1#1, aborted)", "flush", no]);
        assert_eq!(
            node.deliver_message(0, Message::Prepare(ID)),
            ["reached duplicate_request", no]
        );
    }

    #[test]
    fn a_participant_in_doubt_can_only_ask_even_after_a_crash() {
        let mut node = participant(None);
        node.deliver_message(0, Message::Prepare(ID));
        let asks = node.fire_timer(Timer::Doubt(ID));
        assert_eq!(asks, [&["reached blocked_in_doubt"], &ASKS[..]].concat());
        let asks = participant(None).restart_from([Record::Prepared(ID)]);
        assert_eq!(asks, [&["reached restarted_in_doubt"], &ASKS[..]].concat());
    }

    #[test]
    fn a_flawed_participant_decides_alone() {
        for (flaw, outcome) in
            [(Flaw::AbortsWhenBlocked, "aborted"), (Flaw::CommitsWhenBlocked, "committed")]
        {
            let mut node = participant(Some(flaw));
            node.deliver_message(0, Message::Prepare(ID));
            let decides = node.fire_timer(Timer::Doubt(ID));
            assert_eq!(decides[1], format!("write Settled(c1#1, {outcome})"));
        }
    }
}
