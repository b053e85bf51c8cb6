//! The list of a machine's sockets, which `/proc/net` and `NETLINK_SOCK_DIAG` present in different formats.

use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};

use sim_os::net::StreamId;
use sim_os::{FileHandle, Machine};

use super::address::ANY;
use super::{Socket, SocketAddress, SocketProtocol, SocketState, SocketTable};
use crate::procfs::inode_number;

/// The states in Linux's `tcp_states.h`, which it also uses for other protocols.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TcpState {
    Established = 1,
    SynSent = 2,
    FinWait = 5,
    Closed = 7,
    CloseWait = 8,
    Listening = 10,
}

/// A TCP or UDP socket.
pub(crate) struct InternetEntry {
    pub(crate) local: SocketAddrV4,
    pub(crate) peer: SocketAddrV4,
    pub(crate) state: TcpState,
    /// The unread and the unsent bytes, or a listener's waiting connections and its backlog.
    pub(crate) queues: [u32; 2],
    /// This is 0 for a connection that has not been accepted.
    pub(crate) inode: u32,
}

/// A Unix socket.
pub(crate) struct UnixEntry {
    /// The bytes of its [`SocketAddress::Unix`].
    pub(crate) name: Vec<u8>,
    pub(crate) kind: i32,
    pub(crate) state: TcpState,
    pub(crate) inode: u32,
    pub(super) peer_inode: Option<u32>,
    /// See [`InternetEntry::queues`].
    pub(super) queues: [u32; 2],
}

const fn internet(address: Option<&SocketAddress>) -> SocketAddr {
    if let Some(SocketAddress::Internet(address)) = address { *address } else { ANY }
}

/// Returns the IPv4 address that an address includes, if there is one.
const fn ipv4(address: SocketAddr) -> Option<SocketAddrV4> {
    match address {
        SocketAddr::V4(address) => Some(address),
        _ if address.ip().is_unspecified() => {
            Some(SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, address.port()))
        }
        SocketAddr::V6(_) => None,
    }
}

impl SocketTable {
    pub(super) fn tcp_state(&self, state: &SocketState) -> TcpState {
        match *state {
            SocketState::Listener(_) => TcpState::Listening,
            SocketState::Stream(stream) => {
                let connection = self.network.connection(stream);
                match (connection.is_read_closed(), connection.is_write_closed()) {
                    (true, true) => TcpState::Closed,
                    (true, false) => TcpState::CloseWait,
                    (false, true) => TcpState::FinWait,
                    _ if connection.is_established() => TcpState::Established,
                    _ => TcpState::SynSent,
                }
            }
            _ => TcpState::Closed,
        }
    }

    /// Lists the sockets of TCP or UDP that can receive IPv4 packets. As on Linux, the listeners come first.
    pub(crate) fn list_internet(
        &self,
        machine: &Machine,
        protocol: SocketProtocol,
    ) -> Vec<InternetEntry> {
        let (mut entries, mut streams) = (Vec::new(), Vec::new());
        for (handle, socket) in self.open.iter().filter(|(_, it)| it.protocol == protocol) {
            let inode = inode_number(machine, *handle) as u32;
            let (state, queues) = match socket.state {
                SocketState::Listener(binding) => {
                    let (waiting, capacity) = self.network.accept_queue(binding);
                    streams
                        .extend(waiting.iter().filter_map(|stream| self.stream_entry(*stream, 0)));
                    (TcpState::Listening, [waiting.len() as u32, capacity as u32 - 1])
                }
                SocketState::Datagram(binding) => {
                    (state_by_peer(socket), [self.network.unread_udp(binding) as u32, 0])
                }
                SocketState::Stream(stream) => {
                    streams.extend(self.stream_entry(stream, inode));
                    continue;
                }
                _ => continue,
            };
            let local = ipv4(socket.effective_address(internet(socket.local.as_ref())));
            if let Some((local, peer)) = local.zip(ipv4(internet(socket.peer.as_ref()))) {
                entries.push(InternetEntry { local, peer, state, queues, inode });
            }
        }
        entries.extend(streams.into_iter().filter(|it| it.state != TcpState::Closed));
        entries
    }

    fn stream_entry(&self, stream: StreamId, inode: u32) -> Option<InternetEntry> {
        let connection = self.network.connection(stream);
        Some(InternetEntry {
            local: ipv4(self.network.local_address(stream))?,
            peer: ipv4(self.network.peer_address(stream))?,
            state: self.tcp_state(&SocketState::Stream(stream)),
            queues: [connection.unread() as u32, connection.unacknowledged() as u32],
            inode,
        })
    }

    pub(crate) fn list_unix(&self, machine: &Machine) -> Vec<UnixEntry> {
        let inode = |handle| inode_number(machine, handle) as u32;
        let entry = |(&handle, socket): (&FileHandle, &Socket)| {
            let SocketAddress::Unix(name) = socket.name() else { return None };
            let (state, queues) = match &socket.state {
                SocketState::UnixListener { backlog, waiting } => {
                    (TcpState::Listening, [waiting.len() as u32, *backlog as u32 - 1])
                }
                _ => {
                    let datagram = socket.mailbox.queue.front().map(|it| it.bytes.len() as u64);
                    let unread = datagram.unwrap_or_else(|| machine.available(handle));
                    (state_by_peer(socket), [unread as u32, self.unsent(machine, handle) as u32])
                }
            };
            let peer = socket.unix.peer.or(socket.mailbox.peer).filter(|it| self.contains(*it));
            Some(UnixEntry {
                name,
                kind: socket.kind(),
                state,
                inode: inode(handle),
                peer_inode: peer.map(inode),
                queues,
            })
        };
        self.open.iter().filter_map(entry).collect()
    }
}

const fn state_by_peer(socket: &Socket) -> TcpState {
    if socket.peer.is_some() { TcpState::Established } else { TcpState::Closed }
}
