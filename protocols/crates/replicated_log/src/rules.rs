//! The rules that make the replicated log correct. Each function explains why its rule is needed, and gives the correct
//! behaviour before the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::ReplicatedLog;
use super::broker::Broker;
use super::controller::Controller;
use super::flaw::Flaw;
use super::leader::LeaderState;
use super::wire::{DiskRecord, LogEnd};

impl Broker {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }
}

/// Rules for serving clients.
impl Broker {
    /// Returns the existing offset of a retried request, so that its record is not appended twice (KIP-98).
    #[track_caller]
    pub(super) fn known(&self, cx: &mut Context<ReplicatedLog>, id: RequestId) -> Option<u64> {
        let known = self.log.find(id);
        if known.is_some() {
            cx.reached("asked_again");
        }
        known.filter(|_| !self.has_flaw(Flaw::AppendsAgain))
    }

    /// Consumers may read only committed records, because the next leader may lack the others.
    pub(super) fn readable(&self) -> u64 {
        if !self.has_flaw(Flaw::ReadsUncommitted) {
            self.high_watermark
        } else {
            self.log.end().offset
        }
    }
}

/// Rules for the local log.
impl Broker {
    /// Returns the log position of `offset`. Both are zero-based.
    pub(super) fn position_of(&self, offset: u64) -> u64 {
        offset.saturating_sub(u64::from(self.has_flaw(Flaw::ReadsTheOneBefore)))
    }

    /// A broker forgets the request IDs of truncated records. Otherwise, a retrying producer would get the offset of a
    /// record that no longer exists.
    pub(super) fn forgets_removed(&self) -> bool {
        !self.has_flaw(Flaw::RemembersTheRemoved)
    }
}

/// Rules for followers.
impl Broker {
    /// A new follower keeps its log until the leader reports a divergence. Its own high watermark lags, so records
    /// above it may already be committed (KIP-101).
    #[track_caller]
    pub(super) fn begin_to_follow(&mut self, cx: &mut Context<ReplicatedLog>) {
        if self.has_flaw(Flaw::TruncatesToHighWatermark) {
            self.remove_from(cx, self.high_watermark);
        }
    }

    /// Fetched records must start exactly at the end of the log. Anything else would create duplicates or a gap.
    pub(super) fn starts_at_log_end(&self, after: u64) -> bool {
        after == self.log.end().offset || self.has_flaw(Flaw::AppendsLateRecords)
    }

    /// Fetched records are flushed before the next fetch acknowledges them, because this follower may crash and then
    /// become leader.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<ReplicatedLog>) {
        if !self.has_flaw(Flaw::FetchesUnflushed) {
            cx.flush();
        }
    }
}

/// Rules for leaders.
impl Broker {
    /// A follower's log is a prefix of this one if its last epoch exists here and extends at least as far. Comparing
    /// only offsets would let the follower keep records from an epoch that this log lacks (KIP-279).
    pub(super) fn agrees(&self, shared: LogEnd, theirs: LogEnd) -> bool {
        let has_epoch = shared.epoch == theirs.epoch || self.has_flaw(Flaw::ComparesOffsetsAlone);
        has_epoch && theirs.offset <= shared.offset
    }

    /// A fetch from a diverged follower is not an acknowledgement, because the follower is about to truncate its log
    /// (KAFKA-13141).
    pub(super) fn counts(&self, agrees: bool) -> bool {
        agrees || self.has_flaw(Flaw::CountsDiverged)
    }

    /// A record counts as replicated only when every in-sync follower has it, because any of them may become leader.
    pub(super) fn replicated(&self, ends: impl Iterator<Item = u64>) -> Option<u64> {
        if !self.has_flaw(Flaw::OneFollowerSuffices) { ends.min() } else { ends.max() }
    }

    /// Returns the replicas that must store a record before it is committed. While an `AlterIsr` request is pending,
    /// the controller could elect a leader from either the old or the new set, so both are required (KIP-497).
    pub(super) fn required_replicas(&self, leadership: &LeaderState) -> NodeSet {
        let mut replicas = self.state.isr.clone();
        let Some(requested) = &leadership.requested_isr else { return replicas };
        replicas.extend(requested);
        match self.flaw {
            Some(Flaw::RemovesUnregistered) => requested.clone(),
            Some(Flaw::IgnoresJoining) => self.state.isr.clone(),
            _ => replicas,
        }
    }

    /// To join the in-sync replicas, a follower needs every record that the leader had when it was elected. Some of
    /// those may be committed although they are above the high watermark (KAFKA-7128).
    pub(super) fn has_caught_up(&self, leadership: &LeaderState, follower_end: u64) -> bool {
        let has_all = follower_end >= leadership.start || self.has_flaw(Flaw::JoinsAtHighWatermark);
        has_all && follower_end >= self.high_watermark
    }

    /// A lagging follower is removed from the in-sync replicas. It may be permanently down, which would block all
    /// commits.
    pub(super) fn removes_lagging_followers(&self) -> bool {
        !self.has_flaw(Flaw::WaitsForTheSlow)
    }
}

impl Controller {
    /// The controller persists its state before announcing it. Otherwise, it could assign the same epoch to another
    /// leader after a crash.
    #[track_caller]
    pub(super) fn store(&self, cx: &mut Context<ReplicatedLog>) {
        let state = DiskRecord::LeaderAndIsr(self.state.clone());
        if self.flaw != Some(Flaw::EpochNotDurable) {
            cx.persist(state);
        } else {
            cx.write(state);
        }
    }
}
