//! Messages and disk records.

use sim_protocol_parts::prelude::*;

/// The version of a key. Each write has a unique version, and newer writes have higher ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by}")]
pub struct Version {
    /// The version number. It is higher than the number of every write to the same key that was acknowledged before
    /// this write began.
    pub number: u64,
    /// The coordinator that assigned the version. It is used as a tie-breaker when two versions have the same `number`.
    pub by: NodeId,
}

/// A key's value and version, as stored by a replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct VersionedValue {
    /// The version of the write that produced the value.
    pub version: Version,
    /// The value; `None` if the key was deleted, or never written.
    pub value: Option<u64>,
}

impl VersionedValue {
    /// The state of a key that has never been written. Its version is lower than any other.
    pub const NOTHING: Self = Self { version: Version { number: 0, by: NodeId(0) }, value: None };
}

/// A message between nodes. Every message except `Copies` is sent as part of handling a client request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Sent by a coordinator to ask a replica for its copy of a key.
    #[debug("Read({id}, {key:?})")]
    Read {
        /// The ID of the client's request.
        id: RequestId,
        /// The key to read.
        key: Key,
    },
    /// A replica's response to `Read`.
    #[debug("Value({id}, {key:?} = {stored:?})")]
    Value {
        /// The ID of the client's request.
        id: RequestId,
        /// The key that was read.
        key: Key,
        /// The replica's copy of the key.
        stored: VersionedValue,
    },
    /// Sent by a coordinator to ask a replica to store a version of a key.
    #[debug("Write({id}, {key:?} = {stored:?})")]
    Write {
        /// The ID of the client's request.
        id: RequestId,
        /// The key to write.
        key: Key,
        /// The copy to store.
        stored: VersionedValue,
    },
    /// Acknowledges that the replica has this version or a newer one on disk.
    #[debug("Written({id}, {version:?})")]
    Written {
        /// The ID of the client's request.
        id: RequestId,
        /// The version being acknowledged.
        version: Version,
    },
    /// An anti-entropy message, which contains the sender's copy of every key.
    Copies(Rc<BTreeMap<Key, VersionedValue>>),
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next anti-entropy message is due.
    AntiEntropy,
}

/// A disk record that stores a new value and version for a key.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Record {
    /// The key that was written.
    pub key: Key,
    /// The key's new value and version.
    pub stored: VersionedValue,
    /// The client's request, if this node coordinated the write and assigned its version.
    pub chosen_for: Option<RequestId>,
}

/// Formats the value followed by its version, for example `7 (3/n1)`.
impl fmt::Debug for VersionedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.value, self.version.number) {
            (Some(value), _) => write!(f, "{} ({:?})", StoredValue::of(value), self.version),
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
