//! The rules on which the transactions rest. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::Percolator;
use super::flaw::Flaw;
use super::reads::Read;
use super::versions::Version;
use super::wire::{Fate, Message, Record, Timer, Timestamp};

/// Snapshots.
impl Percolator {
    /// A read waits if a key is locked since before its snapshot: the transaction with the lock may commit with an end from
    /// before the snapshot too.
    pub(super) fn waits(&self, read: &Read) -> bool {
        let is_in_the_way = |key: &Key| self.lock_of(*key).is_some_and(|owner| owner <= read.at);
        read.keys.iter().any(is_in_the_way) && self.flaw != Some(Flaw::ReadsPastLocks)
    }

    /// A snapshot has what was committed before it, and not what had only begun: that may still commit.
    pub(super) fn is_visible(&self, version: &Version, at: Timestamp) -> bool {
        let since =
            if self.flaw == Some(Flaw::VisibleByStart) { version.start } else { version.end };
        since <= at
    }

    /// A version that is no longer kept is unknown, and no empty list.
    pub(super) fn forgotten(&self) -> Option<List> {
        (self.flaw == Some(Flaw::ForgottenIsNothing)).then(List::default)
    }

    /// The timestamp to record when more are handed out: the last one of them, because a restarted oracle goes on after the
    /// recorded one.
    pub(super) fn recorded(&self, latest: Timestamp, last: Timestamp) -> Timestamp {
        if self.flaw == Some(Flaw::ReusesTimestamps) { latest } else { last }
    }
}

/// Locks and outcomes.
impl Percolator {
    /// A transaction conflicts with another one that has locked a key, or has committed a write of it since this start:
    /// neither of the two would include the other.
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

    /// A lock is on disk before its client hears of it: the client commits when it has all.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, locked: Record) {
        cx.write(locked);
        if self.flaw != Some(Flaw::LockNotDurable) {
            cx.flush();
        }
    }

    /// A client that commits too late hears that its transaction was aborted.
    pub(super) fn is_confirmed(&self, is_committed: bool) -> bool {
        is_committed || self.flaw == Some(Flaw::CommitsWithoutLock)
    }

    /// A node in doubt asks the one that decides: the transaction may be committed there.
    #[track_caller]
    pub(super) fn inquire(&mut self, cx: &mut Context<Self>, decides: NodeId, start: Timestamp) {
        if self.flaw == Some(Flaw::UndoesWhenInDoubt) {
            return self.settle(cx, start, Fate::Undone);
        }
        cx.send(decides, Message::Inquire { start });
        cx.set_timer(Timer::Doubt(start), self.config.patience);
    }

    /// An unknown transaction is aborted for good before another node hears so: it must not lock its primary key any more,
    /// and commit.
    #[track_caller]
    pub(super) fn undo_unseen(&mut self, cx: &mut Context<Self>, start: Timestamp) {
        if self.flaw != Some(Flaw::ForgetsWhatItUndid) {
            self.settle(cx, start, Fate::Undone);
        }
    }
}
