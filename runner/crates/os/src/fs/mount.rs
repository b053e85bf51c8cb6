//! Loads a file system from its disk, and takes snapshots of it.

use std::sync::Arc;

use sim_core::files::FileOperation;
use sim_core::internal::files::SparseFileContents;

use super::shared::extents;
use super::{Directory, FileSystem, Inode, InodeData, InodeId, Location};
use crate::disk::{Body, Change, PAGE, Parent, Power, Sequence, StoredInode};
use crate::{CrashModel, Disk, Result, Snapshot};

impl FileSystem {
    /// Like [`mount_disk`](Self::mount_disk), for a disk outside a simulation that holds the files that `disk` creates.
    pub fn mount(&mut self, disk: &[FileOperation]) -> Result<()> {
        self.mount_disk(&Disk::with_files(None, disk.into()))
    }

    /// Loads the files on a disk, and sends later changes to it. Call this once, after installing the built-in entries.
    /// In a container, call it before, because the disk decides which directories of the image still exist.
    pub fn mount_disk(&mut self, disk: &Disk) -> Result<()> {
        let shared_memory = self.resolve(InodeId::ROOT, "dev/shm", false).ok();
        let shared_memory = shared_memory.filter(|ino| self.is_writable(*ino));
        self.memory_mounts.extend(shared_memory);
        let mut state = disk.state();
        self.layer.copied.clone_from(&state.cache.visible.copied);
        self.last_ino = self.last_ino.max(state.cache.last_ino.map_or(0, |ino| ino.0));
        self.load(&state.cache.visible, Location::Disk)?;
        self.load(&std::mem::take(&mut state.shared_memory), Location::Memory)?;
        state.cache.pending().for_each(|(sequence, change)| self.inherit(sequence, change));
        if !state.imports.is_empty() {
            std::mem::take(&mut state.imports).iter().for_each(|call| self.import(call));
            state.format(self.capture(Location::Disk));
        }
        state.power = Power::Running;
        self.disk = disk.clone();
        Ok(())
    }

    /// Returns the disk that is mounted.
    #[must_use]
    pub const fn disk(&self) -> &Disk {
        &self.disk
    }

    /// Returns the calls that would recreate the regular files on an empty disk.
    #[must_use]
    pub fn snapshot(&self) -> Vec<FileOperation> {
        self.to_snapshot().files()
    }

    /// Returns the contents of the disk, as if everything had been synced. Pages of zeros become holes, because servers
    /// preallocate large logs with zeros.
    #[must_use]
    pub fn to_snapshot(&self) -> Snapshot {
        let mut snapshot = self.capture(Location::Disk);
        for StoredInode { body, attributes } in snapshot.inodes.values_mut() {
            let Body::File(contents) = body else { continue };
            if contents.allocated() == contents.len() {
                attributes.reserved = attributes.reserved.max(contents.len());
            }
            let mut sparse = SparseFileContents::default();
            sparse.set_len(contents.len());
            for (at, bytes) in extents(contents) {
                for (at, page) in (at..).step_by(PAGE).zip(bytes.chunks(PAGE)) {
                    if *page != [0; PAGE][..page.len()] {
                        sparse.write(at, page);
                    } else if self.model() == CrashModel::Ext4 {
                        attributes.add_zeroed(at);
                    }
                }
            }
            *contents = Arc::new(sparse);
        }
        snapshot
    }

    /// Leaves the files in `/dev/shm` to the next process, if this one was killed.
    pub fn keep_shared_memory(&mut self) {
        if self.disk.state().power != Power::Idle {
            return;
        }
        let mut snapshot = self.capture(Location::Memory);
        for (ino, inode) in &mut snapshot.inodes {
            if let (Some(pages), Body::File(contents)) = (self.shared.get(ino), &mut inode.body) {
                let contents = Arc::make_mut(contents);
                for range in pages.changeable() {
                    let [start, end] = [range.start, range.end].map(super::index);
                    contents.write(start, &pages.read(range.start, end - start));
                }
            }
        }
        self.disk.state().shared_memory = snapshot;
    }

    fn capture(&self, location: Location) -> Snapshot {
        let mut snapshot = Snapshot { copied: self.layer.copied.clone(), ..Snapshot::default() };
        for (ino, inode) in self.inodes.iter().filter(|(_, it)| it.location == location) {
            for (parent, name) in &inode.links {
                snapshot.entries.insert(self.entry(*parent, name), *ino);
                snapshot.inodes.insert(*ino, inode.to_stored());
            }
        }
        snapshot
    }

    fn load(&mut self, snapshot: &Snapshot, location: Location) -> Result<()> {
        let mut entries = snapshot.walk();
        if !snapshot.copied.is_empty() {
            // The path to a read-only directory can lead through copied ones.
            entries.sort_by_cached_key(|(_, _, path)| path.matches('/').count());
        }
        for ((parent, name), ino, _) in entries {
            self.last_ino = self.last_ino.max(ino.0);
            // After an upgrade, the read-only image can hide an entry, or lack its directory.
            let Some(parent) = self.find_parent(parent) else { continue };
            if self.child(parent, name)?.is_some() {
                continue;
            }
            if !self.inodes.contains_key(&ino) {
                let StoredInode { body, attributes } = snapshot.inodes[&ino].clone();
                let body = InodeData::of(body, attributes.origin.clone());
                self.insert_inode(ino, body, attributes, location);
            }
            self.attach(parent, name, ino);
        }
        Ok(())
    }

    fn find_parent(&mut self, parent: &Parent) -> Option<InodeId> {
        match parent {
            Parent::Fixed(path) => self.resolve(InodeId::ROOT, &format!("/{path}"), true).ok(),
            Parent::Stored(ino) => self.inodes.contains_key(ino).then_some(*ino),
        }
    }

    /// Makes later syncs wait for a change that a killed process left in the cache.
    fn inherit(&mut self, sequence: Sequence, change: &Change) {
        let parents: Vec<_> = change.entries().filter_map(|it| self.find_parent(&it.0)).collect();
        self.last_change = self.last_change.max(sequence);
        if !parents.is_empty() {
            self.last_name = self.last_name.max(sequence);
        }
        let changes_layout =
            !matches!(change, Change::Attributes { .. } | Change::Name { from: Some(_), .. });
        for ino in parents.into_iter().chain([change.ino()]) {
            let Some(Inode { unsynced, .. }) = self.inodes.get_mut(&ino) else { continue };
            unsynced.metadata = unsynced.metadata.max(sequence);
            if changes_layout {
                unsynced.layout = unsynced.layout.max(sequence);
            }
        }
    }

    /// Adds to a file that is given by its path, unless something else is in its place.
    fn import(&mut self, call: &FileOperation) {
        let (FileOperation::Write { file, .. } | FileOperation::Truncate { file, .. }) = call
        else {
            return;
        };
        let mask = if self.journal.usage.is_server { 0o700 } else { 0o777 };
        let mut ino = InodeId::ROOT;
        for component in file.split_inclusive('/').filter(|it| *it != "/") {
            let (name, body, permissions) = match component.strip_suffix('/') {
                Some(name) => (name, Directory::empty(true), 0o755),
                None => (component, InodeData::File(Arc::default()), 0o644),
            };
            let Ok(existing) = self.child(ino, name) else { return };
            ino = existing.unwrap_or_else(|| {
                let child = self.add_inode(body, permissions & mask, Location::Disk);
                self.attach(ino, name, child);
                child
            });
        }
        let Ok(contents) = self.contents(ino).map(Arc::make_mut) else { return };
        let before = contents.allocated() as u64;
        match call {
            FileOperation::Write { at, bytes, .. } => contents.write(*at, bytes),
            FileOperation::Truncate { length, .. } => contents.set_len(*length),
            _ => {}
        }
        self.disk_usage.bytes = contents.allocated() as u64 + self.disk_usage.bytes - before;
    }
}

impl Inode {
    pub(super) fn to_stored(&self) -> StoredInode {
        let body = match &self.body {
            InodeData::File(contents) => Body::File(contents.clone()),
            InodeData::Directory(_) => Body::Directory,
            InodeData::Symlink(target) => Body::Symlink(target.clone()),
            InodeData::Socket => Body::Socket,
            InodeData::Fifo => Body::Fifo,
            InodeData::ImageFile { .. } | InodeData::Device(_) => {
                unreachable!("fixed inodes are not stored")
            }
        };
        StoredInode { body, attributes: self.attributes.clone() }
    }
}
