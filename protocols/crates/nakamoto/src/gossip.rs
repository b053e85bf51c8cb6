//! Spreads blocks by gossip. A node forwards each block that it accepts, and requests the parent of a block if it does
//! not have it.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId};
use super::wire::{Message, Record};
use super::{MiningStrategy, NakamotoNode};

impl NakamotoNode {
    pub(super) fn on_block(&mut self, cx: &mut Context<Self>, from: NodeId, block: Rc<Block>) {
        if self.tree.contains(block.id()) || self.refused.contains(&block.id()) {
            return;
        }
        let parent = block.header().parent;
        if !self.tree.contains(parent) && !self.refused.contains(&parent) {
            cx.reached("orphaned");
            self.orphans.insert(block.id(), block);
            return self.request_block(cx, from, self.missing_ancestor(parent));
        }
        let tip = self.connect(cx, from, block);
        if tip != self.tree.tip() {
            self.switch(cx, tip);
            self.on_public_tip(cx);
            self.mine(cx);
        }
    }

    pub(super) fn on_block_request(&self, cx: &mut Context<Self>, from: NodeId, id: BlockId) {
        if let Some(block) = self.tree.get(id) {
            cx.send(from, Message::Block(block.clone()));
        }
    }

    /// Follows the chain of orphan blocks backwards from `parent`, and returns the ID of the first block that this node
    /// is missing.
    fn missing_ancestor(&self, parent: BlockId) -> BlockId {
        let below = |id: &BlockId| self.orphans.get(id).map(|orphan| orphan.header().parent);
        std::iter::successors(Some(parent), below).last().unwrap_or(parent)
    }

    /// Validates a block and adds it to the tree, along with any orphan blocks that descend from it. Returns the tip of
    /// the best chain.
    fn connect(&mut self, cx: &mut Context<Self>, from: NodeId, block: Rc<Block>) -> BlockId {
        let mut others = self.peers.clone();
        others.remove(from);
        let mut tip = self.tree.tip();
        let mut ready = vec![block];
        while let Some(block) = ready.pop() {
            let id = block.id();
            let waited = self.orphans.values().filter(|orphan| orphan.header().parent == id);
            let known = ready.len();
            ready.extend(waited.cloned());
            for block in &ready[known..] {
                self.orphans.remove(&block.id());
            }
            if !self.accepts(&block) {
                cx.reached("block_rejected");
                self.refused.insert(id);
                continue;
            }
            self.tree.insert(block.clone());
            cx.persist(Record::Block(block.clone()));
            // A selfish miner does not forward blocks that other miners have mined.
            if self.config.strategy != MiningStrategy::Selfish {
                cx.multicast(others.clone(), Message::Block(block));
            }
            if self.prefers(cx, id, tip) {
                tip = id;
            }
        }
        tip
    }

    /// Restores a block from disk. Blocks are restored in the order in which they originally arrived, so if two chains
    /// have equal work, the node still prefers the chain that it saw first.
    pub(super) fn restore_block(&mut self, block: Rc<Block>) {
        // Validate the block again, because the node may have restarted with different validation rules.
        if !self.accepts(&block) {
            self.refused.insert(block.id());
            return;
        }
        let id = block.id();
        self.tree.insert(block);
        if self.tree.work(id) > self.tree.work(self.tree.tip()) {
            self.tree.switch_to(id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::testing::{block, grow, node, pay};
    use super::*;

    #[test]
    fn a_new_block_is_forwarded_and_mined_on() {
        let mut node = node(Config::default());
        let found = Rc::new(block(&node, BlockId::GENESIS, 1, vec![]));
        let effects = node.deliver_message(1, Message::Block(found.clone()));
        let shown = format!("Block({found:?})");
        assert_eq!(
            effects[..3],
            [format!("write {shown}"), "flush".into(), format!("-> {{n2}} {shown}")]
        );
        assert_eq!((effects.len(), node.tree.tip()), (4, found.id()), "and it mines the next one");
        assert!(
            node.deliver_message(1, Message::Block(found)).is_empty(),
            "a duplicate is ignored"
        );
    }

    #[test]
    fn the_missing_parents_of_an_orphan_are_requested() {
        let (mut ahead, mut node) = (node(Config::default()), node(Config::default()));
        let mut chain = vec![BlockId::GENESIS];
        for secs in 1..=3 {
            chain.push(grow(&mut ahead, chain[chain.len() - 1], secs, vec![]));
        }
        let known =
            |id| Message::Block(ahead.tree.get(id).expect("the block has been mined").clone());
        let asks = |id| vec!["reached orphaned".to_owned(), format!("-> n1 Ask({id})")];
        assert_eq!(node.deliver_message(1, known(chain[3])), asks(chain[2]));
        assert_eq!(node.deliver_message(1, known(chain[2])), asks(chain[1]));
        node.deliver_message(1, known(chain[1]));
        assert_eq!((node.tree.tip(), node.orphans.len()), (chain[3], 0));
        let answer = node.call_handler(|node, cx| node.on_block_request(cx, NodeId(2), chain[1]));
        assert!(answer[0].starts_with("-> n2 Block("), "{answer:?}");
    }

    #[test]
    fn the_descendants_of_a_rejected_block_are_rejected() {
        let mut node = node(Config { max_payments: Some(1), ..Config::default() });
        let large = block(&node, BlockId::GENESIS, 1, vec![pay(1, 1), pay(2, 1)]);
        let (id, header) = (large.id(), *large.header());
        assert_eq!(
            node.deliver_message(1, Message::Block(large.into())),
            ["reached block_rejected"]
        );
        let next = super::super::BlockHeader { parent: id, height: 2, ..header };
        let next = Block::new(next, vec![]);
        assert_eq!(
            node.deliver_message(1, Message::Block(next.into())),
            ["reached block_rejected"]
        );
        assert_eq!(node.tree.tip(), BlockId::GENESIS);
    }
}
