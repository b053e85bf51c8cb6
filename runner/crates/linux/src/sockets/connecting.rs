//! Implements the socket operations `bind`, `listen`, `accept` and `connect`.

use std::collections::VecDeque;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use sim_os::net::{AddressClaim, PeerAddress, PortBinding, PortSharing, StreamId};
use sim_os::{FileHandle, Machine, Readiness};

use super::{
    Socket, SocketAddress, SocketProtocol, SocketState, SocketTable, UnixSocketName, ipv6,
};
use crate::termination::{SyscallResult, fail, unsupported};

/// The start of the range of ports from which `bind` chooses when the program asks for port 0. Outgoing connections use
/// the ports above this range.
const FIRST_FREE_PORT: u16 = 32_768;
const FREE_PORTS: u16 = 16_384;

/// Whether a socket that is bound to `bound` receives everything that one at `other` would.
fn includes(bound: IpAddr, other: IpAddr) -> bool {
    bound == other || bound.is_unspecified() && (bound.is_ipv6() || other.is_ipv4())
}

fn overlap(one: IpAddr, other: IpAddr) -> bool {
    includes(one, other) || includes(other, one)
}

/// Setting up TCP and UDP sockets.
impl SocketTable {
    pub(crate) fn bind(&mut self, handle: FileHandle, mut at: SocketAddr) -> SyscallResult<()> {
        if self.network.check_local(at).is_err() && self.get(handle)?.options.binds_freely() {
            return unsupported("with IP_FREEBIND and the address of another machine");
        }
        self.network.check_local(at)?;
        let requested = at;
        if at.port() == 0 {
            at = self.with_free_port(at)?;
        }
        let socket = self.get(handle)?;
        let effective = socket.effective_address(at);
        let is_udp = socket.protocol == SocketProtocol::Udp;
        let mut sharing = None;
        for other in self.sockets_at(effective).filter(|it| it.protocol == socket.protocol) {
            let both = |option| socket.options.is_on(option) && other.options.is_on(option);
            if both(libc::SO_REUSEPORT) {
                sharing = Some(PortSharing::Balanced);
            } else if is_udp && both(libc::SO_REUSEADDR) {
                sharing = Some(PortSharing::Latest);
            } else if !both(libc::SO_REUSEADDR) || matches!(other.state, SocketState::Listener(_)) {
                return fail(libc::EADDRINUSE);
            }
        }
        // The closed socket needs the option too (`inet_bind_conflict` in Linux's net/ipv4/inet_connection_sock.c).
        let is_shared = |held: AddressClaim| {
            held.reuses_address && socket.options.is_on(libc::SO_REUSEADDR)
                || held.reuses_port && socket.options.is_on(libc::SO_REUSEPORT)
        };
        if !is_udp && !self.held_at(effective).all(is_shared) {
            return fail(libc::EADDRINUSE);
        }
        if is_udp {
            let binding = match sharing {
                Some(sharing) => self.network.open_shared_udp(effective, sharing),
                None => self.network.open_udp(effective)?,
            };
            self.set_state(handle, SocketState::Datagram(binding))?;
        }
        let socket = self.change(handle)?;
        (socket.local, socket.requested) = (Some(SocketAddress::Internet(at)), requested);
        Ok(())
    }

    pub(crate) fn has_open_port(&self) -> bool {
        self.open.values().any(|it| matches!(it.state, SocketState::Listener(_)))
            || self.has_udp_port()
    }

    pub(crate) fn has_udp_port(&self) -> bool {
        self.open
            .values()
            .any(|it| matches!(it.state, SocketState::Datagram(_)) && it.requested.port() != 0)
    }

    pub(crate) fn has_internet_socket(&self) -> bool {
        self.open.values().any(|it| it.protocol.family() == libc::AF_INET)
    }

    /// Returns whether there are listeners at a socket's address, and `SO_REUSEPORT` lets it join them.
    fn joins_listeners(&self, socket: &Socket) -> bool {
        let shares = |it: &Socket| it.options.is_on(libc::SO_REUSEPORT);
        let Some(SocketAddress::Internet(at)) = socket.local else { return false };
        let mut listeners = self
            .sockets_at(socket.effective_address(at))
            .filter(|it| matches!(it.state, SocketState::Listener(_)))
            .peekable();
        shares(socket) && listeners.peek().is_some() && listeners.all(shares)
    }

    /// Implements `connect` with `AF_UNSPEC`. As on Linux, a UDP socket gives up a port that the kernel chose for it.
    pub(crate) fn disconnect(&mut self, handle: FileHandle) -> SyscallResult<()> {
        let socket = self.change(handle)?;
        (socket.peer, socket.mailbox.peer) = (None, None);
        match socket.state {
            SocketState::Unconnected if socket.protocol != SocketProtocol::Unix => Ok(()),
            SocketState::Datagram(_) if socket.requested.port() == 0 => {
                socket.local = None;
                self.set_state(handle, SocketState::Unconnected)
            }
            SocketState::Datagram(binding) => {
                socket.local = Some(SocketAddress::Internet(socket.requested));
                self.network.disconnect_udp(binding);
                Ok(())
            }
            _ => unsupported("with AF_UNSPEC"),
        }
    }

    fn with_free_port(&mut self, mut at: SocketAddr) -> SyscallResult<SocketAddr> {
        for _ in 0..FREE_PORTS {
            self.chosen_ports = (self.chosen_ports + 1) % FREE_PORTS;
            at.set_port(FIRST_FREE_PORT + self.chosen_ports);
            if self.sockets_at(at).next().is_none() && self.held_at(at).next().is_none() {
                return Ok(at);
            }
        }
        fail(libc::EADDRINUSE)
    }

    /// Iterates over the sockets whose local address conflicts with `at`.
    fn sockets_at(&self, at: SocketAddr) -> impl Iterator<Item = &Socket> {
        self.open.values().filter(move |socket| match socket.local {
            Some(SocketAddress::Internet(other)) if other.port() == at.port() => {
                overlap(socket.effective_address(other).ip(), at.ip())
            }
            _ => false,
        })
    }

    /// The same for the TCP connections in `TIME_WAIT`.
    fn held_at(&self, at: SocketAddr) -> impl Iterator<Item = AddressClaim> {
        self.network.held_addresses(at.port()).filter(move |it| overlap(it.address.ip(), at.ip()))
    }

    /// Lets a connection that is being closed keep its address in `TIME_WAIT`.
    ///
    /// An ephemeral port is released at once. Its range differs from Linux's, so it could block a port that Linux never chooses.
    pub(super) fn hold_address(&mut self, socket: &Socket) {
        if let (SocketState::Stream(stream), Some(SocketAddress::Internet(address))) =
            (&socket.state, &socket.local)
            && !socket.has_ephemeral_port
        {
            let [reuses_address, reuses_port] =
                [libc::SO_REUSEADDR, libc::SO_REUSEPORT].map(|it| socket.options.is_on(it));
            self.network.hold_address(
                *stream,
                AddressClaim { address: *address, reuses_address, reuses_port },
            );
        }
    }

    /// Returns a socket's local address, binding the socket to a free port first if necessary.
    fn bound_address(&mut self, handle: FileHandle) -> SyscallResult<SocketAddr> {
        match self.get(handle)?.local {
            Some(SocketAddress::Internet(at)) => Ok(at),
            _ => self
                .bind(handle, self.get(handle)?.requested)
                .and_then(|()| self.bound_address(handle)),
        }
    }

    /// Returns a UDP socket's binding, binding it to a free port first if necessary.
    pub(super) fn udp_binding(&mut self, handle: FileHandle) -> SyscallResult<PortBinding> {
        self.bound_address(handle)?;
        let SocketState::Datagram(binding) = self.get(handle)?.state else {
            return fail(libc::EINVAL);
        };
        Ok(binding)
    }

    /// Finds a socket's peer with this address. Only the simulated nodes are reachable.
    pub(super) fn route(
        &mut self,
        handle: FileHandle,
        to: SocketAddr,
    ) -> SyscallResult<PeerAddress> {
        let SocketAddress::Internet(from) = self.get(handle)?.name() else {
            unreachable!("only TCP and UDP sockets have routes")
        };
        let from = from.ip();
        if from.is_ipv4() != to.is_ipv4() && from != ipv6::ANY.ip() {
            return fail(if from.is_ipv4() { libc::EAFNOSUPPORT } else { libc::ENETUNREACH });
        }
        self.network.route_from(from, to).or(fail(libc::ENETUNREACH))
    }

    pub(crate) fn listen(&mut self, handle: FileHandle, backlog: usize) -> SyscallResult<()> {
        let socket = self.get(handle)?;
        let state = match (socket.protocol, &socket.state) {
            (SocketProtocol::Udp | SocketProtocol::UnixDatagram, _) => {
                return fail(libc::EOPNOTSUPP);
            }
            (_, SocketState::Listener(_) | SocketState::UnixListener { .. }) => return Ok(()),
            (SocketProtocol::Tcp, SocketState::Unconnected) => {
                let at = self.bound_address(handle)?;
                let at = self.get(handle)?.effective_address(at);
                SocketState::Listener(if self.joins_listeners(self.get(handle)?) {
                    self.network.listen_shared(at, backlog)
                } else {
                    self.network.listen(at, backlog)?
                })
            }
            (SocketProtocol::Unix, SocketState::Unconnected) if socket.local.is_some() => {
                SocketState::UnixListener { backlog, waiting: VecDeque::new() }
            }
            _ => return fail(libc::EINVAL),
        };
        self.set_state(handle, state)
    }

    pub(crate) fn accept(
        &mut self,
        machine: &mut Machine,
        listener: FileHandle,
    ) -> SyscallResult<FileHandle> {
        let socket = self.change(listener)?;
        match socket.state {
            SocketState::Listener(binding) => {
                let (options, process, is_ipv6) =
                    (socket.options.clone(), socket.process, socket.is_ipv6);
                let stream = self.network.accept(binding)?;
                let handle = self.create(machine, SocketProtocol::Tcp, process);
                let accepted = self.change(handle)?;
                (accepted.options, accepted.is_ipv6) = (options, is_ipv6);
                self.set_stream(handle, stream).map(|()| handle)
            }
            SocketState::UnixListener { ref mut waiting, .. } => {
                let Some(handle) = waiting.pop_front() else { return fail(libc::EAGAIN) };
                // Wake any process that is blocked in `connect` because the backlog was full.
                machine.note_change();
                Ok(handle)
            }
            _ if socket.protocol == SocketProtocol::Udp => fail(libc::EOPNOTSUPP),
            _ => fail(libc::EINVAL),
        }
    }

    pub(crate) fn connect(&mut self, handle: FileHandle, to: SocketAddr) -> SyscallResult<()> {
        let socket = self.get(handle)?;
        match socket.state {
            _ if socket.protocol == SocketProtocol::Udp => {
                let (peer, binding) = (self.route(handle, to)?, self.udp_binding(handle)?);
                self.network.connect_udp(binding, peer);
                let local = self.network.source_address(peer, binding.port());
                let remote = self.network.address_of(peer);
                let socket = self.change(handle)?;
                (socket.local, socket.peer) = (Some(local.into()), Some(remote.into()));
                Ok(())
            }
            SocketState::Unconnected => {
                let port = if let Some(SocketAddress::Internet(at)) = socket.local {
                    at.port()
                } else {
                    0
                };
                let is_local = to.ip().is_loopback() || to.ip().is_unspecified();
                let forwarded = self.forwarded_ports.get(&to.port()).copied().filter(|_| is_local);
                let peer = match forwarded {
                    Some(to) => self.network.route(to.into()).or(fail(libc::ENETUNREACH))?,
                    None => self.route(handle, to)?,
                };
                let stream = if self.joins_listeners(self.get(handle)?) {
                    self.network.connect_shared(port, peer)?
                } else {
                    self.network.connect(port, peer)?
                };
                let socket = self.change(handle)?;
                (socket.is_connecting, socket.has_ephemeral_port) = (true, port == 0);
                self.set_stream(handle, stream)?;
                if forwarded.is_some() {
                    // As behind Docker's proxy, the program only sees its connection to `localhost`.
                    let localhost: IpAddr = match to {
                        SocketAddr::V4(_) => Ipv4Addr::LOCALHOST.into(),
                        SocketAddr::V6(_) => Ipv6Addr::LOCALHOST.into(),
                    };
                    let at = |port| SocketAddress::Internet(SocketAddr::new(localhost, port));
                    let local = at(self.network.local_address(stream).port());
                    let socket = self.change(handle)?;
                    (socket.local, socket.peer) = (Some(local), Some(at(to.port())));
                }
                fail(libc::EINPROGRESS)
            }
            SocketState::Stream(stream) if socket.is_connecting => {
                self.finish_connecting(handle, stream)
            }
            _ => fail(libc::EISCONN),
        }
    }

    fn finish_connecting(&mut self, handle: FileHandle, stream: StreamId) -> SyscallResult<()> {
        let connection = self.network.connection(stream);
        let is_established = connection.is_established();
        if !is_established && !connection.is_read_closed() {
            return fail(libc::EALREADY);
        }
        self.change(handle)?.is_connecting = false;
        if is_established {
            return Ok(());
        }
        let error = self.take_error(handle).and(fail(libc::ECONNABORTED));
        self.change(handle)?.peer = None;
        self.set_state(handle, SocketState::Unconnected).and(error)
    }

    fn set_stream(&mut self, handle: FileHandle, stream: StreamId) -> SyscallResult<()> {
        let (local, peer) = (self.network.local_address(stream), self.network.peer_address(stream));
        let socket = self.change(handle)?;
        (socket.local, socket.peer) = (Some(local.into()), Some(peer.into()));
        self.set_state(handle, SocketState::Stream(stream))
    }

    /// Returns the address of the socket's peer, as reported by `getpeername`.
    pub(crate) fn peer(&self, handle: FileHandle) -> SyscallResult<&SocketAddress> {
        let socket = self.get(handle)?;
        match socket.state {
            SocketState::Stream(stream) if !self.network.connection(stream).is_established() => {
                fail(libc::ENOTCONN)
            }
            _ => socket.peer.as_ref().map_or(fail(libc::ENOTCONN), Ok),
        }
    }
}

/// Setting up Unix domain sockets.
impl SocketTable {
    pub(crate) fn bind_unix(
        &mut self,
        handle: FileHandle,
        name: UnixSocketName,
        written: Vec<u8>,
    ) -> SyscallResult<()> {
        if *self.unix_names.entry(name).or_insert(handle) != handle {
            return fail(libc::EADDRINUSE);
        }
        self.change(handle)?.local = Some(SocketAddress::Unix(written));
        Ok(())
    }

    /// Finds the socket with this name, which must have the same type as the socket `handle`.
    pub(crate) fn find_unix(
        &self,
        handle: FileHandle,
        name: &UnixSocketName,
    ) -> SyscallResult<FileHandle> {
        let Some(&found) = self.unix_names.get(name) else { return fail(libc::ECONNREFUSED) };
        match name {
            _ if self.get(found)?.kind() == self.get(handle)?.kind() => Ok(found),
            UnixSocketName::File(_) => fail(libc::EPROTOTYPE),
            _ => fail(libc::ECONNREFUSED),
        }
    }

    pub(crate) fn connect_unix(
        &mut self,
        machine: &mut Machine,
        handle: FileHandle,
        to: &UnixSocketName,
    ) -> SyscallResult<()> {
        let listener = self.find_unix(handle, to)?;
        let socket = self.get(handle)?;
        match (&self.get(listener)?.state, &socket.state) {
            _ if socket.protocol == SocketProtocol::UnixDatagram => {
                return self.connect_mailbox(handle, listener);
            }
            (SocketState::UnixListener { backlog, waiting }, _) if waiting.len() >= *backlog => {
                return fail(libc::EAGAIN);
            }
            (SocketState::UnixListener { .. }, SocketState::Unconnected) => {}
            (SocketState::UnixListener { .. }, _) => return fail(libc::EISCONN),
            _ => return fail(libc::ECONNREFUSED),
        }
        let accepted = self.pair_up(machine, handle, listener)?;
        if let SocketState::UnixListener { waiting, .. } = &mut self.change(listener)?.state {
            waiting.push_back(accepted);
        }
        self.changed.push((listener, Readiness::READ));
        Ok(())
    }

    /// Creates a new Unix socket and connects it to the socket `handle`. Returns the new socket, which has the same
    /// address and owning process as `listener`.
    pub(crate) fn pair_up(
        &mut self,
        machine: &mut Machine,
        handle: FileHandle,
        listener: FileHandle,
    ) -> SyscallResult<FileHandle> {
        let (name, process) = self.get(listener).map(|it| (it.name(), it.process))?;
        let socket = self.change(handle)?;
        let (local, peer) = (Some(name.clone()), Some(socket.name()));
        let mut other = Socket {
            local,
            peer,
            state: SocketState::UnixStream,
            ..Socket::new(SocketProtocol::Unix, socket.process)
        };
        (socket.peer, socket.process, socket.state) =
            (Some(name), process, SocketState::UnixStream);
        let new = machine.pair_up(handle);
        (socket.unix.peer, other.unix.peer) = (Some(new), Some(handle));
        other.unix.has_records = socket.unix.has_records;
        other.options = self.get(listener)?.options.of_accepted_unix_socket();
        self.open.insert(new, other);
        Ok(new)
    }
}
