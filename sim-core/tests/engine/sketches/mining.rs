//! A model of proof-of-work mining, in which the time to find a block is exponentially distributed. Each miner needs
//! only one timer. The distribution is memoryless, so a miner can simply reset its timer to a new random duration
//! whenever a block arrives.

use sim_core::chance::DelayDistribution;
use sim_core::client::NoClient;
use sim_core::internal::plan::Plan;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, Time};

#[derive(Debug)]
struct Miner {
    /// The mean time that this miner takes to find a block.
    mean: Duration,
    height: u64,
    /// The node that mined the latest block in this miner's chain.
    tip: NodeId,
}

#[derive(Clone, Hash, Debug)]
struct Block {
    height: u64,
}

impl Protocol for Miner {
    type Config = Duration;
    type Message = Block;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Duration>) -> Self {
        Self { mean: *cluster.config(me), height: 0, tip: me }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), DelayDistribution::exponential(self.mean));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.extend(cx, self.height + 1, cx.me());
        cx.broadcast(Block { height: self.height });
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, block: Block) {
        if block.height > self.height {
            self.extend(cx, block.height, from);
        }
    }
}

impl Miner {
    fn extend(&mut self, cx: &mut Context<Self>, height: u64, tip: NodeId) {
        (self.height, self.tip) = (height, tip);
        cx.set_timer((), DelayDistribution::exponential(self.mean));
    }
}

/// Simulates mining for `seconds` with no network latency, and returns the height of the chain. `means` gives each
/// miner's mean time to find a block, in seconds.
fn height(seed: u64, means: &[u64], seconds: u64) -> u64 {
    let end = Time::ZERO + Duration::from_secs(seconds);
    let configs = means.iter().map(|&mean| Duration::from_secs(mean)).collect();
    let plan = Plan::calm(u32::try_from(means.len()).unwrap(), end);
    let mut run =
        Simulation::<Miner, NoClient>::new(SimulationSetup::new(seed, plan, Cluster::new(configs)));
    run.run();
    assert_eq!(run.violation(), None);
    run.process(MachineId(0)).unwrap().height
}

#[test]
fn the_mean_block_interval_is_that_of_all_rates_together() {
    // The miners find 1/10, 1/20 and 1/20 blocks per second, or 1/5 in total. The number of blocks after 100,000 s is
    // Poisson distributed, with a mean of 20,000 and a standard deviation of 141. Allow five standard deviations either
    // way.
    for seed in 0..3 {
        let blocks = height(seed, &[10, 20, 20], 100_000);
        assert!((19_293..20_707).contains(&blocks), "seed {seed}: {blocks} blocks");
    }
}

#[test]
fn the_number_of_blocks_has_the_variance_of_a_poisson_distribution() {
    // Each of the 400 heights comes from a distribution whose mean and variance are both 100. The sample variance has a
    // standard error of about 100·√(2/399) = 7.1. Allow five standard errors.
    let heights: Vec<u64> = (0..400).map(|seed| height(seed, &[10, 10], 500)).collect();
    let mean = heights.iter().sum::<u64>() / 400;
    let squares: u64 = heights.iter().map(|&height| height.abs_diff(mean).pow(2)).sum();
    assert!((98..=102).contains(&mean), "a mean of {mean}");
    assert!((65..=136).contains(&(squares / 399)), "a variance of {}", squares / 399);
}
