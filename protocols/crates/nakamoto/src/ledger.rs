//! Switches a node to a different chain (a reorganisation), and updates its pending payments accordingly.

use sim_protocol_parts::prelude::*;

use super::NakamotoNode;
use super::block::{Block, BlockId, Payment};

impl NakamotoNode {
    /// Switches to the chain that ends with this block.
    pub(super) fn switch(&mut self, cx: &mut Context<Self>, tip: BlockId) {
        let before = self.tree.tip();
        let abandoned = self.tree.blocks_not_in(before, tip);
        let adopted = self.tree.blocks_not_in(tip, before);
        self.tree.switch_to(tip);
        if !abandoned.is_empty() {
            cx.reached("reorganised");
            tracing::info!(node = %self.me, blocks = abandoned.len(), "abandoned");
        }
        if abandoned.len() >= 6 {
            cx.reached("six_block_reorg");
        }
        for payment in payments(&adopted) {
            self.mempool.remove(&payment.coin);
            self.expect_payment(payment);
            if payment.to != self.me && self.has_shipped_for(payment.coin) {
                cx.reached("payment_reversed");
            }
        }
        for payment in payments(&abandoned) {
            if self.returns_to_mempool(payment, tip) {
                cx.reached("payment_undone");
                self.mempool.insert(payment.coin, payment);
            }
        }
        self.settle(cx, |_| true);
    }
}

/// Returns the payments in `blocks`, oldest first. The blocks must be ordered from newest to oldest.
fn payments(blocks: &[Rc<Block>]) -> impl Iterator<Item = Payment> {
    blocks.iter().rev().flat_map(|block| block.payments()).copied()
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::flaw::Flaw;
    use super::super::testing::{grow, node, pay};
    use super::*;

    #[test]
    fn payments_of_abandoned_blocks_return_unless_the_new_chain_includes_them() {
        for (flaw, waits) in [
            (None, vec![pay(2, 1)]),
            (Some(Flaw::ReorgDuplicatesPayments), vec![pay(1, 1), pay(2, 1)]),
        ] {
            let mut node = node(Config::default());
            node.config.flaw = flaw;
            grow(&mut node, BlockId::GENESIS, 1, vec![pay(1, 1), pay(2, 1)]);
            assert!(node.mempool.is_empty());
            let other = grow(&mut node, BlockId::GENESIS, 2, vec![pay(1, 1)]);
            grow(&mut node, other, 3, vec![]);
            assert_eq!(node.mempool.values().copied().collect::<Vec<_>>(), waits);
        }
    }
}
