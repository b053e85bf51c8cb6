//! Tracks which changes of a shared volume are durable, with the same page cache as a machine's own disk.
//!
//! The cache only holds the inodes that have changed in this run, and the directories above them. Other machines see a change
//! at once, so it enters the cache at once too. Only a sync waits for the engine, in the queue of the machine that makes it.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::files::model::{Completion, Losses};

use super::cache::PageCache;
use super::{
    Change, CrashModel, Entry, PAGE, Queued, Request, Sequence, Snapshot, State, StoredInode,
    SyncRequest, pages_of,
};
use crate::{InodeId, SyncScope};

/// The page cache of a shared volume.
#[derive(Default)]
pub(crate) struct VolumeCache {
    cache: PageCache,
    last: Sequence,
    /// The latest time that any machine has reported, in nanoseconds.
    now: u64,
    /// The last changes that a sync of each inode has to commit. Any machine may have made them.
    commits: BTreeMap<InodeId, Commits>,
}

#[derive(Clone, Copy, Default)]
struct Commits {
    data: Sequence,
    all: Sequence,
}

/// A sync of a shared volume.
#[derive(Clone)]
pub(crate) enum VolumeSync {
    Part(SyncRequest),
    All,
}

/// The effect of a power cut.
pub(crate) struct Rollback {
    pub(crate) before: Snapshot,
    pub(crate) after: Snapshot,
    /// The inodes whose attributes had unsynced changes.
    pub(crate) had_new_attributes: BTreeSet<InodeId>,
    /// The model under which the volume has lost changes, if it has.
    pub(super) lost_under: Option<CrashModel>,
}

impl VolumeCache {
    pub(crate) fn has_inode(&self, ino: InodeId) -> bool {
        self.cache.visible.inodes.contains_key(&ino)
    }

    pub(crate) const fn unsynced_bytes(&self) -> u64 {
        self.cache.unsynced_bytes()
    }

    /// Adds an inode that is about to change for the first time, and is therefore durable.
    pub(crate) fn adopt(&mut self, ino: InodeId, inode: &StoredInode, names: &[Entry]) {
        self.cache.adopt(ino, inode, names);
    }

    /// Takes the model, the timers and the time from the disk of the machine that makes the next request.
    pub(crate) fn follow(&mut self, disk: &State, model: CrashModel, now: u64) {
        self.cache.model = model;
        self.cache.writeback.share_timers(&disk.cache.writeback);
        self.now = self.now.max(now);
    }

    /// Executes a request other than a sync. One about an inode that has lost its last name has no effect.
    pub(crate) fn execute(&mut self, request: Request) {
        match &request {
            Request::Change { change, .. } if self.has_inode(change.ino()) => {
                let (is_needed, sequence) = (self.affects_data(change), self.last + 1);
                let commits = self.commits.entry(change.ino()).or_default();
                *commits = Commits {
                    data: if is_needed { sequence } else { commits.data },
                    all: sequence,
                };
            }
            Request::Release(ino) if self.has_inode(*ino) => drop(self.commits.remove(ino)),
            Request::Event(ino, _) if self.has_inode(*ino) => {}
            Request::Create(..) => {}
            _ => return,
        }
        self.run(request, Completion::Succeeds);
    }

    /// Whether the data of a file cannot be read back without the journal's record of this change.
    fn affects_data(&self, change: &Change) -> bool {
        let files = &self.cache.visible;
        match change {
            Change::Write { ino, at, bytes } => {
                let mut pages = pages_of(&(*at..at + bytes.len())).step_by(PAGE);
                at + bytes.len() > files.length(*ino) || !pages.all(|it| files.is_written(*ino, it))
            }
            Change::Length { .. } | Change::Name { from: None, .. } => true,
            Change::Name { .. } | Change::Attributes { .. } => false,
        }
    }

    fn run(&mut self, request: Request, completion: Completion<'_>) {
        self.last += 1;
        let queued = Queued { sequence: self.last, time: self.now, request, operation: None };
        self.cache.execute(queued, completion);
    }

    /// Returns the request that syncs a part of a file as it is now.
    pub(crate) fn sync_of_file(&self, ino: InodeId, scope: &SyncScope) -> SyncRequest {
        let Commits { data, all } = self.commits.get(&ino).copied().unwrap_or_default();
        let [start, end] = [scope.bytes.start, scope.bytes.end]
            .map(|it| usize::try_from(it).unwrap_or(usize::MAX));
        SyncRequest::File {
            ino,
            bytes: start..end.max(start),
            commits: if scope.all_metadata { all } else { data },
            flushes_device: scope.flushes_device,
        }
    }

    /// Returns the request that commits the whole journal, to which writeback adds after the last change.
    pub(crate) const fn sync_of_journal(&self) -> SyncRequest {
        SyncRequest::Journal(self.last + 1)
    }

    pub(crate) fn sync(&mut self, sync: &VolumeSync, mut completion: Completion<'_>) {
        let requests = match sync {
            VolumeSync::Part(request) => vec![request.clone()],
            VolumeSync::All => {
                let files = BTreeSet::from_iter(self.cache.dirty.keys().map(|(ino, _)| *ino));
                let files = files.into_iter().map(|ino| self.sync_of_file(ino, &SyncScope::ALL));
                files.chain([self.sync_of_journal()]).collect()
            }
        };
        for request in requests {
            let completion = match &mut completion {
                Completion::Succeeds => Completion::Succeeds,
                Completion::Fails(losses) => Completion::Fails(&mut **losses),
                Completion::Interrupted => Completion::Interrupted,
            };
            self.run(Request::Sync(request), completion);
        }
    }

    pub(crate) fn crash(&mut self, now: u64, losses: &mut dyn Losses) -> Rollback {
        self.now = self.now.max(now);
        self.cache.advance(self.now);
        let attributes =
            self.cache.pending().filter(|it| matches!(it.1, Change::Attributes { .. }));
        let had_new_attributes = attributes.map(|(_, change)| change.ino()).collect();
        let before = self.cache.visible.clone();
        self.cache.crash(losses);
        self.commits.clear();
        let (after, lost_under) = (self.cache.visible.clone(), self.cache.lost_under);
        Rollback { before, after, had_new_attributes, lost_under }
    }
}
