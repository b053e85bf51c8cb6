//! Requests, replies, messages and disk records. A transaction is identified by its start timestamp.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::ReadResults;

use super::locks::Lock;
use super::reads::SnapshotRead;

/// A logical timestamp, which orders the starts and commits of all transactions.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("@{_0}")]
pub struct Timestamp(pub u64);

/// A client's request to a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// Requests a start timestamp from the oracle.
    Start,
    /// Reads keys from a snapshot.
    #[debug("Read({_0:?})")]
    Read(SnapshotRead),
    /// Locks the keys that a transaction writes.
    #[debug("Prewrite({start:?}, {lock:?})")]
    Prewrite {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// The keys, with their new lists.
        lock: Lock,
    },
    /// Requests a commit timestamp from the oracle, once all locks are held.
    #[debug("End({start:?})")]
    End {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
    /// Commits a transaction.
    #[debug("Commit({start:?}, {end:?})")]
    Commit {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// The commit timestamp.
        end: Timestamp,
    },
    /// Aborts a transaction.
    #[debug("Undo({start:?})")]
    Undo {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
}

/// A node's reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The oracle has issued this start timestamp.
    #[debug("Start({_0:?})")]
    Start(Timestamp),
    /// The requested lists.
    #[debug("Found({found:?} at {at:?})")]
    Found {
        /// The snapshot's timestamp.
        at: Timestamp,
        /// The value of each requested key.
        found: ReadResults,
    },
    /// A requested version is no longer kept.
    #[debug("Forgotten({at:?})")]
    Forgotten {
        /// The snapshot's timestamp.
        at: Timestamp,
    },
    /// The keys on this node are locked.
    #[debug("Prewritten({start:?})")]
    Prewritten {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
    /// Another transaction has locked or written one of the keys, or this transaction has been aborted.
    #[debug("Conflict({start:?})")]
    Conflict {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
    /// The oracle has issued a commit timestamp.
    #[debug("End({start:?}, {end:?})")]
    End {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// The commit timestamp.
        end: Timestamp,
    },
    /// The transaction is committed.
    #[debug("Committed({start:?})")]
    Committed {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
    /// The commit failed because the transaction had already been aborted.
    #[debug("TooLate({start:?})")]
    TooLate {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
}

/// The outcome of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum TransactionOutcome {
    /// The transaction committed at this timestamp.
    #[debug("committed {_0:?}")]
    Committed(Timestamp),
    /// The transaction was aborted.
    #[debug("undone")]
    Undone,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Asks the node that stores a transaction's primary key for the outcome.
    #[debug("Inquire({start:?})")]
    Inquire {
        /// The transaction's start timestamp.
        start: Timestamp,
    },
    /// Reports a transaction's outcome in reply to `Inquire`.
    #[debug("Became({start:?}, {fate:?})")]
    Became {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// Whether the transaction committed or aborted.
        fate: TransactionOutcome,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The locks of the transaction with this start timestamp have timed out.
    Doubt(Timestamp),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// An upper bound on the timestamps that the oracle has issued.
    Limit(Timestamp),
    /// A transaction has locked keys.
    #[debug("Locked({start:?}, {lock:?})")]
    Locked {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// The keys, with their new lists.
        lock: Lock,
    },
    /// The outcome of a transaction.
    #[debug("Settled({start:?}, {fate:?})")]
    Settled {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// Whether the transaction committed or aborted.
        fate: TransactionOutcome,
    },
}
