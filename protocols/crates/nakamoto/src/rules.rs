//! The rules on which the chain rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::block::{BlockId, Payment};
use super::flaw::Flaw;
use super::wire::Message;
use super::{Nakamoto, Ties};

impl Nakamoto {
    /// Whether the chain that ends with a new block is preferred to the old one: the one with the most work, which took the
    /// most hash power, and not the longest. Of two equal chains a node keeps the one that it received first, so that the
    /// others do not divide again at each block.
    #[track_caller]
    pub(super) fn prefers(&self, cx: &mut Context<Self>, new: BlockId, old: BlockId) -> bool {
        let (is, was) = (self.tree.work(new), self.tree.work(old));
        let is_longer = self.tree.height(new) > self.tree.height(old);
        if is_longer != (is > was) {
            cx.reached("length_misleads");
        }
        if self.flaw == Some(Flaw::CountsBlocks) {
            return is_longer;
        }
        if is != was {
            return is > was;
        }
        cx.reached("tied");
        self.flaw == Some(Flaw::LeavesFirstSeen)
            || self.config.ties == Ties::Random && cx.choose(2) == 1
    }

    /// Asks for the missing parent of an orphan: without it, the node could not follow this chain.
    #[track_caller]
    pub(super) fn ask(&self, cx: &mut Context<Self>, from: NodeId, missing: BlockId) {
        if self.flaw != Some(Flaw::NeverAsks) {
            cx.send(from, Message::Ask(missing));
        }
    }

    /// A payment of an abandoned block is made again, unless the new chain includes it.
    pub(super) fn returns(&self, payment: Payment, tip: BlockId) -> bool {
        let is_undone = self.tree.spent(payment.coin, tip).is_none();
        is_undone || self.flaw == Some(Flaw::ReturnsUnchecked)
    }

    /// The payment that spends this payment's coin, and its number of confirmations: 0, if it is in no block. Only the blocks
    /// of the node's chain confirm a payment.
    pub(super) fn standing(&self, payment: Payment) -> Option<(Payment, u32)> {
        if self.flaw == Some(Flaw::CountsOnAnyChain)
            && let Some(block) = self.tree.blocks().find(|it| it.payments().contains(&payment))
        {
            let tip = self.tree.height(self.tree.tip());
            return Some((payment, (tip + 1).saturating_sub(block.header().height)));
        }
        let waiting = || Some((*self.mempool.get(&payment.coin)?, 0));
        self.tree.spent(payment.coin, self.tree.tip()).or_else(waiting)
    }
}
