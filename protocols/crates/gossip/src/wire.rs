//! Requests, messages, timers and records.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

/// A request from a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// An operation on the map.
    #[debug("{_0:?}")]
    Command(Command),
    /// Adds a member, so that peers start gossiping with it.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a member, so that peers stop gossiping with it.
    #[debug("remove {_0}")]
    Remove(NodeId),
}

impl ReadWriteRequest for Request {
    fn is_read(&self) -> bool {
        matches!(self, Self::Command(command) if command.is_read())
    }
}

/// Identifies an entry in the map. Membership entries spread in the same way as ordinary keys.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
pub enum ItemKey {
    /// An ordinary key, which clients read and write.
    #[debug("{_0:?}")]
    Key(Key),
    /// A node's membership entry, whose value is 1 if the node is a member and 0 otherwise.
    #[debug("member {_0}")]
    Member(NodeId),
}

/// The unique version of a write. The higher version wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{counter}/{by}")]
pub struct Version {
    /// A Lamport timestamp, which is higher than every counter that the writing node had seen before the write (Lamport
    /// 1978).
    pub counter: u64,
    /// The node that made the write. Its ID breaks ties between equal counters.
    pub by: NodeId,
}

/// The value of an item at a node, with its version.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct VersionedValue {
    /// The version of the write.
    pub version: Version,
    /// The value, or `None` for a tombstone.
    pub value: Option<u64>,
}

/// A summary of a node's replica, from which a peer can work out which entries differ.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Digest {
    /// A checksum of all values. Nodes with equal checksums have nothing to exchange (Demers et al. 1987, §1.3).
    pub checksum: u64,
    /// The version of each item, and whether it is a tombstone.
    pub versions: BTreeMap<ItemKey, (Version, bool)>,
}

/// Hashes the checksum instead of the individual versions, because hashing every version for each message would be
/// expensive.
impl Hash for Digest {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.checksum.hash(state);
        self.versions.len().hash(state);
    }
}

/// A list of items with their versioned values.
pub type VersionedItems = Rc<[(ItemKey, VersionedValue)]>;

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Starts an anti-entropy exchange.
    #[debug("Digest({digest:?})")]
    Digest {
        /// Whether the receiver should reply with the entries that the sender is missing.
        pull: bool,
        /// Whether the receiver should request the entries that it is missing.
        push: bool,
        /// A summary of the sender's replica.
        digest: Rc<Digest>,
    },
    /// Requests the values of these items.
    #[debug("Wanted({:?})", _0.iter().format(", "))]
    Wanted(Rc<[ItemKey]>),
    /// The entries that are missing or outdated on the receiver.
    #[debug("Delta({})", list(_0.iter().copied(), " = "))]
    Delta(VersionedItems),
    /// The updates that the sender is currently spreading.
    #[debug("Rumours({})", list(_0.iter().copied(), " = "))]
    Rumours(VersionedItems),
    /// A reply to `Rumours`, listing the updates that the sender of this reply already had.
    #[debug("Known({})", list(_0.iter().copied(), " "))]
    Known(Rc<[(ItemKey, Version)]>),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next round begins.
    Round,
    /// The next anti-entropy exchange is due. Only used with rumour mongering.
    AntiEntropy,
}

/// A disk record that stores a new version of an item.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Record {
    /// The key or membership entry that changed.
    pub item: ItemKey,
    /// The item's new value and version.
    pub stored: VersionedValue,
    /// The client's request, if the write originated at this node.
    pub written_for: Option<RequestId>,
}

impl From<Key> for ItemKey {
    fn from(key: Key) -> Self {
        Self::Key(key)
    }
}

/// Prints the value and its version, as in `7 (3/n1)`.
impl fmt::Debug for VersionedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{} ({:?})", StoredValue::of(value), self.version),
            None => write!(f, "deleted ({:?})", self.version),
        }
    }
}

/// Prints each item and its version, as in `x 3/n1, y 2/n0`.
impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let versions = self.versions.iter().map(|(item, (version, _))| (*item, version));
        f.write_str(&list(versions, " "))
    }
}

/// Formats a comma-separated list, with `sign` between each item and its value.
fn list(items: impl Iterator<Item = (ItemKey, impl fmt::Debug)>, sign: &str) -> String {
    items.map(|(item, what)| format!("{item:?}{sign}{what:?}")).join(", ")
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { item, stored, written_for } = self;
        match written_for {
            Some(id) => write!(f, "Written({id}, {item:?} = {stored:?})"),
            None => write!(f, "Copy({item:?} = {stored:?})"),
        }
    }
}
