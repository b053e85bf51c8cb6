//! Simulates a cluster that uses the gossip library `chitchat`. Clients set and delete keys on the first node, and
//! gossip spreads the changes to the others.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::process::ExitCode;
use std::time::Duration;

use chitchat::transport::UdpTransport;
use chitchat::{ChitchatConfig, ChitchatId, FailureDetectorConfig, spawn_chitchat};
use serde::Deserialize;
use sim_core::NodeId;
use sim_core::Time;
use sim_core::check::{LivenessChecker, Step};
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, StorageFormat};
use sim_core::subject::{OperationTable, OperationsOf, Property, Subject};
use sim_protocol_parts::kv::{self, Command, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};

const OWNER: NodeId = NodeId(0);

/// One node's copy of the key-value pairs that belong to the [`OWNER`] node.
type View = BTreeMap<String, String>;

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Config {
    /// How long a tombstone is kept.
    grace_period: sim_core::Duration,
}

fn id(node: NodeId) -> ChitchatId {
    ChitchatId::new(node.0.to_string(), 0, SocketAddr::new(sim_tokio::address(node), 7280))
}

fn config(id: ChitchatId, seed_nodes: Vec<String>, grace_period: Duration) -> ChitchatConfig {
    ChitchatConfig {
        listen_addr: id.gossip_advertise_addr,
        chitchat_id: id,
        cluster_id: "simulated".into(),
        gossip_interval: Duration::from_millis(500),
        seed_nodes,
        failure_detector_config: FailureDetectorConfig::default(),
        marked_for_deletion_grace_period: grace_period,
        catchup_callback: None,
        extra_liveness_predicate: None,
        protocol_version: chitchat::ProtocolVersion::V1,
    }
}

async fn serve(node: Node<ChitchatSubject>) {
    let seeds = node.peers().into_iter().map(|peer| id(peer).gossip_advertise_addr.to_string());
    let grace_period = Duration::from_nanos(node.config().grace_period.as_nanos());
    let config = config(id(node.me()), seeds.collect(), grace_period);
    let server = spawn_chitchat(config, Vec::new(), &UdpTransport).await.expect("the port is free");
    let chitchat = server.chitchat();
    clients::answer(
        &node,
        |_| OWNER,
        move |_, command| {
            let (chitchat, key) = (chitchat.clone(), format!("{:?}", command.key()));
            async move {
                let mut chitchat = chitchat.lock().await;
                match command {
                    Command::Put { value, .. } => chitchat.self_node_state().set(key, value),
                    Command::Delete { .. } => chitchat.self_node_state().delete(&key),
                    _ => return None,
                }
                Some(Output::Done)
            }
        },
    );
    loop {
        let view = server.with_chitchat(|chitchat| {
            let values = chitchat.node_state(&id(OWNER)).into_iter().flat_map(|it| it.key_values());
            values.map(|(key, value)| (key.into(), value.into())).collect()
        });
        node.publish(view.await);
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

/// Checks that all nodes eventually have identical copies of the owner node's key-value pairs.
#[derive(Default)]
struct Convergence {
    views: BTreeMap<NodeId, View>,
    since: Option<Time>,
}

impl LivenessChecker<Process<ChitchatSubject>> for Convergence {
    fn observe(&mut self, step: &Step<'_, Process<ChitchatSubject>>) {
        let Some(view) = step.state.map(Process::state) else { return };
        if self.views.get(&step.node) != Some(&view) {
            self.views.insert(step.node, view.clone());
            self.since = self.views.values().all(|other| *other == *view).then_some(step.time);
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        format!("the views differ: {:?}", self.views)
    }
}

/// Describes the chitchat cluster to `sim`.
struct ChitchatSubject;

impl Program for ChitchatSubject {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = View;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        sim_tokio::run(node.clone(), &[], serve(node)).await;
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

impl Subject for ChitchatSubject {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "chitchat";
    const GUARANTEE: &'static str = "all nodes end up with the owner's keys";
    const MESSAGES: &'static [&'static str] = Packet::KINDS;
    const TIMERS: &'static [&'static str] = &["Sleep"];
    const OPERATIONS: OperationsOf<Self> =
        OperationTable { names: &["put", "delete"], ..kv::OPERATIONS };
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::eventually::<Convergence>("converged", Self::GUARANTEE)];
}

fn catalogue() -> Catalogue {
    Catalogue::empty().with::<ChitchatSubject>()
}

fn main() -> ExitCode {
    sim_runner::main(catalogue())
}

#[test]
#[should_panic = "converged was broken"]
fn a_deleted_key_stays() {
    sim_runner::assert_passes(&catalogue(), "deleted_key.yaml", &[]);
}

#[test]
fn it_converges_if_tombstones_outlast_partitions() {
    sim_runner::assert_passes(&catalogue(), "deleted_key.yaml", &["config.grace_period=1h"]);
}
