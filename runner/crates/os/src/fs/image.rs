//! The initial contents of a machine's file system, which come from a read-only image and from built-in files such as
//! `/dev/null`.

use std::collections::BTreeMap;

use sim_core::internal::files::SparseFileContents;
use sim_core::internal::hash::content;

use super::{Directory, FileSystem, InodeData, InodeId, LAST_FIXED_INO, LayerEntry, Location};
use crate::disk::Attributes;
use crate::{Errno, Result, START_DATE};

/// A read-only directory tree that is shared by all runs. Paths have no leading slash, and the empty path refers to the
/// root. The paths passed to these methods never traverse a symbolic link.
pub trait ReadOnlyImage: Send + Sync {
    /// Returns the entry at a path, if there is one.
    fn entry(&self, path: &str) -> Option<ImageEntry>;

    /// Returns the names of the entries in a directory.
    fn list(&self, path: &str) -> Vec<String>;

    /// Reads part of a file. The range must be within the length that `entry` reported.
    fn read(&self, path: &str, offset: u64, length: usize) -> Result<Vec<u8>>;

    /// Returns an entry of a container's image. That is a second tree, whose paths have a leading slash.
    fn layer_entry(&self, _path: &str) -> Option<LayerEntry> {
        None
    }

    /// Returns the permission bits of an entry, unless it has the usual ones for its kind.
    fn permissions(&self, _path: &str) -> Option<u32> {
        None
    }

    /// Whether this entry hides that of a container's image from a [caller](super::Caller) that sees the host.
    fn is_host_mount(&self, _path: &str) -> bool {
        false
    }
}

/// An image without files.
#[derive(Clone, Copy, Debug)]
pub struct EmptyImage;

impl ReadOnlyImage for EmptyImage {
    fn entry(&self, _: &str) -> Option<ImageEntry> {
        None
    }

    fn list(&self, _: &str) -> Vec<String> {
        Vec::new()
    }

    fn read(&self, _: &str, _: u64, _: usize) -> Result<Vec<u8>> {
        Err(Errno::NoEnt.into())
    }
}

/// An entry of a [`ReadOnlyImage`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum ImageEntry {
    /// A regular file.
    File {
        /// The length in bytes.
        length: u64,
        /// The modification time, in nanoseconds since 1970.
        modified: u64,
        /// Whether the file is executable.
        is_executable: bool,
    },
    /// A directory.
    Directory {
        /// Whether programs can create files in this directory.
        is_writable: bool,
    },
    /// A symbolic link, with its target.
    Symlink(String),
}

/// A file, directory or device that the simulator provides itself, such as `/dev/null` or `/etc/hosts`.
#[derive(Clone, Debug)]
pub enum BuiltinFsEntry {
    /// A read-only file with these contents.
    File(Vec<u8>),
    /// A read-only file with these contents that can be executed.
    Program(Vec<u8>),
    /// A directory in which programs can create files.
    Directory,
    /// A symbolic link, with its target.
    Symlink(String),
    /// A character device, such as `/dev/null`.
    Device(Device),
}

/// A character device.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Device {
    /// `/dev/null`.
    Null,
    /// `/dev/zero`.
    Zero,
    /// `/dev/urandom`.
    Random,
    /// Passes each line to the simulation as an [`Effect::Channel`](crate::Effect::Channel) with this number.
    Channel(u8),
}

impl FileSystem {
    /// Installs a built-in entry at `path`, which must not have a leading slash. Missing parent directories are created
    /// as read-only. An existing entry at `path` is replaced, unless it is a directory.
    pub fn install(&mut self, path: &str, builtin: BuiltinFsEntry) -> Result<()> {
        let (parents, name) = path.rsplit_once('/').unwrap_or(("", path));
        let mut parent = InodeId::ROOT;
        for name in parents.split_terminator('/') {
            parent = match self.child(parent, name)? {
                Some(child) => child,
                None => self.add_fixed(parent, name, Directory::empty(false), 0o755),
            };
        }
        if let Some(old) = self.child(parent, name)? {
            if self.directory(old).is_ok() {
                return Ok(());
            }
            self.detach(parent, name);
            self.free_if_unused(old);
        }
        let file = |bytes: Vec<u8>| {
            let mut contents = SparseFileContents::default();
            contents.write(0, &bytes);
            InodeData::File(contents.into())
        };
        let (body, permissions) = match builtin {
            BuiltinFsEntry::File(bytes) => (file(bytes), 0o444),
            BuiltinFsEntry::Program(bytes) => (file(bytes), 0o555),
            BuiltinFsEntry::Directory => (Directory::empty(true), 0o755),
            BuiltinFsEntry::Symlink(target) => (InodeData::Symlink(target), 0o777),
            BuiltinFsEntry::Device(device) => (InodeData::Device(device), 0o666),
        };
        self.add_fixed(parent, name, body, permissions);
        Ok(())
    }

    /// Removes a built-in entry and everything under it, if it exists.
    pub fn uninstall(&mut self, path: &str) {
        if let Ok(resolved) = self.locate(InodeId::ROOT, path, false) {
            self.remove_fixed(resolved.parent, &resolved.name);
        }
    }

    fn remove_fixed(&mut self, parent: InodeId, name: &str) {
        let entry = self.directory(parent).ok().and_then(|it| it.entries.get(name).copied());
        let Some(ino) = entry.filter(|ino| !self.is_writable(*ino)) else { return };
        let children = self.directory(ino).map(|it| it.entries.clone()).unwrap_or_default();
        children.keys().for_each(|child| self.remove_fixed(ino, child));
        if self.directory(ino).ok().is_none_or(|it| it.entries.is_empty()) {
            self.detach(parent, name);
            self.free_if_unused(ino);
        }
    }

    /// Looks up a name in a directory, loading the entry from the image if necessary.
    pub(super) fn child(&mut self, parent: InodeId, name: &str) -> Result<Option<InodeId>> {
        if let Some(mounted) = self.host_mount(parent, name) {
            return Ok(Some(mounted));
        }
        let directory = self.directory(parent)?;
        let known = directory.entries.get(name).copied();
        let (None, Some(prefix)) = (known, &directory.image_prefix) else { return Ok(known) };
        let path = format!("{prefix}{name}");
        let ino = if path.starts_with('/') { self.load_lower(path) } else { self.load_fixed(path) };
        Ok(ino.inspect(|ino| self.attach(parent, name, *ino)))
    }

    /// Gives an entry of the image an inode, which has no name yet.
    pub(super) fn load_fixed(&mut self, path: String) -> Option<InodeId> {
        let entry = self.image.entry(&path).filter(|_| !self.layer.copied.contains(&path))?;
        let (ino, is_lower) = (self.image_ino(&path), self.layer.includes(&path));
        let (own_permissions, mut origin) = (self.image.permissions(&path), None);
        let (body, permissions, modified) = match entry {
            ImageEntry::File { length, modified, is_executable } => {
                let permissions = if is_executable { 0o755 } else { 0o644 };
                (InodeData::ImageFile { path, length }, permissions, modified)
            }
            ImageEntry::Directory { is_writable } => {
                let (entries, image_prefix) = (BTreeMap::new(), Some(path + "/"));
                origin = image_prefix.clone().filter(|_| is_lower);
                let is_writable = is_writable || is_lower;
                let directory = Directory { entries, image_prefix, is_writable };
                (InodeData::Directory(directory), 0o755, START_DATE)
            }
            ImageEntry::Symlink(target) => (InodeData::Symlink(target), 0o777, START_DATE),
        };
        let permissions = own_permissions.unwrap_or(permissions);
        let mut attributes =
            Attributes { permissions, origin, accessed: START_DATE, ..Attributes::default() };
        attributes.touch(modified);
        let location = if is_lower { Location::Lower } else { Location::Fixed };
        self.insert_inode(ino, body, attributes, location);
        Some(ino)
    }

    /// Makes the inode numbers of the image's files and of the standard streams independent of what was opened before.
    pub const fn use_stable_numbers(&mut self) {
        self.has_stable_numbers = true;
    }

    /// Chooses an unused inode number for an entry of the image.
    fn image_ino(&mut self, path: &str) -> InodeId {
        // Built-in entries are counted in the lower half of the fixed numbers.
        const HALF: u64 = LAST_FIXED_INO / 2;
        if !self.has_stable_numbers {
            self.last_fixed_ino += 1;
            return InodeId(self.last_fixed_ino);
        }
        let first = content(path) % HALF;
        (first..first + HALF)
            .map(|number| InodeId(HALF + number % HALF))
            .find(|ino| !self.inodes.contains_key(ino))
            .expect("memory runs out before the numbers do")
    }

    /// Loads all of a directory's entries from the image.
    pub(super) fn load_children(&mut self, parent: InodeId) -> Result<()> {
        let directory = self.directory(parent)?;
        if let Some(prefix) = &directory.image_prefix {
            let mut names =
                self.image.list(if prefix == "/" { prefix } else { prefix.trim_end_matches('/') });
            // Sort the names, so that inode numbers do not depend on the order in which the host lists the directory.
            names.sort_unstable();
            for name in names {
                self.child(parent, &name)?;
            }
        }
        Ok(())
    }

    fn add_fixed(
        &mut self,
        parent: InodeId,
        name: &str,
        body: InodeData,
        permissions: u32,
    ) -> InodeId {
        let ino = self.add_inode(body, permissions, Location::Fixed);
        self.attach(parent, name, ino);
        ino
    }
}
