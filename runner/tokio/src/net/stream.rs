//! Simulated TCP streams, and the read and write halves into which they can be split.

use std::fmt;
use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
#[cfg(unix)]
use std::os::fd::AsRawFd;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use bytes::BufMut;
use sim_os::net::{self, Connection, NetworkStack, PeerAddress, PortBinding, StreamId};
#[cfg(unix)]
use socket2::{Domain, Socket, Type};
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf, Ready};

use super::driver::{IoDirection, wait_unless};
use super::resolve::{ToSocketAddrs, route};
use crate::error::io_error;
use crate::kernel::{ResourceHandle, with};

/// A TCP stream between two nodes.
#[derive(Debug)]
pub struct TcpStream {
    handle: ResourceHandle,
    id: StreamId,
}

impl TcpStream {
    /// Opens a TCP connection. If `to` resolves to several addresses, they are tried in order until one succeeds.
    ///
    /// # Errors
    /// Returns `ConnectionRefused` if nothing is listening at the address, or `TimedOut` after two minutes without an
    /// answer.
    pub async fn connect<A: ToSocketAddrs>(to: A) -> io::Result<Self> {
        let mut last =
            io::Error::new(io::ErrorKind::InvalidInput, "there is no address to connect to");
        for to in to.resolve()? {
            match Self::connect_from(0, to).await {
                Ok(stream) => return Ok(stream),
                Err(error) => last = error,
            }
        }
        Err(last)
    }

    pub(super) async fn connect_from(port: u16, to: SocketAddr) -> io::Result<Self> {
        Self::open(port, with(|kernel| route(&kernel.driver.network.borrow(), to))?).await
    }

    pub(super) async fn open(port: u16, to: PeerAddress) -> io::Result<Self> {
        let stream = with(|kernel| {
            let id = kernel.net(|network| network.connect(port, to));
            id.map(|id| Self { handle: ResourceHandle::new(kernel, 0), id }).map_err(io_error)
        })?;
        stream.writable().await?;
        stream.take_error()?.map_or(Ok(stream), Err)
    }

    /// Creates two streams on the current node that are connected to each other.
    #[cfg(unix)]
    pub(super) fn pair() -> io::Result<(Self, Self)> {
        /// The path of a temporary listener. It cannot collide with a program's socket, because real paths contain no
        /// NUL bytes.
        const PATH: &str = "pair\0";
        let connect = |network: &mut NetworkStack| -> sim_os::Result<[StreamId; 2]> {
            let listener = network.listen_at_path(PATH)?;
            let one = network.route_to_path(PATH).and_then(|peer| network.connect(0, peer));
            while network.deliver_local_packet() {}
            let other = network.accept(listener);
            network.close_listener(listener);
            Ok([one?, other?])
        };
        with(|kernel| {
            let ids = kernel.net(connect).map_err(io_error)?;
            Ok(ids.map(|id| Self { handle: ResourceHandle::new(kernel, 0), id }).into())
        })
    }

    /// Polls a listener for a connection.
    pub(super) fn accept(
        handle: ResourceHandle,
        listener: PortBinding,
        cx: &Context<'_>,
    ) -> Poll<io::Result<Self>> {
        let awaited = (net::SocketId::Listener(listener), IoDirection::Read);
        let id = handle.with(|kernel, _| kernel.poll_net(cx, awaited, |it| it.accept(listener)));
        id.map_ok(|id| Self { handle, id })
    }

    fn call<T>(&self, operation: impl FnOnce(&mut NetworkStack, StreamId) -> T) -> T {
        self.handle.with(|kernel, _| kernel.net(|network| operation(network, self.id)))
    }

    fn poll<T>(
        &self,
        cx: &Context<'_>,
        direction: IoDirection,
        operation: impl FnOnce(&mut NetworkStack, StreamId) -> sim_os::Result<T>,
    ) -> Poll<io::Result<T>> {
        let awaited = (net::SocketId::Stream(self.id), direction);
        self.handle.with(|kernel, _| kernel.poll_net(cx, awaited, |it| operation(it, self.id)))
    }

    fn is(&self, condition: fn(&Connection) -> bool) -> bool {
        self.call(|network, id| condition(network.connection(id)))
    }

    /// Returns the local address.
    ///
    /// # Errors
    /// Never fails.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.call(|network, id| network.local_address(id)))
    }

    /// Returns the peer's address.
    ///
    /// # Errors
    /// Never fails.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.call(|network, id| network.peer_address(id)))
    }

    /// Returns and clears the connection's pending error, if any.
    ///
    /// # Errors
    /// Never fails.
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(self.call(NetworkStack::take_error).map(io_error))
    }

    /// Waits until data, EOF or an error can be read.
    ///
    /// # Errors
    /// Never fails.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_read_ready(cx)).await
    }

    /// Waits until the stream is writable or has an error.
    ///
    /// # Errors
    /// Never fails.
    pub async fn writable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_write_ready(cx)).await
    }

    /// Waits for any of the requested readiness states.
    ///
    /// # Errors
    /// Never fails.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        poll_fn(|cx| {
            let mut ready = Ready::EMPTY;
            if interest.is_readable() && self.poll_read_ready(cx)?.is_ready() {
                let is_closed = self.is(Connection::is_read_closed);
                ready |= Ready::READABLE;
                ready |= if is_closed { Ready::READ_CLOSED } else { Ready::EMPTY };
            }
            if interest.is_writable() && self.poll_write_ready(cx)?.is_ready() {
                let is_closed = self.is(Connection::is_write_closed);
                ready |= Ready::WRITABLE;
                ready |= if is_closed { Ready::WRITE_CLOSED } else { Ready::EMPTY };
            }
            if ready.is_empty() { Poll::Pending } else { Poll::Ready(Ok(ready)) }
        })
        .await
    }

    /// Polls for read readiness.
    pub fn poll_read_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, IoDirection::Read, |network, id| {
            wait_unless(network.connection(id).can_read())
        })
    }

    /// Polls for write readiness.
    pub fn poll_write_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, IoDirection::Write, |network, id| {
            wait_unless(network.connection(id).can_write())
        })
    }

    /// Reads available data without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if no data is available.
    pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
        let mut into = ReadBuf::new(into);
        without_waiting(self.read(&mut Context::from_waker(Waker::noop()), &mut into))?;
        Ok(into.filled().len())
    }

    /// Reads available data into the first non-empty buffer, without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if no data is available.
    pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
        let first = into.iter_mut().find(|buffer| !buffer.is_empty());
        first.map_or(Ok(0), |buffer| self.try_read(buffer))
    }

    /// Appends available data to a buffer, without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if no data is available.
    pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        try_into(into, |bytes| self.try_read(bytes))
    }

    /// Writes data without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        without_waiting(self.write(&mut Context::from_waker(Waker::noop()), bytes))
    }

    /// Writes several buffers without waiting.
    ///
    /// # Errors
    /// Returns `WouldBlock` if the socket is not ready.
    pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
        self.try_write(&joined(buffers))
    }

    /// Reads data without removing it from the receive buffer.
    ///
    /// # Errors
    /// Fails if the connection is broken.
    pub async fn peek(&self, into: &mut [u8]) -> io::Result<usize> {
        let mut into = ReadBuf::new(into);
        poll_fn(|cx| self.poll_peek(cx, &mut into)).await
    }

    /// Polls for data without removing it from the receive buffer.
    pub fn poll_peek(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<usize>> {
        let before = into.filled().len();
        ready!(self.poll(cx, IoDirection::Read, |network, id| network.peek(
            id,
            into.remaining(),
            |bytes| into.put_slice(bytes)
        )))?;
        Poll::Ready(Ok(into.filled().len() - before))
    }

    fn read(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, IoDirection::Read, |network, id| {
            network.read(id, into.remaining(), |bytes| into.put_slice(bytes))
        })
    }

    fn write(&self, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll(cx, IoDirection::Write, |network, id| network.write(id, bytes))
    }

    fn end(&self) {
        self.call(NetworkStack::shut_down);
    }

    /// Always returns `true`, because Nagle's algorithm is not simulated.
    ///
    /// # Errors
    /// Never fails.
    pub const fn nodelay(&self) -> io::Result<bool> {
        Ok(true)
    }

    /// Has no effect: small writes are always sent immediately.
    ///
    /// # Errors
    /// Never fails.
    pub const fn set_nodelay(&self, _: bool) -> io::Result<()> {
        Ok(())
    }

    /// Returns the value of `SO_LINGER`. This is a zero duration if closing the stream discards unsent data, and `None`
    /// otherwise.
    ///
    /// # Errors
    /// Never fails.
    pub fn linger(&self) -> io::Result<Option<Duration>> {
        Ok(self.is(Connection::resets_on_close).then_some(Duration::ZERO))
    }

    /// Sets `SO_LINGER`. With a zero duration, closing the stream discards unsent data and resets the connection. Other
    /// durations have no effect, because closing never blocks.
    ///
    /// # Errors
    /// Never fails.
    pub fn set_linger(&self, time: Option<Duration>) -> io::Result<()> {
        self.call(|network, id| network.set_resets_on_close(id, time == Some(Duration::ZERO)));
        Ok(())
    }

    /// Calls [`set_linger`](Self::set_linger) with a zero duration.
    ///
    /// # Errors
    /// Never fails.
    pub fn set_zero_linger(&self) -> io::Result<()> {
        self.set_linger(Some(Duration::ZERO))
    }

    /// Returns the IP time-to-live, which is always 64.
    ///
    /// # Errors
    /// Never fails.
    pub const fn ttl(&self) -> io::Result<u32> {
        Ok(64)
    }

    /// Has no effect, because the IP time-to-live is not simulated.
    ///
    /// # Errors
    /// Never fails.
    pub const fn set_ttl(&self, _: u32) -> io::Result<()> {
        Ok(())
    }

    /// Returns an unconnected `std` socket that stands in for this stream. This supports libraries that convert a
    /// stream to its `std` type in order to set socket options. Pass the socket to [`from_std`](Self::from_std) to get
    /// the simulated stream back.
    ///
    /// # Errors
    /// Fails if the placeholder socket cannot be created.
    #[cfg(unix)]
    pub fn into_std(self) -> io::Result<std::net::TcpStream> {
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
        let stream = std::net::TcpStream::from(socket);
        with(|kernel| kernel.placeholder_streams.borrow_mut().insert(stream.as_raw_fd(), self));
        Ok(stream)
    }

    /// Recovers a stream that was passed to [`into_std`](Self::into_std).
    ///
    /// # Errors
    ///
    /// Returns `Unsupported` if the socket did not come from `into_std`, because such a socket would use the real
    /// network.
    #[cfg(unix)]
    pub fn from_std(stream: std::net::TcpStream) -> io::Result<Self> {
        let placeholder_streams =
            with(|kernel| kernel.placeholder_streams.borrow_mut().remove(&stream.as_raw_fd()));
        placeholder_streams.ok_or_else(|| {
            let text = "a std::net::TcpStream uses the real network: use tokio::net::TcpStream::connect instead";
            io::Error::new(io::ErrorKind::Unsupported, text)
        })
    }

    /// Splits the stream into borrowed read and write halves.
    pub const fn split(&mut self) -> (ReadHalf<'_>, WriteHalf<'_>) {
        (ReadHalf(self), WriteHalf(self))
    }

    /// Splits the stream into owned read and write halves. Dropping the write half sends EOF to the peer.
    #[must_use]
    pub fn into_split(self) -> (OwnedReadHalf, OwnedWriteHalf) {
        let stream = Arc::new(self);
        (OwnedReadHalf(Arc::clone(&stream)), OwnedWriteHalf(Some(stream)))
    }
}

/// Concatenates the buffers.
fn joined(buffers: &[io::IoSlice<'_>]) -> Vec<u8> {
    buffers.iter().flat_map(|buffer| buffer.iter().copied()).collect()
}

/// The maximum size of one read into a growable buffer.
const MAX_READ: usize = 64 << 10;

/// Calls `read` with a temporary buffer, and appends the bytes that were read to `into`.
pub(super) fn try_into<B: BufMut>(
    into: &mut B,
    read: impl FnOnce(&mut [u8]) -> io::Result<usize>,
) -> io::Result<usize> {
    let mut bytes = vec![0; into.remaining_mut().min(MAX_READ)];
    let length = read(&mut bytes)?;
    into.put_slice(&bytes[..length]);
    Ok(length)
}

/// Converts `Pending` to a `WouldBlock` error.
pub(super) fn without_waiting<T>(polled: Poll<io::Result<T>>) -> io::Result<T> {
    match polled {
        Poll::Ready(result) => result,
        Poll::Pending => Err(io::ErrorKind::WouldBlock.into()),
    }
}

impl Drop for TcpStream {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close(self.id)));
    }
}

/// The borrowed read half of a stream.
#[derive(Debug)]
pub struct ReadHalf<'a>(&'a TcpStream);

/// The borrowed write half of a stream.
#[derive(Debug)]
pub struct WriteHalf<'a>(&'a TcpStream);

/// The owned read half of a stream.
#[derive(Debug)]
pub struct OwnedReadHalf(Arc<TcpStream>);

/// The owned write half of a stream. Dropping it sends EOF to the peer.
#[derive(Debug)]
pub struct OwnedWriteHalf(Option<Arc<TcpStream>>);

/// The error returned when reuniting halves of different streams.
#[derive(Debug)]
pub struct ReuniteError(pub OwnedReadHalf, pub OwnedWriteHalf);

impl fmt::Display for ReuniteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("tried to reunite halves that are not from the same socket")
    }
}

impl std::error::Error for ReuniteError {}

impl OwnedReadHalf {
    /// Reunites the two halves into the original stream.
    ///
    /// # Errors
    /// Fails if the halves belong to different streams.
    pub fn reunite(self, other: OwnedWriteHalf) -> Result<TcpStream, ReuniteError> {
        let mut other = other;
        match other.0.take() {
            Some(writes) if Arc::ptr_eq(&self.0, &writes) => {
                drop(writes);
                Ok(Arc::try_unwrap(self.0).expect("only the two halves shared the stream"))
            }
            writes => {
                other.0 = writes;
                Err(ReuniteError(self, other))
            }
        }
    }
}

impl OwnedWriteHalf {
    /// Reunites the two halves into the original stream.
    ///
    /// # Errors
    /// Fails if the halves belong to different streams.
    pub fn reunite(self, other: OwnedReadHalf) -> Result<TcpStream, ReuniteError> {
        other.reunite(self)
    }

    /// Drops the write half without sending EOF.
    pub fn forget(mut self) {
        self.0 = None;
    }
}

impl Drop for OwnedWriteHalf {
    fn drop(&mut self) {
        if let Some(stream) = &self.0 {
            stream.handle.release(|kernel, _| kernel.net(|network| network.shut_down(stream.id)));
        }
    }
}

macro_rules! parts {
    ($($type:ty: $stream:expr),+) => {
        $(impl AsRef<TcpStream> for $type {
            fn as_ref(&self) -> &TcpStream {
                let stream: fn(&Self) -> &TcpStream = $stream;
                stream(self)
            }
        })+
    };
}
parts!(
    ReadHalf<'_>: |half| half.0,
    WriteHalf<'_>: |half| half.0,
    OwnedReadHalf: |half| &half.0,
    OwnedWriteHalf: |half| half.0.as_ref().expect("the write half still holds its stream"),
    TcpStream: |stream| stream
);

macro_rules! reads {
    ($($type:ty),+) => {
        $(impl AsyncRead for $type {
            fn poll_read(self: Pin<&mut Self>, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
                self.as_ref().get_ref().stream().read(cx, into)
            }
        })+
    };
}
macro_rules! writes {
    ($($type:ty),+) => {
        $(impl AsyncWrite for $type {
            fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
                self.as_ref().get_ref().stream().write(cx, bytes)
            }

            fn poll_write_vectored(
                self: Pin<&mut Self>,
                cx: &mut Context<'_>,
                buffers: &[io::IoSlice<'_>],
            ) -> Poll<io::Result<usize>> {
                self.as_ref().get_ref().stream().write(cx, &joined(buffers))
            }

            fn is_write_vectored(&self) -> bool {
                true
            }

            fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
                Poll::Ready(Ok(()))
            }

            fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
                self.as_ref().get_ref().stream().end();
                Poll::Ready(Ok(()))
            }
        })+
    };
}
macro_rules! halves {
    ($($type:ty),+) => {
        $(impl $type {
            /// Returns the local address.
            ///
            /// # Errors
            /// Never fails.
            pub fn local_addr(&self) -> io::Result<SocketAddr> {
                self.stream().local_addr()
            }

            /// Returns the peer's address.
            ///
            /// # Errors
            /// Never fails.
            pub fn peer_addr(&self) -> io::Result<SocketAddr> {
                self.stream().peer_addr()
            }
        })+
    };
}

macro_rules! reading_halves {
    ($($type:ty),+) => {
        $(impl $type {
            /// See [`TcpStream::ready`].
            ///
            /// # Errors
            /// Never fails.
            pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
                self.stream().ready(interest).await
            }

            /// See [`TcpStream::readable`].
            ///
            /// # Errors
            /// Never fails.
            pub async fn readable(&self) -> io::Result<()> {
                self.stream().readable().await
            }

            /// See [`TcpStream::try_read`].
            ///
            /// # Errors
            /// Returns `WouldBlock` if no data is available.
            pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
                self.stream().try_read(into)
            }

            /// See [`TcpStream::try_read_vectored`].
            ///
            /// # Errors
            /// Returns `WouldBlock` if no data is available.
            pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
                self.stream().try_read_vectored(into)
            }

            /// See [`TcpStream::try_read_buf`].
            ///
            /// # Errors
            /// Returns `WouldBlock` if no data is available.
            pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
                self.stream().try_read_buf(into)
            }

            /// See [`TcpStream::peek`].
            ///
            /// # Errors
            /// Fails if the connection is broken.
            pub async fn peek(&mut self, into: &mut [u8]) -> io::Result<usize> {
                self.stream().peek(into).await
            }

            /// See [`TcpStream::poll_peek`].
            pub fn poll_peek(
                &mut self,
                cx: &mut Context<'_>,
                into: &mut ReadBuf<'_>,
            ) -> Poll<io::Result<usize>> {
                self.stream().poll_peek(cx, into)
            }
        })+
    };
}
macro_rules! writing_halves {
    ($($type:ty),+) => {
        $(impl $type {
            /// See [`TcpStream::ready`].
            ///
            /// # Errors
            /// Never fails.
            pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
                self.stream().ready(interest).await
            }

            /// See [`TcpStream::writable`].
            ///
            /// # Errors
            /// Never fails.
            pub async fn writable(&self) -> io::Result<()> {
                self.stream().writable().await
            }

            /// See [`TcpStream::try_write`].
            ///
            /// # Errors
            /// Returns `WouldBlock` if the send buffer is full.
            pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
                self.stream().try_write(bytes)
            }

            /// See [`TcpStream::try_write_vectored`].
            ///
            /// # Errors
            /// Returns `WouldBlock` if the send buffer is full.
            pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
                self.stream().try_write_vectored(buffers)
            }
        })+
    };
}

/// Lets the macros in this file get the underlying [`TcpStream`] from a stream or from any of its halves.
trait AsStream: AsRef<TcpStream> {
    fn stream(&self) -> &TcpStream {
        self.as_ref()
    }
}
impl<T: AsRef<TcpStream>> AsStream for T {}

reads!(TcpStream, ReadHalf<'_>, OwnedReadHalf);
writes!(TcpStream, WriteHalf<'_>, OwnedWriteHalf);
halves!(ReadHalf<'_>, WriteHalf<'_>, OwnedReadHalf, OwnedWriteHalf);
reading_halves!(ReadHalf<'_>, OwnedReadHalf);
writing_halves!(WriteHalf<'_>, OwnedWriteHalf);
