//! The rules on which the log rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_core::files::Call;
use sim_core::protocol::Tag;
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::flaw::Flaw;
use super::format::Check;

/// Appending.
impl WriteAheadLog {
    /// A new file has no name after a crash until its directory is synced, whatever was synced in the file.
    #[track_caller]
    pub(super) fn sync_segment_name(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::NoDirectorySync) {
            cx.persist(Call::SyncDirectory);
        }
    }

    /// Syncs an entry. Its client gets the reply when that is over: until then, the entry is only in the cache.
    #[track_caller]
    pub(super) fn sync_entry(&mut self, cx: &mut Context<Self>, lsn: u64) {
        cx.sync(Tag(lsn));
        if self.flaw == Some(Flaw::AnswersBeforeSync) {
            self.on_durable(cx, lsn);
        }
    }

    /// Writes the waiting entries again after a failed sync. The cache has dropped them as if they were on disk, and so a
    /// second sync alone would succeed.
    #[track_caller]
    pub(super) fn write_again(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::SyncsAgain) {
            self.waiting.iter().for_each(|entry| self.write(cx, entry));
        }
    }
}

/// Checkpoints.
impl WriteAheadLog {
    /// The new snapshot is durable before it takes the name of the last one.
    #[track_caller]
    pub(super) fn sync_snapshot(&self, cx: &mut Context<Self>, file: &str) {
        if self.flaw != Some(Flaw::MarkerBeforeSnapshot) {
            cx.persist(Call::Sync { file: file.into() });
        }
    }

    /// That name is durable before the log is cut off: a crash may bring back the old snapshot, which needs the log.
    #[track_caller]
    pub(super) fn sync_snapshot_name(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::TruncatesBeforeMarker) {
            cx.persist(Call::SyncDirectory);
        }
    }

    /// The snapshot covers the applied entries. Those that wait are in the log alone.
    pub(super) fn last_covered(&self) -> u64 {
        if self.flaw == Some(Flaw::CoversWaiting) { self.last() } else { self.snapshot }
    }

    /// The next log segment to remove: one that the snapshot covers, so that the log stays short.
    pub(super) fn removable(&self, covered: u64) -> Option<u64> {
        self.covered(covered).filter(|_| self.flaw != Some(Flaw::NeverTruncates))
    }
}

/// Recovery.
impl WriteAheadLog {
    /// An entry counts with its checksum: a torn one may look like another.
    pub(super) fn check(&self) -> Check {
        if self.flaw == Some(Flaw::NoChecksum) { Check::Nothing } else { Check::Checksum }
    }

    /// Recovery applies the entries before the first missing one, and none behind it.
    pub(super) fn applies(&self, is_behind_gap: bool) -> bool {
        !is_behind_gap || self.flaw == Some(Flaw::GoesOnAfterGap)
    }

    /// Recovery removes what it did not apply: the next one would stop at the same gap, and lose the entries since.
    #[track_caller]
    pub(super) fn remove_rest(&mut self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::KeepsTheTail) {
            self.cut_tail(cx);
        }
    }
}
