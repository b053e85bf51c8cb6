//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::PercolatorNode;
use super::flaw::Flaw;
use super::reads::SnapshotRead;
use super::versions::Version;
use super::wire::{Message, Record, Timer, Timestamp, TransactionOutcome};

/// Rules for snapshots.
impl PercolatorNode {
    /// Returns whether a read must wait because a transaction that started before the read's snapshot has locked one of
    /// its keys. That transaction could still commit with a timestamp earlier than the snapshot.
    pub(super) fn must_wait(&self, read: &SnapshotRead) -> bool {
        let is_blocked = |key: &Key| self.lock_of(*key).is_some_and(|owner| owner <= read.at);
        read.keys.iter().any(is_blocked) && self.config.flaw != Some(Flaw::ReadsIgnoreLocks)
    }

    /// Returns whether `version` is visible in the snapshot at timestamp `at`. This must use the writer's commit
    /// timestamp rather than its start timestamp, because a transaction that started before the snapshot could commit
    /// after the snapshot was read.
    pub(super) fn is_visible(&self, version: &Version, at: Timestamp) -> bool {
        let since = if self.config.flaw != Some(Flaw::VisibilityByStartTimestamp) {
            version.end
        } else {
            version.start
        };
        since <= at
    }

    /// Returns the result of reading a version that has been discarded. This must be `None` (unknown), because an empty
    /// list would claim that the key had never been written.
    pub(super) fn discarded_value(&self) -> Option<List> {
        (self.config.flaw == Some(Flaw::ExpiredSnapshotReadsEmpty)).then(List::default)
    }

    /// Returns the timestamp that the timestamp oracle persists when it reserves a range of timestamps. It must be the
    /// end of the range, because after a restart the oracle resumes issuing timestamps from just after the persisted
    /// value.
    pub(super) fn limit_to_persist(&self, latest: Timestamp, last: Timestamp) -> Timestamp {
        if self.config.flaw != Some(Flaw::ReusesTimestamps) { last } else { latest }
    }
}

/// Rules for locks and outcomes.
impl PercolatorNode {
    /// Returns whether another transaction holds a lock on `key`, or has committed a write to it since `start`. In
    /// either case, writing the key could overwrite the other transaction's update.
    #[track_caller]
    pub(super) fn has_conflict(&self, cx: &mut Context<Self>, key: Key, start: Timestamp) -> bool {
        if self.lock_of(key).is_some() {
            cx.reached("found_locked");
            return self.config.flaw != Some(Flaw::LocksNotExclusive);
        }
        let latest = self.keys.get(&key).and_then(|versions| versions.latest());
        let Some(latest) = latest.filter(|latest| latest.end > start) else { return false };
        cx.reached("write_conflict");
        latest.start >= start || self.config.flaw != Some(Flaw::ConflictsByStartTimestamp)
    }

    /// Makes a lock durable before confirming it to the client. This is necessary because the client commits as soon as
    /// all its locks are confirmed.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, locked: Record) {
        cx.write(locked);
        if self.config.flaw != Some(Flaw::LockNotDurable) {
            cx.flush();
        }
    }

    /// Returns whether to report a commit as successful. If the transaction was aborted before the commit request
    /// arrived, the client must be told so.
    pub(super) fn is_confirmed(&self, is_committed: bool) -> bool {
        is_committed || self.config.flaw == Some(Flaw::CommitsWithoutLock)
    }

    /// Asks the node that stores a transaction's primary key for the transaction's outcome, since it may already have
    /// committed on that node.
    #[track_caller]
    pub(super) fn inquire(
        &mut self,
        cx: &mut Context<Self>,
        primary_node: NodeId,
        start: Timestamp,
    ) {
        if self.config.flaw != Some(Flaw::UnilateralAbort) {
            cx.send(primary_node, Message::Inquire { start });
            cx.set_timer(Timer::Doubt(start), self.config.lock_ttl);
        } else {
            self.settle(cx, start, TransactionOutcome::Undone);
        }
    }

    /// Aborts a transaction that this node has no record of. The abort is made durable before it is reported, so that
    /// the transaction cannot later lock its primary key and commit.
    #[track_caller]
    pub(super) fn abort_unknown(&mut self, cx: &mut Context<Self>, start: Timestamp) {
        if self.config.flaw != Some(Flaw::NoRollbackRecord) {
            self.settle(cx, start, TransactionOutcome::Undone);
        }
    }
}
