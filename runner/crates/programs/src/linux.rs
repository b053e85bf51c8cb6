//! The `linux` protocol. Each node is a machine that runs a real server alongside a client program. The client program
//! translates requests from Maelstrom's workloads into calls to the server.
//!
//! The cluster is installed once, without faults, and every run starts from a copy of the resulting disks. This avoids
//! repeating slow steps such as `initdb` for each seed. It also means that a server that cannot start is reported as a
//! scenario error rather than as a failing seed.

mod checks;
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), allow(dead_code))]
mod config;
mod extension;
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), path = "linux/unavailable.rs")]
mod node;

use sim_core::internal::subject::Extension;
use sim_core::protocol::Cluster;
use sim_core::subject::{
    ConfigDiagnostics, CoveragePoint, DataAccess, FaultClass, FaultModel, OperationsOf, Property,
    Readiness, Renames, RequiredNodes, Subject,
};
use sim_core::{Duration, NodeId, RequestId};
use sim_os::net::Packet;

use self::config::Config;
pub(crate) use self::node::{Server, complete, review_project};
use crate::common::pause_list;
use crate::maelstrom::{published, renames};
use crate::workloads::answer::OperationResult;
use crate::workloads::client::{WorkloadClient, WorkloadNode};
use crate::workloads::operation::Operation;
use crate::workloads::read_back;

const READY: &str = "ready";
const EXITED: &str = "exited";

// The coverage points of a crash test.
const WROTE: &str = "wrote";
const PRINTED: &str = "printed";
const FINISHED: &str = "finished";
const CHECKED: &str = "checked";

impl WorkloadNode for Server {
    const HAS_ADAPTER: bool = true;
}

/// The `linux` protocol, which tests real servers with Maelstrom's workloads.
pub(crate) struct RealServerSubject;

impl Subject for RealServerSubject {
    type Protocol = Server;
    type Client = WorkloadClient;

    const NAME: &'static str = "linux";
    const RUNS_PROGRAMS: bool = true;
    const RENAMES: Renames = Renames::NONE.embedding(&renames::RENAMES);
    const GUARANTEE: &'static str =
        "real servers, such as etcd or PostgreSQL, under Maelstrom's workloads";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Wake"];
    const USAGE: sim_core::subject::Usage = sim_core::subject::Usage::NONE.nodes(
        "Each node runs your server, so the replies depend on its adapter. Keys are \
         numbers. `sim new --help` lists the starters, which include scenarios.",
    );
    const OPERATIONS: OperationsOf<Self> = extension::OPERATIONS;
    const EXTENSION: Option<&'static dyn Extension<Config, Operation>> =
        Some(&extension::ServerExtension);
    const ROLES: &'static [&'static str] = published::ROLES;
    const PROPERTIES: &'static [Property<Self>] = checks::PROPERTIES;
    const POINTS: &'static [CoveragePoint] = &[
        CoveragePoint { name: READY, about: "a server became ready for requests" },
        CoveragePoint { name: EXITED, about: "a server ended by itself, and is restarted" },
        CoveragePoint { name: "elected", about: "a server logged that it became the leader" },
        CoveragePoint {
            name: "recovered",
            about: "a server logged that it recovered from a crash",
        },
        CoveragePoint { name: "snapshot", about: "a server logged a snapshot or checkpoint" },
        CoveragePoint { name: "point_1", about: "a server logged the first custom event" },
        CoveragePoint { name: "point_2", about: "a server logged the second custom event" },
        CoveragePoint { name: "point_3", about: "a server logged the third custom event" },
    ];
    /// Disk errors and stopped clocks are only injected if a scenario requests them, because few servers claim to
    /// survive them (for `fsync`, see Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .without(&[FaultClass::DiskErrors, FaultClass::StoppedClocks, FaultClass::SilentClients])
        .cluster_sizes(&[1])
        .configured(pause_list::SWARM_CONFIG)
        .without_default_workload()
        .starts_within(Duration::from_secs(3));

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        let waits = (0..cluster.size()).map(|node| cluster.config(NodeId(node)).longest_wait());
        let model = Self::FAULT_MODEL.may_be_busy_for(waits.max().unwrap_or_default());
        let is_project =
            (0..cluster.size()).any(|node| cluster.config(NodeId(node)).compose.is_some());
        if is_project { model.needs(RequiredNodes::AtLeast(cluster.size())) } else { model }
    }

    fn readiness(node: &Server) -> Readiness {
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
        for node in (0..review.cluster().size()).map(NodeId) {
            let config = review.cluster().config(node);
            pause_list::review(review, node, config.pauses, &config.pause_only);
        }
        node::review(review);
    }
}
