//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::primary::Primary;
use super::replica::Replica;
use super::wire::{Commit, Timer, Timestamp, Value};
use super::{Config, Flaw, MvccNode};

impl Config {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }
}

impl Primary {
    /// Returns whether a commit request has already been decided. A retried request must get the original outcome. If
    /// it were validated again, the transaction would conflict with its own writes.
    #[track_caller]
    pub(super) fn is_decided(&self, cx: &mut Context<MvccNode>, id: RequestId) -> bool {
        let is_past = self.outcomes.is_past(id);
        if is_past {
            cx.reached("duplicate_commit");
        }
        is_past && !self.config.has_flaw(Flaw::RetriedCommitConflicts)
    }

    /// Returns the oldest snapshot that a transaction may still read. This must look at every open transaction, because
    /// they are ordered by client rather than by age.
    pub(super) fn oldest_in_use(&self) -> Option<Timestamp> {
        let mut open = self.open().map(|(_, start)| start);
        if !self.config.has_flaw(Flaw::GcChecksOnlyOneSnapshot) { open.min() } else { open.next() }
    }

    /// Releases an aborted transaction's snapshot, just as a commit does.
    #[track_caller]
    pub(super) fn abort(&mut self, cx: &mut Context<MvccNode>, client: ClientId) {
        if !self.config.has_flaw(Flaw::AbortsBlockGc) {
            self.end(cx, client);
        } else {
            cx.cancel_timer(Timer::Age(client));
        }
    }
}

impl Replica {
    /// Returns whether a read must wait because the replica lacks some of the commits in its snapshot.
    pub(super) fn must_wait(&self, at: Timestamp) -> bool {
        at > self.versions.latest() && !self.config.has_flaw(Flaw::ReplicaServesStaleSnapshot)
    }

    /// Installs all writes of a commit atomically, so that no read sees a partial transaction.
    pub(super) fn install(&mut self, commit: &Commit) {
        self.install_deferred();
        if !self.config.has_flaw(Flaw::CommitAppliedNonAtomically) {
            return self.versions.install(commit, &self.config);
        }
        let (first, rest) = commit.writes.split_at(commit.writes.len().min(1));
        self.versions.install(&Commit { writes: first.into(), ..commit.clone() }, &self.config);
        self.deferred =
            (!rest.is_empty()).then(|| Commit { writes: rest.into(), ..commit.clone() });
    }

    /// Installs any writes that were deferred because of the `commit_applied_non_atomically` bug.
    pub(super) fn install_deferred(&mut self) {
        if let Some(rest) = self.deferred.take() {
            self.versions.install(&rest, &self.config);
        }
    }
}

/// Adds a version of a key. A deletion adds a tombstone, because older snapshots must still see the earlier versions.
pub(super) fn add(
    versions: &mut Vec<(Timestamp, Value)>,
    at: Timestamp,
    value: Value,
    config: &Config,
) {
    versions.push((at, value));
    if value.is_none() && config.has_flaw(Flaw::DeleteDropsAllVersions) {
        versions.drain(..versions.len() - 1);
    }
}

/// Drops the versions that no snapshot at or after `horizon` can see. The last version at or before the horizon is
/// still visible, so it is kept.
pub(super) fn drop_invisible(
    versions: &mut Vec<(Timestamp, Value)>,
    horizon: Timestamp,
    config: &Config,
) {
    let old = versions.partition_point(|(written, _)| *written <= horizon);
    let drops_seen = config.has_flaw(Flaw::GcDropsVisibleVersions) && old < versions.len();
    versions.drain(..if !drops_seen { old.saturating_sub(1) } else { old });
}

/// Returns whether a key is deleted in every snapshot at or after `horizon`, so that its tombstone can be dropped.
pub(super) fn is_tombstone_obsolete(
    versions: &[(Timestamp, Value)],
    horizon: Timestamp,
    config: &Config,
) -> bool {
    let is_deleted = matches!(versions, [(written, None)] if *written <= horizon);
    is_deleted && !config.has_flaw(Flaw::KeepsTombstones)
}
