//! The nodes of the simulation: the counter, and a client that forwards requests to it.

use serde::Deserialize;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_runner::prelude::*;
use sim_runner::workloads::counter::{Reply, Request};
use sim_tokio::fs::BlockingFile;
use sim_tokio::{Packet, clients};

use crate::counter;

pub(crate) const HOSTS: [&str; 2] = ["service", "client"];
const CLIENT: NodeId = NodeId(1);

#[derive(Subject)]
#[subject(name = "service", protocol = Process<Self>, messages = Packet)]
#[subject(workload = sim_runner::workloads::counter, guarantees = [fresh_reads])]
pub(crate) struct Service;

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    repeats_retries: bool,
    is_embedded: bool,
}

impl Program for Service {
    type Config = Config;
    type Message = Packet;
    type Request = Request;
    type Reply = Reply;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            if node.config().is_embedded {
                clients::answer(&node, |_| CLIENT, |_, request| async move { execute(request) });
            } else {
                clients::answer(&node, |_| CLIENT, send);
            }
            if node.me() == CLIENT {
                std::future::pending().await
            } else {
                counter::serve(node.config().repeats_retries).await
            }
        };
        if let Err(error) = sim_tokio::run(node.clone(), &HOSTS, program).await {
            node.exit_with_error(error);
        }
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

async fn send(id: RequestId, request: Request) -> Option<Reply> {
    let id = u64::from(id.client.0) << 32 | u64::from(id.number);
    match request {
        Request::Add(amount) => {
            counter::call("service:80", id, amount).await.map(|_| Reply::Added(amount))
        }
        Request::Read => counter::call("service:80", id, 0).await.map(Reply::Value),
    }
}

/// A counter in the forwarding node itself. Its value is the length of a file.
fn execute(request: Request) -> Option<Reply> {
    let file = BlockingFile::open("total").ok()?;
    let Request::Add(amount) = request else { return Some(Reply::Value(file.len())) };
    file.set_len(file.len() + amount);
    file.sync();
    Some(Reply::Added(amount))
}
