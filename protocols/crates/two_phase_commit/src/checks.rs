//! The invariants and liveness property of atomic commit, checked against messages and disk records.

use sim_core::check::Subscription;
use sim_core::explore::OrderInsensitive;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::TwoPhaseCommitNode;
use super::wire::{Message, Outcome, Record};

/// Returns the transactions that a participant committed or aborted in `step`, with their outcomes.
fn settled<'a>(
    step: &Step<'a, TwoPhaseCommitNode>,
) -> impl Iterator<Item = (RequestId, Outcome)> + use<'a> {
    step.records().filter_map(|record| match *record {
        Record::Settled { id, outcome } => Some((id, outcome)),
        _ => None,
    })
}

/// Returns the transactions on which a participant voted yes in `step`.
fn agreed<'a>(step: &Step<'a, TwoPhaseCommitNode>) -> impl Iterator<Item = RequestId> + use<'a> {
    step.messages().filter_map(|message| match *message {
        Message::Vote { id, yes: true } => Some(id),
        _ => None,
    })
}

/// `atomic_commit`: no participant commits a transaction that another one aborts.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Atomicity {
    first: BTreeMap<RequestId, (NodeId, Outcome)>,
}

impl Invariant<TwoPhaseCommitNode> for Atomicity {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) -> Result<(), String> {
        for (id, outcome) in settled(step) {
            let (first, other) = *self.first.entry(id).or_insert((step.node, outcome));
            if other != outcome {
                return Err(format!("{first} {other} {id}, but {} {outcome} it", step.node));
            }
        }
        Ok(())
    }
}

/// `commit_is_unanimous`: the coordinator commits a transaction only if every participant has voted yes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UnanimousCommit {
    agreed: BTreeMap<RequestId, NodeSet>,
}

impl Invariant<TwoPhaseCommitNode> for UnanimousCommit {
    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) -> Result<(), String> {
        for id in agreed(step) {
            self.agreed.entry(id).or_default().insert(step.node);
        }
        for record in step.records() {
            let Record::Decided { id, outcome: Outcome::Committed, participants } = record else {
                continue;
            };
            let agreed = self.agreed.get(id);
            let lacks = |node: &NodeId| !agreed.is_some_and(|agreed| agreed.contains(*node));
            if let Some(node) = participants.iter().find(lacks) {
                return Err(format!("{id} was committed, but {node} did not vote yes"));
            }
        }
        Ok(())
    }
}

/// `no_unilateral_decision`: a participant that has voted yes commits or aborts only as the coordinator has decided.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoUnilateralDecision {
    agreed: OrderInsensitive<SortedSet<(NodeId, RequestId)>>,
    announced: BTreeSet<(RequestId, Outcome)>,
}

impl Invariant<TwoPhaseCommitNode> for NoUnilateralDecision {
    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) -> Result<(), String> {
        for message in step.messages() {
            if let Message::Decision { id, outcome } = *message {
                self.announced.insert((id, outcome));
            }
        }
        for (id, outcome) in settled(step) {
            let node = step.node;
            if self.agreed.remove(&(node, id)) && !self.announced.contains(&(id, outcome)) {
                return Err(format!(
                    "{node} voted yes on {id}, and then {outcome} it without a decision \
                     from the coordinator"
                ));
            }
        }
        self.agreed.extend(agreed(step).map(|id| (step.node, id)));
        Ok(())
    }
}

/// `votes_are_durable`: a participant that has voted yes still remembers the transaction after a crash.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct VoteDurability {
    /// For each node, its last observed incarnation and the unfinished transactions on which it voted yes.
    pending_votes: OrderInsensitive<SortedMap<NodeId, (u32, SortedSet<RequestId>)>>,
}

impl Invariant<TwoPhaseCommitNode> for VoteDurability {
    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) -> Result<(), String> {
        let (incarnation, pending_votes) = self.pending_votes.entry(step.node).or_default();
        if let Some(TwoPhaseCommitNode::Participant(participant)) = step.state
            && *incarnation != step.incarnation
        {
            *incarnation = step.incarnation;
            if let Some(id) = pending_votes.iter().find(|id| !participant.knows(**id)) {
                return Err(format!(
                    "{} voted yes on {id}, but lost that vote in a crash",
                    step.node
                ));
            }
        }
        pending_votes.extend(agreed(step));
        for (id, _) in settled(step) {
            pending_votes.remove(&id);
        }
        Ok(())
    }
}

/// `reply_matches_outcome`: the reply to a client matches the outcome at the participants.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ReplyMatchesOutcome {
    /// For each transaction, the outcome that was reported to the client and the outcome that the participants applied.
    outcomes: BTreeMap<RequestId, (Option<Outcome>, Option<Outcome>)>,
}

impl Invariant<TwoPhaseCommitNode> for ReplyMatchesOutcome {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES.and_replies()
    }

    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) -> Result<(), String> {
        let compare = |id: RequestId, outcomes: (Option<Outcome>, Option<Outcome>)| match outcomes {
            (Some(reported), Some(actual)) if reported != actual => Err(format!(
                "{id} was reported to its client as {reported}, but was actually {actual}"
            )),
            _ => Ok(()),
        };
        for (id, reported) in step.replies() {
            let outcomes = self.outcomes.entry(id).or_default();
            outcomes.0 = Some(*reported);
            compare(id, *outcomes)?;
        }
        for (id, actual) in settled(step) {
            let outcomes = self.outcomes.entry(id).or_default();
            outcomes.1 = Some(actual);
            compare(id, *outcomes)?;
        }
        Ok(())
    }
}

/// `no_participant_in_doubt`: eventually, no running participant is in doubt about a transaction's outcome.
///
/// A participant that stays blocked violates this property.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct TransactionTermination {
    in_doubt: BlockedNodeTracker<RequestId>,
}

impl LivenessChecker<TwoPhaseCommitNode> for TransactionTermination {
    fn observe(&mut self, step: &Step<'_, TwoPhaseCommitNode>) {
        let Some(TwoPhaseCommitNode::Participant(participant)) = step.state else { return };
        self.in_doubt.see(step.time, step.node, participant.in_doubt().first().copied());
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.in_doubt.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.in_doubt.nobody_since()
    }

    fn waiting_for(&self) -> String {
        match self.in_doubt.nodes().next() {
            Some((node, id)) => format!("{node} has not learned the outcome of {id}"),
            None => "no participant is in doubt".into(),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.in_doubt.nodes().next().is_some() {
            "participant in doubt"
        } else {
            "too late"
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;
    use sim_core::protocol::{Cluster, Effect};

    use super::super::Config;
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    const ID: RequestId = request(1);

    fn node(me: u32) -> TwoPhaseCommitNode {
        TwoPhaseCommitNode::new(NodeId(me), &Cluster::new(vec![Config::default(); 3]))
    }

    fn write(record: Record) -> Effect<TwoPhaseCommitNode> {
        Effect::Write { record }
    }

    fn sends(message: Message) -> Effect<TwoPhaseCommitNode> {
        Effect::Send { to: Destination::Others, message }
    }

    const fn settled(outcome: Outcome) -> Record {
        Record::Settled { id: ID, outcome }
    }

    const YES: Message = Message::Vote { id: ID, yes: true };

    #[test]
    fn participants_must_agree_on_the_outcome() {
        let (one, other) = (node(1), node(2));
        let mut check = Atomicity::default();
        let commits = [write(settled(Outcome::Committed))];
        let aborts = [write(settled(Outcome::Aborted))];
        assert_eq!(check.observe(&step(1, &one, &commits)), Ok(()));
        assert_eq!(
            check.observe(&Step { state: None, ..step(2, &other, &aborts) }),
            Ok(()),
            "the crash lost the record"
        );
        let error = check.observe(&step(2, &other, &aborts)).expect_err("the outcomes differ");
        assert_eq!(error, "n1 committed c1#1, but n2 aborted it");
    }

    #[test]
    fn a_commit_needs_the_yes_vote_of_every_participant() {
        let (coordinator, participant) = (node(0), node(1));
        let participants: NodeSet = [NodeId(1), NodeId(2)].into_iter().collect();
        let commits =
            [write(Record::Decided { id: ID, outcome: Outcome::Committed, participants })];
        let mut check = UnanimousCommit::default();
        assert_eq!(check.observe(&step(1, &participant, &[sends(YES)])), Ok(()));
        let error = check.observe(&step(0, &coordinator, &commits)).expect_err("n2 has not voted");
        assert_eq!(error, "c1#1 was committed, but n2 did not vote yes");
        assert_eq!(check.observe(&step(2, &participant, &[sends(YES)])), Ok(()));
        assert_eq!(check.observe(&step(0, &coordinator, &commits)), Ok(()));
    }

    #[test]
    fn a_participant_that_voted_yes_waits_for_the_coordinator() {
        let (coordinator, participant) = (node(0), node(1));
        let aborts = [write(settled(Outcome::Aborted))];
        let mut check = NoUnilateralDecision::default();
        let observe = |check: &mut NoUnilateralDecision, effects: &[_]| {
            check.observe(&step(1, &participant, effects))
        };
        assert_eq!(observe(&mut check, &aborts), Ok(()), "the vote was no");
        assert_eq!(observe(&mut check, &[sends(YES)]), Ok(()));
        assert!(observe(&mut check, &aborts).is_err());
        let decision = sends(Message::Decision { id: ID, outcome: Outcome::Aborted });
        assert_eq!(check.observe(&step(0, &coordinator, &[decision])), Ok(()));
        assert_eq!(observe(&mut check, &[sends(YES)]), Ok(()));
        assert_eq!(observe(&mut check, &aborts), Ok(()));
    }

    #[test]
    fn a_vote_outlives_a_crash() {
        let participant = node(1);
        let mut check = VoteDurability::default();
        assert_eq!(check.observe(&step(1, &participant, &[sends(YES)])), Ok(()));
        let after = Step { incarnation: 1, ..step(1, &participant, &[]) };
        let error = check.observe(&after).expect_err("the vote was lost");
        assert_eq!(error, "n1 voted yes on c1#1, but lost that vote in a crash");
    }

    #[test]
    fn a_reply_must_match_the_outcome() {
        let (coordinator, participant) = (node(0), node(1));
        let mut check = ReplyMatchesOutcome::default();
        let answer = [Effect::Reply { request: ID, reply: Outcome::Aborted }];
        assert_eq!(check.observe(&step(0, &coordinator, &answer)), Ok(()));
        let commits = [write(settled(Outcome::Committed))];
        let error = check.observe(&step(1, &participant, &commits)).expect_err("a wrong reply");
        assert_eq!(error, "c1#1 was reported to its client as aborted, but was actually committed");
    }

    #[test]
    fn a_participant_in_doubt_waits_unless_it_is_down() {
        let mut participant = node(1);
        let mut liveness = TransactionTermination::default();
        liveness.observe(&step(1, &participant, &[]));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(1)));
        let mut cx = Context::bare(NodeId(1), 3);
        participant.on_message(&mut cx, NodeId(0), Message::Prepare(ID));
        liveness.observe(&step(1, &participant, &[]));
        assert_eq!(liveness.met_since(), None);
        assert_eq!(liveness.waiting_for(), "n1 has not learned the outcome of c1#1");
        liveness.crashed(Time::from_nanos(2), NodeId(1));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(2)));
    }
}
