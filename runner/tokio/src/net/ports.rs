//! The ports of a node, each at one of its addresses or at all.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use sim_core::NodeId;

use super::resolve::address;

/// The sender or receiver of a packet that a node sends to itself at `127.0.0.1`. No node has this number.
pub(super) const LOOPBACK: NodeId = NodeId(u32::MAX);

/// The same for a packet of a Unix socket.
pub(super) const PATHS: NodeId = NodeId(u32::MAX - 1);

/// The address of a peer, as the program sees it.
pub(super) const fn shown(peer: NodeId) -> IpAddr {
    if peer.0 == LOOPBACK.0 { IpAddr::V4(Ipv4Addr::LOCALHOST) } else { address(peer) }
}

/// The packets that a socket hears, by the address to which they were sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Hears {
    All,
    /// Those of the node itself, to `127.0.0.1`.
    Loopback,
    /// Those to its own address.
    Network,
    /// Those of Unix sockets.
    Paths,
}

/// A port, and the addresses of the node at which it is open.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Place {
    pub(super) port: u16,
    hears: Hears,
}

impl Place {
    pub(super) fn of(address: SocketAddr) -> Self {
        let hears = match address.ip().to_canonical() {
            ip if ip.is_unspecified() => Hears::All,
            ip if ip.is_loopback() => Hears::Loopback,
            _ => Hears::Network,
        };
        Self { port: address.port(), hears }
    }

    /// The place of a Unix socket.
    pub(super) const fn of_path(number: u16) -> Self {
        Self { port: number, hears: Hears::Paths }
    }

    /// Whether no other socket can be there beside one at the other place.
    fn excludes(self, other: Self) -> bool {
        let hears = [self.hears, other.hears];
        let meets =
            hears[0] == hears[1] || (hears.contains(&Hears::All) && !hears.contains(&Hears::Paths));
        self.port == other.port && meets
    }
}

/// The open ports of a kind.
pub(super) struct Ports<T>(BTreeMap<Place, T>);

impl<T> Default for Ports<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> Ports<T> {
    pub(super) fn open(&mut self, place: Place, socket: T) {
        self.0.insert(place, socket);
    }

    pub(super) fn close(&mut self, place: Place) -> Option<T> {
        self.0.remove(&place)
    }

    pub(super) fn at(&mut self, place: Place) -> &mut T {
        self.0.get_mut(&place).expect("the port's socket is still open")
    }

    pub(super) fn is_open(&self, place: Place) -> bool {
        self.0.contains_key(&place)
    }

    /// Whether another socket would be in the way of one at this place.
    pub(super) fn is_taken(&self, place: Place) -> bool {
        self.at_port(place.port).any(|other| place.excludes(other))
    }

    pub(super) fn has_port(&self, port: u16) -> bool {
        self.at_port(port).next().is_some()
    }

    /// The place that hears a packet of this sender to this port.
    pub(super) fn hearing(&self, from: NodeId, port: u16) -> Option<Place> {
        let addressed = match from {
            PATHS => Hears::Paths,
            LOOPBACK => Hears::Loopback,
            _ => Hears::Network,
        };
        let hears = |place: &Place| {
            place.hears == addressed || (place.hears == Hears::All && addressed != Hears::Paths)
        };
        self.at_port(port).find(hears)
    }

    fn at_port(&self, port: u16) -> impl Iterator<Item = Place> {
        let (first, last) =
            (Place { port, hears: Hears::All }, Place { port, hears: Hears::Paths });
        self.0.range(first..=last).map(|(place, _)| *place)
    }
}
