//! The socket system calls. This module copies data to and from guest memory, and blocks the calling thread when
//! necessary. The sockets themselves are implemented in [`crate::sockets`].

use libc::{
    AF_INET, AF_UNIX, MSG_DONTWAIT, MSG_NOSIGNAL, MSG_TRUNC, MSG_WAITALL, SOCK_CLOEXEC, SOCK_DGRAM,
    SOCK_NONBLOCK, SOCK_SEQPACKET, SOCK_STREAM,
};
use sim_os::{FileHandle, VolumeUse};

use super::check_flags;
use super::io::{IoBuffers, TransferOptions};
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::names;
use crate::sockets::ancillary::ControlMessage;
use crate::sockets::{AddressRole, Destination, SocketAddress, SocketProtocol, UnixSocketName};
use crate::termination::{SyscallError, SyscallResult, decline, fail, unsupported};

/// The descriptor flags that can be combined with the `type` argument of `socket`.
const TYPE_FLAGS: i32 = SOCK_CLOEXEC | SOCK_NONBLOCK;

/// What a call has received, apart from the bytes and their sender.
pub(super) struct Received {
    pub(super) length: u64,
    /// The value of `msg_flags`.
    pub(super) flags: i32,
    pub(super) control: Vec<ControlMessage>,
}

fn with_type(domain: i32, kind: i32) -> String {
    format!("{} and {}", names::FAMILIES.with(domain), names::SOCKET_TYPES.of(kind & !TYPE_FLAGS))
}

/// Creating and connecting sockets.
impl Guest {
    pub(super) fn socket(&mut self, domain: i32, kind: i32, number: i32) -> SyscallResult {
        let is_ipv6 = domain == libc::AF_INET6;
        let domain = if is_ipv6 { AF_INET } else { domain };
        let protocol = match (domain, kind & !TYPE_FLAGS, number) {
            (AF_INET, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => SocketProtocol::Tcp,
            (AF_INET, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => SocketProtocol::Udp,
            (AF_UNIX, SOCK_STREAM | SOCK_SEQPACKET, 0 | AF_UNIX) => SocketProtocol::Unix,
            (AF_UNIX, SOCK_DGRAM, 0 | AF_UNIX) => SocketProtocol::UnixDatagram,
            (
                libc::AF_NETLINK,
                SOCK_DGRAM | libc::SOCK_RAW,
                libc::NETLINK_ROUTE | libc::NETLINK_SOCK_DIAG,
            ) => SocketProtocol::Netlink(number),
            (libc::AF_NETLINK, ..) => {
                return decline(libc::EPROTONOSUPPORT, format!("with the netlink family {number}"));
            }
            (AF_INET, libc::SOCK_RAW, _) | (libc::AF_PACKET, ..) => {
                return decline(libc::EPERM, with_type(domain, kind));
            }
            (AF_INET, ..) => {
                return decline(libc::EPROTONOSUPPORT, "with a protocol other than TCP and UDP");
            }
            (AF_UNIX, ..) => return unsupported(with_type(domain, kind)),
            // All other families are optional parts of the kernel.
            _ => return decline(libc::EAFNOSUPPORT, names::FAMILIES.with(domain)),
        };
        let socket = self.create_socket(protocol, kind)?;
        if is_ipv6 {
            self.sockets.use_ipv6(socket)?;
        }
        self.add_descriptor(socket, kind)
    }

    fn create_socket(&mut self, protocol: SocketProtocol, kind: i32) -> SyscallResult<FileHandle> {
        self.note_socket_owner();
        let socket = self.sockets.create(&mut self.machine, protocol, self.process.pid);
        if kind & !TYPE_FLAGS == SOCK_SEQPACKET {
            self.sockets.keep_records(socket)?;
        }
        Ok(socket)
    }

    pub(super) fn socket_pair(&mut self, domain: i32, kind: i32, array: u64) -> SyscallResult {
        self.note_socket_owner();
        let process = self.process.pid;
        let [one, other] = match (domain, kind & !TYPE_FLAGS) {
            (AF_UNIX, SOCK_STREAM | SOCK_SEQPACKET) => {
                let one = self.create_socket(SocketProtocol::Unix, kind)?;
                [one, self.sockets.pair_up(&mut self.machine, one, one)?]
            }
            (AF_UNIX, SOCK_DGRAM) => {
                let [one, other] = [SocketProtocol::UnixDatagram; 2]
                    .map(|it| self.sockets.create(&mut self.machine, it, process));
                self.sockets.connect_mailbox(one, other)?;
                self.sockets.connect_mailbox(other, one)?;
                [one, other]
            }
            (AF_INET, SOCK_STREAM | SOCK_DGRAM) => return fail(libc::EOPNOTSUPP),
            _ => return unsupported(with_type(domain, kind)),
        };
        self.add_pair([one, other], kind, array)
    }

    pub(super) fn bind(&mut self, descriptor: u64, address: u64, length: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let address = self.read_address(handle, [address, length], AddressRole::Local)?;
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
        let socket = self.handle(descriptor)?;
        self.sockets.listen(socket, backlog.min(LONGEST_BACKLOG) as usize + 1)?;
        if self.sockets.get(socket)?.protocol == SocketProtocol::Tcp {
            self.listening_jobs.insert(self.process.job);
        }
        Ok(0)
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
        let accepted = self.sockets.get(socket)?;
        let address = accepted.peer.as_ref().map(|peer| accepted.encode(peer));
        let descriptor = self.add_descriptor(socket, flags)?;
        self.put_sized(peer, address.unwrap_or_default()).map(|_| descriptor)
    }

    pub(super) fn connect(&mut self, descriptor: u64, address: u64, length: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        if int(length) >= 2
            && self
                .tracee
                .load::<u16>(address.into())
                .is_ok_and(|family| i32::from(family) == libc::AF_UNSPEC)
        {
            return self.sockets.disconnect(handle).map(|()| 0);
        }
        let result = match self.read_address(handle, [address, length], AddressRole::Peer)? {
            SocketAddress::Internet(to) => {
                let is_tcp = self.sockets.get(handle)?.protocol == SocketProtocol::Tcp;
                if is_tcp {
                    self.sockets.note_attempt(handle, self.process.job, to);
                }
                let result = self.sockets.connect(handle, to);
                if is_tcp
                    && matches!(result, Err(SyscallError::Errno(libc::ENETUNREACH)))
                    && let Some(until) = self.sockets.network.note_unreachable()
                {
                    self.thread_mut().paused_until = until.as_nanos();
                }
                result
            }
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
        [address, length]: [u64; 2],
        role: AddressRole,
    ) -> SyscallResult<SocketAddress> {
        // `ENOTSOCK` takes precedence over the errors of the address.
        self.sockets.get(socket)?;
        let length = length as u32 as usize;
        if length > size_of::<libc::sockaddr_storage>() {
            return fail(libc::EINVAL);
        }
        self.sockets.decode(socket, &self.tracee.read(address, length)?, role)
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
        let file = if creates {
            fs.create_socket(base, path, permissions)?
        } else {
            fs.resolve(base, path, true)?
        };
        fs.note_use(file, VolumeUse::Socket);
        Ok(UnixSocketName::File(file))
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
        if flags & libc::MSG_FASTOPEN != 0 {
            return decline(libc::EOPNOTSUPP, "with MSG_FASTOPEN");
        }
        // There are no gateways to avoid, and `MSG_ZEROCOPY` needs an option that is declined.
        let ignored = libc::MSG_DONTROUTE | libc::MSG_ZEROCOPY | MSG_WAITALL;
        check_flags(
            flags,
            MSG_DONTWAIT | MSG_NOSIGNAL | libc::MSG_CONFIRM | libc::MSG_EOR | hints | ignored,
        )?;
        let to = match protocol {
            _ if address == 0 || int(length) == 0 => None,
            SocketProtocol::Tcp => None,
            SocketProtocol::Unix => return fail(libc::EISCONN),
            SocketProtocol::Udp | SocketProtocol::UnixDatagram | SocketProtocol::Netlink(_) => {
                match self.read_address(handle, [address, length], AddressRole::Peer)? {
                    SocketAddress::Internet(to) => Some(Destination::Internet(to)),
                    SocketAddress::Netlink(0) => None,
                    SocketAddress::Netlink(_) => return unsupported("to another netlink socket"),
                    SocketAddress::Unix(bytes) => {
                        let name = self.unix_name(&bytes, false)?;
                        Some(Destination::Unix(self.sockets.find_unix(handle, &name)?))
                    }
                }
            }
        };
        self.write_with(handle, from, TransferOptions { flags, to, ..TransferOptions::default() })
    }

    /// Implements `recvfrom`.
    pub(super) fn receive(
        &mut self,
        descriptor: u64,
        to: IoBuffers,
        mut flags: i32,
        sender: [u64; 2],
    ) -> SyscallResult<Received> {
        let handle = self.handle(descriptor)?;
        let socket = self.sockets.get(handle)?;
        if flags & libc::MSG_ERRQUEUE != 0 && socket.protocol.family() == AF_INET {
            let (destination, error) = self.sockets.take_queued_error(handle)?;
            self.put_sized(sender, self.sockets.get(handle)?.encode(&destination))?;
            return Ok(Received { length: 0, flags: libc::MSG_ERRQUEUE, control: vec![error] });
        }
        match socket.kind() {
            // There is never any urgent data, because it cannot be sent.
            SOCK_STREAM if flags & libc::MSG_OOB != 0 => return fail(libc::EINVAL),
            SOCK_STREAM => {}
            _ => flags &= !MSG_WAITALL,
        }
        check_flags(
            flags,
            MSG_DONTWAIT
                | MSG_NOSIGNAL
                | libc::MSG_PEEK
                | libc::MSG_CMSG_CLOEXEC
                | MSG_TRUNC
                | MSG_WAITALL,
        )?;
        let discards = socket.protocol == SocketProtocol::Tcp && flags & MSG_TRUNC != 0;
        let datagram = self.sockets.next_datagram(handle);
        let length = self.read_socket(
            handle,
            to,
            TransferOptions { flags, discards, ..TransferOptions::default() },
        )?;
        let (from, whole) = datagram.unwrap_or((None, length));
        let socket = self.sockets.get(handle)?;
        self.put_sized(sender, from.as_ref().map(|it| socket.encode(it)).unwrap_or_default())?;
        Ok(Received {
            length: if flags & MSG_TRUNC == 0 { length } else { whole },
            flags: if whole > length { MSG_TRUNC } else { 0 },
            control: self.sockets.ancillary_data(handle, from.as_ref(), self.clock.date()),
        })
    }
}

/// Socket addresses and options.
impl Guest {
    pub(super) fn socket_name(&self, descriptor: u64, to: [u64; 2]) -> SyscallResult {
        let socket = self.sockets.get(self.handle(descriptor)?)?;
        self.put_sized(to, socket.encode(&socket.name()))
    }

    pub(super) fn peer_name(&self, descriptor: u64, to: [u64; 2]) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        self.put_sized(to, self.sockets.get(handle)?.encode(self.sockets.peer(handle)?))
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
