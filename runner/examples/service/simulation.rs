//! Simulates a service: defines its nodes, its clients, and the consistency model that its replies
//! must satisfy.
//!
//! ```text
//! cargo run -- run faults
//! cargo run -- run faults --set config.flaw=races
//! ```

mod client;
mod service;

use std::process::ExitCode;

use serde::Deserialize;
use sim_core::NodeId;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{self, OperationsOf, Property, Subject};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};

use crate::service::Flaw;

/// The names of the hosts, in the order of the scenario's nodes.
const HOSTS: [&str; 2] = ["service", "client"];
const CLIENT: NodeId = NodeId(1);

/// The program that every node runs.
struct ServiceSubject;

impl Program for ServiceSubject {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            let http = reqwest::Client::new();
            clients::answer(
                &node,
                |_| CLIENT,
                move |_, command| client::send(http.clone(), command),
            );
            if node.me() == CLIENT {
                std::future::pending().await
            } else {
                // Start your own service here, for example with `my_service::run().await`.
                service::serve(node.config().flaw).await
            }
        };
        sim_tokio::run(node.clone(), &HOSTS, program)
            .await
            .expect("the service runs until it crashes");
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

impl Subject for ServiceSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "service";
    const PROMISE: &'static str =
        "every operation takes effect atomically between its request and its reply";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::of_the_history("linearizable", Self::PROMISE, Kv::linearizable)];
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

/// The services that this program can run.
fn catalogue() -> Catalogue {
    Catalogue::empty().with::<ServiceSubject>()
}

fn main() -> ExitCode {
    sim_runner::main(catalogue())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replies_are_right_under_planned_faults() {
        sim_runner::assert_passes(&catalogue(), "faults", &["run.seeds=0..50"]);
    }

    #[test]
    fn replies_are_right_under_random_faults() {
        sim_runner::assert_passes(&catalogue(), "swarm", &["run.seeds=0..50"]);
    }

    /// Enables a deliberate bug, to verify that the scenario is able to detect it.
    #[test]
    #[should_panic = "linearizable was broken"]
    fn a_race_is_found() {
        // The race also makes requests fail, so `reply` would end the runs before their histories are checked.
        let set = ["run.seeds=0..50", "config.flaw=races", "expect.eventually=~"];
        sim_runner::assert_passes(&catalogue(), "faults", &set);
    }
}
