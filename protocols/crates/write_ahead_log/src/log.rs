//! Appending to the log, and handling failed syncs.

use sim_core::files::FileOperation;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::Operation;

use super::WriteAheadLog;
use super::format::{BLOCK, Entry};

/// Returns the file name of the segment that starts with entry `first`.
pub(super) fn segment(first: u64) -> String {
    format!("log.{first}")
}

/// Returns the byte offset of entry `lsn` within the segment whose first entry is `first`.
pub(super) fn offset(first: u64, lsn: u64) -> usize {
    usize::try_from(lsn - first).expect("the offset fits in usize") * BLOCK
}

impl WriteAheadLog {
    /// Returns the sequence number of the last appended entry.
    pub(super) fn last(&self) -> u64 {
        self.state.length() + self.waiting.len() as u64
    }

    /// Starts a new segment for subsequent entries.
    pub(super) fn begin_segment(&mut self, cx: &mut Context<Self>) {
        let first = self.last() + 1;
        if self.segments.last() != Some(&first) {
            self.segments.push(first);
            cx.write(FileOperation::Write { file: segment(first), at: 0, bytes: Vec::new() });
        }
        self.sync_segment_name(cx);
        cx.reached("segment_begun");
    }

    /// Appends a client's change to the log.
    pub(super) fn append(&mut self, cx: &mut Context<Self>, operation: Operation<Command>) {
        let entry = Entry { lsn: self.last() + 1, operation };
        let lsn = entry.lsn;
        self.write(cx, &entry);
        self.waiting.push_back(entry);
        cx.write(FileOperation::Sync { file: segment(self.segment_of(lsn)) });
        self.sync_entry(cx, lsn);
    }

    /// Writes an entry to the appropriate segment file, at the offset given by its sequence number.
    pub(super) fn write(&self, cx: &mut Context<Self>, entry: &Entry) {
        let first = self.segment_of(entry.lsn);
        let (file, at) = (segment(first), offset(first, entry.lsn));
        cx.write(FileOperation::Write { file, at, bytes: entry.encode() });
    }

    /// Returns the first sequence number of the segment that contains `lsn`. Falls back to `lsn` if a simulated bug has
    /// removed that segment too early.
    fn segment_of(&self, lsn: u64) -> u64 {
        self.segments.iter().copied().rfind(|first| *first <= lsn).unwrap_or(lsn)
    }

    /// Applies and acknowledges all entries up to `lsn`, which are now durable.
    pub(super) fn on_durable(&mut self, cx: &mut Context<Self>, lsn: u64) {
        while self.waiting.front().is_some_and(|entry| entry.lsn <= lsn) {
            let Some(Entry { operation, .. }) = self.waiting.pop_front() else { return };
            if let Some(output) = self.state.apply(&operation) {
                cx.reply(operation.id, output);
            }
        }
        self.checkpoint_if_due(cx);
    }

    /// Rewrites and flushes the pending entries after a failed sync. If the flush also fails, the engine crashes the
    /// process.
    pub(super) fn on_sync_failure(&mut self, cx: &mut Context<Self>) {
        if self.waiting.is_empty() {
            return;
        }
        cx.reached("sync_failed");
        self.write_again(cx);
        let oldest = self.segment_of(self.state.length() + 1);
        for &first in self.segments.iter().filter(|first| **first >= oldest) {
            cx.write(FileOperation::Sync { file: segment(first) });
        }
        cx.flush();
        self.on_durable(cx, self.last());
    }
}

#[cfg(test)]
mod tests {
    use sim_core::files::RecoveredFiles;

    use super::super::testing::TestStore;

    #[test]
    fn a_change_is_answered_when_it_is_durable_and_so_are_all_before_it() {
        let (mut node, begins) = TestStore::starting(100, RecoveredFiles::default());
        assert_eq!(
            begins,
            [
                "write log.1 at 0: 0 bytes",
                "write fsync directory",
                "flush",
                "reached segment_begun"
            ]
        );
        let logs = ["write log.1 at 0: 64 bytes", "write fsync log.1", "sync 1"];
        assert_eq!(node.deliver_request(0, "put x 1"), logs);
        assert_eq!(node.deliver_request(0, "put x 1"), [""; 0], "the entry is already pending");
        assert_eq!(node.deliver_request(1, "get x"), ["=> c2#1 absent"]);
        assert_eq!(node.deliver_request(2, "put x 2")[0], "write log.1 at 512: 64 bytes");
        assert_eq!(node.synced(2), ["=> c1#1 done", "=> c3#1 done"]);
        assert_eq!(node.synced(1), [""; 0]);
        assert_eq!(node.deliver_request(1, "get x"), ["=> c2#1 2"]);
        assert_eq!(
            node.deliver_request(0, "put x 1"),
            ["reached duplicate_request_answered", "=> c1#1 done"]
        );
    }

    #[test]
    fn entries_whose_sync_failed_are_written_again_and_then_answered() {
        let (mut node, _) = TestStore::starting(100, RecoveredFiles::default());
        node.deliver_request(0, "put x 1");
        node.deliver_request(1, "put y 2");
        let again = [
            "reached sync_failed",
            "write log.1 at 0: 64 bytes",
            "write log.1 at 512: 64 bytes",
            "write fsync log.1",
            "flush",
            "=> c1#1 done",
            "=> c2#1 done",
        ];
        assert_eq!(node.sync_fails(1), again);
        assert_eq!(node.sync_fails(2), [""; 0], "the entry is already durable");
    }
}
