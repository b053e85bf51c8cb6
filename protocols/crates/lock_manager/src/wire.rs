//! Messages, timers and disk records.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::ReadResults;

/// A fencing token: the sequence number of a lock grant.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("#{_0}")]
pub struct FencingToken(pub u64);

/// Identifies who holds or requests a lock: a worker acting for a particular transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id} on {worker}")]
pub struct LockOwner {
    /// The worker node that executes the transaction.
    pub worker: NodeId,
    /// The transaction's request ID.
    pub id: RequestId,
}

/// The keys that a worker has locked, with their tokens.
pub type HeldLocks = Vec<(Key, FencingToken)>;

/// A message between nodes about a transaction.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message {
    /// A worker requests another lock. Until the lock is granted, each retry also renews the worker's lease.
    Acquire {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The locks that the worker already holds. The manager uses them to tell a new request from a delayed
        /// duplicate.
        locks: HeldLocks,
        /// The key to lock.
        key: Key,
    },
    /// The manager grants a lock.
    Granted {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The key that is now locked.
        key: Key,
        /// The fencing token for this grant. It is higher than the token of any previous holder of the lock.
        token: FencingToken,
    },
    /// The manager denies a request, because the lease has expired or waiting would deadlock. The worker now holds no
    /// locks.
    Denied {
        /// The ID of the client request that started the transaction.
        id: RequestId,
    },
    /// A worker releases all its locks.
    Release {
        /// The ID of the client request that started the transaction.
        id: RequestId,
    },
    /// A worker reads its locked keys.
    Read {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The keys to read, with their fencing tokens.
        locks: HeldLocks,
    },
    /// The store's reply to a read.
    Values {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The last fencing token in the read request. The worker may have restarted the transaction since sending that
        /// request, so it uses the token to tell which attempt this reply belongs to.
        token: FencingToken,
        /// The value of each locked key.
        found: ReadResults,
    },
    /// A worker writes a transaction's results to the store.
    Write {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The locked keys, with their fencing tokens.
        locks: HeldLocks,
        /// The new list for each key that the transaction appends to.
        values: ReadResults,
        /// The lists that the transaction read, which form the reply to the client.
        found: ReadResults,
    },
    /// The store has executed the transaction, in this or an earlier attempt.
    Done {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The lists that the transaction read, which form the reply to the client.
        found: ReadResults,
    },
    /// The store rejected a stale token, because another worker has since acquired the lock.
    Fenced {
        /// The ID of the client request that started the transaction.
        id: RequestId,
    },
}

/// The timers of the nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Fires when the lease expires for a worker that is holding or waiting for locks.
    Lease(LockOwner),
    /// A worker's request has timed out, or its back-off has elapsed.
    Retry(RequestId),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The manager granted a lock.
    #[debug("Granted({key:?} {token:?}, {owner:?})")]
    Granted {
        /// The key that was locked.
        key: Key,
        /// The new holder of the lock.
        owner: LockOwner,
        /// The fencing token issued with the grant.
        token: FencingToken,
    },
    /// The manager released all of an owner's locks.
    Freed(LockOwner),
    /// The store has seen these fencing tokens, and must reject older ones.
    #[debug("Fenced({})", format_locks(_0))]
    Fenced(HeldLocks),
    /// The store executed a transaction.
    #[debug("Written({id}, {values:?})")]
    Written {
        /// The ID of the client request that started the transaction.
        id: RequestId,
        /// The new list for each key that the transaction appended to.
        values: ReadResults,
        /// The lists that the transaction read, which form the reply to the client.
        found: ReadResults,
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
                write!(f, "{name}({id}, {key:?} with {})", format_locks(locks))
            }
            Self::Granted { id, key, token } => write!(f, "{name}({id}, {key:?} {token:?})"),
            Self::Denied { id } | Self::Release { id } | Self::Fenced { id } => {
                write!(f, "{name}({id})")
            }
            Self::Read { id, locks } => write!(f, "{name}({id}, {})", format_locks(locks)),
            Self::Values { id, token, found } => write!(f, "{name}({id}, {token:?}: {found:?})"),
            Self::Done { id, found } => write!(f, "{name}({id}, {found:?})"),
            Self::Write { id, locks, values, .. } => {
                write!(f, "{name}({id}, {}: {values:?})", format_locks(locks))
            }
        }
    }
}

/// Formats locks as `x #3, y #4`.
fn format_locks(locks: &HeldLocks) -> String {
    locks.iter().map(|(key, token)| format!("{key:?} {token:?}")).join(", ")
}
