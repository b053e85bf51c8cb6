//! Tests real nodes on loopback, with a protocol that does whatever its requests say.

mod contract;
mod failures;
mod folder;
mod peers;
mod requests;
mod script;
mod workloads;

use std::net::TcpListener;
use std::time::{Duration, Instant};

use sim_core::NodeId;
use sim_serve::{Node, Outcome, Settings};
use tempfile::TempDir;

use crate::script::{Action, Script};

/// Longer than any test takes, so that nothing depends on the speed of the machine.
const FOREVER: Duration = Duration::from_secs(120);

/// The folders and sockets of a cluster. It keeps the sockets while nodes are down, so that no other program gets them.
struct Machines {
    folder: TempDir,
    listeners: Vec<TcpListener>,
}

impl Machines {
    fn new(nodes: usize) -> Self {
        let listen = |_| TcpListener::bind("127.0.0.1:0").expect("a free port");
        let folder = tempfile::tempdir().expect("a temporary folder");
        Self { folder, listeners: (0..nodes).map(listen).collect() }
    }

    fn settings_in(&self, cluster: &str, node: u32) -> Settings<()> {
        let address = |listener: &TcpListener| listener.local_addr().expect("it is bound");
        let nodes = self.listeners.iter().map(|listener| (address(listener).to_string(), ()));
        Settings::new(cluster, NodeId(node), nodes, self.folder.path().join(node.to_string()))
            .listener(self.listeners[node as usize].try_clone().expect("a free descriptor"))
            .retry_after(FOREVER)
    }

    fn settings(&self, node: u32) -> Settings<()> {
        self.settings_in("test", node)
    }

    fn start(&self, node: u32) -> Node<Script> {
        start(self.settings(node))
    }

    fn restart(&self, node: u32) -> Node<Script> {
        Node::open(self.settings(node)).expect("the node opens")
    }
}

fn start(settings: Settings<()>) -> Node<Script> {
    Node::<Script>::create(&settings).expect("the node is new");
    Node::open(settings).expect("the node opens")
}

async fn ask_within(node: &Node<Script>, wait: Duration, actions: &[Action]) -> Outcome<NodeId> {
    node.request(&actions.to_vec(), Instant::now() + wait).await.expect("the node is running")
}

async fn ask(node: &Node<Script>, actions: &[Action]) -> Outcome<NodeId> {
    ask_within(node, FOREVER, actions).await
}

async fn state(node: &Node<Script>) -> Script {
    node.inspect(Script::clone).await.expect("the node is running")
}

async fn eventually(mut holds: impl AsyncFnMut() -> bool) {
    let deadline = Instant::now() + FOREVER;
    while !holds().await {
        assert!(Instant::now() < deadline, "the condition never held");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}
