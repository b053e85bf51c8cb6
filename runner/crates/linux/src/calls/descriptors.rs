//! System calls that create, duplicate and control file descriptors.

use libc::{O_APPEND, O_CLOEXEC, O_NONBLOCK};
use sim_os::{FileHandle, FileKind, ResourceLimit};

use super::check_flags;
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::names;
use crate::termination::{SyscallResult, decline, fail, unsupported};

/// The kernel's value of `O_LARGEFILE`, which it sets on every file that is opened by path. We cannot use the C
/// library's constant, which is 0.
pub(super) const O_LARGEFILE: i32 = 0o100_000;

const F_GETOWN_EX: i32 = 16;
const F_OWNER_PID: u32 = 1;
const F_GET_RW_HINT: i32 = 1_035;
const F_SET_RW_HINT: i32 = 1_036;

/// The capacity of a pipe, and of each direction of a Unix socket.
pub(crate) const PIPE_SIZE: u64 = 65_536;

impl Guest {
    /// Allocates a descriptor for a newly opened file, and applies the `O_CLOEXEC` and `O_NONBLOCK` bits of `flags`.
    /// This also works for sockets, `eventfd` and `epoll`, whose equivalent flags have the same numeric values.
    pub(super) fn add_descriptor(&mut self, handle: FileHandle, flags: i32) -> SyscallResult {
        self.machine.flags_mut(handle).nonblocking = flags & O_NONBLOCK != 0;
        let descriptor = self.process.descriptors.insert(handle, flags & O_CLOEXEC != 0)?;
        self.keep_within_limit(descriptor)
    }

    /// Closes a new descriptor again if the process has lowered `RLIMIT_NOFILE` below it.
    pub(super) fn keep_within_limit(&mut self, descriptor: u32) -> SyscallResult {
        let descriptor = descriptor.into();
        match self.process.limits.get(&(libc::RLIMIT_NOFILE as _)) {
            Some(&[soft, _])
                if soft <= descriptor && soft < ResourceLimit::Descriptors.maximum() =>
            {
                self.close(descriptor).and(fail(libc::EMFILE))
            }
            _ => Ok(descriptor),
        }
    }

    /// Allocates descriptors for two open files, and writes both descriptors to `array` in the guest's memory.
    pub(super) fn add_pair(
        &mut self,
        [one, other]: [FileHandle; 2],
        flags: i32,
        array: u64,
    ) -> SyscallResult {
        let one = self.add_descriptor(one, flags).inspect_err(|_| self.machine.release(other))?;
        let other =
            self.add_descriptor(other, flags).or_else(|error| self.close(one).and(Err(error)))?;
        self.tracee.write(array, &CStructBuilder::default().u32(one as u32).u32(other as u32).0)?;
        Ok(0)
    }

    pub(super) fn pipe(&mut self, array: u64, flags: i32) -> SyscallResult {
        check_flags(flags, O_CLOEXEC | O_NONBLOCK)?;
        let ends = self.machine.pipe();
        self.add_pair(ends, flags, array)
    }

    pub(super) fn eventfd(&mut self, value: u64, flags: i32) -> SyscallResult {
        check_flags(flags, O_CLOEXEC | O_NONBLOCK | libc::EFD_SEMAPHORE)?;
        let counter = self.machine.counter((value as u32).into(), flags & libc::EFD_SEMAPHORE != 0);
        self.add_descriptor(counter, flags)
    }

    pub(super) fn close(&mut self, descriptor: u64) -> SyscallResult {
        self.process.descriptors.close(&mut self.machine, descriptor as u32)?;
        Ok(0)
    }

    pub(super) fn close_range(&mut self, first: u32, last: u32, flags: u32) -> SyscallResult {
        check_flags(flags.cast_signed(), libc::CLOSE_RANGE_CLOEXEC.cast_signed())?;
        if first > last {
            return fail(libc::EINVAL);
        }
        let open = self.process.descriptors.open().filter(|it| (first..=last).contains(it));
        for descriptor in open.map(u64::from).collect::<Vec<_>>() {
            if flags == 0 {
                self.close(descriptor)?
            } else {
                self.set_closes_on_exec(descriptor, true)?
            };
        }
        Ok(0)
    }

    pub(super) fn duplicate(
        &mut self,
        descriptor: u64,
        lowest: u32,
        closes_on_exec: bool,
    ) -> SyscallResult {
        if u64::from(lowest) >= ResourceLimit::Descriptors.maximum() {
            return fail(libc::EINVAL);
        }
        let table = &mut self.process.descriptors;
        let copy = table.duplicate(&mut self.machine, descriptor as u32, lowest, closes_on_exec)?;
        self.keep_within_limit(copy)
    }

    pub(super) fn duplicate_to(
        &mut self,
        descriptor: u64,
        target: u64,
        flags: i32,
    ) -> SyscallResult {
        let (descriptor, target) = (descriptor as u32, target as u32);
        if descriptor == target || flags & !O_CLOEXEC != 0 {
            return fail(libc::EINVAL);
        }
        if u64::from(target) >= ResourceLimit::Descriptors.maximum() {
            return fail(libc::EBADF);
        }
        self.process.descriptors.replace(&mut self.machine, descriptor, target, flags != 0)?;
        Ok(target.into())
    }

    pub(super) fn fcntl(&mut self, descriptor: u64, command: i32, argument: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        match command {
            libc::F_DUPFD => self.duplicate(descriptor, argument as u32, false),
            libc::F_DUPFD_CLOEXEC => self.duplicate(descriptor, argument as u32, true),
            libc::F_GETFD => {
                Ok((*self.process.descriptors.closes_on_exec(descriptor as u32)?).into())
            }
            libc::F_SETFD => {
                self.set_closes_on_exec(descriptor, int(argument) & libc::FD_CLOEXEC != 0)
            }
            libc::F_GETFL => Ok(self.status_flags(handle) as u64),
            libc::F_SETFL => {
                self.set_async(handle, int(argument) & libc::O_ASYNC != 0);
                // On a pipe, `O_DIRECT` selects packet mode.
                if self.machine.ino(handle).is_none() {
                    check_flags(int(argument), !libc::O_DIRECT)?;
                }
                self.machine.mode_mut(handle).is_direct = int(argument) & libc::O_DIRECT != 0;
                let flags = self.machine.flags_mut(handle);
                flags.nonblocking = int(argument) & O_NONBLOCK != 0;
                flags.append = int(argument) & O_APPEND != 0;
                Ok(0)
            }
            libc::F_GETLK..=libc::F_SETLKW | libc::F_OFD_GETLK..=libc::F_OFD_SETLKW => {
                self.record_lock(handle, command, argument)
            }
            // The expected lifetime of data only helps a device to place it.
            F_SET_RW_HINT => Ok(0),
            F_GET_RW_HINT => self.tracee.store(argument.into(), 0_u64),
            libc::F_GETPIPE_SZ | libc::F_SETPIPE_SZ
                if self.machine.metadata(handle).kind != FileKind::Pipe =>
            {
                fail(libc::EBADF)
            }
            // Linux refuses to grow a pipe when its user has many, and may give more than was requested.
            libc::F_SETPIPE_SZ if u64::from(argument as u32) > PIPE_SIZE => {
                decline(libc::EPERM, names::FCNTL.with(command))
            }
            libc::F_GETPIPE_SZ | libc::F_SETPIPE_SZ => Ok(PIPE_SIZE),
            libc::F_SETOWN => self.set_owner(handle, int(argument)),
            libc::F_GETOWN => Ok(self.io_signal(handle).owner.into()),
            F_GETOWN_EX => {
                self.tracee.store(argument.into(), [F_OWNER_PID, self.io_signal(handle).owner])
            }
            libc::F_GETLEASE => Ok(libc::F_UNLCK as u64),
            libc::F_SETLEASE | libc::F_NOTIFY => decline(libc::EINVAL, names::FCNTL.with(command)),
            _ => unsupported(names::FCNTL.with(command)),
        }
    }

    fn status_flags(&self, handle: FileHandle) -> i32 {
        let (flags, mode) = (self.machine.flags(handle), self.machine.mode(handle));
        let bits = [
            (flags.write && !flags.read, libc::O_WRONLY),
            (flags.write && flags.read, libc::O_RDWR),
            (flags.append, O_APPEND),
            (flags.nonblocking, O_NONBLOCK),
            (flags.synchronous, if mode.syncs_data_only { libc::O_DSYNC } else { libc::O_SYNC }),
            (mode.is_direct, libc::O_DIRECT),
            (self.io_signal(handle).seen_events.is_some(), libc::O_ASYNC),
            (mode.is_path, libc::O_PATH),
            (self.machine.ino(handle).is_some(), O_LARGEFILE),
        ];
        bits.into_iter().filter(|(is_set, _)| *is_set).map(|(_, bit)| bit).sum()
    }

    fn set_closes_on_exec(&mut self, descriptor: u64, closes: bool) -> SyscallResult {
        *self.process.descriptors.closes_on_exec(descriptor as u32)? = closes;
        Ok(0)
    }

    pub(super) fn ioctl(&mut self, descriptor: u64, request: u64, argument: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let (request, is_socket) = (u64::from(request as u32), self.sockets.contains(handle));
        if self.is_terminal_for_ioctl(descriptor as u32, handle, request)? {
            // The caller only tests for success. A `winsize` fits into either structure.
            return self.tracee.put(argument, CStructBuilder::default().u64(0));
        }
        match request {
            libc::FIOCLEX => self.set_closes_on_exec(descriptor, true),
            libc::FIONCLEX => self.set_closes_on_exec(descriptor, false),
            libc::FIONBIO => {
                self.machine.flags_mut(handle).nonblocking = self.tracee.read_u32(argument)? != 0;
                Ok(0)
            }
            libc::FIONREAD => {
                let available = self.sockets.available(&self.machine, handle);
                self.tracee.put(argument, CStructBuilder::default().u32(available as u32))
            }
            libc::SIOCGIFCONF if is_socket => self.list_interfaces(argument.into()),
            libc::SIOCGIFNAME..=libc::SIOCGIFMAP if is_socket => {
                self.query_interface(request, argument.into())
            }
            libc::FIOASYNC => {
                self.set_async(handle, self.tracee.read_u32(argument)? != 0);
                Ok(0)
            }
            libc::FIOQSIZE => unsupported(names::IOCTL.with(int(request))),
            libc::TIOCOUTQ if is_socket => self
                .tracee
                .store(argument.into(), self.sockets.unsent(&self.machine, handle) as u32),
            // As on ext4, reflinks are not supported.
            libc::FICLONE | libc::FICLONERANGE => fail(libc::EOPNOTSUPP),
            // The second byte of a request identifies its driver.
            _ => match (request >> 8) as u8 {
                // No file is a terminal or a block device.
                b'T' | 0x12 => fail(libc::ENOTTY),
                // Only some file systems have attributes, generation numbers and maps of extents.
                b'f' | b'v' | b'X' | 0x94 => decline(libc::ENOTTY, names::IOCTL.with(int(request))),
                _ => unsupported(names::IOCTL.with(int(request))),
            },
        }
    }
}
