//! Keeps the memory that a process had at the end of a run.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;

use super::texts::Region;
use crate::address_space::STACK;
use crate::process::Process;
use crate::termination::Termination;
use crate::tracee::Tracee;

/// A copy of the private memory of a process, which stays the same while the process continues.
pub(super) struct MemoryCopy {
    /// A fork that never runs, so the host only copies the pages that the process changes.
    tracee: Tracee,
    /// The arguments and the environment, which no buffer contains.
    arguments: Range<u64>,
}

impl MemoryCopy {
    pub(super) fn of(process: &Process) -> Result<Self, Termination> {
        // The loader puts the strings between these random bytes and the end of the stack.
        let memory = process.memory.borrow();
        let random = memory.auxiliary_vector.chunks(2).find(|it| it[0] == libc::AT_RANDOM);
        let arguments = random.map_or(STACK.end, |it| it[1])..STACK.end;
        Ok(Self { tracee: process.tracee.fork()?, arguments })
    }

    pub(super) fn read(&self, address: u64, length: usize) -> Option<Vec<u8>> {
        self.tracee.read(address, length).ok()
    }

    /// Whether the process had itself stored `bytes` at `address`.
    pub(super) fn had_stored(&self, address: u64, bytes: &[u8]) -> io::Result<bool> {
        let is_same = self.read(address, bytes.len()).is_some_and(|it| it == bytes);
        Ok(is_same && !self.is_constant(address, bytes)?)
    }

    /// Whether `bytes` are at `address` because an executable or a library has them there.
    pub(super) fn is_constant(&self, address: u64, bytes: &[u8]) -> io::Result<bool> {
        let mappings = self.tracee.mappings()?;
        let Some(mapping) = mappings.iter().find(|it| it.addresses.contains(&address)) else {
            return Ok(false);
        };
        let is_in_file = |path| {
            let (mut found, offset) = (vec![0; bytes.len()], address - mapping.addresses.start);
            let result = File::open(path)
                .and_then(|it| it.read_exact_at(&mut found, mapping.offset + offset));
            result.is_ok() && found == bytes
        };
        Ok(!mapping.is_writable || mapping.file.as_ref().is_some_and(is_in_file))
    }

    /// Returns all that the process had stored, in the order of the addresses.
    pub(super) fn regions(&self) -> io::Result<Vec<Region>> {
        let read = |Range { start, end }| {
            let bytes = self.read(start, (end - start) as usize);
            Ok(Region { start, bytes: bytes.ok_or_else(|| io::Error::other("it cannot be read"))? })
        };
        self.changed_ranges()?.into_iter().map(read).collect()
    }

    fn changed_ranges(&self) -> io::Result<Vec<Range<u64>>> {
        let mut ranges = Vec::new();
        for mapping in self.tracee.mappings()? {
            if mapping.is_readable
                && mapping.is_writable
                && !mapping.is_shared
                && !mapping.is_huge()
            {
                ranges.extend(self.tracee.touched_pages(&mapping)?);
            }
        }
        for range in ranges.iter_mut().filter(|it| self.arguments.contains(&(it.end - 1))) {
            range.end = self.arguments.start.max(range.start);
        }
        Ok(ranges)
    }
}
