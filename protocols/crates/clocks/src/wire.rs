//! Events, timestamps, messages and requests.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::prelude::*;

use super::{HybridTimestamp, LamportTimestamp, VectorTimestamp};

/// Identifies an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{node}#{number}")]
pub struct EventId {
    /// The node on which the event occurred.
    pub node: NodeId,
    /// The event's sequence number on its node, starting at 1.
    pub number: u64,
}

/// An event on a node. Its timestamps never change once they are assigned.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
#[debug("{id:?}({input:?}: {stamp:?})")]
pub struct Event {
    /// The event's ID.
    pub id: EventId,
    /// The request or message that triggered the event.
    pub input: EventTrigger,
    /// The event's timestamps.
    pub stamp: EventTimestamps,
}

impl Event {
    /// Returns a sort key for a total order that respects causality: the Lamport time, followed by the node. Vector
    /// timestamps cannot be used for sorting, because they leave concurrent events unordered.
    #[must_use]
    pub const fn place(&self) -> (LamportTimestamp, NodeId) {
        (self.stamp.lamport, self.id.node)
    }
}

/// The input that triggered an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum EventTrigger {
    /// A client's request to do local work or send a message.
    #[debug("{_0}")]
    Request(RequestId),
    /// The arrival of a message, identified by the ID of its send event.
    #[debug("message of {_0:?}")]
    Message(EventId),
}

/// An event's timestamp according to each clock.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
#[debug("wall {wall}, Lamport {lamport:?}, vector {vector:?}, hybrid {hybrid:?}")]
pub struct EventTimestamps {
    /// The reading of the node's wall clock.
    pub wall: Time,
    /// The Lamport timestamp.
    pub lamport: LamportTimestamp,
    /// The vector timestamp.
    pub vector: VectorTimestamp,
    /// The hybrid logical timestamp.
    pub hybrid: HybridTimestamp,
}

/// A message between nodes. It carries the event recorded when it was sent, including that event's timestamps.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
#[debug("Message({:?}: {:?})", self.0.id, self.0.stamp)]
pub struct Message(pub Rc<Event>);

/// A client request. The node records an event for the request and replies with that event, including its timestamps.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Creates a local event.
    #[debug("work")]
    Work,
    /// Sends a message to the given node.
    #[debug("send {_0}")]
    Send(NodeId),
}

impl ReadWriteRequest for Request {
    fn is_read(&self) -> bool {
        false
    }
}
