//! Requests of clients, messages, and records on disk.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{Branch, Dot, Siblings, VersionVector};

/// A request of a client.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The command.
    pub command: Command,
    /// The writes of its key that the client has seen.
    pub seen: VersionVector,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The copies of some keys.
    #[debug("Copies({_0:?})")]
    Copies(Rc<BTreeMap<Key, Siblings>>),
    /// The hashes of some branches. A receiver with other hashes replies.
    #[debug("Hashes({})", _0.iter().map(|(branch, hash)| format!("{branch:?} {hash:016x}")).join(", "))]
    Hashes(Rc<[(Branch, u64)]>),
    /// All copies in a leaf where two nodes differ. The receiver replies with the copies that the
    /// sender lacks.
    #[debug("Leaf({branch:?}, {copies:?})")]
    Leaf {
        /// The leaf.
        branch: Branch,
        /// The copies.
        copies: Rc<BTreeMap<Key, Siblings>>,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next comparison with another node is due.
    AntiEntropy,
}

/// A record on disk: a new copy of a key.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Record {
    /// The key.
    pub key: Key,
    /// The copy.
    pub siblings: Siblings,
    /// The client's write that led to it, if this node executed one.
    pub write: Option<Write>,
}

/// A write of a client.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Write {
    /// Its request.
    pub id: RequestId,
    /// Its dot.
    pub dot: Dot,
    /// The writes that its client had seen, which it replaces.
    pub over: VersionVector,
}

/// `put x 5`, followed by the writes that its client had seen, if any.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.command)?;
        if self.seen.is_empty() { Ok(()) } else { write!(f, " (seen {:?})", self.seen) }
    }
}

/// `c1#2 as 1/n0`, followed by the writes that it replaced, if any.
impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} as {:?}", self.id, self.dot)?;
        if self.over.is_empty() { Ok(()) } else { write!(f, " over {:?}", self.over) }
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { key, siblings, write } = self;
        match write {
            Some(write) => write!(f, "Written({}, {key:?} = {siblings:?})", write.id),
            None => write!(f, "Copy({key:?} = {siblings:?})"),
        }
    }
}
