//! Events and their stamps, messages and requests.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::prelude::*;

use super::{Hybrid, Lamport, Vector};

/// The name of an event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{node}#{number}")]
pub struct EventId {
    /// Its node.
    pub node: NodeId,
    /// Its number among the events of that node, from one.
    pub number: u64,
}

/// An event of a node. It never changes: the clocks go on, and the stamp stays.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
#[debug("{id:?}({input:?}: {stamp:?})")]
pub struct Event {
    /// Its name.
    pub id: EventId,
    /// The input of the node that it is about.
    pub input: Input,
    /// Its time by each clock.
    pub stamp: Stamp,
}

impl Event {
    /// Its place in a total order of all events, in which no effect comes before its cause: by the
    /// Lamport time, and then by the node. Vector times alone cannot sort events, because
    /// concurrent ones are in no order.
    #[must_use]
    pub const fn place(&self) -> (Lamport, NodeId) {
        (self.stamp.lamport, self.id.node)
    }
}

/// The input that made an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Input {
    /// A client's request: the node works, or sends a message.
    #[debug("{_0}")]
    Request(RequestId),
    /// The receipt of a message, which another event sent.
    #[debug("message of {_0:?}")]
    Message(EventId),
}

/// The time of an event by each clock.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
#[debug("wall {wall}, Lamport {lamport:?}, vector {vector:?}, hybrid {hybrid:?}")]
pub struct Stamp {
    /// The reading of the node's wall clock.
    pub wall: Time,
    /// By the Lamport clock.
    pub lamport: Lamport,
    /// By the vector clock.
    pub vector: Vector,
    /// By the hybrid logical clock.
    pub hybrid: Hybrid,
}

/// A message to another node: the event that sent it, with its stamp.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
#[debug("Message({:?}: {:?})", self.0.id, self.0.stamp)]
pub struct Message(pub Rc<Event>);

/// A client's request. The reply is the event, with its stamp.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Something happens at the node.
    #[debug("work")]
    Work,
    /// The node sends a message to this one.
    #[debug("send {_0}")]
    Send(NodeId),
}

impl MayBeRead for Request {
    fn is_read(&self) -> bool {
        false
    }
}
