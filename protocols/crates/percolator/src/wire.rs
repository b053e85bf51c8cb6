//! Messages between clients and nodes, and records on disk. A transaction is identified by its
//! start.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::Found;

use super::locks::Lock;
use super::reads::Read;

/// A timestamp: a place in the order of all starts and ends.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("@{_0}")]
pub struct Timestamp(pub u64);

/// A client's request to a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// The start of a new transaction, from the oracle.
    Start,
    /// The lists of a snapshot.
    #[debug("Read({_0:?})")]
    Read(Read),
    /// Locks on the keys that a transaction writes.
    #[debug("Prewrite({start:?}, {lock:?})")]
    Prewrite {
        /// The transaction.
        start: Timestamp,
        /// The keys, with their new lists.
        lock: Lock,
    },
    /// The end of a transaction that has all its locks, from the oracle.
    #[debug("End({start:?})")]
    End {
        /// The transaction.
        start: Timestamp,
    },
    /// The commit of a transaction.
    #[debug("Commit({start:?}, {end:?})")]
    Commit {
        /// The transaction.
        start: Timestamp,
        /// Its end.
        end: Timestamp,
    },
    /// The abort of a transaction.
    #[debug("Undo({start:?})")]
    Undo {
        /// The transaction.
        start: Timestamp,
    },
}

/// A node's reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The start of the transaction.
    #[debug("Start({_0:?})")]
    Start(Timestamp),
    /// The requested lists.
    #[debug("Found({found:?} at {at:?})")]
    Found {
        /// The snapshot.
        at: Timestamp,
        /// The lists.
        found: Found,
    },
    /// A requested version is no longer kept.
    #[debug("Forgotten({at:?})")]
    Forgotten {
        /// The snapshot.
        at: Timestamp,
    },
    /// The keys on this node are locked.
    #[debug("Prewritten({start:?})")]
    Prewritten {
        /// The transaction.
        start: Timestamp,
    },
    /// Another transaction has locked or written one of the keys, or this one is aborted.
    #[debug("Conflict({start:?})")]
    Conflict {
        /// The transaction.
        start: Timestamp,
    },
    /// The end of the transaction.
    #[debug("End({start:?}, {end:?})")]
    End {
        /// The transaction.
        start: Timestamp,
        /// Its end.
        end: Timestamp,
    },
    /// The transaction is committed.
    #[debug("Committed({start:?})")]
    Committed {
        /// The transaction.
        start: Timestamp,
    },
    /// The transaction was aborted before, and has no effect.
    #[debug("TooLate({start:?})")]
    TooLate {
        /// The transaction.
        start: Timestamp,
    },
}

/// The outcome of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Fate {
    /// It committed, with this end.
    #[debug("committed {_0:?}")]
    Committed(Timestamp),
    /// It was aborted, and has no effect.
    #[debug("undone")]
    Undone,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A node with locks of a transaction asks the node of its primary key for the outcome.
    #[debug("Inquire({start:?})")]
    Inquire {
        /// The transaction.
        start: Timestamp,
    },
    /// The answer.
    #[debug("Became({start:?}, {fate:?})")]
    Became {
        /// The transaction.
        start: Timestamp,
        /// The outcome.
        fate: Fate,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The client of a transaction with locks here has been silent for too long.
    Doubt(Timestamp),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The oracle has handed out no timestamp after this one.
    Limit(Timestamp),
    /// A transaction has locked keys.
    #[debug("Locked({start:?}, {lock:?})")]
    Locked {
        /// The transaction.
        start: Timestamp,
        /// The keys, with their new lists.
        lock: Lock,
    },
    /// The outcome of a transaction.
    #[debug("Settled({start:?}, {fate:?})")]
    Settled {
        /// The transaction.
        start: Timestamp,
        /// The outcome.
        fate: Fate,
    },
}
