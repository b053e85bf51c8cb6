//! UDP sockets. Each datagram is one message on the simulated network, so it can be lost, duplicated or reordered.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::rc::Rc;

use sim_core::NodeId;

use super::packet::PacketType;
use super::{NetworkEvent, NetworkStack, Packet, PeerAddress, PortBinding, SocketId};
use crate::{Errno, Result};

/// The maximum datagram payload: 65,535 bytes minus the IPv4 and UDP headers.
pub const MAX_DATAGRAM: usize = 65_507;

/// The maximum number of datagrams in a socket's receive queue. Datagrams that arrive while the queue is full are
/// dropped.
const CAPACITY: usize = 1_024;

/// The state of a UDP socket.
#[derive(Default)]
pub(super) struct UdpSocket {
    /// If the socket is connected, the only peer that it accepts datagrams from.
    peer: Option<PeerAddress>,
    arrived: VecDeque<(PeerAddress, Rc<[u8]>)>,
    /// Whether a "connection refused" error is pending.
    is_refused: bool,
}

impl UdpSocket {
    #[inline]
    fn take_error(&mut self) -> Result<()> {
        if std::mem::take(&mut self.is_refused) { Err(Errno::ConnRefused.into()) } else { Ok(()) }
    }
}

impl NetworkStack {
    /// Opens a UDP socket at a [local](Self::check_local) address. If its port is 0, a free one is
    /// chosen.
    pub fn open_udp(&mut self, at: SocketAddr) -> Result<PortBinding> {
        self.opened += 1;
        let binding = self.bind(at, |binding| self.udp_sockets.is_taken(binding))?;
        self.udp_sockets.open(binding, UdpSocket::default());
        Ok(binding)
    }

    /// Connects a UDP socket to `peer`, so that it only receives datagrams from that peer.
    pub fn connect_udp(&mut self, socket: PortBinding, peer: PeerAddress) {
        self.udp_sockets.get_mut(socket).peer = Some(peer);
    }

    /// The peer that a UDP socket is connected to.
    pub fn udp_peer(&self, socket: PortBinding) -> Result<PeerAddress> {
        Ok(self.udp_sockets.get(socket).peer.ok_or(Errno::NotConn)?)
    }

    /// Returns and clears a UDP socket's pending error, if there is one.
    pub fn take_udp_error(&mut self, socket: PortBinding) -> Result<()> {
        self.udp_sockets.get_mut(socket).take_error()
    }

    /// Whether a UDP socket has a pending error.
    #[must_use]
    pub fn has_udp_error(&self, socket: PortBinding) -> bool {
        self.udp_sockets.get(socket).is_refused
    }

    /// Returns whether a datagram or an error can be received without blocking.
    #[must_use]
    pub fn can_receive(&self, socket: PortBinding) -> bool {
        let mailbox = self.udp_sockets.get(socket);
        mailbox.is_refused || !mailbox.arrived.is_empty()
    }

    /// Sends a datagram. This never blocks.
    pub fn send(&mut self, socket: PortBinding, to: PeerAddress, bytes: &[u8]) -> Result<()> {
        if bytes.len() > MAX_DATAGRAM {
            return Err(Errno::MsgSize.into());
        }
        self.take_udp_error(socket)?;
        let packet = Packet {
            packet_type: PacketType::Datagram,
            from: socket.port(),
            to: to.port,
            connection: 0,
            at: 0,
            ack_number: 0,
            window: 0,
            bytes: Some(bytes.into()),
        };
        self.interface.send(to.node, packet);
        Ok(())
    }

    /// Returns the oldest datagram and its sender, without removing it from the queue.
    pub fn peek_datagram(&mut self, socket: PortBinding) -> Result<(PeerAddress, Rc<[u8]>)> {
        self.take_udp_error(socket)?;
        Ok(self.udp_sockets.get(socket).arrived.front().ok_or(Errno::Again)?.clone())
    }

    /// Removes the oldest datagram from the receive queue, and returns it along with its sender.
    #[inline]
    pub fn receive(&mut self, socket: PortBinding) -> Result<(PeerAddress, Rc<[u8]>)> {
        let mailbox = self.udp_sockets.get_mut(socket);
        mailbox.take_error()?;
        Ok(mailbox.arrived.pop_front().ok_or(Errno::Again)?)
    }

    /// Closes a UDP socket.
    pub fn close_udp(&mut self, socket: PortBinding) {
        self.udp_sockets.close(socket);
        self.interface.report(NetworkEvent::Gone(SocketId::Datagram(socket)));
    }

    pub(super) fn on_datagram(&mut self, from: NodeId, packet: Packet) {
        let sender = PeerAddress { node: from, port: packet.from };
        let receiver = self
            .udp_sockets
            .receiving(from, packet.to)
            .map(|socket| (socket, self.udp_sockets.get_mut(socket)));
        let receiver = receiver.filter(|(_, state)| state.peer.is_none_or(|peer| peer == sender));
        let Some((socket, UdpSocket { arrived, .. })) = receiver else {
            return self.interface.refuse(from, &packet);
        };
        if arrived.len() < CAPACITY {
            arrived.push_back((sender, packet.bytes.unwrap_or_default()));
            self.interface.report(NetworkEvent::Readable(SocketId::Datagram(socket)));
        }
    }

    /// Handles an ICMP "port unreachable" packet. As on Linux, the error is only reported to a connected socket.
    pub(super) fn on_unreachable(&mut self, from: NodeId, packet: &Packet) {
        let Some(socket) = self.udp_sockets.receiving(from, packet.to) else { return };
        let mailbox = self.udp_sockets.get_mut(socket);
        if mailbox.peer == Some(PeerAddress { node: from, port: packet.from }) {
            mailbox.is_refused = true;
            self.interface.report(NetworkEvent::Readable(SocketId::Datagram(socket)));
        }
    }
}
