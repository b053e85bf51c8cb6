//! Two peers exchange large messages over a reliable channel of renet. See results/new-bugs.md.
//!
//! Put this file in `tests/` of a crate that depends on `renet` and, as in docs/guides/libraries.md, on `sim-runner`.
//! renet 2.0.1 fails, unless you set `MESSAGE_BYTES=1000`.

use std::sync::LazyLock;
use std::{env, fmt};

use renet::{ConnectionConfig, DefaultChannel, RenetClient};
use sim_runner::prelude::*;

const COUNT: u8 = 100;
const CHANNEL: DefaultChannel = DefaultChannel::ReliableUnordered;

/// renet splits a message of more than 1,200 bytes into slices.
static MESSAGE_BYTES: LazyLock<usize> =
    LazyLock::new(|| env::var("MESSAGE_BYTES").map_or(2500, |it| it.parse().expect("a number")));

#[derive(Subject)]
#[subject(always = [stays_connected], eventually = [all_delivered])]
#[subject(fault_model = FaultModel::CRASH_RECOVERY.without(&[FaultClass::Restarts]).cluster_sizes(&[2]))]
struct Node {
    link: RenetClient,
    last: Time,
    sent: u8,
    received: BTreeSet<u8>,
}

/// Leaves the connection's buffers out of traces.
impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Node").field("sent", &self.sent).field("received", &self.received).finish()
    }
}

impl Protocol for Node {
    type Config = ();
    type Message = Encoded;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, cluster: &Cluster<()>) -> Self {
        let mut config = ConnectionConfig::default();
        // A small limit lets a short run notice memory that is never released.
        for channel in
            config.client_channels_config.iter_mut().chain(&mut config.server_channels_config)
        {
            channel.max_memory_usage_bytes = 24_000;
        }
        let mut link = RenetClient::new(config);
        link.set_connected();
        Self { link, last: cluster.now(), sent: 0, received: BTreeSet::new() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), Duration::from_millis(100));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.link.update(cx.now().since(self.last).into());
        self.last = cx.now();
        if self.sent < COUNT && self.link.channel_available_memory(CHANNEL) > 16_000 {
            self.link.send_message(CHANNEL, vec![self.sent; *MESSAGE_BYTES]);
            self.sent += 1;
        }
        for packet in self.link.get_packets_to_send() {
            cx.broadcast(Encoded::new(packet, |p| {
                format!("packet of type {}, {} bytes", p[0], p.len())
            }));
        }
        self.on_start(cx);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, packet: Encoded) {
        self.link.process_packet(&packet);
        while let Some(message) = self.link.receive_message(CHANNEL) {
            assert!(self.received.insert(message[0]), "message {} arrived twice", message[0]);
        }
    }
}

fn stays_connected(nodes: &RunningNodes<Node>) -> Result<(), String> {
    match nodes.iter().find_map(|(id, node)| Some((id, node.link.disconnect_reason()?))) {
        Some((id, reason)) => Err(format!("{id} disconnected: {reason}")),
        None => Ok(()),
    }
}

fn all_delivered(nodes: &RunningNodes<Node>) -> Result<(), String> {
    match nodes.iter().find(|(_, node)| node.received.len() < COUNT.into()) {
        Some((id, node)) => Err(format!("{id} has {} messages", node.received.len())),
        None => Ok(()),
    }
}

#[test]
fn reliable_channel_delivers_once() {
    Test::of::<Node>().run();
}
