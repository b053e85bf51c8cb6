//! Requests, messages, and records on disk.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use super::Rows;

/// A shard, by its first row. At first each region has one, with all rows that have their home there. The rows of a shard
/// move together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("shard {}", self.0 + 1)]
pub struct Shard(pub u32);

/// The number of homes that a shard has had. Each has one epoch.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Epoch(pub u64);

/// An entry of a log, by the epoch of the home that appended it and the length of the log with it. Later entries are
/// greater.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{}.{length}", self.epoch.0)]
pub struct Version {
    /// The epoch of the home that appended it.
    pub epoch: Epoch,
    /// The length of the log with it.
    pub length: u64,
}

/// The operation of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Ask {
    /// Writes a row. It is acknowledged when it survives the loss of a region.
    #[debug("put {_0:?} {_1}")]
    Put(Key, u64),
    /// Writes a row. It is acknowledged when the home has it.
    #[debug("put {_0:?} {_1} async")]
    PutAsync(Key, u64),
    /// Writes two rows, or neither.
    #[debug("put {_0:?},{_1:?} {_2}")]
    PutBoth(Key, Key, u64),
    /// Reads a row at its home.
    #[debug("get {_0:?}")]
    Get(Key),
    /// Reads a copy of a row that is no older than this.
    #[debug("get {_0:?} within {_1}")]
    GetWithin(Key, Duration),
    /// Moves the home of a row to a node, with all rows of its shard.
    #[debug("move {_0:?} {_1}")]
    Move(Key, NodeId),
    /// Divides the shard of a row: this row is the first one of another shard.
    #[debug("split {_0:?}")]
    Split(Key),
}

impl Ask {
    /// The row, or the first one.
    #[must_use]
    pub const fn key(&self) -> Key {
        match *self {
            Self::Put(key, _)
            | Self::PutAsync(key, _)
            | Self::PutBoth(key, ..)
            | Self::Get(key)
            | Self::GetWithin(key, _)
            | Self::Move(key, _)
            | Self::Split(key) => key,
        }
    }
}

impl MayBeRead for Ask {
    fn is_read(&self) -> bool {
        matches!(self, Self::Get(_) | Self::GetWithin(..))
    }
}

/// An operation, with the session of its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation.
    pub ask: Ask,
    /// The version that the client has written or read. A copy that is older does not serve it.
    pub seen: Version,
}

/// The reply to a client.
#[derive(Clone, Copy, CustomDebug)]
#[debug("{output:?}")]
pub struct Reply {
    /// The result.
    pub output: Output,
    /// The version of the write, or of the copy that was read.
    pub version: Version,
}

/// A request, with the node that received it from the client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {ask:?}")]
pub struct Asked {
    /// The request.
    pub id: RequestId,
    /// The node that replies to the client.
    pub by: NodeId,
    /// The operation.
    pub ask: Ask,
}

/// A transaction, which writes the same value to two rows. The home of the first one coordinates it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id} {:?},{:?} = {value}", self.keys.0, self.keys.1)]
pub struct Transaction {
    /// The request.
    pub id: RequestId,
    /// The epoch of the coordinator: another one begins a transaction of its own.
    pub epoch: Epoch,
    /// The rows, in order.
    pub keys: (Key, Key),
    /// Their new value.
    pub value: u64,
}

/// A change of a shard.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Write {
    /// The shard has a new home. A client may have asked for it.
    #[debug("home {_0}")]
    Home(NodeId, Option<RequestId>),
    /// A row has a new value.
    #[debug("{_0} {_1:?} = {_2}")]
    Put(RequestId, Key, u64),
    /// The second row of a transaction is locked until its outcome is known.
    #[debug("prepare {_0:?}")]
    Prepare(Transaction),
    /// The transaction is committed, and its first row has the new value.
    #[debug("commit {_0:?}")]
    Commit(Transaction),
    /// The second row is unlocked, with its new value if the transaction was committed.
    #[debug("{} {_0:?}", if *_1 { "finish" } else { "abort" })]
    Finish(Transaction, bool),
    /// The rows from this one on are a shard of their own, whose first home is this node.
    #[debug("split {_0:?}, home {_1}")]
    Split(Key, NodeId),
}

impl Write {
    /// The request that it executes.
    pub(super) const fn request(&self) -> Option<RequestId> {
        match self {
            Self::Put(id, ..) => Some(*id),
            Self::Commit(it) => Some(it.id),
            Self::Home(_, id) => *id,
            Self::Prepare(_) | Self::Finish(..) | Self::Split(..) => None,
        }
    }

    /// The row that it changes, if that is not the second one of a transaction.
    pub(super) const fn key(&self) -> Option<Key> {
        match self {
            Self::Put(_, key, _) => Some(*key),
            Self::Commit(it) => Some(it.keys.0),
            Self::Home(..) | Self::Prepare(_) | Self::Finish(..) | Self::Split(..) => None,
        }
    }

    /// The row that it changes or locks.
    pub(super) const fn row(&self) -> Option<Key> {
        match self {
            Self::Prepare(it) | Self::Finish(it, _) => Some(it.keys.1),
            _ => self.key(),
        }
    }
}

/// An entry of the log of a shard.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{write:?} (epoch {})", self.epoch.0)]
pub struct Entry {
    /// The epoch of the home that appended it.
    pub epoch: Epoch,
    /// The change.
    pub write: Write,
}

/// A part of the log of a shard.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Part {
    /// The epoch of the home that the log came from.
    pub epoch: Epoch,
    /// The number of entries before this part.
    pub from: u64,
    /// The entries, up to the end of the log.
    pub entries: Vec<Entry>,
}

impl Part {
    /// The log with the greatest one has everything that was committed.
    pub(super) fn version(&self) -> Version {
        Version { epoch: self.epoch, length: self.from + self.entries.len() as u64 }
    }
}

/// A message between nodes about a shard.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A request, for the home.
    Ask(Asked),
    /// The reply of the home, for the client.
    #[debug("Answer({_0}, {_1:?} as of {_2:?})")]
    Answer(RequestId, Output, Version),
    /// The home appends to the log of a replica.
    Update(Shard, Rc<Update>),
    /// The replica has so much of that log.
    Updated(Shard, Updated),
    /// The home gives the shard up. The receiver can claim it, and answers the client that has asked for the move.
    #[debug("HandOver({_0:?}, epoch {}, for {_2:?})", _1.0)]
    HandOver(Shard, Epoch, Asked),
    /// A node wants to be the home.
    Claim(Shard, Claim),
    /// A replica promises to obey no older epoch, and sends what its log has beyond the claimant's.
    #[debug("Promise({_0:?}, epoch {}, has {_2:?})", _1.0)]
    Promise(Shard, Epoch, Rc<Part>),
    /// The home of the second row is to lock it.
    Prepare(Transaction),
    /// It is locked.
    Prepared(Transaction),
    /// The home of the second row asks for the outcome.
    AskOutcome(Transaction),
    /// Whether the transaction was committed.
    #[debug("Outcome({_0:?}, {})", if *_1 { "committed" } else { "aborted" })]
    Outcome(Transaction, bool),
    /// The home of a shard has served so many requests in the last second.
    #[debug("Load({_0:?}, {_1} requests)")]
    Load(Shard, u64),
    /// The home is busy and gives the shard up. The receiver can claim it.
    #[debug("TakeOver({_0:?}, epoch {})", _1.0)]
    TakeOver(Shard, Epoch),
}

/// The home appends to the log of a replica.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{part:?}, {committed} committed")]
pub struct Update {
    /// The entries, which may be none.
    pub part: Part,
    /// The number of entries that are committed.
    pub committed: u64,
    /// The time by the clock of the home.
    pub sent: Time,
    /// A time by the clock of the replica. The home had every committed write then.
    pub fresh: Time,
}

/// The reply to an update.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("epoch {}, {length} entries", self.epoch.0)]
pub struct Updated {
    /// The epoch that the replica obeys.
    pub epoch: Epoch,
    /// The length of its log, as far as it equals that of the home.
    pub length: u64,
    /// The time in the update.
    pub sent: Time,
    /// The time by the clock of the replica.
    pub clock: Time,
}

/// A node wants to be the home.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("epoch {}, {committed} committed", self.epoch.0)]
pub struct Claim {
    /// The new epoch.
    pub epoch: Epoch,
    /// The epoch whose home has given the shard up, if that is known.
    pub given_up: Option<Epoch>,
    /// The request to move the home, if there was one.
    pub asked: Option<Asked>,
    /// The number of committed entries that the claimant has.
    pub committed: u64,
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Named)]
pub enum Timer {
    /// A home sends heartbeats, and a replica without one may claim the shard.
    Heartbeat,
    /// A node counts the requests of the last second. A busy one gives rows to others.
    Balance,
}

/// The hash of a run includes timers. Heartbeats have the hash of the only timer there was.
impl Hash for Timer {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if *self != Self::Heartbeat {
            std::mem::discriminant(self).hash(state);
        }
    }
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The replica obeys no older epoch.
    #[debug("{_0:?} promised to epoch {}", _1.0)]
    Promised(Shard, Epoch),
    /// The log of a shard from here on.
    #[debug("{_0:?}, {_1:?}")]
    Log(Shard, Part),
    /// The rows of a shard that was a part of another one.
    #[debug("{_0:?} begins at {:?} with {:?}", _1.version, _1.values)]
    Divided(Shard, Rows),
}

/// `put x 7`: as scripts write it. A client that has seen the row names the version: `get x after 3.17`.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { ask, seen } = self;
        write!(f, "{ask:?}")?;
        if *seen == Version::default() { Ok(()) } else { write!(f, " after {seen:?}") }
    }
}

/// `epoch 3, from index 17: […]`.
impl fmt::Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "epoch {}, from index {}", self.epoch.0, self.from)?;
        if self.entries.is_empty() { Ok(()) } else { write!(f, ": {:?}", self.entries) }
    }
}
