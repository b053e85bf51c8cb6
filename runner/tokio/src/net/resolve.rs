//! Names, addresses and nodes.

use std::future::Future;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};

use sim_core::NodeId;

use super::network::Network;
use super::ports::{LOOPBACK, shown};
use crate::kernel::with;

/// The address of a node: `10.0.0.1` for the first one, `10.0.0.2` for the second.
#[must_use]
pub const fn address(node: NodeId) -> IpAddr {
    let [_, high, middle, low] = (node.0 + 1).to_be_bytes();
    IpAddr::V4(Ipv4Addr::new(10, high, middle, low))
}

impl Network {
    /// The node and the port at an address. The node itself is [`LOOPBACK`] at `127.0.0.1`.
    pub(super) fn find(&self, to: SocketAddr) -> io::Result<(NodeId, u16)> {
        let node = match to.ip().to_canonical() {
            ip if ip.is_loopback() || ip.is_unspecified() => return Ok((LOOPBACK, to.port())),
            IpAddr::V4(ip) if ip.octets()[0] == 10 => {
                let [_, high, middle, low] = ip.octets();
                u32::from_be_bytes([0, high, middle, low]).checked_sub(1)
            }
            _ => None,
        };
        if let Some(node) = node.filter(|node| *node < self.nodes) {
            return Ok((NodeId(node), to.port()));
        }
        let last = address(NodeId(self.nodes - 1));
        let text = format!("{to} is not a simulated node: the nodes are 10.0.0.1 to {last}");
        Err(io::Error::new(io::ErrorKind::HostUnreachable, text))
    }

    /// Checks the address of a socket of this node.
    pub(super) fn check_local(&self, at: SocketAddr) -> io::Result<()> {
        match self.find(at) {
            Ok((node, _)) if node == self.me || node == LOOPBACK => Ok(()),
            _ => {
                let text =
                    format!("{at} is not local: this node's address is {}", address(self.me));
                Err(io::Error::new(io::ErrorKind::AddrNotAvailable, text))
            }
        }
    }

    pub(crate) fn resolve(&self, host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
        if let Ok(ip) = host.trim_matches(['[', ']']).parse() {
            return Ok(vec![SocketAddr::new(ip, port)]);
        }
        let named = self.hosts.iter().position(|name| name == host);
        let node = named.map(|place| NodeId(place as u32));
        match node.or_else(|| (host == "localhost").then_some(LOOPBACK)) {
            Some(node) => Ok(vec![SocketAddr::new(shown(node), port)]),
            None => {
                let hosts = self.hosts.join(", ");
                let text = format!("unknown host {host:?}: the nodes are {hosts}");
                Err(io::Error::new(io::ErrorKind::NotFound, text))
            }
        }
    }
}

/// Something that names socket addresses: an address, or a host and a port.
pub trait ToSocketAddrs {
    /// The addresses.
    ///
    /// # Errors
    /// If no node has this name.
    #[doc(hidden)]
    fn resolve(&self) -> io::Result<Vec<SocketAddr>>;

    /// The first address. A socket address needs no memory for it, and datagrams ask for each.
    ///
    /// # Errors
    /// If no node has this name.
    #[doc(hidden)]
    fn first(&self) -> io::Result<SocketAddr> {
        self.resolve()?.first().copied().ok_or_else(|| io::ErrorKind::InvalidInput.into())
    }
}

/// The addresses of a host and port.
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
        with(|kernel| kernel.network.borrow().resolve(self.0, self.1))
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
