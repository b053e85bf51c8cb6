//! Simulates a service: defines its nodes, its clients, and the consistency model that its replies
//! must satisfy.
//!
//! ```text
//! cargo test
//! cargo run -- run faults --set config.flaw=races
//! ```

mod client;
mod service;

use std::process::ExitCode;

use serde::Deserialize;
use sim_runner::Catalogue;
use sim_runner::prelude::*;
use sim_runner::sim_core::files::FileOperation;
use sim_runner::sim_core::process::{Node, Process, Program};
use sim_runner::sim_core::protocol::StorageFormat;
use sim_runner::workloads::kv;
use sim_tokio::{Packet, clients};

use crate::service::Flaw;

/// The names of the hosts, in the order of the scenario's nodes.
const HOSTS: [&str; 2] = ["service", "client"];
const CLIENT: NodeId = NodeId(1);

/// A service and its client.
#[derive(Subject)]
#[subject(name = "service", protocol = Process<Self>, messages = Packet, flaws = Flaw)]
#[subject(workload = kv, guarantees = [linearizable])]
#[subject(fault_model = FaultModel::CRASH_RECOVERY.cluster_sizes(&[2]))]
struct ServiceSubject;

impl Program for ServiceSubject {
    type Config = Config;
    type Message = Packet;
    type Request = kv::Request;
    type Reply = kv::Reply;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            let http = reqwest::Client::new();
            clients::answer(
                &node,
                |_| CLIENT,
                move |id, request| client::send(http.clone(), id, request),
            );
            if node.me() == CLIENT {
                std::future::pending().await
            } else {
                // Start your own service here, for example with `my_service::run().await`.
                service::serve(node.config().flaw).await
            }
        };
        if let Err(error) = sim_tokio::run(node.clone(), &HOSTS, program).await {
            // After a disk error, the service restarts. Any other error fails the run.
            node.exit_with_error(error);
        }
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    flaw: Option<Flaw>,
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::empty().with::<ServiceSubject>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replies_are_right_under_planned_faults() {
        Test::of::<ServiceSubject>().file("faults").seeds(20).run();
    }

    #[test]
    fn replies_are_right_under_random_faults() {
        Test::of::<ServiceSubject>().file("swarm").run();
    }

    /// Enables a deliberate bug, to verify that the scenario is able to detect it.
    #[test]
    fn a_race_is_found() {
        // Concurrent saves rename each other's file, so requests fail.
        let test = Test::of::<ServiceSubject>().file("faults");
        test.set("config.flaw=races").assert_violates("reply");
    }
}
