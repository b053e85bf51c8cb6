//! Finds the two bugs of sctp-proto in results/new-bugs.md.
//!
//! Save this file in `tests/` of a crate with the dev-dependency of docs/guides/libraries.md and its feature `seed-hash-maps`.
//! Then run `cargo add sctp-proto@=0.11.0` and `cargo test`. The tests `late_init` and `closing_streams` fail, and the others pass.

use std::{fmt, net::SocketAddr, sync::Arc};

use sctp_proto::{
    Association, ClientConfig, DatagramEvent, Endpoint, Event, Payload,
    PayloadProtocolIdentifier::Binary, ReliabilityType, ServerConfig, StreamEvent,
};
use sim_runner::prelude::*;

#[derive(Clone, Default, Debug, sim_runner::serde::Deserialize)]
#[serde(crate = "sim_runner::serde", default)]
struct Config {
    /// Also send on stream 1, which is ordered but does not retransmit.
    lossy: bool,
    /// A opens a stream, writes one message and closes it.
    closes: bool,
    /// Pass an INIT to the library even if the association is established.
    delivers_late_init: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Library,
    Write,
}

const MODEL: FaultModel =
    FaultModel::CRASH_RECOVERY.without(&[FaultClass::Restarts]).cluster_sizes(&[2]);

#[derive(Subject)]
#[subject(eventually = [all_arrive], sometimes = [many_arrive], fault_model = MODEL)]
struct Node {
    endpoint: Endpoint,
    association: Option<Association>,
    config: Config,
    connected: bool,
    sent: BTreeMap<u16, u32>,
    next: BTreeMap<u16, u32>,
    closing: BTreeSet<u16>,
}

impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { connected, sent, next, closing, .. } = self;
        f.debug_struct("Node")
            .field("connected", connected)
            .field("sent", sent)
            .field("next", next)
            .field("closing", closing)
            .finish()
    }
}

fn describe(bytes: &[u8]) -> String {
    let half = |at: usize| u16::from_be_bytes([bytes[at], bytes[at + 1]]);
    let (mut at, mut parts) = (12, Vec::new());
    while at < bytes.len() {
        parts.push(match bytes[at] {
            0 => format!(
                "Data(tsn {}, stream {}, ssn {})",
                half(at + 6),
                half(at + 8),
                half(at + 10)
            ),
            1 => "Init".into(),
            2 => "InitAck".into(),
            3 => format!("Sack({}, {} gaps)", half(at + 6), half(at + 12)),
            10 => "CookieEcho".into(),
            11 => "CookieAck".into(),
            130 if half(at + 4) == 13 => format!(
                "Reset({}, acks {}, streams {:?})",
                half(at + 10),
                half(at + 14),
                (20..4 + half(at + 6) as usize)
                    .step_by(2)
                    .map(|i| half(at + i))
                    .collect::<Vec<_>>()
            ),
            130 => format!("ResetReply({}, result {})", half(at + 10), half(at + 14)),
            192 => format!("ForwardTsn({})", half(at + 6)),
            other => format!("Chunk{other}"),
        });
        at += (half(at + 2) as usize).next_multiple_of(4);
    }
    parts.join(", ")
}

fn message(number: u32) -> Vec<u8> {
    number.to_be_bytes().repeat(if number % 4 == 3 { 400 } else { 1 })
}

const PEER: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 5000);

impl Node {
    fn write(&mut self, id: u16) {
        let association = self.association.as_mut().unwrap();
        let _ = association.open_stream(id, Binary);
        let mut stream = association.stream(id).unwrap();
        if id == 1 {
            stream.set_reliability_params(false, ReliabilityType::Rexmit, 0).unwrap();
        }
        if stream.buffered_amount().unwrap() < 4000 {
            let number = self.sent.entry(id).or_default();
            stream.write_with_ppi(&message(*number), Binary).unwrap();
            *number += 1;
        }
        if id > 1 {
            stream.close().unwrap();
            self.closing.insert(id);
        }
    }

    fn drive(&mut self, cx: &mut Context<Self>) {
        let Some(association) = &mut self.association else { return };
        while let Some(event) = association.poll() {
            match event {
                Event::Connected => self.connected = true,
                Event::Stream(StreamEvent::Readable { id } | StreamEvent::Opened { id }) => {
                    while let Ok(Some(chunks)) = association.stream(id).and_then(|mut it| it.read())
                    {
                        let mut bytes = vec![0; chunks.len()];
                        chunks.read(&mut bytes).unwrap();
                        let number = u32::from_be_bytes(bytes[..4].try_into().unwrap());
                        assert!(
                            bytes == message(number),
                            "message {number} of stream {id} is damaged"
                        );
                        let next = self.next.entry(id).or_default();
                        assert!(
                            number == *next || id == 1 && number > *next,
                            "stream {id}: got {number}, expected {next}"
                        );
                        *next = number + 1;
                    }
                }
                Event::Stream(
                    StreamEvent::ResetComplete { id } | StreamEvent::ResetFailed { id, .. },
                ) => {
                    self.closing.remove(&id);
                }
                Event::AssociationLost { reason } | Event::HandshakeFailed { reason } => {
                    panic!("lost: {reason}")
                }
                _ => {}
            }
        }
        while let Some(transmit) = association.poll_transmit(cx.now().into()) {
            let Payload::RawEncode(packets) = transmit.payload else { unreachable!() };
            for packet in packets {
                cx.broadcast(Encoded::new(packet.to_vec(), describe));
            }
        }
        match association.poll_timeout() {
            Some(deadline) => cx.set_timer_at(Timer::Library, deadline),
            None => cx.cancel_timer(Timer::Library),
        }
    }
}

impl Protocol for Node {
    type Config = Config;
    type Message = Encoded;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let (mut server, mut client) = (ServerConfig::new(), ClientConfig::new());
        client.transport = Arc::new(
            sctp_proto::TransportConfig::default()
                .with_max_init_retransmits(None)
                .with_rto_initial_ms(300)
                .with_rto_min_ms(200)
                .with_rto_max_ms(500),
        );
        server.transport = client.transport.clone();
        let mut endpoint = Endpoint::new(Arc::default(), Some(Arc::new(server)));
        let association =
            (me.0 == 0).then(|| endpoint.connect(cluster.now().into(), client, PEER).unwrap().1);
        let (sent, next, closing) = Default::default();
        Self {
            endpoint,
            association,
            config: cluster.config(me).clone(),
            connected: false,
            sent,
            next,
            closing,
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, Timer::Write);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        if timer == Timer::Library {
            self.association.as_mut().unwrap().handle_timeout(cx.now().into());
        } else if !cx.should_stop_workload() {
            match cx.choose(3) {
                _ if !self.connected => {}
                1 if self.config.lossy => self.write(1),
                2 if self.config.closes && cx.me().0 == 0 && self.closing.len() < 2 => {
                    self.write(2 + self.sent.len() as u16)
                }
                _ => self.write(0),
            }
            cx.set_timer(Timer::Write, Duration::from_millis(300));
        }
        self.drive(cx);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, packet: Encoded) {
        if self.connected && packet[12] == 1 && !self.config.delivers_late_init {
            return;
        }
        match self.endpoint.handle(cx.now().into(), PEER, None, None, packet.to_vec().into()) {
            Some((_, DatagramEvent::NewAssociation(new))) => {
                assert!(self.association.replace(new).is_none(), "a second association")
            }
            Some((_, DatagramEvent::AssociationEvent(event))) => {
                self.association.as_mut().unwrap().handle_event(event)
            }
            None => {}
        }
        self.drive(cx);
    }
}

fn all_arrive(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    for (from, sender) in nodes.iter() {
        if !sender.connected || !sender.closing.is_empty() {
            return Err(format!(
                "{from}: connected {}, still closing {:?}",
                sender.connected, sender.closing
            ));
        }
        for (to, receiver) in nodes.iter().filter(|(to, _)| *to != from) {
            for (id, sent) in sender.sent.iter().filter(|(id, _)| **id != 1) {
                let got = receiver.next.get(id).unwrap_or(&0);
                if got != sent {
                    return Err(format!("{to} has {got} of the {sent} messages on stream {id}"));
                }
            }
        }
    }
    Ok(())
}

fn many_arrive(nodes: &RunningNodes<'_, Node>) -> bool {
    nodes.iter().any(|(_, node)| node.next.get(&0).is_some_and(|n| *n > 10))
}

#[test]
fn reliable() {
    Test::of::<Node>().seed_hash_maps().run();
}

#[test]
fn partly_reliable() {
    Test::of::<Node>().seed_hash_maps().set("config.lossy=true").run();
}

#[test]
fn late_init() {
    Test::of::<Node>().seed_hash_maps().set("config.delivers_late_init=true").run();
}

#[test]
fn closing_streams() {
    Test::of::<Node>().seed_hash_maps().set("config.closes=true").run();
}
