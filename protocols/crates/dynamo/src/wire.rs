//! Requests of clients, messages, and records on disk.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::dots::{Dot, Dots};
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{Level, Placement, Siblings};

/// The copies of some keys.
pub type Copies = BTreeMap<Key, Rc<Siblings>>;

/// An operation of a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Ask {
    /// A command of the store.
    #[debug("{command:?} at {}", level.name())]
    Command {
        /// The command.
        command: Command,
        /// The number of replicas that take part.
        level: Level,
    },
    /// Adds a node to the ring.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a node from the ring.
    #[debug("remove {_0}")]
    Remove(NodeId),
}

/// A request, as nodes receive it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation.
    pub ask: Ask,
    /// The writes of its key that the client has seen.
    pub seen: Dots,
}

/// A reply.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The write has this version.
    #[debug("done ({_0:?})")]
    Written(Dot),
    /// The values that were read.
    #[debug("{_0:?}")]
    Values(Rc<Siblings>),
    /// The order is carried out.
    #[debug("done")]
    Done,
}

/// A write of a client.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Write {
    /// Its request.
    pub id: RequestId,
    /// Its version.
    pub dot: Dot,
    /// The writes that its client had seen, which it replaces.
    pub over: Dots,
    /// Its consistency level.
    pub level: Level,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The members of the ring: a heartbeat of the keeper, or news for a node that is behind.
    Ring(Rc<Placement>),
    /// The reply to a heartbeat.
    #[debug("Alive({epoch}, {})", if *settled { "settled" } else { "not settled" })]
    Alive {
        /// The epoch of the node.
        epoch: u64,
        /// Whether it has all keys that the change gives it.
        settled: bool,
    },
    /// A node passes on the order of an administrator.
    #[debug("Order({id}, {order:?})")]
    Order {
        /// The request.
        id: RequestId,
        /// The order.
        order: Ask,
    },
    /// A coordinator asks for the copy of a key.
    #[debug("Read({id}, {epoch}, {key:?})")]
    Read {
        /// The request.
        id: RequestId,
        /// The epoch of the coordinator.
        epoch: u64,
        /// The key.
        key: Key,
    },
    /// A node reports its copy.
    #[debug("Value({id}, {epoch}, {copy:?})")]
    Value {
        /// The request.
        id: RequestId,
        /// The epoch of the coordinator.
        epoch: u64,
        /// The copy.
        copy: Rc<Siblings>,
    },
    /// A coordinator sends a copy to merge and store.
    #[debug("Write({id}, {epoch}, {key:?} = {copy:?})")]
    Write {
        /// The request.
        id: RequestId,
        /// The epoch of the coordinator.
        epoch: u64,
        /// The key.
        key: Key,
        /// The copy.
        copy: Rc<Siblings>,
    },
    /// A node has that copy on disk.
    #[debug("Written({id}, {epoch})")]
    Written {
        /// The request.
        id: RequestId,
        /// The epoch of the node.
        epoch: u64,
    },
    /// A node asks an old replica for the keys that the change gives it.
    #[debug("Fetch({epoch})")]
    Fetch {
        /// The epoch of the change.
        epoch: u64,
    },
    /// All of those keys.
    #[debug("Keys({epoch}, {copies:?})")]
    Keys {
        /// The epoch of the change.
        epoch: u64,
        /// The copies.
        copies: Rc<Copies>,
    },
    /// Copies that the receiver lacks, as far as the sender knows.
    Copies(Rc<Copies>),
    /// The receiver's own copies of these keys, after it has merged them.
    Have(Rc<Copies>),
    /// Hashes of the copies that sender and receiver both should have.
    #[debug("Hashes({epoch}, {:016x})", content(hashes))]
    Hashes {
        /// The epoch of the sender.
        epoch: u64,
        /// One hash for each part of the key space.
        hashes: Rc<[u64]>,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next heartbeat, transfer and comparison are due.
    Tick,
    /// Replicas have not answered this request in time.
    Late(RequestId),
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Record {
    /// It entered an epoch.
    Ring {
        /// The members, and their places.
        placement: Rc<Placement>,
        /// The order that led to it, on the disk of the keeper.
        order: Option<RequestId>,
    },
    /// A new copy of a key.
    Copy {
        /// The key.
        key: Key,
        /// The copy.
        copy: Rc<Siblings>,
        /// The client's write that led to it, if this node coordinates one.
        write: Option<Write>,
    },
    /// It has handed a key over, and dropped its copy.
    Dropped(Key),
}

impl MayBeRead for Ask {
    /// An order counts as a read: only the keeper executes it, and does so once, whichever nodes pass it on.
    fn is_read(&self) -> bool {
        match self {
            Self::Command { command, .. } => command.is_read(),
            Self::Add(_) | Self::Remove(_) => true,
        }
    }
}

/// `put x 5 at one`, followed by the writes that its client had seen, if any.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.ask)?;
        if self.seen.is_empty() { Ok(()) } else { write!(f, " (seen {:?})", self.seen) }
    }
}

impl fmt::Debug for Write {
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
