//! The controllers' replicated state machine, which tracks the partition and its reassignments.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;
use sim_replicated_log::LeaderAndIsr;

use super::wire::Reply;

/// The partition's replicas and their roles.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct PartitionState {
    /// The leader and the in-sync replicas. The version increases with every metadata change.
    pub state: LeaderAndIsr,
    /// The brokers that hold a replica. During a reassignment, this includes both the old and the new set of brokers.
    pub replicas: NodeSet,
    /// The replicas that are out of sync but still have every committed record.
    pub eligible: NodeSet,
}

/// The state that the controllers replicate.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Metadata {
    pub(super) partition: PartitionState,
    /// The request ID and target brokers of the reassignment in progress.
    pub(super) target: Option<(RequestId, NodeSet)>,
    /// The result of each client's last finished reassignment.
    pub(super) ended: Sessions<Reply>,
}

/// A metadata update in the controllers' log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct MetadataChange {
    pub(super) partition: PartitionState,
    pub(super) target: Option<(RequestId, NodeSet)>,
    /// If this change ends a reassignment, the ID of the request for that reassignment and the reply to send.
    pub(super) ends: Option<(RequestId, Reply)>,
}

impl Metadata {
    /// Returns whether the reassignment requested by `id`, or a later reassignment from the same client, has started.
    pub(super) fn has_begun(&self, id: RequestId) -> bool {
        let is_later = |other: &RequestId| other.client == id.client && other.number >= id.number;
        self.ended.is_past(id) || self.target.as_ref().is_some_and(|(other, _)| is_later(other))
    }
}

impl StateMachine for Metadata {
    type Command = MetadataChange;
    type Output = ();

    fn apply(&mut self, change: &MetadataChange) {
        self.partition.clone_from(&change.partition);
        self.target.clone_from(&change.target);
        if let Some((id, reply)) = change.ends {
            self.ended.remember(id, reply);
        }
    }

    fn read(&self, _: &MetadataChange) -> Option<()> {
        None
    }
}

impl fmt::Debug for PartitionState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} of {:?}", self.state, self.replicas)?;
        if self.eligible.is_empty() { Ok(()) } else { write!(f, ", eligible {:?}", self.eligible) }
    }
}

impl fmt::Debug for MetadataChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.partition.fmt(f)?;
        self.target.as_ref().map_or(Ok(()), |(_, target)| write!(f, ", moving to {target:?}"))
    }
}
