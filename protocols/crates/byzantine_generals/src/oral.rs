//! The oral-message algorithm, which uses a majority vote to determine which order a general sent (Lamport, Shostak and
//! Pease 1982, §3).

use sim_protocol_parts::prelude::*;

use super::{BattleOrder, COMMANDER, General, Message};

impl General {
    /// Handles an order that was relayed by the generals in `path`. Only the first message for each path is accepted,
    /// and only in the round in which it is due. Any other message must have been forged, delayed or duplicated, and is
    /// ignored.
    pub(super) fn on_oral(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        path: Vec<NodeId>,
        order: BattleOrder,
    ) {
        if !self.is_relayed_by(from, &path) {
            return cx.reached("forged_sender_rejected");
        }
        if path.len() != self.round as usize {
            return cx.reached("order_in_wrong_round");
        }
        let through: NodeSet = path.iter().copied().collect();
        let is_valid_path = through.len() == path.len() && !through.contains(self.me);
        if path.first() != Some(&COMMANDER) || !is_valid_path {
            return;
        }
        if path.len() > 2 {
            cx.reached("relayed_twice");
        }
        self.record_order(from, path, order);
    }

    /// Relays each order received in the previous round to every general that the order has not yet passed through.
    pub(super) fn relay(&self, cx: &mut Context<Self>) {
        let last = self.round as usize - 1;
        for (path, &order) in self.received.iter().filter(|(path, _)| path.len() == last) {
            let mut path = path.clone();
            path.push(self.me);
            let others = self.others(&path);
            if !others.is_empty() {
                cx.multicast(others, Message::Oral { path, order });
            }
        }
    }

    /// Infers which order was sent by the last general in `path`. The result is a majority vote over the order that
    /// this lieutenant received from that general and the orders that the other lieutenants report having received.
    pub(super) fn majority_order(&self, path: &mut Vec<NodeId>) -> BattleOrder {
        let received = self.received.get(path).copied().unwrap_or(BattleOrder::Retreat);
        if path.len() >= self.longest_path() {
            return received;
        }
        let others = self.others(path);
        let mut attack = usize::from(received == BattleOrder::Attack);
        for other in others.iter().filter(|other| *other != self.me) {
            path.push(other);
            attack += usize::from(self.majority_order(path) == BattleOrder::Attack);
            path.pop();
        }
        // `others` includes this lieutenant, whose vote is the order that he received directly.
        if 2 * attack > others.len() { BattleOrder::Attack } else { BattleOrder::Retreat }
    }

    /// Returns the generals who are not on `path`.
    fn others(&self, path: &[NodeId]) -> NodeSet {
        (0..self.nodes).map(NodeId).filter(|node| !path.contains(node)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::MessageModel;
    use super::super::flaw::Flaw;
    use super::super::testing::{CompletedRun, config, in_round};
    use super::*;

    fn oral(path: &[u32], order: BattleOrder) -> Message {
        Message::Oral { path: path.iter().copied().map(NodeId).collect(), order }
    }

    #[test]
    fn messages_with_the_wrong_round_or_sender_are_ignored() {
        let mut general = in_round(2, config(MessageModel::Oral, 1));
        assert!(general.deliver_message(2, oral(&[0, 2], BattleOrder::Attack)).is_empty());
        assert_eq!(
            general.deliver_message(0, oral(&[0], BattleOrder::Attack)),
            ["reached order_in_wrong_round"]
        );
        assert_eq!(
            general.deliver_message(2, oral(&[0, 3], BattleOrder::Attack)),
            ["reached forged_sender_rejected"]
        );
        assert!(
            general.deliver_message(2, oral(&[0, 2], BattleOrder::Retreat)).is_empty(),
            "the path is already known"
        );
        general.round = 3;
        assert!(
            general.deliver_message(2, oral(&[0, 1, 2], BattleOrder::Attack)).is_empty(),
            "the path includes the receiver"
        );
        assert_eq!(general.received.values().collect::<Vec<_>>(), [&BattleOrder::Attack]);
    }

    #[test]
    fn a_loyal_commander_is_obeyed_after_as_many_messages_as_in_the_paper() {
        // With n generals and m traitors, the expected number of messages is (n - 1) + (n - 1)(n - 2) + … + (n - 1) …
        // (n - m - 1).
        for (nodes, traitors) in [(3, 0), (4, 1), (5, 1), (7, 2), (10, 3)] {
            let mut expected = 0;
            let mut of_round = 1;
            for round in 1..=traitors + 1 {
                of_round *= nodes - round;
                expected += of_round;
            }
            let run =
                CompletedRun::simulate(nodes, config(MessageModel::Oral, traitors), |_, _, _| None);
            assert_eq!(run.messages, expected, "OM({traitors}) with {nodes}");
            assert!(run.decisions().iter().all(|order| *order == BattleOrder::Attack));
        }
    }

    /// Tries every combination of orders that one traitor among four generals can send.
    #[test]
    fn four_generals_tolerate_any_traitor() {
        for traitor in 0..4 {
            for forges in 0..64_u32 {
                let mut sent = 0;
                let run =
                    CompletedRun::simulate(4, config(MessageModel::Oral, 1), |from, _, message| {
                        let Message::Oral { path, .. } = message else { return None };
                        if from != NodeId(traitor) {
                            return None;
                        }
                        sent += 1;
                        let order = if forges >> (sent - 1) & 1 == 1 {
                            BattleOrder::Attack
                        } else {
                            BattleOrder::Retreat
                        };
                        Some(Message::Oral { path: path.clone(), order })
                    });
                let loyal: Vec<BattleOrder> =
                    (1..4).filter(|node| *node != traitor).map(|node| run.obeys(node)).collect();
                assert!(loyal.iter().all(|order| *order == loyal[0]), "IC1: {traitor} {forges:b}");
                assert!(
                    traitor == 0 || loyal[0] == BattleOrder::Attack,
                    "IC2: {traitor} {forges:b}"
                );
            }
        }
    }

    #[test]
    fn three_generals_tolerate_none() {
        let forged = |from: NodeId, _: NodeId, message: &Message| match message {
            Message::Oral { path, order } if from == NodeId(2) => {
                Some(Message::Oral { path: path.clone(), order: order.other() })
            }
            _ => None,
        };
        let run = CompletedRun::simulate(3, config(MessageModel::Oral, 1), forged);
        assert_eq!(
            run.obeys(1),
            BattleOrder::Retreat,
            "he cannot tell which of the two is the traitor"
        );
    }

    #[test]
    fn flawed_generals_accept_forged_messages_and_lose_others() {
        let flawed = |flaw| {
            let mut general = in_round(2, config(MessageModel::Oral, 2));
            general.config.flaw = Some(flaw);
            general
        };
        let mut unchecked = flawed(Flaw::SenderNotChecked);
        assert!(unchecked.deliver_message(2, oral(&[0, 3], BattleOrder::Attack)).is_empty());
        let mut overwriting = flawed(Flaw::KeepsOneRelayPerSender);
        overwriting.deliver_message(2, oral(&[0, 2], BattleOrder::Attack));
        overwriting.round = 3;
        overwriting.deliver_message(2, oral(&[0, 3, 2], BattleOrder::Retreat));
        assert_eq!(overwriting.received.values().collect::<Vec<_>>(), [&BattleOrder::Retreat]);
    }
}
