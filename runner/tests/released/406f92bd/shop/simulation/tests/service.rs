use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_runner::prelude::*;
use sim_runner::workloads::counter::{self, Reply, Request};
use sim_tokio::Packet;
use tokio::fs::{File, OpenOptions};
use tokio::io::{self, AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// Your service: here a counter, whose value is the length of a file.
async fn serve() -> io::Result<()> {
    let file = OpenOptions::new().create(true).append(true).open("total").await?;
    File::open(".").await?.sync_all().await?;
    let listener = TcpListener::bind("0.0.0.0:80").await?;
    loop {
        let (mut stream, _) = listener.accept().await?;
        let request =
            tokio::time::timeout(std::time::Duration::from_millis(100), stream.read_u64());
        let Ok(Ok(amount)) = request.await else { continue };
        let total = file.metadata().await?.len() + amount;
        file.set_len(total).await?;
        file.sync_all().await?;
        stream.write_u64(total).await.ok();
    }
}

/// Your client. `None` means that the outcome is unknown.
async fn send(_: RequestId, request: Request) -> Option<Reply> {
    let mut stream = TcpStream::connect("service:80").await.ok()?;
    let amount = if let Request::Add(amount) = request { amount } else { 0 };
    stream.write_u64(amount).await.ok()?;
    let total = stream.read_u64().await.ok()?;
    Some(if amount > 0 { Reply::Added(amount) } else { Reply::Value(total) })
}

#[derive(Subject)]
#[subject(protocol = Process<Self>, messages = Packet, workload = counter, guarantees = [fresh_reads])]
#[subject(fault_model = FaultModel::CRASH_RECOVERY.cluster_sizes(&[2]))]
struct Service;

impl Program for Service {
    type Config = ();
    type Message = Packet;
    type Request = Request;
    type Reply = Reply;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async {
            sim_tokio::clients::answer(&node, |_| NodeId(1), send);
            if node.me() == NodeId(1) { std::future::pending().await } else { serve().await }
        };
        if let Err(error) = sim_tokio::run(node.clone(), &["service", "client"], program).await {
            node.exit_with_error(error);
        }
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

#[test]
fn survives_faults() {
    Test::of::<Service>().run();
}
