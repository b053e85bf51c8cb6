//! Messages between nodes, and records on disk.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::Found;

/// A fencing token: the number of a granted lock, in the order of all of them.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct Token(pub u64);

/// The owner of a lock, or of a request for one: a worker, for a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id} on {worker}")]
pub struct Owner {
    /// The worker.
    pub worker: NodeId,
    /// The request for the transaction.
    pub id: RequestId,
}

/// The keys that a worker has locked, with their tokens.
pub type Locks = Vec<(Key, Token)>;

/// A message between nodes about a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// A worker requests one more lock. A retry also renews its lease, until it has that lock.
    Acquire {
        /// The transaction.
        id: RequestId,
        /// The locks that it has: they tell a delayed copy from a new request.
        locks: Locks,
        /// The key to lock.
        key: Key,
    },
    /// The worker has the lock.
    Granted {
        /// The transaction.
        id: RequestId,
        /// The key.
        key: Key,
        /// Its fencing token, higher than those of all earlier holders.
        token: Token,
    },
    /// The worker has lost its locks, or its request would close a cycle. It has no locks now.
    Denied {
        /// The transaction.
        id: RequestId,
    },
    /// A worker releases all its locks.
    Release {
        /// The transaction.
        id: RequestId,
    },
    /// A worker reads its locked keys.
    Read {
        /// The transaction.
        id: RequestId,
        /// Its locks.
        locks: Locks,
    },
    /// The lists under these keys.
    Values {
        /// The transaction.
        id: RequestId,
        /// The last token of the read: the worker may have begun again since.
        token: Token,
        /// The lists.
        found: Found,
    },
    /// A worker writes.
    Write {
        /// The transaction.
        id: RequestId,
        /// Its locks.
        locks: Locks,
        /// The new lists.
        values: Found,
        /// The lists that it read, for the reply to its client.
        found: Found,
    },
    /// The transaction is executed, now or earlier.
    Done {
        /// The transaction.
        id: RequestId,
        /// The lists that it read, for the reply to its client.
        found: Found,
    },
    /// A token is stale: another worker has had the lock since.
    Fenced {
        /// The transaction.
        id: RequestId,
    },
}

/// The timers of the nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The lease of an owner that has locks, or waits for one.
    Lease(Owner),
    /// A worker got no answer in time, or its pause is over.
    Retry(RequestId),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The manager granted a lock.
    #[debug("Granted({key:?} {token:?}, {owner:?})")]
    Granted {
        /// The key.
        key: Key,
        /// The owner.
        owner: Owner,
        /// The fencing token.
        token: Token,
    },
    /// An owner has no locks any more.
    Freed(Owner),
    /// The store has seen these tokens.
    #[debug("Fenced({})", listed(_0))]
    Fenced(Locks),
    /// The store executed a transaction.
    #[debug("Written({id}, {values:?})")]
    Written {
        /// The transaction.
        id: RequestId,
        /// The new lists.
        values: Found,
        /// The lists that it read, for the reply to its client.
        found: Found,
    },
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.name();
        match self {
            Self::Acquire { id, locks, key } if locks.is_empty() => {
                write!(f, "{name}({id}, {key:?})")
            }
            Self::Acquire { id, locks, key } => {
                write!(f, "{name}({id}, {key:?} with {})", listed(locks))
            }
            Self::Granted { id, key, token } => write!(f, "{name}({id}, {key:?} {token:?})"),
            Self::Denied { id } | Self::Release { id } | Self::Fenced { id } => {
                write!(f, "{name}({id})")
            }
            Self::Read { id, locks } => write!(f, "{name}({id}, {})", listed(locks)),
            Self::Values { id, token, found } => write!(f, "{name}({id}, {token:?}: {found:?})"),
            Self::Done { id, found } => write!(f, "{name}({id}, {found:?})"),
            Self::Write { id, locks, values, .. } => {
                write!(f, "{name}({id}, {}: {values:?})", listed(locks))
            }
        }
    }
}

/// `x #3, y #4`
fn listed(locks: &Locks) -> String {
    locks.iter().map(|(key, token)| format!("{key:?} {token:?}")).join(", ")
}
