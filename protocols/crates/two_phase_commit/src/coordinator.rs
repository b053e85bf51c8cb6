//! The coordinator, which collects votes and decides each transaction.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::wire::{Message, Outcome, Record, Request, Timer};
use super::{Config, TwoPhaseCommitNode};

/// The node that collects votes and decides each transaction.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coordinator {
    pub(super) config: Config,
    /// The transactions that are still undecided, or whose commit some participant has not yet acknowledged. A
    /// transaction that is not listed here has either been aborted, or been committed by every participant.
    pub(super) transactions: SortedMap<RequestId, TransactionPhase>,
    /// The last reply to each client, for answering retries.
    pub(super) answers: Sessions<Outcome>,
}

/// The phase of a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum TransactionPhase {
    /// Votes are being collected. This phase is not logged.
    Voting { participants: NodeSet, yes: NodeSet },
    /// The transaction is committed, and these participants have not acknowledged it.
    Committed { unacknowledged: NodeSet },
}

impl Coordinator {
    pub(super) fn new(config: Config) -> Self {
        Self { config, transactions: SortedMap::new(), answers: Sessions::default() }
    }

    /// Starts the first phase of the transaction that a client has requested.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        id: RequestId,
        Request(participants): Request,
    ) {
        if self.transactions.contains_key(&id) || self.answers.is_past(id) {
            return self.answer_again(cx, id);
        }
        cx.multicast(participants.clone(), Message::Prepare(id));
        cx.set_timer(Timer::Votes(id), self.config.vote_timeout);
        self.transactions
            .insert(id, TransactionPhase::Voting { participants, yes: NodeSet::new() });
    }

    fn answer_again(&self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        if let Some(&outcome) = self.answers.output(id) {
            cx.reached("duplicate_request_answered");
            cx.reply(id, outcome);
        }
    }

    /// Handles a participant's vote. A participant also resends its yes vote as a way to ask for the decision.
    pub(super) fn on_vote(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        from: NodeId,
        id: RequestId,
        yes: bool,
    ) {
        match self.transactions.get_mut(&id) {
            Some(TransactionPhase::Voting { .. }) if !yes => self.decide(cx, id, Outcome::Aborted),
            Some(TransactionPhase::Voting { participants, yes: agreed }) => {
                agreed.insert(from);
                if agreed.overlap(participants) == participants.len() {
                    self.decide(cx, id, Outcome::Committed);
                }
            }
            Some(TransactionPhase::Committed { .. }) => {
                cx.send(from, Message::Decision { id, outcome: Outcome::Committed });
            }
            None if yes => self.presume_abort(cx, from, id),
            None => {}
        }
    }

    /// Decides a transaction whose votes did not all arrive in time.
    pub(super) fn on_vote_timeout(&mut self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        cx.reached("vote_missing");
        self.decide(cx, id, self.outcome_without_vote());
    }

    /// Makes the decision final by writing it to the log, and then begins the second phase.
    fn decide(&mut self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId, outcome: Outcome) {
        let Some(TransactionPhase::Voting { participants, .. }) = self.transactions.remove(&id)
        else {
            return;
        };
        cx.cancel_timer(Timer::Votes(id));
        self.log_decision(cx, id, outcome, participants.clone());
        cx.reply(id, outcome);
        cx.multicast(participants.clone(), Message::Decision { id, outcome });
        if self.remembers(outcome) {
            cx.set_timer(Timer::Acknowledgements(id), self.config.retry);
            self.transactions
                .insert(id, TransactionPhase::Committed { unacknowledged: participants });
        }
    }

    fn log_decision(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        id: RequestId,
        outcome: Outcome,
        participants: NodeSet,
    ) {
        self.answers.remember(id, outcome);
        self.log(cx, outcome, Record::Decided { id, outcome, participants });
    }

    /// Handles a query about a transaction that the coordinator has no record of. Replies that the transaction was
    /// aborted, and ensures that it can never commit later.
    fn presume_abort(&mut self, cx: &mut Context<TwoPhaseCommitNode>, from: NodeId, id: RequestId) {
        cx.reached("abort_presumed");
        let outcome = Outcome::Aborted;
        if !self.answers.is_past(id) {
            self.log_decision(cx, id, outcome, NodeSet::new());
        }
        cx.send(from, Message::Decision { id, outcome });
    }

    /// Handles a participant's acknowledgement of a commit. Once all have acknowledged, the transaction can be
    /// forgotten.
    pub(super) fn on_acknowledge(
        &mut self,
        cx: &mut Context<TwoPhaseCommitNode>,
        from: NodeId,
        id: RequestId,
    ) {
        let Some(TransactionPhase::Committed { unacknowledged }) = self.transactions.get_mut(&id)
        else {
            return;
        };
        unacknowledged.remove(from);
        if unacknowledged.is_empty() {
            self.transactions.remove(&id);
            cx.cancel_timer(Timer::Acknowledgements(id));
            cx.write(Record::Ended(id));
        }
    }

    /// Resends a commit to the participants that have not acknowledged it.
    pub(super) fn resend_commit(&self, cx: &mut Context<TwoPhaseCommitNode>, id: RequestId) {
        let Some(TransactionPhase::Committed { unacknowledged }) = self.transactions.get(&id)
        else {
            return;
        };
        cx.multicast(unacknowledged.clone(), Message::Decision { id, outcome: Outcome::Committed });
        cx.set_timer(Timer::Acknowledgements(id), self.config.retry);
    }

    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Decided { id, outcome, participants } => {
                self.answers.remember(id, outcome);
                if outcome == Outcome::Committed {
                    self.transactions
                        .insert(id, TransactionPhase::Committed { unacknowledged: participants });
                }
            }
            Record::Ended(id) => drop(self.transactions.remove(&id)),
            Record::Prepared(_) | Record::Settled { .. } => {}
        }
    }

    /// Resends unacknowledged commit decisions after a restart. Transactions that were undecided before the restart are
    /// forgotten.
    pub(super) fn resume(&self, cx: &mut Context<TwoPhaseCommitNode>) {
        for &id in self.transactions.keys() {
            cx.reached("commit_resumed");
            self.resend_commit(cx, id);
        }
    }
}

#[cfg(test)]
mod tests {

    use super::super::COORDINATOR;
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const ID: RequestId = request(1);

    fn coordinator() -> TestNode<TwoPhaseCommitNode> {
        TestNode::new(COORDINATOR.0, 3, Config::default())
    }

    fn both() -> NodeSet {
        [NodeId(1), NodeId(2)].into_iter().collect()
    }

    fn send_request(node: &mut TestNode<TwoPhaseCommitNode>) -> Vec<String> {
        node.deliver_request(1, Request(both()))
    }

    const fn vote(yes: bool) -> Message {
        Message::Vote { id: ID, yes }
    }

    #[test]
    fn a_commit_is_remembered_until_all_acknowledge_it() {
        let mut node = coordinator();
        assert_eq!(
            send_request(&mut node),
            ["-> {n1, n2} Prepare(c1#1)", "timer Votes(c1#1) in 200ms"]
        );
        assert!(node.deliver_message(1, vote(true)).is_empty());
        assert!(node.deliver_message(1, vote(true)).is_empty(), "a duplicate counts once");
        assert_eq!(
            node.deliver_message(2, vote(true)),
            [
                "cancel Votes(c1#1)",
                "write Decided(c1#1, committed)",
                "flush",
                "=> c1#1 committed",
                "-> {n1, n2} Decision(c1#1, committed)",
                "timer Acknowledgements(c1#1) in 200ms",
            ]
        );
        let mut knows = |from| node.deliver_message(from, Message::Acknowledge(ID));
        assert!(knows(1).is_empty());
        assert_eq!(knows(2), ["cancel Acknowledgements(c1#1)", "write Ended(c1#1)"]);
    }

    #[test]
    fn one_no_or_silence_aborts() {
        let mut node = coordinator();
        send_request(&mut node);
        let aborts = node.deliver_message(2, vote(false));
        assert_eq!(aborts[1..4], ["write Decided(c1#1, aborted)", "flush", "=> c1#1 aborted"]);
        assert_eq!(aborts.len(), 5, "an abort needs no acknowledgement");
        let again = send_request(&mut node);
        assert_eq!(again, ["reached duplicate_request_answered", "=> c1#1 aborted"]);
        let mut node = coordinator();
        send_request(&mut node);
        node.deliver_message(1, vote(true));
        let aborts = node.fire_timer(Timer::Votes(ID));
        assert_eq!(aborts[0], "reached vote_missing");
        assert_eq!(aborts[2], "write Decided(c1#1, aborted)");
    }

    #[test]
    fn after_a_crash_it_resumes_commits_and_knows_nothing_else() {
        let id = ID;
        let record = Record::Decided { id, outcome: Outcome::Committed, participants: both() };
        let mut node = coordinator();
        let decision = "-> {n1, n2} Decision(c1#1, committed)";
        assert_eq!(node.restart_from([record.clone()])[..2], ["reached commit_resumed", decision]);
        assert_eq!(node.deliver_message(2, vote(true)), ["-> n2 Decision(c1#1, committed)"]);
        assert!(coordinator().restart_from([record, Record::Ended(ID)]).is_empty());
    }

    #[test]
    fn a_transaction_presumed_aborted_never_starts_again() {
        let mut node = coordinator();
        assert_eq!(
            node.deliver_message(1, vote(true)),
            [
                "reached abort_presumed",
                "write Decided(c1#1, aborted)",
                "flush",
                "-> n1 Decision(c1#1, aborted)",
            ]
        );
        assert_eq!(
            send_request(&mut node),
            ["reached duplicate_request_answered", "=> c1#1 aborted"]
        );
    }
}
