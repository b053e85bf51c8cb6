//! The `maelstrom` protocol. Each node runs a program that is built for WASI or Linux, and speaks
//! [Maelstrom's protocol](https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): lines of JSON on standard
//! input and output.
//!
//! - `node` runs a program as a node, `handshake` initialises it, and `envelope` validates its messages.
//! - `program` loads a program file, and `running` is a node's interface to a running program.
//! - `wasi` implements WASI on [`sim_os`], `guest` has the WebAssembly runtimes, `limits` bounds their resources, and
//!   `packed` reads files embedded in a module.
//! - `native` runs executables and scripts on the same simulated operating system.
//! - `service` has Maelstrom's built-in services.
//! - `published` parses the messages in which a program reports its state to the special node `sim`, and `invariants`
//!   checks that state.
//! - `reference`, `store`, `rules` and `flaw` implement the reference solutions, which run on nodes without a program.

mod checks;
pub(crate) mod config;
pub(crate) mod envelope;
pub(crate) mod flaw;
pub(crate) mod guest;
pub(crate) mod handshake;
mod invariants;
mod limits;
#[cfg_attr(
    not(all(target_os = "linux", target_arch = "x86_64")),
    path = "maelstrom/native/unavailable.rs"
)]
mod native;
pub(crate) mod node;
mod packed;
pub(crate) mod program;
pub(crate) mod published;
mod reference;
pub(crate) mod renames;
mod rules;
mod running;
pub(crate) mod service;
mod store;
mod wasi;

use sim_core::protocol::Cluster;
use sim_core::subject::{
    self, ConfigDiagnosticKind, ConfigDiagnostics, CoveragePoint, DataAccess, FaultModel,
    OperationsOf, Property, Readiness, Subject,
};
use sim_core::{NodeId, RequestId};

use self::config::Config;
use self::flaw::Flaw;
use self::node::Node;
use self::program::Program;
use crate::common::pause_list;
use crate::workloads::answer::OperationResult;
use crate::workloads::client::WorkloadClient;
use crate::workloads::operation::Operation;
use crate::workloads::read_back;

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
        .example(include_str!("maelstrom/example.yaml"));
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
