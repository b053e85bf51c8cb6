//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Timer, Version, VersionedValue};
use super::{Flaw, GossipNode, GossipStrategy, StoppingRule};

impl GossipNode {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Rules for versions and tombstones.
impl GossipNode {
    /// Returns whether the first version is newer than the second. Ties are broken by node ID, so that all nodes pick
    /// the same winner among concurrent writes.
    pub(super) fn is_newer(&self, one: Version, than: Version) -> bool {
        if !self.has_flaw(Flaw::VersionsWithoutNodeId) {
            one > than
        } else {
            one.counter > than.counter
        }
    }

    /// Returns whether a received value should replace the local value. The received version must be newer, because a
    /// delayed message can carry stale values.
    pub(super) fn replaces(&self, new: VersionedValue, own: Option<VersionedValue>) -> bool {
        own.is_none_or(|own| {
            self.is_newer(new.version, own.version)
                || self.has_flaw(Flaw::LastArrivalWins) && own != new
        })
    }

    /// Returns whether deleting a key leaves a tombstone. Without a tombstone, a node that missed the deletion could
    /// bring the old value back.
    pub(super) fn keeps_tombstones(&self) -> bool {
        !self.has_flaw(Flaw::NoTombstone)
    }

    /// Returns whether to remove a key's entry when the grace period of `deletion` ends. The entry is removed only if
    /// it is still the tombstone of that deletion. If the key has since been written or deleted again, the newer entry
    /// must be kept for nodes that have not seen it yet.
    pub(super) fn should_drop_tombstone(&self, deletion: Version, now: VersionedValue) -> bool {
        now.version == deletion || self.has_flaw(Flaw::ExpiresWrongTombstone) && now.value.is_none()
    }

    /// Returns the version counter to use after a restart. Counting resumes from the highest value on disk, so that the
    /// node's new writes get higher versions than its earlier writes.
    pub(super) fn restored_clock(&self) -> u64 {
        if !self.has_flaw(Flaw::CounterNotDurable) { self.clock } else { 0 }
    }
}

/// Rules for client requests.
impl GossipNode {
    /// Returns whether reads can see `copy`. A correct node serves every value, regardless of which node wrote it.
    pub(super) fn is_readable(&self, copy: VersionedValue) -> bool {
        copy.version.by == self.me || !self.has_flaw(Flaw::ServesOnlyLocalWrites)
    }

    /// Returns whether a write request is a retry of a write that was already executed. Executing it again could
    /// overwrite a newer value from another client.
    #[track_caller]
    pub(super) fn is_duplicate(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_duplicate = self.written.get(&id.client).is_some_and(|number| *number >= id.number);
        if is_duplicate {
            cx.reached("duplicate_request");
        }
        is_duplicate && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Flushes a write to disk before the client gets a reply. Otherwise, the node could reuse the same version for a
    /// different write after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }
}

/// Rules for gossip rounds.
impl GossipNode {
    /// Picks up to `count` peers to gossip with. They are chosen uniformly at random in each round, so that updates
    /// eventually reach every node.
    #[track_caller]
    pub(super) fn pick_peers(&self, cx: &mut Context<Self>, count: u32) -> NodeSet {
        if !self.has_flaw(Flaw::GossipsWithItself) && !self.has_flaw(Flaw::AlwaysSamePeer) {
            return sample_without(cx, count as usize, &self.non_members);
        }
        let nodes = cx.peers().len() as u32 + 1;
        let partner = if self.has_flaw(Flaw::GossipsWithItself) {
            u32::try_from(cx.choose(u64::from(nodes))).expect("node IDs fit in a u32")
        } else {
            // Bug: node 0 always gossips with node 1, node 2 with node 3, and so on, so updates never leave a pair.
            self.me.0 ^ 1
        };
        [NodeId(partner)].into_iter().filter(|node| node.0 < nodes).collect()
    }

    /// Schedules the next round without waiting for replies, so that a crashed peer cannot block this node.
    #[track_caller]
    pub(super) fn end_round(&self, cx: &mut Context<Self>) {
        if !self.blocks_on_reply() || self.config.spread == GossipStrategy::Rumours {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Called when a peer replies. A correct node does nothing here, because it schedules its next round without
    /// waiting for replies.
    #[track_caller]
    pub(super) fn on_answer(&self, cx: &mut Context<Self>) {
        if self.blocks_on_reply() {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Returns whether this node waits for a reply to each digest before it schedules the next round. This is always
    /// `false` for a correct node.
    pub(super) fn blocks_on_reply(&self) -> bool {
        self.has_flaw(Flaw::RoundBlocksOnReply)
    }

    /// Returns whether to stop spreading a rumour. `contacts` is the number of exchanges with peers that the configured
    /// stopping rule has counted so far. A high count suggests that most nodes already know the rumour.
    #[track_caller]
    pub(super) fn should_stop_spreading(&self, cx: &mut Context<Self>, contacts: u32) -> bool {
        let most = self.config.contacts.get();
        let stops = match self.config.stop_rule {
            StoppingRule::Counter | StoppingRule::BlindCounter => contacts >= most,
            StoppingRule::Coin | StoppingRule::BlindCoin => cx.choose(u64::from(most)) == 0,
        };
        stops && !self.has_flaw(Flaw::RumourNeverStops)
    }
}
