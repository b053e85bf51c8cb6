//! Messages and disk records.

use sim_protocol_parts::prelude::*;

use super::Shard;

/// The version of an object, consisting of a number and the node that assigned it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by:?}")]
pub struct Version {
    /// A number higher than that of every version that was complete when the write began, or 0 if the object does not
    /// exist.
    pub number: u64,
    /// The node that coordinated the write.
    pub by: NodeId,
}

/// The default version represents an object that has never been written.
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
    /// This disk's shards of the complete version and any later ones.
    pub shards: BTreeMap<Version, Shard>,
}

/// Identifies the operation to which a message belongs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Task {
    /// A client's request.
    Request(RequestId),
    /// A repair of the coordinator's missing shard of this object.
    Heal(Key),
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A coordinator asks for the shards of an object.
    Find(Task, Key),
    /// A disk's response to `Find`.
    Found(Task, Object),
    /// A coordinator sends a disk its shard of a version.
    Store(Task, Key, Version, Shard),
    /// Acknowledges that the disk has stored the shard, or already has a later complete version.
    Stored(Task, Version),
    /// A version is complete, so its predecessors can be dropped.
    Complete(Key, Version),
    /// The objects of the sender, with their latest complete versions.
    Inventory(Rc<BTreeMap<Key, Version>>),
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// Triggers sending this node's inventory to a peer.
    Heal,
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A shard of an object.
    Shard(Key, Version, Shard),
    /// A version is complete.
    Complete(Key, Version),
    /// This node assigned a version to a write.
    Chosen(RequestId, Key, Version, u64),
}
