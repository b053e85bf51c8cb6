//! The workloads of the runner's example `peer` as async programs: nodes of `sim_core::process`, or services that use the
//! UDP sockets and timers of tokio.
//!
//! ```text
//! cargo build --release -p sim-tokio-peer
//! PROGRAMS=nodes|services target/release/peer w1|w2|w3|w4 N SEED
//! ```
//!
//! `sim-core/benches/peers.sh` compares them with the same programs on other simulators.

mod nodes;
#[path = "../../../examples/peer/run.rs"]
mod run;
mod services;
#[path = "../../../examples/peer/subject.rs"]
mod subject;

use std::process::ExitCode;

use sim_core::process::Process;
use sim_runner::Catalogue;
use subject::Of;

#[expect(clippy::disallowed_methods, reason = "it chooses the program, before any run")]
fn main() -> ExitCode {
    let catalogue = Catalogue::empty();
    run::main(&match std::env::var("PROGRAMS").as_deref() {
        Ok("nodes") => catalogue
            .with::<Of<Process<nodes::PingPong>>>()
            .with::<Of<Process<nodes::Storm>>>()
            .with::<Of<Process<nodes::Heartbeat>>>(),
        _ => catalogue
            .with::<Of<Process<services::PingPong>>>()
            .with::<Of<Process<services::Storm>>>()
            .with::<Of<Process<services::Heartbeat>>>(),
    })
}
