//! UDP: a datagram is a message of the simulation, which can be lost, duplicated and overtaken.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::task::{Context, Poll, Waker};

use bytes::BufMut;
use sim_os::net::{Binding, LONGEST_DATAGRAM, Network, Peer, Socket};
use tokio::io::{Interest, ReadBuf, Ready};

use super::driver::{Direction, wait_unless};
use super::resolve::{ToSocketAddrs, check_local, route};
use super::stream::{at_once, try_into};
use crate::error::io_error;
use crate::kernel::{Handle, with};

/// A socket to which datagrams are sent.
#[derive(Debug)]
pub struct UdpSocket {
    handle: Handle,
    binding: Binding,
    at: SocketAddr,
}

/// The use of a datagram that is received.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Then {
    Drop,
    Keep,
}

impl UdpSocket {
    /// Opens a port at this address of the node. Port 0 takes any.
    ///
    /// # Errors
    /// `AddrInUse`, or `AddrNotAvailable` if it is no address of this node.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn bind<A: ToSocketAddrs>(at: A) -> io::Result<Self> {
        let at = at.first()?;
        check_local(at)?;
        with(|kernel| {
            let binding = kernel.net(|network| network.open_udp(at)).map_err(io_error)?;
            let at = SocketAddr::new(at.ip(), binding.port());
            Ok(Self { handle: Handle::new(kernel, 0), binding, at })
        })
    }

    /// Refuses: a socket of the standard library has opened a port of the real machine.
    ///
    /// # Errors
    /// Always.
    pub fn from_std(socket: std::net::UdpSocket) -> io::Result<Self> {
        drop(socket);
        let text =
            "a std::net::UdpSocket uses the real network: use tokio::net::UdpSocket::bind instead";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
    }

    fn call<T>(&self, operation: impl FnOnce(&mut Network, Binding) -> T) -> T {
        self.handle.with(|kernel, _| kernel.net(|network| operation(network, self.binding)))
    }

    fn poll_read<T>(
        &self,
        cx: &Context<'_>,
        operation: impl FnOnce(&mut Network, Binding) -> sim_os::Result<T>,
    ) -> Poll<io::Result<T>> {
        let awaited = (Socket::Datagram(self.binding), Direction::Read);
        self.handle.with(|kernel, _| kernel.poll_net(cx, awaited, |it| operation(it, self.binding)))
    }

    /// Chooses the address for [`send`](Self::send), from which alone it receives then.
    ///
    /// # Errors
    /// If the address names no node.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn connect<A: ToSocketAddrs>(&self, to: A) -> io::Result<()> {
        let to = to.first()?;
        let peer = self.call(|network, _| route(network, to))?;
        self.call(|network, socket| network.connect_udp(socket, peer));
        Ok(())
    }

    /// The address of this socket.
    ///
    /// # Errors
    /// None.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at)
    }

    /// The address to which it is connected.
    ///
    /// # Errors
    /// `NotConnected`.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        self.peer().map(Peer::address)
    }

    fn peer(&self) -> io::Result<Peer> {
        self.call(|network, socket| network.udp_peer(socket)).map_err(io_error)
    }

    /// Sends a datagram.
    ///
    /// # Errors
    /// If the address names no node, or the datagram is longer than 65,507 bytes.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn send_to<A: ToSocketAddrs>(&self, bytes: &[u8], to: A) -> io::Result<usize> {
        self.try_send_to(bytes, to.first()?)
    }

    /// Sends a datagram to the address to which it is connected.
    ///
    /// # Errors
    /// `NotConnected`, `ConnectionRefused` if an earlier datagram found no socket, or as [`send_to`](Self::send_to).
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn send(&self, bytes: &[u8]) -> io::Result<usize> {
        self.try_send(bytes)
    }

    /// As [`send`](Self::send).
    ///
    /// # Errors
    /// As [`send`](Self::send).
    pub fn try_send(&self, bytes: &[u8]) -> io::Result<usize> {
        let peer = self.peer()?;
        self.call(|network, socket| Self::deliver(network, socket, bytes, peer))
    }

    /// As [`send_to`](Self::send_to).
    ///
    /// # Errors
    /// As [`send_to`](Self::send_to).
    pub fn try_send_to(&self, bytes: &[u8], to: SocketAddr) -> io::Result<usize> {
        self.call(|network, socket| Self::deliver(network, socket, bytes, route(network, to)?))
    }

    #[inline]
    fn deliver(
        network: &mut Network,
        socket: Binding,
        bytes: &[u8],
        to: Peer,
    ) -> io::Result<usize> {
        let length = bytes.len();
        if length > LONGEST_DATAGRAM {
            let text = format!(
                "a datagram is limited to {LONGEST_DATAGRAM} bytes, but this one has {length}"
            );
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        network.send(socket, to, bytes).map_err(io_error)?;
        Ok(length)
    }

    /// Polls for a datagram. With `Then::Keep` it stays there.
    #[inline]
    fn poll(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
        then: Then,
    ) -> Poll<io::Result<SocketAddr>> {
        let sender = self.poll_read(cx, |network, socket| {
            let (sender, bytes) = match then {
                Then::Drop => network.receive(socket)?,
                Then::Keep => network.peek_datagram(socket)?,
            };
            into.put_slice(&bytes[..bytes.len().min(into.remaining())]);
            Ok(sender)
        });
        sender.map_ok(Peer::address)
    }

    async fn take(&self, into: &mut [u8], then: Then) -> io::Result<(usize, SocketAddr)> {
        let mut into = ReadBuf::new(into);
        let from = poll_fn(|cx| self.poll(cx, &mut into, then)).await?;
        Ok((into.filled().len(), from))
    }

    fn try_take(&self, into: &mut [u8], then: Then) -> io::Result<(usize, SocketAddr)> {
        let mut into = ReadBuf::new(into);
        let from = at_once(self.poll(&mut Context::from_waker(Waker::noop()), &mut into, then))?;
        Ok((into.filled().len(), from))
    }

    /// Receives a datagram. Bytes that do not fit are lost.
    ///
    /// # Errors
    /// `ConnectionRefused` if it is connected, and a datagram that it sent found no socket.
    pub async fn recv_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.take(into, Then::Drop).await
    }

    /// Receives a datagram, and returns its length.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn recv(&self, into: &mut [u8]) -> io::Result<usize> {
        self.recv_from(into).await.map(|(length, _)| length)
    }

    /// Receives a datagram behind the contents of a buffer.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn recv_buf_from<B: BufMut>(&self, into: &mut B) -> io::Result<(usize, SocketAddr)> {
        self.readable().await?;
        self.try_recv_buf_from(into)
    }

    /// Receives a datagram behind the contents of a buffer, and returns its length.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn recv_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.recv_buf_from(into).await.map(|(length, _)| length)
    }

    /// Receives a datagram that is there.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_recv_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.try_take(into, Then::Drop)
    }

    /// Receives a datagram that is there, and returns its length.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_recv(&self, into: &mut [u8]) -> io::Result<usize> {
        self.try_recv_from(into).map(|(length, _)| length)
    }

    /// Receives a datagram that is there behind the contents of a buffer.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_recv_buf_from<B: BufMut>(&self, into: &mut B) -> io::Result<(usize, SocketAddr)> {
        let mut sender = None;
        let length = try_into(into, |bytes| {
            let (length, from) = self.try_recv_from(bytes)?;
            sender = Some(from);
            Ok(length)
        })?;
        Ok((length, sender.expect("a datagram was received")))
    }

    /// Receives a datagram that is there behind the contents of a buffer, and returns its length.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_recv_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.try_recv_buf_from(into).map(|(length, _)| length)
    }

    /// Copies the next datagram, and leaves it there.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn peek_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.take(into, Then::Keep).await
    }

    /// Copies the next datagram, leaves it there, and returns its length.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn peek(&self, into: &mut [u8]) -> io::Result<usize> {
        self.peek_from(into).await.map(|(length, _)| length)
    }

    /// Copies a datagram that is there, and leaves it there.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_peek_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.try_take(into, Then::Keep)
    }

    /// Copies a datagram that is there, leaves it there, and returns its length.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_peek(&self, into: &mut [u8]) -> io::Result<usize> {
        self.try_peek_from(into).map(|(length, _)| length)
    }

    /// The sender of the next datagram, which stays there.
    ///
    /// # Errors
    /// As [`recv_from`](Self::recv_from).
    pub async fn peek_sender(&self) -> io::Result<SocketAddr> {
        self.peek_from(&mut []).await.map(|(_, from)| from)
    }

    /// The sender of a datagram that is there, and stays there.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_peek_sender(&self) -> io::Result<SocketAddr> {
        self.try_peek_from(&mut []).map(|(_, from)| from)
    }

    /// Polls for a datagram.
    pub fn poll_recv_from(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<SocketAddr>> {
        self.poll(cx, into, Then::Drop)
    }

    /// Polls for a datagram.
    pub fn poll_recv(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll_recv_from(cx, into).map_ok(drop)
    }

    /// Polls for a datagram to peek at.
    pub fn poll_peek_from(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<SocketAddr>> {
        self.poll(cx, into, Then::Keep)
    }

    /// Polls for a datagram to peek at.
    pub fn poll_peek(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll_peek_from(cx, into).map_ok(drop)
    }

    /// Polls for room to send: there is always some.
    pub fn poll_send_to(
        &self,
        _: &mut Context<'_>,
        bytes: &[u8],
        to: SocketAddr,
    ) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send_to(bytes, to))
    }

    /// Polls for room to send: there is always some.
    pub fn poll_send(&self, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send(bytes))
    }

    /// Polls for room to send: there is always some.
    pub const fn poll_send_ready(&self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    /// Polls for something to receive.
    pub fn poll_recv_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll_read(cx, |network, socket| wait_unless(network.can_receive(socket)))
    }

    /// Waits until there is something to receive.
    ///
    /// # Errors
    /// None.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_recv_ready(cx)).await
    }

    /// Waits until there is room to send: there is always some.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn writable(&self) -> io::Result<()> {
        Ok(())
    }

    /// Waits until one of these is possible.
    ///
    /// # Errors
    /// None.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        if interest.is_writable() {
            let has_arrived = self.call(|network, socket| network.can_receive(socket));
            let is_readable = interest.is_readable() && has_arrived;
            let readable = if is_readable { Ready::READABLE } else { Ready::EMPTY };
            return Ok(Ready::WRITABLE | readable);
        }
        self.readable().await?;
        Ok(Ready::READABLE)
    }

    /// The error of the socket, if there is one.
    ///
    /// # Errors
    /// None.
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(self.call(Network::take_udp_error).err().map(io_error))
    }

    /// Polls for the sender of the next datagram, which stays there.
    pub fn poll_peek_sender(&self, cx: &mut Context<'_>) -> Poll<io::Result<SocketAddr>> {
        self.poll_peek_from(cx, &mut ReadBuf::new(&mut []))
    }
}

impl Drop for UdpSocket {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close_udp(self.binding)));
    }
}
