//! Runs protocols from scenario files: sweeps over thousands of seeds, and replays of single ones.
//!
//! Only this crate uses files, threads, terminals and real time. It runs a [`Catalogue`] of protocols, each a `Subject`
//! of `sim-core` whose config can be read from a file. Your own protocol gets every command of `sim` from a program
//! with this `main`, and `.with::<MyProtocol>()` after `standard()`; `examples/own_protocol.rs` is one.
//!
//! ```no_run
//! # use sim_runner::Catalogue;
//! let exit_code = sim_runner::main(Catalogue::standard());
//! ```
//!
//! # From a file to a verdict
//!
//! - [`scenario`]: reads the text of a file as a world, or reports every error in it.
//! - [`catalogue`]: finds the types of a protocol by its name, once a run.
//! - [`sweep`](mod@sweep): runs many seeds on all cores; [`summary`] adds up the results in the order of the seeds, so
//!   that they do not depend on the number of threads.
//! - [`signature`]: the features that failures with the same cause share.
//! - [`coverage`]: the names of a protocol that runs reached.
//! - [`story`]: one run, for a reader.
//! - [`chronicle`]: one run, as data: every event with its causes.
//! - [`history`](mod@history): the clients' operations in a run, with their results.
//! - [`kept`]: a failing run in a file, for a replay.
//! - [`variation`]: a change of a run.
//! - [`vocabulary`]: the names that a protocol defines.
//! - [`determinism`]: checks that a seed gives the same run twice.
//!
//! # Exit codes
//!
//! 0 as expected; 1 a property was violated, or a required point was never reached; 2 wrong usage, scenario or file; 3
//! inconclusive; 130 interrupted, 143 terminated, 129 terminal closed. They do not change if the reader of standard
//! output closes it early.

#![forbid(unsafe_code)]

#[doc(inline)]
pub use sim_runner_lib::*;

pub mod catalogue;
#[cfg(feature = "programs")]
mod embedded;

use std::process::ExitCode;

pub use self::catalogue::Catalogue;

/// The program `sim`, with these protocols and the scenarios that come with it: parses the command line, runs the
/// command, and returns the exit code. Call it once, from `main`.
#[must_use = "it is the program's exit code"]
pub fn main(catalogue: Catalogue) -> ExitCode {
    let assets = Assets::default().with_starter(STARTER, ASYNC).with_service_starter(SERVICE);
    let assets = with_origin(assets.with_workload_starter(WITH_WORKLOAD));
    #[cfg(feature = "programs")]
    let assets = assets
        .with_course(embedded::exercises, embedded::libraries)
        .with_server_starters(embedded::servers);
    main_with(&catalogue.0.with_scenarios(scenario::BuiltIn::new(sim_scenarios::ALL)), assets)
}

/// Adds what `build.rs` found out about the source.
fn with_origin(assets: Assets) -> Assets {
    let git = option_env!("SIM_SOURCE_URL").zip(option_env!("SIM_SOURCE_REVISION"));
    match (git, option_env!("SIM_SOURCE_CHECKOUT")) {
        (Some((url, revision)), _) => assets.built_from_git(url, revision),
        (None, Some(path)) => assets.built_from_checkout(path),
        (None, None) => assets,
    }
}

/// The crate that `sim new` writes is an example of this package.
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

/// The file in which the crate of `sim new --async` differs.
const ASYNC: (&str, &str) = ("src/bank.rs", include_str!("../examples/async_payments/bank.rs"));

/// The crate of `sim new --workload`.
const WITH_WORKLOAD: &[(&str, &str)] = &[
    ("Cargo.toml", include_str!("../examples/payments/manifest.toml")),
    (".github/workflows/ci.yml", include_str!("../examples/server/ci.yml")),
    (".gitignore", "/target/\n/results/\n"),
    ("README.md", include_str!("../examples/server/crate.md")),
    ("scenarios/swarm.yaml", include_str!("../examples/server/scenarios/swarm.yaml")),
    ("src/main.rs", include_str!("../examples/server/main.rs")),
];

/// The crate of `sim new --tokio`, which is an example of sim-tokio.
const SERVICE: &[(&str, &str)] = &[
    ("Cargo.toml", include_str!("../examples/service/manifest.toml")),
    (".gitignore", "/target/\n/results/\n"),
    ("README.md", include_str!("../examples/service/crate.md")),
    ("build.rs", include_str!("../examples/service/check_lock.rs")),
    ("scenarios/faults.yaml", include_str!("../examples/service/scenarios/faults.yaml")),
    ("scenarios/swarm.yaml", include_str!("../examples/service/scenarios/swarm.yaml")),
    ("src/client.rs", include_str!("../examples/service/client.rs")),
    ("src/main.rs", include_str!("../examples/service/simulation.rs")),
    ("src/service.rs", include_str!("../examples/service/service.rs")),
];
