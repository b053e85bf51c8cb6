//! UDP sockets. Each datagram is one message on the simulated network, so it can be lost, duplicated or reordered.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::rc::Rc;

use sim_core::NodeId;

use super::addresses::NAME_SERVER;
use super::name_server;
use super::packet::PacketType;
use super::{NetworkEvent, NetworkStack, Packet, PeerAddress, PortBinding, SocketId};
use crate::{Errno, Result};

/// The maximum datagram payload: 65,535 bytes minus the IPv4 and UDP headers.
pub const MAX_DATAGRAM: usize = 65_507;

/// The maximum number of datagrams in a socket's receive queue. Datagrams that arrive while the queue is full are
/// dropped.
const CAPACITY: usize = 1_024;

/// Decides which of the UDP sockets that share an address receives a datagram.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
#[non_exhaustive]
pub enum PortSharing {
    /// `SO_REUSEPORT`: the senders are spread over the sockets.
    #[default]
    Balanced,
    /// `SO_REUSEADDR`: the socket that was bound last receives everything.
    Latest,
}

/// The state of a UDP socket.
#[derive(Default)]
pub(super) struct UdpSocket {
    /// If the socket is connected, the only peer that it accepts datagrams from.
    peer: Option<PeerAddress>,
    arrived: VecDeque<(PeerAddress, Rc<[u8]>)>,
    /// Whether a "connection refused" error is pending.
    is_refused: bool,
    /// With `IP_RECVERR`, the destinations that have refused a datagram.
    refusals: Option<VecDeque<PeerAddress>>,
    sharing: PortSharing,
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

    /// Opens a UDP socket at an address that other sockets are bound to.
    pub fn open_shared_udp(&mut self, at: SocketAddr, sharing: PortSharing) -> PortBinding {
        let binding = self.udp_sockets.share(self.binding_of(at));
        self.udp_sockets.open(binding, UdpSocket { sharing, ..UdpSocket::default() });
        binding
    }

    /// Lets a UDP socket receive from every peer again.
    pub fn disconnect_udp(&mut self, socket: PortBinding) {
        self.udp_sockets.get_mut(socket).peer = None;
    }

    /// Sets whether a UDP socket keeps a queue of the refusals of all destinations, like `IP_RECVERR`.
    pub fn set_queues_refusals(&mut self, socket: PortBinding, queues: bool) {
        let refusals = &mut self.udp_sockets.get_mut(socket).refusals;
        *refusals = queues.then(|| refusals.take().unwrap_or_default());
    }

    /// Whether [`take_refusal`](Self::take_refusal) would return a destination.
    #[must_use]
    pub fn has_refusal(&self, socket: PortBinding) -> bool {
        self.udp_sockets.get(socket).refusals.as_ref().is_some_and(|it| !it.is_empty())
    }

    /// Removes the oldest refusal from a socket's queue. The next one, if any, becomes the pending error.
    pub fn take_refusal(&mut self, socket: PortBinding) -> Option<PeerAddress> {
        let refusal = self.udp_sockets.get_mut(socket).refusals.as_mut()?.pop_front()?;
        self.udp_sockets.get_mut(socket).is_refused = self.has_refusal(socket);
        Some(refusal)
    }

    /// The total length of the datagrams that a socket has not read.
    #[must_use]
    pub fn unread_udp(&self, socket: PortBinding) -> usize {
        self.udp_sockets.get(socket).arrived.iter().map(|(_, bytes)| bytes.len()).sum()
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
        match self.names.as_ref().filter(|_| to.node == NAME_SERVER) {
            None => self.interface.send(to.node, packet),
            Some(names) => {
                let Some(reply) = name_server::reply(bytes, names) else { return Ok(()) };
                let (from, to, bytes) = (packet.to, packet.from, Some(reply.into()));
                self.interface.send(NAME_SERVER, Packet { from, to, bytes, ..packet });
            }
        }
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

    /// Finds the socket that matches a packet best, like `udp4_lib_lookup` in Linux.
    fn udp_receiver(&self, from: NodeId, packet: &Packet) -> Option<PortBinding> {
        let sender = PeerAddress { node: from, port: packet.from };
        let rank = |socket: &PortBinding| {
            let UdpSocket { peer, sharing, .. } = self.udp_sockets.get(*socket);
            let recency = (*sharing == PortSharing::Latest).then_some(socket.member);
            (peer.is_some(), socket.is_specific(), recency, self.affinity(*socket, from, packet))
        };
        // Unlike `max_by_key`, this computes no rank in the usual case of a single socket.
        self.udp_sockets
            .receiving(self.destination(from, packet.to))
            .filter(|socket| self.udp_sockets.get(*socket).peer.is_none_or(|peer| peer == sender))
            .max_by(|one, other| rank(one).cmp(&rank(other)))
    }

    pub(super) fn on_datagram(&mut self, from: NodeId, packet: Packet) {
        let sender = PeerAddress { node: from, port: packet.from };
        let Some(socket) = self.udp_receiver(from, &packet) else {
            return self.interface.refuse(from, &packet);
        };
        let arrived = &mut self.udp_sockets.get_mut(socket).arrived;
        if arrived.len() < CAPACITY {
            arrived.push_back((sender, packet.bytes.unwrap_or_default()));
            self.interface.report(NetworkEvent::Readable(SocketId::Datagram(socket)));
        }
    }

    /// Handles an ICMP "port unreachable" packet. As on Linux, the error is only reported to a socket that is
    /// connected or queues refusals.
    pub(super) fn on_unreachable(&mut self, from: NodeId, packet: &Packet) {
        let Some(socket) = self.udp_receiver(from, packet) else { return };
        let mailbox = self.udp_sockets.get_mut(socket);
        if let Some(refusals) = mailbox.refusals.as_mut().filter(|it| it.len() < CAPACITY) {
            refusals.push_back(PeerAddress { node: from, port: packet.from });
        }
        if mailbox.peer.is_some() || mailbox.refusals.is_some() {
            mailbox.is_refused = true;
            self.interface.report(NetworkEvent::Readable(SocketId::Datagram(socket)));
        }
    }
}
