//! Client requests, messages and disk records.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::dots::{Dot, DotSet};
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{ConsistencyLevel, ReplicaPlacement, Siblings};

/// A batch of keys, each with its values and causal context.
pub type SiblingsByKey = BTreeMap<Key, Rc<Siblings>>;

/// An operation requested by a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum ClientOperation {
    /// A key-value command.
    #[debug("{command:?} at {}", level.name())]
    Command {
        /// The read, write or deletion to execute.
        command: Command,
        /// How many replicas must respond.
        level: ConsistencyLevel,
    },
    /// Adds a node to the ring.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a node from the ring.
    #[debug("remove {_0}")]
    Remove(NodeId),
}

/// An operation together with the client's causal context.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation to execute.
    pub ask: ClientOperation,
    /// The writes to this key that the client has seen.
    pub seen: DotSet,
}

/// A reply to a client or an administrator.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The write succeeded and was assigned this version.
    #[debug("done ({_0:?})")]
    Written(Dot),
    /// The values that were read.
    #[debug("{_0:?}")]
    Values(Rc<Siblings>),
    /// The membership change has completed.
    #[debug("done")]
    Done,
}

/// The metadata of a client's write.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct WriteMetadata {
    /// The request that made the write.
    pub id: RequestId,
    /// The version assigned to the write.
    pub dot: Dot,
    /// The writes that the client had seen, which this write replaces.
    pub over: DotSet,
    /// The requested consistency level.
    pub level: ConsistencyLevel,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Announces the current ring. The membership manager sends this message as its heartbeat. It is also sent to any
    /// node that is found to be using an outdated ring.
    Ring(Rc<ReplicaPlacement>),
    /// The reply to a heartbeat.
    #[debug("Alive({epoch}, {})", if *settled { "settled" } else { "not settled" })]
    Alive {
        /// The version of the ring that the sender uses.
        epoch: u64,
        /// Whether the sender has received all of the keys that the current membership change assigns to it.
        settled: bool,
    },
    /// Forwards an administrator's request to the node that manages the membership.
    #[debug("Order({id}, {order:?})")]
    Order {
        /// The ID of the client's request.
        id: RequestId,
        /// The requested membership change.
        order: ClientOperation,
    },
    /// A coordinator asks a replica for its copy of a key.
    #[debug("Read({id}, {epoch}, {key:?})")]
    Read {
        /// The ID of the client's request.
        id: RequestId,
        /// The version of the ring that the coordinator uses.
        epoch: u64,
        /// The key to read.
        key: Key,
    },
    /// A replica's response to `Read`.
    #[debug("Value({id}, {epoch}, {copy:?})")]
    Value {
        /// The ID of the client's request.
        id: RequestId,
        /// The version of the ring that the coordinator used for the read.
        epoch: u64,
        /// The replica's copy of the key.
        copy: Rc<Siblings>,
    },
    /// A coordinator sends a replica a copy of a key to merge and store.
    #[debug("Write({id}, {epoch}, {key:?} = {copy:?})")]
    Write {
        /// The ID of the client's request.
        id: RequestId,
        /// The version of the ring that the coordinator uses.
        epoch: u64,
        /// The key to write.
        key: Key,
        /// The values to merge, with their causal context.
        copy: Rc<Siblings>,
    },
    /// Acknowledges that the copy sent in `Write` is on disk.
    #[debug("Written({id}, {epoch})")]
    Written {
        /// The ID of the client's request.
        id: RequestId,
        /// The version of the ring that the sender uses.
        epoch: u64,
    },
    /// Requests the keys that a membership change assigns to the sender. It is sent to the nodes that replicated those
    /// keys before the change.
    #[debug("Fetch({epoch})")]
    Fetch {
        /// The version of the ring in which the membership change is taking place.
        epoch: u64,
    },
    /// The response to `Fetch`.
    #[debug("Keys({epoch}, {copies:?})")]
    Keys {
        /// The version of the ring in which the membership change is taking place.
        epoch: u64,
        /// The copies of all requested keys.
        copies: Rc<SiblingsByKey>,
    },
    /// Keys and values that the sender believes the receiver is missing.
    Copies(Rc<SiblingsByKey>),
    /// Acknowledges a `Copies` message. It contains the values that the sender has for the same keys after merging that
    /// message.
    Have(Rc<SiblingsByKey>),
    /// Hashes of the keys that the sender and the receiver both replicate.
    #[debug("Hashes({epoch}, {:016x})", content(hashes))]
    Hashes {
        /// The version of the ring that the sender uses.
        epoch: u64,
        /// One hash for each part of the key space.
        hashes: Rc<[u64]>,
    },
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Triggers the periodic heartbeat, key transfers and anti-entropy.
    Tick,
    /// Replicas have not answered this request in time.
    Late(RequestId),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Record {
    /// The node switched to a new version of the ring.
    Ring {
        /// The members and their ring positions.
        placement: Rc<ReplicaPlacement>,
        /// The administrator's request that caused the change. Only the node that manages the membership records this.
        order: Option<RequestId>,
    },
    /// The node's copy of a key changed.
    Copy {
        /// The key that changed.
        key: Key,
        /// The key's new values, with their causal context.
        copy: Rc<Siblings>,
        /// The write that produced this copy, if this node is its coordinator.
        write: Option<WriteMetadata>,
    },
    /// The node handed off this key and dropped its copy.
    Dropped(Key),
}

impl ReadWriteRequest for ClientOperation {
    /// Returns `true` for reads and also for membership changes, so that clients may retry a membership change at any
    /// node. This is safe because every such request is forwarded to the membership manager, which executes it only
    /// once.
    fn is_read(&self) -> bool {
        match self {
            Self::Command { command, .. } => command.is_read(),
            Self::Add(_) | Self::Remove(_) => true,
        }
    }
}

/// Formats the operation and its consistency level, such as `put x 5 at one`, followed by any writes that the client
/// had seen.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.ask)?;
        if self.seen.is_empty() { Ok(()) } else { write!(f, " (seen {:?})", self.seen) }
    }
}

impl fmt::Debug for WriteMetadata {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} as {:?}", self.id, self.dot)?;
        if self.over.is_empty() { Ok(()) } else { write!(f, " over {:?}", self.over) }
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ring { placement, .. } => write!(f, "Ring({placement:?})"),
            Self::Copy { key, copy, write: Some(write) } => {
                write!(f, "Written({}, {key:?} = {copy:?})", write.id)
            }
            Self::Copy { key, copy, write: None } => write!(f, "Copy({key:?} = {copy:?})"),
            Self::Dropped(key) => write!(f, "Dropped({key:?})"),
        }
    }
}
