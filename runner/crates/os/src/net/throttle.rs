//! Slows down a node that keeps failing to connect or to resolve a name.
//!
//! A retry loop without a delay makes thousands of attempts in a simulated second, so an outage of two minutes would take
//! hours to simulate. Only the packet that reports a failure is held back, so an event loop goes on serving meanwhile.

use std::collections::VecDeque;

use sim_core::{Duration, NodeId, Time};

use super::addresses::NAME_SERVER;
use super::connection::ConnectionKey;
use super::packet::PacketType;
use super::{NetworkStack, Packet, name_server};

/// How long each failure takes once `BUSY_FAILURES` of them have occurred within this same time.
pub const FAILURE_DELAY: Duration = Duration::from_millis(100);
const BUSY_FAILURES: usize = 100;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Attempt {
    Connection,
    Lookup,
}

/// The failures of a node since its last success.
#[derive(Default)]
pub(super) struct FailureThrottle {
    /// The times of the latest failures. It stops changing once it is full.
    recent: VecDeque<Time>,
    latest: Option<Attempt>,
    /// The packets that report a failure, each with the time of its delivery and its sender.
    held: VecDeque<(Time, NodeId, Packet)>,
    unreported_rate: Option<u64>,
}

impl FailureThrottle {
    /// Returns when the program may learn of the failure, unless that is at once.
    fn on_failure(&mut self, attempt: Attempt, now: Time) -> Option<Time> {
        self.latest = Some(attempt);
        if self.recent.len() == BUSY_FAILURES {
            return Some(now + FAILURE_DELAY);
        }
        self.recent.retain(|time| now <= *time + FAILURE_DELAY);
        self.recent.push_back(now);
        if self.recent.len() == BUSY_FAILURES {
            let span = now.max(self.recent[0]).since(self.recent[0]).as_nanos();
            let gaps = BUSY_FAILURES as u64 - 1;
            self.unreported_rate = Some(gaps * Duration::from_secs(1).as_nanos() / span.max(1_000));
        }
        None
    }

    fn on_success(&mut self, attempt: Attempt) {
        // A loop whose connections are refused resolves its name each time.
        if attempt == Attempt::Connection || self.latest == Some(Attempt::Lookup) {
            self.recent.clear();
        }
    }

    pub(super) fn next_delivery(&self) -> Option<Time> {
        self.held.front().map(|(time, ..)| *time)
    }
}

impl NetworkStack {
    /// Makes each failed connection or lookup take [`FAILURE_DELAY`] after a burst of them, until one succeeds.
    #[must_use]
    pub fn with_failure_throttle(mut self) -> Self {
        self.throttle = Some(Box::default());
        self
    }

    /// Counts a connection that has failed without sending a packet. Returns until when its thread has to wait, if at all.
    pub fn note_unreachable(&mut self) -> Option<Time> {
        self.throttle.as_mut()?.on_failure(Attempt::Connection, self.interface.now)
    }

    /// Returns the failures per second, if the node has begun to be slowed down since the last call.
    pub fn take_failure_rate(&mut self) -> Option<u64> {
        self.throttle.as_mut()?.unreported_rate.take()
    }

    /// Returns the packet, unless it is to be delivered later.
    pub(super) fn throttled(&mut self, from: NodeId, packet: Packet) -> Option<Packet> {
        let outcome = self.throttle.as_ref().and_then(|_| self.outcome_of(from, &packet));
        let (Some((attempt, is_success)), Some(throttle)) = (outcome, &mut self.throttle) else {
            return Some(packet);
        };
        if is_success {
            throttle.on_success(attempt);
        } else if let Some(time) = throttle.on_failure(attempt, self.interface.now) {
            throttle.held.push_back((time, from, packet));
            self.advance_timer(Some(time));
            return None;
        }
        Some(packet)
    }

    pub(super) fn deliver_held_packets(&mut self, now: Time) {
        while let Some(throttle) = &mut self.throttle
            && throttle.next_delivery().is_some_and(|time| time <= now)
            && let Some((_, from, packet)) = throttle.held.pop_front()
        {
            self.deliver(from, packet);
        }
    }

    /// Returns the attempt that a packet decides, if any, and whether that has succeeded.
    fn outcome_of(&self, from: NodeId, packet: &Packet) -> Option<(Attempt, bool)> {
        match packet.packet_type {
            PacketType::Datagram if from == NAME_SERVER => {
                Some((Attempt::Lookup, name_server::has_address(packet.bytes.as_ref()?)?))
            }
            kind @ (PacketType::SynAck | PacketType::Reset) => {
                let route = ConnectionKey { peer: from, local: packet.to, remote: packet.from };
                let own = self.connection(*self.routes.get(&route)?);
                let is_connecting = !own.is_open && own.accepted_at.is_none();
                (is_connecting && own.number == packet.connection)
                    .then_some((Attempt::Connection, kind == PacketType::SynAck))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, SocketAddr};

    use super::*;

    /// Connects to a port of the node itself at this time. Returns whether the outcome is known at once.
    fn is_prompt(node: &mut NetworkStack, port: u16, micros: u64) -> bool {
        node.set_time(Time::from_nanos(micros * 1_000));
        let to = node.route(SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port)).unwrap();
        let stream = node.connect(0, to).unwrap();
        while node.deliver_local_packet() {}
        node.connection(stream).is_established() || node.connection(stream).has_error()
    }

    fn node() -> NetworkStack {
        let mut node = NetworkStack::new(NodeId(0), 1, &["a"], 0).with_failure_throttle();
        node.listen(SocketAddr::new(Ipv4Addr::LOCALHOST.into(), 80), 8).unwrap();
        node
    }

    #[test]
    fn a_burst_of_failures_delays_the_next_ones_until_a_success() {
        let node = &mut node();
        assert!((0..100).all(|attempt| is_prompt(node, 81, attempt * 1_000)));
        assert_eq!(node.take_failure_rate(), Some(1_000));
        assert!(!is_prompt(node, 81, 100_000));
        let due = Time::ZERO + Duration::from_millis(200);
        assert_eq!(node.timer(), Some(due));
        node.on_timer(due);
        assert!(node.connections.iter().all(|(_, it)| it.has_error()));
        assert!(!is_prompt(node, 81, 900_000));
        assert!(is_prompt(node, 80, 900_001) && is_prompt(node, 81, 900_002));
    }

    #[test]
    fn slower_failures_are_not_delayed() {
        let node = &mut node();
        assert!((0..300).all(|attempt| is_prompt(node, 81, attempt * 1_100)));
        assert_eq!(node.take_failure_rate(), None);
    }
}
