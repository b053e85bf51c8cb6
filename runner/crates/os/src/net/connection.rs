//! One end of a TCP connection.
//!
//! It follows RFC 9293, without congestion control: sequence numbers, cumulative acknowledgements, a
//! window, and retransmission after a timeout that follows the measured round trips (RFC 6298).
//! Acknowledgements are delayed in the hope of travelling with data (RFC 1122, 4.2.3.2).

use std::collections::{BTreeMap, VecDeque};

use sim_core::rng::Key;
use sim_core::{Duration, NodeId, Time};

use super::packet::{Bytes, Form, Packet};
use super::{Binding, Event, Socket, Stream, Wire};
use crate::{Errno, Result};

/// The most bytes of a packet. A network card with segmentation offload takes this many at once.
const SEGMENT: usize = 16 << 10;
/// The size of the send buffer and of the receive buffer.
const BUFFER: usize = 64 << 10;

/// One read in this many returns only a part of the bytes that have arrived.
const PARTS: u64 = 8;

const MILLISECOND: u64 = 1_000_000;
/// The values of Linux.
const FIRST_TIMEOUT: u64 = 1_000 * MILLISECOND;
const LEAST_TIMEOUT: u64 = 200 * MILLISECOND;
const MOST_TIMEOUT: u64 = 120_000 * MILLISECOND;
const DELAYED_ACK: Duration = Duration::from_millis(40);
const ATTEMPTS_TO_OPEN: u32 = 6;
const ATTEMPTS: u32 = 15;

/// Both ends of a connection, seen from this one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Route {
    pub(super) peer: NodeId,
    pub(super) local: u16,
    pub(super) remote: u16,
}

/// When a connection gives up on a silent peer; see tcp(7).
#[derive(Clone, Copy, Default, Debug)]
pub struct Timeouts {
    /// The probes that it sends while it is idle.
    pub keepalive: Option<Keepalive>,
    /// The longest time for which sent bytes may stay unacknowledged: `TCP_USER_TIMEOUT`.
    pub unacknowledged: Option<Duration>,
}

/// The settings of keepalive probes.
#[derive(Clone, Copy, Debug)]
pub struct Keepalive {
    /// The silence before the first probe.
    pub idle: Duration,
    /// The time between probes.
    pub interval: Duration,
    /// The number of unanswered probes that break the connection.
    pub probes: u32,
}

/// One end of a connection.
pub struct Connection {
    stream: Stream,
    pub(super) route: Route,
    pub(super) number: u32,
    /// The handshake is complete.
    pub(super) is_open: bool,
    /// The listener that will accept it.
    pub(super) accepted_at: Option<Binding>,
    /// It has been reset or has timed out.
    pub(super) is_broken: bool,
    /// Why it is broken, until the program has seen that.
    pub(super) error: Option<Errno>,
    /// The program has closed it. Its remaining bytes are still sent.
    is_closed: bool,
    pub(super) resets_on_close: bool,
    timeouts: Timeouts,
    /// The time of the next keepalive probe, and the number of unanswered ones.
    next_probe: Option<(Time, u32)>,
    outgoing: Outgoing,
    incoming: Incoming,
}

/// A segment. Its bytes take one sequence number each, and so do the start and the end of a stream.
struct Part {
    at: u64,
    form: Form,
    bytes: Bytes,
}

impl Part {
    fn end(&self) -> u64 {
        self.at + self.bytes.as_ref().map_or(1, |bytes| bytes.len() as u64)
    }
}

#[derive(Default)]
struct Outgoing {
    /// Not acknowledged yet.
    sent: VecDeque<Part>,
    /// Waiting for room at the receiver.
    unsent: VecDeque<Part>,
    /// The sequence number after the last part that was sent.
    next: u64,
    /// The sequence number up to which the receiver has room.
    limit: u64,
    /// How many bytes are in `sent` and `unsent`.
    buffered: usize,
    /// Whether no more will be written.
    has_ended: bool,
    /// The smoothed time of a round trip and its variation.
    round_trip: Option<(u64, u64)>,
    /// A sequence number whose acknowledgement measures a round trip, and when the bytes before it were sent.
    measured: Option<(u64, Time)>,
    timeout: u64,
    attempts: u32,
    repeat_at: Option<Time>,
    /// The time from which the oldest sent part has waited for its acknowledgement.
    waits_since: Option<Time>,
}

#[derive(Default)]
struct Incoming {
    /// The sequence number of the next part.
    next: u64,
    /// The parts behind a gap.
    early: BTreeMap<u64, Part>,
    ready: VecDeque<Bytes>,
    /// How much of the first one is read.
    read: usize,
    unread: usize,
    has_ended: bool,
    /// The end of the window that was last advertised.
    told: u64,
    /// How many parts are not acknowledged.
    owed: u32,
    acknowledge_at: Option<Time>,
}

impl Incoming {
    fn room(&self) -> usize {
        BUFFER.saturating_sub(self.unread)
    }
}

impl Connection {
    fn new(stream: Stream, route: Route, number: u32) -> Self {
        let outgoing = Outgoing { timeout: FIRST_TIMEOUT, ..Outgoing::default() };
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
            timeouts: Timeouts::default(),
            next_probe: None,
            outgoing,
            incoming: Incoming::default(),
        }
    }

    pub(super) fn connect(wire: &mut Wire, stream: Stream, route: Route, number: u32) -> Self {
        let mut this = Self::new(stream, route, number);
        this.write_part(wire, Form::Syn, None);
        this
    }

    /// Answers a `Syn`.
    pub(super) fn accept(
        wire: &mut Wire,
        stream: Stream,
        route: Route,
        at: Binding,
        syn: &Packet,
    ) -> Self {
        let mut this = Self::new(stream, route, syn.connection);
        this.accepted_at = Some(at);
        this.incoming.next = 1;
        this.outgoing.limit = syn.expects + u64::from(syn.window);
        this.write_part(wire, Form::SynAck, None);
        this
    }

    /// The time of the next retransmission, keepalive probe or timeout.
    pub(super) fn repeats_at(&self) -> Option<Time> {
        match self.outgoing.repeat_at {
            Some(at) => Some(self.gives_up_at().map_or(at, |end| end.min(at))),
            None => self.next_probe.map(|(at, _)| at),
        }
    }

    fn gives_up_at(&self) -> Option<Time> {
        Some(self.outgoing.waits_since? + self.timeouts.unacknowledged?)
    }

    pub(super) fn set_timeouts(&mut self, wire: &Wire, timeouts: Timeouts) {
        self.timeouts = timeouts;
        self.restart_keepalive(wire.now);
    }

    fn restart_keepalive(&mut self, now: Time) {
        let keepalive = self.timeouts.keepalive.filter(|_| !self.is_broken);
        self.next_probe = keepalive.map(|keepalive| (now + keepalive.idle, 0));
    }

    /// The time of the delayed acknowledgement.
    pub(super) fn acknowledges_at(&self) -> Option<Time> {
        self.incoming.acknowledge_at
    }

    /// Whether neither the program nor the network needs it.
    pub(super) fn is_over(&self) -> bool {
        let is_sent = self.outgoing.sent.is_empty() && self.outgoing.unsent.is_empty();
        self.is_closed && (self.is_broken || is_sent)
    }

    /// Breaks the connection. As on Linux, a reset after the peer's `Fin` is a broken pipe.
    pub(super) fn fail(&mut self, wire: &mut Wire, error: Errno) {
        self.is_broken = true;
        self.error = Some(match error {
            Errno::ConnReset if self.incoming.has_ended => Errno::Pipe,
            error => error,
        });
        // No program will close a connection that has not reached its listener.
        self.is_closed |= self.accepted_at.is_some();
        let has_ended = self.outgoing.has_ended;
        self.outgoing = Outgoing { has_ended, ..Outgoing::default() };
        self.incoming.early.clear();
        self.next_probe = None;
        self.incoming.acknowledge_at = None;
        wire.report(Event::Readable(Socket::Stream(self.stream)));
        wire.report(Event::Writable(Socket::Stream(self.stream)));
    }
}

/// For the program.
impl Connection {
    pub(super) fn read(
        &mut self,
        wire: &mut Wire,
        most: usize,
        mut sink: impl FnMut(&[u8]),
    ) -> Result<()> {
        if most == 0 {
            return Ok(());
        }
        if self.incoming.unread == 0 {
            return self.read_nothing();
        }
        let mut left = self.part(self.incoming.unread).min(most);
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
        // The peer may be waiting for room. It gets an update once that is worth a packet.
        let known = self.incoming.told.saturating_sub(self.incoming.next);
        if !self.is_broken && known < SEGMENT as u64 && self.incoming.room() >= BUFFER / 2 {
            self.acknowledge(wire);
        }
        Ok(())
    }

    /// How many of the bytes that have arrived a read returns. TCP does not preserve the boundaries of
    /// writes (RFC 9293, 3.9.1). The position in the stream decides, so shrinking keeps the same reads.
    fn part(&self, arrived: usize) -> usize {
        let place = self.incoming.next - arrived as u64;
        let end = u64::from(self.number) << 16 | u64::from(self.route.local);
        let mut draw = Key::new(end).about(place).draw();
        if draw.below(PARTS) == 0 { 1 + draw.below(arrived as u64) as usize } else { arrived }
    }

    pub(super) fn peek(&mut self, mut most: usize, mut sink: impl FnMut(&[u8])) -> Result<()> {
        if self.incoming.unread == 0 {
            return self.read_nothing();
        }
        let mut skip = self.incoming.read;
        for bytes in self.incoming.ready.iter().flatten() {
            let length = most.min(bytes.len() - skip);
            sink(&bytes[skip..][..length]);
            (most, skip) = (most - length, 0);
        }
        Ok(())
    }

    /// The result of a read that finds no bytes.
    fn read_nothing(&mut self) -> Result<()> {
        if !self.is_read_closed() {
            return Err(Errno::Again.into());
        }
        self.error.take_if(|_| !self.incoming.has_ended).map_or(Ok(()), |error| Err(error.into()))
    }

    /// Whether a read would not wait, because there are bytes, the end or an error.
    #[must_use]
    pub const fn can_read(&self) -> bool {
        self.incoming.unread > 0 || self.is_read_closed()
    }

    /// Whether a write would not wait, because there is room or an error.
    #[must_use]
    pub const fn can_write(&self) -> bool {
        self.is_write_closed() || (self.is_open && self.outgoing.buffered < BUFFER)
    }

    /// The number of bytes that have arrived and are not read yet.
    #[must_use]
    pub const fn unread(&self) -> usize {
        self.incoming.unread
    }

    /// Whether the handshake is complete, and the connection has not broken since.
    #[must_use]
    pub const fn is_established(&self) -> bool {
        self.is_open && !self.is_broken
    }

    /// Whether it has an error that the program has not seen.
    #[must_use]
    pub const fn has_error(&self) -> bool {
        self.error.is_some()
    }

    /// Whether the other end will send no more.
    #[must_use]
    pub const fn is_read_closed(&self) -> bool {
        self.incoming.has_ended || self.is_broken
    }

    /// Whether this end can send no more.
    #[must_use]
    pub const fn is_write_closed(&self) -> bool {
        self.outgoing.has_ended || self.is_broken
    }

    /// Whether closing it discards its unsent bytes and resets it.
    #[must_use]
    pub const fn resets_on_close(&self) -> bool {
        self.resets_on_close
    }

    pub(super) fn write(&mut self, wire: &mut Wire, bytes: &[u8]) -> Result<usize> {
        if !self.can_write() {
            return Err(Errno::Again.into());
        }
        if self.is_write_closed() {
            return Err(self.error.take().unwrap_or(Errno::Pipe).into());
        }
        let length = bytes.len().min(SEGMENT);
        if length > 0 {
            self.outgoing.buffered += length;
            self.write_part(wire, Form::Data, Some(bytes[..length].into()));
        }
        Ok(length)
    }

    pub(super) fn end(&mut self, wire: &mut Wire) {
        if !self.is_write_closed() {
            self.outgoing.has_ended = true;
            self.write_part(wire, Form::Fin, None);
        }
    }

    pub(super) fn close(&mut self, wire: &mut Wire) {
        self.is_closed = true;
        if self.is_open && self.incoming.unread == 0 && !self.resets_on_close {
            self.end(wire);
        } else if !self.is_broken {
            self.reset(wire);
        }
    }
}

/// For the network.
impl Connection {
    pub(super) fn on_packet(&mut self, wire: &mut Wire, packet: Packet) {
        self.restart_keepalive(wire.now);
        match packet.form {
            Form::Reset if self.outgoing.has_ended && self.incoming.has_ended => {
                // Both ends are done, and the other one has forgotten it.
                self.outgoing.sent.clear();
                self.outgoing.unsent.clear();
                self.outgoing.repeat_at = None;
            }
            Form::Reset if self.is_open => self.fail(wire, Errno::ConnReset),
            Form::Reset => self.fail(wire, Errno::ConnRefused),
            Form::Syn => self.repeat(wire),
            Form::Data if self.is_closed && packet.at >= self.incoming.next => self.reset(wire),
            _ => {
                self.on_acknowledgement(wire, &packet);
                match packet.form {
                    Form::Probe => self.acknowledge(wire),
                    Form::Ack => {}
                    form => {
                        self.on_part(wire, Part { at: packet.at, form, bytes: packet.bytes });
                    }
                }
            }
        }
    }

    pub(super) fn on_timer(&mut self, wire: &mut Wire, now: Time) {
        if self.incoming.acknowledge_at.is_some_and(|at| at <= now) {
            self.acknowledge(wire);
        }
        if self.repeats_at().is_none_or(|at| at > now) {
            return;
        }
        if self.outgoing.repeat_at.is_none() {
            return self.probe(wire, now);
        }
        self.outgoing.attempts += 1;
        let most = if self.is_open { ATTEMPTS } else { ATTEMPTS_TO_OPEN };
        if self.outgoing.attempts > most || self.gives_up_at().is_some_and(|at| at <= now) {
            return self.fail(wire, Errno::TimedOut);
        }
        self.outgoing.timeout = (2 * self.outgoing.timeout).min(MOST_TIMEOUT);
        self.outgoing.measured = None;
        self.repeat(wire);
        self.outgoing.repeat_at = Some(now + Duration::from_nanos(self.outgoing.timeout));
    }

    /// Sends a keepalive probe. A peer that has restarted answers it with a reset.
    fn probe(&mut self, wire: &mut Wire, now: Time) {
        match self.timeouts.keepalive.zip(self.next_probe) {
            Some((keepalive, (_, sent))) if sent < keepalive.probes => {
                self.next_probe = Some((now + keepalive.interval, sent + 1));
                self.send(wire, Form::Probe, self.outgoing.next, None);
            }
            _ => self.fail(wire, Errno::TimedOut),
        }
    }

    /// Retransmits the oldest unacknowledged part, or probes the window.
    fn repeat(&mut self, wire: &mut Wire) {
        let (at, form, bytes) = match self.outgoing.sent.front() {
            Some(part) => (part.at, part.form, part.bytes.clone()),
            None => (self.outgoing.next, Form::Probe, None),
        };
        self.send(wire, form, at, bytes);
    }

    fn on_acknowledgement(&mut self, wire: &mut Wire, packet: &Packet) {
        let outgoing = &mut self.outgoing;
        let limit = packet.expects + u64::from(packet.window);
        outgoing.limit = outgoing.limit.max(limit);
        let mut has_progressed = false;
        while outgoing.sent.front().is_some_and(|part| part.end() <= packet.expects) {
            let part = outgoing.sent.pop_front();
            outgoing.buffered -= part.and_then(|part| part.bytes).map_or(0, |bytes| bytes.len());
            has_progressed = true;
        }
        let resends = wire.recovers_fast && has_progressed && outgoing.attempts > 0;
        if has_progressed {
            let now = wire.now;
            self.is_open = true;
            if let Some((_, sent)) =
                outgoing.measured.take_if(|(place, _)| *place <= packet.expects)
            {
                outgoing.measure(now.since(sent).as_nanos());
            }
            outgoing.timeout = outgoing.estimate();
            outgoing.waits_since = (!outgoing.sent.is_empty()).then_some(now);
            outgoing.attempts = 0;
            outgoing.repeat_at =
                (!outgoing.sent.is_empty()).then(|| now + Duration::from_nanos(outgoing.timeout));
            if outgoing.buffered < BUFFER {
                wire.report(Event::Writable(Socket::Stream(self.stream)));
            }
        } else if outgoing.sent.is_empty() {
            // The peer is alive, but has no room.
            outgoing.attempts = 0;
        }
        if resends {
            // Karn's algorithm: the acknowledgement of a retransmission measures nothing.
            outgoing.measured = None;
            let sent = std::mem::take(&mut outgoing.sent);
            sent.iter().for_each(|part| self.send(wire, part.form, part.at, part.bytes.clone()));
            self.outgoing.sent = sent;
        }
        self.transmit(wire);
    }

    fn on_part(&mut self, wire: &mut Wire, part: Part) {
        if part.at > self.incoming.next {
            self.incoming.early.insert(part.at, part);
            return;
        }
        if part.at < self.incoming.next {
            // A retransmission, so the acknowledgement was lost.
            return self.acknowledge(wire);
        }
        let is_data = part.form == Form::Data;
        self.take(part);
        while let Some(next) = self.incoming.early.remove(&self.incoming.next) {
            self.take(next);
        }
        wire.report(Event::Readable(Socket::Stream(self.stream)));
        if !is_data || self.incoming.owed >= 2 {
            self.acknowledge(wire);
        } else if self.incoming.acknowledge_at.is_none() {
            self.incoming.acknowledge_at = Some(wire.now + DELAYED_ACK);
        }
    }

    fn take(&mut self, part: Part) {
        self.incoming.next = part.end();
        match part.form {
            Form::Fin => self.incoming.has_ended = true,
            Form::Data => {
                self.incoming.owed += 1;
                self.incoming.unread += part.bytes.as_ref().map_or(0, |bytes| bytes.len());
                self.incoming.ready.push_back(part.bytes);
            }
            _ => {}
        }
    }

    fn write_part(&mut self, wire: &mut Wire, form: Form, bytes: Bytes) {
        self.outgoing.unsent.push_back(Part { at: 0, form, bytes });
        self.transmit(wire);
    }

    /// Sends what the receiver has room for. The last part may be larger than the rest of the room.
    fn transmit(&mut self, wire: &mut Wire) {
        while let Some(mut part) = self.outgoing.unsent.pop_front() {
            let outgoing = &mut self.outgoing;
            if part.bytes.is_some() && outgoing.next >= outgoing.limit {
                outgoing.unsent.push_front(part);
                break;
            }
            part.at = outgoing.next;
            outgoing.next = part.end();
            if outgoing.measured.is_none() {
                outgoing.measured = Some((outgoing.next, wire.now));
            }
            let (at, form, bytes) = (part.at, part.form, part.bytes.clone());
            outgoing.waits_since.get_or_insert(wire.now);
            outgoing.sent.push_back(part);
            self.send(wire, form, at, bytes);
        }
        let outgoing = &mut self.outgoing;
        let waits = !outgoing.sent.is_empty() || !outgoing.unsent.is_empty();
        if waits && outgoing.repeat_at.is_none() {
            outgoing.repeat_at = Some(wire.now + Duration::from_nanos(outgoing.timeout));
        }
    }

    fn acknowledge(&mut self, wire: &mut Wire) {
        self.send(wire, Form::Ack, self.outgoing.next, None);
    }

    /// Closes it with a reset.
    pub(super) fn abandon(&mut self, wire: &mut Wire) {
        self.resets_on_close = true;
        self.close(wire);
    }

    fn reset(&mut self, wire: &mut Wire) {
        self.send(wire, Form::Reset, self.outgoing.next, None);
        self.fail(wire, Errno::ConnReset);
    }

    /// Sends a packet, which also acknowledges everything that has arrived.
    fn send(&mut self, wire: &mut Wire, form: Form, at: u64, bytes: Bytes) {
        let incoming = &mut self.incoming;
        let room = incoming.room();
        incoming.told = incoming.next + room as u64;
        incoming.owed = 0;
        incoming.acknowledge_at = None;
        let packet = Packet {
            form,
            from: self.route.local,
            to: self.route.remote,
            connection: self.number,
            at,
            expects: incoming.next,
            window: room as u32,
            bytes,
        };
        wire.send(self.route.peer, packet);
    }
}

impl Outgoing {
    /// RFC 6298, 2.2 and 2.3.
    fn measure(&mut self, sample: u64) {
        self.round_trip = Some(match self.round_trip {
            None => (sample, sample / 2),
            Some((smooth, varies)) => {
                let varies = (3 * varies + smooth.abs_diff(sample)) / 4;
                ((7 * smooth + sample) / 8, varies)
            }
        });
    }

    fn estimate(&self) -> u64 {
        self.round_trip.map_or(FIRST_TIMEOUT, |(smooth, varies)| {
            (smooth + 4 * varies).clamp(LEAST_TIMEOUT, MOST_TIMEOUT)
        })
    }
}
