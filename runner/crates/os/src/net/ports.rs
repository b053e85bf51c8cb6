//! Tracks which local ports and addresses a node's sockets are bound to.

use std::net::SocketAddr;

use sim_core::NodeId;

use super::addresses::{LOOPBACK, NAME_SERVER, PATHS};

/// The local addresses on which a socket receives packets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum AddressScope {
    All,
    /// Only `127.0.0.1`.
    Loopback,
    /// Only the node's external address.
    Network,
    /// The separate namespace of Unix sockets.
    Paths,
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

    pub(super) fn of(address: SocketAddr) -> Self {
        let scope = match address.ip().to_canonical() {
            ip if ip.is_unspecified() => AddressScope::All,
            ip if ip.is_loopback() => AddressScope::Loopback,
            _ => AddressScope::Network,
        };
        Self { port: address.port(), scope, member: 0 }
    }

    /// Creates the binding for a Unix socket. `number` is the internal port that was assigned to the socket's path.
    pub(super) const fn of_path(number: u16) -> Self {
        Self { port: number, scope: AddressScope::Paths, member: 0 }
    }

    /// Whether the socket is bound to one address. It then takes precedence over one that is bound to all.
    pub(super) fn is_specific(self) -> bool {
        self.scope != AddressScope::All
    }

    /// Returns whether two bindings conflict.
    fn excludes(self, other: Self) -> bool {
        let both = [self.scope, other.scope];
        let meets = both[0] == both[1]
            || (both.contains(&AddressScope::All) && !both.contains(&AddressScope::Paths));
        self.port == other.port && meets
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
    pub(super) fn share(&self, at: SocketAddr) -> PortBinding {
        let member = self.at_port(at.port()).map(|it| it.member + 1).max().unwrap_or(0);
        PortBinding { member, ..PortBinding::of(at) }
    }

    /// Iterates over the bound sockets that could receive a packet sent by `from` to `port`.
    pub(super) fn receiving(&self, from: NodeId, port: u16) -> impl Iterator<Item = PortBinding> {
        let addressed = match from {
            PATHS => AddressScope::Paths,
            LOOPBACK | NAME_SERVER => AddressScope::Loopback,
            _ => AddressScope::Network,
        };
        let receives = move |binding: &PortBinding| {
            binding.scope == addressed
                || (binding.scope == AddressScope::All && addressed != AddressScope::Paths)
        };
        self.at_port(port).filter(receives)
    }

    fn at_port(&self, port: u16) -> impl Iterator<Item = PortBinding> {
        let first = self.0.partition_point(|(binding, _)| binding.port < port);
        self.0[first..]
            .iter()
            .map(|(binding, _)| *binding)
            .take_while(move |binding| binding.port == port)
    }
}
