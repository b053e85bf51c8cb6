//! Requests, replies, timers and records. The messages between managers are those of Raft.

use sim_protocol_parts::prelude::*;

use super::table::Table;

/// A fencing token: the number of a granted lock, in the order of all of them.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct Token(pub u64);

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Asks a manager for a lock.
    #[debug("acquire {key:?}{}", within.map_or_else(String::new, |it| format!(" within {it}")))]
    Acquire {
        /// The key.
        key: Key,
        /// The time that the client waits at most. For ever, if there is none.
        within: Option<Duration>,
    },
    /// Releases a lock, once.
    #[debug("release {key:?}")]
    Release {
        /// The key.
        key: Key,
    },
    /// Asks the store to write a key.
    #[debug("write {key:?} with {token:?}")]
    Write {
        /// The key.
        key: Key,
        /// The token of its lock, as the client knows it.
        token: Token,
    },
}

/// The reply to a request. It is printed as scripts write it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The client holds the lock.
    #[debug("{token:?} held {times}")]
    Held {
        /// Its fencing token.
        token: Token,
        /// How often it has acquired the lock, less its releases.
        times: u32,
    },
    /// The client does not hold the lock any more.
    #[debug("released")]
    Released,
    /// The client did not hold the lock, or its lease was over. The store replies so to a client that never held it.
    #[debug("not held")]
    NotHeld,
    /// The client did not get the lock in time.
    #[debug("timed out")]
    TimedOut,
    /// The client was not queued: the holder of the lock waits for it, directly or through others.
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
    /// A timer of Raft.
    #[debug("{_0:?}")]
    Raft(sim_raft::Timer),
    /// The lease of a client.
    #[debug("Lease({_0})")]
    Lease(ClientId),
    /// The time limit of a client that waits for a lock.
    #[debug("Limit({_0})")]
    Limit(RequestId),
}

/// The names of the timers.
pub(super) const TIMERS: &[&str] = &["Election", "Heartbeat", "Quorum", "Lease", "Limit"];

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A manager's record of Raft.
    #[debug("{_0:?}")]
    Raft(sim_raft::Record<Table>),
    /// The store wrote a key.
    #[debug("Written({key:?} by {id}, {token:?})")]
    Written {
        /// The key.
        key: Key,
        /// The token that the client showed.
        token: Token,
        /// The request, which is also the new value.
        id: RequestId,
    },
}
