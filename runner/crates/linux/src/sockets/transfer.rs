//! Sending and receiving.

use std::net::SocketAddrV4;

use sim_os::{Handle, Machine, Ready};

use super::{Address, Protocol, Sockets, State};
use crate::end::{SyscallResult, fail, unsupported};

/// The largest supported `MSG_WAITALL` read. All its bytes must fit in the socket's buffer at once.
const LONGEST_WAIT_FOR_ALL: usize = 32 << 10;

impl Sockets {
    /// Sends as many bytes as there is room for, and returns their number.
    pub(crate) fn send(
        &mut self,
        machine: &mut Machine,
        handle: Handle,
        bytes: &[u8],
        to: Option<SocketAddrV4>,
    ) -> SyscallResult<usize> {
        let socket = self.change(handle)?;
        match (socket.protocol, &socket.state) {
            (_, State::UnixStream) => Ok(machine.write(handle, bytes)?),
            (_, &State::Stream(stream)) => {
                let mut sent = self.network.write(stream, bytes)?;
                while sent < bytes.len() && self.network.connection(stream).can_write() {
                    sent += self.network.write(stream, &bytes[sent..])?;
                }
                // Update the readiness now, so that a local peer draining the buffer triggers a new edge.
                machine.set_readiness(handle, self.readiness(self.get(handle)?), Ready::NONE);
                Ok(sent)
            }
            (Protocol::Udp, _) => {
                let binding = self.udp_binding(handle)?;
                let peer = match to {
                    Some(to) => self.route(to)?,
                    None => self.network.udp_peer(binding).or(fail(libc::EDESTADDRREQ))?,
                };
                Ok(self.network.send(binding, peer, bytes).map(|()| bytes.len())?)
            }
            (Protocol::Tcp, _) => fail(libc::EPIPE),
            _ => fail(libc::ENOTCONN),
        }
    }

    /// Receives at most this many bytes, given the flags of `recv`.
    pub(crate) fn receive(
        &mut self,
        machine: &mut Machine,
        handle: Handle,
        most: usize,
        flags: i32,
    ) -> SyscallResult<Vec<u8>> {
        if flags & (libc::MSG_WAITALL | libc::MSG_DONTWAIT) == libc::MSG_WAITALL {
            self.wait_for_all(machine, handle, most)?;
        }
        let (socket, peeks) = (self.change(handle)?, flags & libc::MSG_PEEK != 0);
        let (is_shut, mut bytes) = (socket.is_shut_for_reading, Vec::new());
        match socket.state {
            State::UnixStream if peeks => bytes = machine.peek(handle, most)?,
            State::UnixStream => bytes = machine.read(handle, most)?,
            State::Datagram(binding) => {
                let (_, whole) = if peeks {
                    self.network.peek_datagram(binding)?
                } else {
                    self.network.receive(binding)?
                };
                bytes.extend(whole.iter().take(most));
            }
            State::Stream(stream) if peeks => {
                self.network.peek(stream, most, |part| bytes.extend(part))?
            }
            State::Stream(stream) => {
                if !is_shut {
                    self.network.read(stream, most, |part| bytes.extend(part))?;
                }
                // The network may split a read, but programs rely on Linux returning all that it has.
                while bytes.len() < most && self.network.connection(stream).unread() > 0 {
                    self.network.read(stream, most - bytes.len(), |part| bytes.extend(part))?;
                }
            }
            _ => {
                return fail(match socket.protocol {
                    Protocol::Tcp => libc::ENOTCONN,
                    Protocol::Unix => libc::EINVAL,
                    Protocol::Udp | Protocol::UnixDatagram => libc::EAGAIN,
                });
            }
        }
        Ok(bytes)
    }

    fn wait_for_all(
        &mut self,
        machine: &Machine,
        handle: Handle,
        wanted: usize,
    ) -> SyscallResult<()> {
        let has_ended = machine.readiness(handle).intersects(Ready::READ_HANG_UP);
        if has_ended
            || machine.flags(handle).nonblocking
            || self.available(machine, handle) >= wanted as u64
        {
            return Ok(());
        }
        if wanted > LONGEST_WAIT_FOR_ALL {
            return unsupported("with MSG_WAITALL for more than 32 KiB");
        }
        self.peer(handle).and(fail(libc::EAGAIN))
    }

    /// The sender and the length of the datagram that a UDP socket would receive.
    pub(crate) fn next_datagram(&mut self, handle: Handle) -> Option<(Address, u64)> {
        match self.open.get(&handle)?.state {
            State::Datagram(binding) if !self.network.has_udp_error(binding) => {
                let (sender, bytes) = self.network.peek_datagram(binding).ok()?;
                Some((sender.address().into(), bytes.len() as u64))
            }
            _ => None,
        }
    }

    /// The number of bytes that can be read from any open file without waiting.
    pub(crate) fn available(&mut self, machine: &Machine, handle: Handle) -> u64 {
        match self.open.get(&handle).map(|socket| &socket.state) {
            Some(State::Stream(stream)) => self.network.connection(*stream).unread() as u64,
            Some(State::Datagram(_)) => self.next_datagram(handle).map_or(0, |(_, length)| length),
            _ => machine.available(handle),
        }
    }

    pub(crate) fn shut_down(
        &mut self,
        machine: &mut Machine,
        handle: Handle,
        reading: bool,
        writing: bool,
    ) -> SyscallResult<()> {
        match self.get(handle)?.state {
            State::UnixStream => Ok(machine.shut_down(handle, reading, writing)?),
            State::Stream(stream) => {
                self.peer(handle)?;
                self.change(handle)?.is_shut_for_reading |= reading;
                if writing {
                    self.network.shut_down(stream);
                }
                Ok(())
            }
            // Servers do this to wake a thread that waits in `accept`.
            State::Listener(_) if reading => self.set_state(handle, State::Unconnected),
            State::Listener(_) => Ok(()),
            State::Unconnected => fail(libc::ENOTCONN),
            State::Datagram(_) | State::UnixListener { .. } => {
                unsupported("on a UDP socket or a Unix listener")
            }
        }
    }

    /// Fails with the pending error of a socket, and clears it.
    pub(super) fn take_error(&mut self, handle: Handle) -> SyscallResult<()> {
        Ok(match self.change(handle)?.state {
            State::Stream(stream) => {
                self.network.take_error(stream).map_or(Ok(()), |it| Err(it.into()))
            }
            State::Datagram(binding) => self.network.take_udp_error(binding),
            _ => Ok(()),
        }?)
    }
}
