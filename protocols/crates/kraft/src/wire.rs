//! Requests, replies, messages, timers and records.

use sim_protocol_parts::prelude::*;

use super::metadata::{Metadata, Partition};

/// A request of a client or an administrator.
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
    /// The partition is on the requested brokers, and on no others.
    #[debug("moved")]
    Moved,
    /// A later reassignment has taken the place of this one.
    #[debug("superseded")]
    Superseded,
    /// The reassignment names a controller, or fewer brokers than must be in sync.
    #[debug("invalid")]
    Invalid,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Message {
    /// A message of Raft, between controllers.
    Quorum(sim_raft::Message<Metadata>),
    /// A message of a broker, to another one or to the controllers.
    Broker(sim_replicated_log::Message),
    /// The active controller announces the committed metadata.
    Partition(Partition),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Timer {
    /// A timer of Raft.
    Quorum(sim_raft::Timer),
    /// A timer of a broker.
    Broker(sim_replicated_log::Timer),
    /// A controller has not heard from this broker for too long.
    Silence(NodeId),
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Record {
    /// A controller's record of Raft.
    Quorum(sim_raft::Record<Metadata>),
    /// A change of a broker's log.
    Broker(sim_replicated_log::Stored),
    /// The latest metadata that a broker knows. If the broker is no replica in it, its log is deleted.
    Partition(Partition),
}
