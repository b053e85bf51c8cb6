//! The tree of accepted blocks, and the node's current chain within it.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId, Coin, Payment};

/// The blocks that a node accepted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Tree {
    blocks: BTreeMap<BlockId, Known>,
    /// The blocks that spend each coin, on any branch.
    spends: BTreeMap<Coin, Vec<BlockId>>,
    tip: BlockId,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Known {
    block: Rc<Block>,
    /// The work in the block and all its ancestors.
    total: u64,
}

impl Tree {
    pub(super) const fn new() -> Self {
        Self { blocks: BTreeMap::new(), spends: BTreeMap::new(), tip: BlockId::GENESIS }
    }

    /// Returns the last block of the node's current chain.
    #[must_use]
    pub const fn tip(&self) -> BlockId {
        self.tip
    }

    /// Returns the block with this ID, or `None` if it is unknown or the genesis block.
    #[must_use]
    pub fn get(&self, id: BlockId) -> Option<&Rc<Block>> {
        self.blocks.get(&id).map(|known| &known.block)
    }

    /// Iterates over all blocks except the genesis block, in arbitrary order.
    pub fn blocks(&self) -> impl Iterator<Item = &Rc<Block>> {
        self.blocks.values().map(|known| &known.block)
    }

    /// Iterates over a block and its ancestors, excluding the genesis block.
    pub fn chain(&self, from: BlockId) -> impl Iterator<Item = &Rc<Block>> {
        std::iter::successors(self.get(from), |block| self.get(block.header().parent))
    }

    pub(super) fn contains(&self, id: BlockId) -> bool {
        id == BlockId::GENESIS || self.blocks.contains_key(&id)
    }

    /// The distance from a block to the genesis block.
    pub(super) fn height(&self, id: BlockId) -> u32 {
        self.get(id).map_or(0, |block| block.header().height)
    }

    /// The work in a block and all its ancestors.
    pub(super) fn work(&self, id: BlockId) -> u64 {
        self.blocks.get(&id).map_or(0, |known| known.total)
    }

    /// Returns the payment that spends `coin` on the chain ending in `tip`, and its number of confirmations.
    pub(super) fn spent(&self, coin: Coin, tip: BlockId) -> Option<(Payment, u32)> {
        let spend_it = self.spends.get(&coin)?;
        let mut chain = (1..).zip(self.chain(tip));
        let (depth, block) = chain.find(|(_, block)| spend_it.contains(&block.id()))?;
        let payment = block.payments().iter().find(|payment| payment.coin == coin)?;
        Some((*payment, depth))
    }

    /// Returns the blocks of `chain` that are not in `other`, newest first. The result is empty if the tip of `chain`
    /// is unknown.
    pub(super) fn beyond(&self, chain: BlockId, other: BlockId) -> Vec<Rc<Block>> {
        let (mut here, mut there) = (chain, other);
        let mut beyond = Vec::new();
        while here != there {
            let down = |id: BlockId| self.get(id).map_or(BlockId::GENESIS, |it| it.header().parent);
            if here != BlockId::GENESIS && self.height(here) >= self.height(there) {
                beyond.extend(self.get(here).cloned());
                here = down(here);
            } else {
                there = down(there);
            }
        }
        beyond
    }

    /// Adds a block whose parent is known.
    pub(super) fn insert(&mut self, block: Rc<Block>) {
        let total = self.work(block.header().parent) + block.header().work;
        for payment in block.payments() {
            self.spends.entry(payment.coin).or_default().push(block.id());
        }
        self.blocks.insert(block.id(), Known { block, total });
    }

    pub(super) const fn switch_to(&mut self, tip: BlockId) {
        self.tip = tip;
    }
}
