//! Tests that a pause freezes the tasks of a service, but not its network stack.

use std::time::Duration;

use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_runner::prelude::*;
use sim_tokio::Packet;
use sim_tokio::io::{AsyncReadExt, AsyncWriteExt};
use sim_tokio::net::{TcpListener, TcpStream};
use sim_tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);

/// The first node echoes a byte, and is paused from its first to its tenth second.
#[derive(Subject)]
#[subject(name = "echo", protocol = Process<Self>, messages = Packet, sometimes = [the_client_has_finished])]
struct Echo;

fn the_client_has_finished(nodes: &RunningNodes<'_, Process<Echo>>) -> bool {
    nodes.iter().any(|(_, node)| *node.state())
}

async fn serve() -> std::io::Result<()> {
    let (start, listener) = (Instant::now(), TcpListener::bind("0.0.0.0:80").await?);
    let timer = sim_tokio::spawn(async move {
        sleep(5 * SECOND).await;
        assert_eq!(start.elapsed().as_secs(), 10, "a timer waits for the end of the pause");
    });
    let (mut stream, _) = listener.accept().await?;
    let byte = stream.read_u8().await?;
    timer.await?;
    stream.write_u8(byte).await?;
    std::future::pending().await
}

async fn request() -> std::io::Result<()> {
    let start = Instant::now();
    sleep(2 * SECOND).await;
    let connected = timeout(SECOND, TcpStream::connect("server:80")).await;
    let mut stream = connected.expect("the kernel completes the handshake")?;
    let closed = timeout(SECOND, TcpStream::connect("server:81")).await;
    assert!(closed.expect("the kernel refuses at once").is_err());
    stream.write_u8(7).await?;
    assert_eq!((stream.read_u8().await?, start.elapsed().as_secs()), (7, 10));
    Ok(())
}

impl Program for Echo {
    type Config = ();
    type Message = Packet;
    type Request = Never;
    type Reply = Never;
    type Record = FileOperation;
    type State = bool;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program =
            async { if node.me().index() == 0 { serve().await } else { request().await } };
        let result = sim_tokio::run(node.clone(), &["server", "client"], program).await;
        result.expect("no connection fails");
        node.publish(true);
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

#[test]
fn a_paused_service_accepts_connections_and_answers_later() {
    let scenario = "
        nodes: [server, client]
        network: { latency: 1ms..5ms }
        faults: [{ pause: server, at: 1s, until: 10s }]
        run: { for: 12s }
        expect: { always: [no_panic], sometimes: [the_client_has_finished] }";
    Test::of::<Echo>().scenario(scenario).seeds(10).run();
}
