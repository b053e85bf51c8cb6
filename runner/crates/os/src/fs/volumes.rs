//! Directory trees that several machines share, like the volumes of containers on one host.
//!
//! Each machine has a replica of the tree in memory, with the same inode numbers, and all replicas share the pages of the files.
//! A machine appends its changes to the tree's [log], and applies those of the others before each of its steps. Only one machine
//! runs at a time, so every call sees all earlier changes. The volume has one page cache, which decides their
//! [durability].
//!
//! Locks, sockets, pipes and mapped pages live in the kernel of one machine. If two machines use them at once, that is a
//! [`VolumeConflict`], and the run must not continue.

mod durability;
mod log;
mod replica;
mod subscription;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use self::durability::WritableVolume;
pub(super) use self::log::VolumeChange;
use self::subscription::{FIRST_NEW_NUMBER, Subscription};
pub use self::subscription::{SharedVolume, VolumeUse};
use super::{Directory, FileSystem, InodeData, InodeId, LayerEntry, LayerKind, Location, Owner};
use crate::disk::Attributes;
use crate::{Errno, Result};

/// The bits of an inode number below those that identify its volume.
const NUMBER_BITS: u32 = 40;

/// How one machine sees a volume.
#[non_exhaustive]
pub struct VolumeView<'a> {
    /// The volume.
    pub volume: &'a SharedVolume,
    /// Its initial entries by their paths, which are empty for the root and otherwise start with a slash. They must be the same
    /// on each machine.
    pub entries: Vec<(&'a str, &'a LayerEntry)>,
    /// What precedes those paths when a file is read from the image.
    pub image_prefix: String,
    /// Replaces the owner of the initial entries.
    pub owner: Option<Owner>,
}

impl<'a> VolumeView<'a> {
    /// Creates a view in which the entries keep their owners.
    #[must_use]
    pub const fn new(
        volume: &'a SharedVolume,
        entries: Vec<(&'a str, &'a LayerEntry)>,
        image_prefix: String,
    ) -> Self {
        Self { volume, entries, image_prefix, owner: None }
    }
}

/// A mount of a machine that has shared volumes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum VolumeMount {
    /// A part of a shared volume.
    Shared {
        /// The absolute path at which it appears. The machine's own files must have an entry there.
        target: String,
        /// The [number](SharedVolume::new) of the volume.
        volume: u16,
        /// The path of the part among the volume's initial entries.
        source: String,
        /// Whether changes through this mount are refused.
        is_read_only: bool,
    },
    /// The machine's own entry at this absolute path, which a shared volume would otherwise hide.
    Private(String),
}

/// A use of a shared file that another machine's use keeps from being simulated.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct VolumeConflict {
    /// The file's path on this machine.
    pub path: String,
    /// What cannot be shared.
    pub kind: VolumeUse,
    /// The name of the other machine.
    pub other: String,
}

/// The shared volumes of one machine.
#[derive(Default)]
pub(super) struct Volumes {
    subscriptions: BTreeMap<u16, Subscription>,
    /// The inode that is mounted on each mount point.
    mounted: BTreeMap<InodeId, InodeId>,
    /// The mount point of each of those inodes, unless another mount has it as an ordinary entry.
    mount_points: BTreeMap<InodeId, InodeId>,
    /// The shared inodes that are the root of a writable mount.
    writable: BTreeSet<InodeId>,
    conflict: Option<VolumeConflict>,
}

impl InodeId {
    const fn in_volume(volume: u16, number: u64) -> Self {
        Self((volume as u64 + 1) << NUMBER_BITS | number)
    }

    pub(crate) const fn volume(self) -> Option<u16> {
        ((self.0 >> NUMBER_BITS) as u16).checked_sub(1)
    }

    /// Whether a shared volume began with this inode. Like those of an image, it does not count towards the limit on files.
    pub(super) const fn is_initial_entry(self) -> bool {
        self.volume().is_some() && self.0 % (1 << NUMBER_BITS) < FIRST_NEW_NUMBER
    }
}

impl FileSystem {
    /// Mounts shared volumes for the machine called `name`. Call this once, after [`mount_disk`](Self::mount_disk). A mount must
    /// follow those that contain it.
    pub fn mount_volumes(
        &mut self,
        name: &str,
        views: &[VolumeView<'_>],
        mounts: &[VolumeMount],
    ) -> Result<()> {
        let mut initial = BTreeMap::new();
        for view in views {
            initial.insert(view.volume.number(), self.load_volume(view));
            self.volumes.subscriptions.insert(view.volume.number(), view.volume.subscribe(name));
        }
        // The machine's own entries can only be found before anything covers them.
        let roots = mounts.iter().map(|mount| match mount {
            VolumeMount::Shared { volume, source, .. } => {
                Ok(*initial[volume].get(source.as_str()).ok_or(Errno::NoEnt)?)
            }
            VolumeMount::Private(target) => self.resolve(InodeId::ROOT, target, false),
        });
        let roots = roots.collect::<Result<Vec<_>>>()?;
        for (mount, &root) in mounts.iter().zip(&roots) {
            let (VolumeMount::Shared { target, .. } | VolumeMount::Private(target)) = mount;
            let point = self.resolve(InodeId::ROOT, target, false)?;
            self.retain_quietly(root);
            if matches!(mount, VolumeMount::Shared { is_read_only: false, .. }) {
                self.volumes.writable.insert(root);
            }
            if point == root {
                continue;
            }
            self.retain_quietly(point);
            self.volumes.mounted.insert(point, root);
            let is_inside = |other: &InodeId| self.ancestors(root).skip(1).any(|it| it == *other);
            if root.volume().is_none() || !roots.iter().any(is_inside) {
                self.volumes.mount_points.entry(root).or_insert(point);
            }
        }
        self.connect_volumes_to_disk(name, mounts);
        self.apply_shared_changes()
    }

    /// Returns the inodes of the initial entries.
    fn load_volume<'a>(&mut self, view: &VolumeView<'a>) -> BTreeMap<&'a str, InodeId> {
        let mut inodes = BTreeMap::new();
        for (number, &(path, entry)) in (0..).zip(&view.entries) {
            let ino = InodeId::in_volume(view.volume.number(), number);
            let body = match &entry.kind {
                LayerKind::File(length) => {
                    InodeData::ImageFile { path: view.image_prefix.clone() + path, length: *length }
                }
                LayerKind::Directory => Directory::empty(true),
                LayerKind::Symlink(target) => InodeData::Symlink(target.clone()),
            };
            let mut attributes = Attributes {
                permissions: entry.permissions,
                owner: view.owner.unwrap_or(entry.owner),
                accessed: entry.modified,
                ..Attributes::default()
            };
            attributes.touch(entry.modified);
            self.insert_inode(ino, body, attributes, Location::Shared(view.volume.number()));
            match path.rsplit_once('/') {
                Some((parent, name)) => self.attach(inodes[parent], name, ino),
                // Like any other directory, the root counts as removed if it has no name.
                None => self.inode_mut(ino).links.push((ino, String::new())),
            }
            inodes.insert(path, ino);
        }
        inodes
    }

    fn retain_quietly(&mut self, ino: InodeId) {
        self.inode_mut(ino).references += 1;
    }

    /// Iterates over an inode and the directories that contain it, without crossing a mount.
    fn ancestors(&self, ino: InodeId) -> impl Iterator<Item = InodeId> {
        std::iter::successors(Some(ino), |ino| {
            self.inodes[ino].links.first().map(|(parent, _)| *parent).filter(|it| it != ino)
        })
    }

    /// Returns what a lookup of `ino` finds, which is the inode that is mounted on it, if there is one.
    pub(super) fn follow_mount(&self, ino: InodeId) -> InodeId {
        self.volumes.mounted.get(&ino).copied().unwrap_or(ino)
    }

    /// Returns the inode whose name and parent `ino` has in paths.
    pub(super) fn mount_point_of(&self, ino: InodeId) -> InodeId {
        self.volumes.mount_points.get(&ino).copied().unwrap_or(ino)
    }

    pub(super) fn is_mount_root(&self, ino: InodeId) -> bool {
        ino.volume().is_some() && self.volumes.mounted.values().any(|root| *root == ino)
    }

    /// Whether this entry of a directory is a mount point, and so cannot be removed or replaced.
    pub(super) fn is_mount_point(&self, parent: InodeId, name: &str) -> bool {
        let entry = self.directory(parent).ok().and_then(|it| it.entries.get(name));
        entry.is_some_and(|ino| self.volumes.mounted.contains_key(ino))
    }

    /// Whether a shared inode is in a writable mount. One without a name was, or it would not have been removed or be open.
    pub(super) fn is_in_writable_mount(&self, ino: InodeId) -> bool {
        self.inodes[&ino].links.is_empty()
            || self.ancestors(ino).any(|it| self.volumes.writable.contains(&it))
    }

    /// Returns the number for a new inode of a shared volume.
    pub(super) fn next_shared_ino(&self, volume: u16) -> InodeId {
        InodeId::in_volume(volume, self.volumes.subscriptions[&volume].next_number())
    }

    /// Returns the subscription to the volume of an inode, if that is shared.
    fn subscription(&self, ino: InodeId) -> Option<&Subscription> {
        ino.volume().map(|volume| &self.volumes.subscriptions[&volume])
    }

    /// Records that this machine uses a file in this way, until it has closed that file. Does nothing unless it is shared.
    pub fn note_use(&mut self, ino: InodeId, kind: VolumeUse) {
        if let Some((kind, other)) = self.subscription(ino).and_then(|it| it.begin_use(ino, kind)) {
            let path = self.path_of(ino).unwrap_or_else(|| "a removed file".into());
            self.volumes.conflict.get_or_insert(VolumeConflict { path, kind, other });
        }
    }

    pub(super) fn end_use(&self, ino: InodeId) {
        self.subscription(ino).inspect(|it| it.end_uses(ino, |_| true));
    }

    /// Records whether this machine holds any lock on a file.
    pub(crate) fn set_locked(&mut self, ino: InodeId, is_locked: bool) {
        if is_locked {
            self.note_use(ino, VolumeUse::Lock);
        } else if let Some(subscription) = self.subscription(ino) {
            subscription.end_uses(ino, |kind| kind == VolumeUse::Lock);
        }
    }

    /// Returns the first conflict with another machine since the last call.
    pub const fn take_volume_conflict(&mut self) -> Option<VolumeConflict> {
        self.volumes.conflict.take()
    }
}

#[cfg(test)]
mod power_cut_tests;
#[cfg(test)]
mod tests;
