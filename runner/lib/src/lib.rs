//! Tests a distributed protocol under simulated partitions, crashes and lost messages, from `cargo test`.
//!
//! A [`Test`] runs many seeds. If one fails, it shrinks and explains the failure, and saves it as a regression.
//! Add this package to `Cargo.toml`, where `URL` is its repository:
//!
//! ```toml
//! [dev-dependencies]
//! # The derives expect the name `sim-runner`. The only default feature is a terminal debugger.
//! sim-runner = { package = "sim-runner-lib", git = "URL", default-features = false }
//!
//! # Optimises your crate and the engine, so that seeds run quickly, and little else, so that the first build is short.
//! [profile.dev]
//! opt-level = 1
//! lto = "off"
//! [profile.dev.package]
//! "*" = { opt-level = 0, debug = false }
//! sim-core = { opt-level = 1, codegen-units = 1, debug-assertions = false }
//! rand_chacha = { opt-level = 1 }
//! ```
//!
//! Then write a node, a property and a test:
//!
//! ```
//! # use sim_runner_lib as sim_runner;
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
//! # Further reading
//!
//! - A **tokio** service needs no such handlers. It runs unmodified on the package `sim-tokio`, with the same [`Test`]:
//!   see [Testing a tokio service][tokio].
//! - [The manual][manual] is the folder `docs` of the repository. It shows how to [test an existing crate][libraries], and
//!   describes [the YAML][scenarios] that [`Test::scenario`] and [`Test::set`] accept.
//! - [The engine's rules](sim_core#the-contract) define steps, crashes, timers and disks. A remark such as "rule 4 in the
//!   crate docs" refers to them.
//! - To get the commands of `sim` for your own protocol, call [`main`]. The package `sim-runner` has the same API, and adds
//!   the built-in protocols and scenarios.
//!
//! Only the items that the manual and the starters show are stable.
//!
// Cargo checks out the whole repository, so these links lead to the manual of the same version.
#![doc = concat!("[manual]: <file://", env!("CARGO_MANIFEST_DIR"), "/../../docs/README.md>")]
#![doc = concat!("[libraries]: <file://", env!("CARGO_MANIFEST_DIR"), "/../../docs/guides/libraries.md>")]
#![doc = concat!("[tokio]: <file://", env!("CARGO_MANIFEST_DIR"), "/../../docs/guides/tokio.md>")]
#![doc = concat!("[scenarios]: <file://", env!("CARGO_MANIFEST_DIR"), "/../../docs/reference/scenarios/README.md>")]
#![forbid(unsafe_code)]

pub use sim_histories::{Specification, Value};
pub use sim_run::catalogue::Catalogue;

// The modules are layered. Each module may only import from the modules to its left in this list, which
// `runner/tests/layers.rs` reads and enforces:
//
//     assets < encoded < lock_file < overflow_checks < console < args < results < input < commands < test < cli
//     < program < prelude
//
// The WebAssembly build runs in a browser, so it omits all of them.
#[cfg(not(target_family = "wasm"))]
mod args;
#[cfg(not(target_family = "wasm"))]
mod assets;
#[cfg(not(target_family = "wasm"))]
mod cli;
#[cfg(not(target_family = "wasm"))]
mod commands;
#[cfg(not(target_family = "wasm"))]
mod console;
#[cfg(not(target_family = "wasm"))]
mod encoded;
#[cfg(not(target_family = "wasm"))]
mod input;
#[cfg(not(target_family = "wasm"))]
mod lock_file;
#[cfg(not(target_family = "wasm"))]
mod overflow_checks;
#[cfg(not(target_family = "wasm"))]
pub mod prelude;
#[cfg(not(target_family = "wasm"))]
mod program;
#[cfg(not(target_family = "wasm"))]
mod results;
#[cfg(not(target_family = "wasm"))]
mod test;

#[cfg(not(target_family = "wasm"))]
pub use self::{
    encoded::Encoded,
    program::main,
    test::assertion::assert_passes,
    test::{Test, TestError, TestErrorKind},
};
#[cfg(not(target_family = "wasm"))]
pub use {serde, sim_core, sim_protocol_parts as parts, sim_workloads as workloads};

/// What the other packages of this repository need from the runner's layers. It can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use sim_run::report::RunReport;
    pub use sim_run::seed::options::RunOptions;
    pub use sim_run::trace::run_trace::TraceCaptureOptions;
    pub use sim_scenario::{BuiltInScenarios, ScenarioErrors, ScenarioSource};
    #[cfg(not(target_family = "wasm"))]
    pub use sim_search::fuzz_checks::survives;
    #[cfg(not(target_family = "wasm"))]
    pub use sim_search::verdict::summary::SweepSummary;
    pub use sim_view::site;

    #[cfg(not(target_family = "wasm"))]
    pub use crate::{assets::Assets, program::main_with};
}
