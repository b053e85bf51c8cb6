//! Block validation and difficulty adjustment.

use sim_protocol_parts::prelude::*;

use super::NakamotoNode;
use super::block::{Block, BlockId, CoinId};

/// The initial difficulty. It equals the work that the network's entire hash power performs in one
/// [`interval`](super::Config::interval).
pub(super) const INITIAL_DIFFICULTY: u64 = 1_000;

/// The maximum factor by which one adjustment changes the difficulty.
const MAX_ADJUSTMENT: u128 = 4;

impl NakamotoNode {
    /// Returns whether a block is valid and within this node's size limit. The node must already have seen the block's
    /// parent.
    pub(super) fn accepts(&self, block: &Block) -> bool {
        let header = block.header();
        let coins: Vec<CoinId> = block.payments().iter().map(|payment| payment.coin).collect();
        let is_new = |(place, coin): (usize, &CoinId)| {
            !coins[..place].contains(coin) && self.tree.spent(*coin, header.parent).is_none()
        };
        self.tree.contains(header.parent)
            && header.height == self.tree.height(header.parent) + 1
            && header.time >= self.time_of(header.parent)
            && header.work == self.next_difficulty(header.parent)
            && self.config.max_payments.is_none_or(|most| coins.len() <= most)
            && coins.iter().enumerate().all(is_new)
    }

    /// Returns the difficulty of a child of `parent`. It equals the parent's difficulty unless an adjustment is due, in
    /// which case it depends on the time since the last adjustment.
    pub(super) fn next_difficulty(&self, parent: BlockId) -> u64 {
        let Some(last) = self.tree.get(parent) else { return INITIAL_DIFFICULTY };
        let header = last.header();
        let is_due = |period: &u32| header.height.checked_rem(*period) == Some(0);
        let Some(period) = self.config.retarget.filter(is_due) else {
            return header.work;
        };
        let before = self.tree.chain(parent).nth(period as usize);
        let took = header.time.since(before.map_or(Time::ZERO, |block| block.header().time));
        let should = u128::from(self.config.interval.as_nanos()) * u128::from(period);
        let took =
            u128::from(took.as_nanos()).clamp(should / MAX_ADJUSTMENT, should * MAX_ADJUSTMENT);
        let work = u128::from(header.work) * should / took.max(1);
        u64::try_from(work).unwrap_or(u64::MAX).max(1)
    }

    /// Returns when a block was mined, according to its miner's clock, or zero for the genesis block.
    pub(super) fn time_of(&self, id: BlockId) -> Time {
        self.tree.get(id).map_or(Time::ZERO, |block| block.header().time)
    }
}

#[cfg(test)]
mod tests {
    use super::super::Config;
    use super::super::testing::{block, node, pay};
    use super::*;

    #[test]
    fn a_coin_is_spent_once_on_a_chain() {
        let mut node = node(Config::default());
        let first = block(&node, BlockId::GENESIS, 1, vec![pay(7, 1)]);
        assert!(node.accepts(&first));
        node.tree.insert(first.clone().into());
        assert!(!node.accepts(&block(&node, first.id(), 2, vec![pay(7, 2)])));
        assert!(!node.accepts(&block(&node, first.id(), 2, vec![pay(7, 1)])), "to the same node");
        assert!(
            node.accepts(&block(&node, BlockId::GENESIS, 2, vec![pay(7, 2)])),
            "on another chain"
        );
        assert!(!node.accepts(&block(&node, BlockId::GENESIS, 2, vec![pay(7, 1), pay(7, 2)])));
    }

    #[test]
    fn blocks_that_are_found_too_fast_raise_the_difficulty() {
        for (minutes, work) in [(10, 1_000), (5, 2_000), (1, 4_000), (20, 500), (100, 250)] {
            let config = Config { retarget: Some(2), ..Config::default() };
            let mut node = node(config);
            let mut tip = BlockId::GENESIS;
            for height in 1..=2 {
                assert_eq!(node.next_difficulty(tip), INITIAL_DIFFICULTY);
                let found = block(&node, tip, height * minutes * 60, vec![]);
                tip = found.id();
                node.tree.insert(found.into());
            }
            assert_eq!(node.next_difficulty(tip), work, "{minutes} minutes each");
        }
    }

    #[test]
    fn a_period_of_zero_blocks_never_adjusts_the_difficulty() {
        let mut node = node(Config { retarget: Some(0), ..Config::default() });
        let found = block(&node, BlockId::GENESIS, 60, vec![]);
        let tip = found.id();
        node.tree.insert(found.into());
        assert_eq!(node.next_difficulty(tip), INITIAL_DIFFICULTY);
    }
}
