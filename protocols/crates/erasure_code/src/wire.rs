//! Messages, and records on disk.

use sim_protocol_parts::prelude::*;

use super::Shard;

/// The version of an object: a number, and the node that gave it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by:?}")]
pub struct Version {
    /// Above the numbers of all versions that were complete when the write began; 0 if there is no object.
    pub number: u64,
    /// The node that wrote it.
    pub by: NodeId,
}

/// Before the first write.
impl Default for Version {
    fn default() -> Self {
        Self { number: 0, by: NodeId(0) }
    }
}

/// The part of an object on one disk.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Object {
    /// The latest version that is known to be complete: a write quorum has its shards.
    pub complete: Version,
    /// The shards of this version and of later ones.
    pub shards: BTreeMap<Version, Shard>,
}

/// The purpose of an operation, to which all its messages belong.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Task {
    /// A request of a client.
    Request(RequestId),
    /// The sender lacks a shard of this object.
    Heal(Key),
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A coordinator asks for the shards of an object.
    Find(Task, Key),
    /// The disk has these.
    Found(Task, Object),
    /// A coordinator sends a disk its shard of a version.
    Store(Task, Key, Version, Shard),
    /// The disk has it, or knows a later version to be complete.
    Stored(Task, Version),
    /// A version is complete, so its predecessors can be dropped.
    Complete(Key, Version),
    /// The objects of the sender, with their latest complete versions.
    Inventory(Rc<BTreeMap<Key, Version>>),
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The disk is compared with another one.
    Heal,
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A shard of an object.
    Shard(Key, Version, Shard),
    /// A version is complete.
    Complete(Key, Version),
    /// This node gave a write its version.
    Chosen(RequestId, Key, Version, u64),
}
