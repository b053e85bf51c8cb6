//! Tests a tonic gRPC service under network partitions, crashes and slow links.
//!
//! ```text
//! cargo run --release --bin tonic -- run examples/scenarios/store.yaml
//! cargo run --release --bin tonic -- run examples/scenarios/store.yaml --set config.flaw=reads_at_once
//! ```
//!
//! The service is in `service.rs`, and its interface is in `store.proto`. The first node runs the store. The others are
//! replicas, which accept the requests of the scenario's clients.

mod service;

use std::fmt;
use std::process::ExitCode;

use serde::Deserialize;
use service::{Flaw, Log, Replica, Store, proto};
use sim_core::check::{LivenessChecker, Step};
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{self, CoveragePoint, OperationsOf, Property, Subject};
use sim_core::{NodeId, RequestId, Time};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::Packet;
use tonic::transport::Endpoint;

const STORE: NodeId = NodeId(0);

/// The program that every node runs, as either the store or a replica.
struct ReplicatedStoreSubject;

/// A node's log, shared between its service and the [`LogConvergence`] check.
#[derive(Default)]
struct SharedLog(Log);

impl fmt::Debug for SharedLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} entries", self.0.borrow().len())
    }
}

impl Program for ReplicatedStoreSubject {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = SharedLog;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            if node.me() == STORE { run_store(&node).await } else { run_replica(&node).await }
        };
        sim_tokio::run(node.clone(), &["store", "replica1", "replica2"], program).await;
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

async fn run_store(node: &Node<ReplicatedStoreSubject>) {
    let store = Store::open(node.config().flaw).await.expect("the log file is intact");
    node.publish(SharedLog(store.log.clone()));
    let clients = node.clone();
    tokio::task::spawn_local(async move {
        loop {
            let (id, _) = clients.request().await;
            clients.redirect(id, Some(NodeId(1 + id.client.0 % 2)));
        }
    });
    store.serve(([0, 0, 0, 0], 50_051).into()).await.expect("the port is free");
}

async fn run_replica(node: &Node<ReplicatedStoreSubject>) {
    let store = Endpoint::from_static("http://10.0.0.1:50051");
    let replica = Replica::of(store, node.config().flaw);
    node.publish(SharedLog(replica.log.clone()));
    tokio::spawn(replica.clone().follow());
    loop {
        let (id, command) = node.request().await;
        let (node, mut replica) = (node.clone(), replica.clone());
        tokio::task::spawn_local(async move {
            let output = execute(&mut replica, id, command).await;
            node.reply(id, output);
        });
    }
}

async fn execute(replica: &mut Replica, id: RequestId, command: Command) -> Output {
    let key = format!("{:?}", command.key());
    let (value, expected) = match command {
        Command::Get { .. } => {
            return replica.read(&key).await.map_or(Output::Absent, Output::Value);
        }
        Command::Put { value, .. } => (Some(value), None),
        Command::Delete { .. } => (None, None),
        Command::CompareAndSet { expected, value, .. } => (Some(value), Some(expected)),
    };
    let id = u64::from(id.client.0) << 32 | u64::from(id.number);
    let took_effect = replica.execute(proto::Command { id, key, value, expected }).await;
    if took_effect { Output::Done } else { Output::Differs }
}

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    flaw: Option<Flaw>,
}

/// Checks that every replica eventually has the whole log.
#[derive(Default)]
struct LogConvergence {
    /// The most recently observed length of each node's log.
    lengths: Vec<usize>,
    since: Option<Time>,
}

impl LivenessChecker<Process<ReplicatedStoreSubject>> for LogConvergence {
    fn observe(&mut self, step: &Step<'_, Process<ReplicatedStoreSubject>>) {
        let Some(process) = step.state else { return };
        let place = step.node.index();
        self.lengths.resize(self.lengths.len().max(place + 1), 0);
        self.lengths[place] = process.state().0.borrow().len();
        let are_equal = self.lengths.iter().all(|length| *length == self.lengths[0]);
        self.since = are_equal.then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        false
    }

    fn waiting_for(&self) -> String {
        format!("the nodes' logs have lengths {:?}", self.lengths)
    }
}

impl Subject for ReplicatedStoreSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "grpc_store";
    const GUARANTEE: &'static str = "linearizable reads and writes through any replica";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const POINTS: &'static [CoveragePoint] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property::of_the_history(
            "linearizable",
            "every operation appears to take effect at a single instant between its request and \
             its reply",
            Kv::linearizable,
        ),
        Property::eventually::<LogConvergence>("caught_up", "every replica has the whole log"),
    ];
    const FLAWS: &'static [subject::Flaw] = &[
        subject::Flaw {
            name: "executes_again",
            about: "a command is executed again when its client retries it",
            breaks: "linearizable",
            or_breaks: &["reply"],
            trigger: "Data",
            scenario: "store",
            swarm: None,
            is_embedded: false,
        },
        subject::Flaw {
            name: "renames_early",
            about: "the log file is replaced by a new one that is not yet durable",
            breaks: "linearizable",
            or_breaks: &["no_panic"],
            trigger: "Data",
            scenario: "store",
            swarm: None,
            is_embedded: false,
        },
        subject::Flaw {
            name: "reads_at_once",
            about: "a replica serves reads without checking that its log is up to date",
            breaks: "linearizable",
            or_breaks: &[],
            trigger: "Data",
            scenario: "store",
            swarm: None,
            is_embedded: false,
        },
    ];
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard().with::<ReplicatedStoreSubject>())
}

#[cfg(test)]
#[path = "../../../../tests/fingerprints/mod.rs"]
mod fingerprints;

#[cfg(test)]
mod tests {
    use sim_runner::internal::ScenarioSource;

    use super::*;

    #[test]
    fn the_store_is_linearizable() {
        let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/store.yaml");
        let catalogue = Catalogue::standard().with::<ReplicatedStoreSubject>();
        sim_runner::assert_passes(&catalogue, scenario, &["run.seeds=0..10"]);

        let scenario = ScenarioSource::read(scenario)
            .and_then(|it| catalogue.prepare(&it))
            .expect("the scenario is valid");
        let mut worker = scenario.worker();
        fingerprints::print_fingerprints("tonic", (0..3).map(|seed| worker.run(seed).fingerprint));
    }
}
