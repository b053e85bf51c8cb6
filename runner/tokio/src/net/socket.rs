//! Sockets before there is a stream.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::sync::OnceLock;
use std::task::{Context, Poll, ready};

use sim_os::net::Binding;

use super::resolve::{ToSocketAddrs, check_local};
use super::stream::TcpStream;
use crate::error::io_error;
use crate::kernel::{Handle, with};

/// How many connections wait for `accept`, unless a program says otherwise: as in tokio.
const BACKLOG: u32 = 1_024;

/// A socket that accepts connections.
#[derive(Debug)]
pub struct TcpListener {
    handle: Handle,
    binding: Binding,
    at: SocketAddr,
}

impl TcpListener {
    /// Listens at this address of the node. Port 0 takes any.
    ///
    /// # Errors
    /// `AddrInUse`, or `AddrNotAvailable` if it is no address of this node.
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
            Ok(Self { handle: Handle::new(kernel, 0), binding, at })
        })
    }

    /// Refuses: a listener of the standard library has opened a port of the real machine.
    ///
    /// # Errors
    /// Always.
    pub fn from_std(listener: std::net::TcpListener) -> io::Result<Self> {
        drop(listener);
        let text = "a std::net::TcpListener uses the real network: use tokio::net::TcpListener::bind \
                    instead (for a tonic server, pass the listener to serve_with_incoming)";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
    }

    /// Refuses: a listener of the standard library would be on the real machine.
    ///
    /// # Errors
    /// Always.
    pub fn into_std(self) -> io::Result<std::net::TcpListener> {
        let text = "a std::net::TcpListener would use the real network";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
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

    /// Waits for a connection.
    ///
    /// # Errors
    /// None.
    pub async fn accept(&self) -> io::Result<(TcpStream, SocketAddr)> {
        poll_fn(|cx| self.poll_accept(cx)).await
    }

    /// Polls for a connection.
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(TcpStream, SocketAddr)>> {
        let stream = ready!(TcpStream::accept(self.handle, self.binding, cx))?;
        Poll::Ready(stream.peer_addr().map(|peer| (stream, peer)))
    }

    /// The address on which it listens.
    ///
    /// # Errors
    /// None.
    pub const fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at)
    }
}

impl Drop for TcpListener {
    fn drop(&mut self) {
        self.handle.release(|kernel, _| kernel.net(|network| network.close_listener(self.binding)));
    }
}

/// A TCP socket that neither listens nor is connected.
#[derive(Debug, Default)]
pub struct TcpSocket {
    at: OnceLock<SocketAddr>,
}

impl TcpSocket {
    /// A socket for IPv4.
    ///
    /// # Errors
    /// None.
    pub fn new_v4() -> io::Result<Self> {
        Ok(Self::default())
    }

    /// A socket for IPv6.
    ///
    /// # Errors
    /// None.
    pub fn new_v6() -> io::Result<Self> {
        Ok(Self::default())
    }

    /// A socket in place of a real one, which is closed. HTTP clients create that to set its options.
    #[must_use]
    pub fn from_std_stream(stream: std::net::TcpStream) -> Self {
        drop(stream);
        Self::default()
    }

    /// Chooses the local address.
    ///
    /// # Errors
    /// `AddrNotAvailable` if it is no address of this node, `InvalidInput` if it has one.
    pub fn bind(&self, at: SocketAddr) -> io::Result<()> {
        check_local(at)?;
        self.at.set(at).map_err(|_| io::ErrorKind::InvalidInput.into())
    }

    /// Opens a connection.
    ///
    /// # Errors
    /// As [`TcpStream::connect`].
    pub async fn connect(self, to: SocketAddr) -> io::Result<TcpStream> {
        TcpStream::connect_from(self.at.get().map_or(0, SocketAddr::port), to).await
    }

    /// Accepts connections, of which so many wait.
    ///
    /// # Errors
    /// `AddrInUse`.
    pub fn listen(self, backlog: u32) -> io::Result<TcpListener> {
        TcpListener::listen(self.local_addr()?, backlog)
    }

    /// The address that was chosen.
    ///
    /// # Errors
    /// None.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.at.get().copied().unwrap_or_else(|| SocketAddr::from(([0, 0, 0, 0], 0))))
    }

    /// The error of the socket: none.
    ///
    /// # Errors
    /// None.
    pub const fn take_error(&self) -> io::Result<Option<io::Error>> {
        Ok(None)
    }
}
