//! Tracks which local ports and addresses a node's sockets are bound to.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use sim_core::NodeId;

use super::NetworkStack;
use super::addresses::{LOOPBACK, NAME_SERVER, PATHS};

/// The local addresses on which a socket receives packets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum AddressScope {
    /// Those of both versions of IP.
    All,
    AllIpv4,
    /// Only this address in 127.0.0.0/8.
    Loopback(Ipv4Addr),
    /// Only `::1`.
    Ipv6Loopback,
    /// Only the node's external address.
    Network,
    /// The separate namespace of Unix sockets.
    Paths,
}

impl AddressScope {
    /// Whether this scope has every address of the other one.
    #[inline]
    fn includes(self, other: Self) -> bool {
        match self {
            Self::All => other != Self::Paths,
            Self::AllIpv4 => matches!(other, Self::AllIpv4 | Self::Loopback(_) | Self::Network),
            _ => self == other,
        }
    }
}

/// A bound port, together with the local addresses that it is bound on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct PortBinding {
    port: u16,
    scope: AddressScope,
    /// Distinguishes the sockets that share a port. One that was bound later has a higher number.
    pub(super) member: u32,
}

impl PortBinding {
    /// Returns the port number.
    #[must_use]
    pub const fn port(self) -> u16 {
        self.port
    }

    /// Creates the binding for a Unix socket. `number` is the internal port that was assigned to the socket's path.
    pub(super) const fn of_path(number: u16) -> Self {
        Self { port: number, scope: AddressScope::Paths, member: 0 }
    }

    /// Whether the socket is bound to one address. It then takes precedence over one that is bound to all.
    pub(super) const fn is_specific(self) -> bool {
        !matches!(self.scope, AddressScope::All | AddressScope::AllIpv4)
    }

    /// Returns whether two bindings conflict.
    fn excludes(self, other: Self) -> bool {
        self.port == other.port
            && (self.scope.includes(other.scope) || other.scope.includes(self.scope))
    }
}

impl NetworkStack {
    /// Returns the binding of the first socket at a local address.
    pub(super) fn binding_of(&self, address: SocketAddr) -> PortBinding {
        let is_ordinary = self.local_routes.is_some();
        let scope = match address.ip().to_canonical() {
            IpAddr::V4(ip) if ip.is_unspecified() && is_ordinary => AddressScope::AllIpv4,
            ip if ip.is_unspecified() => AddressScope::All,
            ip if !ip.is_loopback() => AddressScope::Network,
            _ if !is_ordinary => AddressScope::Loopback(Ipv4Addr::LOCALHOST),
            IpAddr::V4(ip) => AddressScope::Loopback(ip),
            IpAddr::V6(_) => AddressScope::Ipv6Loopback,
        };
        PortBinding { port: address.port(), scope, member: 0 }
    }

    /// Returns the local address to which `from` has sent a packet for `port`.
    #[inline]
    pub(super) fn destination(&self, from: NodeId, port: u16) -> PortBinding {
        let scope = match (from, self.ends_of_local_route(from)) {
            (_, Some([local, _])) => return self.binding_of(SocketAddr::new(local, port)),
            (PATHS, _) => AddressScope::Paths,
            (LOOPBACK | NAME_SERVER, _) => AddressScope::Loopback(Ipv4Addr::LOCALHOST),
            _ => AddressScope::Network,
        };
        PortBinding { port, scope, member: 0 }
    }
}

/// The bound sockets of one transport protocol, such as TCP. The table is searched for every packet, and a node has few
/// sockets, so it is stored as a sorted vector for fast lookups.
pub(super) struct PortTable<T>(Vec<(PortBinding, T)>);

impl<T> Default for PortTable<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> PortTable<T> {
    pub(super) fn open(&mut self, binding: PortBinding, socket: T) {
        let index = self.search(binding).expect_err("the port is free");
        self.0.insert(index, (binding, socket));
    }

    pub(super) fn close(&mut self, binding: PortBinding) -> Option<T> {
        self.search(binding).ok().map(|index| self.0.remove(index).1)
    }

    pub(super) fn get(&self, binding: PortBinding) -> &T {
        &self.0[self.search(binding).expect("the port's socket is still open")].1
    }

    #[inline]
    pub(super) fn get_mut(&mut self, binding: PortBinding) -> &mut T {
        let index = self.search(binding).expect("the port's socket is still open");
        &mut self.0[index].1
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn is_open(&self, binding: PortBinding) -> bool {
        self.search(binding).is_ok()
    }

    #[inline]
    fn search(&self, binding: PortBinding) -> Result<usize, usize> {
        self.0.binary_search_by_key(&binding, |(binding, _)| *binding)
    }

    /// Returns whether `binding` conflicts with a socket that is already bound.
    pub(super) fn is_taken(&self, binding: PortBinding) -> bool {
        self.at_port(binding.port).any(|other| binding.excludes(other))
    }

    pub(super) fn has_port(&self, port: u16) -> bool {
        self.at_port(port).next().is_some()
    }

    /// Returns an unused binding for an address that other sockets may be bound to.
    pub(super) fn share(&self, at: PortBinding) -> PortBinding {
        let member = self.at_port(at.port).map(|it| it.member + 1).max().unwrap_or(0);
        PortBinding { member, ..at }
    }

    /// Iterates over the bound sockets that could receive a packet for `destination`.
    pub(super) fn receiving(&self, destination: PortBinding) -> impl Iterator<Item = PortBinding> {
        self.at_port(destination.port).filter(move |it| it.scope.includes(destination.scope))
    }

    fn at_port(&self, port: u16) -> impl Iterator<Item = PortBinding> {
        let first = self.0.partition_point(|(binding, _)| binding.port < port);
        self.0[first..]
            .iter()
            .map(|(binding, _)| *binding)
            .take_while(move |binding| binding.port == port)
    }
}
