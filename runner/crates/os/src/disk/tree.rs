//! The inodes and directory entries on a disk, and the changes that can be made to them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use sim_core::files::{FileOperation, SECTOR};
use sim_core::internal::files::SparseFileContents;
use sim_probe::{DiskEntry, EntryKind};

use super::{CHANGE_OVERHEAD, PAGE};
use crate::{InodeId, Owner};

/// The files on a disk at one moment. Clones share the contents of a file until it is changed.
#[derive(Clone, Default)]
pub struct Snapshot {
    pub(crate) inodes: BTreeMap<InodeId, StoredInode>,
    pub(crate) entries: BTreeMap<Entry, InodeId>,
    /// The paths in a container's image whose entries have been copied to this disk.
    pub(crate) copied: BTreeSet<String>,
}

/// A name in a directory.
pub(crate) type Entry = (Parent, String);

/// A directory that has entries on the disk.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Parent {
    /// A directory that the front end provides, such as `tmp/`. Its inode number can differ after a restart.
    Fixed(String),
    Stored(InodeId),
}

#[derive(Clone)]
pub(crate) struct StoredInode {
    pub(crate) body: Body,
    pub(crate) attributes: Attributes,
}

#[derive(Clone)]
pub(crate) enum Body {
    File(Arc<SparseFileContents>),
    Directory,
    Symlink(String),
    Socket,
    Fifo,
}

/// The metadata of an inode. Times are in nanoseconds since 1970.
#[derive(Clone, Default)]
pub(crate) struct Attributes {
    pub(crate) permissions: u32,
    pub(crate) owner: Owner,
    /// For a directory that was copied from an image, what the paths of its entries start with there.
    pub(crate) origin: Option<String>,
    pub(crate) accessed: u64,
    pub(crate) modified: u64,
    pub(crate) changed: u64,
    /// Writes below this offset need no more space, because it was preallocated.
    pub(crate) reserved: usize,
    /// The ranges that were written with zeros, and are only holes to save memory. They are in ascending order.
    pub(crate) zeroed: Vec<Range<usize>>,
    pub(crate) extended: BTreeMap<String, Vec<u8>>,
}

impl Attributes {
    pub(crate) const fn touch(&mut self, date: u64) {
        (self.modified, self.changed) = (date, date);
    }

    /// Frees the blocks beyond `length`.
    pub(crate) fn truncate(&mut self, length: usize) {
        self.reserved = self.reserved.min(length);
        self.zeroed.truncate(self.zeroed.partition_point(|it| it.start < length));
        if let Some(last) = self.zeroed.last_mut() {
            last.end = last.end.min(length.next_multiple_of(PAGE));
        }
    }

    /// Notes that the page at `at` was written with zeros. It must lie beyond all others that were.
    pub(crate) fn add_zeroed(&mut self, at: usize) {
        match self.zeroed.last_mut() {
            Some(last) if last.end == at => last.end += PAGE,
            _ => self.zeroed.push(at..at + PAGE),
        }
    }

    /// Whether the page that contains the offset `at` has ever been written, unlike a hole or preallocated space.
    pub(crate) fn is_written(&self, contents: &SparseFileContents, at: usize) -> bool {
        let zeroed = self.zeroed.get(self.zeroed.partition_point(|it| it.end <= at));
        zeroed.is_some_and(|it| it.start <= at)
            || contents.allocated_pages(at..at + 1).next().is_some()
    }

    pub(crate) fn extended_size(&self) -> usize {
        self.extended.iter().map(|(name, value)| name.len() + value.len()).sum()
    }
}

#[derive(Clone)]
pub(crate) enum Change {
    Write {
        ino: InodeId,
        at: usize,
        bytes: Vec<u8>,
    },
    Length {
        ino: InodeId,
        length: usize,
    },
    Attributes {
        ino: InodeId,
        attributes: Box<Attributes>,
    },
    /// Atomically removes the name `from` and adds the name `to`, which replaces any existing entry.
    Name {
        ino: InodeId,
        from: Option<Box<Entry>>,
        to: Option<Box<Entry>>,
    },
}

impl Change {
    pub(crate) const fn ino(&self) -> InodeId {
        match self {
            Self::Write { ino, .. }
            | Self::Length { ino, .. }
            | Self::Attributes { ino, .. }
            | Self::Name { ino, .. } => *ino,
        }
    }

    pub(crate) fn entries(&self) -> impl Iterator<Item = &Entry> {
        let entries = match self {
            Self::Name { from, to, .. } => [from.as_deref(), to.as_deref()],
            _ => [None, None],
        };
        entries.into_iter().flatten()
    }

    pub(super) fn cost(&self) -> u64 {
        let size = match self {
            Self::Write { bytes, .. } => bytes.len(),
            Self::Attributes { attributes, .. } => attributes.extended_size(),
            _ => self.entries().map(|(_, name)| name.len()).sum(),
        };
        CHANGE_OVERHEAD + size as u64
    }
}

impl Snapshot {
    /// Applies a change, and returns the inodes of the entries that it removed or replaced.
    pub(super) fn apply(&mut self, change: &Change, date: u64) -> [Option<InodeId>; 2] {
        match change {
            Change::Write { ino, at, bytes } => self.edit(*ino, date, |it| it.write(*at, bytes)),
            Change::Length { ino, length } => {
                self.edit(*ino, date, |it| it.set_len(*length));
                self.edit_attributes(*ino, |it| it.truncate(*length));
            }
            Change::Attributes { ino, attributes } => {
                self.edit_attributes(*ino, |it| it.clone_from(attributes));
            }
            Change::Name { ino, from, to } => {
                for (parent, _) in change.entries() {
                    if let Parent::Stored(parent) = parent {
                        self.edit_attributes(*parent, |it| it.touch(date));
                    }
                }
                return [
                    from.as_deref().and_then(|from| self.entries.remove(from)),
                    to.as_deref().and_then(|to| self.entries.insert(to.clone(), *ino)),
                ];
            }
        }
        [None, None]
    }

    pub(super) fn edit(
        &mut self,
        ino: InodeId,
        date: u64,
        edit: impl FnOnce(&mut SparseFileContents),
    ) {
        if let Some(StoredInode { body: Body::File(contents), attributes }) =
            self.inodes.get_mut(&ino)
        {
            edit(Arc::make_mut(contents));
            attributes.touch(date);
        }
    }

    fn edit_attributes(&mut self, ino: InodeId, edit: impl FnOnce(&mut Attributes)) {
        if let Some(inode) = self.inodes.get_mut(&ino) {
            edit(&mut inode.attributes);
        }
    }

    pub(super) fn contents(&self, ino: InodeId) -> Option<&SparseFileContents> {
        match &self.inodes.get(&ino)?.body {
            Body::File(contents) => Some(contents),
            _ => None,
        }
    }

    pub(super) fn length(&self, ino: InodeId) -> usize {
        self.contents(ino).map_or(0, SparseFileContents::len)
    }

    pub(super) fn is_written(&self, ino: InodeId, at: usize) -> bool {
        self.contents(ino).is_some_and(|it| self.inodes[&ino].attributes.is_written(it, at))
    }

    pub(super) fn sectors(&self) -> usize {
        self.inodes.keys().map(|ino| self.length(*ino).div_ceil(SECTOR)).sum()
    }

    /// Returns the reachable entries with their inodes and paths, parents first. A directory is listed only once, even
    /// if a crash has left it with two names.
    pub(crate) fn walk(&self) -> Vec<(&Entry, InodeId, String)> {
        let roots = self.entries.iter().filter_map(|(entry, ino)| match entry {
            (Parent::Fixed(path), name) => Some((entry, *ino, format!("{path}{name}"))),
            (Parent::Stored(_), _) => None,
        });
        let mut queue: VecDeque<_> = roots.collect();
        let (mut found, mut directories) = (Vec::new(), BTreeSet::new());
        while let Some((entry, ino, path)) = queue.pop_front() {
            if matches!(self.inodes[&ino].body, Body::Directory) {
                if !directories.insert(ino) {
                    continue;
                }
                let children = within(&self.entries, Parent::Stored(ino));
                queue.extend(children.map(|(it, ino)| (it, *ino, format!("{path}/{}", it.1))));
            }
            found.push((entry, ino, path));
        }
        found
    }

    /// Returns a copy without the unreachable inodes, as `fsck` would leave it.
    pub(super) fn repaired(&self) -> Self {
        let mut repaired = Self { copied: self.copied.clone(), ..Self::default() };
        for (entry, ino, _) in self.walk() {
            repaired.entries.insert(entry.clone(), ino);
            repaired.inodes.insert(ino, self.inodes[&ino].clone());
        }
        repaired
    }

    /// Lists the files, directories and symbolic links, parents first.
    #[must_use]
    pub fn list(&self) -> Vec<DiskEntry> {
        let entries = self.walk().into_iter().filter_map(|(_, ino, path)| {
            let StoredInode { body, attributes } = &self.inodes[&ino];
            let kind = match body {
                Body::File(contents) => EntryKind::File(contents.clone()),
                Body::Directory => EntryKind::Directory,
                Body::Symlink(target) => EntryKind::Symlink(target.clone()),
                Body::Socket | Body::Fifo => return None,
            };
            Some(DiskEntry { path, permissions: attributes.permissions, kind })
        });
        entries.collect()
    }

    /// Returns calls that recreate the regular files, sorted by path.
    pub(crate) fn files(&self) -> Vec<FileOperation> {
        let file = |(_, ino, path)| Some((path, self.contents(ino)?));
        let files: BTreeMap<String, _> = self.walk().into_iter().filter_map(file).collect();
        files.iter().flat_map(|(path, contents)| contents.calls(path)).collect()
    }
}

/// Returns the items of `entries` that belong to one directory.
pub(super) fn within<T>(
    entries: &BTreeMap<Entry, T>,
    directory: Parent,
) -> impl Iterator<Item = (&Entry, &T)> {
    let rest = entries.range((directory.clone(), String::new())..);
    rest.take_while(move |((parent, _), _)| *parent == directory)
}
