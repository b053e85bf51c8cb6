//! Unix sockets: streams between the tasks of a node, under a path.

use std::fmt;
use std::future::poll_fn;
use std::io;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::OnceLock;
use std::task::{Context, Poll};

use bytes::BufMut;
use sim_os::net::Binding;
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf, Ready};
#[doc(no_inline)]
pub use tokio::net::unix::{gid_t, pid_t, uid_t};

use super::stream::TcpStream;
pub use super::stream::{OwnedReadHalf, OwnedWriteHalf, ReadHalf, ReuniteError, WriteHalf};
use crate::error::io_error;
use crate::kernel::{Handle, with};

/// The path of a Unix socket, if it has one.
#[derive(Clone, Debug)]
pub struct SocketAddr(Option<PathBuf>);

impl SocketAddr {
    /// Whether it has no path.
    #[must_use]
    pub const fn is_unnamed(&self) -> bool {
        self.0.is_none()
    }

    /// Its path.
    #[must_use]
    pub fn as_pathname(&self) -> Option<&Path> {
        self.0.as_deref()
    }

    /// Its name in Linux's abstract namespace, which a simulated socket never has.
    #[must_use]
    pub const fn as_abstract_name(&self) -> Option<&[u8]> {
        None
    }

    fn path(&self) -> io::Result<&Path> {
        let text = "a simulated Unix socket needs a path";
        self.as_pathname().ok_or_else(|| io::Error::new(io::ErrorKind::Unsupported, text))
    }
}

impl From<std::os::unix::net::SocketAddr> for SocketAddr {
    fn from(address: std::os::unix::net::SocketAddr) -> Self {
        Self(address.as_pathname().map(Path::to_owned))
    }
}

/// The process at the other end of a Unix socket: the one program of the node, as its first user.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct UCred(());

impl UCred {
    /// The user: 0.
    #[must_use]
    pub const fn uid(&self) -> u32 {
        0
    }

    /// The group: 0.
    #[must_use]
    pub const fn gid(&self) -> u32 {
        0
    }

    /// The process: 1.
    #[must_use]
    pub const fn pid(&self) -> Option<i32> {
        Some(1)
    }
}

fn name(path: &Path) -> io::Result<&str> {
    path.to_str().ok_or_else(|| io::ErrorKind::InvalidInput.into())
}

/// A stream between two tasks of a node.
#[derive(Debug)]
pub struct UnixStream(TcpStream);

impl UnixStream {
    /// Opens a connection to the listener at a path.
    ///
    /// # Errors
    /// `NotFound` if there is none.
    pub async fn connect<P: AsRef<Path>>(path: P) -> io::Result<Self> {
        let path = name(path.as_ref())?;
        let peer = with(|kernel| kernel.net(|network| network.route_to_path(path)));
        TcpStream::open(0, peer.map_err(io_error)?).await.map(Self)
    }

    /// As [`connect`](Self::connect), with the path of an address.
    pub async fn connect_addr(address: &SocketAddr) -> io::Result<Self> {
        Self::connect(address.path()?).await
    }

    /// Two streams that are connected to each other.
    pub fn pair() -> io::Result<(Self, Self)> {
        TcpStream::pair().map(|(one, other)| (Self(one), Self(other)))
    }

    /// As [`TcpStream::take_error`].
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        self.0.take_error()
    }

    /// As [`TcpStream::poll_read_ready`].
    pub fn poll_read_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.poll_read_ready(cx)
    }

    /// As [`TcpStream::poll_write_ready`].
    pub fn poll_write_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.poll_write_ready(cx)
    }

    /// As [`TcpStream::try_read_vectored`].
    pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
        self.0.try_read_vectored(into)
    }

    /// As [`TcpStream::try_write_vectored`].
    pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
        self.0.try_write_vectored(buffers)
    }

    /// The address of this end: it has no path.
    ///
    /// # Errors
    /// None.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr(None))
    }

    /// The address of the other end: it has no path.
    ///
    /// # Errors
    /// None.
    pub const fn peer_addr(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr(None))
    }

    /// The process at the other end.
    ///
    /// # Errors
    /// None.
    pub const fn peer_cred(&self) -> io::Result<UCred> {
        Ok(UCred(()))
    }

    /// Two halves that borrow the stream.
    pub const fn split(&mut self) -> (ReadHalf<'_>, WriteHalf<'_>) {
        self.0.split()
    }

    /// Two halves that own the stream.
    #[must_use]
    pub fn into_split(self) -> (OwnedReadHalf, OwnedWriteHalf) {
        self.0.into_split()
    }

    /// As [`TcpStream::ready`].
    ///
    /// # Errors
    /// None.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        self.0.ready(interest).await
    }

    /// As [`TcpStream::readable`].
    ///
    /// # Errors
    /// None.
    pub async fn readable(&self) -> io::Result<()> {
        self.0.readable().await
    }

    /// As [`TcpStream::writable`].
    ///
    /// # Errors
    /// None.
    pub async fn writable(&self) -> io::Result<()> {
        self.0.writable().await
    }

    /// As [`TcpStream::try_read`].
    ///
    /// # Errors
    /// `WouldBlock` if there is nothing.
    pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
        self.0.try_read(into)
    }

    /// As [`TcpStream::try_read_buf`].
    ///
    /// # Errors
    /// `WouldBlock` if there is nothing.
    pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.0.try_read_buf(into)
    }

    /// As [`TcpStream::try_write`].
    ///
    /// # Errors
    /// `WouldBlock` if there is no room.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        self.0.try_write(bytes)
    }
}

impl AsRef<Self> for UnixStream {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl AsyncRead for UnixStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, into)
    }
}

impl AsyncWrite for UnixStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}

/// A socket that accepts connections at a path. No file appears there, and it is free again after a crash.
pub struct UnixListener {
    handle: Handle,
    binding: Binding,
    path: PathBuf,
}

impl UnixListener {
    /// Listens at a path.
    ///
    /// # Errors
    /// `AddrInUse`.
    pub fn bind<P: AsRef<Path>>(path: P) -> io::Result<Self> {
        let path = path.as_ref();
        with(|kernel| {
            let name = name(path)?;
            let binding = kernel.net(|network| network.listen_at_path(name)).map_err(io_error)?;
            Ok(Self { handle: Handle::new(kernel, 0), binding, path: path.into() })
        })
    }

    /// As [`bind`](Self::bind), with the path of an address.
    pub fn bind_addr(address: &SocketAddr) -> io::Result<Self> {
        Self::bind(address.path()?)
    }

    /// The error of the socket. A listener never has one.
    pub const fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(None)
    }

    /// Waits for a connection.
    ///
    /// # Errors
    /// None.
    pub async fn accept(&self) -> io::Result<(UnixStream, SocketAddr)> {
        poll_fn(|cx| self.poll_accept(cx)).await
    }

    /// Polls for a connection.
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(UnixStream, SocketAddr)>> {
        let accepted = TcpStream::accept(self.handle, self.binding, cx);
        accepted.map_ok(|stream| (UnixStream(stream), SocketAddr(None)))
    }

    /// The path at which it listens.
    ///
    /// # Errors
    /// None.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr(Some(self.path.clone())))
    }
}

impl fmt::Debug for UnixListener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("UnixListener").field(&self.path).finish()
    }
}

impl Drop for UnixListener {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close_listener(self.binding)));
    }
}

/// A Unix socket that neither listens nor is connected.
#[derive(Debug)]
pub struct UnixSocket(OnceLock<PathBuf>);

impl UnixSocket {
    /// A socket for a stream.
    pub const fn new_stream() -> io::Result<Self> {
        Ok(Self(OnceLock::new()))
    }

    /// Chooses the path to listen at. Fails with `InvalidInput` if it has one.
    pub fn bind(&self, path: impl AsRef<Path>) -> io::Result<()> {
        self.0.set(path.as_ref().into()).map_err(|_| io::ErrorKind::InvalidInput.into())
    }

    /// As [`UnixListener::bind`]. The backlog has no effect.
    pub fn listen(self, _backlog: u32) -> io::Result<UnixListener> {
        UnixListener::bind(self.0.get().ok_or(io::ErrorKind::InvalidInput)?)
    }

    /// As [`UnixStream::connect`].
    pub async fn connect(self, path: impl AsRef<Path>) -> io::Result<UnixStream> {
        UnixStream::connect(path).await
    }
}
