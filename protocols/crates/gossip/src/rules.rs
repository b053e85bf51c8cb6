//! The rules that the correctness of gossip depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Timer, Version, VersionedValue};
use super::{Flaw, Gossip, Spread, Stop};

impl Gossip {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Versions and tombstones.
impl Gossip {
    /// Returns whether version `one` is newer than `than`. The node ID breaks ties, so that all nodes keep the same
    /// write.
    pub(super) fn is_newer(&self, one: Version, than: Version) -> bool {
        if !self.has(Flaw::CounterOnly) { one > than } else { one.counter > than.counter }
    }

    /// Only a newer copy may replace the local one, because a delayed message can carry old copies.
    pub(super) fn replaces(&self, new: VersionedValue, own: Option<VersionedValue>) -> bool {
        own.is_none_or(|own| {
            self.is_newer(new.version, own.version) || self.has(Flaw::TakesTheLatest) && own != new
        })
    }

    /// A deletion must leave a tombstone, so that nodes that missed it cannot bring the value back.
    pub(super) fn keeps_tombstones(&self) -> bool {
        !self.has(Flaw::NoTombstone)
    }

    /// Returns whether to drop the current copy when the grace period of `deletion` ends. The key may have been written
    /// or deleted again since, and a later tombstone is still needed for nodes that missed it.
    pub(super) fn is_over(&self, deletion: Version, now: VersionedValue) -> bool {
        now.version == deletion || self.has(Flaw::DropsLaterTombstones) && now.value.is_none()
    }

    /// A restarted node resumes from the highest counter on its disk, so that its next write is newer than its last.
    pub(super) fn restored_clock(&self) -> u64 {
        if !self.has(Flaw::CounterNotDurable) { self.clock } else { 0 }
    }
}

/// Clients.
impl Gossip {
    /// A copy is visible to reads regardless of which node wrote it.
    pub(super) fn shows(&self, copy: VersionedValue) -> bool {
        copy.version.by == self.me || !self.has(Flaw::ReadsItsOwnWrites)
    }

    /// Returns whether a write is a retry. It must not be executed again, because other clients may have overwritten it
    /// since.
    #[track_caller]
    pub(super) fn is_done(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_done = self.written.get(&id.client).is_some_and(|number| *number >= id.number);
        if is_done {
            cx.reached("asked_again");
        }
        is_done && !self.has(Flaw::WritesAgain)
    }

    /// Flushes a write before the reply. Otherwise, its version could be reused for a different write after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AnswersBeforeItStores) {
            cx.flush();
        }
    }
}

/// Rounds.
impl Gossip {
    /// Picks up to `count` other members. They are sampled uniformly in each round, so that updates reach every node.
    #[track_caller]
    pub(super) fn pick(&self, cx: &mut Context<Self>, count: u32) -> NodeSet {
        if !self.has(Flaw::PicksItself) && !self.has(Flaw::SamePartner) {
            return sample_without(cx, count as usize, &self.outside);
        }
        let nodes = cx.peers().len() as u32 + 1;
        let partner = if self.has(Flaw::PicksItself) {
            u32::try_from(cx.choose(u64::from(nodes))).expect("node IDs fit in a u32")
        } else {
            // Node 0 is paired with 1, 2 with 3, and so on, so updates never leave a pair.
            self.me.0 ^ 1
        };
        [NodeId(partner)].into_iter().filter(|node| node.0 < nodes).collect()
    }

    /// Schedules the next round without waiting for replies, so that a crashed peer cannot block this node.
    #[track_caller]
    pub(super) fn end_round(&self, cx: &mut Context<Self>) {
        if !self.awaits_answers() || self.config.spread == Spread::Rumours {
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
        self.has(Flaw::AwaitsAnswers)
    }

    /// Returns whether to stop spreading a rumour after `contacts` unnecessary contacts, which suggest that most nodes
    /// know it.
    #[track_caller]
    pub(super) fn loses_interest(&self, cx: &mut Context<Self>, contacts: u32) -> bool {
        let most = self.config.contacts.get();
        let stops = match self.config.stop {
            Stop::Counter | Stop::BlindCounter => contacts >= most,
            Stop::Coin | Stop::BlindCoin => cx.choose(u64::from(most)) == 0,
        };
        stops && !self.has(Flaw::NeverStops)
    }
}
