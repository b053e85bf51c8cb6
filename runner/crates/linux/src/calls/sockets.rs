//! The socket system calls. This module copies data to and from guest memory, and blocks the calling thread when
//! necessary. The sockets themselves are implemented in [`crate::sockets`].

use libc::{
    AF_INET, AF_UNIX, MSG_DONTWAIT, MSG_NOSIGNAL, MSG_TRUNC, SOCK_CLOEXEC, SOCK_DGRAM,
    SOCK_NONBLOCK, SOCK_STREAM,
};
use sim_os::FileHandle;

use super::check_flags;
use super::io::{IoBuffers, TransferOptions};
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::names;
use crate::sockets::{SocketAddress, SocketProtocol, UnixSocketName};
use crate::termination::{SyscallError, SyscallResult, decline, fail, unsupported};

/// The descriptor flags that can be combined with the `type` argument of `socket`.
const TYPE_FLAGS: i32 = SOCK_CLOEXEC | SOCK_NONBLOCK;

fn with_type(domain: i32, kind: i32) -> String {
    format!("{} and {}", names::FAMILIES.with(domain), names::SOCKET_TYPES.of(kind & !TYPE_FLAGS))
}

/// Creating and connecting sockets.
impl Guest {
    pub(super) fn socket(&mut self, domain: i32, kind: i32, number: i32) -> SyscallResult {
        let protocol = match (domain, kind & !TYPE_FLAGS, number) {
            (AF_INET, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => SocketProtocol::Tcp,
            (AF_INET, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => SocketProtocol::Udp,
            (AF_UNIX, SOCK_STREAM, 0) => SocketProtocol::Unix,
            (AF_UNIX, SOCK_DGRAM, 0) => SocketProtocol::UnixDatagram,
            (libc::AF_NETLINK, SOCK_DGRAM | libc::SOCK_RAW, libc::NETLINK_ROUTE) => {
                SocketProtocol::Netlink
            }
            (libc::AF_NETLINK, ..) => {
                return decline(
                    libc::EPROTONOSUPPORT,
                    "with a netlink family other than NETLINK_ROUTE",
                );
            }
            (AF_INET, libc::SOCK_RAW, _) | (libc::AF_PACKET, ..) => {
                return decline(libc::EPERM, with_type(domain, kind));
            }
            (AF_INET, ..) => {
                return decline(libc::EPROTONOSUPPORT, "with a protocol other than TCP and UDP");
            }
            (AF_UNIX, ..) => return unsupported(with_type(domain, kind)),
            // All other families, including IPv6, are optional parts of the kernel.
            _ => return decline(libc::EAFNOSUPPORT, names::FAMILIES.with(domain)),
        };
        let socket = self.sockets.create(&mut self.machine, protocol, self.process.pid);
        self.add_descriptor(socket, kind)
    }

    pub(super) fn socket_pair(&mut self, domain: i32, kind: i32, array: u64) -> SyscallResult {
        let has_records = match (domain, kind & !TYPE_FLAGS) {
            (AF_UNIX, SOCK_STREAM) => false,
            (AF_UNIX, libc::SOCK_SEQPACKET) => true,
            _ => return unsupported(with_type(domain, kind)),
        };
        let one = self.sockets.create(&mut self.machine, SocketProtocol::Unix, self.process.pid);
        let other = self.sockets.pair_up(&mut self.machine, one, one)?;
        if has_records {
            [one, other].into_iter().try_for_each(|end| self.sockets.keep_records(end))?;
        }
        self.add_pair([one, other], kind, array)
    }

    pub(super) fn bind(&mut self, descriptor: u64, address: u64, length: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let address = self.read_address(handle, address, length)?;
        let socket = self.sockets.get(handle)?;
        match address {
            _ if socket.local.is_some() => return fail(libc::EINVAL),
            SocketAddress::Internet(at) => self.sockets.bind(handle, at)?,
            SocketAddress::Netlink(port) => self.sockets.bind_netlink(handle, port).map(drop)?,
            SocketAddress::Unix(mut bytes) => {
                if bytes.is_empty() {
                    // An empty address requests "autobind" (see unix(7)), which assigns an abstract name of five
                    // hexadecimal digits.
                    bytes =
                        format!("\0{:05x}", self.machine.metadata(handle).number & 0xf_ffff).into();
                }
                let name = self.unix_name(&bytes, true)?;
                self.sockets.bind_unix(handle, name, bytes)?;
            }
        }
        Ok(0)
    }

    pub(super) fn listen(&mut self, descriptor: u64, backlog: u32) -> SyscallResult {
        /// The maximum backlog for `listen`, equal to Linux's default for `net.core.somaxconn`. Note that Linux allows
        /// `backlog + 1` connections to be queued.
        const LONGEST_BACKLOG: u32 = 4_096;
        self.sockets
            .listen(self.handle(descriptor)?, backlog.min(LONGEST_BACKLOG) as usize + 1)
            .map(|()| 0)
    }

    pub(super) fn accept(&mut self, descriptor: u64, peer: [u64; 2], flags: i32) -> SyscallResult {
        check_flags(flags, TYPE_FLAGS)?;
        let listener = self.handle(descriptor)?;
        let socket = match self.sockets.accept(&mut self.machine, listener) {
            Err(SyscallError::Errno(libc::EAGAIN)) => {
                return self.would_block(listener, 0, libc::SO_RCVTIMEO);
            }
            result => result?,
        };
        let address = self.sockets.get(socket)?.peer.as_ref().map(SocketAddress::encode);
        let descriptor = self.add_descriptor(socket, flags)?;
        self.put_sized(peer, address.unwrap_or_default()).map(|_| descriptor)
    }

    pub(super) fn connect(&mut self, descriptor: u64, address: u64, length: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let result = match self.read_address(handle, address, length)? {
            SocketAddress::Internet(to) => self.sockets.connect(handle, to),
            SocketAddress::Netlink(0) => Ok(()),
            SocketAddress::Netlink(_) => unsupported("to another netlink socket"),
            SocketAddress::Unix(bytes) => {
                let name = self.unix_name(&bytes, false)?;
                self.sockets.connect_unix(&mut self.machine, handle, &name)
            }
        };
        let Err(SyscallError::Errno(pending @ (libc::EINPROGRESS | libc::EALREADY | libc::EAGAIN))) =
            result
        else {
            return result.map(|()| 0);
        };
        let has_waited = self.thread().call.wait.is_some();
        match self.would_block(handle, 0, libc::SO_SNDTIMEO) {
            Err(SyscallError::Errno(libc::EAGAIN)) if has_waited && pending == libc::EALREADY => {
                fail(libc::EINPROGRESS)
            }
            Err(SyscallError::Errno(libc::EAGAIN)) => fail(pending),
            other => other,
        }
    }

    pub(super) fn shut_down(&mut self, descriptor: u64, how: i32) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        self.sockets.get(handle)?;
        if !(libc::SHUT_RD..=libc::SHUT_RDWR).contains(&how) {
            return fail(libc::EINVAL);
        }
        self.sockets
            .shut_down(&mut self.machine, handle, how != libc::SHUT_WR, how != libc::SHUT_RD)
            .map(|()| 0)
    }

    fn read_address(
        &self,
        socket: FileHandle,
        address: u64,
        length: u64,
    ) -> SyscallResult<SocketAddress> {
        let (family, length) =
            (self.sockets.get(socket)?.protocol.family(), length as u32 as usize);
        if length > size_of::<libc::sockaddr_storage>() {
            return fail(libc::EINVAL);
        }
        SocketAddress::decode(family, &self.tracee.read(address, length)?)
    }

    /// Resolves a Unix socket address. If `creates` is set, creates the socket file.
    fn unix_name(&mut self, bytes: &[u8], creates: bool) -> SyscallResult<UnixSocketName> {
        let path = match str::from_utf8(bytes) {
            _ if bytes.starts_with(&[0]) => return Ok(UnixSocketName::Abstract(bytes.into())),
            Ok("") | Err(_) => return unsupported("with a name that is empty or not UTF-8"),
            Ok(path) => path.trim_end_matches('\0'),
        };
        let (base, permissions, fs) =
            (self.process.directory, self.permissions(0o777), self.machine.fs());
        Ok(UnixSocketName::File(if creates {
            fs.create_socket(base, path, permissions)?
        } else {
            fs.resolve(base, path, true)?
        }))
    }
}

/// Sending and receiving data.
impl Guest {
    pub(super) fn send(
        &mut self,
        descriptor: u64,
        from: IoBuffers,
        flags: i32,
        [address, length]: [u64; 2],
    ) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let protocol = self.sockets.get(handle)?.protocol;
        // Accept and ignore `MSG_MORE` on a stream socket, where it is only a hint that the kernel may delay sending.
        let hints = if protocol == SocketProtocol::Udp { 0 } else { libc::MSG_MORE };
        check_flags(
            flags,
            MSG_DONTWAIT | MSG_NOSIGNAL | libc::MSG_CONFIRM | libc::MSG_EOR | hints,
        )?;
        let to = match protocol {
            _ if address == 0 || int(length) == 0 => None,
            SocketProtocol::Tcp => None,
            SocketProtocol::Unix => return fail(libc::EISCONN),
            SocketProtocol::Udp | SocketProtocol::UnixDatagram | SocketProtocol::Netlink => {
                match self.read_address(handle, address, length)? {
                    SocketAddress::Internet(to) => Some(to),
                    SocketAddress::Netlink(0) => None,
                    SocketAddress::Netlink(_) => return unsupported("to another netlink socket"),
                    SocketAddress::Unix(bytes) => {
                        let name = self.unix_name(&bytes, false)?;
                        return self
                            .sockets
                            .connect_unix(&mut self.machine, handle, &name)
                            .map(|()| 0);
                    }
                }
            }
        };
        self.write_with(handle, from, TransferOptions { flags, to, ..TransferOptions::default() })
    }

    /// Implements `recvfrom`. Returns the call's result, and whether a datagram was truncated to fit the buffers.
    pub(super) fn receive(
        &mut self,
        descriptor: u64,
        to: IoBuffers,
        flags: i32,
        sender: [u64; 2],
    ) -> SyscallResult<(u64, bool)> {
        let handle = self.handle(descriptor)?;
        let special = if matches!(
            self.sockets.get(handle)?.protocol,
            SocketProtocol::Udp | SocketProtocol::Netlink
        ) {
            MSG_TRUNC
        } else {
            libc::MSG_WAITALL
        };
        check_flags(
            flags,
            MSG_DONTWAIT | MSG_NOSIGNAL | libc::MSG_PEEK | libc::MSG_CMSG_CLOEXEC | special,
        )?;
        let datagram = self.sockets.next_datagram(handle);
        let length =
            self.read_with(handle, to, TransferOptions { flags, ..TransferOptions::default() })?;
        let (address, whole) = datagram.map_or_else(
            || (CStructBuilder::default(), length),
            |(from, whole)| (from.encode(), whole),
        );
        self.put_sized(sender, address)?;
        Ok((if flags & MSG_TRUNC == 0 { length } else { whole }, whole > length))
    }
}

/// Socket addresses and options.
impl Guest {
    pub(super) fn socket_name(&self, descriptor: u64, to: [u64; 2]) -> SyscallResult {
        self.put_sized(to, self.sockets.get(self.handle(descriptor)?)?.name().encode())
    }

    pub(super) fn peer_name(&self, descriptor: u64, to: [u64; 2]) -> SyscallResult {
        self.put_sized(to, self.sockets.peer(self.handle(descriptor)?)?.encode())
    }

    pub(super) fn socket_option(
        &mut self,
        descriptor: u64,
        name: [i32; 2],
        to: [u64; 2],
    ) -> SyscallResult {
        let mut value = self.sockets.option(self.handle(descriptor)?, name)?;
        value.0.truncate(self.tracee.read_u32(to[1])? as usize);
        self.put_sized(to, value)
    }

    pub(super) fn set_socket_option(
        &mut self,
        descriptor: u64,
        name: [i32; 2],
        value: u64,
        length: u32,
    ) -> SyscallResult {
        let value = self.tracee.read(value, size_of::<libc::timeval>().min(length as usize))?;
        self.sockets.set_option(self.handle(descriptor)?, name, &value).map(|()| 0)
    }

    /// Copies `value` into the guest buffer at address `to`. `length` is the address of an integer that holds the
    /// buffer's capacity on entry, and is set to the size of `value`. Does nothing if `to` is null.
    fn put_sized(&self, [to, length]: [u64; 2], value: CStructBuilder) -> SyscallResult {
        if to == 0 {
            return Ok(0);
        }
        let room = self.tracee.read_u32(length)? as usize;
        self.tracee.write(to, &value.0[..room.min(value.0.len())])?;
        self.tracee.put(length, CStructBuilder::default().u32(value.0.len() as u32))
    }
}
