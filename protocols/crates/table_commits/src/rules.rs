//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::engine::{QueryEngine, TransactionState};
use super::flaw::Flaw;
use super::{Catalogue, Cx, Message, ObjectStore, Snapshot};

impl Catalogue {
    /// Returns whether `snapshot` may replace the current snapshot (compare-and-swap). Its parent must be the current
    /// snapshot, or the commits made in the meantime would be lost.
    pub(super) fn may_replace(&self, snapshot: &Snapshot) -> bool {
        snapshot.parent == self.snapshot.number || self.flaw == Some(Flaw::NoCompareAndSwap)
    }
}

impl ObjectStore {
    /// Returns how long to keep a file that the current snapshot does not reference. The file cannot be deleted
    /// immediately, because a commit in progress may be about to add it, or a reader of an older snapshot may still
    /// need it.
    pub(super) fn retention(&self) -> Duration {
        if self.config.flaw != Some(Flaw::NoOrphanGracePeriod) {
            self.config.retention
        } else {
            Duration::ZERO
        }
    }

    /// Returns whether the store deletes files based only on the file list in a `Used` message, which is a bug. The
    /// message has no timestamp and may have been delayed for longer than the retention period, so it may omit a file
    /// that has since been committed. A correct store first requests the current snapshot, and assumes that the reply
    /// is only as recent as that request.
    pub(super) fn trusts_undated_lists(&self) -> bool {
        matches!(self.config.flaw, Some(Flaw::CleanupUsesStaleFileList | Flaw::NoOrphanGracePeriod))
    }
}

/// Returns whether a file's "unused" mark is cleared when a snapshot references the file. Clearing the mark ensures
/// that the file gets a full retention period if it later becomes unreferenced again.
pub(super) fn unmarks_used_files(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::CleanupUsesStaleMarks)
}

impl QueryEngine {
    /// Handles a retried request by resending the last message that was sent for it. Returns whether the current
    /// attempt at the transaction should continue.
    ///
    /// A commit may have succeeded even if no reply arrived. The engine must therefore keep the commit's files. It must
    /// also not rerun the transaction, which could write the same rows twice.
    #[track_caller]
    pub(super) fn repeat(
        &mut self,
        cx: &mut Cx,
        client: ClientId,
        (to, message): (NodeId, Message),
    ) -> bool {
        let is_commit = matches!(message, Message::Commit(..));
        let is_flawed = matches!(
            self.config.flaw,
            Some(Flaw::RetryNotDeduplicated | Flaw::DeletesFilesOnCommitTimeout)
        );
        if !is_flawed || !is_commit {
            cx.send(to, message);
            return true;
        }
        if self.config.flaw == Some(Flaw::DeletesFilesOnCommitTimeout) {
            self.delete(cx, client);
            cx.send(to, message);
            return true;
        }
        false
    }
}

/// Returns whether the engine skips a request that the catalogue reports as already committed. The request may have
/// been committed by another engine, or by this engine before a crash.
pub(super) fn skips_committed_requests(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::RetryNotDeduplicated)
}

impl TransactionState {
    /// Returns the snapshot that the transaction should run against. After a conflict, this must be the latest
    /// snapshot, because the original snapshot does not include the conflicting commits.
    pub(super) fn based_on(&self, snapshot: Snapshot, flaw: Option<Flaw>) -> Snapshot {
        if flaw != Some(Flaw::RetriesOnOldSnapshot) || self.in_doubt.is_empty() {
            return snapshot;
        }
        Snapshot { files: self.snapshot.files.clone(), ..snapshot }
    }

    /// Returns whether a retried transaction reads `key` again. It must reread even the keys that it does not modify,
    /// since the values it writes may depend on them.
    pub(super) fn reads_again(&self, key: Key, flaw: Option<Flaw>) -> bool {
        let was_read = self.found.contains_key(&key) && !self.transaction.appends.contains(&key);
        !was_read || flaw != Some(Flaw::RetryUsesStaleReads)
    }
}
