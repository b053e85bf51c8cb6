//! Requests, replies, messages, timers and records.

use sim_protocol_parts::prelude::*;

use super::metadata::{Metadata, PartitionState};

/// A request from a client or an administrator.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Produces or consumes a record.
    #[debug("{_0:?}")]
    Log(sim_replicated_log::Request),
    /// Moves the partition to these brokers.
    #[debug("reassign {}", _0.iter().format(","))]
    Reassign(NodeSet),
}

/// The reply to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The reply to a producer or a consumer.
    #[debug("{_0:?}")]
    Log(sim_replicated_log::Reply),
    /// The reassignment is complete: the partition is now stored on exactly the requested brokers.
    #[debug("moved")]
    Moved,
    /// The reassignment was superseded by a later request.
    #[debug("superseded")]
    Superseded,
    /// The reassignment was rejected because the requested set of nodes includes a controller or has fewer than
    /// `min_insync_replicas` brokers.
    #[debug("invalid")]
    Invalid,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Message {
    /// A Raft message between controllers.
    Quorum(sim_raft::Message<Metadata>),
    /// A message from a broker to another broker or to the controllers.
    Broker(sim_replicated_log::Message),
    /// The active controller announces the committed metadata.
    Partition(PartitionState),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Timer {
    /// A controller's Raft timer.
    Quorum(sim_raft::Timer),
    /// A broker's timer.
    Broker(sim_replicated_log::Timer),
    /// The given broker's session has timed out.
    Silence(NodeId),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Record {
    /// A controller's Raft record.
    Quorum(sim_raft::Record<Metadata>),
    /// A change to a broker's log.
    Broker(sim_replicated_log::DiskRecord),
    /// The latest partition metadata that a broker has received. If the broker is no longer listed as a replica,
    /// applying this record also deletes the broker's log.
    Partition(PartitionState),
}
