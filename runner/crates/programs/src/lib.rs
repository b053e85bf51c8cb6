//! Runs programs written in any language as simulated nodes.
//!
//! - `workloads` has the clients' requests, and the checkers of their histories.
//! - `common` has what any node needs in order to run a program.
//! - `maelstrom` is the protocol whose nodes are WASI or Linux programs that exchange lines of JSON.
//! - `linux` is the protocol whose nodes are machines with real servers. Their client programs speak Maelstrom's protocol.
//!
//! A program is isolated from the real machine, so a run depends only on the program, the scenario and the seed.

// Unsafe code is only allowed with the `compiler` feature, which needs it to load cached machine code.
#![cfg_attr(not(feature = "compiler"), forbid(unsafe_code))]

// The modules are layered. Each module may only import from the modules to its left in this list:
//
//     workloads < common < maelstrom < linux
mod common;
mod linux;
mod maelstrom;
mod workloads;

use sim_core::internal::engine::{self, Engine};

pub use self::common::wake::Wake;
pub use self::maelstrom::MaelstromSubject;
pub use self::maelstrom::config::{CheckedStateFields, Config, Topology, Workload};
pub use self::maelstrom::flaw::Flaw;
pub use self::maelstrom::guest::Runtime;
pub use self::maelstrom::node::Node;
pub use self::maelstrom::program::Program;
pub use self::maelstrom::service::ServiceKind;
pub use self::workloads::answer::OperationResult;
pub use self::workloads::client::WorkloadClient;
pub use self::workloads::message::{Message, Request};
pub use self::workloads::operation::{Access, Operation, ReadPhase, ServerOperation};

/// The script that packs a Python program and its interpreter into one module.
pub const PACK_PY: &str = include_str!("../examples/python/pack.py");

/// Returns the engine for the `maelstrom` protocol.
#[must_use]
pub fn engine() -> Box<dyn Engine> {
    engine::of::<MaelstromSubject>()
}

/// Returns the engine for the `linux` protocol, whose nodes run real servers.
#[must_use]
pub fn server_engine() -> Box<dyn Engine> {
    engine::of::<linux::RealServerSubject>()
}

/// Adds to a scenario of the `linux` protocol what its compose file and its test commands imply.
pub fn complete_server_scenario(tree: &mut sim_yaml::Node) {
    linux::complete(tree);
}

/// Returns why the compose project that consists of `files` cannot be simulated, and the command that saves its images, if those
/// are known. The command refers to the files as `shown_files`.
#[must_use]
pub fn review_compose_project(
    files: &[std::path::PathBuf],
    shown_files: &[std::path::PathBuf],
) -> (Vec<String>, Option<String>) {
    linux::review_project(files, shown_files)
}
