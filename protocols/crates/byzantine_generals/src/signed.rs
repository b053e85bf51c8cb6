//! The signed-message algorithm (Lamport, Shostak and Pease 1982, §4). Each general signs the orders that he relays.
//! Any order that one loyal lieutenant accepts is guaranteed to reach all other loyal lieutenants.

use sim_core::protocol::Signed;
use sim_protocol_parts::prelude::*;

use super::{BattleOrder, COMMANDER, General, Message};

impl General {
    /// Handles an order that is signed by everyone who relayed it.
    pub(super) fn on_signed(
        &mut self,
        cx: &mut Context<Self>,
        signatures: Vec<Signed<BattleOrder>>,
    ) {
        let Some(&first) = signatures.first().filter(|first| first.by() == COMMANDER) else {
            return;
        };
        let signers: NodeSet = signatures.iter().map(Signed::by).collect();
        let is_one_order = signatures.iter().all(|signature| **signature == *first);
        if signers.len() != signatures.len() || !is_one_order {
            return;
        }
        if signers.len() < self.round as usize {
            cx.reached("too_few_signatures");
        }
        if !self.has_enough_signatures(&signers) {
            return;
        }
        self.signed_orders.entry(*first).or_insert(signatures);
    }

    /// Signs each order received in the previous round, and sends it to the generals who have not signed it.
    pub(super) fn sign_and_relay(&mut self, cx: &mut Context<Self>) {
        for (order, signatures) in &mut self.signed_orders {
            let mut signers: NodeSet = signatures.iter().map(Signed::by).collect();
            if !signers.insert(self.me) {
                continue;
            }
            signatures.push(cx.sign(*order));
            let others: NodeSet =
                cx.peers().into_iter().filter(|peer| !signers.contains(*peer)).collect();
            if !others.is_empty() {
                cx.multicast(others, Message::Written(signatures.clone()));
            }
        }
    }

    /// Returns the order to obey. If this general has received exactly one distinct order signed by the commander, he
    /// obeys that order. Otherwise, he retreats.
    pub(super) fn single_signed_order(&self, cx: &mut Context<Self>) -> BattleOrder {
        match self.signed_orders.keys().at_most_one() {
            Ok(order) => order.copied().unwrap_or(BattleOrder::Retreat),
            Err(_) => {
                cx.reached("equivocation_proven");
                BattleOrder::Retreat
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::super::MessageModel;
    use super::super::flaw::Flaw;
    use super::super::testing::{CompletedRun, config, in_round, signed};
    use super::*;

    #[test]
    fn an_order_needs_the_signatures_of_the_commander_and_enough_others() {
        let mut general = in_round(2, config(MessageModel::Signed, 1));
        let by = |nodes: &[u32]| Message::Written(signed(nodes, BattleOrder::Attack));
        assert!(general.deliver_message(2, by(&[2, 3])).is_empty(), "not the commander's");
        assert_eq!(general.deliver_message(2, by(&[0])), ["reached too_few_signatures"]);
        assert!(general.deliver_message(2, by(&[0, 0])).is_empty());
        assert!(general.signed_orders.is_empty());
        assert!(general.deliver_message(2, by(&[0, 2])).is_empty());
        assert_eq!(general.signed_orders.len(), 1);
        let mut flawed = in_round(2, config(MessageModel::Signed, 1));
        flawed.config.flaw = Some(Flaw::SignaturesNotCounted);
        flawed.deliver_message(2, by(&[0]));
        assert_eq!(flawed.signed_orders.len(), 1);
    }

    #[test]
    fn a_loyal_commander_is_obeyed_and_each_lieutenant_relays_his_order_once() {
        for (nodes, traitors) in [(3, 0), (3, 1), (4, 2), (7, 3)] {
            let run =
                CompletedRun::simulate(nodes, config(MessageModel::Signed, traitors), |_, _, _| {
                    None
                });
            let relayed = if traitors > 0 { (nodes - 1) * (nodes - 2) } else { 0 };
            assert_eq!(run.messages, nodes - 1 + relayed, "SM({traitors}) with {nodes}");
            assert!(run.decisions().iter().all(|order| *order == BattleOrder::Attack));
        }
    }

    #[test]
    fn two_signed_orders_prove_that_the_commander_is_a_traitor() {
        let forged = |from: NodeId, to: NodeId, _: &Message| {
            let forges = from == COMMANDER && to == NodeId(2);
            forges.then(|| Message::Written(signed(&[0], BattleOrder::Retreat)))
        };
        let run = CompletedRun::simulate(3, config(MessageModel::Signed, 1), forged);
        assert_eq!((run.obeys(1), run.obeys(2)), (BattleOrder::Retreat, BattleOrder::Retreat));
        let run = CompletedRun::simulate(3, config(MessageModel::Signed, 0), forged);
        assert_eq!((run.obeys(1), run.obeys(2)), (BattleOrder::Attack, BattleOrder::Retreat));
    }
}
