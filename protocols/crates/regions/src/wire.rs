//! Requests, messages, and records on disk.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use super::ShardState;

/// Identifies a shard by its first row. A shard is a group of rows that share a log and a leaseholder. Initially, each
/// region has a single shard that contains all of the region's rows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("shard {}", self.0 + 1)]
pub struct ShardId(pub u32);

/// Numbers the successive leaseholders of a shard, like a term in Raft. The epoch increases each time the lease changes
/// hands.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Epoch(pub u64);

/// Identifies a log entry by its epoch and position. Later entries compare greater.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{}.{length}", self.epoch.0)]
pub struct Version {
    /// The epoch in which the entry was appended.
    pub epoch: Epoch,
    /// The length of the log up to and including the entry.
    pub length: u64,
}

/// An operation that a client can request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum ClientOperation {
    /// Writes a row, and returns once the write has been replicated widely enough to survive the loss of a region.
    #[debug("put {_0:?} {}", StoredValue::of(*_1))]
    Put(Key, u64),
    /// Writes a row, and returns as soon as the leaseholder has the write.
    #[debug("put {_0:?} {} async", StoredValue::of(*_1))]
    PutAsync(Key, u64),
    /// Writes two rows atomically.
    #[debug("put {_0:?},{_1:?} {}", StoredValue::of(*_2))]
    PutBoth(Key, Key, u64),
    /// Reads a row from its leaseholder.
    #[debug("get {_0:?}")]
    Get(Key),
    /// Reads a row from a replica whose data is out of date by no more than the given duration.
    #[debug("get {_0:?} within {_1}")]
    GetWithin(Key, Duration),
    /// Makes the given node the leaseholder of the shard that contains the row.
    #[debug("move {_0:?} {_1}")]
    Move(Key, NodeId),
    /// Splits the row's shard, making this row the first of a new shard.
    #[debug("split {_0:?}")]
    Split(Key),
}

impl ClientOperation {
    /// Returns the row that the operation accesses, or the first row of a transaction.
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

impl ReadWriteRequest for ClientOperation {
    fn is_read(&self) -> bool {
        matches!(self, Self::Get(_) | Self::GetWithin(..))
    }
}

/// An operation together with the client's session state.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Request {
    /// The operation that the client requested.
    pub ask: ClientOperation,
    /// The latest version of the requested row that the client has written or read. A replica that has not reached this
    /// version must not serve the read locally.
    pub seen: Version,
}

/// The reply to a client.
#[derive(Clone, Copy, CustomDebug)]
#[debug("{output:?}")]
pub struct Reply {
    /// The value that was read, or a confirmation of the operation.
    pub output: Output,
    /// For a write, the version assigned to it. For a read, the version of the replica that served it.
    pub version: Version,
}

/// A request forwarded to the leaseholder by the node that received it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {ask:?}")]
pub struct ForwardedRequest {
    /// The request's ID.
    pub id: RequestId,
    /// The node that received the request from the client, and that will send the reply.
    pub by: NodeId,
    /// The operation that the client requested.
    pub ask: ClientOperation,
}

/// A transaction that writes the same value to two rows. The first row's leaseholder coordinates it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{id} {:?},{:?} = {}", self.keys.0, self.keys.1, StoredValue::of(*value))]
pub struct Transaction {
    /// The request that started the transaction.
    pub id: RequestId,
    /// The coordinator's epoch. If the request is retried with a new coordinator, the retry counts as a separate
    /// transaction.
    pub epoch: Epoch,
    /// The two rows, in ascending order.
    pub keys: (Key, Key),
    /// The value to write to both rows.
    pub value: u64,
}

/// A change to a shard's state.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum ShardCommand {
    /// Records that a node has become the leaseholder. If a client asked for the lease to be moved, this also holds the
    /// ID of that request.
    #[debug("home {_0}")]
    Home(NodeId, Option<RequestId>),
    /// Sets a row's value.
    #[debug("{_0} {_1:?} = {}", StoredValue::of(*_2))]
    Put(RequestId, Key, u64),
    /// Locks a transaction's second row until the outcome is known.
    #[debug("prepare {_0:?}")]
    Prepare(Transaction),
    /// Commits a transaction and writes its first row.
    #[debug("commit {_0:?}")]
    Commit(Transaction),
    /// Unlocks a transaction's second row, and writes it if the transaction committed.
    #[debug("{} {_0:?}", if *_1 { "finish" } else { "abort" })]
    Finish(Transaction, bool),
    /// Moves the rows starting at this key to a new shard, with the given node as its first leaseholder.
    #[debug("split {_0:?}, home {_1}")]
    Split(Key, NodeId),
}

impl ShardCommand {
    /// Returns the client request that this write completes, if any.
    pub(super) const fn request(&self) -> Option<RequestId> {
        match self {
            Self::Put(id, ..) => Some(*id),
            Self::Commit(txn) => Some(txn.id),
            Self::Home(_, id) => *id,
            Self::Prepare(_) | Self::Finish(..) | Self::Split(..) => None,
        }
    }

    /// Returns the row that a `Put` or `Commit` writes. Returns `None` for other commands, including those that affect
    /// a transaction's second row.
    pub(super) const fn key(&self) -> Option<Key> {
        match self {
            Self::Put(_, key, _) => Some(*key),
            Self::Commit(txn) => Some(txn.keys.0),
            Self::Home(..) | Self::Prepare(_) | Self::Finish(..) | Self::Split(..) => None,
        }
    }

    /// Returns the row that this write modifies or locks.
    pub(super) const fn row(&self) -> Option<Key> {
        match self {
            Self::Prepare(txn) | Self::Finish(txn, _) => Some(txn.keys.1),
            _ => self.key(),
        }
    }
}

/// An entry in a shard's log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{write:?} (epoch {})", self.epoch.0)]
pub struct Entry {
    /// The epoch in which the entry was appended.
    pub epoch: Epoch,
    /// The change to apply once the entry is committed.
    pub write: ShardCommand,
}

/// A suffix of a shard's log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct LogSuffix {
    /// The epoch of the leaseholder that last wrote to the log.
    pub epoch: Epoch,
    /// The number of entries that precede the suffix.
    pub from: u64,
    /// The entries, up to the end of the log.
    pub entries: Vec<Entry>,
}

impl LogSuffix {
    /// Returns the version of the complete log from which this suffix was taken.
    pub(super) fn version(&self) -> Version {
        Version { epoch: self.epoch, length: self.from + self.entries.len() as u64 }
    }
}

/// A message between nodes about a shard.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// Forwards a client's request to the leaseholder.
    Ask(ForwardedRequest),
    /// Carries the leaseholder's reply back to the node that received the request.
    #[debug("Answer({_0}, {_1:?} as of {_2:?})")]
    Answer(RequestId, Output, Version),
    /// Replicates log entries and renews the lease.
    Update(ShardId, Rc<LogUpdate>),
    /// Acknowledges an update.
    Updated(ShardId, UpdateAck),
    /// Sent by a leaseholder that has given up its lease because a client asked to move it. The receiver claims the
    /// lease, and then replies to the client.
    #[debug("HandOver({_0:?}, epoch {}, for {_2:?})", _1.0)]
    HandOver(ShardId, Epoch, ForwardedRequest),
    /// Asks the replicas to accept the sender as the new leaseholder.
    Claim(ShardId, LeaseClaim),
    /// The reply to `Claim`. The sender promises to reject older epochs, and includes its log entries that come after
    /// those that the claiming node has committed.
    #[debug("Promise({_0:?}, epoch {}, has {_2:?})", _1.0)]
    Promise(ShardId, Epoch, Rc<LogSuffix>),
    /// Asks the leaseholder of a transaction's second row to lock that row.
    Prepare(Transaction),
    /// Confirms that the second row is locked.
    Prepared(Transaction),
    /// Asks the coordinator for a transaction's outcome.
    AskOutcome(Transaction),
    /// Reports whether a transaction committed.
    #[debug("Outcome({_0:?}, {})", if *_1 { "committed" } else { "aborted" })]
    Outcome(Transaction, bool),
    /// Reports how many requests a shard received in the last second.
    #[debug("Load({_0:?}, {_1} requests)")]
    Load(ShardId, u64),
    /// Sent by an overloaded leaseholder that has given up its lease. It asks the receiver to claim the lease.
    #[debug("TakeOver({_0:?}, epoch {})", _1.0)]
    TakeOver(ShardId, Epoch),
}

/// A message in which the leaseholder replicates log entries and renews its lease.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{part:?}, {committed} committed")]
pub struct LogUpdate {
    /// The new entries. A plain heartbeat has none.
    pub part: LogSuffix,
    /// The number of entries that are committed.
    pub committed: u64,
    /// The send time, on the leaseholder's clock.
    pub sent: Time,
    /// A time on the receiving replica's clock, copied from one of that replica's earlier acknowledgements. Once the
    /// replica has applied this update, it has every write that was committed by that time.
    pub fresh: Time,
}

/// The reply to an update.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("epoch {}, {length} entries", self.epoch.0)]
pub struct UpdateAck {
    /// The highest epoch that the replica has promised to follow.
    pub epoch: Epoch,
    /// The number of entries at the start of the replica's log that match the leaseholder's log.
    pub length: u64,
    /// The time at which the leaseholder sent the update, copied from the update itself.
    pub sent: Time,
    /// The current time on the replica's clock.
    pub clock: Time,
}

/// A node's request to become the leaseholder.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("epoch {}, {committed} committed", self.epoch.0)]
pub struct LeaseClaim {
    /// The new epoch.
    pub epoch: Epoch,
    /// If the previous leaseholder is known to have given up its lease, the epoch of that lease.
    pub given_up: Option<Epoch>,
    /// The client request that asked for the lease to be moved, if there was one.
    pub asked: Option<ForwardedRequest>,
    /// The number of committed entries that the claimant has.
    pub committed: u64,
}

/// A node's timers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// When this timer fires, the node sends heartbeats for the shards whose lease it holds, and tries to claim any
    /// expired leases.
    Heartbeat,
    /// When this timer fires, the node reports its load. If it is overloaded, it hands some of that load to another
    /// node.
    Balance,
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// The replica has promised to reject epochs older than this one.
    #[debug("{_0:?} promised to epoch {}", _1.0)]
    Promised(ShardId, Epoch),
    /// Entries that replace or extend the end of a shard's log.
    #[debug("{_0:?}, {_1:?}")]
    Log(ShardId, LogSuffix),
    /// The initial state of a shard created by a split.
    #[debug("{_0:?} begins at {:?} with {:?}", _1.version, _1.values)]
    Divided(ShardId, ShardState),
}

/// Formats the request as it is written in a scenario's script, such as `put x 7`. The latest version that the client
/// has seen is appended, as in `get x after 3.17`.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { ask, seen } = self;
        write!(f, "{ask:?}")?;
        if *seen == Version::default() { Ok(()) } else { write!(f, " after {seen:?}") }
    }
}

/// Formats as `epoch 3, from index 17: […]`.
impl fmt::Debug for LogSuffix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "epoch {}, from index {}", self.epoch.0, self.from)?;
        if self.entries.is_empty() { Ok(()) } else { write!(f, ": {:?}", self.entries) }
    }
}
