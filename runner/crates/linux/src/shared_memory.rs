//! Shared memory for simulated programs: memory-mapped files on the simulated disk, and System V shared memory
//! segments.
//!
//! Each shared file or segment is backed by a `memfd` that the `sim` process owns. The traced processes map this
//! `memfd` into their address spaces.

use std::collections::BTreeMap;
use std::fs::File;
use std::ops::Range;
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::unistd::{Whence, lseek};
use sim_os::{InodeId, SharedPages};
use sim_text::host::HostFailure;

use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::calls::segments::SharedMemorySegment;
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, Termination};
use crate::tracee::failed_call;

/// The shared memory of a guest.
#[derive(Default)]
pub(crate) struct SharedMemory {
    pub(crate) files: BTreeMap<InodeId, Arc<MemfdPages>>,
    pub(crate) segments: BTreeMap<i32, SharedMemorySegment>,
    /// The most recent ID allocated to a System V segment or an anonymous mapping.
    pub(crate) last_number: u64,
    /// Set when a file or segment may no longer be mapped by any process, so that `release_unmapped` checks whether its
    /// memory can be freed.
    pub(crate) may_be_unmapped: bool,
    /// Whether the disk was full when a process last ran.
    pub(crate) is_disk_full: bool,
}

/// A block of shared memory, backed by a `memfd` on the host.
pub(crate) struct MemfdPages {
    file: File,
    /// Whether this memory has ever been mapped as writable. If it has not, there is no need to scan it for changes.
    /// Skipping the scan speeds up databases such as bbolt, which only use read-only mappings.
    is_writable: AtomicBool,
    resizes: AtomicU64,
    /// See [`Self::used_before_full`].
    used: Mutex<Option<Vec<Range<u64>>>>,
}

impl MemfdPages {
    pub(crate) fn new() -> Self {
        let file = memory_file("sim-shared").unwrap_or_else(|failure| failure.exit());
        Self { file, is_writable: false.into(), resizes: 0.into(), used: Mutex::default() }
    }

    /// Returns how often the length has been set.
    pub(crate) fn resizes(&self) -> u64 {
        self.resizes.load(Ordering::Relaxed)
    }

    /// Returns the ranges that programs had touched when the disk became full. Any of them may have had a store, because that
    /// need not have been written back yet, and one of zeros never is. Pages that are touched later have only been read.
    pub(crate) fn used_before_full(&self) -> Vec<Range<u64>> {
        self.lock_used().get_or_insert_with(|| self.changeable()).clone()
    }

    /// Call this when the disk has room again.
    pub(crate) fn forget_used(&self) {
        *self.lock_used() = None;
    }

    fn lock_used(&self) -> MutexGuard<'_, Option<Vec<Range<u64>>>> {
        self.used.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the path through which a traced process can open the file.
    fn path(&self) -> PathBuf {
        format!("/proc/{}/fd/{}", std::process::id(), self.file.as_raw_fd()).into()
    }
}

/// Creates an empty file in the host's memory.
pub(crate) fn memory_file(name: &str) -> Result<File, HostFailure> {
    let file = memfd_create(name, MFdFlags::MFD_CLOEXEC);
    file.map(File::from).map_err(|error| failed_call(syscalls::Sysno::memfd_create, error))
}

pub(crate) fn no_shared_memory(error: std::io::Error) -> HostFailure {
    HostFailure::of("create shared memory", error)
}

impl SharedPages for MemfdPages {
    fn read(&self, offset: u64, length: usize) -> Vec<u8> {
        let mut bytes = vec![0; length];
        self.file.read_exact_at(&mut bytes, offset).expect("the range is within the shared memory");
        bytes
    }

    fn write(&self, offset: u64, bytes: &[u8]) {
        self.file
            .write_all_at(bytes, offset)
            .unwrap_or_else(|error| no_shared_memory(error).exit());
    }

    fn set_len(&self, length: u64) {
        self.resizes.fetch_add(1, Ordering::Relaxed);
        if let Some(used) = &mut *self.lock_used() {
            used.retain_mut(|range| {
                range.end = range.end.min(length);
                !range.is_empty()
            });
        }
        self.file.set_len(length).unwrap_or_else(|error| no_shared_memory(error).exit());
    }

    fn changeable(&self) -> Vec<Range<u64>> {
        // Skip the holes in the `memfd`, which are pages that no program has touched.
        let next = |from: u64| {
            let start = lseek(&self.file, from.cast_signed(), Whence::SeekData).ok()?;
            let end = lseek(&self.file, start, Whence::SeekHole).ok()?;
            Some(start.cast_unsigned()..end.cast_unsigned())
        };
        let first = if self.is_writable.load(Ordering::Relaxed) { next(0) } else { None };
        std::iter::successors(first, |previous| next(previous.end)).collect()
    }
}

impl Guest {
    /// Returns the shared memory for a file, creating it if necessary.
    pub(crate) fn pages_of(&mut self, ino: InodeId) -> SyscallResult<Arc<MemfdPages>> {
        if let Some(pages) = self.shared_memory.files.get(&ino) {
            return Ok(pages.clone());
        }
        let pages = Arc::new(MemfdPages::new());
        self.machine.fs().share(ino, pages.clone())?;
        self.shared_memory.files.insert(ino, pages.clone());
        Ok(pages)
    }

    /// Maps `pages` into the current process at `addresses`. `first` identifies the first byte of the shared memory to
    /// map. `may_write` controls whether the mapping can ever be made writable.
    pub(crate) fn map_shared(
        &mut self,
        pages: &MemfdPages,
        addresses: Range<u64>,
        first: MemoryLocation,
        protection: i32,
        may_write: bool,
    ) -> SyscallResult {
        let (start, length) = (addresses.start, addresses.end - addresses.start);
        self.release_holes()?;
        let flags = libc::MAP_FIXED
            | match first.backing {
                MemoryBacking::CopyOnWrite(_) => libc::MAP_PRIVATE | libc::MAP_NORESERVE,
                _ => libc::MAP_SHARED,
            };
        let access = if may_write { libc::O_RDWR } else { libc::O_RDONLY };
        let arguments = [start, length, protection as u64, flags as u64, 0, first.offset];
        self.tracee.map_host_file(&pages.path(), access, arguments).map_err(|abort| {
            abort.into_termination(|error| {
                format!("the host cannot map its shared memory ({error})")
            })
        })?;
        self.process.memory.borrow_mut().insert_shared(start, length, first);
        self.note_protection(start, length, protection);
        if first.backing.is_shared() {
            self.require_pause_sites()?;
        }
        Ok(start)
    }

    /// Marks the files mapped in a range as writable, if `protection` allows writing.
    pub(crate) fn note_protection(&self, start: u64, length: u64, protection: i32) {
        for (ino, _) in self.mapped_ranges(start, length) {
            self.shared_memory.files[&ino]
                .is_writable
                .fetch_or(protection & libc::PROT_WRITE != 0, Ordering::Relaxed);
        }
    }

    /// Returns the parts of files that the current process has mapped as shared within this range.
    pub(crate) fn mapped_ranges(&self, start: u64, length: u64) -> Vec<(InodeId, Range<u64>)> {
        let memory = self.process.memory.borrow();
        let files =
            memory.shared_within(start, length).filter_map(|range| match range.first.backing {
                MemoryBacking::File(ino) => {
                    let offset = |address: u64| {
                        range
                            .location_of(address.clamp(range.addresses.start, range.addresses.end))
                            .offset
                    };
                    Some((ino, offset(start)..offset(start.saturating_add(length))))
                }
                _ => None,
            });
        files.collect()
    }

    /// Translates an address in the current process to its backing object and offset.
    pub(crate) fn location_of(&self, address: u64) -> MemoryLocation {
        let private =
            MemoryLocation { backing: MemoryBacking::Private(self.process.pid), offset: address };
        self.process
            .memory
            .borrow()
            .shared_within(address, 1)
            .find(|range| !matches!(range.first.backing, MemoryBacking::CopyOnWrite(_)))
            .map_or(private, |range| range.location_of(address))
    }

    /// Counts the mappings of an object across all processes.
    pub(crate) fn mappings(&self, backing: MemoryBacking) -> usize {
        let memories = self.processes().map(|process| process.memory.borrow());
        memories
            .map(|it| it.shared.iter().filter(|range| range.first.backing == backing).count())
            .sum()
    }

    /// Frees the shared memory of files that are no longer mapped, and of System V segments that have been removed and
    /// are no longer mapped.
    pub(crate) fn release_unmapped(&mut self) -> Result<(), Termination> {
        if !std::mem::take(&mut self.shared_memory.may_be_unmapped) {
            return Ok(());
        }
        let mut segments = std::mem::take(&mut self.shared_memory.segments);
        segments.retain(|id, segment| {
            !segment.is_removed || self.mappings(MemoryBacking::Segment(*id)) > 0
        });
        self.shared_memory.segments = segments;
        for ino in self.shared_memory.files.keys().copied().collect::<Vec<_>>() {
            if self.mappings(MemoryBacking::File(ino))
                + self.mappings(MemoryBacking::CopyOnWrite(ino))
                == 0
            {
                self.shared_memory.files.remove(&ino);
                self.machine.fs().unshare(ino).map_err(not_written)?;
            }
        }
        Ok(())
    }

    pub(crate) fn write_back_mappings(&mut self) -> Result<(), Termination> {
        self.machine.fs().write_back_all().map_err(not_written)
    }
}

fn not_written(error: sim_os::Error) -> Termination {
    SyscallError::from(error)
        .into_termination(|error| format!("a mapped file cannot be written ({error})"))
}
