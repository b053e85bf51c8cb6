//! Changes the contents of regular files, and accounts for their space.

use std::ops::Range;
use std::sync::Arc;

use sim_core::files::FileOperation;
use sim_core::internal::files::SparseFileContents;

use super::volumes::VolumeChange;
use super::{FileSystem, Inode, InodeData, InodeId, Location};
use crate::disk::{Change, FileEvent, PAGE, pages_of};
use crate::{Errno, ResourceLimit, Result};

/// The resolution of file times on a kernel with `HZ=250`, in nanoseconds. A second overwrite within one tick leaves the
/// inode unchanged, so `fsync` has no reason to commit the journal.
const TICK: u64 = 4_000_000;

impl FileSystem {
    pub(crate) fn write(&mut self, ino: InodeId, offset: u64, bytes: &[u8]) -> Result<()> {
        self.contents(ino)?;
        if bytes.is_empty() {
            return Ok(());
        }
        let end = checked_length(offset.saturating_add(bytes.len() as u64))?;
        let at = end - bytes.len();
        let changes_layout = !self.is_overwrite(ino, at..end);
        let changes_time = self.inodes[&ino].attributes.modified / TICK != self.journal.date / TICK;
        if !self.disk.is_full() || self.needs_space(ino, at..end) {
            self.disk.state().is_overcommitted = self.disk.is_full();
        }
        self.edit(ino, |contents| contents.write(at, bytes))?;
        if let Some(pages) = self.shared.get(&ino) {
            pages.write(offset, bytes);
        }
        let operation = |file| FileOperation::Write { file, at, bytes: bytes.into() };
        let sequence =
            self.store_contents(Change::Write { ino, at, bytes: bytes.into() }, operation)?;
        let unsynced = &mut self.inode_mut(ino).unsynced;
        let earlier = unsynced.bytes.take().unwrap_or(at..end);
        unsynced.bytes = Some(earlier.start.min(at)..earlier.end.max(end));
        if changes_layout {
            unsynced
                .allocations
                .extend(pages_of(&(at..end)).step_by(PAGE).map(|page| (page, sequence)));
        }
        if changes_time {
            unsynced.metadata = unsynced.metadata.max(sequence);
        }
        Ok(())
    }

    /// Changes the length of a file. Extending a file adds a sparse hole, which takes no disk space.
    pub fn truncate(&mut self, ino: InodeId, length: u64) -> Result<()> {
        let length = checked_length(length)?;
        self.edit(ino, |contents| contents.set_len(length))?;
        if let Some(pages) = self.shared.get(&ino) {
            pages.set_len(length as u64);
        }
        if length == 0 {
            self.store_event(ino, FileEvent::Emptied);
        }
        let operation = |file| FileOperation::Truncate { file, length };
        let sequence = self.store_contents(Change::Length { ino, length }, operation)?;
        let Inode { attributes, unsynced, .. } = self.inode_mut(ino);
        attributes.truncate(length);
        unsynced.layout = sequence;
        Ok(())
    }

    /// Preallocates a file up to the offset `end`, so that writes below it succeed even if the disk is full.
    pub fn reserve(&mut self, ino: InodeId, end: u64) -> Result<()> {
        self.contents(ino)?;
        let attributes = &mut self.inode_mut(ino).attributes;
        attributes.reserved = attributes.reserved.max(checked_length(end)?);
        self.store_attributes(ino)
    }

    /// Replaces a range with zeros, without changing the file's length.
    pub fn zero(&mut self, ino: InodeId, bytes: Range<u64>) -> Result<()> {
        self.write_back(ino)?;
        let contents = self.contents(ino)?;
        let [start, end] =
            [bytes.start, bytes.end].map(|it| super::index(it.min(contents.len() as u64)));
        for page in contents.allocated_pages(start..end).collect::<Vec<_>>() {
            let part = page.max(start)..end.min(page + PAGE);
            self.write(ino, part.start as u64, &[0; PAGE][..part.len()])?;
        }
        Ok(())
    }

    /// Returns whether the disk has room for these bytes of a file. If not, the caller should fail with `ENOSPC`.
    pub fn claim_space(&mut self, ino: InodeId, bytes: Range<u64>) -> bool {
        let [start, end] = [bytes.start, bytes.end].map(|it| checked_length(it).unwrap_or(0));
        let is_refused = self.refuses_new_blocks()
            && (self.needs_space(ino, start..end)
                || self.are_blocks_full && self.is_extended_by(ino, start..end));
        self.refused_writes += u64::from(is_refused);
        !is_refused
    }

    /// Sets whether the last block of each file counts as full, so that a full disk refuses even a small append. On a real
    /// disk, that depends on the length that the file happens to have.
    pub const fn set_blocks_full(&mut self, are_full: bool) {
        self.are_blocks_full = are_full;
    }

    /// Whether a write that needs space fails. Only ext4 reserves space at the time of the write. Under POSIX, it is the sync
    /// that fails.
    #[must_use]
    pub fn refuses_new_blocks(&self) -> bool {
        self.disk.is_full() && self.model().has_journal()
    }

    /// Returns the parts of `bytes` that need space on the disk, even beyond the file's end, other than the ranges in `used`.
    /// All ranges start at page boundaries, and so must the end of `bytes`.
    #[must_use]
    pub fn holes(&self, ino: InodeId, bytes: Range<u64>, used: &[Range<u64>]) -> Vec<Range<u64>> {
        let Inode { body: InodeData::File(contents), attributes, location: Location::Disk, .. } =
            &self.inodes[&ino]
        else {
            return Vec::new();
        };
        let pages = contents.allocated_pages(super::index(bytes.start)..super::index(bytes.end));
        let mut taken = Vec::from_iter(pages.map(|at| (at as u64, (at + PAGE) as u64)));
        taken.extend(used.iter().map(|it| (it.start, it.end)));
        taken.extend([(0, attributes.reserved as u64), (bytes.end, bytes.end)]);
        taken.sort_unstable();
        let (mut holes, mut next) = (Vec::new(), bytes.start);
        for (start, end) in taken {
            holes.extend(Some(next..start.min(bytes.end)).filter(|it| !it.is_empty()));
            next = next.max(end.next_multiple_of(PAGE as u64));
        }
        holes
    }

    /// Counts a store into one of the [holes](Self::holes) that the caller has refused.
    pub const fn note_refused_write(&mut self) {
        self.refused_writes += 1;
    }

    /// Whether a write has ever been refused for lack of space.
    #[must_use]
    pub const fn has_refused_space(&self) -> bool {
        self.refused_writes > 0
    }

    /// Returns how often that has happened.
    #[must_use]
    pub const fn refused_writes(&self) -> u64 {
        self.refused_writes
    }

    /// Returns the free space in bytes.
    #[must_use]
    pub fn free_space(&self) -> u64 {
        let used = PAGE as u64 + self.disk_usage.bytes;
        if self.disk.is_full() { 0 } else { self.capacity().saturating_sub(used) }
    }

    /// Returns the number of bytes that a file takes on the disk.
    #[must_use]
    pub fn allocated(&self, ino: InodeId) -> u64 {
        let inode = &self.inodes[&ino];
        match &inode.body {
            InodeData::File(contents) => contents.allocated().max(inode.attributes.reserved) as u64,
            InodeData::Symlink(_) => 0,
            _ => self.metadata(ino).length,
        }
    }

    fn is_overwrite(&self, ino: InodeId, bytes: Range<usize>) -> bool {
        let Inode { body: InodeData::File(contents), attributes, .. } = &self.inodes[&ino] else {
            return false;
        };
        bytes.end <= contents.len()
            && pages_of(&bytes).step_by(PAGE).all(|page| attributes.is_written(contents, page))
    }

    /// Whether `bytes` end beyond both the end of a file on the disk and the blocks that are preallocated for it.
    fn is_extended_by(&self, ino: InodeId, bytes: Range<usize>) -> bool {
        let Inode { body: InodeData::File(contents), attributes, location: Location::Disk, .. } =
            &self.inodes[&ino]
        else {
            return false;
        };
        !bytes.is_empty()
            && bytes.end > contents.len().max(attributes.reserved.next_multiple_of(PAGE))
    }

    fn needs_space(&self, ino: InodeId, bytes: Range<usize>) -> bool {
        let Inode { body, attributes, location, .. } = &self.inodes[&ino];
        let unreserved = bytes.start.max(attributes.reserved.next_multiple_of(PAGE))..bytes.end;
        match body {
            InodeData::File(contents) => {
                *location == Location::Disk && !is_allocated(contents, unreserved)
            }
            _ => false,
        }
    }

    fn edit(&mut self, ino: InodeId, edit: impl FnOnce(&mut SparseFileContents)) -> Result<()> {
        if ino.volume().is_some() {
            self.contents(ino)?;
            self.withdraw_contents(ino);
        }
        let contents = Arc::make_mut(self.contents(ino)?);
        let old = contents.allocated() as u64;
        edit(contents);
        let (new, date) = (contents.allocated() as u64, self.journal.date);
        self.inode_mut(ino).attributes.touch(date);
        self.publish_contents(ino);
        self.publish(ino, || VolumeChange::Modified(date));
        self.disk_usage.bytes = self.disk_usage.bytes - old + new;
        Ok(self.journal.usage.check(ResourceLimit::DiskBytes, self.disk_usage.bytes)?)
    }

    pub(super) fn contents(&mut self, ino: InodeId) -> Result<&mut Arc<SparseFileContents>> {
        match &mut self.writable(ino)?.body {
            InodeData::File(contents) => Ok(contents),
            InodeData::Directory(_) => Err(Errno::IsDir.into()),
            _ => Err(Errno::Inval.into()),
        }
    }
}

fn is_allocated(contents: &SparseFileContents, bytes: Range<usize>) -> bool {
    bytes.is_empty()
        || bytes.end.div_ceil(PAGE) - bytes.start / PAGE == contents.allocated_pages(bytes).count()
}

/// Checks a file length against ext4's maximum of 2³² - 1 blocks.
fn checked_length(length: u64) -> Result<usize> {
    let fits = usize::try_from(length).ok().filter(|_| length <= 4_096 * u64::from(u32::MAX));
    Ok(fits.ok_or(Errno::FBig)?)
}
