//! Reliable connections over the simulated network, for libraries that assume TCP. Messages arrive exactly once and in
//! order as long as neither process crashes.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::hash::{Hash, Hasher};

/// A node's incarnation number, which increases with each start. Zero means unknown.
pub(crate) type Incarnation = u64;

/// The maximum number of messages retransmitted at once.
const WINDOW: usize = 64;

/// One end of a connection.
pub(crate) struct Connection<M> {
    /// The peer's latest known incarnation.
    other: Incarnation,
    /// The number of messages that were sent.
    sent: u64,
    /// The sent messages that the peer has not acknowledged yet.
    unacknowledged: VecDeque<M>,
    /// The number of messages that were received in order.
    received: u64,
    /// Messages that arrived out of order, keyed by sequence number.
    out_of_order: BTreeMap<u64, M>,
}

/// A packet sent over a connection. Every packet acknowledges the messages received so far, and may also carry a new
/// message.
#[derive(Clone)]
pub(crate) struct Packet<M> {
    from: Incarnation,
    to: Incarnation,
    number: u64,
    received: u64,
    pub(crate) message: Option<M>,
}

/// The result of receiving a packet.
pub(crate) struct ReceiveResult<M> {
    /// Whether the packet came from a new incarnation of the peer. If so, any undelivered messages to its previous
    /// incarnation are lost.
    pub(crate) is_new: bool,
    /// The messages that can now be delivered in order.
    pub(crate) messages: Vec<M>,
    /// An acknowledgement to send.
    pub(crate) ack: Option<Packet<M>>,
}

impl<M: Clone> Connection<M> {
    pub(crate) fn to(other: Incarnation) -> Self {
        let (unacknowledged, out_of_order) = (VecDeque::new(), BTreeMap::new());
        Self { other, sent: 0, unacknowledged, received: 0, out_of_order }
    }

    /// Buffers `message` for retransmission and returns the packet to send.
    pub(crate) fn send(&mut self, me: Incarnation, message: M) -> Packet<M> {
        self.sent += 1;
        self.unacknowledged.push_back(message.clone());
        self.packet(me, self.sent, Some(message))
    }

    /// Returns the packets to retransmit after a timeout.
    pub(crate) fn retransmissions(&self, me: Incarnation) -> impl Iterator<Item = Packet<M>> {
        let first = self.sent + 1 - self.unacknowledged.len() as u64;
        let messages = self.unacknowledged.iter().take(WINDOW).cloned();
        (first..).zip(messages).map(move |(number, message)| self.packet(me, number, Some(message)))
    }

    pub(crate) fn receive(&mut self, me: Incarnation, packet: Packet<M>) -> ReceiveResult<M> {
        let is_new = packet.from > self.other;
        if is_new {
            *self = Self::to(packet.from);
        }
        let mut arrived = ReceiveResult { is_new, messages: Vec::new(), ack: None };
        if packet.from < self.other {
            return arrived;
        }
        // Ignore the contents of packets addressed to another incarnation of this node. The acknowledgement below tells
        // the sender which incarnation is current.
        if packet.to == me {
            let unacknowledged = usize::try_from(self.sent - packet.received)
                .expect("the number of unacknowledged messages fits in a usize");
            let received = self.unacknowledged.len().saturating_sub(unacknowledged);
            self.unacknowledged.drain(..received);
            if let Some(message) = packet.message.clone().filter(|_| packet.number > self.received)
            {
                self.out_of_order.insert(packet.number, message);
            }
            while let Some(message) = self.out_of_order.remove(&(self.received + 1)) {
                self.received += 1;
                arrived.messages.push(message);
            }
        }
        arrived.ack = packet.message.map(|_| self.packet(me, 0, None));
        arrived
    }

    fn packet(&self, me: Incarnation, number: u64, message: Option<M>) -> Packet<M> {
        Packet { from: me, to: self.other, number, received: self.received, message }
    }
}

impl<M: fmt::Debug> fmt::Debug for Packet<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.message {
            Some(message) => write!(f, "{message:?}"),
            None => write!(f, "Heard({})", self.received),
        }
    }
}

impl<M: Hash> Hash for Packet<M> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.from, self.to, self.number, self.received, &self.message).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns both ends of an established connection.
    fn ends() -> [Connection<char>; 2] {
        [Connection::to(1), Connection::to(1)]
    }

    #[test]
    fn messages_arrive_once_and_in_order() {
        let [mut one, mut other] = ends();
        let [a, b] = ['a', 'b'].map(|message| one.send(1, message));
        assert!(other.receive(1, b.clone()).messages.is_empty());
        let arrived = other.receive(1, a.clone());
        assert_eq!((arrived.is_new, arrived.messages), (false, vec!['a', 'b']));
        assert!(other.receive(1, b).messages.is_empty(), "a copy");
        assert_eq!(one.retransmissions(1).count(), 2);
        one.receive(1, arrived.ack.expect("a message is acknowledged"));
        assert_eq!(one.retransmissions(1).count(), 0);
    }

    #[test]
    fn a_new_process_gets_no_message_to_its_predecessor() {
        let [mut one, _] = ends();
        let late = one.send(1, 'a');
        let mut other = Connection::to(0);
        let arrived = other.receive(2, late.clone());
        assert!(arrived.is_new && arrived.messages.is_empty());
        let learns = one.receive(1, arrived.ack.expect("a message is acknowledged"));
        assert!(learns.is_new && one.retransmissions(1).next().is_none());
        let next = one.send(1, 'b');
        assert_eq!(other.receive(2, next).messages, ['b']);
        assert!(other.receive(2, late).messages.is_empty());
    }
}
