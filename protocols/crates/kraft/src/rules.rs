//! The rules that make the controllers correct. Each function explains why its rule is needed, and gives the correct
//! behaviour before the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::metadata::Partition;
use super::wire::Message;
use super::{Controller, Flaw, Kraft};

impl Controller {
    /// A change is not announced before it is committed, because this controller may be deposed and its successor may
    /// decide differently.
    #[track_caller]
    pub(super) fn before_commit(&self, cx: &mut Context<Kraft>, proposed: &Partition) {
        if self.config.flaw == Some(Flaw::AnnouncesUncommitted) {
            cx.multicast(self.brokers.clone(), Message::Partition(proposed.clone()));
        }
    }

    /// Returns the eligible replicas once the in-sync set becomes `isr`. While that set is too small, nothing is
    /// committed, so replicas that leave it miss nothing. Once it is large enough, records are committed without them
    /// (KIP-966).
    pub(super) fn eligible_beside(&self, isr: &NodeSet) -> NodeSet {
        let Partition { state, eligible, .. } = &self.metadata().partition;
        let commits_are_blocked = isr.len() < self.config.min_insync_replicas.get();
        let miss_nothing = match self.config.flaw {
            Some(Flaw::StaysEligible) => true,
            Some(Flaw::ElectsOnlyInSync) => false,
            _ => commits_are_blocked,
        };
        let left = eligible.iter().chain(state.isr.iter()).filter(|broker| !isr.contains(*broker));
        left.filter(|_| miss_nothing).collect()
    }

    /// A reassignment finishes when all new replicas are in sync, because any of them may become leader. It does not
    /// wait for the old replicas, which may be dead.
    pub(super) fn may_finish(&self, target: &NodeSet) -> bool {
        let Partition { state, replicas, .. } = &self.metadata().partition;
        let are_in_sync = |brokers: &NodeSet| brokers.overlap(&state.isr) == brokers.len();
        let target_is_in_sync = are_in_sync(target);
        match self.config.flaw {
            Some(Flaw::MovesAtOnce) => true,
            Some(Flaw::WaitsForOldReplicas) => are_in_sync(replicas),
            _ => target_is_in_sync,
        }
    }
}
