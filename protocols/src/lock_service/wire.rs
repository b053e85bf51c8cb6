//! Requests, replies, timers and records. The messages between managers are those of Raft.

use sim_protocol_parts::prelude::*;

use super::table::Table;

/// A fencing token: the number of a granted lock, in the order of all of them.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct Token(pub u64);

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Request {
    /// Asks a manager for a lock.
    Acquire {
        /// The key.
        key: Key,
        /// The time that the client waits at most. For ever, if there is none.
        within: Option<Duration>,
    },
    /// Releases a lock, once.
    Release {
        /// The key.
        key: Key,
    },
    /// Asks the store to write a key.
    Write {
        /// The key.
        key: Key,
        /// The token of its lock, as the client knows it.
        token: Token,
    },
}

/// The reply to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Reply {
    /// The client holds the lock.
    Held {
        /// Its fencing token.
        token: Token,
        /// How often it has acquired the lock, less its releases.
        times: u32,
    },
    /// The client does not hold the lock any more.
    Released,
    /// The client did not hold the lock, or its lease was over. The store replies so to a client that never held it.
    NotHeld,
    /// The client did not get the lock in time.
    TimedOut,
    /// The client was not queued: the holder of the lock waits for it, directly or through others.
    Deadlock,
    /// The store wrote the key.
    Written,
    /// The store refused the write: the token is stale.
    Fenced,
}

/// The replies without a token, as scripts write them.
pub(super) const WORDS: [(&str, Reply); 6] = [
    ("released", Reply::Released),
    ("not held", Reply::NotHeld),
    ("timed out", Reply::TimedOut),
    ("deadlock", Reply::Deadlock),
    ("written", Reply::Written),
    ("fenced", Reply::Fenced),
];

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

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Acquire { key, within: None } => write!(f, "acquire {key:?}"),
            Self::Acquire { key, within: Some(limit) } => {
                write!(f, "acquire {key:?} within {limit}")
            }
            Self::Release { key } => write!(f, "release {key:?}"),
            Self::Write { key, token } => write!(f, "write {key:?} with {token:?}"),
        }
    }
}

/// The format of scripts.
impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Self::Held { token, times } = self {
            return write!(f, "{token:?} held {times}");
        }
        let word = WORDS.iter().find(|(_, reply)| reply == self);
        f.write_str(word.map_or("", |(word, _)| word))
    }
}
