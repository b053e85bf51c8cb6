//! How the file system is stored on the engine's disk, which decides what a crash loses.
//!
//! That disk is flat: it maps names to contents, and can rename one file atomically. Directories
//! and hard links are therefore encoded in the names, such that `link` and the `rename` of a
//! directory are each one atomic rename there too.
//!
//! - A directory has a *key*, which is its path when it is created: `logs/`. The key cannot change
//!   while the directory has entries.
//! - A file is stored under the key of its directory and its name: `logs/1`.
//! - A file with several names is stored under all of them at once: `logs/1 // latest`.
//! - A directory is an empty file named after its key. After a rename, its new place precedes the
//!   key: `archive/ // logs/`. Its files stay where they are.
//!
//! No path contains two slashes in a row, so the encoding is unambiguous.

use std::collections::BTreeMap;

use sim_core::files::{Call, Contents};

use super::shared::{PAGE, extents};
use super::{Directory, FileSystem, Ino, Inode, InodeData};
use crate::{Effect, Limit, Result};

const SEPARATOR: &str = " // ";

/// The key of the directory whose files are only in memory, if the front end has installed it.
const IN_MEMORY: &str = "dev/shm/";

/// The fixed overhead charged for each change, in addition to its data and names.
const CHANGE_OVERHEAD: u64 = 64;

/// The totals that the limits on a disk apply to.
#[derive(Default)]
pub(super) struct Quota {
    /// The length of all files, without their holes.
    pub(super) bytes: u64,
    /// The number of files and directories.
    pub(super) entries: u64,
    /// The size of all unsynced changes; `unsynced_names` is the part that changes directories. Writes to a removed
    /// file stay in the disk's cache, and so still count.
    unsynced: u64,
    unsynced_names: u64,
}

/// Writing to the disk.
impl FileSystem {
    /// Stores a change to the contents of a file. A file without a name cannot survive a crash, so
    /// its changes are not stored.
    pub(super) fn store_change(
        &mut self,
        ino: Ino,
        call: impl FnOnce(String) -> Call,
    ) -> Result<()> {
        let Some(name) = self.inodes[&ino].stored_as.clone() else { return Ok(()) };
        self.inode_mut(ino).unsynced += self.emit(call(name))?;
        Ok(())
    }

    /// Updates the inode's name on the disk after its links have changed.
    pub(super) fn store_names(&mut self, ino: Ino) -> Result<()> {
        let new = self.encode(ino);
        let call = match (std::mem::replace(&mut self.inode_mut(ino).stored_as, new.clone()), new) {
            (None, Some(_)) => {
                return self.store_change(ino, |file| Call::Write {
                    file,
                    at: 0,
                    bytes: Vec::new(),
                });
            }
            (Some(from), Some(to)) if from != to => Call::Rename { from, to },
            (Some(file), None) => Call::Remove { file },
            _ => return Ok(()),
        };
        self.quota.unsynced_names += self.emit(call)?;
        Ok(())
    }

    /// Asks the disk to sync a file or directory, which takes effect at the next barrier.
    pub fn sync(&mut self, ino: Ino) -> Result<()> {
        self.write_back(ino)?;
        let is_directory = self.directory(ino).is_ok();
        if !is_directory && let Some(file) = self.inodes[&ino].stored_as.clone() {
            self.emit(Call::Sync { file })?;
            self.quota.unsynced -= std::mem::take(&mut self.inode_mut(ino).unsynced);
        }
        if is_directory || self.settings.sync_covers_names {
            self.emit(Call::SyncDirectory)?;
            self.quota.unsynced -= std::mem::take(&mut self.quota.unsynced_names);
        }
        Ok(())
    }

    /// Asks the disk to sync all files and directories.
    pub fn sync_all(&mut self) -> Result<()> {
        self.write_back_all()?;
        // A killed process may have left writes in the cache, so unchanged files are synced too.
        let is_file = |inode: &&mut Inode| matches!(inode.body, InodeData::File(_));
        for inode in self.inodes.values_mut().filter(is_file) {
            if let Some(file) = inode.stored_as.clone() {
                self.quota.unsynced -= std::mem::take(&mut inode.unsynced);
                self.journal.effects.push(Effect::Disk(Call::Sync { file }));
            }
        }
        self.sync(Ino::ROOT)
    }

    /// Returns calls that recreate all stored files on an empty disk. Zero pages become holes, because servers
    /// preallocate their logs with zeros.
    #[must_use]
    pub fn snapshot(&self) -> Vec<Call> {
        let mut calls = Vec::new();
        for inode in self.inodes.values() {
            let Some(name) = &inode.stored_as else { continue };
            let mut sparse = Contents::default();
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

    /// Sends a call to the disk, and returns the bytes charged for it.
    fn emit(&mut self, call: Call) -> Result<u64> {
        let size = match &call {
            Call::Write { file, bytes, .. } => Some(file.len() + bytes.len()),
            Call::Truncate { file, .. } | Call::Remove { file } => Some(file.len()),
            Call::Rename { from, to } => Some(from.len() + to.len()),
            Call::Sync { .. } | Call::SyncDirectory => None,
        };
        let cost = size.map_or(0, |size| CHANGE_OVERHEAD + size as u64);
        self.quota.unsynced += cost;
        self.journal.usage.add(Limit::WrittenBytes, cost)?;
        self.journal.usage.check(Limit::UnsyncedBytes, self.quota.unsynced)?;
        self.journal.effects.push(Effect::Disk(call));
        Ok(cost)
    }

    /// The name that an inode should have on the disk.
    fn encode(&self, ino: Ino) -> Option<String> {
        let inode = self.inodes.get(&ino).filter(|it| !it.is_fixed && !it.links.is_empty())?;
        let places = inode.links.iter().map(|(parent, name)| {
            format!("{}{name}", self.directory(*parent).expect("a parent is a directory").key)
        });
        let places = places.collect::<Vec<_>>().join(SEPARATOR);
        let is_built_in = |it: &Inode| {
            it.is_fixed && matches!(&it.body, InodeData::Directory(it) if it.key == IN_MEMORY)
        };
        match &inode.body {
            _ if places.starts_with(IN_MEMORY) && self.inodes.values().any(is_built_in) => None,
            InodeData::Directory(Directory { key, .. })
                if key.strip_suffix('/') == Some(&places) =>
            {
                self.settings.stores_directories.then(|| key.clone())
            }
            InodeData::Directory(Directory { key, .. }) => {
                Some(format!("{places}/{SEPARATOR}{key}"))
            }
            _ => Some(places),
        }
    }

    /// Stores a directory if its last entry was just removed. A crash can lose a directory's marker but keep its files,
    /// in which case only those files recorded its existence.
    pub(super) fn store_if_emptied(&mut self, directory: Ino) -> Result<()> {
        if self.directory(directory)?.entries.is_empty() {
            self.store_names(directory)
        } else {
            Ok(())
        }
    }

    /// Frees the key of an empty directory that was removed or renamed.
    pub(super) fn release_key(&mut self, ino: Ino) {
        if let InodeData::Directory(directory) = &self.inodes[&ino].body {
            self.keys.remove(&directory.key);
        }
    }

    /// Updates a renamed directory's key to its new path, if it is empty. This keeps the on-disk names, which appear in
    /// traces, equal to the paths.
    pub(super) fn renew_key(&mut self, ino: Ino, parent: Ino, name: &str) -> Result<()> {
        if self.directory(ino).is_ok_and(|directory| directory.entries.is_empty()) {
            self.release_key(ino);
            self.inode_mut(ino).body = self.subdirectory(parent, name, true)?;
            self.keys.insert(self.directory(ino)?.key.clone());
        }
        Ok(())
    }

    /// Returns a key for a new directory. If a renamed directory still uses the natural key, appends a NUL, which no
    /// name can contain, and a number.
    pub(super) fn unused_key(&self, parent: &str, name: &str) -> String {
        let numbered = (1_u64..).map(|number| format!("{parent}{name}\0{number}/"));
        let mut keys = std::iter::once(format!("{parent}{name}/")).chain(numbered);
        keys.find(|key| !self.keys.contains(key)).expect("only finitely many keys are in use")
    }
}

/// The directories of a disk that is being mounted, by key.
#[derive(Default)]
struct Directories<'a> {
    /// The new location of each renamed directory.
    moved: BTreeMap<&'a str, &'a str>,
    /// The inode of each visited directory, or `None` if it is unreachable.
    found: BTreeMap<&'a str, Option<Ino>>,
}

/// Reading from the disk.
impl FileSystem {
    /// Loads the files that the engine recovered from the disk. Call this once, after installing the built-in entries.
    ///
    /// A crash keeps an arbitrary subset of unsynced directory changes, so two files can claim the same path. One of
    /// them wins, and the disk is repaired as `fsck` would do.
    pub fn mount(&mut self, disk: &[Call]) -> Result<()> {
        let (markers, regular): (Vec<_>, Vec<_>) =
            files(disk).into_iter().partition(|(name, _)| name.ends_with('/'));
        let moves = markers.iter().filter_map(|(name, _)| name.split_once(SEPARATOR));
        let moved = moves.map(|(place, key)| (key, place)).collect();
        let mut directories = Directories { moved, ..Directories::default() };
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
            self.quota.bytes += contents.allocated() as u64;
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
            self.quota.unsynced_names += self.emit(Call::Remove { file: file.into() })?;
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

    /// Returns the permissions for a recovered inode, since the disk does not store any.
    const fn recovered_permissions(&self, usual: u32) -> u32 {
        if self.journal.usage.is_server { usual & 0o700 } else { usual }
    }

    fn recover_directory<'a>(&mut self, key: &'a str, all: &mut Directories<'a>) -> Option<Ino> {
        if key.is_empty() {
            return Some(Ino::ROOT);
        }
        if let Some(found) = all.found.get(key) {
            return *found;
        }
        // Surviving renames can form a cycle. This placeholder breaks it.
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

/// Rebuilds the contents of each file from the recovered calls.
fn files(disk: &[Call]) -> BTreeMap<&str, Contents> {
    let mut files: BTreeMap<&str, Contents> = BTreeMap::new();
    for call in disk {
        match call {
            Call::Write { file, at, bytes } => files.entry(file).or_default().write(*at, bytes),
            Call::Truncate { file, length } => files.entry(file).or_default().set_len(*length),
            _ => unreachable!("the engine recovers files as writes and lengths"),
        }
    }
    files
}

/// Splits a stored path into its directory's key and its file name.
fn split(place: &str) -> (&str, &str) {
    place.split_at(place.rfind('/').map_or(0, |slash| slash + 1))
}
