//! Measures the final chain. Of all the chains that the nodes hold at the end of a run, this is the chain with the most
//! total work.

use sim_protocol_parts::prelude::*;

use super::{Block, BlockTree, MiningStrategy, NakamotoNode, NakamotoSubject};

pub(super) const QUANTITIES: &[MetricDefinition<NakamotoSubject>] = &[
    MetricDefinition {
        name: "revenue",
        about: "the fraction of the chain's blocks that were mined by selfish miners",
        gauge: MeasurementFn::Share(revenue),
    },
    MetricDefinition {
        name: "stale_blocks",
        about: "the fraction of all mined blocks that did not end up on the chain",
        gauge: MeasurementFn::Share(stale_blocks),
    },
    MetricDefinition {
        name: "block_interval",
        about: "the time between consecutive blocks of the chain, according to their miners' clocks",
        gauge: MeasurementFn::Lengths(block_intervals),
    },
];

type Run = RunOf<NakamotoSubject>;

fn best(run: &Run) -> Option<&BlockTree> {
    run.processes().map(NakamotoNode::tree).max_by_key(|tree| tree.work(tree.tip()))
}

/// Returns the blocks of the final chain, newest first.
fn chain(run: &Run) -> impl Iterator<Item = &Block> {
    best(run).into_iter().flat_map(|tree| tree.chain(tree.tip())).map(AsRef::as_ref)
}

fn revenue(run: &Run) -> (u64, u64) {
    let selfish = run.processes().filter(|node| node.config.strategy == MiningStrategy::Selfish);
    let selfish: BTreeSet<NodeId> = selfish.map(|node| node.me).collect();
    let own = chain(run).filter(|block| selfish.contains(&block.header().miner));
    (own.count() as u64, chain(run).count() as u64)
}

fn stale_blocks(run: &Run) -> (u64, u64) {
    let all = best(run).map_or(0, |tree| tree.blocks().count() as u64);
    (all - chain(run).count() as u64, all)
}

fn block_intervals(run: &Run) -> Vec<Duration> {
    let found: Vec<Time> = chain(run).map(|block| block.header().time).collect();
    let before = found.iter().skip(1).copied().chain([Time::ZERO]);
    found.iter().zip(before).map(|(found, before)| found.since(before)).collect()
}
