//! Identifiers and messages.

use sim_protocol_parts::prelude::*;

/// A document. Its hash is the key under which it is stored.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct Document(pub u64);

/// The identifier of a node or a document.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{:04x}…", self.0 >> 48)]
pub struct Id(pub u64);

impl Id {
    /// The identifier of a node: random, but the same in all runs.
    #[must_use]
    pub fn of(node: NodeId) -> Self {
        Self(content(&node))
    }

    /// The distance between two identifiers: the number that their exclusive or is.
    #[must_use]
    pub const fn distance(self, other: Self) -> u64 {
        self.0 ^ other.0
    }
}

impl From<Document> for Id {
    fn from(document: Document) -> Self {
        Self(content(&("document", document)))
    }
}

/// A node with its identifier.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{node}")]
pub struct Contact {
    /// The node.
    pub node: NodeId,
    /// Its identifier.
    pub id: Id,
}

impl From<NodeId> for Contact {
    fn from(node: NodeId) -> Self {
        Self { node, id: Id::of(node) }
    }
}

/// The number of a lookup, or of the requests that store one document. No node uses one twice.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct Number(pub u64);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// Which nodes are closest to this identifier?
    FindNode(Number, Id),
    /// The same for the key of a document, unless the receiver has the document.
    FindValue(Number, Document),
    /// The closest nodes that the sender knows.
    Nodes(Number, Rc<[Contact]>),
    /// The sender has the document.
    Value(Number, Document),
    /// The receiver is to keep a replica.
    Store(Number, Document),
    /// The sender has a replica.
    Stored(Number, Document),
    /// The receiver may keep a copy for some time.
    Cache(Document),
    /// Is the receiver up?
    Ping,
    /// The sender is up.
    Pong,
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The node joins, or refreshes its buckets.
    Join,
    /// The nodes that a lookup asked and that have not answered count as down.
    Lookup(Number),
    /// The nodes that have not confirmed a replica count as down.
    Store(Number),
    /// The node of this bucket that was pinged counts as down.
    Ping(u8),
    /// Replicas are stored anew, and old cached copies are dropped.
    Republish,
}

/// A request of a client: `store 7`, `find 7`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// Stores a document.
    #[debug("store {_0:?}")]
    Store(Document),
    /// Asks for it.
    #[debug("find {_0:?}")]
    Find(Document),
}

/// The reply to a client: `stored 7`, `7` or `nothing`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The document has replicas.
    #[debug("stored {_0:?}")]
    Stored(Document),
    /// The document that was asked for.
    #[debug("{_0:?}")]
    Found(Document),
    /// The closest nodes do not have it.
    #[debug("nothing")]
    Nothing,
}
