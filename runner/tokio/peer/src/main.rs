//! Async versions of the workloads in the runner's `peer` example. They run either as `sim_core::process` nodes or as
//! services that use tokio's UDP sockets and timers.
//!
//! ```text
//! cargo build --release -p sim-tokio-peer
//! PROGRAMS=nodes|services target/release/peer w1|w2|w3|w4 N SEED
//! ```
//!
//! `sim-core/benches/peers.sh` benchmarks these programs against the same programs running on other simulators.

mod nodes;
#[path = "../../../examples/peer/run.rs"]
mod run;
mod services;
#[path = "../../../examples/peer/subject.rs"]
mod subject;

use std::process::ExitCode;

use sim_core::process::Process;
use sim_runner::Catalogue;
use sim_runner::internal::ScenarioSource;
use subject::WorkloadSubject;

#[expect(clippy::disallowed_methods, reason = "it chooses the program, before any run")]
fn main() -> ExitCode {
    let catalogue = Catalogue::empty();
    let catalogue = match std::env::var("PROGRAMS").as_deref() {
        Ok("nodes") => catalogue
            .with::<WorkloadSubject<Process<nodes::PingPong>>>()
            .with::<WorkloadSubject<Process<nodes::Storm>>>()
            .with::<WorkloadSubject<Process<nodes::Heartbeat>>>(),
        _ => catalogue
            .with::<WorkloadSubject<Process<services::PingPong>>>()
            .with::<WorkloadSubject<Process<services::Storm>>>()
            .with::<WorkloadSubject<Process<services::Heartbeat>>>(),
    };
    warm_up(&catalogue);
    run::main(&catalogue)
}

/// Runs each program briefly before the measurement starts.
///
/// The first time a service is used in a process, the runner performs an extra run with seed 0 to initialise static
/// variables. Workloads W1 to W3 each consist of one long run, so without this short warm-up their measured time would
/// include two long runs instead of one.
fn warm_up(catalogue: &Catalogue) {
    for protocol in ["ping_pong", "storm", "heartbeat"] {
        let scenario = format!(
            "{{ protocol: {protocol}, nodes: 2, config: {{ messages: 1 }}, network: {{ latency: 10ms }}, \
             run: {{ for: 1ms, seeds: 0..1 }}, expect: {{ always: [no_panic] }} }}"
        );
        let prepared = catalogue.prepare(&ScenarioSource::new("warm_up.yaml", scenario));
        prepared.expect("the scenario is valid").worker().run(0);
    }
}
