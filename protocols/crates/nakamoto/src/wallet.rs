//! Tracks each payment from the client's request until it is confirmed and the payee ships the purchased goods.

use sim_protocol_parts::prelude::*;

use super::block::{CoinId, Payment};
use super::wire::{Message, Record, Reply};
use super::{MiningStrategy, NakamotoNode};

/// Tracks the payments whose confirmation this node is waiting for. Also records the incoming payments for which the
/// node has already shipped goods.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Wallet {
    /// Client requests whose payments are not confirmed yet.
    waiting: BTreeMap<RequestId, Payment>,
    /// Payments to this node for which the goods have not been shipped yet.
    due: BTreeSet<Payment>,
    /// The coins in exchange for which this node has shipped goods.
    shipped: BTreeSet<CoinId>,
}

impl NakamotoNode {
    pub(super) fn on_payment_request(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        payment: Payment,
    ) {
        self.wallet.waiting.insert(id, payment);
        self.add_to_mempool(cx, payment);
        // Send the payment on a retry too, because the earlier messages may have been lost.
        cx.multicast(self.peers.clone(), Message::Payment(payment));
        self.settle(cx, |coin| coin == payment.coin);
        self.start_attack(cx, payment);
    }

    pub(super) fn on_payment(&mut self, cx: &mut Context<Self>, from: NodeId, payment: Payment) {
        if self.add_to_mempool(cx, payment) {
            let mut others = self.peers.clone();
            others.remove(from);
            cx.multicast(others, Message::Payment(payment));
            self.settle(cx, |coin| coin == payment.coin);
        }
    }

    /// Adds a payment to the mempool, unless its coin is already spent by a payment in the mempool or on the current
    /// chain. Returns whether the payment was added.
    fn add_to_mempool(&mut self, cx: &mut Context<Self>, payment: Payment) -> bool {
        let known = self.mempool.get(&payment.coin).copied();
        let known = known.or_else(|| Some(self.tree.spent(payment.coin, self.tree.tip())?.0));
        match known {
            None => {
                self.mempool.insert(payment.coin, payment);
                self.expect_payment(payment);
            }
            Some(known) if known != payment => cx.reached("spent_twice"),
            Some(_) => {}
        }
        known.is_none()
    }

    /// If `payment` is to this node, remembers to ship the goods once it is confirmed, unless they have already been
    /// shipped. Attackers skip this, because they would otherwise treat their own double-spends, which they pay to
    /// themselves, as sales.
    pub(super) fn expect_payment(&mut self, payment: Payment) {
        let sells = payment.to == self.me && self.config.strategy == MiningStrategy::Honest;
        if sells && !self.wallet.shipped.contains(&payment.coin) {
            self.wallet.due.insert(payment);
        }
    }

    /// Iterates over the payments for which this node has shipped goods.
    pub(super) fn shipments(&self) -> impl Iterator<Item = Payment> {
        self.wallet.shipped.iter().map(|&coin| Payment { coin, to: self.me })
    }

    pub(super) fn has_shipped_for(&self, coin: CoinId) -> bool {
        self.wallet.shipped.contains(&coin)
    }

    /// Ships the goods for confirmed payments and replies to waiting clients. Only the coins selected by `is_touched`
    /// are considered.
    pub(super) fn settle(&mut self, cx: &mut Context<Self>, is_touched: impl Fn(CoinId) -> bool) {
        let enough = |(_, depth): &(Payment, u32)| *depth >= self.config.confirmations;
        let made = |payment: &Payment| {
            self.confirmation_status(*payment).filter(enough).map(|status| status.0)
        };
        let due: Vec<(Payment, Payment)> =
            (self.wallet.due.iter().filter(|due| is_touched(due.coin)))
                .filter_map(|due| Some((*due, made(due)?)))
                .collect();
        let replies: Vec<(RequestId, Reply)> = (self.wallet.waiting.iter())
            .filter(|(_, wanted)| is_touched(wanted.coin))
            .filter_map(|(id, wanted)| Some((*id, made(wanted)? == *wanted)))
            .map(|(id, is_paid)| (id, if is_paid { Reply::Paid } else { Reply::Spent }))
            .collect();
        for (payment, made) in due {
            self.wallet.due.remove(&payment);
            if made == payment {
                self.wallet.shipped.insert(payment.coin);
                cx.persist(Record::Shipped(payment));
                cx.reached("shipped");
            }
        }
        for (id, reply) in replies {
            self.wallet.waiting.remove(&id);
            cx.reply(id, reply);
        }
    }

    /// Restores the wallet after a restart, from the chain and the disk.
    pub(super) fn restore_wallet(&mut self, shipped: BTreeSet<CoinId>) {
        self.wallet.shipped = shipped;
        let paid: Vec<Payment> = (self.tree.chain(self.tree.tip()))
            .flat_map(|block| block.payments().iter().copied())
            .collect();
        paid.into_iter().for_each(|payment| self.expect_payment(payment));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{block, grow, node, pay};
    use super::super::{BlockId, Config};
    use super::*;
    use sim_protocol_parts::testing::request;

    #[test]
    fn goods_are_shipped_when_enough_blocks_confirm_the_payment() {
        let mut node = node(Config { confirmations: 2, ..Config::default() });
        let effects =
            node.call_handler(|node, cx| node.on_payment_request(cx, request(1), pay(7, 0)));
        assert_eq!(effects, ["-> {n1, n2} Payment(coin 7 to n0)"]);
        let first = grow(&mut node, BlockId::GENESIS, 1, vec![pay(7, 0)]);
        let second = block(&node, first, 2, vec![]);
        let effects = node.deliver_message(1, Message::Block(second.into()));
        let ships = ["write Shipped(coin 7 to n0)", "flush", "reached shipped", "=> c1#1 paid"];
        assert_eq!(effects[3..7], ships);
    }

    #[test]
    fn a_coin_that_paid_another_node_is_spent() {
        let mut node = node(Config { confirmations: 1, ..Config::default() });
        node.deliver_message(1, Message::Payment(pay(7, 1)));
        let effects =
            node.call_handler(|node, cx| node.on_payment_request(cx, request(1), pay(7, 2)));
        assert_eq!(effects[0], "reached spent_twice");
        let first = block(&node, BlockId::GENESIS, 1, vec![pay(7, 1)]);
        let effects = node.deliver_message(1, Message::Block(first.into()));
        assert_eq!(effects[3], "=> c1#1 spent");
    }
}
