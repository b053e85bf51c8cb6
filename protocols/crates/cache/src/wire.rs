//! Messages and disk records.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::Entry;

/// A key's value, and the version that the database assigned to it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Row {
    /// The number of writes to the key so far.
    pub version: u64,
    /// The value; `None` if the key was deleted, or never written.
    pub value: Option<u64>,
}

/// Formats the row as in `7 (version 3)`.
impl fmt::Debug for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{value} (version {})", self.version),
            None => write!(f, "nothing (version {})", self.version),
        }
    }
}

/// A unique token that a replica issues on a miss, which permits the holder to fill the entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lease(pub u64);

/// The leases that a coordinator has received, by replica.
pub type Leases = Rc<BTreeMap<NodeId, Lease>>;

/// A message between nodes. Each one belongs to a client request.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A coordinator asks a replica for its copy.
    Get(RequestId, Key),
    /// A replica reports a cache hit, and returns its copy.
    Hit(RequestId, Row),
    /// A replica reports a cache miss, and issues a lease for filling the entry.
    Miss(RequestId, Lease),
    /// A coordinator reads a key from the database, and attaches the leases that it has received from replicas.
    Read(RequestId, Key, Leases),
    /// A coordinator sends a write to the database.
    Write(RequestId, Command),
    /// The database returns the row that it read or wrote, and echoes the leases that were issued before the read.
    Row(RequestId, Key, Row, Leases),
    /// Tells a replica to cache this row if the lease is still valid.
    Fill(RequestId, Key, Row, Lease),
    /// Tells a replica to drop any copy older than this version.
    Invalidate(RequestId, Key, u64),
    /// Confirms that the replica holds nothing older than this version.
    Ack(RequestId, Key, u64),
}

/// A cache node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Triggers the removal of expired entries.
    Sweep,
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A write that the database has executed.
    Row(RequestId, Key, Row),
    /// A cache entry, which is written to disk only with the flaw `keeps_entries_on_disk`.
    Entry(Key, Entry),
}
