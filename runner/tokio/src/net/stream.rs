//! TCP streams and their halves.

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
use sim_os::net::{self, Binding, Connection, Network, Peer, Stream};
#[cfg(unix)]
use socket2::{Domain, Socket, Type};
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf, Ready};

use super::driver::{Direction, wait_unless};
use super::resolve::{ToSocketAddrs, route};
use crate::error::io_error;
use crate::kernel::{Handle, with};

/// A TCP stream between two nodes.
#[derive(Debug)]
pub struct TcpStream {
    handle: Handle,
    id: Stream,
}

impl TcpStream {
    /// Opens a connection to the first address that accepts one.
    ///
    /// # Errors
    /// `ConnectionRefused` if nothing listens there, `TimedOut` after two minutes without an answer.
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

    pub(super) async fn open(port: u16, to: Peer) -> io::Result<Self> {
        let stream = with(|kernel| {
            let id = kernel.net(|network| network.connect(port, to));
            id.map(|id| Self { handle: Handle::new(kernel, 0), id }).map_err(io_error)
        })?;
        stream.writable().await?;
        stream.take_error()?.map_or(Ok(stream), Err)
    }

    /// Two streams of this node that are connected to each other.
    #[cfg(unix)]
    pub(super) fn pair() -> io::Result<(Self, Self)> {
        /// No program can listen here, because a path has no zero bytes.
        const PATH: &str = "pair\0";
        let connect = |network: &mut Network| -> sim_os::Result<[Stream; 2]> {
            let listener = network.listen_at_path(PATH)?;
            let one = network.route_to_path(PATH).and_then(|peer| network.connect(0, peer));
            while network.deliver_local_packet() {}
            let other = network.accept(listener);
            network.close_listener(listener);
            Ok([one?, other?])
        };
        with(|kernel| {
            let ids = kernel.net(connect).map_err(io_error)?;
            Ok(ids.map(|id| Self { handle: Handle::new(kernel, 0), id }).into())
        })
    }

    /// Polls a listener for a connection.
    pub(super) fn accept(
        handle: Handle,
        listener: Binding,
        cx: &Context<'_>,
    ) -> Poll<io::Result<Self>> {
        let awaited = (net::Socket::Listener(listener), Direction::Read);
        let id = handle.with(|kernel, _| kernel.poll_net(cx, awaited, |it| it.accept(listener)));
        id.map_ok(|id| Self { handle, id })
    }

    fn call<T>(&self, operation: impl FnOnce(&mut Network, Stream) -> T) -> T {
        self.handle.with(|kernel, _| kernel.net(|network| operation(network, self.id)))
    }

    fn poll<T>(
        &self,
        cx: &Context<'_>,
        direction: Direction,
        operation: impl FnOnce(&mut Network, Stream) -> sim_os::Result<T>,
    ) -> Poll<io::Result<T>> {
        let awaited = (net::Socket::Stream(self.id), direction);
        self.handle.with(|kernel, _| kernel.poll_net(cx, awaited, |it| operation(it, self.id)))
    }

    fn is(&self, condition: fn(&Connection) -> bool) -> bool {
        self.call(|network, id| condition(network.connection(id)))
    }

    /// The address of this end.
    ///
    /// # Errors
    /// None.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.call(|network, id| network.local_address(id)))
    }

    /// The address of the other end.
    ///
    /// # Errors
    /// None.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.call(|network, id| network.peer_address(id)))
    }

    /// Takes the error that ended the connection, if one did and the program has not read it.
    ///
    /// # Errors
    /// None.
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(self.call(Network::take_error).map(io_error))
    }

    /// Waits until there is something to read, the end or an error.
    ///
    /// # Errors
    /// None.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_read_ready(cx)).await
    }

    /// Waits until there is room to write, or an error.
    ///
    /// # Errors
    /// None.
    pub async fn writable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_write_ready(cx)).await
    }

    /// Waits until one of these is possible.
    ///
    /// # Errors
    /// None.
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

    /// Polls for something to read.
    pub fn poll_read_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, Direction::Read, |network, id| wait_unless(network.connection(id).can_read()))
    }

    /// Polls for room to write.
    pub fn poll_write_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, Direction::Write, |network, id| {
            wait_unless(network.connection(id).can_write())
        })
    }

    /// Reads what is there.
    ///
    /// # Errors
    /// `WouldBlock` if there is nothing.
    pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
        let mut into = ReadBuf::new(into);
        at_once(self.read(&mut Context::from_waker(Waker::noop()), &mut into))?;
        Ok(into.filled().len())
    }

    /// Reads what is there into several buffers.
    ///
    /// # Errors
    /// `WouldBlock` if there is nothing.
    pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
        let first = into.iter_mut().find(|buffer| !buffer.is_empty());
        first.map_or(Ok(0), |buffer| self.try_read(buffer))
    }

    /// Reads what is there behind the contents of a buffer.
    ///
    /// # Errors
    /// `WouldBlock` if there is nothing.
    pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        try_into(into, |bytes| self.try_read(bytes))
    }

    /// Writes if there is room.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        at_once(self.write(&mut Context::from_waker(Waker::noop()), bytes))
    }

    /// Writes several buffers if there is room.
    ///
    /// # Errors
    /// `WouldBlock` if there is none.
    pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
        self.try_write(&joined(buffers))
    }

    /// Copies what could be read next, and leaves it there.
    ///
    /// # Errors
    /// That of the connection.
    pub async fn peek(&self, into: &mut [u8]) -> io::Result<usize> {
        let mut into = ReadBuf::new(into);
        poll_fn(|cx| self.poll_peek(cx, &mut into)).await
    }

    /// Polls for something to peek at.
    pub fn poll_peek(
        &self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<usize>> {
        let before = into.filled().len();
        ready!(self.poll(cx, Direction::Read, |network, id| network.peek(
            id,
            into.remaining(),
            |bytes| into.put_slice(bytes)
        )))?;
        Poll::Ready(Ok(into.filled().len() - before))
    }

    fn read(&self, cx: &mut Context<'_>, into: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.poll(cx, Direction::Read, |network, id| {
            network.read(id, into.remaining(), |bytes| into.put_slice(bytes))
        })
    }

    fn write(&self, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll(cx, Direction::Write, |network, id| network.write(id, bytes))
    }

    fn end(&self) {
        self.call(Network::shut_down);
    }

    /// Whether small writes are sent at once: always.
    ///
    /// # Errors
    /// None.
    pub const fn nodelay(&self) -> io::Result<bool> {
        Ok(true)
    }

    /// Small writes are sent at once, whatever this says.
    ///
    /// # Errors
    /// None.
    pub const fn set_nodelay(&self, _: bool) -> io::Result<()> {
        Ok(())
    }

    /// Zero, if closing the stream throws away the bytes that are not sent.
    ///
    /// # Errors
    /// None.
    pub fn linger(&self) -> io::Result<Option<Duration>> {
        Ok(self.is(Connection::resets_on_close).then_some(Duration::ZERO))
    }

    /// With zero, closing the stream throws away the bytes that are not sent, and resets the connection. No other time has
    /// an effect: closing never waits.
    ///
    /// # Errors
    /// None.
    pub fn set_linger(&self, time: Option<Duration>) -> io::Result<()> {
        self.call(|network, id| network.set_resets_on_close(id, time == Some(Duration::ZERO)));
        Ok(())
    }

    /// As [`set_linger`](Self::set_linger) with zero.
    ///
    /// # Errors
    /// None.
    pub fn set_zero_linger(&self) -> io::Result<()> {
        self.set_linger(Some(Duration::ZERO))
    }

    /// The number of routers that a packet may pass: 64.
    ///
    /// # Errors
    /// None.
    pub const fn ttl(&self) -> io::Result<u32> {
        Ok(64)
    }

    /// Has no effect: there are no routers.
    ///
    /// # Errors
    /// None.
    pub const fn set_ttl(&self, _: u32) -> io::Result<()> {
        Ok(())
    }

    /// A socket of the standard library in place of this stream, for libraries that set options through one. It is
    /// connected to nothing; [`from_std`](Self::from_std) gives the stream back.
    ///
    /// # Errors
    /// If the system has no socket left.
    #[cfg(unix)]
    pub fn into_std(self) -> io::Result<std::net::TcpStream> {
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
        let stream = std::net::TcpStream::from(socket);
        with(|kernel| kernel.lent.borrow_mut().insert(stream.as_raw_fd(), self));
        Ok(stream)
    }

    /// The stream that became this socket in [`into_std`](Self::into_std).
    ///
    /// # Errors
    /// `Unsupported` for any other: it is on the real network.
    #[cfg(unix)]
    pub fn from_std(stream: std::net::TcpStream) -> io::Result<Self> {
        let lent = with(|kernel| kernel.lent.borrow_mut().remove(&stream.as_raw_fd()));
        lent.ok_or_else(|| {
            let text = "a std::net::TcpStream uses the real network: use tokio::net::TcpStream::connect instead";
            io::Error::new(io::ErrorKind::Unsupported, text)
        })
    }

    /// Two halves that borrow the stream.
    pub const fn split(&mut self) -> (ReadHalf<'_>, WriteHalf<'_>) {
        (ReadHalf(self), WriteHalf(self))
    }

    /// Two halves that own the stream. The other end reads the end when the second is dropped.
    #[must_use]
    pub fn into_split(self) -> (OwnedReadHalf, OwnedWriteHalf) {
        let stream = Arc::new(self);
        (OwnedReadHalf(Arc::clone(&stream)), OwnedWriteHalf(Some(stream)))
    }
}

/// All bytes of several buffers.
fn joined(buffers: &[io::IoSlice<'_>]) -> Vec<u8> {
    buffers.iter().flat_map(|buffer| buffer.iter().copied()).collect()
}

/// Reads at most this much into a buffer without a bound.
const ROOM: usize = 64 << 10;

/// Reads behind the contents of a buffer.
pub(super) fn try_into<B: BufMut>(
    into: &mut B,
    read: impl FnOnce(&mut [u8]) -> io::Result<usize>,
) -> io::Result<usize> {
    let mut bytes = vec![0; into.remaining_mut().min(ROOM)];
    let length = read(&mut bytes)?;
    into.put_slice(&bytes[..length]);
    Ok(length)
}

/// The result of an attempt that does not wait.
pub(super) fn at_once<T>(polled: Poll<io::Result<T>>) -> io::Result<T> {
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

/// The half of a stream from which is read.
#[derive(Debug)]
pub struct ReadHalf<'a>(&'a TcpStream);

/// The half of a stream to which is written.
#[derive(Debug)]
pub struct WriteHalf<'a>(&'a TcpStream);

/// The half of a stream from which is read.
#[derive(Debug)]
pub struct OwnedReadHalf(Arc<TcpStream>);

/// The half of a stream to which is written. The other end reads the end when it is dropped.
#[derive(Debug)]
pub struct OwnedWriteHalf(Option<Arc<TcpStream>>);

/// Two halves of different streams.
#[derive(Debug)]
pub struct ReuniteError(pub OwnedReadHalf, pub OwnedWriteHalf);

impl fmt::Display for ReuniteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("tried to reunite halves that are not from the same socket")
    }
}

impl std::error::Error for ReuniteError {}

impl OwnedReadHalf {
    /// The stream of both halves.
    ///
    /// # Errors
    /// If they are of different streams.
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
    /// The stream of both halves.
    ///
    /// # Errors
    /// If they are of different streams.
    pub fn reunite(self, other: OwnedReadHalf) -> Result<TcpStream, ReuniteError> {
        other.reunite(self)
    }

    /// Drops it, and lets the other end wait for more.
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
            /// The address of this end.
            ///
            /// # Errors
            /// None.
            pub fn local_addr(&self) -> io::Result<SocketAddr> {
                self.stream().local_addr()
            }

            /// The address of the other end.
            ///
            /// # Errors
            /// None.
            pub fn peer_addr(&self) -> io::Result<SocketAddr> {
                self.stream().peer_addr()
            }
        })+
    };
}

macro_rules! reading_halves {
    ($($type:ty),+) => {
        $(impl $type {
            /// As [`TcpStream::ready`].
            ///
            /// # Errors
            /// None.
            pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
                self.stream().ready(interest).await
            }

            /// As [`TcpStream::readable`].
            ///
            /// # Errors
            /// None.
            pub async fn readable(&self) -> io::Result<()> {
                self.stream().readable().await
            }

            /// As [`TcpStream::try_read`].
            ///
            /// # Errors
            /// `WouldBlock` if there is nothing.
            pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
                self.stream().try_read(into)
            }

            /// As [`TcpStream::try_read_vectored`].
            ///
            /// # Errors
            /// `WouldBlock` if there is nothing.
            pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
                self.stream().try_read_vectored(into)
            }

            /// As [`TcpStream::try_read_buf`].
            ///
            /// # Errors
            /// `WouldBlock` if there is nothing.
            pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
                self.stream().try_read_buf(into)
            }

            /// As [`TcpStream::peek`].
            ///
            /// # Errors
            /// That of the connection.
            pub async fn peek(&mut self, into: &mut [u8]) -> io::Result<usize> {
                self.stream().peek(into).await
            }

            /// As [`TcpStream::poll_peek`].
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
            /// As [`TcpStream::ready`].
            ///
            /// # Errors
            /// None.
            pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
                self.stream().ready(interest).await
            }

            /// As [`TcpStream::writable`].
            ///
            /// # Errors
            /// None.
            pub async fn writable(&self) -> io::Result<()> {
                self.stream().writable().await
            }

            /// As [`TcpStream::try_write`].
            ///
            /// # Errors
            /// `WouldBlock` if there is no room.
            pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
                self.stream().try_write(bytes)
            }

            /// As [`TcpStream::try_write_vectored`].
            ///
            /// # Errors
            /// `WouldBlock` if there is no room.
            pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
                self.stream().try_write_vectored(buffers)
            }
        })+
    };
}

/// The stream of a half.
trait OfStream: AsRef<TcpStream> {
    fn stream(&self) -> &TcpStream {
        self.as_ref()
    }
}
impl<T: AsRef<TcpStream>> OfStream for T {}

reads!(TcpStream, ReadHalf<'_>, OwnedReadHalf);
writes!(TcpStream, WriteHalf<'_>, OwnedWriteHalf);
halves!(ReadHalf<'_>, WriteHalf<'_>, OwnedReadHalf, OwnedWriteHalf);
reading_halves!(ReadHalf<'_>, OwnedReadHalf);
writing_halves!(WriteHalf<'_>, OwnedWriteHalf);
