//! The invariants and the liveness property of Byzantine agreement. These checks apply only to loyal generals. Traitors
//! are not required to reach a decision.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::{BattleOrder, COMMANDER, General, Message};

/// `agreement`: all loyal lieutenants obey the same order.
///
/// This is the first interactive consistency condition (IC1) of Lamport, Shostak and Pease (1982).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LieutenantAgreement {
    first: Option<(NodeId, BattleOrder)>,
}

impl Invariant<General> for LieutenantAgreement {
    fn observe(&mut self, step: &Step<'_, General>) -> Result<(), String> {
        let Some(order) = obeyed(step) else { return Ok(()) };
        let (first, other) = *self.first.get_or_insert((step.node, order));
        if other == order {
            return Ok(());
        }
        Err(format!("{first} decided to {other}, but {} decided to {order}", step.node))
    }

    fn corrupted(&mut self, node: NodeId) {
        self.first = self.first.filter(|(first, _)| *first != node);
    }
}

/// `loyal_commander_obeyed`: if the commander is loyal, all loyal lieutenants obey his order.
///
/// This is the second interactive consistency condition (IC2) of Lamport, Shostak and Pease (1982).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LoyalCommanderValidity {
    ordered: Option<BattleOrder>,
}

impl Invariant<General> for LoyalCommanderValidity {
    fn observe(&mut self, step: &Step<'_, General>) -> Result<(), String> {
        if step.node == COMMANDER {
            self.ordered = step.state.and_then(General::ordered);
            return Ok(());
        }
        match (self.ordered, obeyed(step)) {
            (Some(ordered), Some(order)) if ordered != order => Err(format!(
                "the loyal commander gave the order to {ordered}, but {} decided to {order}",
                step.node
            )),
            _ => Ok(()),
        }
    }

    fn corrupted(&mut self, node: NodeId) {
        self.ordered = self.ordered.filter(|_| node != COMMANDER);
    }
}

/// Returns the order that the node has decided to obey after `step`, if the node is a lieutenant.
fn obeyed(step: &Step<'_, General>) -> Option<BattleOrder> {
    step.state.filter(|_| step.node != COMMANDER).and_then(General::obeys)
}

/// `termination`: every loyal general attacks or retreats.
#[derive(Clone, Default, Debug, Described)]
pub struct Termination {
    undecided: BlockedNodeTracker<()>,
}

impl LivenessChecker<General> for Termination {
    fn observe(&mut self, step: &Step<'_, General>) {
        let Some(state) = step.state else { return };
        self.undecided.see(step.time, step.node, state.obeys().is_none().then_some(()));
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.undecided.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.undecided.nobody_since()
    }

    fn waiting_for(&self) -> String {
        match self.undecided.nodes().next() {
            Some((node, ())) => format!("{node} has not decided"),
            None => "no general was up to decide".into(),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.undecided.nodes().next().is_some() { "undecided node" } else { "no node up" })
    }
}

/// `relay_paths_valid`: a loyal general relays only orders whose path starts at the commander and
/// visits no general twice.
///
/// In addition, all signatures in a relayed message must be for the same order.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub(super) struct ValidRelayPaths;

impl Invariant<General> for ValidRelayPaths {
    fn observe(&mut self, step: &Step<'_, General>) -> Result<(), String> {
        let is_valid_path = |path: &[NodeId]| {
            path.first() == Some(&COMMANDER)
                && path.iter().copied().collect::<NodeSet>().len() == path.len()
        };
        let is_sound = |message: &Message| match message {
            Message::Oral { path, .. } => is_valid_path(path),
            Message::Written(all) => {
                is_valid_path(&all.iter().map(|signature| signature.by()).collect::<Vec<_>>())
                    && all.iter().all(|signature| **signature == *all[0])
            }
        };
        let unsound = step.messages().find(|message| !is_sound(message));
        unsound.map_or(Ok(()), |message| {
            Err(format!("{} relayed an invalid order: {message:?}", step.node))
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::{Destination, Effect};

    use super::super::MessageModel;
    use super::super::testing::{config, in_round, signed};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, step};

    fn obeying(order: Option<BattleOrder>) -> TestNode<General> {
        let mut general = in_round(2, config(MessageModel::Oral, 1));
        general.obeys = order;
        general
    }

    #[test]
    fn all_lieutenants_must_obey_the_same_order() {
        let (attacks, retreats) =
            (obeying(Some(BattleOrder::Attack)), obeying(Some(BattleOrder::Retreat)));
        let mut check = LieutenantAgreement::default();
        assert_eq!(
            check.observe(&step(0, &retreats, &[])),
            Ok(()),
            "another invariant checks the commander"
        );
        assert_eq!(check.observe(&step(1, &attacks, &[])), Ok(()));
        let error = Err("n1 decided to attack, but n2 decided to retreat".into());
        assert_eq!(check.observe(&step(2, &retreats, &[])), error);
        check.corrupted(NodeId(1));
        assert_eq!(check.observe(&step(2, &retreats, &[])), Ok(()));
    }

    #[test]
    fn a_loyal_commander_is_obeyed() {
        let mut commander = obeying(None);
        commander.order = Some(BattleOrder::Attack);
        let retreats = obeying(Some(BattleOrder::Retreat));
        let mut check = LoyalCommanderValidity::default();
        assert_eq!(check.observe(&step(0, &commander, &[])), Ok(()));
        let error =
            Err("the loyal commander gave the order to attack, but n2 decided to retreat".into());
        assert_eq!(check.observe(&step(2, &retreats, &[])), error);
        check.corrupted(COMMANDER);
        assert_eq!(check.observe(&step(2, &retreats, &[])), Ok(()), "a traitor gives any order");
    }

    #[test]
    fn all_generals_that_are_up_must_decide() {
        let mut liveness = Termination::default();
        liveness.observe(&step(1, &obeying(None), &[]));
        assert_eq!((liveness.met_since(), &*liveness.waiting_for()), (None, "n1 has not decided"));
        liveness.crashed(Time::from_nanos(2), NodeId(1));
        assert_eq!(liveness.met_since(), Some(Time::from_nanos(2)));
    }

    #[test]
    fn a_relayed_order_began_at_the_commander_and_passed_no_general_twice() {
        let relays = |message| {
            let sends = [Effect::Send { to: Destination::Others, message }];
            ValidRelayPaths.observe(&step(1, &obeying(None), &sends))
        };
        let order = BattleOrder::Attack;
        let oral = |path: [u32; 3]| relays(Message::Oral { path: path.map(NodeId).into(), order });
        assert_eq!(oral([0, 2, 1]), Ok(()));
        assert_eq!(
            oral([3, 2, 1]),
            Err("n1 relayed an invalid order: Oral(attack by n3, n2, n1)".into())
        );
        assert_eq!(
            oral([0, 1, 1]),
            Err("n1 relayed an invalid order: Oral(attack by n0, n1, n1)".into())
        );
        let signs =
            |own| relays(Message::Written([signed(&[0], order), signed(&[1], own)].concat()));
        assert_eq!(signs(order), Ok(()));
        assert_eq!(
            signs(order.other()),
            Err("n1 relayed an invalid order: Written(attack by n0, n1)".into())
        );
    }
}
