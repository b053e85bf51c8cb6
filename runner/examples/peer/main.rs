//! Benchmark workloads for comparing `sim` with other simulators, plus a workload that scales with the size of the
//! cluster. They run like any other scenario: they are loaded from YAML, use the fault-injecting network, and have
//! fingerprinting, counters and limits enabled.
//!
//! ```text
//! cargo build --release --example peer
//! target/release/examples/peer w1|w2|w3|w4|w5 N SEED
//! ```
//!
//! Prints one line of JSON with the number of messages delivered, timers fired and pending timers reset, along with the
//! simulated time and the real time taken. `sim-core/benches/peers.sh` compares this program with the other simulators,
//! and `sim-core/benches/instructions.sh` counts the instructions that it executes.

mod run;
mod subject;
mod workloads;

use std::process::ExitCode;

use sim_runner::Catalogue;

use subject::WorkloadSubject;
use workloads::{HeartbeatNode, MessageStormNode, PingPongNode};

fn main() -> ExitCode {
    let workloads = Catalogue::empty()
        .with::<WorkloadSubject<PingPongNode>>()
        .with::<WorkloadSubject<MessageStormNode>>();
    run::main(&workloads.with::<WorkloadSubject<HeartbeatNode>>())
}
