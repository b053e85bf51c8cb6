//! Breaks the service that `sim new --tokio` generates, and tests that its own scenarios notice.

#[path = "../../../examples/service/client.rs"]
mod client;
#[path = "../../../examples/service/service.rs"]
mod service;

use std::future::pending;
use std::io;
use std::panic::catch_unwind;

use serde::Deserialize;
use sim_core::client::SingleReplyClient;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_core::subject::{OperationsOf, Property, Subject};
use sim_core::{Duration, NodeId};
use sim_protocol_parts::kv::{self, Command, Kv, Output};
use sim_runner::Catalogue;
use sim_tokio::{Packet, clients};
use tokio::fs;

const CLIENT: NodeId = NodeId(1);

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
        _ => {}
    }
    service::serve(None).await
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
            let (http, this) = (reqwest::Client::new(), node.clone());
            let started = node.wall();
            let send = move |_, command| {
                let is_lost = match this.config().sabotage {
                    Sabotage::ReadsFail => matches!(command, Command::Get { .. }),
                    Sabotage::StopsHalfway => this.wall().since(started) > Duration::from_secs(5),
                    _ => false,
                };
                let reply = client::send(http.clone(), command);
                async move { reply.await.filter(|_| !is_lost) }
            };
            clients::answer(&node, |_| CLIENT, send);
            if node.me() == CLIENT { pending().await } else { serve(&node).await }
        };
        sim_tokio::run(node.clone(), &["service", "client"], program).await.unwrap();
    }
}

impl Subject for SabotagedService {
    type Protocol = Process<Self>;
    type Client = SingleReplyClient<Process<Self>>;

    const NAME: &'static str = "service";
    const PROMISE: &'static str = "the store is linearizable";
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const PROPERTIES: &'static [Property<Self>] =
        &[Property::of_the_history("linearizable", Self::PROMISE, Kv::linearizable)];
}

/// Asserts that a scenario of the starter passes only with the intact service. `verdict` is how the report begins for a
/// service that does not answer.
fn passes_only_intact(scenario: &str, overrides: &[&str], verdict: &str) {
    let sweep = |sabotage: &str| {
        sim_runner::assert_passes(
            &Catalogue::empty().with::<SabotagedService>(),
            format!("../../examples/service/scenarios/{scenario}.yaml"),
            &[overrides, &[&format!("config.sabotage={sabotage}")]].concat(),
        );
    };
    sweep("intact");
    for (sabotage, verdict) in [
        ("writes_fail", verdict),
        ("reads_fail", verdict),
        ("hangs_after_restart", verdict),
        ("stops_halfway", verdict),
        ("forgets", "FAILED: linearizable"),
    ] {
        let panic = catch_unwind(|| sweep(sabotage)).expect_err(sabotage);
        let report = panic.downcast_ref::<String>().unwrap();
        assert!(report.contains(verdict), "{sabotage}: {report}");
    }
}

#[test]
fn a_broken_service_fails_under_planned_faults() {
    passes_only_intact("faults", &["run.seeds=0..2"], "FAILED: reply");
}

#[test]
fn a_broken_service_fails_under_random_faults() {
    passes_only_intact("swarm", &["run.seeds=0..6"], "FAILED: reply");
}

#[test]
fn a_broken_service_does_not_pass_if_only_safety_is_checked() {
    passes_only_intact("faults", &["run.seeds=0..2", "expect.eventually=~"], "INCONCLUSIVE");
}
