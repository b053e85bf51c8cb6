//! Messages, and what is stored on disk.

use sim_protocol_parts::prelude::*;

/// A leader epoch: it identifies one leadership, and later ones are greater. Zero is the time before
/// the first one.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("epoch {_0}")]
pub struct Epoch(pub u64);

/// The leader and the in-sync replicas, as the controller has registered them.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct LeaderAndIsr {
    /// Each change has the next version, from one on. Kafka calls it the partition epoch.
    pub version: u64,
    /// The epoch of the leader.
    pub epoch: Epoch,
    /// The leader.
    pub leader: Option<NodeId>,
    /// The in-sync replicas, the leader among them.
    pub isr: NodeSet,
}

/// A record of the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} = {value} at {offset} ({epoch:?})")]
pub struct Record {
    /// Its position in the log, from zero on.
    pub offset: u64,
    /// The epoch of the leader that appended it.
    pub epoch: Epoch,
    /// The request of its producer.
    pub id: RequestId,
    /// Its value.
    pub value: u64,
}

/// The end of a log, or of a part of it. No two logs with the same end differ.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{offset} ({epoch:?})")]
pub struct End {
    /// The number of records, which is the offset of the next one.
    pub offset: u64,
    /// The epoch of the last record.
    pub epoch: Epoch,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// A broker shows the controller that it is up.
    #[debug("Heartbeat(version {version}{})", if *resigns { ", resigns" } else { "" })]
    Heartbeat {
        /// The latest version of [`LeaderAndIsr`] that it knows.
        version: u64,
        /// Whether that version names it as the leader, and its process has crashed since.
        resigns: bool,
    },
    /// The controller announces the leader and the in-sync replicas.
    LeaderAndIsr(LeaderAndIsr),
    /// The leader asks the controller for another set of in-sync replicas.
    #[debug("AlterIsr(version {version}, {isr:?})")]
    AlterIsr {
        /// The version that it knows.
        version: u64,
        /// The new set.
        isr: NodeSet,
    },
    /// A follower asks the leader for further records. It has those before them on disk.
    #[debug("Fetch({epoch:?}, from {end:?})")]
    Fetch {
        /// The leader's epoch.
        epoch: Epoch,
        /// The end of the follower's log.
        end: End,
    },
    /// The leader sends records.
    #[debug("Fetched({epoch:?}, {} from {after}, high watermark {high_watermark})", records.len())]
    Fetched {
        /// Its epoch.
        epoch: Epoch,
        /// The number of records that the follower has.
        after: u64,
        /// All records after these.
        records: Rc<[Record]>,
        /// The leader's high watermark.
        high_watermark: u64,
    },
    /// The leader's log does not continue that of the follower.
    #[debug("Diverged({epoch:?}, {after:?}, shared up to {shared:?})")]
    Diverged {
        /// The leader's epoch.
        epoch: Epoch,
        /// The end of the follower's log, from its fetch.
        after: End,
        /// The end of the leader's records up to that epoch.
        shared: End,
    },
}

/// A timer of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The next heartbeat of a broker is due.
    Heartbeat,
    /// A follower has waited long enough for the answer to its fetch.
    Fetch,
    /// The controller has not heard from this broker for too long.
    Silence(NodeId),
    /// This follower has not caught up with the leader in time.
    Lag(NodeId),
}

/// A change that a node stores on its disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Stored {
    /// The latest leader and in-sync replicas that a node knows.
    LeaderAndIsr(LeaderAndIsr),
    /// A broker appended a record to its log.
    Appended(Record),
    /// A broker removed all records from this offset on.
    #[debug("Truncated(from {_0})")]
    Truncated(u64),
    /// A broker's high watermark rose.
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
