//! Unix stream sockets, which connect tasks on the same node.

use std::fmt;
use std::future::poll_fn;
use std::io;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::OnceLock;
use std::task::{Context, Poll};

use bytes::BufMut;
use sim_os::net::PortBinding;
use tokio::io::{AsyncRead, AsyncWrite, Interest, ReadBuf, Ready};
#[doc(no_inline)]
pub use tokio::net::unix::{Permissions, gid_t, mode_t, pid_t, uid_t};

use super::stream::TcpStream;
pub use super::stream::{OwnedReadHalf, OwnedWriteHalf, ReadHalf, ReuniteError, WriteHalf};
use crate::error::io_error;
use crate::kernel::{ResourceHandle, with};

/// The address of a Unix socket.
#[derive(Clone, Debug)]
pub struct SocketAddr(Option<PathBuf>);

impl SocketAddr {
    /// Returns whether the address has no path.
    #[must_use]
    pub const fn is_unnamed(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the path, if there is one.
    #[must_use]
    pub fn as_pathname(&self) -> Option<&Path> {
        self.0.as_deref()
    }

    /// Always returns `None`, because Linux's abstract namespace is not simulated.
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

/// The credentials of a Unix socket's peer. A node has a single process, which runs as root.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct UCred(());

impl UCred {
    /// Returns the user ID, which is always 0.
    #[must_use]
    pub const fn uid(&self) -> u32 {
        0
    }

    /// Returns the group ID, which is always 0.
    #[must_use]
    pub const fn gid(&self) -> u32 {
        0
    }

    /// Returns the process ID, which is always 1.
    #[must_use]
    pub const fn pid(&self) -> Option<i32> {
        Some(1)
    }
}

fn name(path: &Path) -> io::Result<&str> {
    path.to_str().ok_or_else(|| io::ErrorKind::InvalidInput.into())
}

/// A Unix stream socket that connects two tasks on the same node.
#[derive(Debug)]
pub struct UnixStream(TcpStream);

impl UnixStream {
    /// Opens a connection to the listener at a path.
    ///
    /// # Errors
    /// Returns `NotFound` if nothing is listening there.
    pub async fn connect<P: AsRef<Path>>(path: P) -> io::Result<Self> {
        let path = name(path.as_ref())?;
        let peer = with(|kernel| kernel.net(|network| network.route_to_path(path)));
        TcpStream::open(0, peer.map_err(io_error)?).await.map(Self)
    }

    /// Like [`connect`](Self::connect), but takes a socket address.
    pub async fn connect_addr(address: &SocketAddr) -> io::Result<Self> {
        Self::connect(address.path()?).await
    }

    /// Creates a connected pair of streams.
    pub fn pair() -> io::Result<(Self, Self)> {
        TcpStream::pair().map(|(one, other)| (Self(one), Self(other)))
    }

    /// See [`TcpStream::take_error`].
    pub fn take_error(&self) -> io::Result<Option<io::Error>> {
        self.0.take_error()
    }

    /// See [`TcpStream::poll_read_ready`].
    pub fn poll_read_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.poll_read_ready(cx)
    }

    /// See [`TcpStream::poll_write_ready`].
    pub fn poll_write_ready(&self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.poll_write_ready(cx)
    }

    /// See [`TcpStream::try_read_vectored`].
    pub fn try_read_vectored(&self, into: &mut [io::IoSliceMut<'_>]) -> io::Result<usize> {
        self.0.try_read_vectored(into)
    }

    /// See [`TcpStream::try_write_vectored`].
    pub fn try_write_vectored(&self, buffers: &[io::IoSlice<'_>]) -> io::Result<usize> {
        self.0.try_write_vectored(buffers)
    }

    /// Returns the local address, which is always unnamed.
    ///
    /// # Errors
    /// Never fails.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr(None))
    }

    /// Returns the peer's address, which is always unnamed.
    ///
    /// # Errors
    /// Never fails.
    pub const fn peer_addr(&self) -> io::Result<SocketAddr> {
        Ok(SocketAddr(None))
    }

    /// Returns the peer's credentials.
    ///
    /// # Errors
    /// Never fails.
    pub const fn peer_cred(&self) -> io::Result<UCred> {
        Ok(UCred(()))
    }

    /// Splits the stream into borrowed read and write halves.
    pub const fn split(&mut self) -> (ReadHalf<'_>, WriteHalf<'_>) {
        self.0.split()
    }

    /// Splits the stream into owned read and write halves.
    #[must_use]
    pub fn into_split(self) -> (OwnedReadHalf, OwnedWriteHalf) {
        self.0.into_split()
    }

    /// See [`TcpStream::ready`].
    ///
    /// # Errors
    /// Never fails.
    pub async fn ready(&self, interest: Interest) -> io::Result<Ready> {
        self.0.ready(interest).await
    }

    /// See [`TcpStream::readable`].
    ///
    /// # Errors
    /// Never fails.
    pub async fn readable(&self) -> io::Result<()> {
        self.0.readable().await
    }

    /// See [`TcpStream::writable`].
    ///
    /// # Errors
    /// Never fails.
    pub async fn writable(&self) -> io::Result<()> {
        self.0.writable().await
    }

    /// See [`TcpStream::try_read`].
    ///
    /// # Errors
    /// Returns `WouldBlock` if no data is available.
    pub fn try_read(&self, into: &mut [u8]) -> io::Result<usize> {
        self.0.try_read(into)
    }

    /// See [`TcpStream::try_read_buf`].
    ///
    /// # Errors
    /// Returns `WouldBlock` if no data is available.
    pub fn try_read_buf<B: BufMut>(&self, into: &mut B) -> io::Result<usize> {
        self.0.try_read_buf(into)
    }

    /// See [`TcpStream::try_write`].
    ///
    /// # Errors
    /// Returns `WouldBlock` if the send buffer is full.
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

/// A Unix socket that accepts connections. Unlike a real listener, it does not create a socket file, so the same path
/// can be bound again after a crash.
pub struct UnixListener {
    handle: ResourceHandle,
    binding: PortBinding,
    path: PathBuf,
}

impl UnixListener {
    /// Listens at a path.
    ///
    /// # Errors
    /// Returns `AddrInUse` if another socket is already listening at this address.
    pub fn bind<P: AsRef<Path>>(path: P) -> io::Result<Self> {
        let path = path.as_ref();
        with(|kernel| {
            let name = name(path)?;
            let binding = kernel.net(|network| network.listen_at_path(name)).map_err(io_error)?;
            Ok(Self { handle: ResourceHandle::new(kernel, 0), binding, path: path.into() })
        })
    }

    /// Like [`bind`](Self::bind), but takes a socket address.
    pub fn bind_addr(address: &SocketAddr) -> io::Result<Self> {
        Self::bind(address.path()?)
    }

    /// Always returns `Ok(None)`, because a simulated listener never has a pending error.
    pub const fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(None)
    }

    /// Waits for a connection.
    ///
    /// # Errors
    /// Never fails.
    pub async fn accept(&self) -> io::Result<(UnixStream, SocketAddr)> {
        poll_fn(|cx| self.poll_accept(cx)).await
    }

    /// Polls for a connection.
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(UnixStream, SocketAddr)>> {
        let accepted = TcpStream::accept(self.handle, self.binding, cx);
        accepted.map_ok(|stream| (UnixStream(stream), SocketAddr(None)))
    }

    /// Returns the address that the listener is bound to.
    ///
    /// # Errors
    /// Never fails.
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

/// A Unix socket that is not yet listening or connected.
#[derive(Debug)]
pub struct UnixSocket(OnceLock<PathBuf>);

impl UnixSocket {
    /// Creates a stream socket.
    pub const fn new_stream() -> io::Result<Self> {
        Ok(Self(OnceLock::new()))
    }

    /// Binds the socket to a path. Fails with `InvalidInput` if it is already bound.
    pub fn bind(&self, path: impl AsRef<Path>) -> io::Result<()> {
        self.0.set(path.as_ref().into()).map_err(|_| io::ErrorKind::InvalidInput.into())
    }

    /// Has no effect, because a node has only one user. As in tokio, it fails if the socket is already bound.
    #[cfg(target_os = "linux")]
    pub fn set_permissions(&self, _: Permissions) -> io::Result<()> {
        match self.0.get() {
            Some(_) => {
                Err(io::Error::other("the permissions must be set before the socket is bound"))
            }
            None => Ok(()),
        }
    }

    /// See [`UnixListener::bind`]. The backlog has no effect.
    pub fn listen(self, _backlog: u32) -> io::Result<UnixListener> {
        UnixListener::bind(self.0.get().ok_or(io::ErrorKind::InvalidInput)?)
    }

    /// See [`UnixStream::connect`].
    pub async fn connect(self, path: impl AsRef<Path>) -> io::Result<UnixStream> {
        UnixStream::connect(path).await
    }
}
