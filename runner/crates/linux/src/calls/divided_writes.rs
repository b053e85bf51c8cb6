//! Performs a large buffered write in two parts, so that a kill can leave only its first pages.
//!
//! Linux copies a write into the page cache one folio at a time, and checks for a fatal signal before each; see
//! `generic_perform_write` in `mm/filemap.c`. Here, the machine's step ends after the first part. No thread runs before the
//! second, which takes the place of the inode's lock, so only a fault can see the state in between.

use sim_os::{FileHandle, FileKind, SeekOrigin};

use super::io::TransferOptions;
use crate::abi::PAGE;
use crate::guest::Guest;

impl Guest {
    /// Returns the length of the first part of a new write, or `None` if the write happens at once.
    pub(super) fn first_part_of_write(
        &mut self,
        handle: FileHandle,
        length: usize,
        options: TransferOptions,
    ) -> Option<usize> {
        if length as u64 <= PAGE {
            return None;
        }
        let (ino, metadata) = (self.machine.ino(handle)?, self.machine.metadata(handle));
        // Other machines can see a shared volume at any time, so this one could not hold the lock of such a file.
        if metadata.kind != FileKind::File
            || self.machine.mode(handle).is_direct
            || self.machine.fs().is_in_memory(ino)
        {
            return None;
        }
        let start = match options.offset {
            _ if options.appends || self.machine.flags(handle).append => metadata.length,
            Some(offset) => offset,
            None => self.machine.seek(handle, SeekOrigin::Current, 0).ok()?,
        };
        let boundaries = start.checked_add(length as u64 - 1)? / PAGE - start / PAGE;
        // A block often has its checksum in the first page, and a longer prefix may already contain all that has changed.
        let keeps_one_page = self.scheduler.draw(2) == 0;
        let pages = if keeps_one_page { 1 } else { 1 + self.scheduler.draw(boundaries) };
        Some((pages * PAGE - start % PAGE) as usize)
    }

    /// Whether the last step has ended in the middle of a write.
    #[must_use]
    pub const fn is_in_write(&self) -> bool {
        self.divided_write.is_some()
    }
}
