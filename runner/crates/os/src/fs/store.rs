//! Maps the file system onto the engine's simulated disk, which determines what data is lost in a crash.
//!
//! The simulated disk has no directories: it maps names to contents, and can rename one file atomically. Directories
//! and hard links are therefore encoded in the names, in such a way that creating a link or renaming a directory is a
//! single atomic rename on the disk.
//!
//! - Each directory has a *key*, which is the path at which it was created, such as `logs/`. The key cannot change
//!   while the directory has entries.
//! - A file's on-disk name is its directory's key followed by its file name, such as `logs/1`.
//! - The on-disk name of a file with several hard links lists all of them, such as `logs/1 // latest`.
//! - A directory is stored as an empty marker file named after its key. Renaming the directory prepends its new
//!   location to the marker's name, as in `archive/ // logs/`, and does not rename its files.
//!
//! No path contains two slashes in a row, so the encoding is unambiguous.

use std::collections::BTreeMap;

use sim_core::files::{FileOperation, SparseFileContents};

use super::shared::{PAGE, extents};
use super::{Directory, FileSystem, Inode, InodeData, InodeId};
use crate::{Effect, ResourceLimit, Result};

const SEPARATOR: &str = " // ";

/// Files in this directory are kept in memory and never written to the disk, provided that it was installed as a
/// built-in directory.
const IN_MEMORY: &str = "dev/shm/";

/// The fixed number of bytes that each change counts towards the limits on written and unsynced bytes, on top of the
/// size of its data and file names.
const CHANGE_OVERHEAD: u64 = 64;

/// The current disk usage, which is checked against the resource limits.
#[derive(Default)]
pub(super) struct DiskUsage {
    /// The total size of all files in bytes, excluding sparse holes.
    pub(super) bytes: u64,
    /// The number of files and directories.
    pub(super) entries: u64,
    /// The total size of all unsynced changes. `unsynced_names` counts only the changes to directories. Writes to a
    /// file that has since been removed still count, because they stay in the disk's cache.
    unsynced: u64,
    unsynced_names: u64,
}

/// Writing to the disk.
impl FileSystem {
    /// Writes a change to a file's contents to the disk. Changes to an unlinked file are skipped, because the file
    /// cannot survive a crash.
    pub(super) fn store_change(
        &mut self,
        ino: InodeId,
        call: impl FnOnce(String) -> FileOperation,
    ) -> Result<()> {
        let Some(name) = self.inodes[&ino].stored_as.clone() else { return Ok(()) };
        self.inode_mut(ino).unsynced += self.emit(call(name))?;
        Ok(())
    }

    /// Updates the inode's name on the disk after its links have changed.
    pub(super) fn store_names(&mut self, ino: InodeId) -> Result<()> {
        let new = self.encode(ino);
        let call = match (std::mem::replace(&mut self.inode_mut(ino).stored_as, new.clone()), new) {
            (None, Some(_)) => {
                return self.store_change(ino, |file| FileOperation::Write {
                    file,
                    at: 0,
                    bytes: Vec::new(),
                });
            }
            (Some(from), Some(to)) if from != to => FileOperation::Rename { from, to },
            (Some(file), None) => FileOperation::Remove { file },
            _ => return Ok(()),
        };
        self.disk_usage.unsynced_names += self.emit(call)?;
        Ok(())
    }

    /// Requests a sync of a file or directory. The data is durable once the next [`Effect::Barrier`] completes.
    pub fn sync(&mut self, ino: InodeId) -> Result<()> {
        self.write_back(ino)?;
        let is_directory = self.directory(ino).is_ok();
        if !is_directory && let Some(file) = self.inodes[&ino].stored_as.clone() {
            self.emit(FileOperation::Sync { file })?;
            self.disk_usage.unsynced -= std::mem::take(&mut self.inode_mut(ino).unsynced);
        }
        if is_directory || self.settings.sync_covers_names {
            self.emit(FileOperation::SyncDirectory)?;
            self.disk_usage.unsynced -= std::mem::take(&mut self.disk_usage.unsynced_names);
        }
        Ok(())
    }

    /// Asks the disk to sync all files and directories.
    pub fn sync_all(&mut self) -> Result<()> {
        self.write_back_all()?;
        // Sync even the files that appear unchanged, because a process that was killed earlier may have left unsynced
        // writes in the cache.
        let is_file = |inode: &&mut Inode| matches!(inode.body, InodeData::File(_));
        for inode in self.inodes.values_mut().filter(is_file) {
            if let Some(file) = inode.stored_as.clone() {
                self.disk_usage.unsynced -= std::mem::take(&mut inode.unsynced);
                self.journal.effects.push(Effect::Disk(FileOperation::Sync { file }));
            }
        }
        self.sync(InodeId::ROOT)
    }

    /// Returns the disk calls that would recreate all stored files on an empty disk. Pages that contain only zeros are
    /// left as sparse holes, because servers preallocate their logs with zeros.
    #[must_use]
    pub fn snapshot(&self) -> Vec<FileOperation> {
        let mut calls = Vec::new();
        for inode in self.inodes.values() {
            let Some(name) = &inode.stored_as else { continue };
            let mut sparse = SparseFileContents::default();
            if let InodeData::File(contents) = &inode.body {
                sparse.set_len(contents.len());
                for (at, bytes) in extents(contents) {
                    let pages = (at..).step_by(PAGE).zip(bytes.chunks(PAGE));
                    let used = pages.filter(|(_, page)| page.iter().any(|byte| *byte != 0));
                    used.for_each(|(at, page)| sparse.write(at, page));
                }
            }
            calls.extend(sparse.calls(name));
        }
        calls
    }

    /// Sends an operation to the simulated disk, and returns the number of bytes that it adds to the total of unsynced
    /// changes.
    fn emit(&mut self, call: FileOperation) -> Result<u64> {
        let size = match &call {
            FileOperation::Write { file, bytes, .. } => Some(file.len() + bytes.len()),
            FileOperation::Truncate { file, .. } | FileOperation::Remove { file } => {
                Some(file.len())
            }
            FileOperation::Rename { from, to } => Some(from.len() + to.len()),
            FileOperation::Sync { .. } | FileOperation::SyncDirectory => None,
        };
        let cost = size.map_or(0, |size| CHANGE_OVERHEAD + size as u64);
        self.disk_usage.unsynced += cost;
        self.journal.usage.add(ResourceLimit::WrittenBytes, cost)?;
        self.journal.usage.check(ResourceLimit::UnsyncedBytes, self.disk_usage.unsynced)?;
        self.journal.effects.push(Effect::Disk(call));
        Ok(cost)
    }

    /// Returns the name under which an inode should be stored on the simulated disk.
    fn encode(&self, ino: InodeId) -> Option<String> {
        let inode = self.inodes.get(&ino).filter(|it| !it.is_fixed && !it.links.is_empty())?;
        let locations = inode.links.iter().map(|(parent, name)| {
            format!("{}{name}", self.directory(*parent).expect("a parent is a directory").key)
        });
        let locations = locations.collect::<Vec<_>>().join(SEPARATOR);
        let is_built_in = |it: &Inode| {
            it.is_fixed && matches!(&it.body, InodeData::Directory(it) if it.key == IN_MEMORY)
        };
        match &inode.body {
            _ if locations.starts_with(IN_MEMORY) && self.inodes.values().any(is_built_in) => None,
            InodeData::Directory(Directory { key, .. })
                if key.strip_suffix('/') == Some(&locations) =>
            {
                self.settings.stores_directories.then(|| key.clone())
            }
            InodeData::Directory(Directory { key, .. }) => {
                Some(format!("{locations}/{SEPARATOR}{key}"))
            }
            _ => Some(locations),
        }
    }

    /// Writes a directory's marker file to the disk if the directory has just become empty. An earlier crash may have
    /// lost the marker but kept the files, and the directory must not disappear along with its last file.
    pub(super) fn store_if_emptied(&mut self, directory: InodeId) -> Result<()> {
        if self.directory(directory)?.entries.is_empty() {
            self.store_names(directory)
        } else {
            Ok(())
        }
    }

    /// Releases the key (the on-disk name prefix) of an empty directory that was removed or renamed, so that the key
    /// can be reused.
    pub(super) fn release_key(&mut self, ino: InodeId) {
        if let InodeData::Directory(directory) = &self.inodes[&ino].body {
            self.keys.remove(&directory.key);
        }
    }

    /// If a renamed directory is empty, changes its key (its on-disk name prefix) to match its new path. On-disk names
    /// appear in traces, so they should match the real paths where possible.
    pub(super) fn renew_key(&mut self, ino: InodeId, parent: InodeId, name: &str) -> Result<()> {
        if self.directory(ino).is_ok_and(|directory| directory.entries.is_empty()) {
            self.release_key(ino);
            self.inode_mut(ino).body = self.subdirectory(parent, name, true)?;
            self.keys.insert(self.directory(ino)?.key.clone());
        }
        Ok(())
    }

    /// Returns an unused on-disk name prefix for a new directory. This is normally its path. If a renamed directory
    /// still uses that prefix, a NUL (which no file name can contain) and a number are appended.
    pub(super) fn unused_key(&self, parent: &str, name: &str) -> String {
        let numbered = (1_u64..).map(|number| format!("{parent}{name}\0{number}/"));
        let mut keys = std::iter::once(format!("{parent}{name}/")).chain(numbered);
        keys.find(|key| !self.keys.contains(key)).expect("only finitely many keys are in use")
    }
}

/// The directories found so far while mounting a disk, indexed by their on-disk name prefix.
#[derive(Default)]
struct RecoveredDirectories<'a> {
    /// The new location of each renamed directory.
    moved: BTreeMap<&'a str, &'a str>,
    /// The inode of each visited directory, or `None` if it is unreachable.
    found: BTreeMap<&'a str, Option<InodeId>>,
}

/// Reading from the disk.
impl FileSystem {
    /// Loads the files that the engine recovered from the disk. Call this once, after installing the built-in entries.
    ///
    /// An arbitrary subset of the unsynced directory changes survives a crash, so two files can end up with the same
    /// path. In that case, only one file keeps the path, and the disk is repaired much as `fsck` would repair it.
    pub fn mount(&mut self, disk: &[FileOperation]) -> Result<()> {
        let (markers, regular): (Vec<_>, Vec<_>) =
            files(disk).into_iter().partition(|(name, _)| name.ends_with('/'));
        let moves = markers.iter().filter_map(|(name, _)| name.split_once(SEPARATOR));
        let moved = moves.map(|(location, key)| (key, location)).collect();
        let mut directories = RecoveredDirectories { moved, ..RecoveredDirectories::default() };
        let mut orphans = Vec::new();
        for (name, _) in markers {
            let key = name.split_once(SEPARATOR).map_or(name, |(_, key)| key);
            match self.recover_directory(key, &mut directories) {
                Some(ino) if self.inodes[&ino].stored_as.is_none() => {
                    self.inode_mut(ino).stored_as = Some(name.into());
                }
                _ => orphans.push(name),
            }
        }
        let mut recovered = Vec::new();
        for (name, contents) in regular {
            self.disk_usage.bytes += contents.allocated() as u64;
            let ino =
                self.add_inode(InodeData::File(contents), self.recovered_permissions(0o644), false);
            self.inode_mut(ino).stored_as = Some(name.into());
            for (key, entry) in name.split(SEPARATOR).map(split) {
                if let Some(parent) = self.recover_directory(key, &mut directories)
                    && self.child(parent, entry)?.is_none()
                {
                    self.attach(parent, entry, ino);
                }
            }
            recovered.push(ino);
        }
        for file in orphans {
            self.disk_usage.unsynced_names +=
                self.emit(FileOperation::Remove { file: file.into() })?;
        }
        // Remove unreachable files first, because another file may be about to take their name.
        recovered.sort_by_key(|ino| !self.inodes[ino].links.is_empty());
        let directories = directories.found.into_values().flatten();
        recovered.extend(directories.filter(|ino| self.inodes[ino].stored_as.is_some()));
        for ino in recovered {
            self.store_names(ino)?;
            self.free_if_unused(ino);
        }
        Ok(())
    }

    /// Returns the permissions to give an inode that was recovered from the disk. The simulated disk does not store
    /// permissions.
    const fn recovered_permissions(&self, usual: u32) -> u32 {
        if self.journal.usage.is_server { usual & 0o700 } else { usual }
    }

    fn recover_directory<'a>(
        &mut self,
        key: &'a str,
        all: &mut RecoveredDirectories<'a>,
    ) -> Option<InodeId> {
        if key.is_empty() {
            return Some(InodeId::ROOT);
        }
        if let Some(found) = all.found.get(key) {
            return *found;
        }
        // The renames that survive a crash can form a cycle. Mark the directory as unreachable for now, so that the
        // recursion terminates.
        all.found.insert(key, None);
        let (parent, name) = split(all.moved.get(key).unwrap_or(&key).strip_suffix('/')?);
        let name = name.split('\0').next()?;
        let parent = self.recover_directory(parent, all)?;
        let ino = match self.child(parent, name).ok()? {
            Some(fixed) => self.directory(fixed).is_ok_and(|it| it.key == key).then_some(fixed)?,
            None => {
                let (entries, key) = (BTreeMap::new(), key.into());
                let directory = Directory { entries, key, is_in_image: false, is_writable: true };
                let ino = self.add_inode(
                    InodeData::Directory(directory),
                    self.recovered_permissions(0o755),
                    false,
                );
                self.attach(parent, name, ino);
                ino
            }
        };
        all.found.insert(key, Some(ino));
        Some(ino)
    }
}

/// Rebuilds the contents of each file by replaying the calls that were recovered from the disk.
fn files(disk: &[FileOperation]) -> BTreeMap<&str, SparseFileContents> {
    let mut files: BTreeMap<&str, SparseFileContents> = BTreeMap::new();
    for call in disk {
        match call {
            FileOperation::Write { file, at, bytes } => {
                files.entry(file).or_default().write(*at, bytes)
            }
            FileOperation::Truncate { file, length } => {
                files.entry(file).or_default().set_len(*length)
            }
            _ => unreachable!("the engine recovers files as writes and lengths"),
        }
    }
    files
}

/// Splits a stored path into its directory's key and its file name.
fn split(location: &str) -> (&str, &str) {
    location.split_at(location.rfind('/').map_or(0, |slash| slash + 1))
}
