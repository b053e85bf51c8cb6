//! Messages, and records on disk.

use sim_protocol_parts::prelude::*;

/// The version of a key. Newer writes have higher versions, and no two writes have the same.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by}")]
pub struct Version {
    /// Higher than that of every write acknowledged before.
    pub number: u64,
    /// The coordinator that gave it, since two coordinators may use the same number.
    pub by: NodeId,
}

/// A copy of a key.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Stored {
    /// The version of the write that it comes from.
    pub version: Version,
    /// The value; `None` if the key was deleted, or never written.
    pub value: Option<u64>,
}

impl Stored {
    /// The copy of a key that was never written: its version is below all others.
    pub const NOTHING: Self = Self { version: Version { number: 0, by: NodeId(0) }, value: None };
}

/// A message between nodes. All but the last belong to a request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A coordinator asks for the copy of a key.
    #[debug("Read({id}, {key:?})")]
    Read {
        /// The request.
        id: RequestId,
        /// The key.
        key: Key,
    },
    /// A node reports its copy.
    #[debug("Value({id}, {key:?} = {stored:?})")]
    Value {
        /// The request.
        id: RequestId,
        /// The key.
        key: Key,
        /// The copy.
        stored: Stored,
    },
    /// A coordinator sends a version to store.
    #[debug("Write({id}, {key:?} = {stored:?})")]
    Write {
        /// The request.
        id: RequestId,
        /// The key.
        key: Key,
        /// The copy to store.
        stored: Stored,
    },
    /// A node has that version on disk, or a newer one.
    #[debug("Written({id}, {version:?})")]
    Written {
        /// The request.
        id: RequestId,
        /// The version that it was sent.
        version: Version,
    },
    /// All copies of a node.
    Copies(Rc<BTreeMap<Key, Stored>>),
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next anti-entropy message is due.
    AntiEntropy,
}

/// A record on disk: a new copy of a key.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Record {
    /// The key.
    pub key: Key,
    /// The copy.
    pub stored: Stored,
    /// The request, if this node coordinated the write and gave it its version.
    pub chosen_for: Option<RequestId>,
}

/// `7 (3/n1)`: a value, and its version.
impl fmt::Debug for Stored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.value, self.version.number) {
            (Some(value), _) => write!(f, "{value} ({:?})", self.version),
            (None, 0) => f.write_str("nothing"),
            (None, _) => write!(f, "deleted ({:?})", self.version),
        }
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { key, stored, chosen_for } = self;
        match chosen_for {
            Some(id) => write!(f, "Chosen({id}, {key:?} = {stored:?})"),
            None => write!(f, "Copy({key:?} = {stored:?})"),
        }
    }
}
