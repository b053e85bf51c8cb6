//! Messages, timers and disk records.

use sim_protocol_parts::prelude::*;

/// A leader epoch, which increases with every election. Zero means that there has been no leader yet.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("epoch {_0}")]
pub struct Epoch(pub u64);

/// The controller's record of the current leader and the in-sync replicas (ISR).
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct LeaderAndIsr {
    /// The version number of this record. It starts at 1 and increases with every change. Kafka calls this the
    /// partition epoch.
    pub version: u64,
    /// The epoch of the leader.
    pub epoch: Epoch,
    /// The broker that leads in this epoch, or `None` before the first election.
    pub leader: Option<NodeId>,
    /// The in-sync replicas, including the leader.
    pub isr: NodeSet,
}

/// A record in the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} = {value} at {offset} ({epoch:?})")]
pub struct Record {
    /// The zero-based position in the log.
    pub offset: u64,
    /// The epoch in which the record was appended.
    pub epoch: Epoch,
    /// The producer's request ID.
    pub id: RequestId,
    /// The value that the producer sent.
    pub value: u64,
}

/// Identifies the point at which a log, or a prefix of a log, ends. Two logs with the same `LogEnd` have identical
/// contents.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{offset} ({epoch:?})")]
pub struct LogEnd {
    /// The number of records in the log. This is also the offset that the next record will get.
    pub offset: u64,
    /// The epoch of the last record.
    pub epoch: Epoch,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A broker tells the controller that it is alive.
    #[debug("Heartbeat(version {version}{})", if *resigns { ", resigns" } else { "" })]
    Heartbeat {
        /// The latest version of [`LeaderAndIsr`] that the broker knows.
        version: u64,
        /// Whether the broker is giving up its leadership. It does so if it is the leader according to `version`, but
        /// has restarted since then.
        resigns: bool,
    },
    /// The controller announces the leader and the in-sync replicas.
    LeaderAndIsr(LeaderAndIsr),
    /// The leader asks the controller to change the in-sync replicas.
    #[debug("AlterIsr(version {version}, {isr:?})")]
    AlterIsr {
        /// The version of `LeaderAndIsr` that the leader wants to modify.
        version: u64,
        /// The requested set of in-sync replicas.
        isr: NodeSet,
    },
    /// A follower requests more records, and acknowledges that its log is durable up to `end`.
    #[debug("Fetch({epoch:?}, from {end:?})")]
    Fetch {
        /// The leader's epoch.
        epoch: Epoch,
        /// The end of the follower's log.
        end: LogEnd,
    },
    /// The leader sends records.
    #[debug("Fetched({epoch:?}, {} from {after}, high watermark {high_watermark})", records.len())]
    Fetched {
        /// The leader's epoch.
        epoch: Epoch,
        /// The number of records that the follower has.
        after: u64,
        /// All records from offset `after` onwards.
        records: Rc<[Record]>,
        /// The leader's high watermark.
        high_watermark: u64,
    },
    /// The leader tells a follower that the follower's log is not a prefix of the leader's log.
    #[debug("Diverged({epoch:?}, {after:?}, shared up to {shared:?})")]
    Diverged {
        /// The leader's epoch.
        epoch: Epoch,
        /// The end of the follower's log, as reported in its `Fetch` request.
        after: LogEnd,
        /// The point in the leader's log just after the last record whose epoch is at most `after.epoch`.
        shared: LogEnd,
    },
}

/// A node's timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next heartbeat of a broker is due.
    Heartbeat,
    /// A follower's fetch has timed out.
    Fetch,
    /// The given broker's session has timed out.
    Silence(NodeId),
    /// This follower has not caught up with the leader in time.
    Lag(NodeId),
}

/// A change that a node stores on its disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum DiskRecord {
    /// The latest leader and in-sync replicas that a node knows.
    LeaderAndIsr(LeaderAndIsr),
    /// A broker appended a record to its log.
    Appended(Record),
    /// A broker removed all records from this offset on.
    #[debug("Truncated(from {_0})")]
    Truncated(u64),
    /// A broker advanced its high watermark.
    #[debug("HighWatermark({_0})")]
    HighWatermark(u64),
}

impl fmt::Debug for LeaderAndIsr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "version {}, {:?}", self.version, self.epoch)?;
        if let Some(leader) = self.leader {
            write!(f, ", leader {leader}")?;
        }
        write!(f, ", in sync {:?}", self.isr)
    }
}
