//! One end of a TCP connection.
//!
//! This follows RFC 9293 without congestion control. It has sequence numbers, cumulative acknowledgements, a receive
//! window, and an adaptive retransmission timeout (RFC 6298). Acknowledgements are delayed so that they can piggyback
//! on data (RFC 1122, 4.2.3.2).

mod neighbour;
mod timers;

use std::collections::{BTreeMap, VecDeque};

use sim_core::internal::rng::RngKey;
use sim_core::{Duration, NodeId, Time};

use self::neighbour::AddressLookups;
use self::timers::{DELAYED_ACK, INITIAL_TIMEOUT};
pub use self::timers::{KeepaliveSettings, TcpTimeouts};
use super::packet::{Packet, PacketType, Payload};
use super::{ConnectionContext, NetworkEvent, PortBinding, SocketId, StreamId};
use crate::{Errno, Result};

/// The maximum segment size. It is large, as on a network card with segmentation offload.
const SEGMENT: usize = 16 << 10;
/// The size of the send buffer and of the receive buffer.
const BUFFER: usize = 64 << 10;

/// Each read has a 1 in `SHORT_READ_ODDS` chance of returning only part of the available data.
const SHORT_READ_ODDS: u64 = 8;

/// Identifies a connection by the peer node and the two ports.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct ConnectionKey {
    pub(super) peer: NodeId,
    pub(super) local: u16,
    pub(super) remote: u16,
}

/// One end of a connection.
pub struct Connection {
    stream: StreamId,
    pub(super) route: ConnectionKey,
    pub(super) number: u32,
    /// Whether the handshake has completed.
    pub(super) is_open: bool,
    /// The listener that will accept this connection once the handshake completes.
    pub(super) accepted_at: Option<PortBinding>,
    /// Whether the connection has been reset or has timed out.
    pub(super) is_broken: bool,
    /// The pending error, which is cleared when it is reported to the program.
    pub(super) error: Option<Errno>,
    /// Whether the program has closed the socket. Buffered data is still sent.
    is_closed: bool,
    pub(super) resets_on_close: bool,
    /// If the peer's FIN has arrived after this end had sent its own, the time of that arrival.
    time_wait_since: Option<Time>,
    timeouts: TcpTimeouts,
    /// The time at which to send the next keepalive probe, and the number of probes that have gone unanswered.
    next_probe: Option<(Time, u32)>,
    lookups: AddressLookups,
    outgoing: SendState,
    incoming: ReceiveState,
}

/// A TCP segment. Each data byte consumes one sequence number, as do SYN and FIN.
struct Segment {
    at: u64,
    packet_type: PacketType,
    bytes: Payload,
}

impl Segment {
    fn end(&self) -> u64 {
        self.at + self.bytes.as_ref().map_or(1, |bytes| bytes.len() as u64)
    }
}

/// The sending side of a TCP connection.
#[derive(Default)]
struct SendState {
    /// Segments that have been sent but not acknowledged.
    sent: VecDeque<Segment>,
    /// Segments that are waiting for the peer's window to open.
    unsent: VecDeque<Segment>,
    /// The next sequence number to send.
    next: u64,
    /// The sequence number at which the peer's receive window ends.
    limit: u64,
    /// How many bytes are in `sent` and `unsent`.
    buffered: usize,
    /// Whether the write side has been shut down.
    has_ended: bool,
    /// The smoothed round-trip time and its variation in nanoseconds, or `None` until the first round trip has been
    /// measured.
    round_trip: Option<(u64, u64)>,
    /// The round-trip measurement in progress, if any. Holds the sequence number whose acknowledgement will end the
    /// measurement, and the time at which that segment was sent.
    measured: Option<(u64, Time)>,
    timeout: u64,
    attempts: u32,
    retransmit_at: Option<Time>,
    /// The time since which this end has been waiting for the peer to acknowledge a segment or to open its window.
    waits_since: Option<Time>,
}

/// The receiving side of a TCP connection.
#[derive(Default)]
struct ReceiveState {
    /// The next expected sequence number.
    next: u64,
    /// Segments that arrived out of order.
    out_of_order: BTreeMap<u64, Segment>,
    ready: VecDeque<Payload>,
    /// The number of bytes already read from the first payload in `ready`.
    read: usize,
    unread: usize,
    /// Whether the peer may be waiting for a reply. Its data sets this, and the program's next attempt to write clears it.
    is_unanswered: bool,
    has_ended: bool,
    /// The sequence number at which the receive window ends, as last advertised to the peer.
    advertised: u64,
    /// The number of segments received but not yet acknowledged.
    unacknowledged: u32,
    acknowledge_at: Option<Time>,
}

impl ReceiveState {
    fn room(&self) -> usize {
        BUFFER.saturating_sub(self.unread)
    }
}

impl Connection {
    fn new(stream: StreamId, route: ConnectionKey, number: u32) -> Self {
        let outgoing = SendState { timeout: INITIAL_TIMEOUT, ..SendState::default() };
        Self {
            stream,
            route,
            number,
            is_open: false,
            accepted_at: None,
            is_broken: false,
            error: None,
            is_closed: false,
            resets_on_close: false,
            time_wait_since: None,
            timeouts: TcpTimeouts::default(),
            next_probe: None,
            lookups: AddressLookups::default(),
            outgoing,
            incoming: ReceiveState::default(),
        }
    }

    pub(super) fn connect(
        interface: &mut ConnectionContext,
        stream: StreamId,
        route: ConnectionKey,
        number: u32,
    ) -> Self {
        let mut this = Self::new(stream, route, number);
        this.queue_segment(interface, PacketType::Syn, None);
        this
    }

    /// Creates the server side of a connection for an incoming SYN, and replies with a SYN-ACK.
    pub(super) fn accept(
        interface: &mut ConnectionContext,
        stream: StreamId,
        route: ConnectionKey,
        at: PortBinding,
        syn: &Packet,
    ) -> Self {
        let mut this = Self::new(stream, route, syn.connection);
        this.accepted_at = Some(at);
        this.incoming.next = 1;
        this.outgoing.limit = syn.ack_number + u64::from(syn.window);
        this.queue_segment(interface, PacketType::SynAck, None);
        this
    }

    /// Returns whether the connection is closed and has nothing left to send.
    pub(super) fn is_finished(&self) -> bool {
        let is_sent = self.outgoing.sent.is_empty() && self.outgoing.unsent.is_empty();
        self.is_closed && (self.is_broken || is_sent)
    }

    pub(super) const fn forget_reply(&mut self) {
        self.incoming.is_unanswered = true;
    }

    /// Returns whether the peer has sent data and left, and the program has neither replied nor closed its side.
    pub(super) const fn has_abandoned_request(&self) -> bool {
        self.incoming.is_unanswered
            && self.is_read_closed()
            && !(self.is_closed || self.outgoing.has_ended)
    }

    /// Marks the connection as failed with `error`. As on Linux, a reset that arrives after the peer's FIN is reported
    /// as `EPIPE`.
    pub(super) fn fail(&mut self, interface: &mut ConnectionContext, error: Errno) {
        self.is_broken = true;
        self.error = Some(match error {
            Errno::ConnReset if self.incoming.has_ended => Errno::Pipe,
            error => error,
        });
        // If the program has not accepted the connection yet, mark it as closed. The program has no socket for it, and
        // so could never close it.
        self.is_closed |= self.accepted_at.is_some();
        let has_ended = self.outgoing.has_ended;
        self.outgoing = SendState { has_ended, ..SendState::default() };
        self.incoming.out_of_order.clear();
        self.next_probe = None;
        self.incoming.acknowledge_at = None;
        interface.report(NetworkEvent::Readable(SocketId::Stream(self.stream)));
        interface.report(NetworkEvent::Writable(SocketId::Stream(self.stream)));
    }
}

/// Operations requested by the program.
impl Connection {
    pub(super) fn read(
        &mut self,
        interface: &mut ConnectionContext,
        max_len: usize,
        mut sink: impl FnMut(&[u8]),
    ) -> Result<()> {
        if max_len == 0 {
            return Ok(());
        }
        if self.incoming.unread == 0 {
            return self.read_nothing();
        }
        let mut left = self.read_length(self.incoming.unread).min(max_len);
        while left > 0
            && let Some(first) = self.incoming.ready.front()
        {
            let bytes = &first.as_deref().unwrap_or_default()[self.incoming.read..];
            let length = bytes.len().min(left);
            sink(&bytes[..length]);
            left -= length;
            self.incoming.unread -= length;
            if length == bytes.len() {
                self.incoming.ready.pop_front();
                self.incoming.read = 0;
            } else {
                self.incoming.read += length;
            }
        }
        // Send a window update once enough buffer space is free, because the peer may have stopped sending when the
        // advertised window became too small.
        let known = self.incoming.advertised.saturating_sub(self.incoming.next);
        if !self.is_broken && known < SEGMENT as u64 && self.incoming.room() >= BUFFER / 2 {
            self.acknowledge(interface);
        }
        Ok(())
    }

    /// Chooses how many of the available bytes a read returns. It may return fewer than were written, because TCP does
    /// not preserve write boundaries (RFC 9293, 3.9.1). The pseudo-random choice is derived from the position in the
    /// stream, so it does not change when a failing scenario is minimised.
    fn read_length(&self, arrived: usize) -> usize {
        let sequence = self.incoming.next - arrived as u64;
        let end = u64::from(self.number) << 16 | u64::from(self.route.local);
        let mut draw = RngKey::new(end).about(sequence).draw();
        if draw.below(SHORT_READ_ODDS) == 0 {
            1 + draw.below(arrived as u64) as usize
        } else {
            arrived
        }
    }

    pub(super) fn peek(&mut self, mut max_len: usize, mut sink: impl FnMut(&[u8])) -> Result<()> {
        if self.incoming.unread == 0 {
            return self.read_nothing();
        }
        let mut skip = self.incoming.read;
        for bytes in self.incoming.ready.iter().flatten() {
            let length = max_len.min(bytes.len() - skip);
            sink(&bytes[skip..][..length]);
            (max_len, skip) = (max_len - length, 0);
        }
        Ok(())
    }

    /// Returns the result of a read when no data is buffered: `Again`, EOF or the pending error.
    fn read_nothing(&mut self) -> Result<()> {
        if !self.is_read_closed() {
            return Err(Errno::Again.into());
        }
        self.error.take_if(|_| !self.incoming.has_ended).map_or(Ok(()), |error| Err(error.into()))
    }

    /// Returns whether data, EOF or an error can be read without blocking.
    #[must_use]
    pub const fn can_read(&self) -> bool {
        self.incoming.unread > 0 || self.is_read_closed()
    }

    /// Returns whether a write would succeed or fail without blocking.
    #[must_use]
    pub const fn can_write(&self) -> bool {
        self.is_write_closed() || (self.is_open && self.outgoing.buffered < BUFFER)
    }

    /// Returns the number of bytes that have been received but not yet read.
    #[must_use]
    pub const fn unread(&self) -> usize {
        self.incoming.unread
    }

    /// Whether the handshake is complete, and the connection has not broken since.
    #[must_use]
    pub const fn is_established(&self) -> bool {
        self.is_open && !self.is_broken
    }

    /// Returns whether there is a pending error.
    #[must_use]
    pub const fn has_error(&self) -> bool {
        self.error.is_some()
    }

    /// Returns whether the peer has finished sending, or the connection is broken.
    #[must_use]
    pub const fn is_read_closed(&self) -> bool {
        self.incoming.has_ended || self.is_broken
    }

    /// Returns whether writing has been shut down, or the connection is broken.
    #[must_use]
    pub const fn is_write_closed(&self) -> bool {
        self.outgoing.has_ended || self.is_broken
    }

    /// Returns whether closing the socket discards unsent data and resets the connection.
    #[must_use]
    pub const fn resets_on_close(&self) -> bool {
        self.resets_on_close
    }

    /// The number of bytes that have been written, but that the peer has not acknowledged.
    #[must_use]
    pub const fn unacknowledged(&self) -> usize {
        self.outgoing.buffered
    }

    pub(super) fn write(
        &mut self,
        interface: &mut ConnectionContext,
        bytes: &[u8],
    ) -> Result<usize> {
        self.incoming.is_unanswered = false;
        if !self.can_write() {
            return Err(Errno::Again.into());
        }
        if self.is_write_closed() {
            return Err(self.error.take().unwrap_or(Errno::Pipe).into());
        }
        let length = bytes.len().min(SEGMENT);
        if length > 0 {
            self.outgoing.buffered += length;
            self.queue_segment(interface, PacketType::Data, Some(bytes[..length].into()));
        }
        Ok(length)
    }

    pub(super) fn end(&mut self, interface: &mut ConnectionContext) {
        if !self.is_write_closed() {
            self.outgoing.has_ended = true;
            self.queue_segment(interface, PacketType::Fin, None);
        }
    }

    pub(super) fn close(&mut self, interface: &mut ConnectionContext) {
        self.is_closed = true;
        if self.closes_gracefully() {
            self.end(interface);
        } else if !self.is_broken {
            self.reset(interface);
        }
    }

    const fn closes_gracefully(&self) -> bool {
        self.is_open && self.incoming.unread == 0 && !self.resets_on_close
    }

    /// Returns the time from which the connection occupies its port if it is closed now, unless it would leave nothing behind.
    pub(super) fn time_wait_start(&self, now: Time) -> Option<Time> {
        let closes_first = !self.is_read_closed() && self.closes_gracefully();
        self.time_wait_since.or_else(|| closes_first.then_some(now))
    }

    pub(super) const fn next_expected(&self) -> u64 {
        self.incoming.next
    }
}

/// Sending and receiving segments.
impl Connection {
    pub(super) fn on_packet(&mut self, interface: &mut ConnectionContext, packet: Packet) {
        self.restart_keepalive(interface.now);
        match packet.packet_type {
            PacketType::Reset if self.outgoing.has_ended && self.incoming.has_ended => {
                // This reset is not an error. Both sides have sent FIN, and the peer has already discarded the
                // connection, so just stop retransmitting.
                self.outgoing.sent.clear();
                self.outgoing.unsent.clear();
                self.outgoing.retransmit_at = None;
            }
            PacketType::Reset if self.is_open => self.fail(interface, Errno::ConnReset),
            PacketType::Reset => self.fail(interface, Errno::ConnRefused),
            PacketType::Syn => self.retransmit(interface),
            PacketType::Data if self.is_closed && packet.at >= self.incoming.next => {
                self.reset(interface)
            }
            _ => {
                self.on_acknowledgement(interface, &packet);
                match packet.packet_type {
                    PacketType::Probe => self.acknowledge(interface),
                    PacketType::Ack => {}
                    packet_type => {
                        self.on_segment(
                            interface,
                            Segment { at: packet.at, packet_type, bytes: packet.bytes },
                        );
                    }
                }
            }
        }
    }

    /// Retransmits the oldest unacknowledged segment, or sends a window probe.
    fn retransmit(&mut self, interface: &mut ConnectionContext) {
        let (at, packet_type, bytes) = match self.outgoing.sent.front() {
            Some(segment) => (segment.at, segment.packet_type, segment.bytes.clone()),
            None => (self.outgoing.next, PacketType::Probe, None),
        };
        self.send(interface, packet_type, at, bytes);
    }

    fn on_acknowledgement(&mut self, interface: &mut ConnectionContext, packet: &Packet) {
        let outgoing = &mut self.outgoing;
        let limit = packet.ack_number + u64::from(packet.window);
        outgoing.limit = outgoing.limit.max(limit);
        let mut has_progressed = false;
        while outgoing.sent.front().is_some_and(|segment| segment.end() <= packet.ack_number) {
            let segment = outgoing.sent.pop_front();
            outgoing.buffered -=
                segment.and_then(|segment| segment.bytes).map_or(0, |bytes| bytes.len());
            has_progressed = true;
        }
        let resends = interface.recovers_fast && has_progressed && outgoing.attempts > 0;
        if has_progressed {
            let now = interface.now;
            self.is_open = true;
            if let Some((_, sent)) =
                outgoing.measured.take_if(|(sequence, _)| *sequence <= packet.ack_number)
            {
                outgoing.measure(now.since(sent).as_nanos());
            }
            outgoing.timeout = outgoing.estimate();
            outgoing.waits_since = (!outgoing.sent.is_empty()).then_some(now);
            outgoing.attempts = 0;
            outgoing.retransmit_at =
                (!outgoing.sent.is_empty()).then(|| now + Duration::from_nanos(outgoing.timeout));
            if outgoing.buffered < BUFFER {
                interface.report(NetworkEvent::Writable(SocketId::Stream(self.stream)));
            }
        } else if outgoing.sent.is_empty() {
            // Reset the retry count. The peer's receive window is closed, but its reply shows that it is still alive.
            outgoing.attempts = 0;
        }
        if resends {
            // Karn's algorithm: do not sample the round-trip time of a retransmitted segment.
            outgoing.measured = None;
            let sent = std::mem::take(&mut outgoing.sent);
            sent.iter().for_each(|segment| {
                self.send(interface, segment.packet_type, segment.at, segment.bytes.clone())
            });
            self.outgoing.sent = sent;
        }
        self.transmit(interface);
    }

    fn on_segment(&mut self, interface: &mut ConnectionContext, segment: Segment) {
        if segment.at > self.incoming.next {
            self.incoming.out_of_order.insert(segment.at, segment);
            return;
        }
        if segment.at < self.incoming.next {
            // This segment is a duplicate, so our acknowledgement was probably lost. Send it again.
            return self.acknowledge(interface);
        }
        let is_data = segment.packet_type == PacketType::Data;
        self.take(segment);
        while let Some(next) = self.incoming.out_of_order.remove(&self.incoming.next) {
            self.take(next);
        }
        if self.incoming.has_ended && self.outgoing.has_ended {
            self.time_wait_since = Some(interface.now);
        }
        interface.report(NetworkEvent::Readable(SocketId::Stream(self.stream)));
        if !is_data || self.incoming.unacknowledged >= 2 {
            self.acknowledge(interface);
        } else if self.incoming.acknowledge_at.is_none() {
            self.incoming.acknowledge_at = Some(interface.now + DELAYED_ACK);
        }
    }

    fn take(&mut self, segment: Segment) {
        self.incoming.next = segment.end();
        match segment.packet_type {
            PacketType::Fin => self.incoming.has_ended = true,
            PacketType::Data => {
                self.incoming.is_unanswered = true;
                self.incoming.unacknowledged += 1;
                self.incoming.unread += segment.bytes.as_ref().map_or(0, |bytes| bytes.len());
                self.incoming.ready.push_back(segment.bytes);
            }
            _ => {}
        }
    }

    fn queue_segment(
        &mut self,
        interface: &mut ConnectionContext,
        packet_type: PacketType,
        bytes: Payload,
    ) {
        self.outgoing.unsent.push_back(Segment { at: 0, packet_type, bytes });
        self.transmit(interface);
    }

    /// Sends queued segments while the peer's window is open. The last segment may extend beyond the window.
    fn transmit(&mut self, interface: &mut ConnectionContext) {
        while let Some(mut segment) = self.outgoing.unsent.pop_front() {
            let outgoing = &mut self.outgoing;
            if segment.bytes.is_some() && outgoing.next >= outgoing.limit {
                outgoing.unsent.push_front(segment);
                break;
            }
            segment.at = outgoing.next;
            outgoing.next = segment.end();
            if outgoing.measured.is_none() {
                outgoing.measured = Some((outgoing.next, interface.now));
            }
            let (at, packet_type, bytes) = (segment.at, segment.packet_type, segment.bytes.clone());
            if outgoing.sent.is_empty() {
                outgoing.waits_since = Some(interface.now);
            }
            outgoing.sent.push_back(segment);
            self.send(interface, packet_type, at, bytes);
        }
        let outgoing = &mut self.outgoing;
        let waits = !outgoing.sent.is_empty() || !outgoing.unsent.is_empty();
        if waits && outgoing.retransmit_at.is_none() {
            let at = interface.now + Duration::from_nanos(outgoing.timeout);
            outgoing.retransmit_at = Some(at);
            // The wait for a closed window counts from the first probe (`tcp_probe_timer` in Linux's net/ipv4/tcp_timer.c).
            outgoing.waits_since.get_or_insert(at);
        }
    }

    fn acknowledge(&mut self, interface: &mut ConnectionContext) {
        self.send(interface, PacketType::Ack, self.outgoing.next, None);
    }

    /// Closes the connection with a reset.
    pub(super) fn abandon(&mut self, interface: &mut ConnectionContext) {
        self.resets_on_close = true;
        self.close(interface);
    }

    pub(super) fn reset(&mut self, interface: &mut ConnectionContext) {
        self.send(interface, PacketType::Reset, self.outgoing.next, None);
        self.fail(interface, Errno::ConnReset);
    }

    /// Sends a packet. Every packet also acknowledges the data received so far.
    fn send(
        &mut self,
        interface: &mut ConnectionContext,
        packet_type: PacketType,
        at: u64,
        bytes: Payload,
    ) {
        self.lookups.on_send();
        let incoming = &mut self.incoming;
        let room = incoming.room();
        incoming.advertised = incoming.next + room as u64;
        incoming.unacknowledged = 0;
        incoming.acknowledge_at = None;
        let packet = Packet {
            packet_type,
            from: self.route.local,
            to: self.route.remote,
            connection: self.number,
            at,
            ack_number: incoming.next,
            window: room as u32,
            bytes,
        };
        interface.send(self.route.peer, packet);
    }
}
