//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_core::files::FileOperation;
use sim_core::protocol::Tag;
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::flaw::Flaw;
use super::format::VerificationMode;
use super::log::segment;

/// Rules for appending.
impl WriteAheadLog {
    /// Syncs the directory after a new segment file is created. Without this, a crash may lose the file even if its
    /// contents were synced.
    #[track_caller]
    pub(super) fn sync_segment_name(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::NoDirectorySync) {
            cx.persist(FileOperation::SyncDirectory);
        }
    }

    /// Starts syncing an entry. The client gets its reply only when the sync completes, since until then the entry is
    /// only in the page cache.
    #[track_caller]
    pub(super) fn sync_entry(&mut self, cx: &mut Context<Self>, lsn: u64) {
        cx.sync(Tag(lsn));
        if self.config.flaw == Some(Flaw::AnswersBeforeSync) {
            self.on_durable(cx, lsn);
        }
    }

    /// Rewrites the pending entries after a failed sync. The failure leaves their pages marked as clean in the page
    /// cache, so simply retrying the sync would succeed without writing them.
    #[track_caller]
    pub(super) fn write_again(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::RetriesFailedFsync) {
            self.waiting.iter().for_each(|entry| self.write(cx, entry));
        }
    }
}

/// Rules for checkpoints.
impl WriteAheadLog {
    /// Syncs the new snapshot, which must be durable before it replaces the old one.
    #[track_caller]
    pub(super) fn sync_snapshot(&self, cx: &mut Context<Self>, file: &str) {
        if self.config.flaw != Some(Flaw::InstallsUnsyncedSnapshot) {
            cx.persist(FileOperation::Sync { file: file.into() });
        }
    }

    /// Syncs the directory, so that the new snapshot's rename is durable before the log is truncated. Otherwise, a
    /// crash could bring back the old snapshot after the log entries needed to recover from it were deleted.
    #[track_caller]
    pub(super) fn sync_snapshot_name(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::TruncatesBeforeSnapshotDurable) {
            cx.persist(FileOperation::SyncDirectory);
        }
    }

    /// Returns the sequence number of the last entry that the snapshot covers. Entries that are still waiting for a
    /// sync must not be counted, because they exist only in the log.
    pub(super) fn last_covered(&self) -> u64 {
        if self.config.flaw != Some(Flaw::CheckpointDropsPendingEntries) {
            self.snapshot
        } else {
            self.last()
        }
    }

    /// Returns the next log segment that can be deleted because the snapshot covers all of its entries. Deleting such
    /// segments keeps the log short.
    pub(super) fn removable(&self, covered: u64) -> Option<u64> {
        self.covered(covered).filter(|_| self.config.flaw != Some(Flaw::NeverTruncates))
    }
}

/// Rules for recovery.
impl WriteAheadLog {
    /// Returns how recovery validates entries. It must verify checksums, because a torn entry can look like a different
    /// valid one.
    pub(super) fn check(&self) -> VerificationMode {
        if self.config.flaw != Some(Flaw::NoChecksum) {
            VerificationMode::Checksum
        } else {
            VerificationMode::Skipped
        }
    }

    /// Returns whether recovery should apply an entry. It must skip every entry that comes after a missing or
    /// incomplete entry.
    pub(super) fn applies(&self, is_after_gap: bool) -> bool {
        !is_after_gap || self.config.flaw == Some(Flaw::ReplaysPastGap)
    }

    /// Syncs the directory before recovery removes the segments that the snapshot covers. If the previous process was
    /// killed during a checkpoint, the snapshot's rename may only be in the page cache. A crash could then undo the rename
    /// but keep the removal.
    #[track_caller]
    pub(super) fn sync_recovered_snapshot(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::RecoveryTrustsPageCache) {
            cx.persist(FileOperation::SyncDirectory);
        }
    }

    /// Starts syncing the segments before the last one. After a failed sync, a killed process may have rewritten entries
    /// in any of them, and clients are about to see those entries.
    #[track_caller]
    pub(super) fn sync_earlier_segments(&self, cx: &mut Context<Self>) {
        let Some((_, earlier)) = self.segments.split_last() else { return };
        if self.config.flaw != Some(Flaw::RecoveryTrustsPageCache) {
            for &first in earlier {
                cx.write(FileOperation::Sync { file: segment(first) });
            }
        }
    }

    /// Removes the log entries that recovery did not apply. Otherwise, the next recovery would stop at the same
    /// incomplete entry and lose everything that was appended after it.
    #[track_caller]
    pub(super) fn remove_unapplied(&mut self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::TornTailNotTruncated) {
            self.truncate_tail(cx);
        }
    }
}
