//! The double-spend attack. The attacker reverses a payment by secretly mining a chain that omits the payment, and then
//! publishing that chain (Nakamoto 2008, §11).

use sim_protocol_parts::prelude::*;

use super::block::Payment;
use super::secret::PrivateChain;
use super::wire::Timer;
use super::{MiningStrategy, NakamotoNode};

/// A double-spend attack in progress: the payment to reverse, and whether the goods that it bought have arrived.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct DoubleSpendAttack {
    paid: Payment,
    goods: ShipmentStatus,
}

/// The delivery status of the goods that the attacker has paid for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum ShipmentStatus {
    /// The payment does not have enough confirmations yet.
    Unpaid,
    /// The payment is confirmed: the goods are on their way.
    Shipped,
    /// The attacker has received the goods, and can now try to reverse the payment.
    Received,
}

impl NakamotoNode {
    /// Starts a secret chain that forks off before the block that will include the payment.
    pub(super) fn start_attack(&mut self, cx: &mut Context<Self>, paid: Payment) {
        let is_free = self.config.strategy == MiningStrategy::DoubleSpend && self.attack.is_none();
        if !is_free || self.tree.spent(paid.coin, self.tree.tip()).is_some() {
            return;
        }
        cx.reached("attack_started");
        self.attack = Some(DoubleSpendAttack { paid, goods: ShipmentStatus::Unpaid });
        self.secret = Some(PrivateChain::on(self.tree.tip()));
        self.advance_attack(cx);
    }

    /// Returns the double-spending payment, in which the attacker pays itself the coin that it has already spent on the
    /// goods.
    pub(super) fn conflicting_payment(&self) -> Option<Payment> {
        self.attack.map(|attack| Payment { coin: attack.paid.coin, to: self.me })
    }

    pub(super) fn on_goods_received(&mut self, cx: &mut Context<Self>) {
        if let Some(attack) = &mut self.attack {
            attack.goods = ShipmentStatus::Received;
        }
        self.advance_attack(cx);
        self.mine(cx);
    }

    /// Publishes the secret chain if the goods have arrived and the secret chain has more work than the public chain.
    /// Abandons the attack if the secret chain has fallen too far behind.
    pub(super) fn advance_attack(&mut self, cx: &mut Context<Self>) {
        let (Some(mut attack), Some(secret)) = (self.attack, &self.secret) else { return };
        let (own, public) = (secret.tip(), self.tree.tip());
        let enough = |(made, depth)| made == attack.paid && depth >= self.config.confirmations;
        if attack.goods == ShipmentStatus::Unpaid
            && self.confirmation_status(attack.paid).is_some_and(enough)
        {
            attack.goods = ShipmentStatus::Shipped;
            self.attack = Some(attack);
            cx.set_timer(Timer::Goods, self.config.publish_delay);
        }
        if attack.goods == ShipmentStatus::Received && self.tree.work(own) > self.tree.work(public)
        {
            cx.reached("private_chain_published");
            self.publish(cx, u32::MAX);
        } else if self.tree.height(public) >= self.tree.height(own) + self.config.max_deficit {
            cx.reached("attack_abandoned");
        } else {
            return;
        }
        (self.attack, self.secret) = (None, None);
        cx.cancel_timer(Timer::Goods);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, grow, node, pay};
    use super::super::{BlockId, Config};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Returns an attacker that has paid node 1.
    fn attacker() -> Node {
        let strategy = MiningStrategy::DoubleSpend;
        let mut node =
            node(Config { strategy, confirmations: 1, max_deficit: 2, ..Config::default() });
        node.call_handler(|node, cx| node.on_payment_request(cx, request(1), pay(7, 1)));
        node
    }

    #[test]
    fn an_attacker_publishes_its_chain_when_it_has_the_goods_and_the_most_work() {
        let mut node = attacker();
        for _ in 0..2 {
            let effects = node.call_handler(|node, cx| node.on_block_mined(cx));
            assert!(effects.iter().all(|effect| effect.starts_with("timer")), "{effects:?}");
        }
        grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 1)]);
        assert!(node.secret.is_some(), "the goods are on their way");
        let effects = node.call_handler(|node, cx| node.on_goods_received(cx));
        assert_eq!(effects[0], "reached private_chain_published");
        assert_eq!(effects.iter().filter(|effect| effect.starts_with("-> ")).count(), 2);
        assert_eq!(node.tree.spent(pay(7, 1).coin, node.tree.tip()), Some((pay(7, 0), 2)));
        assert!(node.secret.is_none());
    }

    #[test]
    fn an_attacker_gives_up_when_it_is_too_far_behind() {
        let mut node = attacker();
        let first = grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 1)]);
        assert!(node.secret.is_some());
        let second = grow(&mut node, first, 2, vec![]);
        assert!(node.secret.is_none());
        assert_eq!(node.mining_parent(), second);
    }
}
