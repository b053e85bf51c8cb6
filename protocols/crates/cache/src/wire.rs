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
            Some(value) => write!(f, "{} (version {})", StoredValue::of(value), self.version),
            None => write!(f, "nothing (version {})", self.version),
        }
    }
}

/// A unique token that a replica issues on a cache miss. The token must be presented later in order to fill the missing
/// entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lease(pub u64);

/// The leases that a coordinator has received, keyed by the replica that issued them.
pub type Leases = Rc<BTreeMap<NodeId, Lease>>;

/// A message between nodes. Every message carries the ID of the client request that caused it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// Sent by a coordinator to ask a replica for its cached copy of a key.
    Get(RequestId, Key),
    /// A replica reports a cache hit, and returns its copy.
    Hit(RequestId, Row),
    /// A replica reports a cache miss, and issues a lease for filling the entry.
    Miss(RequestId, Lease),
    /// A coordinator reads a key from the database, and attaches the leases that it has received from replicas.
    Read(RequestId, Key, Leases),
    /// A coordinator sends a write to the database.
    Write(RequestId, Command),
    /// The database's reply, containing the row that it read or wrote. A reply to `Read` also returns the leases from
    /// that request, all of which were issued before the row was read.
    Row(RequestId, Key, Row, Leases),
    /// Tells a replica to cache this row if the lease is still valid.
    Fill(RequestId, Key, Row, Lease),
    /// Tells a replica to drop its cached copy of the key if the copy is older than the given version.
    Invalidate(RequestId, Key, u64),
    /// Confirms that the replica has no cached copy of the key that is older than this version.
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
    /// A cache entry, which is written to disk only with the flaw `stale_entries_survive_restart`.
    Entry(Key, Entry),
}
