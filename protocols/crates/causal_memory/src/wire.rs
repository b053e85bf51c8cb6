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
    /// The client's causal past, that is, all the writes that this request depends on.
    pub past: VersionVector,
    /// The IDs of the writes that produced the values returned by the client's last read of this key.
    pub read: BTreeSet<Dot>,
}

/// A reply with the current values of a key.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Reply {
    /// The values after conflict resolution, in ascending order.
    pub values: Vec<u64>,
    /// The request that wrote the value with the latest timestamp.
    pub newest: Option<RequestId>,
    /// The IDs of the writes from which `values` was computed.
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
    /// The causal dependencies of this write. These are all the writes that the client had previously made or read,
    /// along with their own dependencies.
    pub after: VersionVector,
    /// The IDs of the writes that this write replaces. A write replaces exactly the values that its client had read.
    pub over: BTreeSet<Dot>,
    /// The write's timestamp, which is later than the timestamp of any write that it depends on. Ties are broken by
    /// node ID.
    pub at: u64,
}

impl Write {
    /// Creates a special write that announces that a node is leaving the cluster. This is the node's final write. It
    /// has no value, and depends on every write that the node has applied. To distinguish it from an ordinary write,
    /// its own ID is included in `over`.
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

/// A record on disk: a write that the node has applied.
pub type Record = Rc<Write>;

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A batch of writes for the receiver to apply. It is used both to broadcast a new write and to send a peer the
    /// writes that it is missing.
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
            Some(value) => {
                write!(f, "{:?} = {} ({:?})", self.key, StoredValue::of(value), self.dot)?
            }
            None => write!(f, "{:?} deleted ({:?})", self.key, self.dot)?,
        }
        after(f, &self.after)
    }
}

fn after(f: &mut fmt::Formatter<'_>, past: &VersionVector) -> fmt::Result {
    if past.is_empty() { Ok(()) } else { write!(f, " after {past:?}") }
}
