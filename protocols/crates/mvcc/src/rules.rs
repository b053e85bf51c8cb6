//! The rules on which the store rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::primary::Primary;
use super::replica::Replica;
use super::wire::{Commit, Timer, Timestamp, Value};
use super::{Config, Flaw, Mvcc};

impl Config {
    fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }
}

impl Primary {
    /// Whether the outcome of a transaction is known. It holds for a repeated commit too, which would otherwise conflict with
    /// its own writes.
    #[track_caller]
    pub(super) fn is_decided(&self, cx: &mut Context<Mvcc>, id: RequestId) -> bool {
        let is_past = self.outcomes.is_past(id);
        if is_past {
            cx.reached("committed_before");
        }
        is_past && !self.config.has(Flaw::ConflictsWithItself)
    }

    /// The oldest snapshot that a transaction may still read. The transactions are in the order of their clients.
    pub(super) fn oldest_in_use(&self) -> Option<Timestamp> {
        let mut open = self.open().map(|(_, start)| start);
        if self.config.has(Flaw::AsksTheFirstReader) { open.next() } else { open.min() }
    }

    /// An aborted transaction no longer uses its snapshot, like one that has committed.
    #[track_caller]
    pub(super) fn abort(&mut self, cx: &mut Context<Mvcc>, client: ClientId) {
        if self.config.has(Flaw::AbortsPinHorizon) {
            return cx.cancel_timer(Timer::Age(client));
        }
        self.end(cx, client);
    }
}

impl Replica {
    /// Whether a read has to wait: the replica lacks commits that its snapshot includes.
    pub(super) fn must_wait(&self, at: Timestamp) -> bool {
        at > self.versions.latest() && !self.config.has(Flaw::ReadsAhead)
    }

    /// Installs all writes of a commit at once, so that no read sees a part of the transaction.
    pub(super) fn install(&mut self, commit: &Commit) {
        self.install_rest();
        if self.config.has(Flaw::InstallsOneByOne)
            && let Some((first, rest)) = commit.writes.split_first()
        {
            self.versions
                .install(&Commit { writes: [*first].into(), ..commit.clone() }, &self.config);
            self.later =
                (!rest.is_empty()).then(|| Commit { writes: rest.into(), ..commit.clone() });
            return;
        }
        self.versions.install(commit, &self.config);
    }

    /// Installs the writes that a flawed replica has put off.
    pub(super) fn install_rest(&mut self) {
        if let Some(rest) = self.later.take() {
            self.versions.install(&rest, &self.config);
        }
    }
}

/// Adds a version of a key. A deletion adds one too, without a value: older snapshots still see the earlier ones.
pub(super) fn add(
    versions: &mut Vec<(Timestamp, Value)>,
    at: Timestamp,
    value: Value,
    config: &Config,
) {
    if value.is_none() && config.has(Flaw::DeletesAtOnce) {
        versions.clear();
    }
    versions.push((at, value));
}

/// Drops the versions of a key that no snapshot from the horizon on can see. The last one up to the horizon stays: the
/// snapshot of the horizon sees it.
pub(super) fn drop_unseen(
    versions: &mut Vec<(Timestamp, Value)>,
    horizon: Timestamp,
    config: &Config,
) {
    let old = versions.partition_point(|(written, _)| *written <= horizon);
    let drops_seen = config.has(Flaw::CollectsVisible) && old < versions.len();
    versions.drain(..if drops_seen { old } else { old.saturating_sub(1) });
}

/// Whether all snapshots from the horizon on see that a key is deleted: then nothing of it has to stay.
pub(super) fn is_gone(
    versions: &[(Timestamp, Value)],
    horizon: Timestamp,
    config: &Config,
) -> bool {
    let is_deleted = matches!(versions, [(written, None)] if *written <= horizon);
    is_deleted && !config.has(Flaw::KeepsTombstones)
}
