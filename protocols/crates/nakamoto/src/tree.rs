//! The tree of accepted blocks, and the node's current chain within it.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockId, CoinId, Payment};

/// The blocks that a node accepted.
#[derive(Clone)]
pub struct BlockTree {
    /// The blocks in order of arrival, so a parent always has a lower index than its children.
    entries: Vec<BlockEntry>,
    /// The index of each block in `entries`.
    indices: BTreeMap<BlockId, usize>,
    /// The blocks that spend each coin, on any branch.
    spends: BTreeMap<CoinId, Vec<BlockId>>,
    /// The indices of the blocks on the current chain, starting at height 1.
    current: Vec<usize>,
    tip: BlockId,
}

/// A block and its position in the tree.
#[derive(Clone, CustomDebug)]
struct BlockEntry {
    block: Rc<Block>,
    /// The total proof of work of this block and all its ancestors.
    total: u64,
    /// The index of the parent block, or `None` if the parent is the genesis block.
    #[debug(skip)]
    parent: Option<usize>,
}

impl BlockTree {
    pub(super) const fn new() -> Self {
        Self {
            entries: Vec::new(),
            indices: BTreeMap::new(),
            spends: BTreeMap::new(),
            current: Vec::new(),
            tip: BlockId::GENESIS,
        }
    }

    /// Returns the last block of the node's current chain.
    #[must_use]
    pub const fn tip(&self) -> BlockId {
        self.tip
    }

    /// Returns the block with this ID. Returns `None` for an unknown ID and for the genesis block.
    #[must_use]
    pub fn get(&self, id: BlockId) -> Option<&Rc<Block>> {
        self.index(id).map(|index| &self.entries[index].block)
    }

    /// Iterates over all blocks except the genesis block, in arbitrary order.
    pub fn blocks(&self) -> impl Iterator<Item = &Rc<Block>> {
        self.indices.values().map(|&index| &self.entries[index].block)
    }

    /// Iterates over a block and its ancestors, excluding the genesis block.
    pub fn chain(&self, from: BlockId) -> impl Iterator<Item = &Rc<Block>> {
        self.ancestry(from).map(|index| &self.entries[index].block)
    }

    pub(super) fn contains(&self, id: BlockId) -> bool {
        id == BlockId::GENESIS || self.index(id).is_some()
    }

    /// Returns the distance from a block to the genesis block.
    pub(super) fn height(&self, id: BlockId) -> u32 {
        self.get(id).map_or(0, |block| block.header().height)
    }

    /// Returns the total proof of work of a block and all its ancestors.
    pub(super) fn work(&self, id: BlockId) -> u64 {
        self.index(id).map_or(0, |index| self.entries[index].total)
    }

    /// Returns the payment that spends `coin` on the chain ending in `tip`, and its number of confirmations.
    pub(super) fn spent(&self, coin: CoinId, tip: BlockId) -> Option<(Payment, u32)> {
        let spenders = self.spends.get(&coin)?;
        let is_spender = |index: usize| spenders.contains(&self.entries[index].block.id());
        // Walk back from `tip`, but stop once the branch joins the node's current chain. For older blocks, it is faster
        // to go through the blocks that spend the coin and test whether each is on that chain.
        let mut found =
            self.ancestry(tip).find(|&index| self.is_current(index) || is_spender(index))?;
        if !is_spender(found) {
            let spenders = spenders.iter().filter_map(|&id| self.index(id));
            found = spenders.filter(|&index| index < found && self.is_current(index)).max()?;
        }
        let block = &self.entries[found].block;
        let depth = self.height(tip) - block.header().height + 1;
        let payment = block.payments().iter().find(|payment| payment.coin == coin)?;
        Some((*payment, depth))
    }

    /// Returns the blocks of `chain` that are not in `other`, newest first. The result is empty if the tip of `chain`
    /// is unknown.
    pub(super) fn blocks_not_in(&self, chain: BlockId, other: BlockId) -> Vec<Rc<Block>> {
        let mut others = self.ancestry(other).peekable();
        let branch = self.ancestry(chain).take_while(|&index| {
            while others.next_if(|&other| other > index).is_some() {}
            others.peek() != Some(&index)
        });
        branch.map(|index| Rc::clone(&self.entries[index].block)).collect()
    }

    /// Adds a block whose parent is known.
    pub(super) fn insert(&mut self, block: Rc<Block>) {
        let total = self.work(block.header().parent) + block.header().work;
        for payment in block.payments() {
            self.spends.entry(payment.coin).or_default().push(block.id());
        }
        let parent = self.index(block.header().parent);
        self.indices.entry(block.id()).or_insert_with(|| {
            self.entries.push(BlockEntry { block, total, parent });
            self.entries.len() - 1
        });
    }

    /// Makes the chain that ends in `tip` the current one.
    pub(super) fn switch_to(&mut self, tip: BlockId) {
        let mut next = self.index(tip);
        self.current.resize(self.height(tip) as usize, usize::MAX);
        for slot in self.current.iter_mut().rev() {
            let Some(index) = next.filter(|index| index != slot) else { break };
            *slot = index;
            next = self.entries[index].parent;
        }
        self.tip = tip;
    }

    fn index(&self, id: BlockId) -> Option<usize> {
        // Try the last three blocks before searching the map, because most queries are about the newest blocks.
        let mut newest = (0..self.entries.len()).rev().take(3);
        newest
            .find(|&index| self.entries[index].block.id() == id)
            .or_else(|| self.indices.get(&id).copied())
    }

    /// Iterates over the indices in `entries` of a block and its ancestors. The indices are in descending order.
    fn ancestry(&self, from: BlockId) -> impl Iterator<Item = usize> {
        std::iter::successors(self.index(from), |&index| self.entries[index].parent)
    }

    fn is_current(&self, index: usize) -> bool {
        self.current.get(self.entries[index].block.header().height as usize - 1) == Some(&index)
    }
}

/// Compares two trees without regard to the blocks' indices, which depend on the order in which the blocks arrived. The
/// `Hash` and `Debug` implementations ignore the indices too.
impl PartialEq for BlockTree {
    fn eq(&self, other: &Self) -> bool {
        self.tip == other.tip && self.spends == other.spends && self.blocks().eq(other.blocks())
    }
}

impl Eq for BlockTree {}

impl Hash for BlockTree {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.tip, &self.spends, self.entries.len()).hash(state);
        self.blocks().for_each(|block| block.hash(state));
    }
}

impl fmt::Debug for BlockTree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let blocks: BTreeMap<_, _> =
            self.entries.iter().map(|entry| (entry.block.id(), entry)).collect();
        f.debug_struct("BlockTree")
            .field("blocks", &blocks)
            .field("spends", &self.spends)
            .field("tip", &self.tip)
            .finish()
    }
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::testing::{block, node, pay};
    use super::*;

    #[test]
    fn queries_agree_with_a_walk_of_the_chain_whichever_chain_is_current() {
        let mut node = node(Config::default());
        let mut ids = vec![BlockId::GENESIS];
        for (secs, parent) in (1..).zip([0, 1, 1, 2, 0, 3, 4, 6, 5, 7, 8]) {
            let block = block(&node, ids[parent], secs, vec![pay(secs % 3, 1)]);
            ids.push(block.id());
            node.tree.insert(block.into());
        }
        let tree = &mut node.tree;
        for (&current, &tip) in ids.iter().cartesian_product(&ids) {
            tree.switch_to(current);
            for payment in (0..4).map(|coin| pay(coin, 1)) {
                let walked =
                    (1..).zip(tree.chain(tip)).find(|(_, block)| block.payments() == [payment]);
                assert_eq!(
                    tree.spent(payment.coin, tip),
                    walked.map(|(depth, _)| (payment, depth))
                );
            }
            let branch =
                tree.chain(tip).filter(|block| tree.chain(current).all(|other| other != *block));
            assert!(branch.eq(&tree.blocks_not_in(tip, current)));
        }
    }
}
