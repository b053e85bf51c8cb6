//! Sends and receives data on sockets.

use std::net::SocketAddr;

use sim_os::{FileHandle, Machine, Readiness};

use super::{SocketAddress, SocketProtocol, SocketState, SocketTable};
use crate::guest::JobId;
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::Tid;

/// The longest read with `MSG_WAITALL` that can wait until all its bytes are in the socket's buffer at once.
pub(crate) const LONGEST_WAIT_FOR_ALL: usize = 32 << 10;

/// The receiver of a datagram.
#[derive(Clone, Copy)]
pub(crate) enum Destination {
    Internet(SocketAddr),
    Unix(FileHandle),
}

impl SocketTable {
    /// Sends as many bytes as fit in the send buffer, and returns how many were sent.
    pub(crate) fn send(
        &mut self,
        machine: &mut Machine,
        handle: FileHandle,
        bytes: &[u8],
        to: Option<Destination>,
        (process, job): (Tid, JobId),
    ) -> SyscallResult<usize> {
        let socket = self.change(handle)?;
        match (socket.protocol, &socket.state) {
            _ if socket.is_shut_for_writing => fail(libc::EPIPE),
            (_, SocketState::UnixStream) => self.send_unix(machine, handle, bytes, process),
            (SocketProtocol::UnixDatagram, _) => {
                let to = if let Some(Destination::Unix(to)) = to { Some(to) } else { None };
                self.send_to_mailbox(handle, bytes, to, process)
            }
            (SocketProtocol::Netlink(_), _) => self.send_netlink(machine, handle, bytes),
            (_, &SocketState::Stream(stream)) => {
                let mut sent = self.network.write(stream, bytes)?;
                while sent < bytes.len() && self.network.connection(stream).can_write() {
                    sent += self.network.write(stream, &bytes[sent..])?;
                }
                // The send may have filled the buffer, so update the socket's readiness right away. Otherwise,
                // edge-triggered pollers would not be notified when a peer on the same machine drains the buffer.
                machine.set_readiness(handle, self.readiness(self.get(handle)?), Readiness::NONE);
                Ok(sent)
            }
            (SocketProtocol::Udp, _) => {
                let binding = self.udp_binding(handle)?;
                let peer = match to {
                    Some(Destination::Internet(to)) => self.route(handle, to)?,
                    _ => self.network.udp_peer(binding).or(fail(libc::EDESTADDRREQ))?,
                };
                self.network.send(binding, peer, bytes)?;
                self.note_lookup(job, peer, bytes);
                Ok(bytes.len())
            }
            (SocketProtocol::Tcp, _) => fail(libc::EPIPE),
            _ => fail(libc::ENOTCONN),
        }
    }

    /// Receives up to `max_len` bytes. `flags` holds the `MSG_*` flags of `recv`.
    pub(crate) fn receive(
        &mut self,
        machine: &mut Machine,
        handle: FileHandle,
        max_len: usize,
        flags: i32,
    ) -> SyscallResult<Vec<u8>> {
        if flags & (libc::MSG_WAITALL | libc::MSG_DONTWAIT) == libc::MSG_WAITALL {
            self.wait_for_all(machine, handle, max_len)?;
        }
        // After `shutdown`, only a read of a datagram that would have blocked reports the end.
        if self.get(handle).is_ok_and(|it| it.is_shut_for_reading && it.kind() == libc::SOCK_DGRAM)
            && flags & libc::MSG_DONTWAIT == 0
            && !machine.flags(handle).nonblocking
            && self.next_datagram(handle).is_none()
        {
            return self.take_error(handle).map(|()| Vec::new());
        }
        let (socket, peeks) = (self.change(handle)?, flags & libc::MSG_PEEK != 0);
        let (is_shut, mut bytes) = (socket.is_shut_for_reading, Vec::new());
        match socket.state {
            _ if socket.protocol == SocketProtocol::UnixDatagram => {
                bytes = self.receive_from_mailbox(machine, handle, max_len, peeks)?
            }
            SocketState::UnixStream => {
                bytes = self.receive_unix(machine, handle, max_len, peeks)?
            }
            SocketState::Netlink(ref mut replies) => {
                let Some(reply) = replies.front() else { return fail(libc::EAGAIN) };
                bytes.extend(reply.iter().take(max_len));
                if !peeks {
                    replies.pop_front();
                }
            }
            SocketState::Datagram(binding) => {
                let (sender, whole) = if peeks {
                    self.network.peek_datagram(binding)?
                } else {
                    self.network.receive(binding)?
                };
                bytes.extend(whole.iter().take(max_len));
                let destination = self.network.source_address(sender, binding.port());
                self.change(handle)?.last_destination = destination;
            }
            SocketState::Stream(stream) if peeks => {
                self.network.peek(stream, max_len, |part| bytes.extend(part))?
            }
            SocketState::Stream(stream) => {
                if !is_shut {
                    self.network.read(stream, max_len, |part| bytes.extend(part))?;
                }
                // Keep reading until we have all the buffered data that fits. The simulated network stack may return a
                // short read, but Linux does not, and programs rely on that.
                while bytes.len() < max_len && self.network.connection(stream).unread() > 0 {
                    self.network.read(stream, max_len - bytes.len(), |part| bytes.extend(part))?;
                }
            }
            _ => {
                return fail(match socket.protocol {
                    SocketProtocol::Tcp => libc::ENOTCONN,
                    SocketProtocol::Unix => libc::EINVAL,
                    _ => libc::EAGAIN,
                });
            }
        }
        Ok(bytes)
    }

    fn wait_for_all(
        &mut self,
        machine: &Machine,
        handle: FileHandle,
        wanted: usize,
    ) -> SyscallResult<()> {
        let has_ended = machine.readiness(handle).intersects(Readiness::READ_HANG_UP);
        if has_ended
            || machine.flags(handle).nonblocking
            || self.available(machine, handle) >= wanted as u64
        {
            return Ok(());
        }
        if wanted > LONGEST_WAIT_FOR_ALL {
            return unsupported("to wait until a socket holds more than 32 KiB");
        }
        self.peer(handle).and(fail(libc::EAGAIN))
    }

    /// Returns the sender and length of the next datagram queued on a socket, without consuming the datagram.
    pub(crate) fn next_datagram(
        &mut self,
        handle: FileHandle,
    ) -> Option<(Option<SocketAddress>, u64)> {
        let socket = self.open.get(&handle)?;
        match socket.state {
            _ if socket.protocol == SocketProtocol::UnixDatagram => {
                socket.mailbox.queue.front().map(|it| (it.sender.clone(), it.bytes.len() as u64))
            }
            SocketState::Netlink(ref replies) => {
                Some((Some(SocketAddress::Netlink(0)), replies.front()?.len() as u64))
            }
            SocketState::UnixStream => {
                Some((Some(SocketAddress::Unix(Vec::new())), socket.unix.next_record()?))
            }
            SocketState::Datagram(binding) if !self.network.has_udp_error(binding) => {
                let (sender, bytes) = self.network.peek_datagram(binding).ok()?;
                Some((Some(self.network.address_of(sender).into()), bytes.len() as u64))
            }
            _ => None,
        }
    }

    /// Returns the number of bytes that can be read from `handle` without blocking. The handle does not have to be a
    /// socket.
    pub(crate) fn available(&mut self, machine: &Machine, handle: FileHandle) -> u64 {
        match self.open.get(&handle).map(|socket| &socket.state) {
            Some(SocketState::Stream(stream)) => self.network.connection(*stream).unread() as u64,
            Some(SocketState::Datagram(_) | SocketState::Unconnected) => {
                self.next_datagram(handle).map_or(0, |(_, length)| length)
            }
            _ => machine.available(handle),
        }
    }

    /// Returns the number of bytes that a socket has sent, and that still take up room in its buffer.
    pub(crate) fn unsent(&self, machine: &Machine, handle: FileHandle) -> u64 {
        match self.open[&handle].state {
            SocketState::Stream(stream) => self.network.connection(stream).unacknowledged() as u64,
            _ => self.unix_peer(handle).map_or(0, |peer| machine.available(peer)),
        }
    }

    pub(crate) fn shut_down(
        &mut self,
        machine: &mut Machine,
        handle: FileHandle,
        reading: bool,
        writing: bool,
    ) -> SyscallResult<()> {
        match self.get(handle)?.state {
            SocketState::UnixStream => Ok(machine.shut_down(handle, reading, writing)?),
            SocketState::Stream(stream) => {
                self.peer(handle)?;
                self.change(handle)?.is_shut_for_reading |= reading;
                if writing {
                    self.network.shut_down(stream);
                }
                Ok(())
            }
            // Stop listening. Servers call `shutdown` on a listening socket in order to wake a thread that is blocked
            // in `accept`.
            SocketState::Listener(_) if reading => self.set_state(handle, SocketState::Unconnected),
            SocketState::Listener(_) => Ok(()),
            SocketState::Netlink(_) => fail(libc::EOPNOTSUPP),
            SocketState::Unconnected
                if self.get(handle)?.protocol == SocketProtocol::UnixDatagram =>
            {
                self.shut_down_datagrams(handle, reading, writing)
            }
            SocketState::Unconnected => fail(libc::ENOTCONN),
            SocketState::UnixListener { .. } if reading => {
                let old =
                    std::mem::replace(&mut self.change(handle)?.state, SocketState::Unconnected);
                if let SocketState::UnixListener { waiting, .. } = old {
                    waiting.into_iter().for_each(|connection| machine.release(connection));
                }
                Ok(())
            }
            SocketState::UnixListener { .. } => Ok(()),
            // Without a peer, Linux reports an error but still shuts the socket down, which wakes its readers.
            SocketState::Datagram(_) => {
                self.shut_down_datagrams(handle, reading, writing)?;
                self.peer(handle).map(drop)
            }
        }
    }

    fn shut_down_datagrams(
        &mut self,
        handle: FileHandle,
        reading: bool,
        writing: bool,
    ) -> SyscallResult<()> {
        let socket = self.change(handle)?;
        socket.is_shut_for_reading |= reading;
        socket.is_shut_for_writing |= writing;
        Ok(())
    }

    /// If the socket has a pending error, clears the error and returns it as `Err`.
    pub(super) fn take_error(&mut self, handle: FileHandle) -> SyscallResult<()> {
        Ok(match self.change(handle)?.state {
            SocketState::Stream(stream) => {
                self.network.take_error(stream).map_or(Ok(()), |it| Err(it.into()))
            }
            SocketState::Datagram(binding) => self.network.take_udp_error(binding),
            _ => Ok(()),
        }?)
    }
}
