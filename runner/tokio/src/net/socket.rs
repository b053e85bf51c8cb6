//! TCP listeners and unconnected sockets.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::sync::OnceLock;
use std::task::{Context, Poll, ready};

use sim_os::net::PortBinding;

use super::resolve::{ToSocketAddrs, check_local};
use super::stream::TcpStream;
use crate::error::io_error;
use crate::kernel::{ResourceHandle, with};

/// The default listen backlog, as in tokio.
const BACKLOG: u32 = 1_024;

/// A socket that accepts connections.
#[derive(Debug)]
pub struct TcpListener {
    handle: ResourceHandle,
    binding: PortBinding,
    at: SocketAddr,
}

impl TcpListener {
    /// Listens on a local address. Port 0 selects a free port.
    ///
    /// # Errors
    /// Returns `AddrInUse` if the port is taken, or `AddrNotAvailable` if the address is not local.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn bind<A: ToSocketAddrs>(at: A) -> io::Result<Self> {
        Self::listen(at.first()?, BACKLOG)
    }

    fn listen(at: SocketAddr, backlog: u32) -> io::Result<Self> {
        check_local(at)?;
        with(|kernel| {
            let binding = kernel.net(|network| network.listen(at, backlog.max(1) as usize));
            let binding = binding.map_err(io_error)?;
            let at = SocketAddr::new(at.ip(), binding.port());
            Ok(Self { handle: ResourceHandle::new(kernel, 0), binding, at })
        })
    }

    /// Unsupported, because a `std::net::TcpListener` uses the real network.
    ///
    /// # Errors
    /// Always fails.
    pub fn from_std(listener: std::net::TcpListener) -> io::Result<Self> {
        drop(listener);
        let text = "a std::net::TcpListener uses the real network: use tokio::net::TcpListener::bind \
                    instead (for a tonic server, pass the listener to serve_with_incoming)";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
    }

    /// Unsupported, because a `std::net::TcpListener` would use the real network.
    ///
    /// # Errors
    /// Always fails.
    pub fn into_std(self) -> io::Result<std::net::TcpListener> {
        let text = "a std::net::TcpListener would use the real network";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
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

    /// Returns `None`, because a listener never has a pending error.
    ///
    /// # Errors
    /// Never fails.
    pub const fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(None)
    }

    /// Waits for a connection.
    ///
    /// # Errors
    /// Never fails.
    pub async fn accept(&self) -> io::Result<(TcpStream, SocketAddr)> {
        poll_fn(|cx| self.poll_accept(cx)).await
    }

    /// Polls for a connection.
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(TcpStream, SocketAddr)>> {
        let stream = ready!(TcpStream::accept(self.handle, self.binding, cx))?;
        Poll::Ready(stream.peer_addr().map(|peer| (stream, peer)))
    }

    /// Returns the address that the listener is bound to.
    ///
    /// # Errors
    /// Never fails.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at)
    }
}

impl Drop for TcpListener {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close_listener(self.binding)));
    }
}

/// A TCP socket that is not yet listening or connected.
#[derive(Debug, Default)]
pub struct TcpSocket {
    at: OnceLock<SocketAddr>,
}

impl TcpSocket {
    /// Creates an IPv4 socket.
    ///
    /// # Errors
    /// Never fails.
    pub fn new_v4() -> io::Result<Self> {
        Ok(Self::default())
    }

    /// Creates an IPv6 socket.
    ///
    /// # Errors
    /// Never fails.
    pub fn new_v6() -> io::Result<Self> {
        Ok(Self::default())
    }

    /// Closes the given real socket and returns a new simulated socket in its place. This supports HTTP clients, which
    /// create a real socket to set options on it and then convert it with this function.
    #[must_use]
    pub fn from_std_stream(stream: std::net::TcpStream) -> Self {
        drop(stream);
        Self::default()
    }

    /// Binds the socket to a local address.
    ///
    /// # Errors
    /// Returns `AddrNotAvailable` if the address is not local, or `InvalidInput` if the socket is already bound.
    pub fn bind(&self, at: SocketAddr) -> io::Result<()> {
        check_local(at)?;
        self.at.set(at).map_err(|_| io::ErrorKind::InvalidInput.into())
    }

    /// Opens a connection.
    ///
    /// # Errors
    /// See [`TcpStream::connect`].
    pub async fn connect(self, to: SocketAddr) -> io::Result<TcpStream> {
        TcpStream::connect_from(self.at.get().map_or(0, SocketAddr::port), to).await
    }

    /// Starts listening, with room for `backlog` pending connections.
    ///
    /// # Errors
    /// Returns `AddrInUse` if another socket is already listening at this address.
    pub fn listen(self, backlog: u32) -> io::Result<TcpListener> {
        TcpListener::listen(self.local_addr()?, backlog)
    }

    /// Returns the address that the socket is bound to.
    ///
    /// # Errors
    /// Never fails.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at.get().copied().unwrap_or_else(|| SocketAddr::from(([0, 0, 0, 0], 0))))
    }

    /// Always returns `None`, because an unconnected socket has no pending error.
    ///
    /// # Errors
    /// Never fails.
    pub const fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(None)
    }
}
