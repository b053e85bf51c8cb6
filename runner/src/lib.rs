//! Tests a distributed protocol under simulated partitions, crashes and lost messages, from `cargo test`.
//!
//! A [`Test`] runs many seeds. If one fails, it shrinks and explains the failure, and saves it as a regression.
//!
//! ```no_run
//! use sim_runner::prelude::*;
//!
//! /// Every node learns the highest of the nodes' numbers.
//! #[derive(Debug, Subject)]
//! #[subject(eventually = [all_agree])]
//! struct Node(u32);
//!
//! impl Protocol for Node {
//!     type Config = ();
//!     type Message = u32;
//!     type Timer = ();
//!     type Request = Never;
//!     type Reply = Never;
//!     type Record = Never;
//!
//!     fn new(me: NodeId, _: &Cluster<()>) -> Self {
//!         Self(me.0)
//!     }
//!     fn on_start(&mut self, cx: &mut Context<Self>) {
//!         self.on_timer(cx, ());
//!     }
//!     fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
//!         cx.broadcast(self.0);
//!         cx.set_timer((), Duration::from_secs(1));
//!     }
//!     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, number: u32) {
//!         self.0 = self.0.max(number);
//!     }
//! }
//!
//! fn all_agree(nodes: &RunningNodes<Node>) -> Result<(), String> {
//!     let numbers: BTreeSet<u32> = nodes.iter().map(|(_, node)| node.0).collect();
//!     if numbers.len() == 1 { Ok(()) } else { Err(format!("the nodes have {numbers:?}")) }
//! }
//!
//! // In a `#[test]`:
//! Test::of::<Node>().seeds(100).run();
//! ```
//!
//! # The commands
//!
//! The simulation engine in `sim-core` does no I/O. This crate adds file access, threads, terminal output and
//! wall-clock time on top of it. The protocols that it can run are listed in a [`Catalogue`], and each is a `Subject`
//! with a deserializable config. To use every `sim` command with your own protocol, call [`main`] as below and add
//! `.with::<MyProtocol>()` after `standard()`. See `examples/own_protocol.rs`.
//!
//! ```no_run
//! # use sim_runner::Catalogue;
//! let exit_code = sim_runner::main(Catalogue::standard());
//! ```
//!
//! # Exit codes
//!
//! - 0: all expectations were met.
//! - 1: a property was violated, or a required coverage point was never reached.
//! - 2: the command line, a scenario or a file is invalid.
//! - 3: the result is inconclusive.
//! - 129, 130, 143: the process received SIGHUP, SIGINT or SIGTERM.
//!
//! Closing standard output early does not change the exit code.

#![forbid(unsafe_code)]

#[doc(inline)]
pub use sim_runner_lib::*;

mod catalogue;
#[cfg(feature = "programs")]
mod embedded;

use std::process::ExitCode;

use sim_runner_lib::internal::{Assets, BuiltInScenarios, main_with};

pub use self::catalogue::Catalogue;

/// Runs the `sim` command line with these protocols and the built-in scenarios, and returns the exit code. Call it
/// once, from `main`.
#[must_use = "it is the program's exit code"]
pub fn main(catalogue: Catalogue) -> ExitCode {
    let assets = Assets::default().with_starter(STARTER, ASYNC).with_service_starter(SERVICE);
    let assets = with_origin(assets.with_workload_starter(WITH_WORKLOAD));
    #[cfg(feature = "programs")]
    let assets = assets
        .with_course(embedded::exercises, embedded::libraries)
        .with_server_starters(embedded::servers)
        .with_compose_review(sim_programs::review_compose_project);
    main_with(
        &catalogue.0.with_scenarios(
            BuiltInScenarios::new(sim_scenarios::FILES)
                .with_worked_examples(sim_scenarios::WORKED_EXAMPLES),
        ),
        assets,
    )
}

/// Records in `assets` which Git revision or local checkout this program was built from, as detected by `build.rs`.
fn with_origin(assets: Assets) -> Assets {
    let git = option_env!("SIM_SOURCE_URL").zip(option_env!("SIM_SOURCE_REVISION"));
    match (git, option_env!("SIM_SOURCE_CHECKOUT")) {
        (Some((url, revision)), _) => assets.built_from_git(url, revision),
        (None, Some(path)) => assets.built_from_checkout(path),
        (None, None) => assets,
    }
}

/// The template for `sim new`, which is also one of this package's examples.
const STARTER: &[(&str, &str)] = &[
    ("Cargo.toml", include_str!("../examples/payments/manifest.toml")),
    (".github/workflows/ci.yml", include_str!("../examples/payments/ci.yml")),
    (".gitignore", "/target/\n/results/\n"),
    ("README.md", include_str!("../examples/payments/crate.md")),
    ("scenarios/lossy.yaml", include_str!("../examples/payments/scenarios/lossy.yaml")),
    ("scenarios/swarm.yaml", include_str!("../examples/payments/scenarios/swarm.yaml")),
    ("src/main.rs", include_str!("../examples/payments/main.rs")),
    ("src/properties.rs", include_str!("../examples/payments/properties.rs")),
    ("src/bank.rs", include_str!("../examples/payments/bank.rs")),
];

/// The file that `sim new --async` replaces in the default template. All other files are the same.
const ASYNC: (&str, &str) = ("src/bank.rs", include_str!("../examples/async_payments/bank.rs"));

/// The template for `sim new --workload`.
const WITH_WORKLOAD: &[(&str, &str)] = &[
    ("Cargo.toml", include_str!("../examples/payments/manifest.toml")),
    (".github/workflows/ci.yml", include_str!("../examples/payments/ci.yml")),
    (".gitignore", "/target/\n/results/\n"),
    ("README.md", include_str!("../examples/server/crate.md")),
    ("scenarios/swarm.yaml", include_str!("../examples/server/scenarios/swarm.yaml")),
    ("src/main.rs", include_str!("../examples/server/main.rs")),
];

/// The template for `sim new --tokio`, which is also an example of sim-tokio.
const SERVICE: &[(&str, &str)] = &[
    ("Cargo.toml", include_str!("../examples/service/manifest.toml")),
    (".gitignore", "/target/\n/results/\n"),
    ("README.md", include_str!("../examples/service/crate.md")),
    ("clients/appends.rs", include_str!("../examples/service/clients/appends.rs")),
    ("clients/counter.rs", include_str!("../examples/service/clients/counter.rs")),
    ("clients/log.rs", include_str!("../examples/service/clients/log.rs")),
    ("clients/register.rs", include_str!("../examples/service/clients/register.rs")),
    ("clients/set.rs", include_str!("../examples/service/clients/set.rs")),
    ("clients/transactions.rs", include_str!("../examples/service/clients/transactions.rs")),
    ("scenarios/faults.yaml", include_str!("../examples/service/scenarios/faults.yaml")),
    ("scenarios/swarm.yaml", include_str!("../examples/service/scenarios/swarm.yaml")),
    ("src/client.rs", include_str!("../examples/service/client.rs")),
    ("src/main.rs", include_str!("../examples/service/simulation.rs")),
    ("src/service.rs", include_str!("../examples/service/service.rs")),
];
