//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::block::{BlockId, Payment};
use super::flaw::Flaw;
use super::wire::Message;
use super::{NakamotoNode, TieBreakRule};

impl NakamotoNode {
    /// Returns whether the chain ending in `new` should replace the chain ending in `old`. Chains are compared by total
    /// work rather than by length, because work measures how much hash power went into them.
    #[track_caller]
    pub(super) fn prefers(&self, cx: &mut Context<Self>, new: BlockId, old: BlockId) -> bool {
        let (is, was) = (self.tree.work(new), self.tree.work(old));
        let is_longer = self.tree.height(new) > self.tree.height(old);
        if is_longer != (is > was) {
            cx.reached("longer_chain_not_heavier");
        }
        if self.config.flaw != Some(Flaw::PrefersLengthToWork) {
            is > was || is == was && self.wins_tie(cx)
        } else {
            is_longer
        }
    }

    /// Returns whether a new chain replaces the current chain when both have the same total work. By default, a node
    /// keeps the chain that it received first, so that miners do not keep switching between competing blocks. A node
    /// can also be configured to choose at random.
    #[track_caller]
    fn wins_tie(&self, cx: &mut Context<Self>) -> bool {
        cx.reached("equal_work_fork");
        if self.config.flaw != Some(Flaw::LastSeenWinsTies) {
            self.config.ties == TieBreakRule::Random && cx.choose(2) == 1
        } else {
            true
        }
    }

    /// Requests the missing ancestor of an orphan block. Without that ancestor, the node could never switch to the
    /// orphan's chain.
    #[track_caller]
    pub(super) fn request_block(&self, cx: &mut Context<Self>, from: NodeId, missing: BlockId) {
        if self.config.flaw != Some(Flaw::NeverFetchesMissingParent) {
            cx.send(from, Message::Ask(missing));
        }
    }

    /// Returns whether a payment from an abandoned block goes back into the mempool. It does unless its coin has
    /// already been spent on the new chain.
    pub(super) fn returns_to_mempool(&self, payment: Payment, tip: BlockId) -> bool {
        let is_undone = self.tree.spent(payment.coin, tip).is_none();
        is_undone || self.config.flaw == Some(Flaw::ReorgDuplicatesPayments)
    }

    /// Looks up the known payment that spends `payment.coin`, which may be `payment` itself or a conflicting payment.
    /// Returns it with its number of confirmations, which is 0 if it is still in the mempool. Only blocks on the node's
    /// current chain count as confirmations.
    pub(super) fn confirmation_status(&self, payment: Payment) -> Option<(Payment, u32)> {
        let waiting = || Some((*self.mempool.get(&payment.coin)?, 0));
        let status = self.tree.spent(payment.coin, self.tree.tip()).or_else(waiting);
        if self.config.flaw == Some(Flaw::CountsStaleConfirmations)
            && let Some(block) =
                self.tree.blocks().find(|block| block.payments().contains(&payment))
        {
            let tip = self.tree.height(self.tree.tip());
            return Some((payment, (tip + 1).saturating_sub(block.header().height)));
        }
        status
    }
}
