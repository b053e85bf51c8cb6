//! Tests that the success rates of double spending and selfish mining match the published formulas.

#![expect(clippy::float_arithmetic, reason = "the formulas compute probabilities")]

use std::collections::BTreeMap;

use sim_core::chance::Probability;
use sim_core::client::SingleReplyClient;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::plan::Plan;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::Cluster;
use sim_core::{Duration, MachineId, NodeId, Protocol, Time};
use sim_protocols::nakamoto::predictions::{self, AttackModel};
use sim_protocols::nakamoto::{
    Block, CoinId, Config, MiningStrategy, NakamotoNode, Payment, Request,
};

const ATTACKER: NodeId = NodeId(0);
const MERCHANT: NodeId = NodeId(1);

type Run = Simulation<NakamotoNode, SingleReplyClient<NakamotoNode>>;

/// Sets up two nodes with zero latency. The first is an attacker with `percent` percent of the hash power.
fn run(seed: u64, percent: u32, config: &Config) -> Run {
    let of = |percent| Config { hash_power: Probability::from_percent(percent), ..config.clone() };
    let honest = Config { strategy: MiningStrategy::Honest, ..of(100 - percent) };
    let end = Time::ZERO + Duration::from_secs(5_000 * 3_600);
    let mut setup =
        SimulationSetup::new(seed, Plan::calm(2, end), Cluster::new(vec![of(percent), honest]));
    if config.strategy == MiningStrategy::DoubleSpend {
        let task = Request(Payment { coin: CoinId(7), to: MERCHANT });
        setup.script = vec![ScriptedTask { at: Time::ZERO, through: ATTACKER, task, expect: None }];
    }
    Simulation::new(setup)
}

/// Iterates over the chain that `node` is mining on, newest block first.
fn chain(run: &Run, node: NodeId) -> impl Iterator<Item = &Block> {
    let tree = run.process(MachineId(node.0)).expect("the node is up").tree();
    tree.chain(tree.tip()).map(AsRef::as_ref)
}

/// Runs a double-spending attack. Returns how many blocks the attacker was behind the honest chain when its payment was
/// confirmed, and whether the attacker managed to reverse the payment.
fn double_spend(mut run: Run, confirmations: u32) -> (i32, bool) {
    let is_attacking =
        |run: &Run| run.process(MachineId(0)).is_some_and(|node| node.role() == "thief");
    let mut behind = None;
    while !is_attacking(&run) && run.next_event() {}
    while is_attacking(&run) && run.next_event() {
        if behind.is_none() && chain(&run, ATTACKER).count() == confirmations as usize {
            let tree = run.process(MachineId(0)).expect("the node is up").tree();
            let own = tree.blocks().filter(|block| block.header().miner == ATTACKER).count();
            behind = Some(
                confirmations.cast_signed()
                    - i32::try_from(own).expect("the block count fits in an i32"),
            );
        }
    }
    let is_reversed =
        chain(&run, ATTACKER).flat_map(Block::payments).any(|payment| payment.to == ATTACKER);
    (behind.expect("the attack lasts until the payment is confirmed"), is_reversed)
}

/// Asserts that a proportion observed over `runs` runs is within four standard deviations of `expected`.
fn assert_about(share: f64, expected: f64, runs: f64, what: &str) {
    let sigma = (expected * (1.0 - expected) / runs).sqrt();
    // Widen the tolerance by `1 / runs`, because the normal approximation is poor for small samples.
    assert!(
        (share - expected).abs() <= 4.0 * sigma + 1.0 / runs,
        "{what}: {share:.3}, expected {expected:.3} ± {sigma:.3}"
    );
}

#[test]
fn payments_are_reversed_as_often_as_computed() {
    const RUNS: u32 = 1_000;
    for (percent, confirmations) in [(10, 1), (30, 1), (30, 3), (40, 6)] {
        let (strategy, max_deficit) = (MiningStrategy::DoubleSpend, 12);
        let publish_delay = Duration::ZERO;
        let config =
            Config { strategy, confirmations, max_deficit, publish_delay, ..Config::default() };
        let (q, race) =
            (f64::from(percent) / 100.0, AttackModel { lead: 1, max_deficit: Some(max_deficit) });
        let what = format!("{percent} %, {confirmations} confirmations");
        let mut by_distance: BTreeMap<i32, (f64, f64)> = BTreeMap::new();
        for seed in 0..u64::from(RUNS) {
            let (behind, is_reversed) = double_spend(run(seed, percent, &config), confirmations);
            let (reversed, all) = by_distance.entry(behind).or_default();
            *reversed += f64::from(u8::from(is_reversed));
            *all += 1.0;
        }
        for (behind, (reversed, all)) in &by_distance {
            let expected = predictions::catches_up(q, *behind, race);
            assert_about(reversed / all, expected, *all, &format!("{what}, {behind} behind"));
        }
        let reversed: f64 = by_distance.values().map(|(reversed, _)| reversed).sum();
        let expected = predictions::double_spend(q, confirmations, race);
        assert_about(reversed / f64::from(RUNS), expected, f64::from(RUNS), &what);
    }
}

#[test]
fn selfish_mining_earns_the_computed_share() {
    for percent in [20, 33, 45] {
        let config = Config { strategy: MiningStrategy::Selfish, ..Config::default() };
        let mut run = run(1, percent, &config);
        run.run();
        let miners: Vec<NodeId> = chain(&run, MERCHANT).map(|block| block.header().miner).collect();
        let blocks = miners.len() as f64;
        let own = miners.iter().filter(|miner| **miner == ATTACKER).count() as f64;
        let expected = predictions::selfish_revenue(f64::from(percent) / 100.0, 0.0);
        // A miner's blocks come in streaks and are not independent samples, so use a quarter of the block count as the
        // effective sample size.
        assert_about(own / blocks, expected, blocks / 4.0, &format!("{percent} %"));
    }
}
