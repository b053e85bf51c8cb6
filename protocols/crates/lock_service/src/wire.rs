//! Requests, replies, timers and disk records. Managers exchange only Raft messages.

use sim_protocol_parts::prelude::*;

use super::table::LockTable;

/// A fencing token: a sequence number that increases with every grant of any lock.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct FencingToken(pub u64);

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Asks a manager for a lock.
    #[debug("acquire {key:?}{}", within.map_or_else(String::new, |limit| format!(" within {limit}")))]
    Acquire {
        /// The key to lock.
        key: Key,
        /// The maximum time to wait, or `None` to wait forever.
        within: Option<Duration>,
    },
    /// Releases a lock. Locks are re-entrant, so a client must release a lock as many times as it acquired it.
    #[debug("release {key:?}")]
    Release {
        /// The key to unlock.
        key: Key,
    },
    /// Asks the store to write a key.
    #[debug("write {key:?} with {token:?}")]
    Write {
        /// The key to write.
        key: Key,
        /// The client's latest fencing token for the key.
        token: FencingToken,
    },
}

/// The reply to a request. Its `Debug` output uses the syntax of scenario files.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The client holds the lock.
    #[debug("{token:?} held {times}")]
    Held {
        /// The fencing token for this grant.
        token: FencingToken,
        /// The hold count: how many more times the client has acquired the lock than released it.
        times: u32,
    },
    /// The client does not hold the lock any more.
    #[debug("released")]
    Released,
    /// The client did not hold the lock, or its lease had expired. The store also returns this for a write without a
    /// token.
    #[debug("not held")]
    NotHeld,
    /// The client did not get the lock in time.
    #[debug("timed out")]
    TimedOut,
    /// The request was refused because it would deadlock: the lock's holder is already waiting for this client,
    /// directly or indirectly.
    #[debug("deadlock")]
    Deadlock,
    /// The store wrote the key.
    #[debug("written")]
    Written,
    /// The store refused the write: the token is stale.
    #[debug("fenced")]
    Fenced,
}

/// The timers of a manager.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
pub enum Timer {
    /// A Raft timer.
    #[debug("{_0:?}")]
    Raft(sim_raft::Timer),
    /// A client's lease has expired.
    #[debug("Lease({_0})")]
    Lease(ClientId),
    /// A request has timed out while waiting for a lock.
    #[debug("Limit({_0})")]
    Limit(RequestId),
}

/// The timer names that scenarios can use.
pub(super) const TIMERS: &[&str] = &["Election", "Heartbeat", "Quorum", "Lease", "Limit"];

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A manager's Raft record.
    #[debug("{_0:?}")]
    Raft(sim_raft::Record<LockTable>),
    /// The store wrote a key.
    #[debug("Written({key:?} by {id}, {token:?})")]
    Written {
        /// The key that was written.
        key: Key,
        /// The token that the client presented.
        token: FencingToken,
        /// The request ID, which also serves as the stored value.
        id: RequestId,
    },
}
