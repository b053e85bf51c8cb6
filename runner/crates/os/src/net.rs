//! The TCP and UDP stack of a node, and its Unix stream sockets.
//!
//! A [`NetworkStack`] performs no I/O and never blocks. The caller is responsible for setting its clock, delivering
//! incoming packets and firing its timer. An operation that would block fails with [`Errno::Again`]. After each
//! operation, the caller collects the resulting [`NetworkEvent`]s: packets to send, and sockets that may have become
//! ready.
//!
//! A socket is identified by a lightweight handle that is valid until the socket is closed. Methods panic if given an
//! invalid handle.

mod addresses;
mod breaks;
mod connection;
mod local_routes;
mod name_server;
mod packet;
mod ports;
mod tcp;
mod throttle;
mod time_wait;
mod udp;

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use sim_core::internal::hash::content;
use sim_core::{NodeId, Time};
use slab::Slab;

pub use self::addresses::{PeerAddress, address};
use self::breaks::SilencedConnections;
use self::connection::ConnectionKey;
pub use self::connection::{Connection, KeepaliveSettings, TcpTimeouts};
use self::local_routes::{FIRST_RESERVED, LocalRoutes};
pub use self::name_server::NAME_SERVER_ADDRESS;
pub use self::packet::Packet;
use self::packet::PacketType;
pub use self::ports::PortBinding;
use self::ports::PortTable;
use self::tcp::Listener;
pub use self::throttle::FAILURE_DELAY;
use self::throttle::FailureThrottle;
pub use self::time_wait::{AddressClaim, TimeWaitTable};
use self::udp::UdpSocket;
pub use self::udp::{MAX_DATAGRAM, PortSharing};
use crate::{Errno, Result};

/// The first ephemeral port.
const EPHEMERAL: u16 = 49_152;

/// One end of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct StreamId(usize);

/// A socket of any kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SocketId {
    /// One end of a connection.
    Stream(StreamId),
    /// A socket that accepts connections.
    Listener(PortBinding),
    /// A UDP socket.
    Datagram(PortBinding),
}

/// A notification from the network stack: a packet to send, or a change in a socket's state.
#[derive(Clone, Debug)]
pub enum NetworkEvent {
    /// A packet must be sent to another node.
    Send(NodeId, Packet),
    /// The socket may have become readable. This is edge-triggered, like `EPOLLET`.
    Readable(SocketId),
    /// The socket may have become writable.
    Writable(SocketId),
    /// A closed socket has finished sending, and its identifier may be reused.
    Gone(SocketId),
}

/// The network stack of one node. Its state is lost when the node crashes.
pub struct NetworkStack {
    interface: ConnectionContext,
    nodes: u32,
    hosts: Vec<String>,
    /// The address of each node, or nothing if all have their [usual one](address).
    addresses: Vec<std::net::Ipv4Addr>,
    /// The records of the name server, if the node has one.
    names: Option<Vec<(String, std::net::Ipv4Addr)>>,
    /// Is set if the node has [an ordinary loopback](Self::with_ordinary_loopback).
    local_routes: Option<LocalRoutes>,
    /// A random value that makes connection IDs and ephemeral ports differ after a restart.
    salt: u64,
    /// The number of sockets opened so far.
    opened: u64,
    has_accepted: bool,
    connections: Slab<Connection>,
    routes: BTreeMap<ConnectionKey, StreamId>,
    time_wait: TimeWaitTable,
    listeners: PortTable<Listener>,
    udp_sockets: PortTable<UdpSocket>,
    /// The internal port assigned to each Unix socket path.
    paths: BTreeMap<String, u16>,
    timer: Option<Time>,
    /// The connections that have received a packet, but whose delayed acknowledgement has not been scheduled yet.
    pending_acks: Vec<StreamId>,
    /// Is set if [bursts of failures are slowed down](Self::with_failure_throttle).
    throttle: Option<Box<FailureThrottle>>,
}

/// The state that all of a node's connections share: the clock and the output queues.
struct ConnectionContext {
    me: NodeId,
    now: Time,
    /// Whether TCP fast recovery is enabled; see [`NetworkStack::with_fast_recovery`].
    recovers_fast: bool,
    /// Packets from the node to itself, each with its sender. They do not use the simulated network.
    loopback: VecDeque<(NodeId, Packet)>,
    events: VecDeque<NetworkEvent>,
    silenced: SilencedConnections,
}

impl ConnectionContext {
    /// Returns the node on which a peer runs. Loopback addresses and Unix sockets have IDs that belong to no node.
    const fn node_of(&self, peer: NodeId) -> NodeId {
        if peer.0 >= FIRST_RESERVED { self.me } else { peer }
    }

    #[inline(always)]
    fn send(&mut self, to: NodeId, packet: Packet) {
        if self.node_of(to) == self.me {
            self.loopback.push_back((local_routes::reversed(to), packet));
        } else if !self.silenced.drops_outgoing(to, &packet) {
            self.report(NetworkEvent::Send(to, packet));
        }
    }

    /// Rejects a packet that matches no socket.
    fn refuse(&mut self, sender: NodeId, packet: &Packet) {
        if let Some(refusal) = packet.refusal() {
            self.send(sender, refusal);
        }
    }

    #[inline]
    fn report(&mut self, event: NetworkEvent) {
        self.events.push_back(event);
    }
}

/// The interface to the simulation.
impl NetworkStack {
    /// Creates the network stack for node `me`. `nodes` is the size of the cluster, and `hosts` lists the host names in
    /// order of node ID.
    #[must_use]
    pub fn new(me: NodeId, nodes: u32, hosts: &[&str], salt: u64) -> Self {
        Self {
            interface: ConnectionContext {
                me,
                now: Time::ZERO,
                recovers_fast: false,
                loopback: VecDeque::new(),
                events: VecDeque::new(),
                silenced: SilencedConnections::default(),
            },
            nodes,
            hosts: hosts.iter().map(|&host| host.to_owned()).collect(),
            addresses: Vec::new(),
            names: None,
            local_routes: None,
            salt,
            opened: 0,
            has_accepted: false,
            connections: Slab::new(),
            routes: BTreeMap::new(),
            time_wait: TimeWaitTable::default(),
            listeners: PortTable::default(),
            udp_sockets: PortTable::default(),
            paths: BTreeMap::new(),
            timer: None,
            pending_acks: Vec::new(),
            throttle: None,
        }
    }

    /// Enables fast recovery: once a retransmission is acknowledged, all other outstanding segments are resent, much as
    /// on Linux.
    ///
    /// By default, each lost segment is resent only after a separate timeout, which is how tokio services behave.
    #[must_use]
    pub const fn with_fast_recovery(mut self) -> Self {
        self.interface.recovers_fast = true;
        self
    }

    /// Sets the node's monotonic clock.
    pub const fn set_time(&mut self, now: Time) {
        self.interface.now = now;
    }

    /// Returns whether [`next_event`](Self::next_event) would return an event.
    #[must_use]
    pub fn has_event(&self) -> bool {
        !self.interface.events.is_empty()
    }

    /// Removes and returns the oldest event.
    #[inline]
    pub fn next_event(&mut self) -> Option<NetworkEvent> {
        self.interface.events.pop_front()
    }

    /// Handles a packet that has arrived.
    pub fn on_packet(&mut self, from: NodeId, packet: Packet) {
        if let Some(packet) = self.throttled(from, packet) {
            self.deliver(from, packet);
        }
    }

    fn deliver(&mut self, from: NodeId, packet: Packet) {
        match packet.packet_type {
            PacketType::Datagram => self.on_datagram(from, packet),
            PacketType::Unreachable => self.on_unreachable(from, &packet),
            _ => self.on_segment(from, packet),
        }
    }

    /// Whether the node has any socket, including a closed one that is still sending to its peer.
    #[must_use]
    pub fn has_sockets(&self) -> bool {
        !self.listeners.is_empty()
            || !self.udp_sockets.is_empty()
            || self.connections.iter().any(|(_, it)| !it.is_stranded())
    }

    /// Returns whether a loopback packet is waiting to be delivered.
    #[must_use]
    pub fn has_local_packet(&self) -> bool {
        !self.interface.loopback.is_empty()
    }

    /// Delivers the next loopback packet. Returns `false` if no packet was waiting.
    pub fn deliver_local_packet(&mut self) -> bool {
        let sent = self.interface.loopback.pop_front();
        sent.map(|(from, packet)| self.on_packet(from, packet)).is_some()
    }

    /// Returns whether any connection has received a packet since the last call to [`plan_timer`](Self::plan_timer). If
    /// so, the caller should run the simulated program before scheduling acknowledgements, because they can be
    /// piggybacked on the program's replies.
    #[must_use]
    pub const fn has_pending_acks(&self) -> bool {
        !self.pending_acks.is_empty()
    }

    /// Schedules the pending delayed acknowledgements, moving the [`timer`](Self::timer) earlier if necessary.
    pub fn plan_timer(&mut self) {
        while let Some(StreamId(slot)) = self.pending_acks.pop() {
            self.advance_timer(self.connections.get(slot).and_then(Connection::ack_deadline));
        }
    }

    /// Returns when [`on_timer`](Self::on_timer) should next be called.
    #[must_use]
    pub const fn timer(&self) -> Option<Time> {
        self.timer
    }

    /// Sends the retransmissions, probes and delayed acknowledgements that are due at `now`.
    pub fn on_timer(&mut self, now: Time) {
        self.deliver_held_packets(now);
        let next = |it: &Connection| it.next_timeout().into_iter().chain(it.ack_deadline()).min();
        let due = |(slot, connection): (usize, &Connection)| {
            next(connection).filter(|at| *at <= now).map(|_| StreamId(slot))
        };
        for stream in self.connections.iter().filter_map(due).collect::<Vec<_>>() {
            self.with_connection(stream, |connection, interface| {
                connection.on_timer(interface, now)
            });
        }
        self.timer = self.connections.iter().filter_map(|(_, it)| next(it)).min();
        self.advance_timer(self.throttle.as_ref().and_then(|it| it.next_delivery()));
    }

    /// Makes the timer fire no later than `at`, if given.
    fn advance_timer(&mut self, at: Option<Time>) {
        self.timer = self.timer.into_iter().chain(at).min();
    }

    /// Returns the binding for a local address, choosing a free port if the address has port 0.
    fn bind(&self, at: SocketAddr, is_taken: impl Fn(PortBinding) -> bool) -> Result<PortBinding> {
        let binding = |port| self.binding_of(SocketAddr::new(at.ip(), port));
        self.free_port(at.port(), |port| is_taken(binding(port))).map(binding)
    }

    /// Ranks a socket among those that share its port. As with `SO_REUSEPORT`, each sender keeps to one of them.
    fn affinity(&self, socket: PortBinding, from: NodeId, packet: &Packet) -> u64 {
        content(&(self.salt, socket.member, from.0, packet.from))
    }

    /// Returns `wanted` if that port is free, or an ephemeral port if `wanted` is 0.
    fn free_port(&self, wanted: u16, is_taken: impl Fn(u16) -> bool) -> Result<u16> {
        if wanted != 0 {
            return if is_taken(wanted) { Err(Errno::AddrInUse.into()) } else { Ok(wanted) };
        }
        let count = u16::MAX - EPHEMERAL;
        let first = (content(&(self.salt, self.opened)) % u64::from(count)) as u16;
        let mut ports = (0..count).map(|next| EPHEMERAL + (first + next) % count);
        Ok(ports.find(|port| !is_taken(*port)).ok_or(Errno::AddrNotAvail)?)
    }
}

#[cfg(test)]
mod tests;
