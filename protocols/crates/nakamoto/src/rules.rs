//! The rules that the correctness of proof of work depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::block::{BlockId, Payment};
use super::flaw::Flaw;
use super::wire::Message;
use super::{Nakamoto, Ties};

impl Nakamoto {
    /// Returns whether the chain ending in `new` should replace the one ending in `old`. Total work decides, not
    /// length, because work reflects the hash power spent.
    #[track_caller]
    pub(super) fn prefers(&self, cx: &mut Context<Self>, new: BlockId, old: BlockId) -> bool {
        let (is, was) = (self.tree.work(new), self.tree.work(old));
        let is_longer = self.tree.height(new) > self.tree.height(old);
        if is_longer != (is > was) {
            cx.reached("length_misleads");
        }
        if self.flaw != Some(Flaw::CountsBlocks) {
            is > was || is == was && self.wins_tie(cx)
        } else {
            is_longer
        }
    }

    /// In a tie, a node keeps the chain that it received first, so that the miners do not split again with every block.
    /// It can also be configured to choose at random.
    #[track_caller]
    fn wins_tie(&self, cx: &mut Context<Self>) -> bool {
        cx.reached("tied");
        if self.flaw != Some(Flaw::LeavesFirstSeen) {
            self.config.ties == Ties::Random && cx.choose(2) == 1
        } else {
            true
        }
    }

    /// Asks for the missing parent of an orphan: without it, the node could not follow this chain.
    #[track_caller]
    pub(super) fn ask(&self, cx: &mut Context<Self>, from: NodeId, missing: BlockId) {
        if self.flaw != Some(Flaw::NeverAsks) {
            cx.send(from, Message::Ask(missing));
        }
    }

    /// A payment in an abandoned block returns to the mempool, unless the new chain has spent its coin.
    pub(super) fn returns(&self, payment: Payment, tip: BlockId) -> bool {
        let is_undone = self.tree.spent(payment.coin, tip).is_none();
        is_undone || self.flaw == Some(Flaw::ReturnsUnchecked)
    }

    /// Returns the payment that spends the same coin as `payment`, and its number of confirmations, which is 0 while it
    /// is in the mempool. Only blocks on the node's current chain count as confirmations.
    pub(super) fn confirmation_status(&self, payment: Payment) -> Option<(Payment, u32)> {
        let waiting = || Some((*self.mempool.get(&payment.coin)?, 0));
        let status = self.tree.spent(payment.coin, self.tree.tip()).or_else(waiting);
        if self.flaw == Some(Flaw::CountsOnAnyChain)
            && let Some(block) =
                self.tree.blocks().find(|block| block.payments().contains(&payment))
        {
            let tip = self.tree.height(self.tree.tip());
            return Some((payment, (tip + 1).saturating_sub(block.header().height)));
        }
        status
    }
}
