//! The workloads on which `sim` is compared with other simulators, and one that scales with the cluster. They run like
//! any scenario: from YAML, on the fault-injecting network, and with the fingerprint, counters and limits enabled.
//!
//! ```text
//! cargo build --release --example peer
//! target/release/examples/peer w1|w2|w3|w4|w5 N SEED
//! ```
//!
//! Prints one line of JSON: the number of delivered messages, of fired timers, and of timers that were reset while
//! pending; the simulated time; and the time that it took. `sim-core/benches/peers.sh` compares it with the other
//! simulators, `sim-core/benches/instructions.sh` counts its instructions.

mod run;
mod subject;
mod workloads;

use std::process::ExitCode;

use sim_runner::Catalogue;

use subject::WorkloadSubject;
use workloads::{Heartbeat, PingPong, Storm};

fn main() -> ExitCode {
    let workloads =
        Catalogue::empty().with::<WorkloadSubject<PingPong>>().with::<WorkloadSubject<Storm>>();
    run::main(&workloads.with::<WorkloadSubject<Heartbeat>>())
}
