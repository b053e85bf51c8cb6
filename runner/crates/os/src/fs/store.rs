//! Sends the file system's changes and syncs to its [`Disk`](crate::Disk).

use std::collections::BTreeMap;
use std::ops::Range;

use sim_core::files::FileOperation;
use sim_core::internal::rng::RngKey;

use super::volumes::VolumeChange;
use super::{FileKind, FileSystem, InodeId, Location};
use crate::disk::{
    Change, CrashModel, Entry, FileEvent, Parent, Request, Sequence, SyncRequest, pages_of,
};
use crate::{Effect, ResourceLimit, Result};

/// How much of a file a sync covers.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct SyncScope {
    /// The sync covers the pages that overlap these bytes.
    pub bytes: Range<u64>,
    /// Whether it covers all metadata, and not only what is needed to read the data.
    pub all_metadata: bool,
    /// Whether it flushes the device's cache. A synchronous direct write bypasses that cache instead, with the flag
    /// "force unit access".
    pub(crate) flushes_device: bool,
}

impl SyncScope {
    /// The scope of `fsync`.
    pub const ALL: Self = Self { bytes: 0..u64::MAX, all_metadata: true, flushes_device: true };
    /// The scope of `fdatasync`.
    pub const DATA: Self = Self::data(0..u64::MAX);

    /// Returns the scope of `msync`, or of a write with `O_DSYNC`.
    #[must_use]
    pub const fn data(bytes: Range<u64>) -> Self {
        Self { bytes, all_metadata: false, flushes_device: true }
    }
}

/// The changes that a sync of an inode has to wait for, like ext4's `i_sync_tid` and `i_datasync_tid`.
#[derive(Default)]
pub(super) struct Unsynced {
    /// The last change to any metadata.
    pub(super) metadata: Sequence,
    /// The creation or the last truncation.
    pub(super) layout: Sequence,
    /// The last unsynced write that extended the file or filled a hole, by the offset of each page. ext4 delays the
    /// allocation until the page is written back.
    pub(super) allocations: BTreeMap<usize, Sequence>,
    /// A range that contains all unsynced writes.
    pub(super) bytes: Option<Range<usize>>,
    /// Whether the file has been emptied since it was last closed, like `EXT4_STATE_DA_ALLOC_CLOSE`.
    is_emptied: bool,
}

/// Changes.
impl FileSystem {
    /// Stores a change to a file's contents, and returns its position. An unlinked file is not stored.
    pub(super) fn store_contents(
        &mut self,
        change: Change,
        operation: impl FnOnce(String) -> FileOperation,
    ) -> Result<Sequence> {
        // The limit ends a loop that writes to a shared volume without letting time pass.
        if let (Change::Write { bytes, .. }, Some(_)) = (&change, change.ino().volume()) {
            self.journal.usage.add(ResourceLimit::WrittenBytes, bytes.len() as u64)?;
        }
        match self.stored_name(change.ino()) {
            Some(name) => self.store(change, Some(operation(name))),
            None => self.store_shared(change).map(|()| 0),
        }
    }

    pub(super) fn store_attributes(&mut self, ino: InodeId) -> Result<()> {
        self.inode_mut(ino).attributes.changed = self.journal.date;
        self.publish(ino, || VolumeChange::Attributes(self.inodes[&ino].attributes.clone().into()));
        let change =
            Change::Attributes { ino, attributes: self.inodes[&ino].attributes.clone().into() };
        if self.stored_name(ino).is_none() {
            return self.store_shared(change);
        }
        self.inode_mut(ino).unsynced.metadata = self.store(change, None)?;
        Ok(())
    }

    /// Stores the atomic removal of the name `from` and addition of the name `to`.
    pub(super) fn store_name(
        &mut self,
        ino: InodeId,
        from: Option<(InodeId, &str)>,
        to: Option<(InodeId, &str)>,
    ) -> Result<()> {
        let date = self.journal.date;
        let parents = from.into_iter().chain(to).map(|(parent, _)| parent);
        parents.for_each(|parent| self.inode_mut(parent).attributes.touch(date));
        self.inode_mut(ino).attributes.changed = date;
        self.publish_name(ino, from, to);
        if self.inodes[&ino].location != Location::Disk {
            let entry = |(parent, name): (_, &str)| Box::new((Parent::Stored(parent), name.into()));
            self.store_shared(Change::Name { ino, from: from.map(entry), to: to.map(entry) })?;
            self.release_shared_if_unnamed(ino);
            return Ok(());
        }
        let is_directory = self.directory(ino).is_ok();
        let suffix = if is_directory { "/" } else { "" };
        let path = |(parent, name)| format!("{}{name}{suffix}", self.prefix(parent));
        let operation = match (from.map(path), to.map(path)) {
            (Some(from), Some(to)) => Some(FileOperation::Rename { from, to }),
            _ if is_directory && !self.settings.stores_directories => None,
            (Some(file), None) => Some(FileOperation::Remove { file }),
            (None, file) => {
                file.map(|file| FileOperation::Write { file, at: 0, bytes: Vec::new() })
            }
        };
        let entry = |(parent, name)| Box::new(self.entry(parent, name));
        let change = Change::Name { ino, from: from.map(entry), to: to.map(entry) };
        self.last_name = self.store(change, operation)?;
        self.inode_mut(ino).unsynced.metadata = self.last_name;
        Ok(())
    }

    /// Reports an event to the disk, if it matters to its model.
    pub(crate) fn store_event(&mut self, ino: InodeId, event: FileEvent) {
        let is_on_disk = self.inodes[&ino].location == Location::Disk;
        if self.model() != CrashModel::Ext4 || !is_on_disk && ino.volume().is_none() {
            return;
        }
        let is_emptied = &mut self.inode_mut(ino).unsynced.is_emptied;
        match event {
            FileEvent::Emptied => *is_emptied = true,
            FileEvent::Closed if !*is_emptied => return,
            FileEvent::Closed => *is_emptied = false,
            FileEvent::WrittenDirectly(_) | FileEvent::Replaces => {}
        }
        if is_on_disk {
            self.submit(Request::Event(ino, event), None);
        } else {
            self.submit_shared(ino, || Request::Event(ino, event));
        }
    }

    /// Stores a direct write that was in flight when its process was killed. Does nothing at any other time.
    pub(crate) fn store_after_kill(&mut self, ino: InodeId, at: usize, bytes: &[u8]) {
        if self.stored_name(ino).is_none() {
            return;
        }
        let (mut disk, date) = (self.disk.state(), self.journal.date);
        disk.finish_after_kill(Request::Change {
            change: Change::Write { ino, at, bytes: bytes.into() },
            date,
        });
        if self.model() == CrashModel::Ext4 {
            disk.finish_after_kill(Request::Event(
                ino,
                FileEvent::WrittenDirectly(at..at + bytes.len()),
            ));
        }
    }

    /// Starts the periodic commits and writeback, if the model has them.
    pub(crate) fn start_timers(&self, key: RngKey) {
        if self.model() == CrashModel::Ext4 {
            self.disk.state().cache.writeback.start_timers(key);
        }
    }

    fn store(&mut self, change: Change, operation: Option<FileOperation>) -> Result<Sequence> {
        let request = Request::Change { change, date: self.journal.date };
        let unsynced = self.disk.state().unsynced_bytes() + request.cost();
        self.journal.usage.add(ResourceLimit::WrittenBytes, request.cost())?;
        self.journal.usage.check(ResourceLimit::UnsyncedBytes, unsynced)?;
        self.last_change = self.submit(request, operation);
        Ok(self.last_change)
    }

    pub(super) fn submit(
        &mut self,
        request: Request,
        operation: Option<FileOperation>,
    ) -> Sequence {
        let mut disk = self.disk.state();
        disk.cache.model = self.model();
        disk.now = disk.now.max(self.journal.now);
        let sequence = disk.submit(request, operation.as_ref());
        self.journal.effects.extend(operation.map(Effect::Disk));
        sequence
    }

    pub(super) const fn model(&self) -> CrashModel {
        self.settings.model
    }

    /// Returns the name of a file in traces, or `None` if changes to it cannot survive a crash.
    pub(super) fn stored_name(&self, ino: InodeId) -> Option<String> {
        let inode = Some(&self.inodes[&ino]).filter(|it| it.location == Location::Disk)?;
        match inode.links.first() {
            Some((parent, name)) => Some(self.prefix(*parent) + name),
            None => inode.is_linkable.then(|| format!("#{}", ino.0)),
        }
    }

    /// Returns what the paths of a directory's entries start with, such as `data/logs/`.
    pub(super) fn prefix(&self, directory: InodeId) -> String {
        let path = self.path_of(directory).unwrap_or_default() + "/";
        path.trim_start_matches('/').into()
    }

    pub(super) fn entry(&self, directory: InodeId, name: &str) -> Entry {
        (self.as_parent(directory), name.into())
    }

    fn as_parent(&self, directory: InodeId) -> Parent {
        if self.inodes[&directory].is_fixed() {
            Parent::Fixed(self.prefix(directory))
        } else {
            Parent::Stored(directory)
        }
    }
}

/// Syncs. Each takes effect when the next [`Effect::Barrier`] completes.
impl FileSystem {
    /// Requests an `fsync` of a file or directory.
    pub fn sync(&mut self, ino: InodeId) -> Result<()> {
        self.sync_part(ino, SyncScope::ALL)
    }

    /// Requests a sync of a part of a file. A directory is always synced as a whole.
    pub fn sync_part(&mut self, ino: InodeId, scope: SyncScope) -> Result<()> {
        if ino.volume().is_some() {
            return self.sync_shared(ino, &scope);
        }
        if self.is_in_memory(ino) {
            return Ok(());
        }
        if self.directory(ino).is_ok() {
            self.sync_directory(ino);
            return Ok(());
        }
        self.write_back(ino)?;
        let covers_only_itself = self.model() == CrashModel::Ext4 && !scope.flushes_device;
        let commits = self.sync_file(ino, scope);
        // The trace only says that the directory is synced if that is true of all names.
        if self.model().has_journal() && self.committed >= self.last_name && !covers_only_itself {
            self.sync_names(SyncRequest::Journal(commits));
        }
        Ok(())
    }

    /// Requests a sync of all directories.
    pub fn sync_directories(&mut self) {
        match self.model() {
            CrashModel::Ext4 | CrashModel::Ext4Strict => self.commit(self.last_name),
            CrashModel::Posix => self.sync_names(SyncRequest::AllDirectories),
        }
    }

    /// Requests a sync of all files and directories.
    pub fn sync_all(&mut self) -> Result<()> {
        self.write_back_all()?;
        let files = self.inodes.keys().filter(|ino| self.metadata(**ino).kind == FileKind::File);
        for ino in files.copied().collect::<Vec<_>>() {
            self.sync_file(ino, SyncScope::ALL);
        }
        self.commit_all();
        self.sync_volumes();
        Ok(())
    }

    /// Returns the change up to which the sync commits the journal.
    fn sync_file(&mut self, ino: InodeId, scope: SyncScope) -> Sequence {
        let name = self.stored_name(ino);
        let unsynced = &mut self.inode_mut(ino).unsynced;
        let mut commits =
            unsynced.layout.max(if scope.all_metadata { unsynced.metadata } else { 0 });
        if let Some(mut file) = name {
            let [start, end] = [scope.bytes.start, scope.bytes.end]
                .map(|it| usize::try_from(it).unwrap_or(usize::MAX));
            let bytes = start..end.max(start);
            let pages = pages_of(&bytes);
            let allocated: Vec<usize> =
                unsynced.allocations.range(pages.clone()).map(|(page, _)| *page).collect();
            let writes = allocated.iter().filter_map(|page| unsynced.allocations.remove(page));
            commits = writes.fold(commits, Sequence::max);
            unsynced.bytes.take_if(|it| pages.start <= it.start && it.end <= pages.end);
            if unsynced.bytes.is_some() {
                file += &format!(", only bytes {pages:?}");
            }
            self.submit(
                Request::Sync(SyncRequest::File {
                    ino,
                    bytes,
                    commits,
                    flushes_device: scope.flushes_device,
                }),
                Some(FileOperation::Sync { file }),
            );
            self.committed = self.committed.max(commits);
        } else if self.model().has_journal() && commits > self.committed {
            self.commit(commits);
        }
        commits
    }

    fn sync_directory(&mut self, ino: InodeId) {
        if self.model().has_journal() {
            // Recent kernels force a commit of the whole journal, even if this directory has not changed.
            return self.commit_all();
        }
        let link = |ino: &InodeId| self.inodes[ino].links.first();
        let path = std::iter::successors(link(&ino), |(parent, _)| link(parent));
        let path = path.map(|(parent, name)| self.entry(*parent, name)).collect();
        self.sync_names(SyncRequest::Directory(self.as_parent(ino), path));
    }

    fn commit_all(&mut self) {
        // Writeback adds to the journal after the program's last change.
        let this_request = self.disk.state().last_sequence + 1;
        self.commit(if self.model() == CrashModel::Ext4 { this_request } else { self.last_change });
    }

    fn commit(&mut self, last: Sequence) {
        self.committed = self.committed.max(last);
        self.sync_names(SyncRequest::Journal(last));
    }

    fn sync_names(&mut self, request: SyncRequest) {
        self.submit(Request::Sync(request), Some(FileOperation::SyncDirectory));
    }

    /// Returns a counter that increases whenever a failed sync loses some of a file's data.
    pub(crate) fn write_errors(&self, ino: InodeId) -> u64 {
        self.disk.state().cache.errors.get(&ino).copied().unwrap_or(0)
    }
}
