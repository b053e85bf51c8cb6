//! The file system: inodes, their contents and their metadata.
//!
//! There are three kinds of entries. Files that the program writes are stored on the node's simulated disk (see
//! `store`). Files in a [`ReadOnlyImage`] get an inode when they are first looked up. [`BuiltinFsEntry`] entries, such
//! as devices, are installed by the front end.

mod image;
mod names;
mod paths;
mod shared;
mod store;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use sim_core::files::{FileOperation, SparseFileContents};

pub use self::image::{BuiltinFsEntry, Device, EmptyImage, ImageEntry, ReadOnlyImage};
pub use self::shared::SharedPages;
use self::store::DiskUsage;
use crate::journal::EffectLog;
use crate::{Errno, OpenFlags, ResourceLimit, Result, START_DATE};

/// An inode number. Numbers are never reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct InodeId(u64);

impl InodeId {
    /// The root directory.
    pub const ROOT: Self = Self(1);
}

/// The type of a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FileKind {
    /// A regular file.
    File,
    /// A directory.
    Directory,
    /// A symbolic link.
    Symlink,
    /// A character device.
    Device,
    /// A pipe, which includes the standard streams.
    Pipe,
    /// A socket.
    Socket,
    /// An `eventfd`, an `epoll` instance, or a similar object without a name.
    Anonymous,
}

/// File metadata, as reported by `stat`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Metadata {
    /// The type of the file.
    pub kind: FileKind,
    /// The inode number.
    pub number: u64,
    /// The permission bits, which are not enforced.
    pub permissions: u32,
    /// The number of hard links.
    pub links: u64,
    /// The length in bytes.
    pub length: u64,
    /// The time of the last change, in nanoseconds since 1970.
    pub modified: u64,
}

/// An entry of a directory.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DirEntry {
    /// The file name.
    pub name: String,
    /// The type of the file.
    pub kind: FileKind,
    /// The inode number.
    pub number: u64,
}

/// How to open a file.
#[derive(Clone, Copy, Default, Debug)]
pub struct OpenOptions {
    /// The flags of the open file.
    pub flags: OpenFlags,
    /// Create the file with these permissions if it does not exist.
    pub create: Option<u32>,
    /// If `create` is also set, fail if the file already exists, like `O_EXCL`.
    pub exclusive: bool,
    /// Truncate the file to zero length.
    pub truncate: bool,
    /// Fail unless the path is a directory.
    pub directory: bool,
    /// Fail if the path is a symbolic link.
    pub no_follow: bool,
}

/// Durability and resource settings for a file system.
#[derive(Clone, Copy, Debug)]
pub struct FileSystemSettings {
    /// Whether syncing a file also makes its directory entry durable. Common Linux file systems do this (Pillai et al.
    /// 2014, table 1), but POSIX requires a sync of the directory.
    pub sync_covers_names: bool,
    /// Whether directories are stored on the disk. If not, empty directories do not survive a crash.
    pub stores_directories: bool,
    /// Whether to enforce the [`ResourceLimit`]s that stop external programs from exhausting `sim`'s resources. There
    /// is no point in enforcing them on code that runs inside the `sim` process, which could bypass them anyway.
    pub is_limited: bool,
}

/// The files of a machine.
pub struct FileSystem {
    inodes: BTreeMap<InodeId, Inode>,
    last_ino: u64,
    /// The name prefixes that are in use on the simulated disk. Each directory stores its entries under its own prefix,
    /// as described in the `store` module.
    keys: BTreeSet<String>,
    image: Arc<dyn ReadOnlyImage>,
    settings: FileSystemSettings,
    disk_usage: DiskUsage,
    /// The shared pages of each memory-mapped file. They may hold more recent data than the inode does.
    shared: BTreeMap<InodeId, Arc<dyn SharedPages>>,
    pub(crate) journal: EffectLog,
}

struct Inode {
    body: InodeData,
    permissions: u32,
    modified: u64,
    /// The inode's hard links, as `(directory, name)` pairs.
    links: Vec<(InodeId, String)>,
    /// The number of open files and processes that refer to the inode.
    references: u32,
    /// Whether the inode is built in or comes from the read-only image. Such an inode cannot be renamed, unlinked or
    /// modified.
    is_fixed: bool,
    /// The inode's name on the simulated disk.
    stored_as: Option<String>,
    /// The number of bytes in [`DiskUsage`] that are due to unsynced changes to this inode.
    unsynced: u64,
}

enum InodeData {
    File(SparseFileContents),
    ImageFile {
        path: String,
        length: u64,
    },
    Directory(Directory),
    Symlink(String),
    Device(Device),
    /// A Unix socket file. After a crash, it becomes an empty regular file.
    Socket,
}

struct Directory {
    entries: BTreeMap<String, InodeId>,
    /// The prefix of the on-disk names of this directory's entries. The `store` module describes the encoding.
    key: String,
    /// Whether the read-only image may contain entries of this directory that are not yet in `entries`. If so, `key` is
    /// the directory's path in the image.
    is_in_image: bool,
    is_writable: bool,
}

impl FileSystem {
    /// Creates a file system that contains only the files of the read-only image.
    #[must_use]
    pub fn new(image: Arc<dyn ReadOnlyImage>, settings: FileSystemSettings) -> Self {
        let mut fs = Self {
            inodes: BTreeMap::new(),
            last_ino: 0,
            keys: BTreeSet::new(),
            image,
            settings,
            disk_usage: DiskUsage::default(),
            shared: BTreeMap::new(),
            journal: EffectLog::new(settings.is_limited),
        };
        let root = Directory {
            entries: BTreeMap::new(),
            key: String::new(),
            is_in_image: true,
            is_writable: true,
        };
        fs.add_inode(InodeData::Directory(root), 0o755, true);
        fs.retain(InodeId::ROOT);
        fs
    }

    /// Changes [`FileSystemSettings::sync_covers_names`].
    pub const fn set_sync_covers_names(&mut self, covers: bool) {
        self.settings.sync_covers_names = covers;
    }

    /// Configures the file system for a real server, such as a database. Call this before mounting.
    ///
    /// This increases the disk's capacity. It also makes files that are recovered after a crash accessible only to
    /// their owner, because databases refuse to use data that other users can read.
    pub const fn equip_for_server(&mut self) {
        self.journal.usage.is_server = true;
    }

    /// The size of the disk in bytes.
    #[must_use]
    pub const fn capacity(&self) -> u64 {
        self.journal.usage.applicable(ResourceLimit::DiskBytes).maximum()
    }

    /// Sets the time used for modification timestamps, in nanoseconds since 1970.
    pub const fn set_date(&mut self, date: u64) {
        self.journal.date = date;
    }

    /// Returns the metadata of a file or directory.
    #[must_use]
    pub fn metadata(&self, ino: InodeId) -> Metadata {
        let inode = &self.inodes[&ino];
        let names = inode.links.len() as u64;
        let (kind, length, links) = match &inode.body {
            InodeData::File(contents) => (FileKind::File, contents.len() as u64, names),
            InodeData::ImageFile { length, .. } => (FileKind::File, *length, names),
            // Directories report a link count of 1, which tells programs such as `find` not to infer the number of
            // subdirectories from it.
            InodeData::Directory(_) => {
                (FileKind::Directory, 4_096, names.max((ino == InodeId::ROOT).into()))
            }
            InodeData::Symlink(target) => (FileKind::Symlink, target.len() as u64, names),
            InodeData::Device(_) => (FileKind::Device, 0, names),
            InodeData::Socket => (FileKind::Socket, 0, names),
        };
        let Inode { permissions, modified, .. } = *inode;
        Metadata { kind, number: ino.0, permissions, links, length, modified }
    }

    /// Whether a file can be written, or entries can be added to a directory.
    #[must_use]
    pub fn is_writable(&self, ino: InodeId) -> bool {
        let inode = &self.inodes[&ino];
        match &inode.body {
            InodeData::Directory(directory) => directory.is_writable,
            InodeData::Device(_) => true,
            _ => !inode.is_fixed,
        }
    }

    /// Returns a file's path in the read-only image, or `None` if it is not from the image.
    #[must_use]
    pub fn image_path(&self, ino: InodeId) -> Option<&str> {
        match &self.inodes[&ino].body {
            InodeData::ImageFile { path, .. } => Some(path),
            _ => None,
        }
    }

    /// Returns the target of a symbolic link.
    pub fn link_target(&self, ino: InodeId) -> Result<&str> {
        match &self.inodes[&ino].body {
            InodeData::Symlink(target) => Ok(target),
            _ => Err(Errno::Inval.into()),
        }
    }

    /// Changes the permission bits of a file. The change is lost in a crash.
    pub fn set_permissions(&mut self, ino: InodeId, permissions: u32) -> Result<()> {
        self.writable(ino)?.permissions = permissions;
        Ok(())
    }

    /// Sets the modification time to `date`, or to the current time if `date` is `None`. The change is lost in a crash.
    pub fn set_modified(&mut self, ino: InodeId, date: Option<u64>) -> Result<()> {
        self.writable(ino)?.modified = date.unwrap_or(self.journal.date);
        Ok(())
    }

    /// Reads up to `max_len` bytes from a file, starting at `offset`.
    pub fn read(&mut self, ino: InodeId, offset: u64, max_len: usize) -> Result<Vec<u8>> {
        let length = self.metadata(ino).length.saturating_sub(offset).min(max_len as u64);
        if self.directory(ino).is_ok() {
            return Err(Errno::IsDir.into());
        }
        // Check the limit before allocating, because a sparse file can be larger than the host's memory.
        self.journal.usage.add(ResourceLimit::ReadBytes, length)?;
        match &self.inodes[&ino].body {
            _ if length == 0 => Ok(Vec::new()),
            InodeData::File(contents) => Ok(match self.shared.get(&ino) {
                Some(pages) => pages.read(offset, index(length)),
                None => contents.read(index(offset), index(length)),
            }),
            InodeData::ImageFile { path, .. } => self.image.read(path, offset, index(length)),
            _ => Err(Errno::Inval.into()),
        }
    }

    pub(crate) fn write(&mut self, ino: InodeId, offset: u64, bytes: &[u8]) -> Result<()> {
        self.contents(ino)?;
        if bytes.is_empty() {
            return Ok(());
        }
        let at = checked_length(offset.saturating_add(bytes.len() as u64))? - bytes.len();
        self.change(ino, |contents| contents.write(at, bytes))?;
        if let Some(pages) = self.shared.get(&ino) {
            pages.write(offset, bytes);
        }
        self.store_change(ino, |file| FileOperation::Write { file, at, bytes: bytes.to_vec() })
    }

    /// Changes the length of a file. Extending a file adds a sparse hole, which takes no disk space.
    pub fn truncate(&mut self, ino: InodeId, length: u64) -> Result<()> {
        let length = checked_length(length)?;
        self.change(ino, |contents| contents.set_len(length))?;
        if let Some(pages) = self.shared.get(&ino) {
            pages.set_len(length as u64);
        }
        self.store_change(ino, |file| FileOperation::Truncate { file, length })
    }

    fn change(&mut self, ino: InodeId, change: impl FnOnce(&mut SparseFileContents)) -> Result<()> {
        let contents = self.contents(ino)?;
        let old = contents.allocated() as u64;
        change(contents);
        let new = contents.allocated() as u64;
        self.disk_usage.bytes = self.disk_usage.bytes - old + new;
        self.journal.usage.check(ResourceLimit::DiskBytes, self.disk_usage.bytes)?;
        self.set_modified(ino, None)
    }

    /// Increments an inode's reference count, so that it stays alive even after its last hard link is removed.
    pub fn retain(&mut self, ino: InodeId) {
        self.inode_mut(ino).references += 1;
    }

    /// Drops a reference taken by [`retain`](Self::retain), and frees the inode if it has no references or links left.
    pub fn release(&mut self, ino: InodeId) {
        self.inode_mut(ino).references -= 1;
        self.free_if_unused(ino);
    }

    pub(crate) fn device(&self, ino: InodeId) -> Option<Device> {
        match self.inodes[&ino].body {
            InodeData::Device(device) => Some(device),
            _ => None,
        }
    }

    fn add_inode(&mut self, body: InodeData, permissions: u32, is_fixed: bool) -> InodeId {
        if let InodeData::Directory(directory) = &body {
            self.keys.insert(directory.key.clone());
        }
        self.last_ino += 1;
        let inode = Inode {
            body,
            permissions,
            modified: if is_fixed { START_DATE } else { self.journal.date },
            links: Vec::new(),
            references: 0,
            is_fixed,
            stored_as: None,
            unsynced: 0,
        };
        self.disk_usage.entries += u64::from(!is_fixed);
        self.inodes.insert(InodeId(self.last_ino), inode);
        InodeId(self.last_ino)
    }

    fn free_if_unused(&mut self, ino: InodeId) {
        let inode = &self.inodes[&ino];
        if inode.references > 0 || !inode.links.is_empty() {
            return;
        }
        if !inode.is_fixed {
            self.disk_usage.entries -= 1;
            if let InodeData::File(contents) = &inode.body {
                self.disk_usage.bytes -= contents.allocated() as u64;
            }
        }
        self.inodes.remove(&ino);
    }

    fn inode_mut(&mut self, ino: InodeId) -> &mut Inode {
        self.inodes.get_mut(&ino).expect("an inode exists while anything refers to it")
    }

    fn writable(&mut self, ino: InodeId) -> Result<&mut Inode> {
        if self.is_writable(ino) { Ok(self.inode_mut(ino)) } else { Err(Errno::RoFs.into()) }
    }

    fn contents(&mut self, ino: InodeId) -> Result<&mut SparseFileContents> {
        match &mut self.writable(ino)?.body {
            InodeData::File(contents) => Ok(contents),
            InodeData::Directory(_) => Err(Errno::IsDir.into()),
            _ => Err(Errno::Inval.into()),
        }
    }

    fn directory(&self, ino: InodeId) -> Result<&Directory> {
        match &self.inodes[&ino].body {
            InodeData::Directory(directory) => Ok(directory),
            _ => Err(Errno::NotDir.into()),
        }
    }
}

/// Checks a file length against ext4's maximum of 2³² - 1 blocks.
fn checked_length(length: u64) -> Result<usize> {
    let fits = usize::try_from(length).ok().filter(|_| length <= 4_096 * u64::from(u32::MAX));
    Ok(fits.ok_or(Errno::FBig)?)
}

/// Converts a file offset to `usize`.
fn index(offset: u64) -> usize {
    usize::try_from(offset).expect("the offset is within the contents")
}

#[cfg(test)]
mod tests;
