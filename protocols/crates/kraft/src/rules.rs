//! The rules on which the controllers rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::metadata::Partition;
use super::wire::Message;
use super::{Controller, Flaw, Kraft};

impl Controller {
    /// Brokers hear of a change only when it is committed: this controller may be deposed, and its successor may decide
    /// otherwise.
    #[track_caller]
    pub(super) fn before_commit(&self, cx: &mut Context<Kraft>, proposed: &Partition) {
        if self.config.flaw == Some(Flaw::AnnouncesUncommitted) {
            cx.multicast(self.brokers.clone(), Message::Partition(proposed.clone()));
        }
    }

    /// The eligible replicas beside the next in-sync ones. While those are too few, no record is committed, so the replicas
    /// that leave them miss none. Once they are enough, records are committed without all others (KIP-966).
    pub(super) fn eligible_beside(&self, isr: &NodeSet) -> NodeSet {
        let Partition { state, eligible, .. } = &self.metadata().partition;
        let commits = isr.len() >= self.config.min_insync_replicas.get();
        let miss_nothing = match self.config.flaw {
            Some(Flaw::StaysEligible) => true,
            Some(Flaw::ElectsOnlyInSync) => false,
            _ => !commits,
        };
        let left = eligible.iter().chain(state.isr.iter()).filter(|broker| !isr.contains(*broker));
        left.filter(|_| miss_nothing).collect()
    }

    /// A reassignment ends when all new replicas are in sync: each of them may lead next. The old ones need not be, because
    /// their death may be the reason for it.
    pub(super) fn may_finish(&self, target: &NodeSet) -> bool {
        let Partition { state, replicas, .. } = &self.metadata().partition;
        let are_in_sync = |brokers: &NodeSet| brokers.overlap(&state.isr) == brokers.len();
        match self.config.flaw {
            Some(Flaw::MovesAtOnce) => true,
            Some(Flaw::WaitsForOldReplicas) => are_in_sync(replicas),
            _ => are_in_sync(target),
        }
    }
}
