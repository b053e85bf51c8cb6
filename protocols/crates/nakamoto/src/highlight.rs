//! Selects what the HTML timeline shows of a node: its chains, and what it has shipped or rejected.

use sim_core::subject::{BlockSummary, StateSummaryWriter};

use super::{Block, BlockId, MiningStrategy, NakamotoNode, Payment};

/// The number of shipments and of rejected blocks that the timeline reads.
const MAX_NOTES: usize = 64;

impl NakamotoNode {
    pub(super) fn highlight(&self, highlights: &mut dyn StateSummaryWriter) {
        let block = |id| self.tree.get(BlockId(id)).map(|block| summary(block));
        let tip = self.tree.tip();
        highlights.chain(tip.0, &block);
        // An attacker mines on its secret chain, so the plot shows the race between the two chains.
        highlights.number("chain height", self.tree.height(self.mining_parent()).into());
        highlights.field("public tip", &tip);
        highlights.field("hash power", &format_args!("{}", self.config.hash_power));
        highlights.field("pending payments", &self.mempool.len());
        if self.config.strategy != MiningStrategy::Honest {
            highlights.attacker();
        }
        if let Some(secret) = &self.secret {
            highlights.secret_chain(secret.tip().0, &block);
            highlights.field("secret blocks", &secret.len());
        }
        for payment in self.shipments().take(MAX_NOTES) {
            highlights.transaction(&payment, "shipped the goods");
        }
        let limit = self.config.max_payments.map(|most| format!(" (size limit: {most} payments)"));
        let rejection = format!("rejected this block{}", limit.unwrap_or_default());
        for id in self.refused.iter().take(MAX_NOTES) {
            highlights.block_note(id.0, &rejection);
        }
    }
}

fn summary(block: &Block) -> BlockSummary {
    let describe = |payment: &Payment| (payment.coin.to_string(), payment.to_string());
    let mut summary = BlockSummary::new(block.id().to_string(), block.header().parent.0);
    summary.creator = Some(block.header().miner);
    summary.transactions = block.payments().iter().map(describe).collect();
    summary
}
