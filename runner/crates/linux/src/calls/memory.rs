//! The system calls that map memory. Unlike most of the guest's system calls, these are carried out by the real kernel.

use libc::{MAP_ANONYMOUS, MAP_FIXED, MAP_FIXED_NOREPLACE, MAP_PRIVATE, PROT_READ, PROT_WRITE};
use sim_os::{FileKind, InodeId, OpenFlags};
use syscalls::Sysno;

use super::check_flags;
use crate::abi::{GuestPtr, PAGE, int};
use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, decline, fail, unsupported};
use crate::tracee::{GUEST_END, HIGH_ADDRESSES};

pub(crate) const READ_WRITE: i32 = PROT_READ | PROT_WRITE;

/// Flags of `mmap` that only affect performance.
const HINTS: i32 = libc::MAP_NORESERVE
    | libc::MAP_STACK
    | libc::MAP_POPULATE
    | libc::MAP_NONBLOCK
    | libc::MAP_LOCKED
    | libc::MAP_DENYWRITE
    | libc::MAP_EXECUTABLE;

/// The flags that are passed to the real `mmap`. They include `MAP_NORESERVE`, so that whether a large mapping succeeds
/// does not depend on how much free memory the host has.
const REAL_FLAGS: i32 = MAP_PRIVATE | MAP_FIXED | libc::MAP_NORESERVE;

/// Rounds a length up to whole pages, and checks that the range belongs to the guest.
fn pages(start: u64, length: u64) -> SyscallResult {
    if !start.is_multiple_of(PAGE) {
        return fail(libc::EINVAL);
    }
    let length = length.checked_next_multiple_of(PAGE);
    let end = if HIGH_ADDRESSES.contains(&start) { HIGH_ADDRESSES.end } else { GUEST_END };
    length.filter(|length| start.saturating_add(*length) <= end).map_or(fail(libc::ENOMEM), Ok)
}

impl Guest {
    pub(super) fn mmap(&mut self, arguments: [u64; 6]) -> SyscallResult {
        let [hint, length, protection, flags, descriptor, offset] = arguments;
        let (protection, flags) = (int(protection), int(flags));
        let is_shared = match flags & libc::MAP_TYPE {
            _ if length == 0 || !offset.is_multiple_of(PAGE) => return fail(libc::EINVAL),
            MAP_PRIVATE => false,
            libc::MAP_SHARED | libc::MAP_SHARED_VALIDATE => true,
            _ => return fail(libc::EINVAL),
        };
        // Reject requests for huge pages, as Linux does in its default configuration.
        if flags & libc::MAP_HUGETLB != 0 {
            return decline(libc::ENOMEM, "with MAP_HUGETLB");
        }
        // `MAP_SYNC` needs persistent memory, so ext4 refuses it on an ordinary disk.
        if flags & libc::MAP_SYNC != 0 && flags & MAP_ANONYMOUS == 0 {
            return decline(libc::EOPNOTSUPP, "with MAP_SYNC");
        }
        check_flags(
            flags,
            libc::MAP_32BIT
                | libc::MAP_TYPE
                | MAP_ANONYMOUS
                | MAP_FIXED
                | MAP_FIXED_NOREPLACE
                | HINTS,
        )?;
        let length = pages(0, length)?;
        let start = self.choose_address(hint, length, flags)?;
        self.release_holes_within(start, length)?;
        if flags & MAP_ANONYMOUS != 0 && is_shared {
            return self.map_shared_zeros(start, length, protection);
        }
        if flags & MAP_ANONYMOUS != 0 {
            return self.map_zeros(start, length, protection);
        }
        let handle = self.handle(descriptor)?;
        let access = self.machine.flags(handle);
        if !access.read || (is_shared && protection & PROT_WRITE != 0 && !access.write) {
            return fail(libc::EACCES);
        }
        match (self.machine.metadata(handle).kind, self.machine.ino(handle)) {
            (FileKind::File, Some(ino)) if self.machine.fs().is_writable(ino) => {
                if is_shared && access.write {
                    self.machine.fs().note_use(ino, sim_os::VolumeUse::Mapping);
                }
                let backing =
                    if is_shared { MemoryBacking::File } else { MemoryBacking::CopyOnWrite };
                let (pages, first) =
                    (self.pages_of(ino)?, MemoryLocation { backing: backing(ino), offset });
                self.map_shared(&pages, start..start + length, first, protection, access.write)?;
                if !is_shared {
                    self.register_code(start..start + length, protection, ino, offset)?;
                }
                Ok(start)
            }
            (FileKind::File, Some(ino)) => self.map_file(start, length, protection, ino, offset),
            (FileKind::Device, _) => unsupported("on a device"),
            _ => fail(libc::ENODEV),
        }
    }

    /// Chooses the address of a new mapping.
    pub(super) fn choose_address(&self, hint: u64, length: u64, flags: i32) -> SyscallResult {
        let memory = self.process.memory.borrow();
        if flags & (MAP_FIXED | MAP_FIXED_NOREPLACE) != 0 {
            if let Err(error) = pages(hint, length) {
                return match flags & MAP_FIXED_NOREPLACE {
                    _ if !hint.is_multiple_of(PAGE) => Err(error),
                    0 => unsupported(format!("at the reserved address {hint:#x}")),
                    _ => fail(libc::EEXIST),
                };
            }
            let is_refused = flags & MAP_FIXED_NOREPLACE != 0 && !memory.is_free(hint, length);
            return if is_refused { fail(libc::EEXIST) } else { Ok(hint) };
        }
        if flags & libc::MAP_32BIT != 0 {
            return memory.find_below(1 << 31, length).map_or(fail(libc::ENOMEM), Ok);
        }
        let hint = Some(hint / PAGE * PAGE).filter(|hint| memory.is_free(*hint, length));
        hint.or_else(|| memory.find(length)).map_or(fail(libc::ENOMEM), Ok)
    }

    pub(crate) fn map_zeros(&mut self, start: u64, length: u64, protection: i32) -> SyscallResult {
        let (length, flags) = (pages(start, length)?, REAL_FLAGS | MAP_ANONYMOUS);
        self.tracee
            .inject(Sysno::mmap, &[start, length, protection as u64, flags as u64, u64::MAX])?;
        self.process.memory.borrow_mut().insert(start, length);
        Ok(start)
    }

    /// Maps zero-filled memory that stays shared with child processes after a `fork`.
    fn map_shared_zeros(&mut self, start: u64, length: u64, protection: i32) -> SyscallResult {
        let flags = REAL_FLAGS & !MAP_PRIVATE | libc::MAP_SHARED | MAP_ANONYMOUS;
        self.tracee
            .inject(Sysno::mmap, &[start, length, protection as u64, flags as u64, u64::MAX])?;
        self.shared_memory.last_number += 1;
        let first = MemoryLocation {
            backing: MemoryBacking::Anonymous(self.shared_memory.last_number),
            offset: 0,
        };
        self.process.memory.borrow_mut().insert_shared(start, length, first);
        Ok(start)
    }

    /// Maps a private copy of a file. Files in the read-only image are mapped directly from the host, which is faster
    /// than copying them.
    pub(crate) fn map_file(
        &mut self,
        start: u64,
        length: u64,
        protection: i32,
        ino: InodeId,
        offset: u64,
    ) -> SyscallResult {
        let length = pages(start, length)?;
        let path = self.machine.fs().image_path(ino).and_then(|path| self.image.use_file(path));
        if let Some(path) = path {
            let arguments = [start, length, protection as u64, REAL_FLAGS as u64, 0, offset];
            self.tracee.map_host_file(&path, libc::O_RDONLY, arguments)?;
            self.process.memory.borrow_mut().insert(start, length);
        } else {
            self.map_zeros(start, length, READ_WRITE)?;
            self.tracee.write(start, &self.machine.fs().read(ino, offset, length as usize)?)?;
            self.tracee.inject(Sysno::mprotect, &[start, length, protection as u64])?;
        }
        self.register_code(start..start + length, protection, ino, offset)?;
        Ok(start)
    }

    pub(super) fn munmap(&mut self, start: u64, length: u64) -> SyscallResult {
        let length = pages(start, length).or(fail(libc::EINVAL))?;
        self.release_holes_within(start, length)?;
        self.tracee.inject(Sysno::munmap, &[start, length])?;
        self.process.memory.borrow_mut().remove(start, length);
        self.shared_memory.may_be_unmapped = true;
        Ok(0)
    }

    pub(super) fn mremap(
        &mut self,
        start: u64,
        old: u64,
        new: u64,
        flags: i32,
        target: u64,
    ) -> SyscallResult {
        check_flags(flags, libc::MREMAP_MAYMOVE | libc::MREMAP_FIXED)?;
        let (old, new) = (pages(start, old)?, pages(0, new)?);
        self.release_holes_within(start, old)?;
        if flags & libc::MREMAP_FIXED != 0 {
            self.release_holes_within(target, new)?;
        }
        let mut memory = self.process.memory.borrow_mut();
        let shared = memory.shared_within(start, 1).next().map(|range| range.location_of(start));
        let (target, flags) = if flags & libc::MREMAP_FIXED != 0 {
            pages(target, new)?;
            self.shared_memory.may_be_unmapped = true;
            (target, flags)
        } else if new <= old || memory.is_free(start + old, new - old) {
            (start, 0)
        } else {
            let target = memory.find(new).filter(|_| flags != 0);
            (target.ok_or(SyscallError::Errno(libc::ENOMEM))?, flags | libc::MREMAP_FIXED)
        };
        self.tracee.inject(Sysno::mremap, &[start, old, new, flags as u64, target])?;
        memory.remove(start, old);
        match shared {
            Some(first) => memory.insert_shared(target, new, first),
            None => memory.insert(target, new),
        }
        Ok(target)
    }

    /// Forwards a call to the real kernel. The call must not map or unmap memory.
    fn change_memory(&mut self, call: Sysno, start: u64, length: u64, how: u64) -> SyscallResult {
        self.tracee.inject(call, &[start, pages(start, length)?, how])
    }

    pub(super) fn mprotect(&mut self, start: u64, length: u64, protection: u64) -> SyscallResult {
        self.release_holes_within(start, length)?;
        self.note_protection(start, length, int(protection));
        if int(protection) & PROT_WRITE != 0 {
            self.release_code(&(start..start + pages(start, length)?))?;
        }
        let result = self.change_memory(Sysno::mprotect, start, length, protection)?;
        let memory = self.process.memory.borrow();
        if memory.shared_within(start, length).any(|it| it.first.backing.is_shared()) {
            self.require_pause_sites()?;
        }
        Ok(result)
    }

    /// Implements `msync`.
    pub(super) fn msync(&mut self, start: u64, length: u64, flags: u64) -> SyscallResult {
        // Forward the call to the real kernel, so that it validates the arguments.
        self.change_memory(Sysno::msync, start, length, flags)?;
        let files = self.mapped_ranges(start, length);
        if int(flags) & libc::MS_SYNC == 0 || files.is_empty() {
            return Ok(0);
        }
        self.sync_with(|fs| {
            files
                .into_iter()
                .try_for_each(|(ino, bytes)| fs.sync_part(ino, sim_os::SyncScope::data(bytes)))
        })
    }

    pub(super) fn madvise(&mut self, start: u64, length: u64, advice: i32) -> SyscallResult {
        match advice {
            // Treat `MADV_FREE` as `MADV_DONTNEED`. Otherwise, the memory's contents would depend on the host's memory
            // pressure.
            libc::MADV_DONTNEED | libc::MADV_FREE => {
                self.change_memory(Sysno::madvise, start, length, libc::MADV_DONTNEED as u64)
            }
            // Pass these options on to the real kernel, because random number generators use `MADV_WIPEONFORK` to
            // detect that the process has forked.
            libc::MADV_WIPEONFORK | libc::MADV_KEEPONFORK => {
                self.change_memory(Sysno::madvise, start, length, advice as u64)
            }
            libc::MADV_NORMAL..=libc::MADV_WILLNEED | libc::MADV_DONTFORK..=libc::MADV_PAGEOUT => {
                Ok(0)
            }
            libc::MADV_REMOVE => decline(libc::EOPNOTSUPP, "with MADV_REMOVE"),
            // Older kernels that are still in use lack these.
            libc::MADV_POPULATE_READ => decline(libc::EINVAL, "with MADV_POPULATE_READ"),
            libc::MADV_POPULATE_WRITE => decline(libc::EINVAL, "with MADV_POPULATE_WRITE"),
            libc::MADV_DONTNEED_LOCKED => decline(libc::EINVAL, "with MADV_DONTNEED_LOCKED"),
            _ => fail(libc::EINVAL),
        }
    }

    /// Implements `mincore`. Nothing is ever swapped out or evicted, so all pages are reported as resident.
    pub(super) fn resident_pages(
        &mut self,
        start: u64,
        length: u64,
        to: GuestPtr<u8>,
    ) -> SyscallResult {
        // This has no effect, except that it fails in the same way if a page is not mapped.
        self.change_memory(Sysno::msync, start, length, libc::MS_ASYNC as u64)?;
        let (count, ones) = (length.div_ceil(PAGE) as usize, [1; PAGE as usize]);
        for done in (0..count).step_by(ones.len()) {
            self.tracee.write(to.element(done).address, &ones[..ones.len().min(count - done)])?;
        }
        Ok(0)
    }

    /// Implements `memfd_create`, with a file in `/dev/shm` that has no name.
    pub(super) fn memory_file(&mut self, flags: u32) -> SyscallResult {
        if flags & libc::MFD_HUGETLB != 0 {
            return decline(libc::EINVAL, "with MFD_HUGETLB");
        }
        if flags & !(libc::MFD_CLOEXEC | libc::MFD_ALLOW_SEALING) != 0 {
            return fail(libc::EINVAL);
        }
        let access = OpenFlags { read: true, write: true, ..OpenFlags::default() };
        let directory = self.machine.fs().resolve(InodeId::ROOT, "/dev/shm", true)?;
        let ino = self.machine.fs().create_unnamed(directory, 0o777, false)?;
        let handle = self.machine.open_inode(ino, access);
        self.add_descriptor(
            handle,
            if flags & libc::MFD_CLOEXEC == 0 { 0 } else { libc::O_CLOEXEC },
        )
    }

    /// Moves the program break, and returns its new value. On failure, returns the old value.
    pub(super) fn brk(&mut self, end: u64) -> SyscallResult {
        let heap = self.process.memory.borrow().heap.clone();
        if !(heap.start..GUEST_END).contains(&end) {
            return Ok(heap.end);
        }
        let (old, new) = (heap.end.next_multiple_of(PAGE), end.next_multiple_of(PAGE));
        if new < old {
            self.munmap(new, old - new)?;
        } else if new > old {
            if !self.process.memory.borrow().is_free(old, new - old) {
                return Ok(heap.end);
            }
            self.map_zeros(old, new - old, READ_WRITE)?;
        }
        self.process.memory.borrow_mut().heap.end = end;
        Ok(end)
    }
}
