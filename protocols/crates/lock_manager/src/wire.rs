//! Messages, timers and disk records.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::Found;

/// A fencing token: the sequence number of a lock grant.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct Token(pub u64);

/// Identifies who holds or requests a lock: a worker acting for a particular transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id} on {worker}")]
pub struct Owner {
    /// The worker.
    pub worker: NodeId,
    /// The transaction's request ID.
    pub id: RequestId,
}

/// The keys that a worker has locked, with their tokens.
pub type Locks = Vec<(Key, Token)>;

/// A message between nodes about a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// A worker requests another lock. Until the lock is granted, each retry also renews the worker's lease.
    Acquire {
        /// The transaction.
        id: RequestId,
        /// The locks that the worker already holds, which distinguish a new request from a delayed duplicate.
        locks: Locks,
        /// The key to lock.
        key: Key,
    },
    /// The manager grants a lock.
    Granted {
        /// The transaction.
        id: RequestId,
        /// The key.
        key: Key,
        /// The fencing token, which is higher than those of all earlier holders.
        token: Token,
    },
    /// The manager denies a request, because the lease has expired or waiting would deadlock. The worker now holds no
    /// locks.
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
        /// The keys to read, with their fencing tokens.
        locks: Locks,
    },
    /// The store's reply to a read.
    Values {
        /// The transaction.
        id: RequestId,
        /// The last token in the read request, which identifies the attempt in case the worker has since restarted the
        /// transaction.
        token: Token,
        /// The value of each locked key.
        found: Found,
    },
    /// A worker writes a transaction's results to the store.
    Write {
        /// The transaction.
        id: RequestId,
        /// The locked keys, with their fencing tokens.
        locks: Locks,
        /// The new lists.
        values: Found,
        /// The lists that the transaction read, which form the reply to the client.
        found: Found,
    },
    /// The store has executed the transaction, in this or an earlier attempt.
    Done {
        /// The transaction.
        id: RequestId,
        /// The lists that the transaction read, which form the reply to the client.
        found: Found,
    },
    /// The store rejected a stale token, because another worker has since acquired the lock.
    Fenced {
        /// The transaction.
        id: RequestId,
    },
}

/// The timers of the nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The lease of an owner that holds or awaits locks has expired.
    Lease(Owner),
    /// A worker's request has timed out, or its back-off has elapsed.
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
    /// The manager released all of an owner's locks.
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
        /// The lists that the transaction read, which form the reply to the client.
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

/// Formats locks as `x #3, y #4`.
fn listed(locks: &Locks) -> String {
    locks.iter().map(|(key, token)| format!("{key:?} {token:?}")).join(", ")
}
