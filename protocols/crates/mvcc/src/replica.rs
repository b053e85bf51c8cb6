//! A replica, which installs the primary's commits in order and serves reads.

use sim_protocol_parts::prelude::*;

use super::versions::VersionStore;
use super::wire::{Commit, Message, Timer, Timestamp};
use super::{Config, MvccNode, PRIMARY};

/// A node that installs the primary's commits in order and serves reads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica {
    pub(super) config: Config,
    pub(super) versions: VersionStore,
    /// Reads that must wait until this replica has applied all commits up to the requested snapshot.
    waiting: SortedMap<RequestId, (Key, Timestamp)>,
    /// Writes whose installation has been deferred. This is always `None` unless the `commit_applied_non_atomically`
    /// bug is enabled.
    pub(super) deferred: Option<Commit>,
}

impl Replica {
    pub(super) fn new(config: Config) -> Self {
        Self {
            config,
            versions: VersionStore::default(),
            waiting: SortedMap::new(),
            deferred: None,
        }
    }

    /// Asks the primary for new commits, in case the messages that announced them were lost.
    pub(super) fn pull(&self, cx: &mut Context<MvccNode>) {
        cx.send(PRIMARY, Message::Pull(self.versions.latest()));
        cx.set_timer(Timer::Pull, Duration::from_millis(50));
    }

    pub(super) fn on_read(
        &mut self,
        cx: &mut Context<MvccNode>,
        id: RequestId,
        key: Key,
        at: Timestamp,
    ) {
        if at > self.versions.latest() {
            cx.reached("read_waited");
        }
        if self.must_wait(at) {
            self.waiting.insert(id, (key, at));
            return;
        }
        super::answer(cx, &self.versions, id, key, at);
    }

    pub(super) fn on_push(
        &mut self,
        cx: &mut Context<MvccNode>,
        commits: &[Commit],
        horizon: Timestamp,
    ) {
        self.install_deferred();
        for commit in commits {
            if commit.at.0 != self.versions.latest().0 + 1 {
                continue;
            }
            // No sync is needed: after a crash, the replica fetches any lost commits again.
            cx.write(commit.clone());
            self.install(commit);
        }
        // Garbage collect old versions. The horizon from the primary may be later than this replica's latest commit, so
        // use whichever is earlier.
        self.versions.collect(horizon.min(self.versions.latest()), &self.config);
        let latest = self.versions.latest();
        let ready = |(id, (key, at)): (&RequestId, &(Key, Timestamp))| {
            (*at <= latest).then_some((*id, *key, *at))
        };
        for (id, key, at) in self.waiting.iter().filter_map(ready).collect::<Vec<_>>() {
            self.waiting.remove(&id);
            super::answer(cx, &self.versions, id, key, at);
        }
    }

    /// Returns whether any read is still queued even though this replica has caught up enough to answer it.
    pub(super) fn has_overdue_read(&self) -> bool {
        self.waiting.values().any(|(_, at)| *at <= self.versions.latest())
    }

    pub(super) fn restore(&mut self, commit: &Commit) {
        self.versions.install(commit, &self.config);
    }
}
