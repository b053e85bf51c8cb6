//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::metadata::PartitionState;
use super::wire::Message;
use super::{Controller, Flaw, KraftNode};

impl Controller {
    /// Called before a change is proposed. A correct controller does nothing here. It must not announce an uncommitted
    /// change, because it could lose its leadership and the next controller could decide differently.
    #[track_caller]
    pub(super) fn before_commit(&self, cx: &mut Context<KraftNode>, proposed: &PartitionState) {
        if self.config.flaw == Some(Flaw::AnnouncesUncommitted) {
            cx.multicast(self.brokers.clone(), Message::Partition(proposed.clone()));
        }
    }

    /// Returns the out-of-sync replicas that may still be elected leader once the in-sync set becomes `isr` (KIP-966).
    ///
    /// While the in-sync set is smaller than `min_insync_replicas`, nothing is committed, so a replica that leaves the
    /// set still has every committed record. Once the set is large enough again, new records are committed without that
    /// replica, so it is no longer eligible.
    pub(super) fn eligible_replicas(&self, isr: &NodeSet) -> NodeSet {
        let PartitionState { state, eligible, .. } = &self.metadata().partition;
        let commits_are_blocked = isr.len() < self.config.min_insync_replicas.get();
        let miss_nothing = match self.config.flaw {
            Some(Flaw::StaleReplicaStaysEligible) => true,
            Some(Flaw::ElectsOnlyInSync) => false,
            _ => commits_are_blocked,
        };
        let left = eligible.iter().chain(state.isr.iter()).filter(|broker| !isr.contains(*broker));
        left.filter(|_| miss_nothing).collect()
    }

    /// Returns whether a reassignment to the replicas in `target` can finish. All new replicas must be in sync, because
    /// any of them may become leader. The old replicas do not have to be in sync, because they may be dead.
    pub(super) fn may_finish(&self, target: &NodeSet) -> bool {
        let PartitionState { state, replicas, .. } = &self.metadata().partition;
        let are_in_sync = |brokers: &NodeSet| brokers.overlap(&state.isr) == brokers.len();
        let target_is_in_sync = are_in_sync(target);
        match self.config.flaw {
            Some(Flaw::ReassignsBeforeCatchUp) => true,
            Some(Flaw::ReassignmentAwaitsDeadBroker) => are_in_sync(replicas),
            _ => target_is_in_sync,
        }
    }
}
