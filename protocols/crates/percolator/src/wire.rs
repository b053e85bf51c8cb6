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
        /// The keys to lock, each with the new value (a list) that the transaction will write.
        lock: Lock,
    },
    /// Requests a commit timestamp from the timestamp oracle. The client sends this once it holds all of its locks.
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
    /// The reply to a successful `Read`, containing the list stored under each requested key.
    #[debug("Found({found:?} at {at:?})")]
    Found {
        /// The snapshot's timestamp.
        at: Timestamp,
        /// The value of each requested key.
        found: ReadResults,
    },
    /// The read failed because a version that it needs has been garbage collected.
    #[debug("Forgotten({at:?})")]
    Forgotten {
        /// The snapshot's timestamp.
        at: Timestamp,
    },
    /// The prewrite succeeded. This node has locked those of the transaction's keys that it stores.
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
    /// Asks whether a transaction committed or aborted. Sent to the node that stores the transaction's primary key.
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
    /// Fires when a transaction has held its locks for too long. The transaction is identified by its start timestamp.
    Doubt(Timestamp),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// An upper bound on the timestamps that the oracle has issued. After a restart, the oracle issues only higher
    /// timestamps.
    Limit(Timestamp),
    /// A transaction has locked keys.
    #[debug("Locked({start:?}, {lock:?})")]
    Locked {
        /// The transaction's start timestamp.
        start: Timestamp,
        /// The locked keys, each with the new value (a list) that the transaction will write.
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
