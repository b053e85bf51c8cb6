//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_core::files::Call;
use sim_core::protocol::Tag;
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::flaw::Flaw;
use super::format::VerificationMode;

/// Rules for appending.
impl WriteAheadLog {
    /// Syncs the directory. Until then, a crash may lose a new file even if its contents were synced.
    #[track_caller]
    pub(super) fn sync_segment_name(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::NoDirectorySync) {
            cx.persist(Call::SyncDirectory);
        }
    }

    /// Starts syncing an entry. The client gets its reply only when the sync completes, since until then the entry is
    /// only in the page cache.
    #[track_caller]
    pub(super) fn sync_entry(&mut self, cx: &mut Context<Self>, lsn: u64) {
        cx.sync(Tag(lsn));
        if self.flaw == Some(Flaw::AnswersBeforeSync) {
            self.on_durable(cx, lsn);
        }
    }

    /// Rewrites the pending entries after a failed sync. The page cache has marked them clean, so a second sync alone
    /// would succeed without writing them.
    #[track_caller]
    pub(super) fn write_again(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::SyncsAgain) {
            self.waiting.iter().for_each(|entry| self.write(cx, entry));
        }
    }
}

/// Rules for checkpoints.
impl WriteAheadLog {
    /// Syncs the new snapshot, which must be durable before it replaces the old one.
    #[track_caller]
    pub(super) fn sync_snapshot(&self, cx: &mut Context<Self>, file: &str) {
        if self.flaw != Some(Flaw::MarkerBeforeSnapshot) {
            cx.persist(Call::Sync { file: file.into() });
        }
    }

    /// Syncs the rename before the log is truncated. Otherwise a crash could restore the old snapshot, which still
    /// needs the log.
    #[track_caller]
    pub(super) fn sync_snapshot_name(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::TruncatesBeforeMarker) {
            cx.persist(Call::SyncDirectory);
        }
    }

    /// Returns the last entry that the snapshot covers. Entries that are still waiting for a sync exist only in the
    /// log.
    pub(super) fn last_covered(&self) -> u64 {
        if self.flaw != Some(Flaw::CoversWaiting) { self.snapshot } else { self.last() }
    }

    /// The next log segment to remove: one that the snapshot covers, so that the log stays short.
    pub(super) fn removable(&self, covered: u64) -> Option<u64> {
        self.covered(covered).filter(|_| self.flaw != Some(Flaw::NeverTruncates))
    }
}

/// Rules for recovery.
impl WriteAheadLog {
    /// Returns how recovery validates entries. It must verify checksums, because a torn entry can look like a different
    /// valid one.
    pub(super) fn check(&self) -> VerificationMode {
        if self.flaw != Some(Flaw::NoChecksum) {
            VerificationMode::Checksum
        } else {
            VerificationMode::Skipped
        }
    }

    /// Returns whether recovery applies an entry. Entries after a gap must be skipped.
    pub(super) fn applies(&self, is_after_gap: bool) -> bool {
        !is_after_gap || self.flaw == Some(Flaw::GoesOnAfterGap)
    }

    /// Removes the entries that recovery did not apply. Otherwise the next recovery would stop at the same gap and lose
    /// all newer entries.
    #[track_caller]
    pub(super) fn remove_unapplied(&mut self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::KeepsTheTail) {
            self.truncate_tail(cx);
        }
    }
}
