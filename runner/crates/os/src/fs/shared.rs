//! Files that are mapped with `MAP_SHARED`.
//!
//! A program can modify a mapped file without making a system call. This module detects such changes by comparing the
//! mapped memory with the contents of the inode. It then applies them as ordinary writes, so they can be lost in a
//! crash.

use std::ops::Range;
use std::sync::Arc;

use sim_core::files::{FileOperation, SECTOR};
use sim_core::internal::files::SparseFileContents;

use super::{FileSystem, InodeId, index};
use crate::Result;

/// Shared memory that holds the contents of a mapped file.
pub trait SharedPages: Send + Sync {
    /// Reads a range, which must be in bounds.
    fn read(&self, offset: u64, length: usize) -> Vec<u8>;

    /// Writes bytes, growing the memory if necessary.
    fn write(&self, offset: u64, bytes: &[u8]);

    /// Truncates the memory, or extends it with zeros.
    fn set_len(&self, length: u64);

    /// Returns the byte ranges that a program may have modified through a mapping. Each range starts at a page
    /// boundary.
    fn changeable(&self) -> Vec<Range<u64>>;
}

/// Returns the offset and data of each allocated extent of a file.
pub(super) fn extents(
    contents: &SparseFileContents,
) -> impl Iterator<Item = (usize, Vec<u8>)> + use<> {
    contents.calls("").into_iter().filter_map(|call| match call {
        FileOperation::Write { at, bytes, .. } => Some((at, bytes)),
        _ => None,
    })
}

impl FileSystem {
    /// Copies a file into empty shared memory, and keeps the two in sync until [`unshare`](Self::unshare).
    pub fn share(&mut self, ino: InodeId, pages: Arc<dyn SharedPages>) -> Result<()> {
        let contents = self.contents(ino)?;
        pages.set_len(contents.len() as u64);
        extents(contents).for_each(|(at, bytes)| pages.write(at as u64, &bytes));
        self.retain(ino);
        self.shared.insert(ino, pages);
        Ok(())
    }

    /// Writes back the final changes to a file that is no longer mapped.
    pub fn unshare(&mut self, ino: InodeId) -> Result<()> {
        // If the mapping holds the last reference, nothing can read the changes.
        if self.inodes[&ino].references > 1 || !self.inodes[&ino].links.is_empty() {
            self.write_back(ino)?;
        }
        self.shared.remove(&ino);
        self.release(ino);
        Ok(())
    }

    /// Writes the changes in all mapped files back to the disk's cache.
    pub fn write_back_all(&mut self) -> Result<()> {
        let is_stored =
            |ino: &&InodeId| ino.volume().is_some() || self.stored_name(**ino).is_some();
        let stored = self.shared.keys().filter(is_stored);
        stored.copied().collect::<Vec<_>>().into_iter().try_for_each(|ino| self.write_back(ino))
    }

    pub(super) fn write_back(&mut self, ino: InodeId) -> Result<()> {
        let Some(pages) = self.shared.get(&ino).cloned() else { return Ok(()) };
        for Range { start, end } in pages.changeable() {
            let old = self.contents(ino)?.read(index(start), index(end - start));
            let new = pages.read(start, old.len());
            let sectors = (start..).step_by(SECTOR).zip(old.chunks(SECTOR).zip(new.chunks(SECTOR)));
            for (offset, (_, new)) in sectors.filter(|(_, (old, new))| old != new) {
                self.write(ino, offset, new)?;
            }
        }
        Ok(())
    }
}
