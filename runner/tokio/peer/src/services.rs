//! The benchmark workloads, written with tokio's UDP sockets, timers and `select!`. Only the `run_*` functions differ
//! from a production program.

use std::net::SocketAddr;
use std::time::Duration;

use sim_core::NodeId;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{MessageKindId, Never, StorageFormat};
use sim_tokio::{Packet, address};
use tokio::net::UdpSocket;
use tokio::time::{Instant, sleep_until};

use crate::subject::{APPEND, Config, Message, NamedProtocol, NodeCountersGuard, PING, REPLY};

macro_rules! programs {
    ($($program:ident $name:literal $run:ident),+) => {
        $(
            pub(crate) struct $program;

            impl Program for $program {
                type Config = Config;
                type Message = Packet;
                type Request = Never;
                type Reply = Never;
                type Record = FileOperation;
                type State = ();
                const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

                async fn run(node: Node<Self>) {
                    sim_tokio::run(node.clone(), &[], $run(node)).await;
                }

                fn kind(packet: &Packet) -> MessageKindId {
                    packet.kind()
                }
            }

            impl NamedProtocol for Process<$program> {
                const NAME: &'static str = $name;
                const MESSAGES: &'static [&'static str] = Packet::KINDS;
            }
        )+
    };
}
programs!(PingPong "ping_pong" run_ping_pong, Storm "storm" run_storm, Heartbeat "heartbeat" run_heartbeat);

fn at(node: NodeId) -> SocketAddr {
    SocketAddr::new(address(node), 1)
}

async fn bind() -> UdpSocket {
    UdpSocket::bind("0.0.0.0:1").await.expect("the port is free")
}

async fn send(socket: &UdpSocket, to: SocketAddr, message: Message) {
    let mut bytes = [0; 32];
    let words = [message.kind, message.term, message.seq, message.body];
    for (place, word) in bytes.chunks_exact_mut(8).zip(words) {
        place.copy_from_slice(&word.to_le_bytes());
    }
    socket.send_to(&bytes, to).await.expect("the address belongs to a node");
}

async fn receive(socket: &UdpSocket) -> (Message, SocketAddr) {
    let mut bytes = [0; 32];
    let (_, from) = socket.recv_from(&mut bytes).await.expect("the handle is open");
    let mut words = bytes
        .chunks_exact(8)
        .map(|word| u64::from_le_bytes(word.try_into().expect("each chunk has eight bytes")));
    let mut next = || words.next().expect("a message has four words");
    (Message { kind: next(), term: next(), seq: next(), body: next() }, from)
}

async fn run_ping_pong(node: Node<PingPong>) {
    let (last, mut tally) = (node.config().messages - 1, NodeCountersGuard::default());
    let socket = bind().await;
    if node.me() == NodeId(0) {
        send(&socket, at(NodeId(1)), Message::new(PING, 0)).await;
    }
    loop {
        let (message, from) = receive(&socket).await;
        tally.0.last = node.now();
        if message.seq < last {
            send(&socket, from, Message::new(PING, message.seq + 1)).await;
        }
    }
}

async fn run_storm(node: Node<Storm>) {
    let socket = bind().await;
    let peers: Vec<SocketAddr> = node.peers().into_iter().map(at).collect();
    let mut seq = 0;
    let tick = sleep_until(Instant::now() + Duration::from_micros(100) * (node.me().0 % 100));
    tokio::pin!(tick);
    loop {
        tokio::select! {
            (message, _) = receive(&socket) => seq = message.seq.max(seq),
            () = &mut tick => {
                seq += 1;
                for _ in 0..10 {
                    let peer = node.choose(peers.len() as u64) as usize;
                    send(&socket, peers[peer], Message::new(PING, seq)).await;
                }
                let next = tick.deadline() + Duration::from_millis(10);
                tick.as_mut().reset(next);
            }
        }
    }
}

async fn run_heartbeat(node: Node<Heartbeat>) {
    let socket = bind().await;
    if node.me() == NodeId(0) { lead(node, socket).await } else { follow(node, socket).await }
}

async fn lead(node: Node<Heartbeat>, socket: UdpSocket) {
    let followers: Vec<SocketAddr> = node.peers().into_iter().map(at).collect();
    let (mut seq, mut replies) = (0, 0_u64);
    let beat = sleep_until(Instant::now());
    tokio::pin!(beat);
    loop {
        tokio::select! {
            _ = receive(&socket) => replies += 1,
            () = &mut beat => {
                seq += 1;
                for follower in &followers {
                    send(&socket, *follower, Message::new(APPEND, seq)).await;
                }
                let next = beat.deadline() + Duration::from_millis(50);
                beat.as_mut().reset(next);
            }
        }
        std::hint::black_box(replies);
    }
}

async fn follow(node: Node<Heartbeat>, socket: UdpSocket) {
    let mut tally = NodeCountersGuard::default();
    let next = || Instant::now() + Duration::from_nanos(150_000_000 + node.choose(150_000_000));
    let election = sleep_until(next());
    tokio::pin!(election);
    loop {
        tokio::select! {
            (message, leader) = receive(&socket) => {
                tally.0.resets += 1;
                election.as_mut().reset(next());
                send(&socket, leader, Message::new(REPLY, message.seq)).await;
            }
            () = &mut election => election.as_mut().reset(next()),
        }
    }
}
