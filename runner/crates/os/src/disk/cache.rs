//! Tracks which changes are durable, and executes syncs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;

use sim_core::files::SECTOR;
use sim_core::internal::files::model::Completion;

use super::crash::FailedSync;
use super::journal::{Journal, Pending};
use super::losses::RequestHistory;
use super::writeback::Writeback;
use super::{
    CHANGE_OVERHEAD, Change, CrashModel, Entry, PAGE, Parent, Queued, Request, Sequence, Snapshot,
    StoredInode, pages_of,
};
use crate::InodeId;

#[derive(Clone)]
pub(crate) enum SyncRequest {
    /// Syncs the pages that overlap `bytes`. Under ext4, also commits the journal up to the change `commits`.
    File {
        ino: InodeId,
        bytes: Range<usize>,
        commits: Sequence,
        flushes_device: bool,
    },
    /// Commits the journal up to a change.
    Journal(Sequence),
    /// Syncs a directory, and the entries on the path to it.
    Directory(Parent, Vec<Entry>),
    AllDirectories,
}

#[derive(Clone, Default)]
pub(crate) struct PageCache {
    pub(crate) model: CrashModel,
    /// The files as a new process would see them.
    pub(crate) visible: Snapshot,
    pub(super) durable: Snapshot,
    pub(super) journal: Journal,
    /// The unsynced writes to each sector, oldest first.
    pub(super) dirty: BTreeMap<(InodeId, usize), VecDeque<Pending>>,
    pub(crate) writeback: Writeback,
    /// The pages that a failed sync marked as clean without writing them.
    pub(super) stale: BTreeSet<(InodeId, usize)>,
    /// The length that a ranged sync may have committed for each file, which is the end of its last page.
    pub(super) possible_lengths: BTreeMap<InodeId, usize>,
    /// The last sync. Whether it committed more of the journal than it had to depends on timing, so it may have.
    pub(super) last_commit: Sequence,
    /// The number of writes to each file that failed syncs have lost.
    pub(crate) errors: BTreeMap<InodeId, u64>,
    /// Counts an inode's durable names, its pending names, and its presence in `visible`.
    references: BTreeMap<InodeId, u32>,
    pub(crate) last_ino: Option<InodeId>,
    unsynced_bytes: u64,
    /// The model under which a power cut or a failed sync has lost changes, if one has.
    pub(super) lost_under: Option<CrashModel>,
    pub(super) history: Option<RequestHistory>,
}

impl Pending {
    /// Splitting a write into sectors must not make it count for more. Only the kernel makes empty writes.
    fn cost(&self) -> u64 {
        match &self.change {
            Change::Write { bytes, .. } if bytes.is_empty() => 0,
            change => (change.cost() - CHANGE_OVERHEAD).max(CHANGE_OVERHEAD),
        }
    }
}

impl PageCache {
    pub(crate) fn new(durable: Snapshot) -> Self {
        let mut cache =
            Self { last_ino: durable.inodes.keys().next_back().copied(), ..Self::default() };
        durable.inodes.keys().chain(durable.entries.values()).for_each(|ino| cache.retain(*ino));
        Self { visible: durable.clone(), durable, ..cache }
    }

    /// Empties the cache, and replaces the files on the disk.
    pub(super) fn reset(&mut self, durable: Snapshot) {
        if let Some(history) = &mut self.history {
            history.reboot(|ino| durable.inodes.contains_key(ino));
        }
        *self = Self {
            history: self.history.take(),
            lost_under: self.lost_under,
            ..Self::new(durable)
        };
    }

    pub(super) const fn unsynced_bytes(&self) -> u64 {
        self.unsynced_bytes
    }

    /// Returns the changes that are not durable, in no particular order.
    pub(crate) fn pending(&self) -> impl Iterator<Item = (Sequence, &Change)> {
        self.journal.iter().chain(self.dirty.values().flatten()).map(|it| (it.sequence, &it.change))
    }

    pub(super) fn execute(
        &mut self,
        Queued { sequence, time, request, .. }: Queued,
        completion: Completion<'_>,
    ) {
        self.begin_request(sequence, time);
        match request {
            Request::Create(ino, inode) => {
                self.last_ino = Some(ino);
                self.visible.inodes.insert(ino, inode.clone());
                self.durable.inodes.insert(ino, inode);
                self.retain(ino);
            }
            Request::Copy(ino, copy) => {
                let (inode, entry, path) = *copy;
                for snapshot in [&mut self.visible, &mut self.durable] {
                    snapshot.inodes.insert(ino, inode.clone());
                    snapshot.entries.insert(entry.clone(), ino);
                    snapshot.copied.insert(path.clone());
                }
                // It has a durable name, and is present in `visible`.
                self.references.insert(ino, 2);
            }
            Request::Release(ino) => self.close(ino),
            Request::Change { change, date } => self.change(Pending { sequence, date, change }),
            Request::Event(ino, event) => self.note_event(ino, event),
            Request::Sync(sync) => self.sync(sequence, sync, completion),
            Request::SyncVolume(..) => {}
        }
    }

    /// Adds an inode with these names, as if it had always been on the disk.
    pub(super) fn adopt(&mut self, ino: InodeId, inode: &StoredInode, names: &[Entry]) {
        for snapshot in [&mut self.visible, &mut self.durable] {
            snapshot.inodes.insert(ino, inode.clone());
            snapshot.entries.extend(names.iter().map(|name| (name.clone(), ino)));
        }
        (0..=names.len()).for_each(|_| self.retain(ino));
    }

    /// Releases the inodes that were only alive because a process had them open.
    pub(super) fn release_unnamed(&mut self) {
        let named: BTreeSet<_> = self.visible.entries.values().collect();
        let unnamed = self.visible.inodes.keys().filter(|ino| !named.contains(ino));
        unnamed.copied().collect::<Vec<_>>().into_iter().for_each(|ino| self.close(ino));
    }

    fn close(&mut self, ino: InodeId) {
        self.visible.inodes.remove(&ino);
        self.release(ino);
    }

    fn change(&mut self, pending: Pending) {
        self.note_change(&pending);
        self.visible.apply(&pending.change, pending.date);
        if let Change::Write { ino, at, ref bytes } = pending.change {
            self.mark_dirty(&pending, at, bytes);
            // Pages are written back as a whole, so this write also saves what a failed sync left in the same page.
            for page in at / PAGE..(at + bytes.len()).div_ceil(PAGE) {
                if self.stale.remove(&(ino, page))
                    && let Some(contents) = self.visible.contents(ino)
                {
                    self.mark_dirty(&pending, page * PAGE, &contents.read(page * PAGE, PAGE));
                }
            }
            return;
        }
        if let Change::Name { ino, .. } = pending.change {
            self.retain(ino);
        }
        self.unsynced_bytes += pending.cost();
        self.journal.push(pending);
    }

    fn mark_dirty(&mut self, write: &Pending, mut at: usize, mut bytes: &[u8]) {
        let ino = write.change.ino();
        while !bytes.is_empty() {
            let (first, rest) = bytes.split_at(bytes.len().min(SECTOR - at % SECTOR));
            let part = Pending { change: Change::Write { ino, at, bytes: first.into() }, ..*write };
            self.unsynced_bytes += part.cost();
            self.dirty.entry((ino, at / SECTOR)).or_default().push_back(part);
            (at, bytes) = (at + first.len(), rest);
        }
    }

    fn sync(&mut self, sequence: Sequence, sync: SyncRequest, completion: Completion<'_>) {
        let file = if let SyncRequest::File { ino, .. } = sync { Some(ino) } else { None };
        if let (Some(history), Some(ino)) = (&mut self.history, file) {
            history.add_sync(ino, sequence, &completion);
        }
        self.writeback.begin_commit();
        let failure = match completion {
            Completion::Succeeds => None,
            Completion::Fails(losses) => Some(losses),
            Completion::Interrupted => return,
        };
        self.last_commit = sequence;
        let mut possible_length = None;
        let flushes_device =
            failure.is_none() && !matches!(sync, SyncRequest::File { flushes_device: false, .. });
        let covered = match sync {
            SyncRequest::File { ino, bytes, commits, .. } => {
                let pages = pages_of(&bytes);
                self.writeback.clear_delayed(ino, pages.clone());
                if bytes.end < self.visible.length(ino) {
                    possible_length = Some((ino, pages.end.min(self.visible.length(ino))));
                }
                // The last page is written as a whole, but the length need not grow beyond the requested bytes.
                let end = self.durable.length(ino).clamp(bytes.end, pages.end);
                let mut covered = self.take_writes(ino, pages.start..end);
                covered.extend(match self.model {
                    CrashModel::Ext4 | CrashModel::Ext4Strict => self.take_commit(commits),
                    CrashModel::Posix => self.journal.take_inode(ino),
                });
                covered
            }
            // A journal has no gaps, so a commit that fails leaves its changes pending.
            _ if failure.is_some() && self.model.has_journal() => return,
            SyncRequest::Journal(last) => self.take_commit(last),
            SyncRequest::Directory(directory, path) => {
                self.journal.take_directory(directory, &path)
            }
            SyncRequest::AllDirectories => self.journal.take_names(),
        };
        self.settle(covered, failure.map(|losses| FailedSync { file, losses }));
        self.possible_lengths.extend(possible_length);
        if flushes_device {
            self.flush_device();
        }
    }

    /// Makes changes that were taken from the cache durable, except for those that a `failure` loses.
    pub(super) fn settle(&mut self, mut covered: Vec<Pending>, failure: Option<FailedSync<'_>>) {
        covered.sort_by_key(|it| it.sequence);
        self.unsynced_bytes -= covered.iter().map(Pending::cost).sum::<u64>();
        match failure {
            None => covered.iter().for_each(|it| self.persist(it)),
            Some(failure) => self.fail(&covered, failure),
        }
        for pending in covered {
            if let Change::Name { ino, .. } = pending.change {
                self.release(ino);
            }
        }
    }

    fn take_writes(&mut self, ino: InodeId, bytes: Range<usize>) -> Vec<Pending> {
        let sectors = (ino, bytes.start / SECTOR)..(ino, bytes.end.div_ceil(SECTOR));
        let sectors: Vec<_> = self.dirty.range(sectors).map(|(sector, _)| *sector).collect();
        sectors.iter().filter_map(|sector| self.dirty.remove(sector)).flatten().collect()
    }

    /// Makes a change durable.
    pub(super) fn persist(&mut self, pending: &Pending) {
        match pending.change {
            Change::Name { ino, to: Some(_), .. } => self.retain(ino),
            Change::Length { ino, length } => {
                self.possible_lengths.remove(&ino);
                self.clip_writes(ino, length, pending.sequence);
            }
            _ => {}
        }
        let unlinked = self.durable.apply(&pending.change, pending.date);
        unlinked.into_iter().flatten().for_each(|ino| self.release(ino));
    }

    /// Discards the unsynced data that a truncation removed, so that it cannot reappear.
    fn clip_writes(&mut self, ino: InodeId, length: usize, truncation: Sequence) {
        for (_, writes) in self.dirty.range_mut((ino, length / SECTOR)..=(ino, usize::MAX)) {
            let earlier = writes.partition_point(|it| it.sequence < truncation);
            for mut write in writes.drain(..earlier).rev().collect::<Vec<_>>() {
                self.unsynced_bytes -= write.cost();
                if let Change::Write { at, bytes, .. } = &mut write.change
                    && *at < length
                {
                    bytes.truncate(length - *at);
                    self.unsynced_bytes += write.cost();
                    writes.push_front(write);
                }
            }
        }
    }

    fn retain(&mut self, ino: InodeId) {
        *self.references.entry(ino).or_default() += 1;
    }

    /// Drops a reference. Without any, no crash can bring the inode back, so its unsynced changes no longer matter.
    fn release(&mut self, ino: InodeId) {
        let references = self.references.get_mut(&ino).expect("the reference was counted");
        *references -= 1;
        if *references == 0 {
            self.references.remove(&ino);
            self.durable.inodes.remove(&ino);
            let changes = [self.take_writes(ino, 0..usize::MAX), self.journal.take_inode(ino)];
            self.unsynced_bytes -= changes.iter().flatten().map(Pending::cost).sum::<u64>();
        }
    }

    pub(super) fn rot(&mut self, mut sector: usize) -> bool {
        for (&ino, inode) in &self.durable.inodes {
            let Some(contents) = self.durable.contents(ino) else { continue };
            if let Some(later) = sector.checked_sub(contents.len().div_ceil(SECTOR)) {
                sector = later;
                continue;
            }
            let (at, date) = (sector * SECTOR, inode.attributes.modified);
            let old = contents.read(at, SECTOR);
            let new: Vec<u8> = old.iter().map(|byte| !byte).collect();
            self.durable.edit(ino, date, |it| it.write(at, &new));
            // A clean page can be evicted, and is then read from the disk again.
            if self.visible.contents(ino).is_some_and(|it| it.read(at, SECTOR) == old) {
                self.visible.edit(ino, date, |it| it.write(at, &new));
            }
            return true;
        }
        false
    }
}
