//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::Percolator;
use super::flaw::Flaw;
use super::reads::SnapshotRead;
use super::versions::Version;
use super::wire::{Message, Record, Timer, Timestamp, TransactionOutcome};

/// Rules for snapshots.
impl Percolator {
    /// Returns whether a read must wait for a lock that predates its snapshot. The lock's owner may still commit with a
    /// timestamp before the snapshot.
    pub(super) fn must_wait(&self, read: &SnapshotRead) -> bool {
        let is_blocked = |key: &Key| self.lock_of(*key).is_some_and(|owner| owner <= read.at);
        read.keys.iter().any(is_blocked) && self.flaw != Some(Flaw::ReadsPastLocks)
    }

    /// Returns whether snapshot `at` includes `version`. The commit timestamp decides, because a transaction that had
    /// only started could still commit after the snapshot was read.
    pub(super) fn is_visible(&self, version: &Version, at: Timestamp) -> bool {
        let since =
            if self.flaw != Some(Flaw::VisibleByStart) { version.end } else { version.start };
        since <= at
    }

    /// Returns the result of reading a version that has been discarded. This must be `None` (unknown), because an empty
    /// list would claim that the key had never been written.
    pub(super) fn discarded_value(&self) -> Option<List> {
        (self.flaw == Some(Flaw::ForgottenIsNothing)).then(List::default)
    }

    /// Returns the timestamp to persist when reserving a range. This is the end of the range, because a restarted
    /// oracle continues after the persisted value.
    pub(super) fn limit_to_persist(&self, latest: Timestamp, last: Timestamp) -> Timestamp {
        if self.flaw != Some(Flaw::ReusesTimestamps) { last } else { latest }
    }
}

/// Rules for locks and outcomes.
impl Percolator {
    /// Returns whether another transaction has locked `key` or committed a write to it since `start`. In either case,
    /// letting this transaction write the key could lose the other's update.
    #[track_caller]
    pub(super) fn has_conflict(&self, cx: &mut Context<Self>, key: Key, start: Timestamp) -> bool {
        if self.lock_of(key).is_some() {
            cx.reached("found_locked");
            return self.flaw != Some(Flaw::LocksTwice);
        }
        let latest = self.keys.get(&key).and_then(|versions| versions.latest());
        let Some(latest) = latest.filter(|latest| latest.end > start) else { return false };
        cx.reached("write_conflict");
        latest.start >= start || self.flaw != Some(Flaw::ComparesStarts)
    }

    /// Syncs a lock before it is confirmed, because the client commits as soon as all its locks are confirmed.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, locked: Record) {
        cx.write(locked);
        if self.flaw != Some(Flaw::LockNotDurable) {
            cx.flush();
        }
    }

    /// Returns whether to report a commit as successful. A client that commits too late must learn that it was aborted.
    pub(super) fn is_confirmed(&self, is_committed: bool) -> bool {
        is_committed || self.flaw == Some(Flaw::CommitsWithoutLock)
    }

    /// Asks the primary key's node for the outcome, since the transaction may already have committed there.
    #[track_caller]
    pub(super) fn inquire(
        &mut self,
        cx: &mut Context<Self>,
        primary_node: NodeId,
        start: Timestamp,
    ) {
        if self.flaw != Some(Flaw::UndoesWhenInDoubt) {
            cx.send(primary_node, Message::Inquire { start });
            cx.set_timer(Timer::Doubt(start), self.config.patience);
        } else {
            self.settle(cx, start, TransactionOutcome::Undone);
        }
    }

    /// Durably aborts an unknown transaction before reporting it as aborted, so that it cannot later lock its primary
    /// key and commit.
    #[track_caller]
    pub(super) fn abort_unknown(&mut self, cx: &mut Context<Self>, start: Timestamp) {
        if self.flaw != Some(Flaw::ForgetsWhatItUndid) {
            self.settle(cx, start, TransactionOutcome::Undone);
        }
    }
}
