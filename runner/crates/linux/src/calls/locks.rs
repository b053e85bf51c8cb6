//! Advisory locks on files.

use sim_os::{Errno, FileHandle, LockMode, LockOwner, RecordLock, SeekOrigin};

use crate::abi::{CStructBuilder, field, int};
use crate::guest::Guest;
use crate::termination::{SyscallResult, fail, unsupported};

impl Guest {
    pub(super) fn flock(&mut self, descriptor: u64, operation: i32) -> SyscallResult {
        let lock = match operation & !libc::LOCK_NB {
            libc::LOCK_SH => Some(LockMode::Shared),
            libc::LOCK_EX => Some(LockMode::Exclusive),
            libc::LOCK_UN => None,
            _ => return fail(libc::EINVAL),
        };
        let result = self.machine.lock(self.handle(descriptor)?, lock);
        self.finish_locking(result, operation & libc::LOCK_NB == 0)
    }

    /// Handles the `fcntl` commands that take a `struct flock` argument.
    pub(super) fn record_lock(
        &mut self,
        handle: FileHandle,
        command: i32,
        argument: u64,
    ) -> SyscallResult {
        let file = self.machine.ino(handle);
        let owner = match command {
            libc::F_OFD_GETLK.. => LockOwner::File(handle),
            _ => LockOwner::Process(self.process.pid),
        };
        let wanted = self.read_lock(handle, owner, argument)?;
        if matches!(command, libc::F_GETLK | libc::F_OFD_GETLK) {
            let conflict = file.and_then(|file| self.machine.query_lock(file, wanted));
            return self.tracee.put(argument, describe(conflict));
        }
        let access = self.machine.flags(handle);
        if wanted
            .mode
            .is_some_and(|mode| if mode == LockMode::Shared { !access.read } else { !access.write })
        {
            return fail(libc::EBADF);
        }
        let result = match (file, wanted.mode) {
            (Some(file), _) => self.machine.lock_range(file, wanted),
            (None, Some(LockMode::Exclusive)) => {
                return unsupported("to lock something other than a file");
            }
            // No exclusive lock can exist that this would conflict with.
            (None, _) => Ok(()),
        };
        self.finish_locking(result, matches!(command, libc::F_SETLKW | libc::F_OFD_SETLKW))
    }

    fn read_lock(
        &mut self,
        handle: FileHandle,
        owner: LockOwner,
        address: u64,
    ) -> SyscallResult<RecordLock> {
        let lock = self.tracee.read(address, size_of::<libc::flock>())?;
        let mode = match int(field(&lock, 0, 2)) {
            libc::F_RDLCK => Some(LockMode::Shared),
            libc::F_WRLCK => Some(LockMode::Exclusive),
            libc::F_UNLCK => None,
            _ => return fail(libc::EINVAL),
        };
        let origin = match int(field(&lock, 2, 2)) {
            libc::SEEK_SET => 0,
            libc::SEEK_CUR => self.machine.seek(handle, SeekOrigin::Current, 0)?,
            libc::SEEK_END => self.machine.metadata(handle).length,
            _ => return fail(libc::EINVAL),
        };
        let [distance, length] = [8, 16].map(|offset| field(&lock, offset, 8).cast_signed());
        let from = origin.checked_add_signed(distance);
        // A length of 0 locks to the end of the file, however large it grows. A negative length locks the bytes before
        // the start offset.
        let to = if length == 0 {
            Some(u64::MAX)
        } else {
            from.and_then(|it| it.checked_add_signed(length))
        };
        let Some((from, to)) = from.zip(to) else { return fail(libc::EINVAL) };
        Ok(RecordLock { owner, mode, start: from.min(to), end: from.max(to) })
    }

    fn finish_locking(&self, result: sim_os::Result<()>, waits: bool) -> SyscallResult {
        if waits && result == Err(Errno::Again.into()) {
            return Err(self.block(self.any_change()));
        }
        Ok(result.map(|()| 0)?)
    }
}

/// Builds the `struct flock` that `F_GETLK` returns. If there is no conflicting lock, only the first field (`l_type`)
/// is written.
fn describe(conflict: Option<RecordLock>) -> CStructBuilder {
    let Some(RecordLock { owner, mode, start, end }) = conflict else {
        return CStructBuilder::default().u16(libc::F_UNLCK as u16);
    };
    let mode = if mode == Some(LockMode::Shared) { libc::F_RDLCK } else { libc::F_WRLCK };
    let length = if end == u64::MAX { 0 } else { end - start };
    let pid = match owner {
        LockOwner::Process(pid) => pid,
        LockOwner::File(_) => u32::MAX,
    };
    CStructBuilder::default().u16(mode as u16).pad_to(8).words([start, length]).u32(pid)
}
