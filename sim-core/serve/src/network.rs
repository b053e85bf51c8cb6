//! TCP connections to the peers. A packet may be lost, but is never sent twice.
//!
//! Each node dials each peer, and sends packets on that connection. In the other direction, the peer only sends pings.
//! The first shows that it accepts the connection, and the others that it is still there: TCP alone can take minutes to
//! notice a power cut, or the end of a partition.

use std::cell::Cell;
use std::convert::Infallible;
use std::io;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, SinkExt, StreamExt};
use sim_core::NodeId;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::select;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tokio_util::codec::{FramedRead, FramedWrite, LengthDelimitedCodec};

use crate::identity::Identity;
use crate::queue::Queue;
use crate::wire::{self, Header};

/// A byte that does not occur in UTF-8, and so not in the reply of a server that speaks text.
const PING: u8 = 0xF5;
const PING_INTERVAL: Duration = Duration::from_millis(500);
/// How long a peer may take to accept a connection, introduce itself or send its next ping.
const PATIENCE: Duration = Duration::from_secs(3);
const FIRST_BACKOFF: Duration = Duration::from_millis(10);
const LONGEST_BACKOFF: Duration = Duration::from_secs(1);
/// How many connections may be open besides one from each peer.
const MOST_STRANGERS: usize = 64;

pub(crate) struct Network {
    identity: Identity,
    max_message_size: usize,
    /// One for each node. That of this node is unused.
    links: Vec<Link>,
}

struct Link {
    address: String,
    outbox: Queue<Bytes>,
    is_connected: Cell<bool>,
    /// Ends the back-off, because the peer is back.
    peer_is_up: Notify,
    /// Closes the peer's earlier connection to this node.
    replaced: Notify,
}

impl Network {
    pub(crate) fn new(identity: Identity, addresses: Vec<String>, max_message_size: usize) -> Self {
        let link = |address| Link {
            address,
            outbox: Queue::new(),
            is_connected: Cell::new(false),
            peer_is_up: Notify::new(),
            replaced: Notify::new(),
        };
        Self { identity, max_message_size, links: addresses.into_iter().map(link).collect() }
    }

    pub(crate) fn is_connected(&self, peer: NodeId) -> bool {
        self.links[peer.index()].is_connected.get()
    }

    /// Queues a packet. Returns `false` if it was dropped instead, because the peer is too far behind.
    pub(crate) fn send(&self, peer: NodeId, packet: &Bytes) -> bool {
        let outbox = &self.links[peer.index()].outbox;
        let has_room = outbox.has_room();
        if has_room {
            outbox.push(packet.clone(), packet.len());
        }
        has_room
    }

    /// Keeps a connection to `peer`, and sends the packets that are queued for it.
    pub(crate) async fn dial(&self, peer: NodeId) -> Infallible {
        let link = &self.links[peer.index()];
        let mut backoff = FIRST_BACKOFF;
        loop {
            let Err(error) = self.send_packets(peer, link).await;
            if link.is_connected.replace(false) {
                backoff = FIRST_BACKOFF;
            }
            if backoff == FIRST_BACKOFF {
                tracing::warn!(%peer, address = link.address, %error, "no connection");
            }
            // A peer that returns has no use for a long queue of old packets.
            while link.outbox.pop().is_some() {}
            _ = timeout(backoff, link.peer_is_up.notified()).await;
            backoff = LONGEST_BACKOFF.min(backoff * 2);
        }
    }

    async fn send_packets(&self, peer: NodeId, link: &Link) -> io::Result<Infallible> {
        let mut stream = timeout(PATIENCE, TcpStream::connect(&link.address)).await??;
        stream.set_nodelay(true)?;
        let (mut pings, packets) = stream.split();
        let mut packets = FramedWrite::new(packets, wire::codec(self.max_message_size));
        let to = Identity { node: peer, ..self.identity.clone() };
        let hello = Header::Hello { format: wire::FORMAT, from: self.identity.node, to };
        packets.send(wire::pack(&hello, &[]).map_err(io::Error::other)?).await?;
        expect_ping(&mut pings).await?;
        link.is_connected.set(true);
        tracing::info!(%peer, "connected");
        let write = async {
            loop {
                link.outbox.filled().await;
                while let Some(packet) = link.outbox.pop() {
                    packets.feed(packet).await?;
                }
                SinkExt::<Bytes>::flush(&mut packets).await?;
            }
        };
        let watch = async {
            loop {
                expect_ping(&mut pings).await?;
            }
        };
        select! { failed = write => failed, failed = watch => failed }
    }

    /// Accepts connections, and passes their packets to `receive`. If that fails, the sender is disconnected.
    pub(crate) async fn accept(
        &self,
        listener: TcpListener,
        receive: impl AsyncFn(NodeId, Header, &[u8]) -> io::Result<()>,
    ) -> Infallible {
        let mut connections = FuturesUnordered::new();
        let next_connection = async || loop {
            match listener.accept().await {
                Ok(accepted) => break accepted,
                Err(error) => tracing::warn!(%error, "cannot accept a connection"),
            }
            // The usual cause is a lack of descriptors, which takes time to pass.
            sleep(LONGEST_BACKOFF).await;
        };
        loop {
            let has_room = connections.len() < self.links.len() + MOST_STRANGERS;
            select! {
                (stream, address) = next_connection(), if has_room => {
                    let served = self.receive_packets(stream, &receive);
                    connections.push(served.map(move |result| (address, result)));
                }
                Some((address, result)) = connections.next() => {
                    if let Err(error) = result {
                        tracing::warn!(%address, %error, "closed a connection");
                    }
                }
            }
        }
    }

    async fn receive_packets(
        &self,
        mut stream: TcpStream,
        receive: &impl AsyncFn(NodeId, Header, &[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        stream.set_nodelay(true)?;
        let (packets, pings) = stream.split();
        let mut packets = FramedRead::new(packets, wire::codec(0));
        let Some(hello) = timeout(PATIENCE, packets.next()).await? else { return Ok(()) };
        let peer = self.identify(&hello?)?;
        *packets.decoder_mut() = wire::codec(self.max_message_size);
        let link = &self.links[peer.index()];
        link.peer_is_up.notify_one();
        link.replaced.notify_waiters();
        select! {
            () = link.replaced.notified() => Ok(()),
            Err(error) = send_pings(pings) => Err(error),
            result = self.read_packets(peer, packets, receive) => result,
        }
    }

    async fn read_packets(
        &self,
        peer: NodeId,
        mut packets: FramedRead<ReadHalf<'_>, LengthDelimitedCodec>,
        receive: &impl AsyncFn(NodeId, Header, &[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        while let Some(packet) = packets.next().await {
            let packet = packet.map_err(|error| match error.kind() {
                io::ErrorKind::InvalidData => io::Error::other(format!(
                    "{peer} sent a packet beyond `Settings::max_message_size`, which is {}",
                    self.max_message_size
                )),
                _ => error,
            })?;
            let (header, body) = wire::unpack(&packet)?;
            receive(peer, header, body).await?;
        }
        Ok(())
    }

    /// Returns the peer that a connection's first packet introduces.
    fn identify(&self, packet: &[u8]) -> io::Result<NodeId> {
        let Header::Hello { format: wire::FORMAT, from, to } = wire::unpack(packet)?.0 else {
            return Err(io::Error::other("the peer uses another format"));
        };
        if let Some(difference) = to.difference(&self.identity) {
            return Err(io::Error::other(format!("the peer expects {difference}")));
        }
        if from == to.node || from.0 >= to.size {
            return Err(io::Error::other(format!("{from} is not a peer of this node")));
        }
        Ok(from)
    }
}

async fn send_pings(mut pings: WriteHalf<'_>) -> io::Result<Infallible> {
    loop {
        pings.write_u8(PING).await?;
        sleep(PING_INTERVAL).await;
    }
}

async fn expect_ping(pings: &mut ReadHalf<'_>) -> io::Result<()> {
    match timeout(PATIENCE, pings.read_u8()).await? {
        Ok(PING) => Ok(()),
        Ok(_) => Err(io::Error::other("another program listens at this address")),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
            Err(io::Error::other("the peer has ended, or its log says why it refuses this node"))
        }
        Err(error) => Err(error),
    }
}
