//! Breaks the service that `sim new --tokio` generates, and tests that its own scenarios notice.

#[path = "../../../examples/service/client.rs"]
mod client;
#[path = "../../../examples/service/service.rs"]
mod service;

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::io;
use std::panic::catch_unwind;

use serde::Deserialize;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_core::subject::{FaultModel, OperationsOf, Property, Subject};
use sim_core::{Duration, NodeId, RequestId};
use sim_protocol_parts::kv::{self, Command, Key, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};
use tokio::fs;

const CLIENT: NodeId = NodeId(1);
const SPARE: NodeId = NodeId(2);

#[derive(Clone, Copy, Default, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Sabotage {
    #[default]
    Intact,
    WritesFail,
    ReadsFail,
    HangsAfterRestart,
    StopsHalfway,
    Forgets,
    /// A third node never responds, while the service itself works.
    DeadNode,
    DeadKey,
    /// The service hangs after one restart in twenty.
    HangsRarely,
    /// Each request gets a key of its own, so it sees no other request's write.
    StoresNothing,
    /// Recovery drops the last write of one key.
    DropsCommit,
    IgnoresRetries,
}

#[derive(Clone, Default, Debug, Deserialize)]
struct Config {
    sabotage: Sabotage,
}

struct SabotagedService;

async fn serve(node: &Node<SabotagedService>) -> io::Result<()> {
    match node.config().sabotage {
        // The service saves its values to a file of this name.
        Sabotage::WritesFail => fs::create_dir_all("values.new").await?,
        Sabotage::HangsAfterRestart if node.has_crashed() => pending().await,
        Sabotage::Forgets => drop(fs::remove_file("values").await),
        Sabotage::HangsRarely if node.has_crashed() && node.choose(20) == 0 => pending().await,
        Sabotage::DropsCommit if node.has_crashed() => {
            let mut values: BTreeMap<String, u64> =
                serde_json::from_slice(&fs::read("values").await?)?;
            values.pop_first();
            fs::write("values", serde_json::to_vec(&values)?).await?;
        }
        _ => {}
    }
    service::serve(None).await
}

fn with_private_key(id: RequestId, mut command: Command) -> Command {
    let (Command::Get { key }
    | Command::Put { key, .. }
    | Command::Delete { key }
    | Command::CompareAndSet { key, .. }) = &mut command;
    *key = Key(id.client.0 * 10_000 + id.number);
    command
}

/// Replaces `clients::answer`, which would answer a retry with the stored reply.
async fn answer_only_once(node: &Node<SabotagedService>) -> io::Result<()> {
    let (http, mut seen) = (reqwest::Client::new(), BTreeSet::new());
    loop {
        let (id, command) = node.request().await;
        if seen.insert(id) {
            let (node, reply) = (node.clone(), client::send(http.clone(), id, command));
            sim_tokio::task::spawn_local(async move {
                if let Some(reply) = reply.await {
                    node.reply(id, reply);
                }
            });
        }
    }
}

impl Program for SabotagedService {
    type Config = Config;
    type Message = Packet;
    type Request = Command;
    type Reply = Output;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            match (node.config().sabotage, node.me()) {
                (Sabotage::DeadNode, SPARE) => return pending().await,
                (Sabotage::IgnoresRetries, CLIENT) => return answer_only_once(&node).await,
                _ => {}
            }
            let (http, this) = (reqwest::Client::new(), node.clone());
            let started = node.wall();
            let send = move |id, command| {
                let command = match this.config().sabotage {
                    Sabotage::StoresNothing => with_private_key(id, command),
                    _ => command,
                };
                let is_lost = match this.config().sabotage {
                    Sabotage::ReadsFail => matches!(command, Command::Get { .. }),
                    Sabotage::StopsHalfway => this.wall().since(started) > Duration::from_secs(5),
                    Sabotage::DeadKey => command.key() == Key(0),
                    _ => false,
                };
                let reply = client::send(http.clone(), id, command);
                async move { reply.await.filter(|_| !is_lost) }
            };
            clients::answer(&node, |_| CLIENT, send);
            if node.me() == CLIENT { pending().await } else { serve(&node).await }
        };
        let hosts = &["service", "client", "spare"][..=node.peers().len()];
        sim_tokio::run(node.clone(), hosts, program).await.unwrap();
    }
}

impl Subject for SabotagedService {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "service";
    const GUARANTEE: &'static str = "the store is linearizable";
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY.cluster_sizes(&[2]);
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::of_the_history("linearizable", Self::GUARANTEE, Kv::linearizable)];
}

/// Asserts that a scenario of the starter passes with the intact service. Each sabotage is paired with a text that its
/// report must contain instead.
fn passes_only_intact(scenario: &str, overrides: &[&str], sabotages: &[(&str, &str)]) {
    let sweep = |sabotage: &str| {
        sim_runner::assert_passes(
            &Catalogue::empty().with::<SabotagedService>(),
            format!("../../examples/service/scenarios/{scenario}.yaml"),
            &[overrides, &[&format!("config.sabotage={sabotage}")]].concat(),
        );
    };
    sweep("intact");
    for (sabotage, verdict) in sabotages {
        let panic = catch_unwind(|| sweep(sabotage)).expect_err(sabotage);
        let report = panic.downcast_ref::<String>().unwrap();
        assert!(report.contains(verdict), "{sabotage}: {report}");
    }
}

/// Returns the sabotages that any of the starter's scenarios exposes. `stuck` is the verdict for a service that does
/// not answer.
fn common_sabotages(stuck: &str) -> [(&str, &str); 7] {
    [
        ("writes_fail", stuck),
        ("reads_fail", stuck),
        ("hangs_after_restart", stuck),
        ("stops_halfway", stuck),
        ("dead_key", stuck),
        ("forgets", LOSES_DATA),
        ("stores_nothing", LOSES_DATA),
    ]
}

const LOSES_DATA: &str = "FAILED: linearizable";
const ONLY_SAFETY: &str = "expect={ always: [linearizable] }";

#[test]
fn a_broken_service_fails_under_planned_faults() {
    passes_only_intact("faults", &["run.seeds=0..2"], &common_sabotages("FAILED: reply"));
}

#[test]
fn a_broken_service_fails_under_random_faults() {
    // Any 32 consecutive seeds include a run that checks liveness.
    let sabotages = common_sabotages("FAILED: still_works and reply");
    passes_only_intact("swarm", &["run.seeds=0..32"], &sabotages);
}

#[test]
fn a_broken_service_does_not_pass_if_only_safety_is_checked() {
    passes_only_intact(
        "faults",
        &["run.seeds=0..2", ONLY_SAFETY],
        &common_sabotages("FAILED: still_works"),
    );
}

#[test]
fn a_dead_node_among_live_ones_fails() {
    let overrides = ["run.seeds=0..1", "nodes=[service, client, spare]"];
    passes_only_intact("faults", &overrides, &[("dead_node", "FAILED")]);
}

#[test]
fn a_service_that_ignores_retries_does_not_pass() {
    let overrides =
        ["run.seeds=0..1", ONLY_SAFETY, "faults=[{ link: all, loss: 10%, at: 1s, until: 4s }]"];
    passes_only_intact("faults", &overrides, &[("ignores_retries", "FAILED: still_works")]);
}

#[test]
fn a_bad_recovery_after_the_last_request_does_not_pass() {
    let overrides = |seeds| {
        [
            seeds,
            ONLY_SAFETY,
            "clients.until=400ms",
            "faults=[{ crash: service, at: 4s, until: 5s }]",
        ]
    };
    passes_only_intact("faults", &overrides("run.seeds=0..2"), &[("drops_commit", LOSES_DATA)]);
    passes_only_intact(
        "faults",
        &overrides("run.seeds=0..80"),
        &[("hangs_rarely", "FAILED: still_works")],
    );
}
