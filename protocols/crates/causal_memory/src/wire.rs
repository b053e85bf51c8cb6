//! Requests and replies, messages between nodes, and records on disk.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv;
use sim_protocol_parts::prelude::*;

/// An operation requested by a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// A key-value operation, such as a read or a write.
    #[debug("{_0:?}")]
    Store(kv::Command),
    /// Prepares the node for shutdown. The node stops accepting writes, and replies once another node has all of its
    /// data.
    #[debug("retire")]
    Retire,
}

impl Command {
    /// Returns the key that the command reads or writes, if any.
    #[must_use]
    pub const fn key(&self) -> Option<Key> {
        match self {
            Self::Store(command) => Some(command.key()),
            Self::Retire => None,
        }
    }
}

impl ReadWriteRequest for Command {
    fn is_read(&self) -> bool {
        matches!(self, Self::Store(command) if command.is_read())
    }
}

/// A client's request.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation to execute.
    pub command: Command,
    /// The writes that the client depends on.
    pub past: VersionVector,
    /// The writes whose values the client last read for this key.
    pub read: BTreeSet<Dot>,
}

/// A reply with the current values of a key.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Reply {
    /// The values after conflict resolution, in ascending order.
    pub values: Vec<u64>,
    /// The request that wrote the value with the latest timestamp.
    pub newest: Option<RequestId>,
    /// The writes that produced the values.
    pub read: BTreeSet<Dot>,
    /// The writes in `read` and all of their dependencies.
    pub past: VersionVector,
}

/// An immutable record of a client's write.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Write {
    /// The write's unique ID.
    pub dot: Dot,
    /// The ID of the client's request.
    pub id: RequestId,
    /// The key that was written.
    pub key: Key,
    /// The new value, or `None` for a deletion.
    pub value: Option<u64>,
    /// The write's dependencies: the writes that its client had made or read, and their dependencies in turn.
    pub after: VersionVector,
    /// The writes whose values the client had read, which this write replaces.
    pub over: BTreeSet<Dot>,
    /// The timestamp, which is later than those of all dependencies. Ties are broken by node ID.
    pub at: u64,
}

impl Write {
    /// Creates the final write with which a node announces that it is leaving the cluster. It depends on everything
    /// that the node has applied. It has no value, and is distinguished from ordinary writes by listing itself among
    /// the writes that it replaces.
    pub(super) fn retirement(dot: Dot, id: RequestId, after: VersionVector, at: u64) -> Self {
        Self { dot, id, key: Key(0), value: None, after, over: BTreeSet::from([dot]), at }
    }

    /// Returns the sort key that totally orders the writes to a key.
    pub(super) const fn stamp(&self) -> (u64, NodeId, u64) {
        (self.at, self.dot.by, self.dot.number)
    }

    /// Returns whether this write announces its node's retirement.
    #[must_use]
    pub fn is_retirement(&self) -> bool {
        self.over.contains(&self.dot)
    }
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A write that the node has applied.
    #[debug("{_0:?}")]
    Write(Rc<Write>),
    /// The node has stopped accepting writes. Kept for compatibility: retirement is now recorded as a [`Write`], which
    /// also informs other nodes.
    #[debug("retires")]
    Retires,
}

impl Record {
    /// Returns the write in this record, if any.
    #[must_use]
    pub const fn write(&self) -> Option<&Rc<Write>> {
        match self {
            Self::Write(write) => Some(write),
            Self::Retires => None,
        }
    }
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Writes that are new, or that the receiver lacks.
    #[debug("Writes({:?})", _0.iter().format(", "))]
    Writes(Rc<[Rc<Write>]>),
    /// The sender's version vector. The receiver replies if its own vector differs.
    Known(VersionVector),
    /// The response to a peer's version vector, with the writes that the peer is missing.
    #[debug("Missing({:?}; of {known:?})", writes.iter().format(", "))]
    Missing {
        /// The writes that the receiver lacks.
        writes: Rc<[Rc<Write>]>,
        /// The sender's version vector.
        known: VersionVector,
    },
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Starts the next anti-entropy exchange.
    AntiEntropy,
}

/// Formats as `put x 5 after 1/n0`: the command, with the writes that its client depends on.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.command.fmt(f)?;
        after(f, &self.past)
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (values, seen) = (self.values.clone(), VersionVector::default());
        sim_causal_store::OperationResult { values, seen }.fmt(f)
    }
}

/// Formats the write and its dependencies, as in `x = 5 (2/n1) after 1/n0`.
impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            _ if self.is_retirement() => write!(f, "{} retires ({:?})", self.dot.by, self.dot)?,
            Some(value) => write!(f, "{:?} = {value} ({:?})", self.key, self.dot)?,
            None => write!(f, "{:?} deleted ({:?})", self.key, self.dot)?,
        }
        after(f, &self.after)
    }
}

fn after(f: &mut fmt::Formatter<'_>, past: &VersionVector) -> fmt::Result {
    if past.is_empty() { Ok(()) } else { write!(f, " after {past:?}") }
}
