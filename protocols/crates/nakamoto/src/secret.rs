//! Private chains, which consist of blocks that an attacker has mined but not yet published.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId};
use super::wire::{Message, Record};
use super::{MiningStrategy, NakamotoNode};

/// An attacker's chain, whose newest blocks have not been published.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct PrivateChain {
    tip: BlockId,
    /// The withheld blocks, oldest first.
    blocks: VecDeque<Rc<Block>>,
}

impl PrivateChain {
    /// Creates an empty secret chain on top of `tip`.
    pub(super) const fn on(tip: BlockId) -> Self {
        Self { tip, blocks: VecDeque::new() }
    }

    pub(super) const fn tip(&self) -> BlockId {
        self.tip
    }

    /// Returns the number of withheld blocks.
    pub(super) fn len(&self) -> usize {
        self.blocks.len()
    }
}

impl NakamotoNode {
    /// Adds a newly mined block to the secret chain.
    pub(super) fn withhold(&mut self, cx: &mut Context<Self>, block: Rc<Block>) {
        let Some(secret) = &mut self.secret else { return };
        let was_even = self.tree.height(secret.tip) == self.tree.height(self.tree.tip());
        let is_race = was_even && secret.tip != self.tree.tip();
        tracing::debug!(node = %self.me, ?block, "kept secret");
        secret.tip = block.id();
        secret.blocks.push_back(block);
        match self.config.strategy {
            MiningStrategy::Selfish if is_race => self.publish(cx, u32::MAX),
            _ => self.advance_attack(cx),
        }
    }

    /// Applies the miner's strategy when the tip of the public chain changes.
    pub(super) fn on_public_tip(&mut self, cx: &mut Context<Self>) {
        match self.config.strategy {
            MiningStrategy::Honest => {}
            MiningStrategy::DoubleSpend => self.advance_attack(cx),
            MiningStrategy::Selfish => self.answer_public_block(cx),
        }
    }

    /// Publishes the withheld blocks up to this height.
    pub(super) fn publish(&mut self, cx: &mut Context<Self>, height: u32) {
        let Some(secret) = &mut self.secret else { return };
        let known = secret.blocks.partition_point(|block| block.header().height <= height);
        let published: Vec<Rc<Block>> = secret.blocks.drain(..known).collect();
        let mut tip = self.tree.tip();
        for block in published {
            cx.persist(Record::Block(block.clone()));
            if self.prefers(cx, block.id(), tip) {
                tip = block.id();
            }
            cx.multicast(self.peers.clone(), Message::Block(block));
        }
        if tip != self.tree.tip() {
            self.switch(cx, tip);
        }
    }
}
