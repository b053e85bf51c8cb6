//! The fault that breaks established TCP connections, as a firewall, a load balancer or a NAT between two nodes can.

use std::collections::BTreeSet;

use sim_core::NodeId;
use sim_core::internal::fault::ConnectionBreak;
use sim_core::internal::report::{Warning, WarningKind, warn};

use super::connection::ConnectionKey;
use super::{Connection, NetworkStack, Packet};

/// The connections whose packets are lost in both directions, by their routes and IDs.
///
/// An entry outlasts its connection. Otherwise, this end would answer the peer's retransmissions with a reset as soon
/// as it had given up itself.
#[derive(Default)]
pub(super) struct SilencedConnections(BTreeSet<(ConnectionKey, u32)>);

impl SilencedConnections {
    #[inline]
    pub(super) fn contains(&self, route: ConnectionKey, number: u32) -> bool {
        self.0.contains(&(route, number))
    }

    #[inline]
    pub(super) fn drops_outgoing(&self, peer: NodeId, packet: &Packet) -> bool {
        let route = ConnectionKey { peer, local: packet.from, remote: packet.to };
        self.contains(route, packet.connection)
    }
}

impl NetworkStack {
    /// Breaks each established connection to another node, even if the program has closed it or has not accepted it yet.
    /// Local connections never pass through the network, so they survive.
    pub fn break_connections(&mut self, how: ConnectionBreak) {
        let me = self.interface.me;
        let mut streams = Vec::from_iter(self.routes.values().copied());
        streams.retain(|stream| {
            let connection = self.connection(*stream);
            connection.is_established() && self.interface.node_of(connection.route.peer) != me
        });
        if streams.is_empty() {
            let host = self.hosts.get(me.index()).cloned().unwrap_or_else(|| me.to_string());
            let text =
                format!("`break_connections` found no connection between {host} and another node");
            // A swarm draws this fault for any node and moment.
            warn(Warning::new(&text, &text).with_kind(WarningKind::Unanimous));
        }
        for stream in streams {
            if how == ConnectionBreak::Silent {
                let connection = &self.connections[stream.0];
                self.interface.silenced.0.insert((connection.route, connection.number));
            } else {
                // The program sees the errors of a received reset (`tcp_reset` in Linux's net/ipv4/tcp_input.c).
                self.with_connection(stream, Connection::reset);
            }
        }
    }
}
