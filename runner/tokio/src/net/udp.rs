//! UDP sockets. Each datagram is one simulated message, so it can be lost, duplicated or reordered.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::task::{Context, Poll, Waker};

use bytes::BufMut;
use sim_os::net::{MAX_DATAGRAM, NetworkStack, PeerAddress, PortBinding, SocketId};
use sim_os::{Errno, Error};
use tokio::io::{Interest, ReadBuf, Ready};

use super::driver::{IoDirection, wait_unless};
use super::resolve::{ToSocketAddrs, check_local, route};
use super::stream::{try_into, without_waiting};
use crate::caller::{located, located_read};
use crate::error::io_error;
use crate::kernel::{ResourceHandle, with};

/// A UDP socket.
#[derive(Debug)]
pub struct UdpSocket {
    handle: ResourceHandle,
    binding: PortBinding,
    at: SocketAddr,
}

/// Whether a receive operation removes the datagram from the queue.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReceiveMode {
    Consume,
    Peek,
}

impl UdpSocket {
    /// Binds a socket to a local address. Port 0 selects a free port.
    ///
    /// # Errors
    /// Returns `AddrInUse` if the port is taken, or `AddrNotAvailable` if the address is not local.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn bind<A: ToSocketAddrs>(at: A) -> io::Result<Self> {
        let at = at.first()?;
        check_local(at)?;
        with(|kernel| {
            let binding = kernel.net(|network| network.open_udp(at)).map_err(io_error)?;
            let at = SocketAddr::new(at.ip(), binding.port());
            Ok(Self { handle: ResourceHandle::new(kernel, 0), binding, at })
        })
    }

    /// Unsupported, because a `std::net::UdpSocket` uses the real network.
    ///
    /// # Errors
    /// Always fails.
    pub fn from_std(socket: std::net::UdpSocket) -> io::Result<Self> {
        drop(socket);
        let text =
            "a std::net::UdpSocket uses the real network: use tokio::net::UdpSocket::bind instead";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
    }

    fn call<T>(&self, operation: impl FnOnce(&mut NetworkStack, PortBinding) -> T) -> T {
        self.handle.with(|kernel, _| kernel.net(|network| operation(network, self.binding)))
    }

    fn poll_read<T>(
        &self,
        cx: &Context<'_>,
        operation: impl FnOnce(&mut NetworkStack, PortBinding) -> sim_os::Result<T>,
    ) -> Poll<io::Result<T>> {
        // Unlike a TCP read, a UDP read sends no packet and sets no timer, so it does not need to go through
        // `Kernel::poll_net`.
        self.handle.with(|kernel, _| {
            match operation(&mut kernel.driver.network.borrow_mut(), self.binding) {
                Err(Error::Errno(Errno::Again)) => {
                    kernel.driver.register(
                        SocketId::Datagram(self.binding),
                        IoDirection::Read,
                        cx.waker(),
                    );
                    Poll::Pending
                }
                result => Poll::Ready(result.map_err(io_error)),
            }
        })
    }

    /// Sets the destination for [`send`](Self::send). The socket then only receives datagrams from that address.
    ///
    /// # Errors
    /// Fails if no node has this address.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn connect<A: ToSocketAddrs>(&self, to: A) -> io::Result<()> {
        let to = to.first()?;
        let peer = self.call(|network, _| route(network, to))?;
        self.call(|network, socket| network.connect_udp(socket, peer));
        Ok(())
    }

    /// Returns the local address.
    ///
    /// # Errors
    /// Never fails.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at)
    }

    /// Returns the address that the socket is connected to.
    ///
    /// # Errors
    /// Returns `NotConnected` if the socket has no peer.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        self.peer().map(PeerAddress::address)
    }

    fn peer(&self) -> io::Result<PeerAddress> {
        self.call(|network, socket| network.udp_peer(socket)).map_err(io_error)
    }

    /// Sends a datagram.
    ///
    /// # Errors
    /// Fails if no node has this address, or the datagram is longer than 65,507 bytes.
    #[track_caller]
    pub fn send_to<A: ToSocketAddrs>(
        &self,
        bytes: &[u8],
        to: A,
    ) -> impl Future<Output = io::Result<usize>> {
        located(async move { self.try_send_to(bytes, to.first()?) })
    }

    /// Sends a datagram to the connected peer.
    ///
    /// # Errors
    ///
    /// Returns `NotConnected` if the socket has no peer, and `ConnectionRefused` if an earlier datagram reached a
    /// closed port. Can also fail for the same reasons as [`send_to`](Self::send_to).
    #[track_caller]
    pub fn send(&self, bytes: &[u8]) -> impl Future<Output = io::Result<usize>> {
        located(async move { self.try_send(bytes) })
    }

    /// Sends a datagram to the connected peer without waiting.
    ///
    /// # Errors
    /// See [`send`](Self::send).
    pub fn try_send(&self, bytes: &[u8]) -> io::Result<usize> {
        let peer = self.peer()?;
        self.call(|network, socket| Self::deliver(network, socket, bytes, peer))
    }

    /// Sends a datagram to the given address without waiting.
    ///
    /// # Errors
    /// See [`send_to`](Self::send_to).
    pub fn try_send_to(&self, bytes: &[u8], to: SocketAddr) -> io::Result<usize> {
        self.call(|network, socket| Self::deliver(network, socket, bytes, route(network, to)?))
    }

    #[inline]
    fn deliver(
        network: &mut NetworkStack,
        socket: PortBinding,
        bytes: &[u8],
        to: PeerAddress,
    ) -> io::Result<usize> {
        let length = bytes.len();
        if length > MAX_DATAGRAM {
            let text =
                format!("a datagram is limited to {MAX_DATAGRAM} bytes, but this one has {length}");
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        network.send(socket, to, bytes).map_err(io_error)?;
        Ok(length)
    }

    /// Polls for a datagram, and returns its sender.
    #[inline]
    fn poll(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
        mode: ReceiveMode,
    ) -> Poll<io::Result<SocketAddr>> {
        let sender = self.poll_read(cx, |network, socket| {
            let (sender, bytes) = match mode {
                ReceiveMode::Consume => network.receive(socket)?,
                ReceiveMode::Peek => network.peek_datagram(socket)?,
            };
            into.put_slice(&bytes[..bytes.len().min(into.remaining())]);
            Ok(sender)
        });
        sender.map_ok(PeerAddress::address)
    }

    async fn take(&self, into: &mut [u8], mode: ReceiveMode) -> io::Result<(usize, SocketAddr)> {
        let mut into = ReadBuf::new(into);
        let from = poll_fn(|cx| self.poll(cx, &mut into, mode)).await?;
        Ok((into.filled().len(), from))
    }

    fn try_take(&self, into: &mut [u8], mode: ReceiveMode) -> io::Result<(usize, SocketAddr)> {
        let mut into = ReadBuf::new(into);
        let from =
            without_waiting(self.poll(&mut Context::from_waker(Waker::noop()), &mut into, mode))?;
        Ok((into.filled().len(), from))
    }

    /// Receives a datagram. Bytes that do not fit in the buffer are discarded.
    ///
    /// # Errors
    /// Returns `ConnectionRefused` if the socket is connected, and an earlier datagram reached a closed port.
    #[track_caller]
    pub fn recv_from(
        &self,
        into: &mut [u8],
    ) -> impl Future<Output = io::Result<(usize, SocketAddr)>> {
        located_read(async move { self.take(into, ReceiveMode::Consume).await })
    }

    /// Receives a datagram, and returns its length.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    #[track_caller]
    pub fn recv(&self, into: &mut [u8]) -> impl Future<Output = io::Result<usize>> {
        located_read(async move {
            self.take(into, ReceiveMode::Consume).await.map(|(length, _)| length)
        })
    }

    /// Receives a datagram, and appends it to a buffer.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    pub async fn recv_buf_from<B: BufMut>(&self, into: &mut B) -> io::Result<(usize, SocketAddr)> {
        self.readable().await?;
        self.try_recv_buf_from(into)
    }

    /// Receives a datagram, appends it to a buffer, and returns its length.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    pub async fn recv_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.recv_buf_from(into).await.map(|(length, _)| length)
    }

    /// Receives a datagram without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_recv_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.try_take(into, ReceiveMode::Consume)
    }

    /// Receives a datagram without waiting, and returns its length.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_recv(&self, into: &mut [u8]) -> io::Result<usize> {
        self.try_recv_from(into).map(|(length, _)| length)
    }

    /// Appends the next datagram to a buffer, without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_recv_buf_from<B: BufMut>(&self, into: &mut B) -> io::Result<(usize, SocketAddr)> {
        let mut sender = None;
        let length = try_into(into, |bytes| {
            let (length, from) = self.try_recv_from(bytes)?;
            sender = Some(from);
            Ok(length)
        })?;
        Ok((length, sender.expect("a datagram was received")))
    }

    /// Appends the next datagram to a buffer without waiting, and returns its length.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_recv_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.try_recv_buf_from(into).map(|(length, _)| length)
    }

    /// Reads the next datagram without removing it from the queue.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    pub async fn peek_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.take(into, ReceiveMode::Peek).await
    }

    /// Reads the next datagram without removing it from the queue, and returns its length.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    pub async fn peek(&self, into: &mut [u8]) -> io::Result<usize> {
        self.peek_from(into).await.map(|(length, _)| length)
    }

    /// Peeks at the next datagram without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_peek_from(&self, into: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.try_take(into, ReceiveMode::Peek)
    }

    /// Peeks at the next datagram without waiting, and returns its length.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_peek(&self, into: &mut [u8]) -> io::Result<usize> {
        self.try_peek_from(into).map(|(length, _)| length)
    }

    /// Returns the sender of the next datagram. The datagram stays in the queue.
    ///
    /// # Errors
    /// See [`recv_from`](Self::recv_from).
    pub async fn peek_sender(&self) -> io::Result<SocketAddr> {
        self.peek_from(&mut []).await.map(|(_, from)| from)
    }

    /// Returns the sender of the next datagram without waiting. The datagram stays in the queue.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_peek_sender(&self) -> io::Result<SocketAddr> {
        self.try_peek_from(&mut []).map(|(_, from)| from)
    }

    /// Polls for a datagram, and returns its sender.
    pub fn poll_recv_from(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<SocketAddr>> {
        self.poll(cx, into, ReceiveMode::Consume)
    }

    /// Polls for a datagram.
    pub fn poll_recv(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll_recv_from(cx, into).map_ok(drop)
    }

    /// Polls for a datagram without removing it from the queue, and returns its sender.
    pub fn poll_peek_from(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<SocketAddr>> {
        self.poll(cx, into, ReceiveMode::Peek)
    }

    /// Polls for a datagram without removing it from the queue.
    pub fn poll_peek(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll_peek_from(cx, into).map_ok(drop)
    }

    /// Sends a datagram. This never returns `Pending`.
    pub fn poll_send_to(
        &self,
        _: &mut Context<'_>,
        bytes: &[u8],
        to: SocketAddr,
    ) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send_to(bytes, to))
    }

    /// Sends a datagram to the connected peer. This never returns `Pending`.
    pub fn poll_send(&self, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Poll::Ready(self.try_send(bytes))
    }

    /// Polls for write readiness. A UDP socket is always writable.
    pub const fn poll_send_ready(&self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    /// Polls for read readiness.
    pub fn poll_recv_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll_read(cx, |network, socket| wait_unless(network.can_receive(socket)))
    }

    /// Waits until the socket is readable.
    ///
    /// # Errors
    /// Never fails.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_recv_ready(cx)).await
    }

    /// Returns immediately, because a UDP socket is always writable.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn writable(&self) -> io::Result<()> {
        Ok(())
    }

    /// Waits for any of the requested readiness states.
    ///
    /// # Errors
    /// Never fails.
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

    /// Returns and clears the socket's pending error, if any.
    ///
    /// # Errors
    /// Never fails.
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(self.call(NetworkStack::take_udp_error).err().map(io_error))
    }

    /// Polls for the sender of the next datagram. The datagram stays in the queue.
    pub fn poll_peek_sender(&self, cx: &mut Context<'_>) -> Poll<io::Result<SocketAddr>> {
        self.poll_peek_from(cx, &mut ReadBuf::new(&mut []))
    }
}

impl Drop for UdpSocket {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close_udp(self.binding)));
    }
}
