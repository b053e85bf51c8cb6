//! The rules on which the gossip rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Stored, Timer, Version};
use super::{Flaw, Gossip, Spread, Stop};

impl Gossip {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Copies.
impl Gossip {
    /// Whether a write is newer than another. Of two with the same counter, that of the higher node is, so that all nodes
    /// keep the same one.
    pub(super) fn is_newer(&self, one: Version, than: Version) -> bool {
        if self.has(Flaw::CounterOnly) { one.counter > than.counter } else { one > than }
    }

    /// Whether a copy replaces the one that this node has. Only a newer one does: a delayed message brings old ones.
    pub(super) fn replaces(&self, new: Stored, own: Option<Stored>) -> bool {
        let takes_latest = self.has(Flaw::TakesTheLatest);
        own.is_none_or(|own| self.is_newer(new.version, own.version) || takes_latest && own != new)
    }

    /// Whether a deleted key leaves a tombstone, which nodes that have not heard of the deletion cannot override.
    pub(super) fn keeps_tombstones(&self) -> bool {
        !self.has(Flaw::NoTombstone)
    }

    /// Whether the time of a tombstone is over when that of its deletion is. The key may have been written or deleted again
    /// since, and nodes that have not heard of the later deletion need its tombstone.
    pub(super) fn is_over(&self, deletion: Version, now: Stored) -> bool {
        let drops_later = self.has(Flaw::DropsLaterTombstones) && now.value.is_none();
        now.version == deletion || drops_later
    }

    /// The counter of a node that has restarted: the highest on its disk, so that its next write is newer than its last.
    pub(super) fn restored_clock(&self) -> u64 {
        if self.has(Flaw::CounterNotDurable) { 0 } else { self.clock }
    }
}

/// Clients.
impl Gossip {
    /// Whether a client that reads sees a copy, whichever node has written it.
    pub(super) fn shows(&self, copy: Stored) -> bool {
        copy.version.by == self.me || !self.has(Flaw::ReadsItsOwnWrites)
    }

    /// Whether a client has sent this write before. It is done once: others may have overwritten it since.
    #[track_caller]
    pub(super) fn is_done(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_done = self.written.get(&id.client).is_some_and(|number| *number >= id.number);
        if is_done {
            cx.reached("asked_again");
        }
        is_done && !self.has(Flaw::WritesAgain)
    }

    /// A write is durable before its client gets the reply: after a crash, its version would be given to another one.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AnswersBeforeItStores) {
            cx.flush();
        }
    }
}

/// Rounds.
impl Gossip {
    /// So many members other than this node, all if there are fewer. Each set is equally likely in each round, so that news
    /// reaches everyone.
    #[track_caller]
    pub(super) fn pick(&self, cx: &mut Context<Self>, count: u32) -> NodeSet {
        let nodes = cx.peers().len() as u32 + 1;
        match self.config.flaw {
            Some(Flaw::PicksItself) => {
                let node = u32::try_from(cx.choose(u64::from(nodes))).expect("below a u32");
                [NodeId(node)].into_iter().collect()
            }
            // 0 and 1 tell each other, 2 and 3 do, and no news leaves a pair.
            Some(Flaw::SamePartner) => {
                [NodeId(self.me.0 ^ 1)].into_iter().filter(|node| node.0 < nodes).collect()
            }
            _ => sample_without(cx, count as usize, &self.outside),
        }
    }

    /// A round is over. The next one follows after a fixed time, whether others answer or not: a node that is down must not
    /// silence this one.
    #[track_caller]
    pub(super) fn end_round(&self, cx: &mut Context<Self>) {
        if !self.awaits_answers() || self.config.spread == Spread::Rumours {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Another node has answered. The next round does not depend on that.
    #[track_caller]
    pub(super) fn on_answer(&self, cx: &mut Context<Self>) {
        if self.awaits_answers() {
            cx.set_timer(Timer::Round, self.config.round);
        }
    }

    /// Whether others wait for an answer even if this node has no news for them.
    pub(super) fn awaits_answers(&self) -> bool {
        self.has(Flaw::AwaitsAnswers)
    }

    /// Whether a node ends a rumour after so many contacts that count against it: most nodes know it by then.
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
