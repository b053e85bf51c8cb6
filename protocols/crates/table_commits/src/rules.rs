//! The rules on which the commits rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::engine::{Engine, Operation};
use super::flaw::Flaw;
use super::{Catalogue, Cx, Message, Snapshot, Store};

impl Catalogue {
    /// A snapshot replaces the current one only if it was made from it (compare-and-swap): it lacks all other commits.
    pub(super) fn may_replace(&self, snapshot: &Snapshot) -> bool {
        snapshot.parent == self.snapshot.number || self.flaw == Some(Flaw::NoCompareAndSwap)
    }
}

impl Store {
    /// A file that the current snapshot lacks is kept for some time: a commit in progress may be about to name it, or a
    /// reader may still have the snapshot before.
    pub(super) fn retention(&self) -> Duration {
        let at_once = self.flaw == Some(Flaw::RemovesOrphansAtOnce);
        if at_once { Duration::ZERO } else { self.config.retention }
    }

    /// A list of the files in use has no date. It may have been delayed for longer than the retention period, and so lack a
    /// file that was committed long ago. The store therefore loads the snapshot before it removes a file, and counts the
    /// reply as of the time at which it asked.
    pub(super) fn trusts_undated_lists(&self) -> bool {
        matches!(self.flaw, Some(Flaw::TrustsLateLists | Flaw::RemovesOrphansAtOnce))
    }
}

/// Whether a file that was unused still is. If a snapshot has it now, its time begins anew when no snapshot has it any more.
pub(super) fn remains_unused(is_used: bool, flaw: Option<Flaw>) -> bool {
    !is_used || flaw == Some(Flaw::RemembersTheNew)
}

impl Engine {
    /// Repeats the last message of a request. A commit without an answer may have succeeded: then the snapshot has its files,
    /// and to execute the transaction again would write the rows twice. Returns whether the request goes on.
    #[track_caller]
    pub(super) fn repeat(
        &mut self,
        cx: &mut Cx,
        client: ClientId,
        (to, message): (NodeId, Message),
    ) -> bool {
        let is_commit = matches!(message, Message::Commit(..));
        match self.flaw {
            Some(Flaw::RepeatsInDoubt) if is_commit => return false,
            Some(Flaw::DeletesInDoubt) if is_commit => self.delete(cx, client),
            _ => {}
        }
        cx.send(to, message);
        true
    }
}

/// A request is over when the catalogue has a commit of it: by another engine, or by this one before a crash.
pub(super) fn ends_with_commit(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::RepeatsInDoubt)
}

impl Operation {
    /// An attempt after a conflict begins with the new snapshot: the last one lacks the files of the commits since.
    pub(super) fn based_on(&self, snapshot: Snapshot, flaw: Option<Flaw>) -> Snapshot {
        if flaw == Some(Flaw::RetriesOnOldSnapshot) && !self.in_doubt.is_empty() {
            return Snapshot { files: self.snapshot.files.clone(), ..snapshot };
        }
        snapshot
    }

    /// An attempt reads all keys again, also those that it does not change: what it writes may depend on them.
    pub(super) fn reads_again(&self, key: Key, flaw: Option<Flaw>) -> bool {
        let was_read = self.found.contains_key(&key) && !self.transaction.appends.contains(&key);
        !was_read || flaw != Some(Flaw::KeepsItsReads)
    }
}
