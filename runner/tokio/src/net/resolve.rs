//! Resolves host names and addresses to nodes.

use std::future::Future;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};

use sim_core::NodeId;
use sim_os::net::{NetworkStack, PeerAddress, address};

use crate::kernel::with;

/// Finds the peer with this address.
#[inline]
pub(super) fn route(network: &NetworkStack, to: SocketAddr) -> io::Result<PeerAddress> {
    network.route(to).map_err(|_| no_route(network, to))
}

#[cold]
fn no_route(network: &NetworkStack, to: SocketAddr) -> io::Error {
    let last = address(NodeId(network.nodes() - 1));
    let text = format!("{to} is not a simulated node: the nodes are 10.0.0.1 to {last}");
    io::Error::new(io::ErrorKind::HostUnreachable, text)
}

/// Checks that an address belongs to the running node.
pub(super) fn check_local(at: SocketAddr) -> io::Result<()> {
    with(|kernel| {
        kernel.driver.network.borrow().check_local(at).map_err(|_| {
            let own = address(kernel.machine.me());
            let text = format!("{at} is not local: this node's address is {own}");
            io::Error::new(io::ErrorKind::AddrNotAvailable, text)
        })
    })
}

fn lookup(network: &NetworkStack, host: &str) -> io::Result<IpAddr> {
    network.lookup(host).ok_or_else(|| {
        let text = format!("unknown host {host:?}: the nodes are {}", network.hosts().join(", "));
        io::Error::new(io::ErrorKind::NotFound, text)
    })
}

/// A value that can be resolved to socket addresses, such as a host name and a port.
pub trait ToSocketAddrs {
    /// Resolves the value to all of its addresses.
    ///
    /// # Errors
    ///
    /// Returns an error if the host name does not belong to any simulated node.
    #[doc(hidden)]
    fn resolve(&self) -> io::Result<Vec<SocketAddr>>;

    /// Resolves the value and returns its first address. This method is called for every datagram, so types that are
    /// already addresses override it to avoid allocating a `Vec`.
    ///
    /// # Errors
    ///
    /// Returns an error if the host name does not belong to any simulated node.
    #[doc(hidden)]
    fn first(&self) -> io::Result<SocketAddr> {
        self.resolve()?.first().copied().ok_or_else(|| io::ErrorKind::InvalidInput.into())
    }
}

/// Resolves a host name and port to socket addresses.
pub fn lookup_host<T: ToSocketAddrs>(
    host: T,
) -> impl Future<Output = io::Result<impl Iterator<Item = SocketAddr>>> {
    std::future::ready(host.resolve().map(Vec::into_iter))
}

impl<T: ToSocketAddrs + ?Sized> ToSocketAddrs for &T {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        (**self).resolve()
    }
    fn first(&self) -> io::Result<SocketAddr> {
        (**self).first()
    }
}

impl ToSocketAddrs for str {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        let parts = self.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
        let Some((host, port)) = parts else {
            let text = format!("{self:?} has no port: use the form \"host:80\"");
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        };
        (host, port).resolve()
    }
}

impl ToSocketAddrs for String {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        self.as_str().resolve()
    }
}

impl ToSocketAddrs for (&str, u16) {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        let ip = with(|kernel| lookup(&kernel.driver.network.borrow(), self.0))?;
        Ok(vec![SocketAddr::new(ip, self.1)])
    }
}

impl ToSocketAddrs for (String, u16) {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        (self.0.as_str(), self.1).resolve()
    }
}

impl ToSocketAddrs for [SocketAddr] {
    fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        Ok(self.to_vec())
    }
}

macro_rules! addresses {
    ($($type:ty),+) => {
        $(impl ToSocketAddrs for $type {
            fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
                Ok(vec![SocketAddr::from(*self)])
            }
            fn first(&self) -> io::Result<SocketAddr> {
                Ok(SocketAddr::from(*self))
            }
        })+
    };
}
addresses!(SocketAddr, SocketAddrV4, SocketAddrV6, (IpAddr, u16), (Ipv4Addr, u16), (Ipv6Addr, u16));
