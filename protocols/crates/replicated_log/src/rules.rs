//! The rules that make the replicated log correct. Each function explains why its rule is needed, and gives the correct
//! behaviour before the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::ReplicatedLogNode;
use super::broker::Broker;
use super::controller::Controller;
use super::flaw::Flaw;
use super::leader::LeaderState;
use super::wire::{DiskRecord, LogEnd};

impl Broker {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Rules for serving clients.
impl Broker {
    /// If the request is a retry and its record is already in the log, returns the offset of that record. This prevents
    /// the record from being appended twice (KIP-98).
    #[track_caller]
    pub(super) fn known(&self, cx: &mut Context<ReplicatedLogNode>, id: RequestId) -> Option<u64> {
        let known = self.log.find(id);
        if known.is_some() {
            cx.reached("duplicate_request");
        }
        known.filter(|_| !self.has_flaw(Flaw::RetryNotDeduplicated))
    }

    /// Returns the offset up to which consumers may read. They may only read committed records, because uncommitted
    /// records may be missing from the next leader's log.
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
    /// Returns the position in the log of the record at `offset`. Offsets and positions both start at zero, so they are
    /// equal unless a bug is enabled.
    pub(super) fn position_of(&self, offset: u64) -> u64 {
        offset.saturating_sub(u64::from(self.has_flaw(Flaw::ReadOffsetOffByOne)))
    }

    /// Returns whether the broker discards the request IDs of records that it truncates. If it kept them, a producer
    /// that retries would be given the offset of a record that no longer exists.
    pub(super) fn forgets_removed(&self) -> bool {
        !self.has_flaw(Flaw::ReturnsTruncatedOffsets)
    }
}

/// Rules for followers.
impl Broker {
    /// Called when the broker becomes a follower. The broker must keep its whole log until the leader reports that
    /// their logs diverge. Truncating to the local high watermark is unsafe, because that value lags behind the
    /// leader's and records above it may already be committed (KIP-101).
    #[track_caller]
    pub(super) fn begin_to_follow(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        if self.has_flaw(Flaw::TruncatesToHighWatermark) {
            self.remove_from(cx, self.high_watermark);
        }
    }

    /// Returns whether the fetched records start exactly at the end of the local log. Appending records that start
    /// anywhere else would create duplicates or a gap.
    pub(super) fn starts_at_log_end(&self, after: u64) -> bool {
        after == self.log.end().offset || self.has_flaw(Flaw::FollowerAppendsDuplicates)
    }

    /// Flushes the fetched records to disk before the next fetch request acknowledges them. Otherwise this follower
    /// could lose acknowledged records in a crash and then become leader.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<ReplicatedLogNode>) {
        if !self.has_flaw(Flaw::FollowerAcksBeforeSync) {
            cx.flush();
        }
    }
}

/// Rules for leaders.
impl Broker {
    /// Returns whether a follower's log is a prefix of the leader's log. This is the case if the leader's log contains
    /// the follower's last epoch, and that epoch extends at least as far on the leader. Comparing only offsets would
    /// let the follower keep records from an epoch that the leader does not have (KIP-279).
    pub(super) fn agrees(&self, shared: LogEnd, theirs: LogEnd) -> bool {
        let has_epoch = shared.epoch == theirs.epoch || self.has_flaw(Flaw::NoLeaderEpochCheck);
        has_epoch && theirs.offset <= shared.offset
    }

    /// Returns whether a fetch request counts as an acknowledgement. It does not count if the follower's log has
    /// diverged, because that follower is about to truncate its log (KAFKA-13141).
    pub(super) fn counts(&self, agrees: bool) -> bool {
        agrees || self.has_flaw(Flaw::CountsDivergentRecords)
    }

    /// Returns the offset up to which the log is replicated. A record only counts as replicated once every in-sync
    /// follower has it, because any of them may become leader.
    pub(super) fn replicated(&self, ends: impl Iterator<Item = u64>) -> Option<u64> {
        if !self.has_flaw(Flaw::CommitsWithoutFullIsr) { ends.min() } else { ends.max() }
    }

    /// Returns the replicas that must store a record before it is committed. While an `AlterIsr` request is pending,
    /// this is the union of the old and new in-sync sets, because the controller could elect a leader from either set
    /// (KIP-497).
    pub(super) fn required_replicas(&self, leadership: &LeaderState) -> NodeSet {
        let mut replicas = self.state.isr.clone();
        let Some(requested) = &leadership.requested_isr else { return replicas };
        replicas.extend(requested);
        match self.config.flaw {
            Some(Flaw::ShrinksIsrWithoutController) => requested.clone(),
            Some(Flaw::IgnoresNewIsrMember) => self.state.isr.clone(),
            _ => replicas,
        }
    }

    /// Returns whether a follower has caught up enough to join the in-sync replicas. Besides reaching the high
    /// watermark, it must have every record that the leader had when it was elected. Some of those records may be
    /// committed even though they are above the high watermark (KAFKA-7128).
    pub(super) fn has_caught_up(&self, leadership: &LeaderState, follower_end: u64) -> bool {
        let has_all =
            follower_end >= leadership.start || self.has_flaw(Flaw::JoinsIsrAtStaleWatermark);
        has_all && follower_end >= self.high_watermark
    }

    /// Returns whether the leader removes lagging followers from the in-sync replicas. If it did not, a follower that
    /// is permanently down would block all commits.
    pub(super) fn removes_lagging_followers(&self) -> bool {
        !self.has_flaw(Flaw::NeverShrinksIsr)
    }
}

impl Controller {
    /// Persists the controller's state before that state is announced. Otherwise, the controller could crash and then
    /// assign the same epoch to a different leader.
    #[track_caller]
    pub(super) fn store(&self, cx: &mut Context<ReplicatedLogNode>) {
        let state = DiskRecord::LeaderAndIsr(self.state.clone());
        if self.config.flaw != Some(Flaw::EpochNotDurable) {
            cx.persist(state);
        } else {
            cx.write(state);
        }
    }
}
