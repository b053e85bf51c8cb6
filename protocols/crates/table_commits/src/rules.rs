//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::engine::{QueryEngine, TransactionState};
use super::flaw::Flaw;
use super::{Catalogue, Cx, Message, ObjectStore, Snapshot};

impl Catalogue {
    /// Returns whether `snapshot` is based on the current one (compare-and-swap). Otherwise it would discard
    /// intervening commits.
    pub(super) fn may_replace(&self, snapshot: &Snapshot) -> bool {
        snapshot.parent == self.snapshot.number || self.flaw == Some(Flaw::NoCompareAndSwap)
    }
}

impl ObjectStore {
    /// Returns how long to keep an unreferenced file. A commit in progress may be about to add it, or a reader may
    /// still be using an older snapshot.
    pub(super) fn retention(&self) -> Duration {
        if self.flaw != Some(Flaw::RemovesOrphansAtOnce) {
            self.config.retention
        } else {
            Duration::ZERO
        }
    }

    /// Returns whether the store removes files on the basis of a `Used` message alone, which is a bug. That message has
    /// no timestamp, so it may have been delayed for longer than the retention period and omit a file that has since
    /// been committed. A correct store first loads the snapshot, and treats it as valid only at the time it was
    /// requested.
    pub(super) fn trusts_undated_lists(&self) -> bool {
        matches!(self.flaw, Some(Flaw::TrustsLateLists | Flaw::RemovesOrphansAtOnce))
    }
}

/// Returns whether a file loses its "unused" mark once a snapshot references it. It must, so that its retention period
/// starts afresh when it is next unreferenced.
pub(super) fn unmarks_used_files(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::RemembersTheNew)
}

impl QueryEngine {
    /// Resends the last message of a retried request, and returns whether the current attempt continues.
    ///
    /// An unanswered commit may have succeeded. Its files must therefore be kept, and rerunning the transaction could
    /// write its rows twice.
    #[track_caller]
    pub(super) fn repeat(
        &mut self,
        cx: &mut Cx,
        client: ClientId,
        (to, message): (NodeId, Message),
    ) -> bool {
        let is_commit = matches!(message, Message::Commit(..));
        let is_flawed = matches!(self.flaw, Some(Flaw::RepeatsInDoubt | Flaw::DeletesInDoubt));
        if !is_flawed || !is_commit {
            cx.send(to, message);
            return true;
        }
        if self.flaw == Some(Flaw::DeletesInDoubt) {
            self.delete(cx, client);
            cx.send(to, message);
            return true;
        }
        false
    }
}

/// Returns whether a request is finished once the catalogue reports it as committed. The commit may have come from
/// another engine, or from this one before a crash.
pub(super) fn skips_committed_requests(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::RepeatsInDoubt)
}

impl TransactionState {
    /// Returns the snapshot that an attempt works on. After a conflict this must be the new one, because the old one
    /// lacks the intervening commits.
    pub(super) fn based_on(&self, snapshot: Snapshot, flaw: Option<Flaw>) -> Snapshot {
        if flaw != Some(Flaw::RetriesOnOldSnapshot) || self.in_doubt.is_empty() {
            return snapshot;
        }
        Snapshot { files: self.snapshot.files.clone(), ..snapshot }
    }

    /// Returns whether a new attempt rereads `key`. It must reread even the keys that it does not modify, since its
    /// writes may depend on them.
    pub(super) fn reads_again(&self, key: Key, flaw: Option<Flaw>) -> bool {
        let was_read = self.found.contains_key(&key) && !self.transaction.appends.contains(&key);
        !was_read || flaw != Some(Flaw::KeepsItsReads)
    }
}
