//! Client requests, messages and disk records.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{Dot, MerkleBranch, Siblings, VersionVector};

/// A client's request.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation to execute.
    pub command: Command,
    /// The writes to this key that the client has seen.
    pub seen: VersionVector,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A batch of keys and their values, for the receiver to merge.
    #[debug("Copies({_0:?})")]
    Copies(Rc<BTreeMap<Key, Siblings>>),
    /// The hashes of some branches of the sender's Merkle tree. The receiver replies if its own hashes differ.
    #[debug("Hashes({})", _0.iter().map(|(branch, hash)| format!("{branch:?} {hash:016x}")).join(", "))]
    Hashes(Rc<[(MerkleBranch, u64)]>),
    /// All of the sender's entries in a Merkle tree branch on which the two nodes differ. The receiver replies with the
    /// entries that the sender is missing.
    #[debug("Leaf({branch:?}, {copies:?})")]
    Leaf {
        /// The branch that differs.
        branch: MerkleBranch,
        /// The sender's entries in that branch.
        copies: Rc<BTreeMap<Key, Siblings>>,
    },
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Starts the next anti-entropy exchange.
    AntiEntropy,
}

/// A disk record that stores the new state of a key.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Record {
    /// The key that changed.
    pub key: Key,
    /// The key's new values.
    pub siblings: Siblings,
    /// The client write that caused the change, or `None` if the change came from another node.
    pub write: Option<WriteMetadata>,
}

/// The metadata of a client's write.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct WriteMetadata {
    /// The request that made the write.
    pub id: RequestId,
    /// The write's unique ID.
    pub dot: Dot,
    /// The writes that the client had seen, which this write replaces.
    pub over: VersionVector,
}

/// Formats the command, such as `put x 5`, followed by any writes that the client had seen.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.command)?;
        if self.seen.is_empty() { Ok(()) } else { write!(f, " (seen {:?})", self.seen) }
    }
}

/// Formats the request ID and the write ID, such as `c1#2 as 1/n0`, followed by any writes that this write replaced.
impl fmt::Debug for WriteMetadata {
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
