//! Sends the changes and syncs of a shared volume to its page cache, and undoes those that a power cut loses.
//!
//! On a real host, all containers lose power together. A fault can name a single one, so the volume only loses its unsynced
//! changes if no other container that can write it keeps running. That one could not know that its writes were gone.

use std::sync::Arc;

use sim_core::files::FileOperation;
use sim_core::internal::files::model::{Completion, Losses};
use sim_core::internal::report::{Warning, warn};

use super::{SharedVolume, VolumeChange, VolumeMount};
use crate::disk::{
    Body, Change, Entry, Parent, Power, Request, Rollback, StoredInode, SyncRequest, VolumeCache,
    VolumeSync,
};
use crate::fs::{FileSystem, InodeId};
use crate::{ResourceLimit, Result, SyncScope};

/// A shared volume that a machine can write. Its disk keeps this until the next boot.
pub(crate) struct WritableVolume {
    volume: SharedVolume,
    machine: String,
    target: String,
    /// If a power cut has left the volume intact, the machine that kept it so, and how often it had lost power by then.
    spared: Option<(String, u64)>,
}

impl WritableVolume {
    /// Returns `None` if another writer keeps the volume intact.
    pub(crate) fn cut_power(&mut self, now: u64, losses: &mut dyn Losses) -> Option<Rollback> {
        self.spared =
            self.volume.other_writer(&self.machine).map(|it| (it, self.volume.power_cuts()));
        if self.spared.is_some() {
            return None;
        }
        let rollback = self.volume.with_cache(|cache| cache.crash(now, losses));
        let gone =
            rollback.before.inodes.keys().filter(|it| !rollback.after.inodes.contains_key(it));
        self.volume.roll_back(changes_of(&rollback), gone.copied());
        Some(rollback)
    }

    /// This waits for the next boot, because the same fault may go on to the other writers.
    fn warn_if_spared(&self) {
        if let Some((other, power_cuts)) = &self.spared
            && *power_cuts == self.volume.power_cuts()
        {
            let Self { machine, target, .. } = self;
            let text = format!(
                "a power cut of {machine} left {target} intact, because {other} can write it too and kept running; to test \
                 its durability, crash both, or mount it there with `:ro`"
            );
            warn(Warning::new(format!("{target} of {machine} intact"), text));
        }
    }
}

/// Returns the changes that lead from the files before a power cut to those after it.
fn changes_of(rollback: &Rollback) -> Vec<(InodeId, VolumeChange)> {
    let Rollback { before, after, had_new_attributes, .. } = rollback;
    let mut changes = Vec::new();
    for (&ino, inode @ StoredInode { body, attributes }) in &after.inodes {
        let old = before.inodes.get(&ino);
        if old.is_none() {
            let mut empty = inode.clone();
            if let Body::File(contents) = &mut empty.body {
                *contents = Arc::default();
            }
            changes.push((ino, VolumeChange::Created(empty.into())));
        }
        if let Body::File(contents) = body
            && !matches!(old, Some(StoredInode { body: Body::File(it), .. }) if Arc::ptr_eq(it, contents))
        {
            changes.push((ino, VolumeChange::Contents(contents.clone())));
        }
        // Until its attributes change, each machine can see another owner of a file from the host. A machine that
        // has not seen the removal of an inode ignores its creation.
        if old.is_none() || had_new_attributes.contains(&ino) {
            changes.push((ino, VolumeChange::Attributes(attributes.clone().into())));
        }
        changes.push((ino, VolumeChange::Modified(attributes.modified)));
    }
    for (one, other, is_restored) in [(before, after, false), (after, before, true)] {
        for (entry, ino) in &one.entries {
            if let (Parent::Stored(parent), name) = entry
                && other.entries.get(entry) != Some(ino)
            {
                changes.push((
                    *parent,
                    VolumeChange::Entry(name.clone(), is_restored.then_some(*ino)),
                ));
            }
        }
    }
    changes
}

impl FileSystem {
    /// Lets a power cut of this machine reach the volumes that it can write.
    pub(super) fn connect_volumes_to_disk(&mut self, machine: &str, mounts: &[VolumeMount]) {
        let mut writable = Vec::<WritableVolume>::new();
        for mount in mounts {
            let VolumeMount::Shared { target, volume, source, is_read_only } = mount else {
                continue;
            };
            let subscription = self.volumes.subscriptions.get_mut(volume).expect("it has a view");
            let root = target.strip_suffix(source).filter(|it| !it.is_empty()).unwrap_or(target);
            subscription.name.get_or_insert_with(|| root.trim_start_matches('/').into());
            if !is_read_only && !std::mem::replace(&mut subscription.can_write, true) {
                let (volume, target) = (subscription.volume.clone(), target.clone());
                writable.push(WritableVolume {
                    volume,
                    machine: machine.into(),
                    target,
                    spared: None,
                });
            }
        }
        let earlier = std::mem::replace(&mut self.disk.state().volumes, writable);
        earlier.iter().for_each(WritableVolume::warn_if_spared);
    }

    /// Records whether the machine's container is running. Only then does it keep the volumes that it can write intact.
    pub fn set_running(&self, is_running: bool) {
        self.volumes.subscriptions.values().for_each(|it| it.set_running(is_running));
    }

    /// Gives access to the cache of an inode's volume, unless the inode is not shared or no fault can reach it.
    fn with_volume_cache<R>(
        &self,
        ino: InodeId,
        access: impl FnOnce(&mut VolumeCache) -> R,
    ) -> Option<R> {
        let subscription = self.subscription(ino).filter(|_| self.disk.is_simulated())?;
        let disk = self.disk.state();
        (disk.power != Power::Off).then(|| {
            subscription.volume.with_cache(|cache| {
                cache.follow(&disk, self.model(), self.journal.now);
                access(cache)
            })
        })
    }

    /// Call this before a shared inode or one of its names changes, once its contents are loaded.
    pub(in crate::fs) fn adopt_shared(&self, ino: InodeId) {
        let inode = &self.inodes[&ino];
        if inode.links.is_empty()
            || self.with_volume_cache(ino, |it| it.has_inode(ino)) != Some(false)
        {
            return;
        }
        let parents = inode.links.iter().map(|(parent, _)| *parent).filter(|it| *it != ino);
        parents.for_each(|parent| self.adopt_shared(parent));
        let names = Vec::from_iter(inode.links.iter().map(|link| self.shared_entry(ino, link)));
        self.with_volume_cache(ino, |it| it.adopt(ino, &inode.to_stored(), &names));
    }

    /// The root of a volume is its own parent. Traces show it at the place where it is mounted.
    fn shared_entry(&self, ino: InodeId, (parent, name): &(InodeId, String)) -> Entry {
        match self.subscription(ino).filter(|_| *parent == ino) {
            Some(it) => (Parent::Fixed(String::new()), it.name.clone().unwrap_or_default()),
            None => (Parent::Stored(*parent), name.clone()),
        }
    }

    /// Passes a request about `ino` to its volume, if it is shared.
    pub(in crate::fs) fn submit_shared(&self, ino: InodeId, request: impl FnOnce() -> Request) {
        self.with_volume_cache(ino, |cache| cache.execute(request()));
    }

    /// Stores a change of a shared inode.
    pub(in crate::fs) fn store_shared(&self, change: Change) -> Result<()> {
        let unsynced = self.with_volume_cache(change.ino(), |cache| {
            cache.execute(Request::Change { change, date: self.journal.date });
            cache.unsynced_bytes()
        });
        Ok(self.journal.usage.check(ResourceLimit::UnsyncedBytes, unsynced.unwrap_or(0))?)
    }

    /// Call this when `ino` has lost a name. Without any, its later changes cannot survive.
    pub(in crate::fs) fn release_shared_if_unnamed(&self, ino: InodeId) {
        if self.inodes[&ino].links.is_empty() {
            self.submit_shared(ino, || Request::Release(ino));
        }
    }

    /// Call this when an inode is freed. No other machine can have one that never had a name.
    pub(in crate::fs) fn release_shared_if_private(&self, ino: InodeId) {
        if self.subscription(ino).is_some_and(|it| !it.is_published(ino)) {
            self.submit_shared(ino, || Request::Release(ino));
        }
    }

    pub(in crate::fs) fn sync_shared(&mut self, ino: InodeId, scope: &SyncScope) -> Result<()> {
        let is_directory = self.directory(ino).is_ok();
        if !is_directory {
            self.write_back(ino)?;
        }
        let request = self.with_volume_cache(ino, |cache| match is_directory {
            false => cache.sync_of_file(ino, scope),
            true if self.model().has_journal() => cache.sync_of_journal(),
            true => {
                let link = |it| Some(self.shared_entry(it, self.inodes[&it].links.first()?));
                SyncRequest::Directory(
                    Parent::Stored(ino),
                    self.ancestors(ino).filter_map(link).collect(),
                )
            }
        });
        if let Some((request, number)) = request.zip(ino.volume()) {
            let path = self.path_of(ino).unwrap_or_else(|| "a removed file".into());
            self.queue_sync(number, VolumeSync::Part(request), path.trim_start_matches('/').into());
        }
        Ok(())
    }

    pub(in crate::fs) fn sync_volumes(&mut self) {
        let volumes = self.volumes.subscriptions.iter();
        let dirty =
            volumes.filter(|(_, it)| it.volume.with_cache(|cache| cache.unsynced_bytes() > 0));
        let dirty = Vec::from_iter(dirty.map(|(number, it)| (*number, it.name.clone())));
        for (number, name) in dirty {
            self.queue_sync(number, VolumeSync::All, name.unwrap_or_default());
        }
    }

    fn queue_sync(&mut self, number: u16, sync: VolumeSync, file: String) {
        let volume = self.volumes.subscriptions[&number].volume.clone();
        // The engine no longer reaches the queue of a disk that it has wiped.
        if self.disk.is_wiped() {
            return volume.with_cache(|cache| cache.sync(&sync, Completion::Succeeds));
        }
        self.submit(Request::SyncVolume(volume, sync), Some(FileOperation::Sync { file }));
    }
}
