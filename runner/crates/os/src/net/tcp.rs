//! Listeners and streams. Unix stream sockets are implemented as TCP connections from a node to itself.

use std::collections::VecDeque;
use std::net::SocketAddr;

use sim_core::NodeId;
use sim_core::internal::hash::content;

use super::connection::ConnectionKey;
use super::packet::PacketType;
use super::{
    Connection, ConnectionContext, NetworkEvent, NetworkStack, Packet, PeerAddress, PortBinding,
    SocketId, StreamId, TcpTimeouts,
};
use crate::{Errno, Result};

/// The listen backlog of a Unix socket.
const PATH_BACKLOG: usize = 1_024;

/// A listening TCP socket and its accept queue.
pub(super) struct Listener {
    /// The maximum number of connections waiting to be accepted.
    backlog: usize,
    ready: VecDeque<StreamId>,
}

/// Operations on listening sockets.
impl NetworkStack {
    /// Starts listening on a [local](Self::check_local) address. If the port is 0, a free port is chosen.
    pub fn listen(&mut self, at: SocketAddr, backlog: usize) -> Result<PortBinding> {
        self.opened += 1;
        let binding = self.bind(at, |binding| self.listeners.is_taken(binding))?;
        self.listeners.open(binding, Listener { backlog, ready: VecDeque::new() });
        Ok(binding)
    }

    /// Like [`listen`](Self::listen), on a port whose connections are spread over several listeners.
    pub fn listen_shared(&mut self, at: SocketAddr, backlog: usize) -> PortBinding {
        let binding = self.listeners.share(self.binding_of(at));
        self.listeners.open(binding, Listener { backlog, ready: VecDeque::new() });
        binding
    }

    /// Returns the connections that are waiting to be accepted, and how many there may be.
    #[must_use]
    pub fn accept_queue(&self, listener: PortBinding) -> (&VecDeque<StreamId>, usize) {
        let Listener { ready, backlog } = self.listeners.get(listener);
        (ready, *backlog)
    }

    /// Listens on a Unix socket path, without creating a file.
    pub fn listen_at_path(&mut self, path: &str) -> Result<PortBinding> {
        if self.paths.contains_key(path) {
            return Err(Errno::AddrInUse.into());
        }
        self.opened += 1;
        let port = self.free_port(0, |port| self.listeners.is_taken(PortBinding::of_path(port)))?;
        let listener = Listener { backlog: PATH_BACKLOG, ready: VecDeque::new() };
        self.listeners.open(PortBinding::of_path(port), listener);
        self.paths.insert(path.to_owned(), port);
        Ok(PortBinding::of_path(port))
    }

    /// Accepts the oldest pending connection that has completed its handshake.
    pub fn accept(&mut self, listener: PortBinding) -> Result<StreamId> {
        let stream = self.listeners.get_mut(listener).ready.pop_front().ok_or(Errno::Again)?;
        self.has_accepted = true;
        Ok(stream)
    }

    /// Whether the node has ever accepted a connection.
    #[must_use]
    pub const fn has_accepted(&self) -> bool {
        self.has_accepted
    }

    /// Whether a connection is waiting to be accepted.
    #[must_use]
    pub fn can_accept(&self, listener: PortBinding) -> bool {
        !self.listeners.get(listener).ready.is_empty()
    }

    /// Whether a client has sent data to a listener and left, and the server has neither replied nor closed the connection.
    #[must_use]
    pub fn has_abandoned_request(&self) -> bool {
        self.incoming_connections().any(Connection::has_abandoned_request)
    }

    /// Makes [`has_abandoned_request`](Self::has_abandoned_request) disregard what has been sent to `peer` so far.
    pub fn forget_replies_to(&mut self, peer: NodeId) {
        let connections =
            self.connections.iter().filter(|(_, it)| self.interface.node_of(it.route.peer) == peer);
        for slot in Vec::from_iter(connections.map(|(slot, _)| slot)) {
            self.connections[slot].forget_reply();
        }
    }

    /// Makes each connection whose peer has disappeared fail within seconds, by giving all of them frequent keepalive probes.
    pub fn detect_dead_connections(&mut self) {
        for stream in Vec::from_iter(self.routes.values().copied()) {
            self.with_connection(stream, |it, interface| it.use_quick_keepalive(interface));
        }
    }

    fn incoming_connections(&self) -> impl Iterator<Item = &Connection> {
        let connections = self.connections.iter().map(|(_, it)| it);
        connections.filter(|it| self.listeners.has_port(it.route.local))
    }

    /// Closes a listener. As on Linux, any connections that are still waiting to be accepted are reset.
    pub fn close_listener(&mut self, listener: PortBinding) {
        self.paths.retain(|_, port| PortBinding::of_path(*port) != listener);
        for stream in self.listeners.close(listener).into_iter().flat_map(|it| it.ready) {
            self.with_connection(stream, Connection::abandon);
        }
        self.interface.report(NetworkEvent::Gone(SocketId::Listener(listener)));
    }
}

/// Operations on connected sockets.
impl NetworkStack {
    /// Starts connecting from the port `local`, or from an ephemeral port if it is 0. The stream becomes writable when
    /// the handshake has succeeded or [failed](Self::take_error).
    pub fn connect(&mut self, local: u16, to: PeerAddress) -> Result<StreamId> {
        self.open_stream(local, to, false)
    }

    /// Like [`connect`](Self::connect), from a port that a listener may use too.
    pub fn connect_shared(&mut self, local: u16, to: PeerAddress) -> Result<StreamId> {
        self.open_stream(local, to, true)
    }

    fn open_stream(&mut self, local: u16, to: PeerAddress, is_shared: bool) -> Result<StreamId> {
        self.opened += 1;
        let number = content(&(self.salt, self.opened)) as u32;
        let route = |local| ConnectionKey { peer: to.node, local, remote: to.port };
        let is_taken = |local| {
            !is_shared && self.listeners.has_port(local) || self.routes.contains_key(&route(local))
        };
        let route = route(self.free_port(local, is_taken)?);
        Ok(self.add(|stream, interface| Connection::connect(interface, stream, route, number)))
    }

    /// Returns the connection state of `stream`.
    #[must_use]
    pub fn connection(&self, stream: StreamId) -> &Connection {
        &self.connections[stream.0]
    }

    /// The address of this end of a TCP stream.
    #[must_use]
    pub fn local_address(&self, stream: StreamId) -> SocketAddr {
        let ConnectionKey { peer, local, remote } = self.connection(stream).route;
        self.source_address(PeerAddress { node: peer, port: remote }, local)
    }

    /// The address of the other end of a TCP stream.
    #[must_use]
    pub fn peer_address(&self, stream: StreamId) -> SocketAddr {
        let ConnectionKey { peer, remote, .. } = self.connection(stream).route;
        self.address_of(PeerAddress { node: peer, port: remote })
    }

    /// Reads up to `max_len` bytes, passing them to `sink` in chunks. At EOF, `sink` is not called.
    pub fn read(
        &mut self,
        stream: StreamId,
        max_len: usize,
        sink: impl FnMut(&[u8]),
    ) -> Result<()> {
        self.with_connection(stream, |connection, interface| {
            connection.read(interface, max_len, sink)
        })
    }

    /// Like [`read`](Self::read), but leaves the bytes in the stream.
    pub fn peek(
        &mut self,
        stream: StreamId,
        max_len: usize,
        sink: impl FnMut(&[u8]),
    ) -> Result<()> {
        self.connections[stream.0].peek(max_len, sink)
    }

    /// Writes at most one segment's worth of `bytes` to the stream, and returns the number of bytes written.
    pub fn write(&mut self, stream: StreamId, bytes: &[u8]) -> Result<usize> {
        self.with_connection(stream, |connection, interface| connection.write(interface, bytes))
    }

    /// Returns and clears the connection's pending error. Returns `None` if there was no error or it has already been
    /// reported.
    pub fn take_error(&mut self, stream: StreamId) -> Option<Errno> {
        self.connections[stream.0].error.take()
    }

    /// Sets whether closing the stream discards unsent data and resets the connection. This is equivalent to setting
    /// `SO_LINGER` with a timeout of zero.
    pub fn set_resets_on_close(&mut self, stream: StreamId, resets: bool) {
        self.connections[stream.0].resets_on_close = resets;
    }

    /// Sets the timeouts for detecting an unresponsive peer.
    pub fn set_timeouts(&mut self, stream: StreamId, timeouts: TcpTimeouts) {
        self.with_connection(stream, |connection, interface| {
            connection.set_timeouts(interface, timeouts)
        });
    }

    /// Shuts down writing. The peer reads all earlier data and then EOF.
    pub fn shut_down(&mut self, stream: StreamId) {
        self.with_connection(stream, Connection::end);
    }

    /// Closes a stream. As on Linux, the connection is reset if any received data has not been read.
    pub fn close(&mut self, stream: StreamId) {
        self.with_connection(stream, Connection::close);
    }
}

/// Handling of incoming segments.
impl NetworkStack {
    pub(super) fn on_segment(&mut self, from: NodeId, packet: Packet) {
        let route = ConnectionKey { peer: from, local: packet.to, remote: packet.from };
        if self.interface.silenced.contains(route, packet.connection) {
            return;
        }
        self.time_wait.on_packet(route, &packet, self.interface.now);
        let known = self.routes.get(&route).copied();
        if let Some(stream) = known.filter(|it| self.connection(*it).number == packet.connection) {
            self.with_connection(stream, |connection, interface| {
                connection.on_packet(interface, packet)
            });
            self.pending_acks.push(stream);
            return self.queue_if_open(stream);
        }
        let listeners = self.listeners.receiving(self.destination(from, packet.to));
        let listener =
            listeners.max_by_key(|it| (it.is_specific(), self.affinity(*it, from, &packet)));
        match (packet.packet_type, listener) {
            (PacketType::Syn, Some(binding)) => {
                let listener = self.listeners.get(binding);
                if listener.ready.len() >= listener.backlog {
                    // The backlog is full, so drop the SYN. The peer will retransmit it.
                    return;
                }
                if let Some(old) = known {
                    // The peer has restarted and reused the same port, so reset the old connection.
                    self.with_connection(old, |old, interface| {
                        old.fail(interface, Errno::ConnReset)
                    });
                }
                self.add(|stream, interface| {
                    Connection::accept(interface, stream, route, binding, &packet)
                });
            }
            _ => self.interface.refuse(from, &packet),
        }
    }

    /// Reports that a packet which this node has just sent was dropped, because no machine has the address of `to`.
    pub fn on_missing_peer(&mut self, to: NodeId, packet: &Packet) {
        let route = ConnectionKey { peer: to, local: packet.from, remote: packet.to };
        let is_sender = |it: &StreamId| self.connection(*it).number == packet.connection;
        if let Some(stream) = self.routes.get(&route).copied().filter(is_sender) {
            self.with_connection(stream, |it, interface| it.on_missing_peer(interface));
        }
    }

    /// Adds a connection to its listener's accept queue if its handshake has just completed.
    fn queue_if_open(&mut self, stream: StreamId) {
        let connection = self.connections.get_mut(stream.0).filter(|it| it.is_open);
        let Some(binding) = connection.and_then(|it| it.accepted_at.take()) else { return };
        if self.listeners.is_open(binding) {
            self.listeners.get_mut(binding).ready.push_back(stream);
            self.interface.report(NetworkEvent::Readable(SocketId::Listener(binding)));
        } else {
            self.with_connection(stream, Connection::abandon);
        }
    }

    fn add(
        &mut self,
        create: impl FnOnce(StreamId, &mut ConnectionContext) -> Connection,
    ) -> StreamId {
        let stream = StreamId(self.connections.vacant_key());
        let connection = create(stream, &mut self.interface);
        self.routes.insert(connection.route, stream);
        self.advance_timer(connection.next_timeout());
        self.connections.insert(connection);
        stream
    }

    /// Calls `operation` on a connection, and then updates the `routes` table and the network timer to match the
    /// connection's new state.
    pub(super) fn with_connection<T>(
        &mut self,
        stream: StreamId,
        operation: impl FnOnce(&mut Connection, &mut ConnectionContext) -> T,
    ) -> T {
        let connection = &mut self.connections[stream.0];
        let result = operation(connection, &mut self.interface);
        let (route, next_timeout) = (connection.route, connection.next_timeout());
        // Remove a finished connection's route, unless a newer connection is already using the same ports.
        if (connection.is_broken || connection.is_finished())
            && self.routes.get(&route) == Some(&stream)
        {
            self.routes.remove(&route);
        }
        if connection.is_finished() {
            self.connections.remove(stream.0);
            self.interface.report(NetworkEvent::Gone(SocketId::Stream(stream)));
        }
        self.advance_timer(next_timeout);
        result
    }
}
