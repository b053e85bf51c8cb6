//! Applies the changes that other machines have made to a shared volume.
//!
//! Their calls have succeeded there, so nothing is checked again. A change of an inode that this machine has freed is
//! skipped, because only a machine that still has that inode open can see it.

use std::sync::Arc;

use sim_core::files::SparseFileContents;

use super::log::LogEntry;
use super::{VolumeChange, VolumeName};
use crate::Result;
use crate::disk::StoredInode;
use crate::fs::{FileSystem, InodeData, InodeId, Location};

impl FileSystem {
    /// Applies the changes that other machines have made to shared volumes. Call this at the start of each step.
    pub fn apply_shared_changes(&mut self) -> Result<()> {
        let subscriptions = self.volumes.subscriptions.values_mut();
        let changes = Vec::from_iter(subscriptions.flat_map(|it| it.take_changes()));
        changes.iter().try_for_each(|entry| self.apply(entry))
    }

    fn apply(&mut self, &LogEntry { ino, date, ref change, .. }: &LogEntry) -> Result<()> {
        if let (VolumeChange::Link(_, inode), Some(volume)) = (change, ino.volume())
            && !self.inodes.contains_key(&ino)
        {
            let StoredInode { body, attributes } = (**inode).clone();
            self.insert_inode(ino, InodeData::of(body, None), attributes, Location::Shared(volume));
        }
        if !self.inodes.contains_key(&ino) {
            return Ok(());
        }
        match change {
            VolumeChange::Write { at, bytes } => {
                self.edit_replica(ino, date, |contents| contents.write(*at, bytes))?;
                self.shared.get(&ino).inspect(|pages| pages.write(*at as u64, bytes));
            }
            VolumeChange::Length(length) => {
                self.edit_replica(ino, date, |contents| contents.set_len(*length))?;
                self.shared.get(&ino).inspect(|pages| pages.set_len(*length as u64));
            }
            VolumeChange::Attributes(attributes) => {
                self.inode_mut(ino).attributes.clone_from(attributes);
            }
            VolumeChange::Link(to, _) => self.rename_replica(ino, date, None, Some(to)),
            VolumeChange::Unlink(from, to) => {
                self.rename_replica(ino, date, Some(from), to.as_ref());
            }
        }
        Ok(())
    }

    fn edit_replica(
        &mut self,
        ino: InodeId,
        date: u64,
        edit: impl FnOnce(&mut SparseFileContents),
    ) -> Result<()> {
        self.load_contents(ino)?;
        let inode = self.inodes.get_mut(&ino).expect("the caller has found the inode");
        let InodeData::File(contents) = &mut inode.body else {
            unreachable!("only regular files are written");
        };
        self.disk_usage.bytes -= contents.allocated() as u64;
        edit(Arc::make_mut(contents));
        self.disk_usage.bytes += contents.allocated() as u64;
        inode.attributes.touch(date);
        Ok(())
    }

    fn rename_replica(
        &mut self,
        ino: InodeId,
        date: u64,
        from: Option<&VolumeName>,
        to: Option<&VolumeName>,
    ) {
        let entry = |(parent, name): &VolumeName| self.directory(*parent).ok()?.entries.get(name);
        let replaced = to.and_then(entry).copied();
        for (parent, name) in from.into_iter().chain(to) {
            self.detach(*parent, name);
            self.inode_mut(*parent).attributes.touch(date);
        }
        to.into_iter().for_each(|(parent, name)| self.attach(*parent, name, ino));
        self.inode_mut(ino).attributes.changed = date;
        replaced.into_iter().chain([ino]).for_each(|ino| self.free_if_unused(ino));
    }
}
