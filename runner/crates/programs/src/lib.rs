//! Runs programs written in any language as simulated nodes. A program is built for WASI or Linux, and speaks
//! [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): lines of JSON on standard
//! input and output.
//!
//! - `program` loads a program file, and `running` is a node's interface to a running program.
//! - `wasi` implements WASI on [`sim_os`], `guest` has the WebAssembly runtimes, and `packed` reads files embedded in a
//!   module.
//! - `linux` runs executables and scripts on the same simulated operating system.
//! - `servers` is the `linux` protocol, whose nodes run real servers and a client program.
//! - `log` selects which lines of a program's log to include in a failure report.
//! - `node` runs a program as a node, `handshake` initialises it, and `service` has Maelstrom's built-in services.
//! - `published` parses the messages in which a program reports its state to the special node `sim`, and `invariants`
//!   checks that state.
//! - `reference`, `store`, `rules` and `flaw` implement the reference solutions, which run on nodes without a program.
//! - `operation`, `answer` and `client` implement the workloads, and `checks` defines the properties that each workload
//!   must satisfy.
//! - `limits` defines resource limits, and `readings` converts operations for export.
//! - `read_back` tells the ending of a run how to read what the workloads wrote.
//! - `envelope` validates message envelopes, and `wide` handles JSON integers beyond 64 bits.
//!
//! A program is isolated from the real machine, so a run depends only on the program, the scenario and the seed.

// Unsafe code is only allowed with the `compiler` feature, which needs it to load cached machine code.
#![cfg_attr(not(feature = "compiler"), forbid(unsafe_code))]

mod answer;
#[cfg(any(feature = "compiler", all(target_os = "linux", target_arch = "x86_64")))]
mod cache;
mod checks;
mod client;
mod config;
mod envelope;
mod flaw;
mod guest;
mod handshake;
mod invariants;
mod limits;
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), path = "linux/unavailable.rs")]
mod linux;
mod log;
mod node;
mod operation;
mod packed;
mod pause_list;
mod pause_mode;
mod program;
mod published;
mod read_back;
mod readings;
mod reference;
mod renames;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod reports;
mod rules;
mod running;
mod servers;
mod service;
mod stalls;
mod store;
mod wasi;
mod wide;

use sim_core::RequestId;
use sim_core::engine::{self, Engine};
use sim_core::subject::{
    self, ConfigDiagnosticKind, ConfigDiagnostics, CoveragePoint, DataAccess, FaultModel,
    OperationsOf, Property, Readiness, Subject,
};
use sim_core::{Cluster, NodeId};

pub use self::answer::OperationResult;
pub use self::client::WorkloadClient;
pub use self::config::{CheckedStateFields, Config, Topology, Workload};
pub use self::flaw::Flaw;
pub use self::guest::Runtime;
pub use self::node::{Message, Node, Request, Wake};
pub use self::operation::{Access, Operation, ReadPhase, ServerOperation};
pub use self::program::Program;
pub use self::service::ServiceKind;

/// The script that packs a Python program and its interpreter into one module.
pub const PACK_PY: &str = include_str!("../examples/python/pack.py");

/// The `maelstrom` protocol, which tests programs with Maelstrom's workloads.
#[derive(Debug)]
pub struct MaelstromSubject;

impl Subject for MaelstromSubject {
    type Protocol = Node;
    type Client = WorkloadClient;

    const NAME: &'static str = "maelstrom";
    const RUNS_PROGRAMS: bool = true;
    const RENAMES: subject::Renames = renames::RENAMES;
    const GUARANTEE: &'static str =
        "your own program, in any language, under Maelstrom's workloads";
    const TIMERS: &'static [&'static str] = &["Wake"];
    const USAGE: subject::Usage = subject::Usage::NONE
        .nodes(
            "Each node runs your program, so the replies depend on its workload. Keys are \
         numbers. Without a program, the nodes run a built-in solution.",
        )
        .example(include_str!("example.yaml"));
    const OPERATIONS: OperationsOf<Self> = Operation::OPERATIONS;
    const ROLES: &'static [&'static str] = published::ROLES;
    const POINTS: &'static [CoveragePoint] = published::POINTS;
    const PROPERTIES: &'static [Property<Self>] = checks::PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY.without_default_workload();
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        let configs = || (0..cluster.size()).map(|node| cluster.config(NodeId(node)));
        let is_native = |it: &Config| it.program.as_ref().and_then(Program::native_path).is_some();
        match configs().any(is_native) {
            true => Self::FAULT_MODEL.configured(pause_list::SWARM_CONFIG),
            false => Self::FAULT_MODEL,
        }
    }

    fn readiness(node: &Node) -> Readiness {
        node.readiness()
    }

    fn data_accesses(
        _: RequestId,
        operation: &Operation,
        result: Option<&OperationResult>,
    ) -> Vec<DataAccess> {
        read_back::accesses(operation, result)
    }

    fn read_request(object: &sim_core::history::Value) -> Option<Operation> {
        read_back::request(object)
    }

    fn final_read_request(object: &sim_core::history::Value) -> Option<Operation> {
        read_back::final_request(object)
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let cluster = review.cluster();
        for node in (0..cluster.size()).map(NodeId) {
            if let Some(path) = cluster.config(node).program.as_ref().and_then(Program::native_path)
            {
                review.remark(node, ConfigDiagnosticKind::NativeProgram { path: path.into() }, "");
                let reason = "only a WASI module needs a runtime";
                review.remark(node, ConfigDiagnosticKind::Ignored { key: "runtime" }, reason);
            }
            let config = cluster.config(node);
            if config.program.as_ref().and_then(Program::native_path).is_some() {
                pause_list::review(review, node, config.pauses, &config.pause_only);
            } else {
                let reason = "only the threads of a Linux program can pause";
                for key in ["pauses", "pause_only"] {
                    review.remark(node, ConfigDiagnosticKind::Ignored { key }, reason);
                }
            }
            if cluster.config(node).program.is_none() {
                let reason = "without `program`, the reference solution runs";
                review.remark(node, ConfigDiagnosticKind::Ignored { key: "args" }, reason);
            }
        }
    }

    fn highlight(node: &Node, highlights: &mut dyn subject::StateSummaryWriter) {
        if let Some(state) = node.state() {
            state.highlight(highlights);
        }
    }
}

/// Returns the engine for the `maelstrom` protocol.
#[must_use]
pub fn engine() -> Box<dyn Engine> {
    engine::of::<MaelstromSubject>()
}

/// Returns the engine for the `linux` protocol, whose nodes run real servers.
#[must_use]
pub fn server_engine() -> Box<dyn Engine> {
    engine::of::<servers::RealServerSubject>()
}

/// Adds to a scenario of the `linux` protocol what its compose file and its test commands imply.
pub fn complete_server_scenario(tree: &mut sim_yaml::Node) {
    servers::complete(tree);
}

/// Returns why the compose project that consists of `files` cannot be simulated, and the command that saves its images, if those
/// are known. The command refers to the files as `shown_files`.
#[must_use]
pub fn review_compose_project(
    files: &[std::path::PathBuf],
    shown_files: &[std::path::PathBuf],
) -> (Vec<String>, Option<String>) {
    servers::review_project(files, shown_files)
}
