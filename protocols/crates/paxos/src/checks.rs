//! The invariants and the liveness property of Paxos. They track every acceptance in the run instead of trusting the
//! learners: a value is chosen once a majority has accepted it in one ballot, even if no node knows that yet.

use std::ops::Bound;

use sim_core::check::Subscription;
use sim_core::explore::OrderInsensitive;
use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::prelude::*;

use super::{Ballot, Config, Message, NodesByRole, Paxos, Proposal, Record, Request, Value};

/// The name of the aspect that holds the proposal that a node has accepted.
pub(super) const ACCEPTED: &str = "paxos.accepted";

/// Returns the proposal that the node has accepted. If the node crashed during the step, its state is unavailable, so
/// the proposal is taken from the messages that it sent or, if it sent none, from the records that it synced.
fn accepted(step: &Step<'_, Paxos>) -> Option<Proposal> {
    let synced = step.records().filter_map(|record| match record {
        Record::Accepted(proposal) => Some(*proposal),
        Record::Tried(_) | Record::Promised(_) => None,
    });
    step.state.map_or_else(|| announced(step).chain(synced).next(), |state| state.accepted)
}

/// Returns the proposals in the `Accepted` messages that were sent in `step`.
fn announced(step: &Step<'_, Paxos>) -> impl Iterator<Item = Proposal> {
    step.messages().filter_map(|message| match message {
        Message::Accepted { proposal } => Some(*proposal),
        _ => None,
    })
}

/// A record of which acceptors have accepted each proposal during the run, even if they have since overwritten or lost
/// it.
#[derive(Clone, Hash, Debug)]
struct AcceptanceTracker {
    majority: usize,
    last: OrderInsensitive<BTreeMap<NodeId, Proposal>>,
    by: BTreeMap<Proposal, NodeSet>,
}

impl AcceptanceTracker {
    fn for_cluster(cluster: &Cluster<Config>) -> Self {
        let majority = NodesByRole::of(cluster).acceptors.len() / 2 + 1;
        Self { majority, last: OrderInsensitive::default(), by: BTreeMap::new() }
    }

    /// Records a step. If the step gave a proposal its majority, returns that newly chosen proposal.
    fn newly_chosen(&mut self, step: &Step<'_, Paxos>) -> Option<Proposal> {
        let proposal = accepted(step)?;
        if self.last.insert(step.node, proposal) == Some(proposal) {
            return None;
        }
        let by = self.by.entry(proposal).or_default();
        (by.insert(step.node) && by.len() == self.majority).then_some(proposal)
    }
}

/// `agreement`: at most one value is ever chosen (accepted by a majority in a single ballot).
#[derive(Clone, Hash, Debug, Described)]
pub struct Agreement {
    acceptances: AcceptanceTracker,
    chosen: Option<Proposal>,
}

impl Agreement {
    pub(super) fn for_cluster(cluster: &Cluster<Config>) -> Self {
        Self { acceptances: AcceptanceTracker::for_cluster(cluster), chosen: None }
    }
}

impl Invariant<Paxos> for Agreement {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[ACCEPTED])
    }

    fn observe(&mut self, step: &Step<'_, Paxos>) -> Result<(), String> {
        let Some(new) = self.acceptances.newly_chosen(step) else { return Ok(()) };
        let first = *self.chosen.get_or_insert(new);
        if first.value == new.value {
            return Ok(());
        }
        let Proposal { ballot, value } = first;
        Err(format!(
            "value {value} was chosen in ballot {ballot}, but value {} was chosen in ballot {}",
            new.value, new.ballot
        ))
    }
}

/// `one_value_per_ballot`: no two acceptors accept different values in one ballot.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneValuePerBallot {
    accepted: BTreeMap<Ballot, (NodeId, Value)>,
}

impl Invariant<Paxos> for OneValuePerBallot {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[ACCEPTED])
    }

    fn observe(&mut self, step: &Step<'_, Paxos>) -> Result<(), String> {
        let Some(Proposal { ballot, value }) = accepted(step) else { return Ok(()) };
        let (first, other) = *self.accepted.entry(ballot).or_insert((step.node, value));
        if other == value {
            return Ok(());
        }
        Err(format!(
            "two values were accepted in ballot {ballot}: {first} accepted {other}, and \
             {} accepted {value}",
            step.node
        ))
    }
}

/// `promises_kept`: an acceptor never promises or accepts a ballot lower than its last promise.
///
/// See Paxos Made Simple, P1a. Accepting a proposal also counts as promising its ballot.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AcceptorPromiseSafety {
    nodes: OrderInsensitive<BTreeMap<NodeId, AcceptorState>>,
}

/// An acceptor's highest promise and latest acceptance.
#[derive(Clone, Copy, Default, Hash, Debug)]
struct AcceptorState {
    promised: Option<Ballot>,
    accepted: Option<Proposal>,
}

impl Invariant<Paxos> for AcceptorPromiseSafety {
    fn observe(&mut self, step: &Step<'_, Paxos>) -> Result<(), String> {
        let acceptor = self.nodes.entry(step.node).or_default();
        let before = acceptor.promised;
        let promised = step.messages().filter_map(|message| match message {
            Message::Promise { ballot, .. } => Some(*ballot),
            _ => None,
        });
        let promised = promised.max();
        let accepted = accepted(step).filter(|new| acceptor.accepted != Some(*new));
        acceptor.accepted = accepted.or(acceptor.accepted);
        let binding =
            [promised, accepted.map(|new| new.ballot), step.state.and_then(Paxos::promised)];
        acceptor.promised = binding.into_iter().fold(before, Option::max);
        let Some(before) = before else { return Ok(()) };
        let (did, ballot) = match (promised, accepted) {
            (Some(ballot), _) if ballot < before => ("promised", ballot),
            (_, Some(Proposal { ballot, .. })) if ballot < before => {
                ("accepted a value in", ballot)
            }
            _ => return Ok(()),
        };
        Err(format!(
            "{} {did} ballot {ballot} after it had promised the higher ballot {before}",
            step.node
        ))
    }
}

/// `chosen_value_is_stable`: once a value is chosen, no other value is proposed in a higher ballot.
///
/// See Paxos Made Simple, P2b. Proposing another value is a violation even if no majority goes on to accept that
/// proposal.
#[derive(Clone, Hash, Debug, Described)]
pub struct ChosenValueStability {
    acceptances: AcceptanceTracker,
    proposed: BTreeMap<Ballot, Value>,
    /// The chosen proposal. If the value was chosen in several ballots, this holds the lowest of them.
    chosen: Option<Proposal>,
}

impl ChosenValueStability {
    pub(super) fn for_cluster(cluster: &Cluster<Config>) -> Self {
        let (acceptances, proposed) = (AcceptanceTracker::for_cluster(cluster), BTreeMap::new());
        Self { acceptances, proposed, chosen: None }
    }
}

impl Invariant<Paxos> for ChosenValueStability {
    fn observe(&mut self, step: &Step<'_, Paxos>) -> Result<(), String> {
        let mut changed = false;
        for message in step.messages() {
            if let Message::Accept { proposal } = message {
                self.proposed.insert(proposal.ballot, proposal.value);
                changed = true;
            }
        }
        if let Some(new) = self.acceptances.newly_chosen(step) {
            self.chosen = Some(self.chosen.map_or(new, |chosen| chosen.min(new)));
            changed = true;
        }
        let Some(Proposal { ballot, value }) = self.chosen.filter(|_| changed) else {
            return Ok(());
        };
        let above = (Bound::Excluded(ballot), Bound::Unbounded);
        let later = self.proposed.range(above).find(|(_, other)| **other != value);
        later.map_or(Ok(()), |(later, other)| {
            let chosen = format!("value {value} was chosen in ballot {ballot}");
            Err(format!("{chosen}, but value {other} was proposed in the higher ballot {later}"))
        })
    }
}

/// `returned_value_is_chosen`: every value returned to a client has been chosen.
#[derive(Clone, Hash, Debug, Described)]
pub struct ReplyValidity {
    acceptances: AcceptanceTracker,
    chosen: BTreeSet<Value>,
}

impl ReplyValidity {
    pub(super) fn for_cluster(cluster: &Cluster<Config>) -> Self {
        Self { acceptances: AcceptanceTracker::for_cluster(cluster), chosen: BTreeSet::new() }
    }
}

impl Invariant<Paxos> for ReplyValidity {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[ACCEPTED]).and_replies()
    }

    fn observe(&mut self, step: &Step<'_, Paxos>) -> Result<(), String> {
        let new = self.acceptances.newly_chosen(step);
        self.chosen.extend(new.map(|proposal| proposal.value));
        let node = step.node;
        step.replies().find(|(_, reply)| !self.chosen.contains(reply)).map_or(
            Ok(()),
            |(id, reply)| {
                Err(format!(
                    "{node} returned value {reply} for {id}, although that value had not been \
                     chosen"
                ))
            },
        )
    }
}

/// `validity`: every value in a reply was previously proposed by a client.
#[derive(Clone, Copy, Hash, Debug)]
pub(super) struct Validity;

impl HistoryChecker<Request, Value> for Validity {
    fn check(&mut self, history: &History<Request, Value>, _: CheckLimits<'_>) -> PropertyResult {
        let operations = history.operations();
        for operation in operations {
            let (Outcome::Ok(reply), Some(ended)) = (&operation.outcome, operation.ended) else {
                continue;
            };
            let proposed = operations.iter().take_while(|other| other.invoked < ended);
            if !proposed.into_iter().any(|other| other.request == Request(*reply)) {
                let id = operation.id;
                return Evidence::wrong_reply(
                    id,
                    format!("{id} returned value {reply}, which no client had proposed"),
                )
                .into();
            }
        }
        PropertyResult::Held
    }
}

/// `learned`: every running learner has learned the chosen value.
#[derive(Clone, Hash, Debug, Described)]
pub struct LearnerTermination {
    learners: NodeSet,
    /// For each running learner, whether it knows the chosen value.
    up: BTreeMap<NodeId, bool>,
    since: Option<Time>,
    has_proposal: bool,
}

impl LearnerTermination {
    pub(super) fn for_cluster(cluster: &Cluster<Config>) -> Self {
        Self {
            learners: NodesByRole::of(cluster).learners,
            up: BTreeMap::new(),
            since: None,
            has_proposal: false,
        }
    }

    fn update_since(&mut self, time: Time) {
        let all = !self.up.is_empty() && self.up.values().all(|knows| *knows);
        self.since = if all { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<Paxos> for LearnerTermination {
    fn observe(&mut self, step: &Step<'_, Paxos>) {
        self.has_proposal |=
            step.state.is_some_and(|state| !state.waiting.is_empty() || state.accepted.is_some());
        let Some(state) = step.state.filter(|_| self.learners.contains(step.node)) else { return };
        let knows = state.chosen.is_some();
        if self.up.insert(step.node, knows) != Some(knows) {
            self.update_since(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.up.remove(&node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn unmet_precondition(&self) -> Option<String> {
        (!self.has_proposal).then(|| "no value was proposed; add a `propose` request".into())
    }

    fn waiting_for(&self) -> String {
        let uninformed = self.up.iter().find(|(_, knows)| !**knows);
        match (uninformed, self.since) {
            (Some((node, _)), _) => format!("{node} has not learned a value"),
            (None, Some(since)) => {
                format!("all learners have known the chosen value only since {since}")
            }
            (None, None) => "no learner is up".into(),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.since {
            _ if self.up.values().any(|knows| !knows) => "uninformed learner",
            Some(_) => "too late",
            None => "no node up",
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol;
    use sim_core::protocol::{Effect, RecoveredEntry, RecoveredRecords};

    use super::super::Record;
    use super::super::testing::{ballot, cluster, node, proposal};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    /// Builds a step with the given effects and passes it to `check`. `accepted` is the proposal that the node has
    /// accepted, if any.
    fn observe_step<I: Invariant<Paxos>>(
        check: &mut I,
        node: u32,
        accepted: Option<Proposal>,
        effects: &[Effect<Paxos>],
    ) -> Result<(), String> {
        let mut state = Paxos::new(NodeId(node), &cluster(3));
        let records = accepted.map(Record::Accepted).map(RecoveredEntry::Record);
        state.restore(RecoveredRecords::new(records.into_iter().collect()));
        check.observe(&step(node, &state, effects))
    }

    fn sends(message: Message) -> Effect<Paxos> {
        Effect::Send { to: Destination::One(NodeId(2)), message }
    }

    #[test]
    fn two_values_accepted_by_majorities_are_a_violation() {
        let mut check = Agreement::for_cluster(&cluster(3));
        assert_eq!(observe_step(&mut check, 0, Some(proposal(1, 0, 7)), &[]), Ok(()));
        assert_eq!(
            observe_step(&mut check, 2, Some(proposal(2, 1, 8)), &[]),
            Ok(()),
            "nothing is chosen"
        );
        assert_eq!(observe_step(&mut check, 1, Some(proposal(1, 0, 7)), &[]), Ok(()));
        let error = observe_step(&mut check, 0, Some(proposal(2, 1, 8)), &[]).expect_err("8 too");
        assert_eq!(
            error,
            "value 7 was chosen in ballot 1/n0, but value 8 was chosen in ballot 2/n1"
        );
    }

    #[test]
    fn the_messages_of_an_interrupted_step_count() {
        let (mut check, node) = (OneValuePerBallot::default(), node(None));
        assert_eq!(observe_step(&mut check, 0, Some(proposal(1, 0, 7)), &[]), Ok(()));
        let cut = [sends(Message::Accepted { proposal: proposal(1, 0, 8) })];
        let cut = Step { state: None, ..step(1, &*node, &cut) };
        let error = check.observe(&cut).expect_err("another value");
        assert_eq!(
            error,
            "two values were accepted in ballot 1/n0: n0 accepted 7, and n1 accepted 8"
        );
    }

    #[test]
    fn a_promise_binds_an_acceptor_after_a_restart() {
        let mut check = AcceptorPromiseSafety::default();
        let promise = |round| sends(Message::Promise { ballot: ballot(round, 0), accepted: None });
        assert_eq!(observe_step(&mut check, 0, None, &[promise(2)]), Ok(()));
        assert_eq!(observe_step(&mut check, 1, None, &[promise(1)]), Ok(()), "another node");
        assert_eq!(
            observe_step(&mut check, 0, Some(proposal(2, 0, 7)), &[]),
            Ok(()),
            "as it promised"
        );
        let error = observe_step(&mut check, 0, Some(proposal(1, 1, 8)), &[]).expect_err("lower");
        assert_eq!(
            error,
            "n0 accepted a value in ballot 1/n1 after it had promised the higher ballot 2/n0"
        );
        assert_eq!(observe_step(&mut check, 1, None, &[promise(3)]), Ok(()));
        let error = observe_step(&mut check, 1, None, &[promise(2)]).expect_err("lower");
        assert_eq!(error, "n1 promised ballot 2/n0 after it had promised the higher ballot 3/n0");
    }

    #[test]
    fn a_proposal_above_a_chosen_value_has_that_value() {
        let mut check = ChosenValueStability::for_cluster(&cluster(3));
        let accept = |proposal| [sends(Message::Accept { proposal })];
        assert_eq!(observe_step(&mut check, 0, None, &accept(proposal(3, 0, 8))), Ok(()));
        assert_eq!(observe_step(&mut check, 0, Some(proposal(2, 1, 7)), &[]), Ok(()));
        let error =
            observe_step(&mut check, 1, Some(proposal(2, 1, 7)), &[]).expect_err("chosen below it");
        assert_eq!(
            error,
            "value 7 was chosen in ballot 2/n1, but value 8 was proposed in the higher ballot 3/n0"
        );
    }

    #[test]
    fn a_reply_contains_the_chosen_value() {
        let mut check = ReplyValidity::for_cluster(&cluster(3));
        let request = request(1);
        let reply = [Effect::Reply { request, reply: Value(7) }];
        assert_eq!(observe_step(&mut check, 0, Some(proposal(1, 0, 7)), &[]), Ok(()));
        let error = observe_step(&mut check, 2, None, &reply).expect_err("one acceptor");
        assert_eq!(error, "n2 returned value 7 for c1#1, although that value had not been chosen");
        assert_eq!(
            observe_step(&mut check, 1, Some(proposal(1, 0, 7)), &reply),
            Ok(()),
            "in that very step"
        );
    }

    #[test]
    fn a_reply_has_a_proposed_value() {
        let check = |reply| {
            let id = request(1);
            let mut history = History::default();
            history.invoke(id, Request(Value(7)), Time::ZERO);
            history.complete(id.client, Outcome::Ok(Value(reply)), Time::ZERO);
            Validity.check(&history, CheckLimits::default())
        };
        assert_eq!(check(7), PropertyResult::Held);
        let wrong = Evidence::wrong_reply(
            request(1),
            "c1#1 returned value 8, which no client had proposed",
        );
        assert_eq!(check(8), wrong.into());
    }

    #[test]
    fn liveness_is_met_when_all_learners_that_are_up_know() {
        let mut liveness = LearnerTermination::for_cluster(&cluster(3));
        let mut knows = Paxos::new(NodeId(0), &cluster(3));
        let uninformed = knows.clone();
        knows.chosen = Some(Value(7));
        liveness.observe(&step(0, &knows, &[]));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(1)));
        liveness.observe(&Step { time: Time::from_nanos(2), ..step(1, &uninformed, &[]) });
        assert_eq!(liveness.waiting_for(), "n1 has not learned a value");
        liveness.crashed(Time::from_nanos(3), NodeId(1));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(3)));
    }
}
