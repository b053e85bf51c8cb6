//! Checkpoints, which replace a prefix of the log with a snapshot of the store.

use sim_core::files::FileOperation;
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::format::encode_state;
use super::log::segment;

/// The name of the file that holds the current snapshot. A checkpoint is committed by renaming the new snapshot file to
/// this name.
pub(super) const SNAPSHOT: &str = "snapshot";

/// The temporary file that holds a new snapshot until it is synced.
const NEXT: &str = "snapshot.next";

impl WriteAheadLog {
    /// Takes a checkpoint if enough entries have been applied since the last one.
    pub(super) fn checkpoint_if_due(&mut self, cx: &mut Context<Self>) {
        if self.since_snapshot() >= u64::from(self.config.checkpoint_every.get()) {
            self.checkpoint(cx);
        }
    }

    /// Writes a snapshot, and removes the log segments that it covers. Each step is synced before the next, so no data
    /// is removed until its replacement is durable.
    fn checkpoint(&mut self, cx: &mut Context<Self>) {
        if !self.waiting.is_empty() {
            cx.reached("checkpoint_amid_changes");
        }
        cx.write(FileOperation::Write {
            file: NEXT.into(),
            at: 0,
            bytes: encode_state(&self.state),
        });
        self.sync_snapshot(cx, NEXT);
        cx.write(FileOperation::Rename { from: NEXT.into(), to: SNAPSHOT.into() });
        self.sync_snapshot_name(cx);
        self.snapshot = self.state.length();
        cx.reached("checkpoint");
        self.truncate(cx, self.last_covered());
        self.begin_segment(cx);
    }

    /// Removes the log segments that contain no entries after `covered`.
    pub(super) fn truncate(&mut self, cx: &mut Context<Self>, covered: u64) {
        while let Some(first) = self.removable(covered) {
            self.segments.remove(0);
            cx.write(FileOperation::Remove { file: segment(first) });
        }
    }

    /// Returns the oldest log segment if a snapshot up to entry number `covered` makes it redundant. The segment must
    /// be non-empty and contain no later entries.
    pub(super) fn covered(&self, covered: u64) -> Option<u64> {
        let &first = self.segments.first()?;
        let next = self.segments.get(1).copied().unwrap_or_else(|| self.last() + 1);
        (first <= covered && next <= covered + 1).then_some(first)
    }

    /// The number of entries applied since the last snapshot.
    pub(super) fn since_snapshot(&self) -> u64 {
        self.state.length() - self.snapshot
    }
}

#[cfg(test)]
mod tests {
    use sim_core::files::RecoveredFiles;

    use super::super::testing::TestStore;

    #[test]
    fn nothing_is_removed_before_its_replacement_is_durable() {
        let (mut node, _) = TestStore::starting(1, RecoveredFiles::default());
        node.deliver_request(0, "put x 1");
        let steps = [
            "=> c1#1 done",
            "write snapshot.next at 0: 80 bytes",
            "write fsync snapshot.next",
            "flush",
            "write rename snapshot.next to snapshot",
            "write fsync directory",
            "flush",
            "reached checkpoint",
            "write remove log.1",
            "write log.2 at 0: 0 bytes",
            "write fsync directory",
            "flush",
            "reached segment_begun",
        ];
        assert_eq!(node.synced(1), steps);
    }

    #[test]
    fn entries_that_wait_stay_in_the_log_until_the_next_checkpoint() {
        let (mut node, _) = TestStore::starting(1, RecoveredFiles::default());
        node.deliver_request(0, "put x 1");
        node.deliver_request(1, "put y 2");
        node.synced(1);
        assert!(node.files.read("log.1").is_some());
        node.synced(2);
        assert!(node.files.read("log.1").is_none());
    }
}
