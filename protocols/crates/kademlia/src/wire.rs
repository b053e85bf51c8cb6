//! Identifiers and messages.

use sim_protocol_parts::prelude::*;

/// A document. Its hash is the key under which it is stored.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct Document(pub u64);

/// The identifier of a node or a document.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{:04x}…", self.0 >> 48)]
pub struct KademliaId(pub u64);

impl KademliaId {
    /// Returns the identifier of `node`, which is pseudorandom but the same in every run.
    #[must_use]
    pub fn of(node: NodeId) -> Self {
        Self(content(&node))
    }

    /// Returns the XOR distance between two identifiers.
    #[must_use]
    pub const fn distance(self, other: Self) -> u64 {
        self.0 ^ other.0
    }
}

impl From<Document> for KademliaId {
    fn from(document: Document) -> Self {
        Self(content(&("document", document)))
    }
}

/// A routing table contact: a node's address and its Kademlia identifier.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{node}")]
pub struct Contact {
    /// The address to which messages for the node are sent.
    pub node: NodeId,
    /// The node's position in the identifier space.
    pub id: KademliaId,
}

impl From<NodeId> for Contact {
    fn from(node: NodeId) -> Self {
        Self { node, id: KademliaId::of(node) }
    }
}

/// Identifies a lookup or a store operation. A node does not reuse these numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct OperationId(pub u64);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// Asks the receiver for the contacts in its routing table that are closest to the given identifier.
    FindNode(OperationId, KademliaId),
    /// Asks the receiver for a document. If the receiver does not have the document, it replies with the contacts that
    /// are closest to the document's key.
    FindValue(OperationId, Document),
    /// A reply that lists the sender's contacts that are closest to the requested identifier.
    Nodes(OperationId, Rc<[Contact]>),
    /// Returns the requested document.
    Value(OperationId, Document),
    /// Asks the receiver to store a replica.
    Store(OperationId, Document),
    /// Acknowledges a `Store` message.
    Stored(OperationId, Document),
    /// Asks the receiver to cache a document.
    Cache(Document),
    /// Checks whether the receiver is up.
    Ping,
    /// The reply to a `Ping`.
    Pong,
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Makes the node join the network or refresh its buckets.
    Join,
    /// Checks a lookup for queries that have timed out.
    Lookup(OperationId),
    /// Fires when a store operation has waited too long for its acknowledgements.
    Store(OperationId),
    /// Fires when a ping to a bucket's least recently seen contact times out. The field is the bucket's index.
    Ping(u8),
    /// Republishes replicas and drops expired cached copies.
    Republish,
}

/// A client request, written as `store 7` or `find 7`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// Stores a document.
    #[debug("store {_0:?}")]
    Store(Document),
    /// Retrieves a document.
    #[debug("find {_0:?}")]
    Find(Document),
}

/// The reply to a client: `stored 7`, `7` or `nothing`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The document has been stored on at least one node.
    #[debug("stored {_0:?}")]
    Stored(Document),
    /// The document that was asked for.
    #[debug("{_0:?}")]
    Found(Document),
    /// The document was not found on any of the nodes closest to its key.
    #[debug("nothing")]
    Nothing,
}
