//! The file system: inodes, their contents and their metadata.
//!
//! There are three kinds of entries. Files that the program writes are stored on the node's simulated disk (see
//! `store`). Files in a [`ReadOnlyImage`] get an inode when they are first looked up. [`BuiltinFsEntry`] entries, such
//! as devices, are installed by the front end. In a container, the files of the image can be changed too (see `layer`),
//! and some directories can be shared with other containers (see `volumes`).

mod contents;
mod image;
mod layer;
mod mount;
mod names;
mod paths;
mod permissions;
mod shared;
mod store;
mod volumes;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use sim_core::internal::files::SparseFileContents;

pub use self::image::{BuiltinFsEntry, Device, EmptyImage, ImageEntry, ReadOnlyImage};
use self::layer::Layer;
pub use self::layer::{LayerEntry, LayerKind, MountMode};
pub use self::permissions::{Access, Caller, Owner};
pub use self::shared::SharedPages;
pub use self::store::SyncScope;
use self::store::Unsynced;
use self::volumes::Volumes;
pub(crate) use self::volumes::WritableVolume;
pub use self::volumes::{SharedVolume, VolumeConflict, VolumeMount, VolumeUse, VolumeView};
use crate::disk::{Attributes, Body, Request, Sequence};
use crate::journal::EffectLog;
use crate::{CrashModel, Disk, Errno, OpenFlags, ResourceLimit, Result, START_DATE};

/// The inodes that programs create have numbers above this one, and keep them across restarts. Fixed inodes are numbered
/// from 1, in the order in which they are looked up, unless [`FileSystem::use_stable_numbers`] applies.
const LAST_FIXED_INO: u64 = 1 << 30;

/// An inode number. Numbers are not reused while the machine is up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct InodeId(pub(crate) u64);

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
    /// The permission bits, which are only enforced for a [`Caller`].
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
    /// What the disk keeps through a power cut.
    pub model: CrashModel,
    /// Whether creating or removing a directory is an [`Effect`](crate::Effect) of its own, and so appears in traces.
    pub stores_directories: bool,
    /// Whether to enforce the [`ResourceLimit`]s that stop external programs from exhausting `sim`'s resources. There
    /// is no point in enforcing them on code that runs inside the `sim` process, which could bypass them anyway.
    pub is_limited: bool,
}

/// The files of a machine.
pub struct FileSystem {
    inodes: BTreeMap<InodeId, Inode>,
    last_ino: u64,
    last_fixed_ino: u64,
    /// See [`Self::use_stable_numbers`].
    pub(crate) has_stable_numbers: bool,
    disk: Disk,
    /// The last change of any kind, the last change to a name, and the last change that a sync has asked to commit.
    last_change: Sequence,
    last_name: Sequence,
    committed: Sequence,
    refused_writes: u64,
    /// See [`Self::set_blocks_full`].
    are_blocks_full: bool,
    /// The directories whose files are not on the disk, such as `/dev/shm`.
    memory_mounts: BTreeSet<InodeId>,
    layer: Layer,
    volumes: Volumes,
    caller: Option<Caller>,
    image: Arc<dyn ReadOnlyImage>,
    settings: FileSystemSettings,
    disk_usage: DiskUsage,
    /// The shared pages of each memory-mapped file. They may hold more recent data than the inode does.
    shared: BTreeMap<InodeId, Arc<dyn SharedPages>>,
    pub(crate) journal: EffectLog,
}

/// The current disk usage, which is checked against the resource limits.
#[derive(Default)]
struct DiskUsage {
    /// The total size of all files in bytes, excluding sparse holes.
    bytes: u64,
    /// The number of files and directories.
    entries: u64,
}

struct Inode {
    body: InodeData,
    attributes: Attributes,
    /// The inode's hard links, as `(directory, name)` pairs.
    links: Vec<(InodeId, String)>,
    /// The number of open files and processes that refer to the inode.
    references: u32,
    location: Location,
    /// Whether the inode was created with `O_TMPFILE`, and can still be given its first name.
    is_linkable: bool,
    unsynced: Unsynced,
}

impl Inode {
    const fn is_fixed(&self) -> bool {
        matches!(self.location, Location::Fixed | Location::Lower)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Location {
    /// Built in, or from the read-only image. Such an inode cannot be renamed, unlinked or modified.
    Fixed,
    /// From a container's image, or among a test's own files. Such an inode moves to the disk before its first change.
    Lower,
    Disk,
    /// Under one of the `memory_mounts`.
    Memory,
    /// In the shared volume with this number.
    Shared(u16),
}

enum InodeData {
    File(Arc<SparseFileContents>),
    ImageFile {
        path: String,
        length: u64,
    },
    Directory(Directory),
    Symlink(String),
    Device(Device),
    /// A Unix socket file.
    Socket,
    /// A named pipe.
    Fifo,
}

impl InodeData {
    /// `image_prefix` only applies to a directory.
    fn of(body: Body, image_prefix: Option<String>) -> Self {
        match body {
            Body::File(contents) => Self::File(contents),
            Body::Directory => Self::Directory(Directory {
                entries: BTreeMap::new(),
                image_prefix,
                is_writable: true,
            }),
            Body::Symlink(target) => Self::Symlink(target),
            Body::Socket => Self::Socket,
            Body::Fifo => Self::Fifo,
        }
    }
}

struct Directory {
    entries: BTreeMap<String, InodeId>,
    /// If the read-only image may have entries that are not yet in `entries`, what their paths start with.
    image_prefix: Option<String>,
    is_writable: bool,
}

impl Directory {
    const fn empty(is_writable: bool) -> InodeData {
        InodeData::Directory(Self { entries: BTreeMap::new(), image_prefix: None, is_writable })
    }
}

impl FileSystem {
    /// Creates a file system that contains only the files of the read-only image.
    #[must_use]
    pub fn new(image: Arc<dyn ReadOnlyImage>, settings: FileSystemSettings) -> Self {
        let mut fs = Self {
            inodes: BTreeMap::new(),
            last_ino: LAST_FIXED_INO,
            last_fixed_ino: 0,
            has_stable_numbers: false,
            disk: Disk::default(),
            last_change: 0,
            last_name: 0,
            committed: 0,
            refused_writes: 0,
            are_blocks_full: false,
            memory_mounts: BTreeSet::new(),
            layer: Layer::default(),
            volumes: Volumes::default(),
            caller: None,
            image,
            settings,
            disk_usage: DiskUsage::default(),
            shared: BTreeMap::new(),
            journal: EffectLog::new(settings.is_limited),
        };
        let root = Directory {
            entries: BTreeMap::new(),
            image_prefix: Some(String::new()),
            is_writable: true,
        };
        fs.add_inode(InodeData::Directory(root), 0o755, Location::Fixed);
        fs.retain(InodeId::ROOT);
        fs
    }

    /// Selects [`CrashModel::Ext4Strict`] or [`CrashModel::Posix`].
    pub const fn set_sync_covers_names(&mut self, covers: bool) {
        self.settings.model = if covers { CrashModel::Ext4Strict } else { CrashModel::Posix };
    }

    /// Configures the file system for a real server, such as a database. Call this before mounting.
    ///
    /// This increases the disk's capacity. It also makes the files that it starts with accessible only to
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
            InodeData::Fifo => (FileKind::Pipe, 0, names),
            InodeData::Socket => (FileKind::Socket, 0, names),
        };
        let Attributes { permissions, modified, .. } = inode.attributes;
        Metadata { kind, number: ino.0, permissions, links, length, modified }
    }

    /// Whether a file can be written, or entries can be added to a directory.
    #[must_use]
    pub fn is_writable(&self, ino: InodeId) -> bool {
        let inode = &self.inodes[&ino];
        match &inode.body {
            InodeData::ImageFile { .. } => false,
            _ if ino.volume().is_some() => self.is_in_writable_mount(ino),
            InodeData::Directory(directory) => directory.is_writable,
            InodeData::Device(_) => true,
            _ => !inode.is_fixed(),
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

    /// Whether a file or directory belongs to a mount such as `/dev/shm` or to a shared volume, and so is never written to this disk.
    #[must_use]
    pub fn is_in_memory(&self, ino: InodeId) -> bool {
        matches!(self.inodes[&ino].location, Location::Memory | Location::Shared(_))
            || self.memory_mounts.contains(&ino)
    }

    /// Changes the permission bits of a file.
    pub fn set_permissions(&mut self, ino: InodeId, permissions: u32) -> Result<()> {
        self.check_owner(ino)?;
        self.writable(ino)?.attributes.permissions = permissions;
        self.store_attributes(ino)
    }

    /// Sets the modification time to `date`, or to the current time if `date` is `None`.
    pub fn set_modified(&mut self, ino: InodeId, date: Option<u64>) -> Result<()> {
        self.writable(ino)?.attributes.modified = date.unwrap_or(self.journal.date);
        self.store_attributes(ino)
    }

    /// Sets the access time to `date`, or to the current time if `date` is `None`. As with `noatime`, reads leave it
    /// unchanged.
    pub fn set_accessed(&mut self, ino: InodeId, date: Option<u64>) -> Result<()> {
        self.writable(ino)?.attributes.accessed = date.unwrap_or(self.journal.date);
        self.store_attributes(ino)
    }

    /// Returns the times of the last access, modification and change of status, in nanoseconds since 1970.
    #[must_use]
    pub fn times(&self, ino: InodeId) -> [u64; 3] {
        let Attributes { accessed, modified, changed, .. } = self.inodes[&ino].attributes;
        [accessed, modified, changed]
    }

    /// Returns a file's extended attributes by name.
    #[must_use]
    pub fn extended_attributes(&self, ino: InodeId) -> &BTreeMap<String, Vec<u8>> {
        &self.inodes[&ino].attributes.extended
    }

    /// Sets an extended attribute, or removes it if `value` is `None`.
    pub fn set_extended_attribute(
        &mut self,
        ino: InodeId,
        name: &str,
        value: Option<Vec<u8>>,
    ) -> Result<()> {
        let extended = &mut self.writable(ino)?.attributes.extended;
        match value {
            Some(value) => extended.insert(name.into(), value),
            None => extended.remove(name),
        };
        self.store_attributes(ino)
    }

    /// Reads up to `max_len` bytes from a file, starting at `offset`.
    pub fn read(&mut self, ino: InodeId, offset: u64, max_len: usize) -> Result<Vec<u8>> {
        const SERVER_READ_FACTOR: u64 = 16;
        let length = self.metadata(ino).length.saturating_sub(offset).min(max_len as u64);
        if self.directory(ino).is_ok() {
            return Err(Errno::IsDir.into());
        }
        // Check the limit before allocating, because a sparse file can be larger than the host's memory.
        self.journal.usage.check(ResourceLimit::ReadBytes, length)?;
        // Servers may read more. MongoDB scans its preallocated logs of 100 MiB a dozen times when it starts.
        let cost =
            if self.journal.usage.is_server { length.div_ceil(SERVER_READ_FACTOR) } else { length };
        self.journal.usage.add(ResourceLimit::ReadBytes, cost)?;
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

    /// Increments an inode's reference count, so that it stays alive even after its last hard link is removed.
    pub fn retain(&mut self, ino: InodeId) {
        self.inode_mut(ino).references += 1;
        self.note_use(ino, VolumeUse::Open);
    }

    /// Drops a reference taken by [`retain`](Self::retain), and frees the inode if it has no references or links left.
    pub fn release(&mut self, ino: InodeId) {
        self.inode_mut(ino).references -= 1;
        // A mount holds one reference to its root.
        let mounts = u32::from(self.is_mount_root(ino));
        if self.inodes[&ino].references <= mounts {
            self.end_use(ino);
        }
        self.free_if_unused(ino);
    }

    pub(crate) fn device(&self, ino: InodeId) -> Option<Device> {
        match self.inodes[&ino].body {
            InodeData::Device(device) => Some(device),
            _ => None,
        }
    }

    fn add_inode(&mut self, body: InodeData, permissions: u32, location: Location) -> InodeId {
        let next = |last: &mut u64| {
            *last += 1;
            InodeId(*last)
        };
        let (ino, date) = match location {
            Location::Fixed | Location::Lower => (next(&mut self.last_fixed_ino), START_DATE),
            Location::Disk | Location::Memory => (next(&mut self.last_ino), self.journal.date),
            Location::Shared(volume) => (self.next_shared_ino(volume), self.journal.date),
        };
        let mut attributes = Attributes { permissions, accessed: date, ..Attributes::default() };
        attributes.touch(date);
        self.insert_inode(ino, body, attributes, location);
        ino
    }

    fn insert_inode(
        &mut self,
        ino: InodeId,
        body: InodeData,
        attributes: Attributes,
        location: Location,
    ) {
        if !matches!(location, Location::Fixed | Location::Lower) {
            self.disk_usage.entries += u64::from(!ino.is_initial_entry());
            if let InodeData::File(contents) = &body {
                self.disk_usage.bytes += contents.allocated() as u64;
            }
        }
        let inode = Inode {
            body,
            attributes,
            links: Vec::new(),
            references: 0,
            location,
            is_linkable: false,
            unsynced: Unsynced::default(),
        };
        self.inodes.insert(ino, inode);
    }

    fn free_if_unused(&mut self, ino: InodeId) {
        let inode = &self.inodes[&ino];
        if inode.references > 0 || !inode.links.is_empty() {
            return;
        }
        if !inode.is_fixed() {
            self.disk_usage.entries -= u64::from(!ino.is_initial_entry());
            if let InodeData::File(contents) = &inode.body {
                self.disk_usage.bytes -= contents.allocated() as u64;
            }
        }
        if inode.location == Location::Disk {
            self.submit(Request::Release(ino), None);
        }
        self.release_shared_if_private(ino);
        self.inodes.remove(&ino);
    }

    fn inode_mut(&mut self, ino: InodeId) -> &mut Inode {
        self.inodes.get_mut(&ino).expect("an inode exists while anything refers to it")
    }

    fn writable(&mut self, ino: InodeId) -> Result<&mut Inode> {
        self.copy_up(ino)?;
        if self.is_writable(ino) { Ok(self.inode_mut(ino)) } else { Err(Errno::RoFs.into()) }
    }

    fn directory(&self, ino: InodeId) -> Result<&Directory> {
        match &self.inodes[&ino].body {
            InodeData::Directory(directory) => Ok(directory),
            _ => Err(Errno::NotDir.into()),
        }
    }
}

/// Converts a file offset to `usize`.
fn index(offset: u64) -> usize {
    usize::try_from(offset).expect("the offset is within the contents")
}
