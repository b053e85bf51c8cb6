//! Messages, and records on disk.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::Entry;

/// The value of a key, and the version that the database gave it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Row {
    /// The number of writes of the key so far.
    pub version: u64,
    /// The value; `None` if the key was deleted, or never written.
    pub value: Option<u64>,
}

/// `7 (version 3)`
impl fmt::Debug for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{value} (version {})", self.version),
            None => write!(f, "nothing (version {})", self.version),
        }
    }
}

/// The permission of a replica to fill an entry. Each has another number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lease(pub u64);

/// The leases that a coordinator has received, by replica.
pub type Leases = Rc<BTreeMap<NodeId, Lease>>;

/// A message between nodes, for a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A coordinator asks a replica for its copy.
    Get(RequestId, Key),
    /// The replica has a copy.
    Hit(RequestId, Row),
    /// The replica has none, and gives a lease to fill it.
    Miss(RequestId, Lease),
    /// A coordinator reads the database, with the leases that it has received.
    Read(RequestId, Key, Leases),
    /// A coordinator sends a write to the database.
    Write(RequestId, Command),
    /// The database returns the row that it has read or written, and the leases, which are older.
    Row(RequestId, Key, Row, Leases),
    /// A replica is to keep this copy, if its lease is valid.
    Fill(RequestId, Key, Row, Lease),
    /// A replica is to drop its copy if that is older than this version.
    Invalidate(RequestId, Key, u64),
    /// The replica has nothing older than this version.
    Ack(RequestId, Key, u64),
}

/// A timer of a cache node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The entries whose time to live is over are dropped.
    Sweep,
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A write that the database has executed.
    Row(RequestId, Key, Row),
    /// An entry of a cache node. Only a flawed one has a disk.
    Entry(Key, Entry),
}
