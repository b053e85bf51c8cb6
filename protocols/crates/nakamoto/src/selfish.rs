//! Selfish mining (Eyal and Sirer 2014, Algorithm 1), in which a miner withholds its blocks so that honest miners waste
//! work on branches that will be abandoned.

use sim_protocol_parts::prelude::*;

use super::NakamotoNode;
use super::secret::PrivateChain;

impl NakamotoNode {
    /// Responds to a public block by publishing withheld blocks, so that other miners waste work on a branch that will
    /// be abandoned.
    pub(super) fn answer_public_block(&mut self, cx: &mut Context<Self>) {
        let Some(secret) = &self.secret else { return };
        let (own, public) = (self.tree.height(secret.tip()), self.tree.height(self.tree.tip()));
        match own.checked_sub(public) {
            // The public chain is ahead, so start again from its tip.
            None => self.secret = Some(PrivateChain::on(self.tree.tip())),
            // The lead has shrunk to one block, so publish everything before the public chain catches up.
            Some(1) => self.publish(cx, own),
            // Publish just enough blocks to tie with the public chain. Miners that receive them first will build on
            // them.
            Some(_) => self.publish(cx, public),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, grow, node};
    use super::super::{BlockId, Config, MiningStrategy};
    use super::*;

    fn selfish(found: u32) -> Node {
        let mut node = node(Config { strategy: MiningStrategy::Selfish, ..Config::default() });
        node.boot();
        for _ in 0..found {
            finds(&mut node);
        }
        node
    }

    /// Makes the node mine a block, and returns the number of blocks that it publishes.
    fn finds(node: &mut Node) -> usize {
        let effects = node.call_handler(|node, cx| node.on_block_mined(cx));
        effects.iter().filter(|effect| effect.starts_with("-> ")).count()
    }

    /// Delivers a block mined by another node on top of `on`, and returns how many blocks the selfish miner is still
    /// withholding afterwards.
    fn left(node: &mut Node, on: BlockId) -> usize {
        grow(node, on, 1, vec![]);
        node.secret.as_ref().map_or(0, PrivateChain::len)
    }

    #[test]
    fn a_selfish_miner_publishes_as_few_blocks_as_possible() {
        // With a lead of one block, the miner publishes its withheld block to create a tie. The next block to be mined
        // breaks the tie.
        let mut node = selfish(1);
        assert_eq!(left(&mut node, BlockId::GENESIS), 0);
        assert_ne!(node.mining_parent(), node.tree.tip());
        assert_eq!(finds(&mut node), 1, "it won");
        assert_eq!(node.mining_parent(), node.tree.tip());
        // With a lead of two blocks, the miner publishes both and wins.
        let mut node = selfish(2);
        assert_eq!(left(&mut node, BlockId::GENESIS), 0);
        assert_eq!(node.mining_parent(), node.tree.tip());
        // With a larger lead, the miner publishes one block for each public block.
        assert_eq!(left(&mut selfish(4), BlockId::GENESIS), 3);
        // With no lead, the miner adopts the public chain.
        let mut node = selfish(0);
        left(&mut node, BlockId::GENESIS);
        assert_eq!(node.mining_parent(), node.tree.tip());
    }
}
