//! A replica: it installs the commits of the primary in their order, and serves reads.

use sim_protocol_parts::prelude::*;

use super::versions::Versions;
use super::wire::{Commit, Message, Timer, Timestamp};
use super::{Config, Mvcc, PRIMARY};

/// A replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica {
    pub(super) config: Config,
    pub(super) versions: Versions,
    /// Reads of snapshots that it has not reached.
    waiting: BTreeMap<RequestId, (Key, Timestamp)>,
    /// Writes that it installs later. Only a flawed replica has any.
    pub(super) later: Option<Commit>,
}

impl Replica {
    pub(super) fn new(config: Config) -> Self {
        Self { config, versions: Versions::default(), waiting: BTreeMap::new(), later: None }
    }

    /// Asks for the next commits, again and again: a message of the primary may be lost.
    pub(super) fn pull(&self, cx: &mut Context<Mvcc>) {
        cx.send(PRIMARY, Message::Pull(self.versions.latest()));
        cx.set_timer(Timer::Pull, Duration::from_millis(50));
    }

    pub(super) fn on_read(
        &mut self,
        cx: &mut Context<Mvcc>,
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
        cx: &mut Context<Mvcc>,
        commits: &[Commit],
        horizon: Timestamp,
    ) {
        self.install_rest();
        for commit in commits {
            if commit.at.0 != self.versions.latest().0 + 1 {
                continue;
            }
            // Nothing waits for the disk: after a crash it asks for the commits that it has lost.
            cx.write(commit.clone());
            self.install(commit);
        }
        // The horizon may be ahead of this replica, which needs its last versions.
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

    /// Whether it keeps a read of a snapshot that it has reached.
    pub(super) fn keeps_due_read(&self) -> bool {
        self.waiting.values().any(|(_, at)| *at <= self.versions.latest())
    }

    pub(super) fn restore(&mut self, commit: &Commit) {
        self.versions.install(commit, &self.config);
    }
}
