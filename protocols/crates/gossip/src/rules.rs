//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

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
    /// Returns whether version `one` is newer than `than`. The node ID breaks ties, so that all nodes keep the same
    /// write.
    pub(super) fn is_newer(&self, one: Version, than: Version) -> bool {
        if !self.has_flaw(Flaw::CounterOnly) { one > than } else { one.counter > than.counter }
    }

    /// Returns whether a received value replaces the local one. Only a newer version may, because a delayed message can
    /// carry old values.
    pub(super) fn replaces(&self, new: VersionedValue, own: Option<VersionedValue>) -> bool {
        own.is_none_or(|own| {
            self.is_newer(new.version, own.version)
                || self.has_flaw(Flaw::TakesTheLatest) && own != new
        })
    }

    /// A deletion must leave a tombstone, so that nodes that missed it cannot bring the value back.
    pub(super) fn keeps_tombstones(&self) -> bool {
        !self.has_flaw(Flaw::NoTombstone)
    }

    /// Returns whether to drop the current copy when the grace period of `deletion` ends. The key may have been written
    /// or deleted again since, and a later tombstone is still needed for nodes that missed it.
    pub(super) fn should_drop_tombstone(&self, deletion: Version, now: VersionedValue) -> bool {
        now.version == deletion || self.has_flaw(Flaw::DropsLaterTombstones) && now.value.is_none()
    }

    /// Returns the version counter to use after a restart. It resumes from the highest counter on disk, so that the
    /// node's next write is newer than its last.
    pub(super) fn restored_clock(&self) -> u64 {
        if !self.has_flaw(Flaw::CounterNotDurable) { self.clock } else { 0 }
    }
}

/// Rules for client requests.
impl GossipNode {
    /// Returns whether reads can see `copy`. A correct node serves every value, regardless of which node wrote it.
    pub(super) fn is_readable(&self, copy: VersionedValue) -> bool {
        copy.version.by == self.me || !self.has_flaw(Flaw::ReadsItsOwnWrites)
    }

    /// Returns whether a write is a retry. It must not be executed again, because other clients may have overwritten it
    /// since.
    #[track_caller]
    pub(super) fn is_duplicate(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_duplicate = self.written.get(&id.client).is_some_and(|number| *number >= id.number);
        if is_duplicate {
            cx.reached("asked_again");
        }
        is_duplicate && !self.has_flaw(Flaw::WritesAgain)
    }

    /// Flushes a write before the reply. Otherwise, its version could be reused for a different write after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::AnswersBeforeItStores) {
            cx.flush();
        }
    }
}

/// Rules for gossip rounds.
impl GossipNode {
    /// Picks up to `count` other members. They are sampled uniformly in each round, so that updates reach every node.
    #[track_caller]
    pub(super) fn pick_peers(&self, cx: &mut Context<Self>, count: u32) -> NodeSet {
        if !self.has_flaw(Flaw::PicksItself) && !self.has_flaw(Flaw::SamePartner) {
            return sample_without(cx, count as usize, &self.non_members);
        }
        let nodes = cx.peers().len() as u32 + 1;
        let partner = if self.has_flaw(Flaw::PicksItself) {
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
        if !self.awaits_answers() || self.config.spread == GossipStrategy::Rumours {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Handles a peer's reply, which must not affect when the next round starts.
    #[track_caller]
    pub(super) fn on_answer(&self, cx: &mut Context<Self>) {
        if self.awaits_answers() {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Returns whether nodes wait for a reply to every digest, which correct nodes do not.
    pub(super) fn awaits_answers(&self) -> bool {
        self.has_flaw(Flaw::AwaitsAnswers)
    }

    /// Returns whether to stop spreading a rumour after `contacts` contacts have counted towards the stopping rule.
    /// Many such contacts suggest that most nodes already know the rumour.
    #[track_caller]
    pub(super) fn should_stop_spreading(&self, cx: &mut Context<Self>, contacts: u32) -> bool {
        let most = self.config.contacts.get();
        let stops = match self.config.stop {
            StoppingRule::Counter | StoppingRule::BlindCounter => contacts >= most,
            StoppingRule::Coin | StoppingRule::BlindCoin => cx.choose(u64::from(most)) == 0,
        };
        stops && !self.has_flaw(Flaw::NeverStops)
    }
}
