//! Messages and disk records.

use sim_protocol_parts::prelude::*;

use super::Shard;

/// The version of an object, consisting of a number and the node that assigned it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{number}/{by:?}")]
pub struct Version {
    /// The version number. A write gets a higher number than every write that finished before it began. Zero means that
    /// the object does not exist.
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

/// The shards of an object that one disk stores.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Object {
    /// The latest version that is known to be complete, meaning that a write quorum of disks has stored its shards.
    pub complete: Version,
    /// The shards that this disk holds for the `complete` version and for any later versions.
    pub shards: BTreeMap<Version, Shard>,
}

/// Identifies the operation to which a message belongs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OperationId {
    /// A client's request.
    Request(RequestId),
    /// A repair, in which the coordinator rebuilds its own missing shard of the object with this key.
    Heal(Key),
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// A coordinator asks for the shards of an object.
    Find(OperationId, Key),
    /// A disk's response to `Find`.
    Found(OperationId, Object),
    /// A coordinator asks a disk to store one shard of the given version of an object.
    Store(OperationId, Key, Version, Shard),
    /// Acknowledges that the disk has stored the shard, or already has a later complete version.
    Stored(OperationId, Version),
    /// Announces that a write quorum has stored this version, so older versions can be dropped.
    Complete(Key, Version),
    /// Lists the sender's objects, each with the latest version that a write quorum is known to have stored.
    Inventory(Rc<BTreeMap<Key, Version>>),
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// When this timer fires, the node sends its list of objects to a peer. The peer then rebuilds any shards that it
    /// is missing.
    Heal,
}

/// A record on disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A shard of an object.
    Shard(Key, Version, Shard),
    /// A write quorum has stored this version of the object.
    Complete(Key, Version),
    /// This node assigned a version to a write.
    Chosen(RequestId, Key, Version, u64),
}
