//! The nodes for each benchmark workload, implemented as state machines.

use sim_core::chance::DelayDistribution;
use sim_core::protocol::{Cluster, MessageKindId, Never};
use sim_core::{Context, Duration, NodeId, Protocol};

use crate::subject::{APPEND, Config, Message, NamedProtocol, NodeCountersGuard, PING, REPLY};

/// A node for benchmark workload W1. It answers each message with another one, until the configured number of messages
/// has been sent.
#[derive(Debug)]
pub(crate) struct PingPongNode {
    last: u64,
    seen: NodeCountersGuard,
}

impl Protocol for PingPongNode {
    type Config = Config;
    type Message = Message;
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self { last: cluster.config(me).messages - 1, seen: NodeCountersGuard::default() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == NodeId(0) {
            cx.send(NodeId(1), Message::new(PING, 0));
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        self.seen.0.last = cx.now();
        if message.seq < self.last {
            cx.send(from, Message::new(PING, message.seq + 1));
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        MessageKindId(message.kind as u8)
    }
}

/// A node for benchmark workloads W2 and W5. Every 10 ms, it sends ten messages, each to a randomly chosen peer.
#[derive(Debug)]
pub(crate) struct MessageStormNode {
    seq: u64,
}

/// The periodic timer of a [`MessageStormNode`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Tick;

impl Protocol for MessageStormNode {
    type Config = Config;
    type Message = Message;
    type Timer = Tick;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<Config>) -> Self {
        Self { seq: 0 }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Tick, Duration::from_micros(u64::from(cx.me().0 % 100) * 100));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Message) {
        self.seq = self.seq.wrapping_add(message.seq);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Tick: Tick) {
        self.seq += 1;
        let peers = cx.peers();
        for _ in 0..10 {
            let peer = cx.choose(peers.len() as u64) as usize;
            cx.send(peers.get(peer), Message::new(PING, self.seq));
        }
        cx.set_timer(Tick, Duration::from_millis(10));
    }

    fn kind(message: &Message) -> MessageKindId {
        MessageKindId(message.kind as u8)
    }
}

/// A node for benchmark workloads W3 and W4. The leader sends a heartbeat every 50 ms. Each follower replies to the
/// heartbeat and resets its election timer.
#[derive(Debug)]
pub(crate) struct HeartbeatNode {
    seq: u64,
    replies: u64,
    is_pending: bool,
    seen: NodeCountersGuard,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Timer {
    Beat,
    Election,
}

impl Protocol for HeartbeatNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<Config>) -> Self {
        Self { seq: 0, replies: 0, is_pending: false, seen: NodeCountersGuard::default() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == NodeId(0) {
            cx.set_timer(Timer::Beat, Duration::ZERO);
        } else {
            self.reset_election_timer(cx);
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        if message.kind == APPEND {
            self.reset_election_timer(cx);
            cx.send(from, Message::new(REPLY, message.seq));
        } else {
            self.replies += 1;
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Beat => {
                self.seq += 1;
                for peer in cx.peers() {
                    cx.send(peer, Message::new(APPEND, self.seq));
                }
                cx.set_timer(Timer::Beat, Duration::from_millis(50));
            }
            Timer::Election => self.is_pending = false,
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        MessageKindId(message.kind as u8)
    }
}

impl HeartbeatNode {
    fn reset_election_timer(&mut self, cx: &mut Context<Self>) {
        self.seen.0.resets += u64::from(self.is_pending);
        self.is_pending = true;
        let (from, to) = (Duration::from_millis(150), Duration::from_millis(300));
        cx.set_timer(Timer::Election, DelayDistribution::Uniform { from, to });
    }
}

impl NamedProtocol for PingPongNode {
    const NAME: &'static str = "ping_pong";
}

impl NamedProtocol for MessageStormNode {
    const NAME: &'static str = "storm";
}

impl NamedProtocol for HeartbeatNode {
    const NAME: &'static str = "heartbeat";
}
