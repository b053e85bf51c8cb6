//! An openraft cluster with file-based storage and an HTTP transport.
//!
//! ```text
//! cargo run --release --bin openraft -- run published/scenarios/faults.yaml
//! cargo run --release --bin openraft -- run published/scenarios/faults.yaml --set config.flaw=acks_early
//! ```

mod network;
mod store;

use std::collections::BTreeMap;
use std::io;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use openraft::{BasicNode, Raft, SnapshotPolicy};
use reqwest::StatusCode;
use serde::Deserialize;
use sim_core::NodeId;
use sim_core::process::Node;
use sim_core::subject::{self, Flaws};
use sim_protocol_parts::kv::{Command, Output, parse_output};
use sim_tokio::clients;
use sim_tokio_published::{Store, StoreSubject};
use tokio::time::{sleep, timeout};

use crate::network::HttpNetwork;
use crate::store::{KvStateMachine, LogStore};

const HOSTS: [&str; 4] = ["n0", "n1", "n2", "client"];
const CLIENT: NodeId = NodeId(3);

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// The storage layer acknowledges entries before they are durable.
    #[breaks(linearizable)]
    #[flaw(trigger = "Data", scenario = "faults")]
    AcksEarly,
    /// A node serves reads without confirming that it is still the leader.
    #[breaks(linearizable)]
    #[flaw(trigger = "Data", scenario = "faults")]
    ReadsAtOnce,
}

struct OpenraftStore;

impl Store for OpenraftStore {
    type Flaw = Flaw;
    const NAME: &'static str = "openraft";
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    async fn run(node: Node<StoreSubject<Self>>) {
        let program = async {
            let http = reqwest::Client::new();
            clients::answer(&node, |_| CLIENT, move |_, command| execute(http.clone(), command));
            if node.me() == CLIENT {
                std::future::pending().await
            } else {
                serve(node.me().0.into(), node.config().flaw).await
            }
        };
        sim_tokio::run(node.clone(), &HOSTS, program)
            .await
            .expect("the program runs until the node crashes");
    }
}

async fn serve(me: u64, flaw: Option<Flaw>) -> io::Result<()> {
    let config = openraft::Config {
        heartbeat_interval: 50,
        election_timeout_min: 150,
        election_timeout_max: 300,
        // Take snapshots often, so that even short runs exercise them.
        snapshot_policy: SnapshotPolicy::LogsSinceLast(30),
        max_in_snapshot_log_to_keep: 5,
        ..openraft::Config::default()
    };
    let config = Arc::new(config.validate().expect("the configured timeouts are valid"));
    let (log, machine) = (LogStore::open(flaw).await?, KvStateMachine::open().await?);
    let raft = Raft::new(me, config, HttpNetwork::default(), log, machine.clone());
    let raft = raft.await.map_err(io::Error::other)?;
    if me == 0 {
        let member = |id: u64| (id, BasicNode::new(HOSTS[id as usize]));
        // This fails harmlessly if the cluster is already initialised.
        let _ = raft.initialize((0..3).map(member).collect::<BTreeMap<_, _>>()).await;
    }
    network::RaftServer { raft, machine, flaw }.serve().await
}

/// Sends a command to the leader. Returns `None` if the outcome is unknown.
async fn execute(http: reqwest::Client, command: Command) -> Option<Output> {
    let mut node = 0;
    loop {
        let request = http.post(format!("http://{}/execute", HOSTS[node]));
        let reply = timeout(Duration::from_secs(1), request.body(format!("{command:?}")).send());
        match reply.await {
            Ok(Ok(reply)) if reply.status() == StatusCode::OK => {
                return parse_output(&reply.text().await.ok()?).ok();
            }
            Ok(Ok(reply)) if reply.status() == StatusCode::MISDIRECTED_REQUEST => {
                node = reply.text().await.ok()?.parse().unwrap_or((node + 1) % 3);
            }
            Ok(Err(error)) if error.is_connect() => node = (node + 1) % 3,
            _ if matches!(command, Command::Get { .. }) => node = (node + 1) % 3,
            _ => return None,
        }
        sleep(Duration::from_millis(20)).await;
    }
}

fn main() -> ExitCode {
    sim_tokio_published::main::<OpenraftStore>()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sweep(set: &[&str]) {
        sim_tokio_published::assert_passes::<OpenraftStore>("scenarios/faults.yaml", set);
    }

    #[test]
    fn replies_are_correct_under_faults() {
        sweep(&["run.seeds=0..10"]);
    }

    #[test]
    #[should_panic = "broken in"]
    fn an_early_confirmation_is_found() {
        sweep(&["run.seeds=0..20", "config.flaw=acks_early"]);
    }

    #[test]
    #[should_panic = "linearizable was broken"]
    fn a_read_without_a_quorum_is_found() {
        sweep(&["run.seeds=0..20", "config.flaw=reads_at_once"]);
    }
}
