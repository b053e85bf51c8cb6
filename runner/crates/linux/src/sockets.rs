//! Simulates a guest's sockets, with the same states and error codes as on Linux.
//!
//! TCP and UDP use the node's [`NetworkStack`], and connected Unix sockets are pairs of pipes in the [`Machine`]. An
//! operation that would block fails with `EAGAIN` or `EINPROGRESS`.

mod address;
pub(crate) mod ancillary;
pub(crate) mod attempts;
mod connecting;
mod datagrams;
mod diagnostics;
pub(crate) mod interfaces;
mod ipv6;
pub(crate) mod listing;
mod netlink;
mod options;
mod transfer;
mod unix;

use std::collections::{BTreeMap, VecDeque};
use std::net::{SocketAddr, SocketAddrV4};

use sim_core::{NodeId, Time};
use sim_os::net::{self, NetworkEvent, NetworkStack, Packet, PortBinding, StreamId};
use sim_os::{FileHandle, FileKind, Machine, Readiness};

pub(crate) use self::address::{SocketAddress, UnixSocketName};
use self::attempts::AttemptLog;
use self::datagrams::UnixMailbox;
pub(crate) use self::ipv6::AddressRole;
use self::options::SocketOptions;
pub(crate) use self::transfer::{Destination, LONGEST_WAIT_FOR_ALL};
use self::unix::UnixChannel;
use crate::abi::CStructBuilder;
use crate::guest::USUAL_OWNER;
use crate::termination::{SyscallResult, fail};
use crate::thread::Tid;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SocketProtocol {
    Tcp,
    Udp,
    Unix,
    UnixDatagram,
    /// A netlink socket of this family. `NETLINK_ROUTE` lists the network interfaces, and `NETLINK_SOCK_DIAG` the sockets.
    Netlink(i32),
}

impl SocketProtocol {
    pub(crate) const fn family(self) -> i32 {
        match self {
            Self::Tcp | Self::Udp => libc::AF_INET,
            Self::Unix | Self::UnixDatagram => libc::AF_UNIX,
            Self::Netlink(_) => libc::AF_NETLINK,
        }
    }
}

pub(crate) struct Socket {
    pub(crate) protocol: SocketProtocol,
    pub(crate) local: Option<SocketAddress>,
    pub(crate) peer: Option<SocketAddress>,
    pub(crate) options: SocketOptions,
    state: SocketState,
    /// Whether the program uses IPv6 addresses for this TCP or UDP socket.
    is_ipv6: bool,
    /// The process that created the socket. For a connected Unix socket, this is the process at the other end instead.
    process: Tid,
    /// Whether a `connect` call has started a handshake whose result has not yet been reported to the program.
    is_connecting: bool,
    /// Whether `connect` has chosen the local port.
    has_ephemeral_port: bool,
    is_shut_for_reading: bool,
    /// Only datagram sockets use this, because a connection keeps track of its own end.
    is_shut_for_writing: bool,
    /// The address that the program passed to `bind`, to which a UDP socket returns when it is disconnected.
    requested: SocketAddr,
    /// The local address to which the last datagram that was read had been sent.
    last_destination: SocketAddr,
    unix: UnixChannel,
    mailbox: UnixMailbox,
}

enum SocketState {
    Unconnected,
    Listener(PortBinding),
    Stream(StreamId),
    Datagram(PortBinding),
    UnixListener {
        backlog: usize,
        waiting: VecDeque<FileHandle>,
    },
    UnixStream,
    /// A netlink socket that has an address, with its unread replies.
    Netlink(VecDeque<Vec<u8>>),
}

impl Socket {
    fn new(protocol: SocketProtocol, process: Tid) -> Self {
        Self {
            protocol,
            local: None,
            peer: None,
            options: SocketOptions::default(),
            state: SocketState::Unconnected,
            is_ipv6: false,
            process,
            is_connecting: false,
            has_ephemeral_port: false,
            is_shut_for_reading: false,
            is_shut_for_writing: false,
            requested: address::ANY,
            last_destination: address::ANY,
            unix: UnixChannel::default(),
            mailbox: UnixMailbox::default(),
        }
    }

    /// Returns the value of `SO_TYPE`.
    pub(crate) const fn kind(&self) -> i32 {
        match self.protocol {
            SocketProtocol::Unix if self.unix.has_records => libc::SOCK_SEQPACKET,
            SocketProtocol::Tcp | SocketProtocol::Unix => libc::SOCK_STREAM,
            SocketProtocol::Udp | SocketProtocol::UnixDatagram => libc::SOCK_DGRAM,
            SocketProtocol::Netlink(_) => libc::SOCK_RAW,
        }
    }

    /// Adds the effects of `shutdown` to the readiness of a datagram socket.
    const fn with_shutdown(&self, ready: Readiness) -> Readiness {
        ready
            .with(Readiness::READ, self.is_shut_for_reading)
            .with(Readiness::READ_HANG_UP, self.is_shut_for_reading)
            .with(Readiness::HANG_UP, self.is_shut_for_reading && self.is_shut_for_writing)
    }

    /// Returns the address that `getsockname` reports.
    pub(crate) fn name(&self) -> SocketAddress {
        match &self.local {
            Some(local) => local.clone(),
            None if self.is_ipv6 => SocketAddress::Internet(ipv6::ANY),
            None => SocketAddress::unnamed(self.protocol.family()),
        }
    }
}

impl SocketState {
    const fn in_network(&self) -> Option<net::SocketId> {
        match *self {
            Self::Listener(binding) => Some(net::SocketId::Listener(binding)),
            Self::Stream(stream) => Some(net::SocketId::Stream(stream)),
            Self::Datagram(binding) => Some(net::SocketId::Datagram(binding)),
            _ => None,
        }
    }
}

/// All open sockets of a guest, and the network stack that they use.
pub(crate) struct SocketTable {
    pub(crate) network: NetworkStack,
    /// Packets for other machines that the simulation has not collected yet.
    pub(crate) outgoing: Vec<(NodeId, Packet)>,
    /// The open files that came with the data that the current call has read from a Unix socket.
    pub(crate) received_files: Vec<FileHandle>,
    pub(crate) interfaces: [interfaces::Interface; 2],
    /// In a container, the user and group with which each process last created a socket.
    pub(crate) owners: BTreeMap<Tid, sim_os::Owner>,
    open: BTreeMap<FileHandle, Socket>,
    handles: BTreeMap<net::SocketId, FileHandle>,
    unix_names: BTreeMap<UnixSocketName, FileHandle>,
    /// The sockets whose readiness may have changed, each with the flags that edge-triggered pollers must report again.
    changed: Vec<(FileHandle, Readiness)>,
    /// A counter that selects the next port to try when a socket is bound to port 0.
    chosen_ports: u16,
    /// The ports of `localhost` that lead to other machines.
    forwarded_ports: BTreeMap<u16, SocketAddrV4>,
    attempts: AttemptLog,
}

impl SocketTable {
    pub(crate) fn new(network: NetworkStack, address: std::net::Ipv4Addr) -> Self {
        let (outgoing, open, handles, unix_names, changed) = Default::default();
        Self {
            network,
            outgoing,
            received_files: Vec::new(),
            interfaces: interfaces::of(address),
            owners: BTreeMap::new(),
            open,
            handles,
            unix_names,
            changed,
            chosen_ports: 0,
            forwarded_ports: BTreeMap::new(),
            attempts: AttemptLog::default(),
        }
    }

    pub(crate) fn forwarding(self, forwarded_ports: BTreeMap<u16, SocketAddrV4>) -> Self {
        Self { forwarded_ports, ..self }
    }

    /// Returns the `struct ucred` of a process.
    fn credentials(&self, process: Tid) -> CStructBuilder {
        let owner = self.owners.get(&process).unwrap_or(&USUAL_OWNER);
        CStructBuilder::default().u32(process).u32(owner.user).u32(owner.group)
    }

    pub(crate) fn create(
        &mut self,
        machine: &mut Machine,
        protocol: SocketProtocol,
        process: Tid,
    ) -> FileHandle {
        let handle = machine.external(FileKind::Socket);
        self.open.insert(handle, Socket::new(protocol, process));
        self.changed.push((handle, Readiness::NONE));
        handle
    }

    pub(crate) fn contains(&self, handle: FileHandle) -> bool {
        self.open.contains_key(&handle)
    }

    pub(crate) fn get(&self, handle: FileHandle) -> SyscallResult<&Socket> {
        self.open.get(&handle).map_or(fail(libc::ENOTSOCK), Ok)
    }

    /// Returns a socket for modification, and schedules an update of its readiness.
    fn change(&mut self, handle: FileHandle) -> SyscallResult<&mut Socket> {
        self.changed.push((handle, Readiness::NONE));
        self.open.get_mut(&handle).map_or(fail(libc::ENOTSOCK), Ok)
    }

    /// Changes a socket's state. If the previous state held a socket in the network stack, that underlying socket is
    /// closed.
    fn set_state(&mut self, handle: FileHandle, state: SocketState) -> SyscallResult<()> {
        self.handles.extend(state.in_network().map(|socket| (socket, handle)));
        let old = std::mem::replace(&mut self.change(handle)?.state, state);
        self.leave_network(&old);
        self.apply_options(handle)
    }

    fn leave_network(&mut self, state: &SocketState) {
        let Some(socket) = state.in_network() else { return };
        self.handles.remove(&socket);
        match socket {
            net::SocketId::Listener(binding) => self.network.close_listener(binding),
            net::SocketId::Stream(stream) => self.network.close(stream),
            net::SocketId::Datagram(binding) => self.network.close_udp(binding),
        }
    }

    /// Releases the resources of a socket whose last descriptor was closed. Does nothing if `handle` is not a socket.
    pub(crate) fn close(&mut self, machine: &mut Machine, handle: FileHandle) {
        let Some(socket) = self.open.remove(&handle) else { return };
        self.hold_address(&socket);
        let Socket { state, unix, mailbox, .. } = socket;
        self.leave_network(&state);
        self.update_attempt(handle);
        unix.close(machine);
        self.close_mailbox(machine, mailbox);
        self.unix_names.retain(|_, named| *named != handle);
        if let SocketState::UnixListener { waiting, .. } = state {
            waiting.into_iter().for_each(|connection| machine.release(connection));
        }
    }

    /// Fires the network's timer, delivers local packets, and tells the machine which sockets are ready.
    pub(crate) fn settle(&mut self, machine: &mut Machine, now: Time) {
        self.network.set_time(now);
        if self.network.timer().is_some_and(|at| at <= now) {
            self.network.on_timer(now);
        }
        while self.network.deliver_local_packet() {}
        while let Some(event) = self.network.next_event() {
            let edge = |socket, edge| self.handles.get(&socket).map(|handle| (*handle, edge));
            match event {
                NetworkEvent::Send(to, packet) => self.outgoing.push((to, packet)),
                NetworkEvent::Readable(socket) => {
                    self.changed.extend(edge(socket, Readiness::READ))
                }
                // Do not force a new edge-triggered notification. Linux wakes a writer only if the send buffer was
                // full, not on every acknowledgement.
                NetworkEvent::Writable(socket) => {
                    // A local handshake ends within one call, so a blocked `connect` sees no change in readiness.
                    if let Some(&handle) = self.handles.get(&socket)
                        && self.open[&handle].is_connecting
                        && !machine.flags(handle).nonblocking
                    {
                        machine.wake_waiters(handle);
                    }
                    self.changed.extend(edge(socket, Readiness::NONE))
                }
                NetworkEvent::Gone(_) => {}
            }
        }
        while let Some((handle, renewed)) = self.changed.pop() {
            self.update_attempt(handle);
            if let Some(socket) = self.open.get(&handle) {
                machine.set_readiness(handle, self.readiness(socket), renewed);
            }
        }
    }

    /// Returns a socket's readiness, following `tcp_poll`, `udp_poll` and `unix_poll` in the Linux kernel.
    fn readiness(&self, socket: &Socket) -> Readiness {
        match socket.state {
            _ if socket.protocol == SocketProtocol::UnixDatagram => {
                socket.with_shutdown(self.mailbox_readiness(&socket.mailbox))
            }
            SocketState::Unconnected => Readiness::WRITE.with(
                Readiness::HANG_UP,
                matches!(socket.protocol, SocketProtocol::Tcp | SocketProtocol::Unix),
            ),
            SocketState::Listener(binding) => {
                Readiness::NONE.with(Readiness::READ, self.network.can_accept(binding))
            }
            SocketState::UnixListener { ref waiting, .. } => {
                Readiness::NONE.with(Readiness::READ, !waiting.is_empty())
            }
            SocketState::Netlink(ref replies) => {
                Readiness::WRITE.with(Readiness::READ, !replies.is_empty())
            }
            // A connected Unix socket is a pair of pipes, whose readiness `Machine` computes itself.
            SocketState::UnixStream => Readiness::NONE,
            SocketState::Datagram(binding) if self.network.has_udp_error(binding) => {
                Readiness::WRITE.with(Readiness::ERROR, true)
            }
            SocketState::Datagram(binding) => socket
                .with_shutdown(Readiness::WRITE)
                .with(Readiness::READ, self.network.can_receive(binding))
                .with(Readiness::ERROR, self.network.has_refusal(binding)),
            SocketState::Stream(stream) => {
                let connection = self.network.connection(stream);
                let has_ended = connection.is_read_closed() || socket.is_shut_for_reading;
                Readiness::NONE
                    .with(Readiness::READ, connection.can_read() || has_ended)
                    .with(Readiness::WRITE, connection.can_write())
                    .with(Readiness::READ_HANG_UP, has_ended)
                    .with(Readiness::HANG_UP, has_ended && connection.is_write_closed())
                    .with(Readiness::ERROR, connection.has_error())
            }
        }
    }
}
