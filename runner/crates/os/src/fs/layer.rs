//! The writable layer of a container, or of a test's own files.
//!
//! Before an entry of the image is changed, renamed or removed, it is *copied up*: it moves to the disk together with its
//! parents, and is never looked up in the image again. A copy changes nothing that a program can see, so it can be durable
//! at once. The change itself is then an ordinary one, which obeys the disk's rules for crashes and needs no whiteout.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::files::SparseFileContents;

use super::{
    BuiltinFsEntry, Directory, FileSystem, InodeData, InodeId, LAST_FIXED_INO, Location, Owner,
    index,
};
use crate::disk::{Attributes, Request};
use crate::{Errno, ResourceLimit, Result};

/// The inode numbers of a container's image lie between those of built-in entries and those of the host's files.
const FIRST_INO: u64 = LAST_FIXED_INO / 4;

/// An entry of a container's image.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LayerEntry {
    /// A small number that no other entry has.
    pub number: u32,
    /// What the entry is.
    pub kind: LayerKind,
    /// The permission bits.
    pub permissions: u32,
    /// The user and the group.
    pub owner: Owner,
    /// The modification time, in nanoseconds since 1970.
    pub modified: u64,
    /// What happens to changes.
    pub mode: MountMode,
}

/// The type of a [`LayerEntry`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LayerKind {
    /// A regular file, with its length.
    File(u64),
    /// A directory.
    Directory,
    /// A symbolic link, with its target.
    Symlink(String),
}

/// What happens to changes in a part of a container's files.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MountMode {
    /// They are written to the disk.
    Writable,
    /// They are refused.
    ReadOnly,
    /// They are kept in memory, as in a `tmpfs`. Only directories can have this mode.
    Memory,
}

#[derive(Default)]
pub(super) struct Layer {
    /// The paths in the image whose entries have been copied up.
    pub(super) copied: BTreeSet<String>,
    /// The mounts of the host that have been looked up, by path.
    host_mounts: BTreeMap<String, InodeId>,
    /// Outside a container, the directory of the image that is copied on write.
    folder: Option<String>,
}

impl Layer {
    pub(super) fn includes(&self, path: &str) -> bool {
        self.folder.as_deref().is_some_and(|folder| path.split('/').next() == Some(folder))
    }
}

impl FileSystem {
    /// Makes the root that of the image's [second tree](super::ReadOnlyImage::layer_entry). Call this before any lookup.
    pub fn use_container_root(&mut self, is_writable: bool) {
        let root =
            Directory { entries: BTreeMap::new(), image_prefix: Some("/".into()), is_writable };
        self.inode_mut(InodeId::ROOT).body = InodeData::Directory(root);
    }

    /// Lets programs change `folder`, which is a top-level directory of the read-only image. Call this after each mount.
    ///
    /// The entries appear in the built-in directory `target`, unless that has others with the same names. `folder` becomes a link
    /// to it, so both paths lead to the same files.
    pub fn merge_folder(&mut self, folder: &str, target: &str) -> Result<()> {
        // What has been looked up so far is read-only, so it must be looked up again.
        self.uninstall(folder);
        self.layer.folder = Some(folder.into());
        let ino = self.resolve(InodeId::ROOT, target, false)?;
        let InodeData::Directory(directory) = &mut self.inode_mut(ino).body else {
            return Err(Errno::NotDir.into());
        };
        directory.image_prefix = Some(format!("{folder}/"));
        let hidden = Vec::from_iter(directory.entries.keys().map(|it| format!("{folder}/{it}")));
        self.layer.copied.extend(hidden.into_iter().chain([folder.into()]));
        self.install(folder, BuiltinFsEntry::Symlink(format!("/{target}")))
    }

    /// Whether a file is writable, or would become so by being copied up.
    #[must_use]
    pub fn is_changeable(&self, ino: InodeId) -> bool {
        self.is_writable(ino)
            || self.inodes[&ino].location == Location::Lower
            || ino.volume().is_some() && self.is_in_writable_mount(ino)
    }

    /// Removes all files that are kept in memory, as the restart of a container does.
    pub fn clear_memory(&mut self) {
        let files = self.inodes.iter().filter(|(_, inode)| inode.location == Location::Memory);
        let files: Vec<_> = files.map(|(ino, inode)| (*ino, inode.links.clone())).collect();
        for (parent, name) in files.iter().flat_map(|(_, links)| links) {
            self.detach(*parent, name);
        }
        files.into_iter().for_each(|(ino, _)| self.free_if_unused(ino));
    }

    /// Gives an entry of the image an inode, which has no name yet.
    pub(super) fn load_lower(&mut self, path: String) -> Option<InodeId> {
        let LayerEntry { number, kind, permissions, owner, modified, mode } =
            self.image.layer_entry(&path).filter(|_| !self.layer.copied.contains(&path))?;
        let ino = InodeId(FIRST_INO + u64::from(number));
        let mut attributes =
            Attributes { permissions, owner, accessed: modified, ..Attributes::default() };
        attributes.touch(modified);
        let body = match kind {
            LayerKind::File(length) => InodeData::ImageFile { path, length },
            LayerKind::Symlink(target) => InodeData::Symlink(target),
            LayerKind::Directory => {
                attributes.origin = Some(path + "/");
                InodeData::Directory(Directory {
                    entries: BTreeMap::new(),
                    image_prefix: attributes.origin.clone(),
                    is_writable: mode != MountMode::ReadOnly,
                })
            }
        };
        if mode == MountMode::Memory {
            self.memory_mounts.insert(ino);
        }
        let location = if mode == MountMode::Writable { Location::Lower } else { Location::Fixed };
        self.insert_inode(ino, body, attributes, location);
        Some(ino)
    }

    /// If `ino` is a directory of a container's image, loads its entries, so that it does not appear to be empty.
    pub(super) fn load_lower_children(&mut self, ino: InodeId) -> Result<()> {
        if self.inodes[&ino].attributes.origin.is_some() { self.load_children(ino) } else { Ok(()) }
    }

    /// Moves an inode to the disk, if it is still in a container's image.
    pub(super) fn copy_up(&mut self, ino: InodeId) -> Result<()> {
        if ino.volume().is_some() && self.is_in_writable_mount(ino) {
            return self.load_contents(ino).map(|()| self.adopt_shared(ino));
        }
        let inode = &self.inodes[&ino];
        let link = inode.links.first().filter(|_| inode.location == Location::Lower);
        let Some((parent, name)) = link.cloned() else { return Ok(()) };
        self.copy_up(parent)?;
        let prefix = self.directory(parent)?.image_prefix.as_ref();
        let path = format!("{}{name}", prefix.expect("an entry only moves after it was copied"));
        self.load_contents(ino)?;
        self.disk_usage.entries += 1;
        self.inode_mut(ino).location = Location::Disk;
        self.layer.copied.insert(path.clone());
        let copy = (self.inodes[&ino].to_stored(), self.entry(parent, &name), path);
        self.submit(Request::Copy(ino, copy.into()), None);
        Ok(())
    }

    /// If the contents of a file are still in the image, copies them into its inode.
    pub(super) fn load_contents(&mut self, ino: InodeId) -> Result<()> {
        let InodeData::ImageFile { path, length } = &self.inodes[&ino].body else { return Ok(()) };
        let needed = self.disk_usage.bytes + length;
        self.journal.usage.check(ResourceLimit::DiskBytes, needed)?;
        let mut contents = SparseFileContents::default();
        contents.write(0, &self.image.read(path, 0, index(*length))?);
        self.disk_usage.bytes += contents.allocated() as u64;
        self.inode_mut(ino).body = InodeData::File(contents.into());
        Ok(())
    }

    /// Returns the entry of the host that the caller sees under this name, if any. It is not among the directory's
    /// entries, so the container's own processes never find it.
    pub(super) fn host_mount(&mut self, parent: InodeId, name: &str) -> Option<InodeId> {
        self.caller.as_ref().filter(|caller| caller.sees_host)?;
        let prefix = self.directory(parent).ok()?.image_prefix.as_ref()?.strip_prefix('/')?;
        let path = Some(format!("{prefix}{name}")).filter(|path| self.image.is_host_mount(path))?;
        if let Some(ino) = self.layer.host_mounts.get(&path) {
            return Some(*ino);
        }
        let ino = self.load_fixed(path.clone())?;
        self.retain(parent);
        self.inode_mut(ino).links.push((parent, name.into()));
        self.layer.host_mounts.insert(path, ino);
        Some(ino)
    }
}
