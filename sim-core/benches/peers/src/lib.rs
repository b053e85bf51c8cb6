//! Defines the benchmark workloads that every simulator runs, and the command-line interface for measuring them.
//!
//! All times are nanoseconds of simulated time.

pub mod register;

use std::process::ExitCode;

use cpu_time::ProcessTime;
pub use rand_chacha::ChaCha8Rng;
pub use rand_core::{Rng, SeedableRng};

/// One millisecond.
pub const MS: u64 = 1_000_000;
/// One second.
pub const SEC: u64 = 1_000 * MS;

/// The parameters of workload W1 (ping-pong), in which two nodes send one message back and forth.
pub mod w1 {
    use super::MS;

    /// The lower bound of the uniformly distributed latency.
    pub const MIN_LATENCY: u64 = MS;
    /// The upper bound of the latency.
    pub const MAX_LATENCY: u64 = 10 * MS;
}

/// The parameters of workload W2 (fan-out), in which every node periodically sends messages to random other nodes.
pub mod w2 {
    use super::MS;

    /// The size of the cluster.
    pub const NODES: usize = 100;
    /// The time between two rounds of messages from one node.
    pub const PERIOD: u64 = 10 * MS;
    /// The number of messages in each round.
    pub const FANOUT: usize = 10;
    /// The lower bound of the uniformly distributed latency.
    pub const MIN_LATENCY: u64 = MS;
    /// The upper bound of the latency.
    pub const MAX_LATENCY: u64 = 50 * MS;
    /// Node `i` sends its first round at `i * STAGGER`.
    pub const STAGGER: u64 = MS / 10;
}

/// The parameters of workload W3 (heartbeats), in which node 0 sends heartbeats, and each follower replies and resets
/// its election timer.
pub mod w3 {
    use super::MS;
    pub use super::w1::{MAX_LATENCY, MIN_LATENCY};

    /// The size of the cluster.
    pub const NODES: usize = 5;
    /// The time between two heartbeats.
    pub const HEARTBEAT: u64 = 50 * MS;
    /// The lower bound of the uniformly distributed election timeout.
    pub const MIN_TIMEOUT: u64 = 150 * MS;
    /// The upper bound of the election timeout.
    pub const MAX_TIMEOUT: u64 = 300 * MS;
}

/// The 32-byte message that all workloads use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Message {
    /// The type of message, such as [`PING`].
    pub kind: u64,
    /// A term or version number.
    pub term: u64,
    /// A sequence number.
    pub seq: u64,
    /// Arbitrary data.
    pub body: u64,
}

/// The message type used by the ping-pong and fan-out workloads.
pub const PING: u64 = 1;
/// The message type of a leader's heartbeat.
pub const APPEND: u64 = 2;
/// The message type of a follower's reply to a heartbeat.
pub const REPLY: u64 = 3;

impl Message {
    /// Creates a message with an arbitrary term and body.
    pub fn new(kind: u64, seq: u64) -> Self {
        Self { kind, term: 7, seq, body: seq ^ 0x5555 }
    }

    /// Encodes the message, for simulators whose networks carry bytes.
    pub fn to_bytes(self) -> [u8; 32] {
        let words = [self.kind, self.term, self.seq, self.body].map(u64::to_le_bytes);
        words.as_flattened().try_into().expect("four words are 32 bytes")
    }

    /// Decodes the output of [`to_bytes`](Self::to_bytes).
    pub fn from_bytes(bytes: &[u8]) -> Self {
        let word = |index: usize| u64::from_le_bytes(bytes.as_chunks().0[index]);
        Self { kind: word(0), term: word(1), seq: word(2), body: word(3) }
    }
}

/// Returns a random number in `low..high`. This uses no rejection sampling, because the resulting bias is negligible.
#[inline(always)]
pub fn uniform(rng: &mut impl Rng, low: u64, high: u64) -> u64 {
    low + ((u128::from(rng.next_u64()) * u128::from(high - low)) >> 64) as u64
}

/// Picks a random node other than `me`.
#[inline(always)]
pub fn other_node(rng: &mut impl Rng, me: usize, nodes: usize) -> usize {
    let index = uniform(rng, 0, nodes as u64 - 1) as usize;
    index + usize::from(index >= me)
}

/// Counts of the events in a simulation. Comparing the counts shows whether two simulators did the same amount of work.
#[derive(Clone, Copy, Debug, Default)]
pub struct EventCounts {
    /// The number of messages that were delivered to a node.
    pub delivered: u64,
    /// The number of timers that fired.
    pub fired: u64,
    /// The number of times that an election timer was reset before it fired.
    pub resets: u64,
    /// The simulated time that elapsed, in nanoseconds.
    pub sim_ns: u64,
}

impl std::ops::AddAssign for EventCounts {
    fn add_assign(&mut self, other: Self) {
        self.delivered += other.delivered;
        self.fired += other.fired;
        self.resets += other.resets;
        self.sim_ns += other.sim_ns;
    }
}

/// The benchmark workloads that inject no faults. Each takes a size parameter, whose unit depends on the workload.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    /// The ping-pong workload, [`w1`]. Its size is the number of messages to deliver.
    W1,
    /// The fan-out workload, [`w2`]. Its size is the number of messages to deliver.
    W2,
    /// The heartbeat workload, [`w3`]. Its size is the number of seconds to simulate.
    W3,
}

/// Runs and measures the workload named on the command line. `simulate` takes a workload, its size and a seed.
///
/// The extra workload `w4` measures the cost of short runs: for each of many seeds, it creates, runs and drops a
/// one-second simulation of `w3`.
pub fn run(simulate: impl Fn(Workload, u64, u64) -> EventCounts) -> ExitCode {
    measure("w1|w2|w3|w4", |name, size, seed| match name {
        "w1" => simulate(Workload::W1, size, seed),
        "w2" => simulate(Workload::W2, size, seed),
        "w3" => simulate(Workload::W3, size, seed),
        _ => sweep(size, seed, |seed| simulate(Workload::W3, 1, seed)),
    })
}

fn sweep(runs: u64, first_seed: u64, simulate: impl Fn(u64) -> EventCounts) -> EventCounts {
    let mut counts = EventCounts::default();
    (0..runs).for_each(|run| counts += simulate(first_seed.wrapping_add(run)));
    counts
}

/// Parses the arguments `WORKLOAD SIZE SEED`, runs the workload, and prints its counts and CPU time as JSON.
fn measure(names: &str, simulate: impl FnOnce(&str, u64, u64) -> EventCounts) -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if let [name, size, seed] = &arguments[..]
        && names.split('|').any(|known| known == name)
        && let (Ok(size @ 1..), Ok(seed)) = (size.parse(), seed.parse())
    {
        let start = ProcessTime::now();
        let EventCounts { delivered, fired, resets, sim_ns } = simulate(name, size, seed);
        let (cpu, simulated) = (start.elapsed().as_secs_f64(), sim_ns / SEC);
        println!(
            r#"{{"n":{size},"delivered":{delivered},"fired":{fired},"resets":{resets},"sim_s":{simulated},"cpu_s":{cpu:.6}}}"#
        );
        return ExitCode::SUCCESS;
    }
    eprintln!("expected the arguments: {names} SIZE SEED");
    ExitCode::from(2)
}
