//! Requests, replies, messages, timers and records.

use sim_protocol_parts::prelude::*;

/// A commit's sequence number. The snapshot at timestamp `t` contains every commit whose timestamp is at most `t`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("@{_0}")]
pub struct Timestamp(pub u64);

/// The value of a key, if it has one.
pub type Value = Option<u64>;

/// A client's request to a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Begins a transaction at the current timestamp.
    Begin,
    /// Reads a key from a snapshot.
    #[debug("Read({key:?} {at:?})")]
    Read {
        /// The key to read.
        key: Key,
        /// The snapshot's timestamp.
        at: Timestamp,
    },
    /// Commits a transaction.
    #[debug("Commit(since {start:?}: {})", format_writes(writes))]
    Commit {
        /// The timestamp of the transaction's snapshot.
        start: Timestamp,
        /// The buffered writes.
        writes: Rc<[(Key, Value)]>,
    },
    /// Aborts the open transaction.
    Abort,
}

/// A node's reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The transaction has begun, and reads the snapshot at this timestamp.
    #[debug("Begun({_0:?})")]
    Begun(Timestamp),
    /// The value of a key in a snapshot.
    #[debug("Found({key:?} {at:?}: {})", value.map_or_else(|| "absent".into(), |value| StoredValue::of(value).to_string()))]
    Found {
        /// The key that was read.
        key: Key,
        /// The snapshot's timestamp.
        at: Timestamp,
        /// The value in the snapshot, or `None` if the key was absent.
        value: Value,
    },
    /// The transaction committed at this timestamp.
    #[debug("Committed({_0:?})")]
    Committed(Timestamp),
    /// The commit was refused, because another transaction wrote `key` after `start`.
    #[debug("Conflict({key:?} since {start:?})")]
    Conflict {
        /// The key that both transactions wrote.
        key: Key,
        /// The refused transaction's start timestamp.
        start: Timestamp,
    },
    /// The snapshot has been garbage collected.
    Expired,
    /// The requested timestamp is later than the last commit.
    Early,
    /// The transaction is aborted.
    Aborted,
}

/// A committed transaction, as stored on every node's disk.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Commit {
    /// The commit timestamp.
    pub at: Timestamp,
    /// The timestamp of the snapshot that the transaction read.
    pub start: Timestamp,
    /// The ID of the commit request.
    pub id: RequestId,
    /// The new value of each written key, or `None` for a deletion.
    pub writes: Rc<[(Key, Value)]>,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A replica asks for the commits after this timestamp.
    #[debug("Pull(after {_0:?})")]
    Pull(Timestamp),
    /// The primary sends commits, in order.
    #[debug("Push({commits:?}, horizon {horizon:?})")]
    Push {
        /// Consecutive commits, oldest first.
        commits: Rc<[Commit]>,
        /// The oldest snapshot that is still in use.
        horizon: Timestamp,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Named)]
pub enum Timer {
    /// Makes a replica poll the primary for new commits.
    Pull,
    /// This client's transaction has been open for too long.
    #[debug("Age({_0})")]
    Age(ClientId),
}

impl fmt::Debug for Commit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}: {}", self.at, self.id, format_writes(&self.writes))
    }
}

/// Formats writes as `x 7, y deleted`.
fn format_writes(writes: &[(Key, Value)]) -> String {
    let mut shown = writes.iter().map(|(key, value)| match value {
        Some(value) => format!("{key:?} {}", StoredValue::of(*value)),
        None => format!("{key:?} deleted"),
    });
    shown.join(", ")
}
