//! Binding, listening, accepting and connecting.

use std::collections::VecDeque;
use std::net::SocketAddrV4;

use sim_os::net::{Binding, Peer, Stream};
use sim_os::{Handle, Machine, Ready};

use super::address::ANY;
use super::{Address, Protocol, Socket, Sockets, State, UnixName};
use crate::end::{SyscallResult, fail, unsupported};

/// The ports that `bind` chooses from. The network takes higher ones for outgoing connections.
const FIRST_FREE_PORT: u16 = 32_768;
const FREE_PORTS: u16 = 16_384;

/// TCP and UDP.
impl Sockets {
    pub(crate) fn bind(&mut self, handle: Handle, mut at: SocketAddrV4) -> SyscallResult<()> {
        self.network.check_local(at.into())?;
        if at.port() == 0 {
            at = self.with_free_port(at)?;
        }
        let socket = self.get(handle)?;
        let is_udp = socket.protocol == Protocol::Udp;
        for other in self.sockets_at(at).filter(|other| other.protocol == socket.protocol) {
            let both = |option| socket.options.is_on(option) && other.options.is_on(option);
            if both(libc::SO_REUSEPORT) || (is_udp && both(libc::SO_REUSEADDR)) {
                return unsupported("to share a port with another socket");
            }
            if !both(libc::SO_REUSEADDR) || matches!(other.state, State::Listener(_)) {
                return fail(libc::EADDRINUSE);
            }
        }
        if is_udp {
            let binding = self.network.open_udp(at.into())?;
            self.set_state(handle, State::Datagram(binding))?;
        }
        self.change(handle)?.local = Some(Address::Internet(at));
        Ok(())
    }

    fn with_free_port(&mut self, mut at: SocketAddrV4) -> SyscallResult<SocketAddrV4> {
        for _ in 0..FREE_PORTS {
            self.chosen_ports = (self.chosen_ports + 1) % FREE_PORTS;
            at.set_port(FIRST_FREE_PORT + self.chosen_ports);
            if self.sockets_at(at).next().is_none() {
                return Ok(at);
            }
        }
        fail(libc::EADDRINUSE)
    }

    /// The sockets whose local address overlaps this one.
    fn sockets_at(&self, at: SocketAddrV4) -> impl Iterator<Item = &Socket> {
        self.open.values().filter(move |socket| match socket.local {
            Some(Address::Internet(other)) if other.port() == at.port() => {
                other.ip() == at.ip() || other.ip().is_unspecified() || at.ip().is_unspecified()
            }
            _ => false,
        })
    }

    /// The local address of a socket, which is bound to a free port first if it has none.
    fn bound_address(&mut self, handle: Handle) -> SyscallResult<SocketAddrV4> {
        match self.get(handle)?.local {
            Some(Address::Internet(at)) => Ok(at),
            _ => self.bind(handle, ANY).and_then(|()| self.bound_address(handle)),
        }
    }

    /// Returns a UDP socket's binding, binding it to a free port first if necessary.
    pub(super) fn udp_binding(&mut self, handle: Handle) -> SyscallResult<Binding> {
        self.bound_address(handle)?;
        let State::Datagram(binding) = self.get(handle)?.state else { return fail(libc::EINVAL) };
        Ok(binding)
    }

    /// Finds the peer with this address. Only the simulated nodes are reachable.
    pub(super) fn route(&self, to: SocketAddrV4) -> SyscallResult<Peer> {
        self.network.route(to.into()).or(fail(libc::ENETUNREACH))
    }

    pub(crate) fn listen(&mut self, handle: Handle, backlog: usize) -> SyscallResult<()> {
        let socket = self.get(handle)?;
        let state = match (socket.protocol, &socket.state) {
            (Protocol::Udp | Protocol::UnixDatagram, _) => return fail(libc::EOPNOTSUPP),
            (_, State::Listener(_) | State::UnixListener { .. }) => return Ok(()),
            (Protocol::Tcp, State::Unconnected) => {
                let at = self.bound_address(handle)?;
                State::Listener(self.network.listen(at.into(), backlog)?)
            }
            (Protocol::Unix, State::Unconnected) if socket.local.is_some() => {
                State::UnixListener { backlog, waiting: VecDeque::new() }
            }
            _ => return fail(libc::EINVAL),
        };
        self.set_state(handle, state)
    }

    pub(crate) fn accept(
        &mut self,
        machine: &mut Machine,
        listener: Handle,
    ) -> SyscallResult<Handle> {
        let socket = self.change(listener)?;
        match socket.state {
            State::Listener(binding) => {
                let (options, process) = (socket.options.clone(), socket.process);
                let stream = self.network.accept(binding)?;
                let handle = self.create(machine, Protocol::Tcp, process);
                self.change(handle)?.options = options;
                self.set_stream(handle, stream).map(|()| handle)
            }
            State::UnixListener { ref mut waiting, .. } => {
                let Some(handle) = waiting.pop_front() else { return fail(libc::EAGAIN) };
                // A process may be waiting for room in the queue.
                machine.note_change();
                Ok(handle)
            }
            _ if socket.protocol == Protocol::Udp => fail(libc::EOPNOTSUPP),
            _ => fail(libc::EINVAL),
        }
    }

    pub(crate) fn connect(&mut self, handle: Handle, to: SocketAddrV4) -> SyscallResult<()> {
        let socket = self.get(handle)?;
        match socket.state {
            _ if socket.protocol == Protocol::Udp => {
                let (peer, binding) = (self.route(to)?, self.udp_binding(handle)?);
                self.network.connect_udp(binding, peer);
                let local = self.network.source_address(peer, binding.port());
                let socket = self.change(handle)?;
                (socket.local, socket.peer) = (Some(local.into()), Some(peer.address().into()));
                Ok(())
            }
            State::Unconnected => {
                let port =
                    if let Some(Address::Internet(at)) = socket.local { at.port() } else { 0 };
                let stream = self.network.connect(port, self.route(to)?)?;
                self.change(handle)?.is_connecting = true;
                self.set_stream(handle, stream).and(fail(libc::EINPROGRESS))
            }
            State::Stream(stream) if socket.is_connecting => self.finish_connecting(handle, stream),
            _ => fail(libc::EISCONN),
        }
    }

    fn finish_connecting(&mut self, handle: Handle, stream: Stream) -> SyscallResult<()> {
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
        self.set_state(handle, State::Unconnected).and(error)
    }

    fn set_stream(&mut self, handle: Handle, stream: Stream) -> SyscallResult<()> {
        let (local, peer) = (self.network.local_address(stream), self.network.peer_address(stream));
        let socket = self.change(handle)?;
        (socket.local, socket.peer) = (Some(local.into()), Some(peer.into()));
        self.set_state(handle, State::Stream(stream))
    }

    /// The address that `getpeername` reports.
    pub(crate) fn peer(&self, handle: Handle) -> SyscallResult<&Address> {
        let socket = self.get(handle)?;
        match socket.state {
            State::Stream(stream) if !self.network.connection(stream).is_established() => {
                fail(libc::ENOTCONN)
            }
            _ => socket.peer.as_ref().map_or(fail(libc::ENOTCONN), Ok),
        }
    }
}

/// Unix sockets.
impl Sockets {
    pub(crate) fn bind_unix(
        &mut self,
        handle: Handle,
        name: UnixName,
        written: Vec<u8>,
    ) -> SyscallResult<()> {
        if *self.unix_names.entry(name).or_insert(handle) != handle {
            return fail(libc::EADDRINUSE);
        }
        self.change(handle)?.local = Some(Address::Unix(written));
        Ok(())
    }

    pub(crate) fn connect_unix(
        &mut self,
        machine: &mut Machine,
        handle: Handle,
        to: &UnixName,
    ) -> SyscallResult<()> {
        let Some(&listener) = self.unix_names.get(to) else { return fail(libc::ECONNREFUSED) };
        let socket = self.get(handle)?;
        match (&self.get(listener)?.state, &socket.state) {
            _ if socket.protocol != Protocol::Unix => {
                return unsupported("to send a Unix datagram");
            }
            (State::UnixListener { backlog, waiting }, _) if waiting.len() >= *backlog => {
                return fail(libc::EAGAIN);
            }
            (State::UnixListener { .. }, State::Unconnected) => {}
            (State::UnixListener { .. }, _) => return fail(libc::EISCONN),
            _ => return fail(libc::ECONNREFUSED),
        }
        let accepted = self.pair_up(machine, handle, listener)?;
        if let State::UnixListener { waiting, .. } = &mut self.change(listener)?.state {
            waiting.push_back(accepted);
        }
        self.changed.push((listener, Ready::READ));
        Ok(())
    }

    /// Connects a socket to a new one, which takes its name and process from `listener`.
    pub(crate) fn pair_up(
        &mut self,
        machine: &mut Machine,
        handle: Handle,
        listener: Handle,
    ) -> SyscallResult<Handle> {
        let (name, process) = self.get(listener).map(|it| (it.name(), it.process))?;
        let socket = self.change(handle)?;
        let (local, peer) = (Some(name.clone()), Some(socket.name()));
        let other = Socket {
            local,
            peer,
            state: State::UnixStream,
            ..Socket::new(Protocol::Unix, socket.process)
        };
        (socket.peer, socket.process, socket.state) = (Some(name), process, State::UnixStream);
        let new = machine.pair_up(handle);
        self.open.insert(new, other);
        Ok(new)
    }
}
