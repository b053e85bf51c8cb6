//! The TCP and UDP stack of a node, and its Unix stream sockets.
//!
//! A [`Network`] performs no I/O and never blocks. The front end sets its clock, gives it the packets
//! that arrive, and fires its timer. An operation that would have to wait fails with
//! [`Errno::Again`]. After each call, the front end takes the [`Event`]s: packets to send, and the
//! sockets on which such an operation is worth another attempt.
//!
//! A socket is a small value that is valid until it is closed. Methods panic if they are given one
//! that is not.

mod addresses;
mod connection;
mod packet;
mod ports;
mod tcp;
mod udp;

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use sim_core::hash::content;
use sim_core::{NodeId, Time};
use slab::Slab;

use self::addresses::{LOOPBACK, PATHS};
pub use self::addresses::{Peer, address};
use self::connection::Route;
pub use self::connection::{Connection, Keepalive, Timeouts};
use self::packet::Form;
pub use self::packet::Packet;
pub use self::ports::Binding;
use self::ports::Ports;
use self::tcp::Listener;
pub use self::udp::LONGEST_DATAGRAM;
use self::udp::Mailbox;
use crate::{Errno, Result};

/// The first port that a program gets without asking for one.
const EPHEMERAL: u16 = 49_152;

/// One end of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Stream(usize);

/// A socket of any kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Socket {
    /// One end of a connection.
    Stream(Stream),
    /// A socket that accepts connections.
    Listener(Binding),
    /// A UDP socket.
    Datagram(Binding),
}

/// Something that the front end must act on.
#[derive(Clone, Debug)]
pub enum Event {
    /// A packet leaves for another node.
    Send(NodeId, Packet),
    /// Reading or accepting may no longer have to wait. This is an edge in the sense of `epoll`.
    Readable(Socket),
    /// Writing may no longer have to wait.
    Writable(Socket),
    /// A closed socket has nothing more to send, so a new socket can get the same value.
    Gone(Socket),
}

/// The sockets of a node, from a start to the next crash.
pub struct Network {
    wire: Wire,
    nodes: u32,
    hosts: Vec<String>,
    /// Makes two processes of a node number their connections and ports differently.
    salt: u64,
    /// The number of sockets that it has opened.
    opened: u64,
    connections: Slab<Connection>,
    routes: BTreeMap<Route, Stream>,
    listeners: Ports<Listener>,
    mailboxes: Ports<Mailbox>,
    /// The ports that stand for the paths of Unix sockets.
    paths: BTreeMap<String, u16>,
    timer: Option<Time>,
    /// The connections that have received a packet since the timer was last planned.
    owing: Vec<Stream>,
}

/// What a connection needs of its node: the time, and a way out.
struct Wire {
    me: NodeId,
    now: Time,
    /// See [`Network::with_fast_recovery`].
    recovers_fast: bool,
    /// Packets from the node to itself, each with its sender. They do not use the simulated network.
    loopback: VecDeque<(NodeId, Packet)>,
    events: VecDeque<Event>,
}

impl Wire {
    #[inline]
    fn send(&mut self, to: NodeId, packet: Packet) {
        if [self.me, LOOPBACK, PATHS].contains(&to) {
            self.loopback.push_back((to, packet));
        } else {
            self.report(Event::Send(to, packet));
        }
    }

    /// Answers a packet that no socket has received.
    fn refuse(&mut self, sender: NodeId, packet: Packet, form: Form) {
        self.send(sender, Packet { form, from: packet.to, to: packet.from, bytes: None, ..packet });
    }

    #[inline]
    fn report(&mut self, event: Event) {
        self.events.push_back(event);
    }
}

/// The interface to the simulation.
impl Network {
    /// The network of the node `me`, one of this many nodes. `hosts` names them in their order.
    #[must_use]
    pub fn new(me: NodeId, nodes: u32, hosts: &[&str], salt: u64) -> Self {
        Self {
            wire: Wire {
                me,
                now: Time::ZERO,
                recovers_fast: false,
                loopback: VecDeque::new(),
                events: VecDeque::new(),
            },
            nodes,
            hosts: hosts.iter().map(|&host| host.to_owned()).collect(),
            salt,
            opened: 0,
            connections: Slab::new(),
            routes: BTreeMap::new(),
            listeners: Ports::default(),
            mailboxes: Ports::default(),
            paths: BTreeMap::new(),
            timer: None,
            owing: Vec::new(),
        }
    }

    /// Once a retransmission is acknowledged, connections resend everything else that is outstanding,
    /// much as Linux does. Otherwise each lost segment waits for a timeout of its own, which the saved
    /// failures of tokio services depend on.
    #[must_use]
    pub const fn with_fast_recovery(mut self) -> Self {
        self.wire.recovers_fast = true;
        self
    }

    /// Sets the node's monotonic clock.
    pub const fn set_time(&mut self, now: Time) {
        self.wire.now = now;
    }

    /// Returns whether [`next_event`](Self::next_event) would return an event.
    #[must_use]
    pub fn has_event(&self) -> bool {
        !self.wire.events.is_empty()
    }

    /// Removes and returns the oldest event.
    #[inline]
    pub fn next_event(&mut self) -> Option<Event> {
        self.wire.events.pop_front()
    }

    /// Handles a packet that has arrived.
    pub fn on_packet(&mut self, from: NodeId, packet: Packet) {
        match packet.form {
            Form::Datagram => self.on_datagram(from, packet),
            Form::Unreachable => self.on_unreachable(from, &packet),
            _ => self.on_segment(from, packet),
        }
    }

    /// Whether a packet from the node to itself is waiting.
    #[must_use]
    pub fn has_local_packet(&self) -> bool {
        !self.wire.loopback.is_empty()
    }

    /// Handles the next packet from the node to itself, and returns whether there was one.
    pub fn deliver_local_packet(&mut self) -> bool {
        let sent = self.wire.loopback.pop_front();
        sent.map(|(from, packet)| self.on_packet(from, packet)).is_some()
    }

    /// Whether a connection has received a packet since [`plan_timer`](Self::plan_timer). The program
    /// should run before the next call of that, because its reply makes a delayed acknowledgement
    /// unnecessary.
    #[must_use]
    pub const fn has_news(&self) -> bool {
        !self.owing.is_empty()
    }

    /// Includes the delayed acknowledgements in the [`timer`](Self::timer).
    pub fn plan_timer(&mut self) {
        while let Some(Stream(slot)) = self.owing.pop() {
            self.advance_timer(self.connections.get(slot).and_then(Connection::acknowledges_at));
        }
    }

    /// The time at which [`on_timer`](Self::on_timer) is due.
    #[must_use]
    pub const fn timer(&self) -> Option<Time> {
        self.timer
    }

    /// Retransmits and acknowledges whatever is due at this time.
    pub fn on_timer(&mut self, now: Time) {
        let next = |it: &Connection| it.repeats_at().into_iter().chain(it.acknowledges_at()).min();
        let due = |(slot, connection): (usize, &Connection)| {
            next(connection).filter(|at| *at <= now).map(|_| Stream(slot))
        };
        for stream in self.connections.iter().filter_map(due).collect::<Vec<_>>() {
            self.act(stream, |connection, wire| connection.on_timer(wire, now));
        }
        self.timer = self.connections.iter().filter_map(|(_, it)| next(it)).min();
    }

    /// Makes the timer fire no later than this.
    fn advance_timer(&mut self, at: Option<Time>) {
        self.timer = self.timer.into_iter().chain(at).min();
    }

    /// The binding for a local address. If its port is 0, a free one is chosen.
    fn bind(&self, at: SocketAddr, is_taken: impl Fn(Binding) -> bool) -> Result<Binding> {
        let binding = |port| Binding::of(SocketAddr::new(at.ip(), port));
        self.free_port(at.port(), |port| is_taken(binding(port))).map(binding)
    }

    /// The port that the program wants, or any free one if that is 0.
    fn free_port(&self, wanted: u16, is_taken: impl Fn(u16) -> bool) -> Result<u16> {
        if wanted != 0 {
            return if is_taken(wanted) { Err(Errno::AddrInUse.into()) } else { Ok(wanted) };
        }
        let count = u16::MAX - EPHEMERAL;
        let first = (content(&(self.salt, self.opened)) % u64::from(count)) as u16;
        let mut ports = (0..count).map(|next| EPHEMERAL + (first + next) % count);
        Ok(ports.find(|port| !is_taken(*port)).ok_or(Errno::AddrNotAvail)?)
    }
}

#[cfg(test)]
mod tests;
