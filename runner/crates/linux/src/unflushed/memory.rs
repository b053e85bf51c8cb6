//! Reads the private memory of a process.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::rc::Rc;

use super::runtime::Runtime;
use super::sources::Origin;
use crate::address_space::STACK;
use crate::process::Process;
use crate::tracee::{Mapping, Tracee};

/// The upper shadow memory of AddressSanitizer, which has no text, and which an older host cannot search because of its size.
const SANITIZER_SHADOW: Range<u64> = 0x0200_8fff_7000..0x1000_7fff_8000;

/// Reads bytes from any address of a process. Its [contents](ProcessMemory::contents) are not enough, because they only have
/// modified pages, and type objects and one-character strings may be in unmodified ones.
pub(crate) type Reader<'a> = &'a dyn Fn(u64, usize) -> Option<Vec<u8>>;

pub(crate) fn read_word(address: u64, read: Reader<'_>) -> Option<u64> {
    Some(u64::from_le_bytes(read(address, 8)?.try_into().ok()?))
}

/// The memory of a process that is not running.
pub(super) struct ProcessMemory {
    tracee: Rc<Tracee>,
    mappings: Vec<Mapping>,
    pub(super) runtime: Runtime,
    /// The addresses of the arguments and the environment, which no buffer contains.
    initial_strings: Range<u64>,
    pub(super) arguments: Vec<String>,
    pub(super) origin: Origin,
    pub(super) open_descriptors: Vec<u32>,
}

impl ProcessMemory {
    /// The result must be dropped before the process continues.
    pub(super) fn of(process: &Process) -> io::Result<Self> {
        Self::new(process, process.tracee.clone())
    }

    fn new(process: &Process, tracee: Rc<Tracee>) -> io::Result<Self> {
        // The loader puts the strings between these random bytes and the end of the stack.
        let memory = process.memory.borrow();
        let random = memory.auxiliary_value(libc::AT_RANDOM);
        let mappings = tracee.mappings()?;
        Ok(Self {
            tracee,
            runtime: Runtime::of(&mappings),
            mappings,
            initial_strings: random.unwrap_or(STACK.end)..STACK.end,
            arguments: process.arguments.clone(),
            origin: memory.origin.clone(),
            open_descriptors: process.descriptors.open().collect(),
        })
    }

    /// The copy is a fork that never runs, so the host only copies the pages that the process goes on to change.
    pub(super) fn copy_of(process: &Process) -> io::Result<Self> {
        let fork = process.tracee.fork().map_err(|end| io::Error::other(end.to_string()))?;
        Self::new(process, Rc::new(fork))
    }

    pub(super) fn read(&self, address: u64, length: usize) -> Option<Vec<u8>> {
        self.tracee.read(address, length).ok()
    }

    /// Whether the process had itself stored `bytes` at `address`.
    pub(super) fn had_stored(&self, address: u64, bytes: &[u8]) -> bool {
        let is_same = self.read(address, bytes.len()).is_some_and(|it| it == bytes);
        is_same && !self.is_constant(address, bytes)
    }

    /// Whether `bytes` are at `address` because an executable or a library has them there.
    pub(super) fn is_constant(&self, address: u64, bytes: &[u8]) -> bool {
        let Some(mapping) = self.mappings.iter().find(|it| it.addresses.contains(&address)) else {
            return false;
        };
        let is_in_file = |path| {
            let (mut found, offset) = (vec![0; bytes.len()], address - mapping.addresses.start);
            let result = File::open(path)
                .and_then(|it| it.read_exact_at(&mut found, mapping.offset + offset));
            result.is_ok() && found == bytes
        };
        !mapping.is_writable || mapping.file.as_ref().is_some_and(is_in_file)
    }

    pub(super) fn is_argument(&self, line: &[u8]) -> bool {
        self.arguments.iter().any(|it| it.as_bytes() == line.trim_ascii_end())
    }

    /// Returns all that the process has stored, in the order of the addresses. Each part starts at a page boundary.
    pub(super) fn contents(&self) -> io::Result<Vec<(u64, Vec<u8>)>> {
        let read = |Range { start, end }| {
            let bytes = self.read(start, (end - start) as usize);
            Ok((start, bytes.ok_or_else(|| io::Error::other("it cannot be read"))?))
        };
        self.changed_ranges()?.into_iter().map(read).collect()
    }

    fn changed_ranges(&self) -> io::Result<Vec<Range<u64>>> {
        // AddressSanitizer protects the gap below its shadow.
        let has_sanitizer = self
            .mappings
            .iter()
            .any(|it| !it.is_readable && it.addresses.end == SANITIZER_SHADOW.start);
        let mut ranges = Vec::new();
        for mapping in &self.mappings {
            if !mapping.is_readable || !mapping.is_writable || mapping.is_shared {
                continue;
            }
            if !mapping.is_huge() {
                ranges.extend(self.tracee.touched_pages(mapping)?);
            } else if !has_sanitizer || !SANITIZER_SHADOW.contains(&mapping.addresses.start) {
                ranges.extend(self.tracee.used_pages(mapping)?);
            }
        }
        for range in ranges.iter_mut().filter(|it| self.initial_strings.contains(&(it.end - 1))) {
            range.end = self.initial_strings.start.max(range.start);
        }
        // A static buffer can begin in the last page of the executable, and continue in the next mapping.
        let joined = ranges.chunk_by(|first, second| first.end == second.start);
        Ok(joined.map(|it| it[0].start..it[it.len() - 1].end).collect())
    }
}
