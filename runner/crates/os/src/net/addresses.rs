//! The addresses and names of nodes.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use sim_core::NodeId;

use super::{LocalRoutes, NAME_SERVER_ADDRESS, NetworkStack, name_server};
use crate::{Errno, Result};

/// A reserved node ID for traffic to `127.0.0.1`.
pub(super) const LOOPBACK: NodeId = NodeId(u32::MAX);

/// A reserved node ID for traffic between Unix sockets.
pub(super) const PATHS: NodeId = NodeId(u32::MAX - 1);

/// A reserved node ID for traffic to the [name server](NetworkStack::with_name_server).
pub(super) const NAME_SERVER: NodeId = NodeId(u32::MAX - 2);

/// Returns a node's IP address. The first node is `10.0.0.1`, the second is `10.0.0.2`, and so on.
#[must_use]
pub const fn address(node: NodeId) -> IpAddr {
    let [_, high, middle, low] = (node.0 + 1).to_be_bytes();
    IpAddr::V4(Ipv4Addr::new(10, high, middle, low))
}

/// A socket that packets can be sent to, on this node or another.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PeerAddress {
    pub(super) node: NodeId,
    pub(super) port: u16,
}

impl PeerAddress {
    /// Returns the peer's address as a program sees it, unless the nodes have [chosen addresses](NetworkStack::address_of).
    #[must_use]
    pub const fn address(self) -> SocketAddr {
        let ip = match self.node {
            LOOPBACK => IpAddr::V4(Ipv4Addr::LOCALHOST),
            NAME_SERVER => IpAddr::V4(*NAME_SERVER_ADDRESS.ip()),
            node => address(node),
        };
        SocketAddr::new(ip, self.port)
    }
}

impl NetworkStack {
    /// Gives the nodes these addresses, in order. An empty list keeps the usual ones.
    #[must_use]
    pub fn with_addresses(self, addresses: Vec<Ipv4Addr>) -> Self {
        Self { addresses, ..self }
    }

    /// Makes `::1` and the addresses in 127.0.0.0/8 distinct, which are otherwise all `127.0.0.1`. Sockets must then find
    /// their peers with [`route_from`](Self::route_from).
    #[must_use]
    pub fn with_ordinary_loopback(self) -> Self {
        Self { local_routes: Some(LocalRoutes::default()), ..self }
    }

    /// Answers queries for these names at [`NAME_SERVER_ADDRESS`].
    #[must_use]
    pub fn with_name_server(self, names: Vec<(String, Ipv4Addr)>) -> Self {
        Self { names: Some(names), ..self }
    }

    /// Replaces the [addresses](Self::with_addresses) and the [records of the name server](Self::with_name_server). Each
    /// known address must keep its index, because that identifies a peer. There can be more addresses than nodes.
    pub fn update_peers(&mut self, addresses: Vec<Ipv4Addr>, names: Vec<(String, Ipv4Addr)>) {
        (self.addresses, self.names) = (addresses, Some(names));
    }

    /// If a datagram asks the name server for an address, returns the name and whether it has one.
    #[must_use]
    pub fn name_lookup(&self, to: PeerAddress, datagram: &[u8]) -> Option<(String, bool)> {
        name_server::lookup(datagram, self.names.as_ref().filter(|_| to.node == NAME_SERVER)?)
    }

    /// Returns a peer's address as a program sees it.
    #[must_use]
    pub fn address_of(&self, peer: PeerAddress) -> SocketAddr {
        if let Some([_, remote]) = self.ends_of_local_route(peer.node) {
            return SocketAddr::new(remote, peer.port);
        }
        self.addresses
            .get(peer.node.index())
            .map_or_else(|| peer.address(), |ip| (*ip, peer.port).into())
    }

    #[inline]
    pub(super) fn ends_of_local_route(&self, peer: NodeId) -> Option<[IpAddr; 2]> {
        self.local_routes.as_ref()?.ends(peer)
    }

    /// The number of nodes.
    #[must_use]
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the host names of all nodes, indexed by node ID.
    #[must_use]
    pub fn hosts(&self) -> &[String] {
        &self.hosts
    }

    /// Resolves a host name or a literal IP address.
    #[must_use]
    pub fn lookup(&self, host: &str) -> Option<IpAddr> {
        if let Ok(ip) = host.trim_matches(['[', ']']).parse() {
            return Some(ip);
        }
        match self.hosts.iter().position(|name| name == host) {
            Some(index) => Some(address(NodeId(index as u32))),
            None => (host == "localhost").then_some(Ipv4Addr::LOCALHOST.into()),
        }
    }

    /// Resolves a socket address to a peer. Fails with [`Errno::HostUnreach`] if no node has that address.
    #[inline]
    pub fn route(&self, to: SocketAddr) -> Result<PeerAddress> {
        let node = match to.ip().to_canonical() {
            _ if self.names.is_some() && to == NAME_SERVER_ADDRESS.into() => Some(NAME_SERVER),
            ip if ip.is_loopback() || ip.is_unspecified() => Some(LOOPBACK),
            ip if !self.addresses.is_empty() => {
                self.addresses.iter().position(|it| *it == ip).map(|index| NodeId(index as u32))
            }
            IpAddr::V4(ip) if ip.octets()[0] == 10 => {
                let [_, high, middle, low] = ip.octets();
                let index = u32::from_be_bytes([0, high, middle, low]).checked_sub(1);
                index.filter(|index| *index < self.nodes).map(NodeId)
            }
            _ => None,
        };
        Ok(PeerAddress { node: node.ok_or(Errno::HostUnreach)?, port: to.port() })
    }

    /// Like [`route`](Self::route), for a socket that is bound to `from`. Unless that is a wildcard, the two addresses must
    /// have the same version.
    pub fn route_from(&mut self, from: IpAddr, to: SocketAddr) -> Result<PeerAddress> {
        let (peer, me) = (self.route(to)?, self.interface.me);
        let own = self.address_of(PeerAddress { node: me, ..peer }).ip();
        let routes = self.local_routes.as_mut().filter(|_| [LOOPBACK, me].contains(&peer.node));
        let Some(routes) = routes else { return Ok(peer) };
        // These defaults are those of `ip_route_output_key_hash_rcu` and `tcp_v6_connect` in Linux.
        let local = match to.ip() {
            _ if !from.is_unspecified() => from,
            _ if peer.node == me => own,
            IpAddr::V4(_) => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(_) => Ipv6Addr::LOCALHOST.into(),
        };
        let remote = if to.ip().is_unspecified() { local } else { to.ip() };
        let node = match local {
            _ if local != remote => routes.peer(local, remote)?,
            IpAddr::V4(Ipv4Addr::LOCALHOST) => LOOPBACK,
            _ if local == own => me,
            _ => routes.peer(local, remote)?,
        };
        Ok(PeerAddress { node, ..peer })
    }

    /// Returns the source address that this node uses for packets to the given peer.
    #[must_use]
    pub fn source_address(&self, to: PeerAddress, port: u16) -> SocketAddr {
        if let Some([local, _]) = self.ends_of_local_route(to.node) {
            return SocketAddr::new(local, port);
        }
        let node =
            if [LOOPBACK, NAME_SERVER].contains(&to.node) { LOOPBACK } else { self.interface.me };
        self.address_of(PeerAddress { node, port })
    }

    /// Looks up the Unix socket that is listening at `path`.
    pub fn route_to_path(&self, path: &str) -> Result<PeerAddress> {
        Ok(PeerAddress { node: PATHS, port: *self.paths.get(path).ok_or(Errno::NoEnt)? })
    }

    /// Checks that an address belongs to this node.
    pub fn check_local(&self, at: SocketAddr) -> Result<()> {
        match self.route(at) {
            Ok(PeerAddress { node, .. }) if node == self.interface.me || node == LOOPBACK => Ok(()),
            _ => Err(Errno::AddrNotAvail.into()),
        }
    }
}
