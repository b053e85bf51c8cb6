//! Simulated mining: a random timer stands in for the proof-of-work search, and creates a block when it fires.

use sim_protocol_parts::prelude::*;

use super::block::{Block, BlockHeader, BlockId, Payment};
use super::secret::PrivateChain;
use super::validation::INITIAL_DIFFICULTY;
use super::wire::{Message, Record, Timer};
use super::{MiningStrategy, NakamotoNode};

impl NakamotoNode {
    /// Sets a timer with a random delay, which represents the time needed to mine the next block. Mining is memoryless,
    /// so a miner loses no progress when it starts over on a different parent block.
    pub(super) fn mine(&self, cx: &mut Context<Self>) {
        if self.config.hash_power.is_never() {
            return;
        }
        let alone = u128::from(self.config.interval.as_nanos())
            * u128::from(Probability::CERTAIN_PPM)
            / u128::from(self.config.hash_power.ppm());
        let mean = alone * u128::from(self.next_difficulty(self.mining_parent()))
            / u128::from(INITIAL_DIFFICULTY);
        let mean = Duration::from_nanos(u64::try_from(mean).unwrap_or(u64::MAX));
        cx.set_timer(Timer::Found, DelayDistribution::exponential(mean));
    }

    pub(super) fn on_block_mined(&mut self, cx: &mut Context<Self>) {
        let parent = self.mining_parent();
        let header = BlockHeader {
            parent,
            height: self.tree.height(parent) + 1,
            miner: self.me,
            time: cx.wall().max(self.time_of(parent)),
            work: self.next_difficulty(parent),
        };
        let block = Rc::new(Block::new(header, self.chosen_payments(parent)));
        self.tree.insert(block.clone());
        if self.secret.is_some() {
            self.withhold(cx, block);
        } else {
            cx.persist(Record::Block(block.clone()));
            cx.multicast(self.peers.clone(), Message::Block(block.clone()));
            self.switch(cx, block.id());
        }
        self.mine(cx);
    }

    /// Returns the parent of the block being mined.
    pub(super) fn mining_parent(&self) -> BlockId {
        self.secret.as_ref().map_or_else(|| self.tree.tip(), PrivateChain::tip)
    }

    /// Selects the payments for the next block.
    fn chosen_payments(&self, parent: BlockId) -> Vec<Payment> {
        let most = self.config.max_payments.unwrap_or(usize::MAX);
        if self.config.strategy == MiningStrategy::Honest {
            return self.mempool.values().take(most).copied().collect();
        }
        // Filter out coins that are already spent on this branch. The mempool reflects the public chain, but an
        // attacker's private chain may have spent different coins.
        let back = self.conflicting_payment();
        let others = self.mempool.values().copied().filter(|_| back.is_none());
        let is_unspent = |payment: &Payment| self.tree.spent(payment.coin, parent).is_none();
        back.into_iter().chain(others).filter(is_unspent).take(most).collect()
    }
}
