//! Requests and replies, messages between nodes, and records on disk.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::kv;
use sim_protocol_parts::prelude::*;

/// An operation of a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Command {
    /// An operation on the store.
    #[debug("{_0:?}")]
    Store(kv::Command),
    /// The node is to be shut down: it takes no more writes, and replies when another node has all that it has.
    #[debug("retire")]
    Retire,
}

impl Command {
    /// The key that it reads or writes.
    #[must_use]
    pub const fn key(&self) -> Option<Key> {
        match self {
            Self::Store(command) => Some(command.key()),
            Self::Retire => None,
        }
    }
}

impl MayBeRead for Command {
    fn is_read(&self) -> bool {
        matches!(self, Self::Store(command) if command.is_read())
    }
}

/// A request of a client.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The command.
    pub command: Command,
    /// The writes that the client depends on.
    pub past: VersionVector,
    /// The values of the key that the client has read last.
    pub read: BTreeSet<Dot>,
}

/// A reply: the present values of a key.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Reply {
    /// The values that the resolver makes of them, in order.
    pub values: Vec<u64>,
    /// The request of the last of the writes, by their stamps.
    pub newest: Option<RequestId>,
    /// The writes from which the values come.
    pub read: BTreeSet<Dot>,
    /// These writes, and all that led to them.
    pub past: VersionVector,
}

/// A write of a client. It is never changed.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Write {
    /// Its identity.
    pub dot: Dot,
    /// The request.
    pub id: RequestId,
    /// The key.
    pub key: Key,
    /// The new value, or none after a deletion.
    pub value: Option<u64>,
    /// The writes that led to it: those that its client had made or read, and those that led to them.
    pub after: VersionVector,
    /// The values that its client had read, which it replaces.
    pub over: BTreeSet<Dot>,
    /// Its stamp: later than those of the writes that led to it. The name of the node decides between
    /// equal ones.
    pub at: u64,
}

impl Write {
    /// The last write of a node that is to be shut down, after all that the node has. It replaces itself, and so has no
    /// value.
    pub(super) fn retirement(dot: Dot, id: RequestId, after: VersionVector, at: u64) -> Self {
        Self { dot, id, key: Key(0), value: None, after, over: BTreeSet::from([dot]), at }
    }

    /// Its place in the order of all writes of a key.
    pub(super) const fn stamp(&self) -> (u64, NodeId, u64) {
        (self.at, self.dot.by, self.dot.number)
    }

    /// Whether its node takes no more writes.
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
    /// The node takes no more writes. Now a [`Write`] says so to the other nodes too, and no node stores this record.
    #[debug("retires")]
    Retires,
}

impl Record {
    /// The write, if it is one.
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
    /// The writes that the sender has. A receiver that has others replies.
    Known(VersionVector),
    /// The reply: what the receiver lacks, and which writes the sender has.
    #[debug("Missing({:?}; of {known:?})", writes.iter().format(", "))]
    Missing {
        /// The writes that the receiver lacks.
        writes: Rc<[Rc<Write>]>,
        /// All that the sender has.
        known: VersionVector,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next comparison with another node is due.
    AntiEntropy,
}

/// `put x 5 after 1/n0`: the command, with the writes that its client depends on.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.command.fmt(f)?;
        after(f, &self.past)
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (values, seen) = (self.values.clone(), VersionVector::default());
        sim_causal_store::Told { values, seen }.fmt(f)
    }
}

/// `x = 5 (2/n1) after 1/n0`: the write, with those that led to it.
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
