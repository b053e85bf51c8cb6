//! Publishes a machine's changes to a shared volume, and applies those of the others.
//!
//! Their calls have succeeded there, so nothing is checked again. A change of an inode that this machine has freed is
//! skipped, because only a machine that still has that inode open can see it.

use std::collections::BTreeSet;
use std::sync::Arc;

use sim_core::internal::files::SparseFileContents;

use super::VolumeChange;
use crate::Result;
use crate::disk::{Body, PAGE, StoredInode};
use crate::fs::{FileSystem, InodeData, InodeId, Location};

/// Publishing. These methods do nothing for an inode that is not shared.
impl FileSystem {
    pub(in crate::fs) fn publish(&self, ino: InodeId, change: impl FnOnce() -> VolumeChange) {
        self.subscription(ino).inspect(|it| it.publish(ino, change()));
    }

    /// Call this before the contents of a file change, and [`publish_contents`](Self::publish_contents) afterwards.
    pub(in crate::fs) fn withdraw_contents(&self, ino: InodeId) {
        self.subscription(ino).inspect(|it| it.withdraw_contents(ino));
    }

    pub(in crate::fs) fn publish_contents(&self, ino: InodeId) {
        let Some(subscription) = self.subscription(ino) else { return };
        if let InodeData::File(contents) = &self.inodes[&ino].body {
            subscription.publish(ino, VolumeChange::Contents(contents.clone()));
        }
    }

    /// Publishes that `ino` has lost the name `from` and got the name `to`. An entry that `to` replaces must be published first.
    pub(in crate::fs) fn publish_name(
        &self,
        ino: InodeId,
        from: Option<(InodeId, &str)>,
        to: Option<(InodeId, &str)>,
    ) {
        let Some(subscription) = self.subscription(ino) else { return };
        if !subscription.is_published(ino) {
            let mut inode = self.inodes[&ino].to_stored();
            if let Body::File(contents) = &mut inode.body {
                *contents = Arc::default();
            }
            subscription.publish(ino, VolumeChange::Created(inode.into()));
            self.publish_contents(ino);
        }
        let date = self.journal.date;
        subscription.publish(ino, VolumeChange::Changed(date));
        if let Some(from) = from {
            self.publish_removal(ino, from);
        }
        if let Some((parent, name)) = to {
            subscription.publish(parent, VolumeChange::Entry(name.into(), Some(ino)));
            subscription.publish(parent, VolumeChange::Modified(date));
        }
    }

    /// Publishes that an entry no longer leads to `ino`.
    pub(in crate::fs) fn publish_removal(&self, ino: InodeId, (parent, name): (InodeId, &str)) {
        let Some(subscription) = self.subscription(ino) else { return };
        subscription.publish(parent, VolumeChange::Entry(name.into(), None));
        subscription.publish(parent, VolumeChange::Modified(self.journal.date));
        if self.inodes[&ino].links.is_empty() {
            subscription.note_orphan(ino);
        }
    }
}

/// Applying.
impl FileSystem {
    /// Applies the changes that other machines have made to shared volumes. Call this at the start of each step.
    pub fn apply_shared_changes(&mut self) -> Result<()> {
        let changes = self.volumes.subscriptions.values().flat_map(|it| it.take_changes());
        // An inode can be without a name between two changes, so none is freed before the last.
        let mut unnamed = BTreeSet::new();
        for (ino, change) in Vec::from_iter(changes) {
            unnamed.extend(self.apply(ino, change));
        }
        unnamed.into_iter().for_each(|ino| self.free_if_unused(ino));
        Ok(())
    }

    /// Returns an inode that the change may have left without a name.
    fn apply(&mut self, ino: InodeId, change: VolumeChange) -> Option<InodeId> {
        match (change, self.inodes.get_mut(&ino)) {
            (VolumeChange::Created(inode), None) => {
                let StoredInode { body, attributes } = Arc::unwrap_or_clone(inode);
                let location = Location::Shared(ino.volume().expect("the inode is shared"));
                self.insert_inode(ino, InodeData::of(body, None), attributes, location);
                return Some(ino);
            }
            (VolumeChange::Created(_), Some(_)) | (_, None) => {}
            (VolumeChange::Contents(contents), Some(_)) => self.replace_contents(ino, contents),
            (VolumeChange::Attributes(attributes), Some(inode)) => {
                inode.attributes = Arc::unwrap_or_clone(attributes);
            }
            (VolumeChange::Modified(date), Some(inode)) => inode.attributes.touch(date),
            (VolumeChange::Changed(date), Some(inode)) => inode.attributes.changed = date,
            (VolumeChange::Entry(name, target), Some(_)) => {
                let replaced = self.directory(ino).ok()?.entries.get(&name).copied();
                self.detach(ino, &name);
                target.into_iter().for_each(|target| self.attach(ino, &name, target));
                return replaced;
            }
        }
        None
    }

    fn replace_contents(&mut self, ino: InodeId, new: Arc<SparseFileContents>) {
        self.disk_usage.bytes += new.allocated() as u64;
        let old = std::mem::replace(&mut self.inode_mut(ino).body, InodeData::File(new.clone()));
        // A file that is still in the image takes no space, and is not mapped.
        let InodeData::File(old) = old else { return };
        self.disk_usage.bytes -= old.allocated() as u64;
        if let Some(pages) = self.shared.get(&ino) {
            pages.set_len(new.len() as u64);
            new.differing_pages(&old).for_each(|at| pages.write(at as u64, &new.read(at, PAGE)));
        }
    }
}
