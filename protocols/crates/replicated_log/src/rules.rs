//! The rules on which the log rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::ReplicatedLog;
use super::broker::Broker;
use super::controller::Controller;
use super::flaw::Flaw;
use super::leader::Leadership;
use super::wire::{End, Stored};

impl Broker {
    fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }
}

/// Clients.
impl Broker {
    /// The record of a request that a producer retries: it is not appended again (KIP-98).
    #[track_caller]
    pub(super) fn known(&self, cx: &mut Context<ReplicatedLog>, id: RequestId) -> Option<u64> {
        let known = self.log.find(id);
        if known.is_some() {
            cx.reached("asked_again");
        }
        known.filter(|_| !self.has(Flaw::AppendsAgain))
    }

    /// The number of records that consumers may read: the committed ones. The next leader may lack the others.
    pub(super) fn readable(&self) -> u64 {
        if self.has(Flaw::ReadsUncommitted) { self.log.end().offset } else { self.high_watermark }
    }
}

/// The log.
impl Broker {
    /// The place of a record: offsets count from zero.
    pub(super) fn place_of(&self, offset: u64) -> u64 {
        offset.saturating_sub(u64::from(self.has(Flaw::ReadsTheOneBefore)))
    }

    /// Whether a broker forgets the requests of the records that it removes. A producer that retries one of these would get
    /// the offset of a record that is gone.
    pub(super) fn forgets_removed(&self) -> bool {
        !self.has(Flaw::RemembersTheRemoved)
    }
}

/// Followers.
impl Broker {
    /// A new follower keeps its log until the leader has said where that differs. Its high watermark lags behind, so the
    /// records above it may be committed (KIP-101).
    #[track_caller]
    pub(super) fn begin_to_follow(&mut self, cx: &mut Context<ReplicatedLog>) {
        if self.has(Flaw::TruncatesToHighWatermark) {
            self.remove_from(cx, self.high_watermark);
        }
    }

    /// Whether records that begin at an offset are the next ones. Others would be appended twice, or leave a gap.
    pub(super) fn are_next(&self, after: u64) -> bool {
        after == self.log.end().offset || self.has(Flaw::AppendsLateRecords)
    }

    /// The records of the leader are durable before the next fetch acknowledges them: this follower may lead after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<ReplicatedLog>) {
        if !self.has(Flaw::FetchesUnflushed) {
            cx.flush();
        }
    }
}

/// Leaders.
impl Broker {
    /// Whether this log has all records of a follower: it has their last epoch, and as many records up to the end of that.
    /// With offsets alone, the follower could keep records of an epoch that this log lacks (KIP-279).
    pub(super) fn agrees(&self, shared: End, theirs: End) -> bool {
        let has_epoch = shared.epoch == theirs.epoch || self.has(Flaw::ComparesOffsetsAlone);
        has_epoch && theirs.offset <= shared.offset
    }

    /// Whether the records of a follower count. Not if its log differs: it is about to remove some of them (KAFKA-13141).
    pub(super) fn counts(&self, agrees: bool) -> bool {
        agrees || self.has(Flaw::CountsDiverged)
    }

    /// The number of records that followers have, of those that must have a record: all of them, since each may lead.
    pub(super) fn replicated(&self, ends: impl Iterator<Item = u64>) -> Option<u64> {
        if self.has(Flaw::OneFollowerSuffices) { ends.max() } else { ends.min() }
    }

    /// The replicas that must have a record before it is committed. Until the controller has answered a request for another
    /// set, either set may be the registered one, from which it chooses the next leader (KIP-497).
    pub(super) fn must_have(&self, leadership: &Leadership) -> NodeSet {
        let mut replicas = self.state.isr.clone();
        match (&leadership.asked_for, self.flaw) {
            (Some(isr), Some(Flaw::RemovesUnregistered)) => return isr.clone(),
            (Some(_), Some(Flaw::IgnoresJoining)) | (None, _) => {}
            (Some(isr), _) => replicas.extend(isr),
        }
        replicas
    }

    /// Whether a follower has enough records to join the in-sync replicas: all that this leader found when it began. Some of
    /// these may be committed, although the high watermark does not show it yet (KAFKA-7128).
    pub(super) fn has_caught_up(&self, leadership: &Leadership, has: u64) -> bool {
        let has_all = has >= leadership.start || self.has(Flaw::JoinsAtHighWatermark);
        has_all && has >= self.high_watermark
    }

    /// Whether a follower that does not catch up leaves the in-sync replicas. It may be down for good, and no record is
    /// committed without it.
    pub(super) fn drops_the_slow(&self) -> bool {
        !self.has(Flaw::WaitsForTheSlow)
    }
}

impl Controller {
    /// Stores a registration before any broker hears of it: after a crash, its epoch would be given to another leader.
    #[track_caller]
    pub(super) fn store(&self, cx: &mut Context<ReplicatedLog>) {
        let state = Stored::LeaderAndIsr(self.state.clone());
        if self.flaw == Some(Flaw::EpochNotDurable) {
            return cx.write(state);
        }
        cx.persist(state);
    }
}
