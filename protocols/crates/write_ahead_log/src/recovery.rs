//! Crash recovery.

use sim_core::files::{FileOperation, RecoveredFiles};
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::checkpoint::SNAPSHOT;
use super::format::{BLOCK, Entry, VerificationMode, decode_state};
use super::log::{offset, segment};

impl WriteAheadLog {
    /// Loads the snapshot, replays the log, and truncates it after the last complete entry. Recovery is idempotent, so
    /// it is safe to crash during it.
    pub(super) fn recover(&mut self, cx: &mut Context<Self>) {
        let found = std::mem::take(&mut self.found);
        let check = self.check();
        let snapshot = found.read(SNAPSHOT).and_then(|bytes| decode_state(bytes, check));
        self.state = snapshot.unwrap_or_default();
        self.snapshot = self.state.length();
        self.segments = segments(&found);
        self.replay(cx, &found, check);
        // Remove the segments that the snapshot covers. The last checkpoint already did so, but a crash may have undone
        // the removal.
        self.remove_covered(cx);
        self.remove_unapplied(cx);
        // Remove covered segments once more. The previous call may have deleted an empty segment that followed a gap in
        // the log, which can reveal that the snapshot also covers the preceding segment.
        self.remove_covered(cx);
        self.begin_segment(cx);
        // Take any overdue checkpoint now. Otherwise, the log would grow without bound if the process always crashed
        // before its next checkpoint.
        self.checkpoint_if_due(cx);
    }

    /// Applies the log entries that follow the snapshot, stopping at the first missing entry.
    fn replay(&mut self, cx: &mut Context<Self>, found: &RecoveredFiles, check: VerificationMode) {
        let mut has_gap = false;
        for &first in &self.segments {
            let blocks = found.read(&segment(first)).unwrap_or_default().chunks(BLOCK);
            for (lsn, block) in (first..).zip(blocks).filter(|(lsn, _)| *lsn > self.snapshot) {
                let entry = Entry::decode(block, check).filter(|entry| entry.lsn == lsn);
                let Some(entry) = entry else {
                    if block.iter().any(|byte| *byte != 0) {
                        cx.reached("entry_torn");
                    }
                    has_gap = true;
                    continue;
                };
                has_gap |= lsn != self.state.length() + 1;
                if has_gap {
                    cx.reached("entry_behind_a_gap");
                }
                if self.applies(has_gap) {
                    cx.reached("entry_replayed");
                    self.state.apply(&entry.operation);
                }
            }
        }
        if has_gap {
            cx.reached("tail_found");
        }
    }

    /// Removes the segments that the recovered snapshot covers.
    fn remove_covered(&mut self, cx: &mut Context<Self>) {
        if self.removable(self.snapshot).is_some() {
            cx.reached("covered_segment_found");
            self.sync_recovered_snapshot(cx);
            self.truncate(cx, self.snapshot);
        }
    }

    /// Removes all data after the last complete entry, and makes the rest of the log durable.
    pub(super) fn truncate_tail(&mut self, cx: &mut Context<Self>) {
        let next = self.last() + 1;
        for first in self.segments.extract_if(.., |first| *first > next) {
            cx.write(FileOperation::Remove { file: segment(first) });
        }
        if let Some(&first) = self.segments.last() {
            let file = segment(first);
            cx.write(FileOperation::Truncate { file: file.clone(), length: offset(first, next) });
            self.sync_earlier_segments(cx);
            // Sync the truncation before starting a new segment. Otherwise, a crash could undo the truncation but keep
            // the new segment, and the next recovery would stop at the incomplete entry before reaching that segment.
            cx.persist(FileOperation::Sync { file });
        }
    }
}

/// Returns the first sequence number of each segment file, in ascending order.
fn segments(found: &RecoveredFiles) -> Vec<u64> {
    let names = found.iter().filter_map(|(name, _)| name.strip_prefix("log."));
    names.filter_map(|first| first.parse().ok()).sorted_unstable().collect()
}

#[cfg(test)]
mod tests {
    use sim_core::files::FileOperation;

    use super::super::testing::TestStore;
    use super::*;

    /// Returns the files of a node that has two changes in its snapshot and three more in its log.
    fn sample_files() -> RecoveredFiles {
        let (mut node, _) = TestStore::starting(2, RecoveredFiles::default());
        for (client, command) in (0..).zip(["put x 1", "put y 2"]) {
            node.deliver_request(client, command);
        }
        node.synced(2);
        for (client, command) in (2..).zip(["put x 3", "delete y", "put z 4"]) {
            node.deliver_request(client, command);
        }
        node.files
    }

    fn found(files: RecoveredFiles) -> (String, RecoveredFiles) {
        let (node, _) = TestStore::starting(100, files);
        (format!("{:?}", node.process.state().machine()), node.files)
    }

    #[test]
    fn recovery_reads_the_snapshot_and_then_the_log() {
        let (store, files) = found(sample_files());
        assert_eq!(store, "{x: 3, z: 4}");
        assert_eq!(found(files).0, store, "recovery is idempotent");
    }

    #[test]
    fn entries_after_a_gap_are_truncated() {
        let mut files = sample_files();
        files.apply(&FileOperation::Write {
            file: "log.3".into(),
            at: BLOCK + 20,
            bytes: vec![0; 20],
        });
        let (store, files) = found(files);
        assert_eq!(store, "{x: 3, y: 2}");
        assert_eq!(files.read("log.3").map(<[u8]>::len), Some(BLOCK), "one entry is left");
        assert_eq!(found(files).0, store, "recovery is idempotent");
    }

    #[test]
    fn a_covered_segment_is_removed_although_a_later_one_begins_behind_a_gap() {
        let mut files = sample_files();
        files.apply(&FileOperation::Remove { file: "log.3".into() });
        files.apply(&FileOperation::Write {
            file: "log.1".into(),
            at: 0,
            bytes: vec![7; 2 * BLOCK],
        });
        files.apply(&FileOperation::Write { file: "log.4".into(), at: 0, bytes: Vec::new() });
        let (store, files) = found(files);
        assert_eq!((&*store, files.read("log.1")), ("{x: 1, y: 2}", None));
    }

    #[test]
    fn the_snapshot_is_durable_before_a_covered_segment_is_removed() {
        let mut files = sample_files();
        files.apply(&FileOperation::Write { file: "log.1".into(), at: 0, bytes: Vec::new() });
        let (_, effects) = TestStore::starting(100, files);
        let expected = ["write fsync directory", "flush", "write remove log.1"];
        assert!(effects.windows(3).any(|steps| steps == expected), "{effects:?}");
    }

    #[test]
    fn every_replayed_segment_is_synced() {
        let mut files = sample_files();
        files.apply(&FileOperation::Write { file: "log.6".into(), at: 0, bytes: Vec::new() });
        let (_, effects) = TestStore::starting(100, files);
        let expected = ["write fsync log.3", "write fsync log.6", "flush"];
        assert!(effects.windows(3).any(|steps| steps == expected), "{effects:?}");
    }

    #[test]
    fn segments_that_a_checkpoint_had_removed_are_removed_again() {
        let mut files = sample_files();
        files.apply(&FileOperation::Write {
            file: "log.1".into(),
            at: 0,
            bytes: vec![7; 2 * BLOCK],
        });
        let (store, files) = found(files);
        assert_eq!((&*store, files.read("log.1")), ("{x: 3, z: 4}", None));
    }
}
