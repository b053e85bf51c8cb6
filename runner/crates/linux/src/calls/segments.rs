//! System calls for System V shared memory. PostgreSQL uses a shared memory segment to detect whether a previous server
//! instance is still running.

use std::sync::Arc;

use libc::{IPC_CREAT, IPC_EXCL, IPC_PRIVATE};
use sim_os::SharedPages as _;

use super::check_flags;
use super::memory::READ_WRITE;
use super::system::MEMORY;
use crate::abi::{CStructBuilder, PAGE};
use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::guest::Guest;
use crate::names;
use crate::shared_memory::MemfdPages;
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::Tid;

/// A System V shared memory segment, as created by `shmget`.
#[derive(Clone)]
pub(crate) struct SharedMemorySegment {
    pages: Arc<MemfdPages>,
    key: i32,
    size: u64,
    permissions: u32,
    creator: Tid,
    owner: sim_os::Owner,
    /// Whether the segment has been marked for removal. If so, it is freed once no process has it mapped.
    pub(crate) is_removed: bool,
}

impl Guest {
    pub(super) fn get_segment(&mut self, key: i32, size: u64, flags: i32) -> SyscallResult {
        check_flags(flags, IPC_CREAT | IPC_EXCL | libc::SHM_NORESERVE | 0o777)?;
        let shared = &mut self.shared_memory;
        match shared.segments.iter().find(|(_, it)| key != IPC_PRIVATE && it.key == key) {
            Some(_) if flags & IPC_CREAT != 0 && flags & IPC_EXCL != 0 => fail(libc::EEXIST),
            Some((_, segment)) if size > segment.size => fail(libc::EINVAL),
            Some((id, _)) => Ok(*id as u64),
            None if key != IPC_PRIVATE && flags & IPC_CREAT == 0 => fail(libc::ENOENT),
            None if !(1..=MEMORY).contains(&size) => fail(libc::EINVAL),
            None => {
                let pages = Arc::new(MemfdPages::new());
                pages.set_len(size.next_multiple_of(PAGE));
                let (permissions, creator) = (flags.cast_unsigned() & 0o777, self.process.pid);
                shared.last_number += 1;
                let segment = SharedMemorySegment {
                    pages,
                    key,
                    size,
                    permissions,
                    creator,
                    owner: self.process.credentials.effective(),
                    is_removed: false,
                };
                shared.segments.insert(shared.last_number as i32, segment);
                Ok(shared.last_number)
            }
        }
    }

    pub(super) fn attach_segment(&mut self, id: i32, address: u64, flags: i32) -> SyscallResult {
        check_flags(flags, libc::SHM_RDONLY)?;
        let SharedMemorySegment { pages, size, .. } = self.segment(id)?.clone();
        let length = size.next_multiple_of(PAGE);
        let start = self.choose_address(address, length, 0)?;
        if address != 0 && start != address {
            return fail(libc::EINVAL);
        }
        let protection = if flags == 0 { READ_WRITE } else { libc::PROT_READ };
        let first = MemoryLocation { backing: MemoryBacking::Segment(id), offset: 0 };
        self.map_shared(&pages, start..start + length, first, protection, flags == 0)
    }

    pub(super) fn detach_segment(&mut self, address: u64) -> SyscallResult {
        let MemoryLocation { backing: MemoryBacking::Segment(id), offset: 0 } =
            self.location_of(address)
        else {
            return fail(libc::EINVAL);
        };
        let size = self.segment(id)?.size;
        self.munmap(address, size)
    }

    pub(super) fn control_segment(&mut self, id: i32, command: i32, to: u64) -> SyscallResult {
        let mappings = self.mappings(MemoryBacking::Segment(id)) as u64;
        let segment = self.segment(id)?;
        match command {
            libc::IPC_RMID => {
                (segment.key, segment.is_removed) = (IPC_PRIVATE, true);
                self.shared_memory.may_be_unmapped = true;
                Ok(0)
            }
            libc::IPC_STAT => {
                let status = CStructBuilder::default().u32(segment.key.cast_unsigned());
                let sim_os::Owner { user, group } = segment.owner;
                let status =
                    status.u32(user).u32(group).u32(user).u32(group).u32(segment.permissions);
                let status =
                    status.pad_to(48).u64(segment.size).pad_to(80).u32(segment.creator).pad_to(88);
                self.tracee.put(to, status.u64(mappings).pad_to(size_of::<libc::shmid_ds>()))
            }
            _ => unsupported(names::SEGMENT_COMMANDS.with(command)),
        }
    }

    fn segment(&mut self, id: i32) -> SyscallResult<&mut SharedMemorySegment> {
        self.shared_memory.segments.get_mut(&id).map_or(fail(libc::EINVAL), Ok)
    }
}
