//! The benchmark workloads, written with [`sim_core::process`].

use sim_core::chance::DelayDistribution;
use sim_core::process::{Either, Node, Process, Program, race};
use sim_core::protocol::{MessageKindId, Never};
use sim_core::{Duration, NodeId};

use crate::subject::{APPEND, Config, Message, NamedProtocol, NodeCountersGuard, PING, REPLY};

macro_rules! programs {
    ($($program:ident $name:literal $run:ident),+) => {
        $(
            pub(crate) struct $program;

            impl Program for $program {
                type Config = Config;
                type Message = Message;
                type Request = Never;
                type Reply = Never;
                type Record = Never;
                type State = ();

                async fn run(node: Node<Self>) {
                    $run(node).await;
                }

                fn kind(message: &Message) -> MessageKindId {
                    MessageKindId(message.kind as u8)
                }
            }

            impl NamedProtocol for Process<$program> {
                const NAME: &'static str = $name;
            }
        )+
    };
}
programs!(PingPong "ping_pong" ping_pong, Storm "storm" storm, Heartbeat "heartbeat" heartbeat);

async fn ping_pong(node: Node<PingPong>) {
    let (last, mut tally) = (node.config().messages - 1, NodeCountersGuard::default());
    if node.me() == NodeId(0) {
        node.send(NodeId(1), Message::new(PING, 0));
    }
    loop {
        let (from, message) = node.receive().await;
        tally.0.last = node.now();
        if message.seq < last {
            node.send(from, Message::new(PING, message.seq + 1));
        }
    }
}

async fn storm(node: Node<Storm>) {
    let mut next = node.now() + Duration::from_micros(u64::from(node.me().0 % 100) * 100);
    let (mut tick, mut seq, peers) = (node.sleep_until(next), 0, node.peers());
    loop {
        match race(node.receive(), &mut tick).await {
            Either::Left((_, message)) => seq = message.seq.max(seq),
            Either::Right(()) => {
                seq += 1;
                for _ in 0..10 {
                    let peer = node.choose(peers.len() as u64) as usize;
                    node.send(peers.get(peer), Message::new(PING, seq));
                }
                next += Duration::from_millis(10);
                tick = node.sleep_until(next);
            }
        }
    }
}

async fn heartbeat(node: Node<Heartbeat>) {
    if node.me() == NodeId(0) { lead(node).await } else { follow(node).await }
}

async fn lead(node: Node<Heartbeat>) {
    let (mut next, mut seq, mut replies) = (node.now(), 0, 0_u64);
    let mut beat = node.sleep_until(next);
    loop {
        match race(node.receive(), &mut beat).await {
            Either::Left(_) => replies += 1,
            Either::Right(()) => {
                seq += 1;
                for peer in node.peers() {
                    node.send(peer, Message::new(APPEND, seq));
                }
                next += Duration::from_millis(50);
                beat = node.sleep_until(next);
            }
        }
        std::hint::black_box(replies);
    }
}

async fn follow(node: Node<Heartbeat>) {
    let mut tally = NodeCountersGuard::default();
    let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
    loop {
        let message = node.timeout(DelayDistribution::Uniform { from, to }, node.receive()).await;
        if let Some((leader, message)) = message {
            tally.0.resets += 1;
            node.send(leader, Message::new(REPLY, message.seq));
        }
    }
}
