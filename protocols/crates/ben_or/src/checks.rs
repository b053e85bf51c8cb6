//! The invariants and the liveness property of consensus.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::wire::{BinaryValue, Message};
use super::{BenOrNode, Timer};

/// `agreement`: no two nodes decide different values.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Agreement {
    first: Option<(NodeId, BinaryValue)>,
}

impl Invariant<BenOrNode> for Agreement {
    fn observe(&mut self, step: &Step<'_, BenOrNode>) -> Result<(), String> {
        let Some(value) = step.state.and_then(BenOrNode::decided) else { return Ok(()) };
        let (first, other) = *self.first.get_or_insert((step.node, value));
        if other == value {
            return Ok(());
        }
        Err(format!("{first} decided {other}, but {} decided {value}", step.node))
    }
}

/// `validity`: only values that a client proposed are decided.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Validity {
    proposed: Vec<BinaryValue>,
}

impl Invariant<BenOrNode> for Validity {
    fn observe(&mut self, step: &Step<'_, BenOrNode>) -> Result<(), String> {
        match step.state {
            Some(state) => {
                self.proposed.extend(state.told().filter(|value| !self.proposed.contains(value)))
            }
            // The node crashed during this step, so its state is unavailable. Take the proposed values from the round 1
            // report messages that it sent instead. Every value in such a message was originally proposed by a client,
            // though possibly to a different node.
            None => self.proposed.extend(step.messages().filter_map(first_report)),
        }
        match step.state.and_then(BenOrNode::decided) {
            Some(value) if !self.proposed.contains(&value) => {
                Err(format!("{} decided {value}, which no client proposed", step.node))
            }
            _ => Ok(()),
        }
    }
}

const fn first_report(message: &Message) -> Option<BinaryValue> {
    match message {
        Message::Report { round: 1, value } => Some(*value),
        _ => None,
    }
}

/// `one_value_per_round`: no two nodes vote for different values in a round.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoConflictingVotes {
    first: BTreeMap<u32, (NodeId, BinaryValue)>,
}

impl Invariant<BenOrNode> for NoConflictingVotes {
    fn observe(&mut self, step: &Step<'_, BenOrNode>) -> Result<(), String> {
        for message in step.messages() {
            let Message::Vote { round, value: Some(value) } = *message else { continue };
            let (first, other) = *self.first.entry(round).or_insert((step.node, value));
            if other != value {
                let node = step.node;
                return Err(format!(
                    "in round {round}, {first} voted for {other}, but {node} voted for {value}"
                ));
            }
        }
        Ok(())
    }
}

/// `termination`: every node that is up has decided.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Termination {
    undecided: BlockedNodeTracker<()>,
    has_proposal: bool,
}

impl LivenessChecker<BenOrNode> for Termination {
    fn observe(&mut self, step: &Step<'_, BenOrNode>) {
        let Some(state) = step.state else { return };
        self.has_proposal |= state.value.is_some();
        self.undecided.see(step.time, step.node, state.decided().is_none().then_some(()));
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.undecided.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.undecided.nobody_since()
    }

    fn unmet_precondition(&self) -> Option<String> {
        (!self.has_proposal).then(|| "no node received a value; add a `propose` request".into())
    }

    fn waiting_for(&self) -> String {
        let nodes: Vec<String> =
            self.undecided.nodes().map(|(node, ())| node.to_string()).collect();
        match &nodes[..] {
            [] => "no node was up to decide".into(),
            [one] => format!("{one} has not decided"),
            more => format!("{} have not decided", more.join(", ")),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.undecided.nodes().next().is_some() { "undecided node" } else { "no node up" })
    }
}

/// `timeout_grows_on_false_suspicion`: a node increases its timeout for a peer exactly when it has wrongly suspected
/// that peer.
///
/// This makes the failure detector eventually accurate (Chandra and Toueg 1996, §9.1).
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct AdaptiveTimeoutCheck {
    /// Maps each (node, peer) pair to the node's timeout for that peer, and whether the node suspects the peer.
    timeouts: BTreeMap<(NodeId, NodeId), (Duration, bool)>,
}

impl Invariant<BenOrNode> for AdaptiveTimeoutCheck {
    fn observe(&mut self, step: &Step<'_, BenOrNode>) -> Result<(), String> {
        let (Some(state), node) = (step.state, step.node) else { return Ok(()) };
        for effect in step.effects {
            let Effect::SetTimer { timer: Timer::Silence(other), delay } = effect else { continue };
            let now = delay.longest();
            let before = self.timeouts.insert((node, *other), (now, false));
            if let Some((before, suspected)) = before
                && step.incarnation == 0
                && (now > before) != suspected
            {
                let was = if suspected { "was" } else { "was not" };
                return Err(format!(
                    "{node}'s timeout for {other} was {before} and is now {now}, \
                     although {other} {was} suspected"
                ));
            }
        }
        for ((_, other), (_, suspected)) in self.timeouts.iter_mut().filter(|(of, _)| of.0 == node)
        {
            *suspected = state.detector.trusted().all(|peer| peer != *other);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::{Cluster, Effect};
    use sim_core::{Context, Protocol};

    use super::super::Config;
    use super::*;
    use sim_protocol_parts::testing;

    type StepResult = (BenOrNode, Vec<Effect<BenOrNode>>);

    /// Delivers `messages` to a node in a three-node cluster, and returns its state and effects.
    fn after_receiving(me: u32, messages: &[Message]) -> StepResult {
        let mut node = BenOrNode::new(NodeId(me), &Cluster::new(vec![Config::default(); 3]));
        let mut cx = Context::bare(NodeId(me), 3);
        for message in messages {
            node.on_message(&mut cx, NodeId((me + 1) % 3), message.clone());
        }
        (node, cx.take_effects())
    }

    fn step(time: u64, me: u32, result: &StepResult) -> Step<'_, BenOrNode> {
        Step { time: Time::from_nanos(time), ..testing::step(me, &result.0, &result.1) }
    }

    #[test]
    fn all_nodes_decide_the_same_value_and_a_client_proposed_it() {
        let (zero, one) = (Message::Decided(BinaryValue::Zero), Message::Decided(BinaryValue::One));
        let (zero, one) = (after_receiving(0, &[zero]), after_receiving(1, &[one]));
        let mut agreement = Agreement::default();
        assert_eq!(agreement.observe(&step(1, 0, &zero)), Ok(()));
        assert_eq!(agreement.observe(&step(1, 2, &zero)), Ok(()));
        let error = agreement.observe(&step(2, 1, &one));
        assert_eq!(error, Err("n0 decided 0, but n1 decided 1".into()));
        let error = Validity::default().observe(&step(1, 0, &zero));
        assert_eq!(error, Err("n0 decided 0, which no client proposed".into()));
    }

    #[test]
    fn a_round_has_votes_for_one_value() {
        let votes = |me, value| after_receiving(me, &[Message::Report { round: 1, value }]);
        let mut check = NoConflictingVotes::default();
        assert_eq!(check.observe(&step(1, 0, &votes(0, BinaryValue::Zero))), Ok(()));
        let error = check.observe(&step(1, 1, &votes(1, BinaryValue::One)));
        assert_eq!(error, Err("in round 1, n0 voted for 0, but n1 voted for 1".into()));
    }

    #[test]
    fn every_node_that_is_up_must_decide() {
        let mut liveness = Termination::default();
        let (undecided, decided) =
            (after_receiving(0, &[]), after_receiving(1, &[Message::Decided(BinaryValue::One)]));
        liveness.observe(&step(1, 0, &undecided));
        liveness.observe(&step(1, 1, &decided));
        assert_eq!(
            (liveness.met_since(), liveness.waiting_for()),
            (None, "n0 has not decided".into())
        );
        liveness.crashed(Time::from_nanos(2), NodeId(0));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(2)));
    }

    #[test]
    fn a_timeout_grows_after_a_wrong_suspicion_and_only_then() {
        let (mut check, trusts) =
            (AdaptiveTimeoutCheck::default(), after_receiving(0, &[Message::Alive]));
        let (mut node, mut cx) = (trusts.0.clone(), Context::bare(NodeId(0), 3));
        node.on_timer(&mut cx, Timer::Silence(NodeId(1)));
        let suspects = (node.clone(), cx.take_effects());
        node.on_message(&mut cx, NodeId(1), Message::Alive);
        let waits_longer = (node, cx.take_effects());
        assert_eq!(check.observe(&step(1, 0, &trusts)), Ok(()));
        let error = "n0's timeout for n1 was 50ms and is now 100ms, although n1 was not suspected";
        assert_eq!(check.clone().observe(&step(2, 0, &waits_longer)), Err(error.into()));
        assert_eq!(check.observe(&step(2, 0, &suspects)), Ok(()));
        let error = "n0's timeout for n1 was 50ms and is now 50ms, although n1 was suspected";
        assert_eq!(check.clone().observe(&step(3, 0, &trusts)), Err(error.into()));
        assert_eq!(check.observe(&step(3, 0, &waits_longer)), Ok(()));
    }
}
