//! Requests, replies, messages, timers and records.

use sim_protocol_parts::prelude::*;

/// A time: the number of a commit. The snapshot of a time has all commits up to it.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("@{_0}")]
pub struct Timestamp(pub u64);

/// The value of a key, if it has one.
pub type Value = Option<u64>;

/// A client's request to a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// The present time, for a new transaction.
    Begin,
    /// The value of a key at a time.
    #[debug("Read({key:?} {at:?})")]
    Read {
        /// The key.
        key: Key,
        /// The time.
        at: Timestamp,
    },
    /// The commit of a transaction.
    #[debug("Commit(since {start:?}: {})", listed(writes))]
    Commit {
        /// The time of its snapshot.
        start: Timestamp,
        /// Its writes.
        writes: Rc<[(Key, Value)]>,
    },
    /// The end of a transaction without any effect.
    Abort,
}

/// A node's reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The transaction has begun, with the snapshot of this time.
    #[debug("Begun({_0:?})")]
    Begun(Timestamp),
    /// The value of a key at a time.
    #[debug("Found({key:?} {at:?}: {})", value.map_or_else(|| "absent".into(), |it| it.to_string()))]
    Found {
        /// The key.
        key: Key,
        /// The time.
        at: Timestamp,
        /// The value.
        value: Value,
    },
    /// The transaction is committed at this time.
    #[debug("Committed({_0:?})")]
    Committed(Timestamp),
    /// The transaction has no effect: another one has written this key since its start.
    #[debug("Conflict({key:?} since {start:?})")]
    Conflict {
        /// The key.
        key: Key,
        /// The start of the refused transaction.
        start: Timestamp,
    },
    /// The snapshot is older than all that are kept.
    Expired,
    /// There is no commit of that time yet.
    Early,
    /// The transaction is aborted.
    Aborted,
}

/// A committed transaction: a record on the disks of all nodes.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Commit {
    /// The time of the commit.
    pub at: Timestamp,
    /// The time of the snapshot that it read.
    pub start: Timestamp,
    /// The request for it.
    pub id: RequestId,
    /// The written keys: a value, or none for a deletion.
    pub writes: Rc<[(Key, Value)]>,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A replica asks for the commits after this one.
    #[debug("Pull(after {_0:?})")]
    Pull(Timestamp),
    /// The primary sends commits, in order.
    #[debug("Push({commits:?}, horizon {horizon:?})")]
    Push {
        /// The commits.
        commits: Rc<[Commit]>,
        /// The oldest snapshot that is still in use.
        horizon: Timestamp,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Named)]
pub enum Timer {
    /// A replica asks for the next commits.
    Pull,
    /// A transaction of this client has lasted too long.
    #[debug("Age({_0})")]
    Age(ClientId),
}

impl fmt::Debug for Commit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {}: {}", self.at, self.id, listed(&self.writes))
    }
}

/// `x 7, y deleted`
fn listed(writes: &[(Key, Value)]) -> String {
    let mut shown = writes.iter().map(|(key, value)| match value {
        Some(value) => format!("{key:?} {value}"),
        None => format!("{key:?} deleted"),
    });
    shown.join(", ")
}
