//! Requests, replies, messages, timers and records.

use std::fmt;

use sim_core::id::{NodeId, NodeSet};
use sim_core::subject::Named;

use super::metadata::{Metadata, Partition};

/// A request of a client or an administrator.
#[derive(Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Request {
    /// Produces or consumes a record.
    Log(sim_replicated_log::Request),
    /// Moves the partition to these brokers.
    Reassign(NodeSet),
}

/// The reply to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Reply {
    /// The reply to a producer or a consumer.
    Log(sim_replicated_log::Reply),
    /// The partition is on the requested brokers, and on no others.
    Moved,
    /// A later reassignment has taken the place of this one.
    Superseded,
    /// The reassignment names a controller, or fewer brokers than must be in sync.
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

/// The syntax of scripts.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Log(request) => request.fmt(f),
            Self::Reassign(brokers) => {
                let names: Vec<String> = brokers.iter().map(|broker| broker.to_string()).collect();
                write!(f, "reassign {}", names.join(","))
            }
        }
    }
}

/// The syntax of expected replies in scripts.
impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Log(reply) => reply.fmt(f),
            Self::Moved => f.write_str("moved"),
            Self::Superseded => f.write_str("superseded"),
            Self::Invalid => f.write_str("invalid"),
        }
    }
}
