//! Requests, messages, timers and records.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

/// A request of a client or an administrator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request {
    /// An operation on the map.
    #[debug("{_0:?}")]
    Command(Command),
    /// Makes a node a member: others gossip with it.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a node from the members: others no longer gossip with it.
    #[debug("remove {_0}")]
    Remove(NodeId),
}

impl MayBeRead for Request {
    fn is_read(&self) -> bool {
        matches!(self, Self::Command(command) if command.is_read())
    }
}

/// The name of an entry of the map. The list of members spreads as all other entries do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
pub enum Item {
    /// The value of a key.
    #[debug("{_0:?}")]
    Key(Key),
    /// Whether a node is a member: 1 or 0.
    #[debug("member {_0}")]
    Member(NodeId),
}

/// Which write of an item it is. The higher one wins, and no two writes have the same.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{counter}/{by}")]
pub struct Version {
    /// Higher than every counter that its node knew (Lamport 1978).
    pub counter: u64,
    /// The node that gave it: two nodes may count to the same number.
    pub by: NodeId,
}

/// The value of an item at a node, with its version.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Stored {
    /// Since which write.
    pub version: Version,
    /// `None` is a tombstone: the key was deleted.
    pub value: Option<u64>,
}

/// A summary of a node's copies.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Digest {
    /// A checksum of all values. Where it is equal, there is nothing to exchange (Demers et al. 1987, §1.3).
    pub checksum: u64,
    /// The version of each item, and whether it is a tombstone.
    pub versions: BTreeMap<Item, (Version, bool)>,
}

/// Equal checksums stand for equal digests, so that nothing hashes all versions for each message.
impl Hash for Digest {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.checksum.hash(state);
        self.versions.len().hash(state);
    }
}

/// Items with what a node has of them.
pub type Copies = Rc<[(Item, Stored)]>;

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Compare with this what you have.
    #[debug("Digest({digest:?})")]
    Digest {
        /// Send me what I lack.
        pull: bool,
        /// Ask me for what you lack.
        push: bool,
        /// The digest of the sender's copies.
        digest: Rc<Digest>,
    },
    /// Send me these.
    #[debug("Wanted({:?})", _0.iter().format(", "))]
    Wanted(Rc<[Item]>),
    /// Copies that the receiver lacks.
    #[debug("Delta({})", list(_0.iter().copied(), " = "))]
    Delta(Copies),
    /// News that the sender tells every node that it contacts.
    #[debug("Rumours({})", list(_0.iter().copied(), " = "))]
    Rumours(Copies),
    /// These rumours were no news.
    #[debug("Known({})", list(_0.iter().copied(), " "))]
    Known(Rc<[(Item, Version)]>),
}

/// A timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next round begins.
    Round,
    /// Time for a comparison besides the rumours.
    AntiEntropy,
}

/// A record on disk: the node has a new copy of an item.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Record {
    /// The item.
    pub item: Item,
    /// Its new value, with the version.
    pub stored: Stored,
    /// The request that was a write at this node, if it was one.
    pub written_for: Option<RequestId>,
}

impl From<Key> for Item {
    fn from(key: Key) -> Self {
        Self::Key(key)
    }
}

/// `7 (3/n1)`: a value, and its version.
impl fmt::Debug for Stored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{value} ({:?})", self.version),
            None => write!(f, "deleted ({:?})", self.version),
        }
    }
}

/// `x 3/n1, y 2/n0`
impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let versions = self.versions.iter().map(|(item, (version, _))| (*item, version));
        f.write_str(&list(versions, " "))
    }
}

/// Items, each with a sign and what is said of it.
fn list(items: impl Iterator<Item = (Item, impl fmt::Debug)>, sign: &str) -> String {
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
