//! Reading and changing the metadata of files.

use libc::{AT_EMPTY_PATH, AT_NO_AUTOMOUNT};
use sim_os::{Access, FileKind, Metadata, ResourceLimit};

use super::paths::FileTarget;
use crate::abi::{CStructBuilder, MICROSECOND, PAGE, SECOND, int};
use crate::guest::{Guest, USER, USUAL_OWNER};
use crate::procfs::inode_number;
use crate::termination::{SyscallResult, fail};

/// The device number of a pseudo-terminal. glibc flushes each line of a stream whose device has its major number, without
/// calling `isatty` (`DEV_TTY_P` in `_IO_file_doallocate`). That call still fails, so programs start no pager and keep the
/// format that they use for a pipe.
const PSEUDO_TERMINAL: u64 = 136 << 8;

/// The address of an access time and a modification time, or 0 for the current time.
#[derive(Clone, Copy)]
pub(super) enum FileTimes {
    /// A `utimbuf`.
    Seconds(u64),
    /// Two of `timeval`.
    Micros(u64),
    /// Two of `timespec`.
    Nanos(u64),
}

/// Returns the file type bits of `st_mode` for this kind of file.
pub(super) const fn file_type(kind: FileKind) -> u32 {
    match kind {
        FileKind::File => libc::S_IFREG,
        FileKind::Directory => libc::S_IFDIR,
        FileKind::Symlink => libc::S_IFLNK,
        FileKind::Device => libc::S_IFCHR,
        FileKind::Pipe => libc::S_IFIFO,
        FileKind::Socket => libc::S_IFSOCK,
        FileKind::Anonymous => 0,
    }
}

impl Guest {
    pub(super) fn stat(
        &mut self,
        descriptor: u64,
        path: Option<u64>,
        to: u64,
        flags: i32,
    ) -> SyscallResult {
        let is_empty = |path: u64| path == 0 || self.tracee.read(path, 1).is_ok_and(|it| it == [0]);
        let name = path.filter(|path| flags & AT_EMPTY_PATH == 0 || !is_empty(*path));
        let target = match name {
            Some(address) => self.lookup_target(descriptor, address, flags & !AT_NO_AUTOMOUNT)?,
            None if path.is_some() && int(descriptor) == libc::AT_FDCWD => {
                FileTarget::Inode(self.process.directory)
            }
            None => self.target_of(self.handle(descriptor)?),
        };
        let opened =
            self.process.descriptors.get(descriptor as u32).ok().filter(|_| name.is_none());
        let is_line_buffered = match opened {
            Some(handle) => self.is_terminal_for_stat(descriptor as u32, handle)?,
            None => false,
        };
        let (ino, Metadata { kind, number, permissions, links, length, modified }) = match target {
            FileTarget::Inode(ino) => (Some(ino), self.machine.fs().metadata(ino)),
            FileTarget::Unnamed(handle) => {
                let number = inode_number(&self.machine, handle);
                (None, Metadata { number, ..self.machine.metadata(handle) })
            }
        };
        let owner = match ino {
            _ if !self.is_container() => USUAL_OWNER,
            Some(ino) => self.machine.fs().owner(ino),
            None => self.process.credentials.effective(),
        };
        let fs = self.machine.fs();
        let times = ino.map_or([modified; 3], |ino| fs.times(ino));
        let allocated = ino.map_or(0, |ino| fs.allocated(ino));
        let device = 1 + u64::from(ino.is_some_and(|ino| fs.is_in_memory(ino)));
        let (kind, represented) =
            if is_line_buffered { (FileKind::Device, PSEUDO_TERMINAL) } else { (kind, 0) };
        let stat = CStructBuilder::default().words([device, number, links]);
        let stat =
            stat.u32(file_type(kind) | permissions).u32(owner.user).u32(owner.group).pad_to(40);
        let stat = stat.words([represented, length, PAGE, allocated.next_multiple_of(PAGE) / 512]);
        let stat = times.into_iter().fold(stat, |stat, time| stat.time(time, 1));
        self.tracee.write(to, &stat.pad_to(size_of::<libc::stat>()).0)?;
        Ok(0)
    }

    pub(super) fn statfs(&mut self, to: u64) -> SyscallResult {
        const EXT4: u64 = 0xef53;
        let (blocks, files) = (self.machine.fs().capacity() / PAGE, ResourceLimit::Files.maximum());
        let (free, id, longest_name) = (self.machine.fs().free_space() / PAGE, 0, 255);
        let fields = [EXT4, PAGE, blocks, free, free, files, files, id, longest_name, PAGE];
        self.tracee
            .put(to, CStructBuilder::default().words(fields).pad_to(size_of::<libc::statfs>()))
    }

    pub(super) fn access(&mut self, directory: u64, path: u64, mode: i32) -> SyscallResult {
        let FileTarget::Inode(ino) = self.lookup_target(directory, path, 0)? else {
            return if mode & libc::X_OK == 0 { Ok(0) } else { fail(libc::EACCES) };
        };
        let (is_container, fs) = (self.is_container(), self.machine.fs());
        if mode & libc::W_OK != 0 && !fs.is_changeable(ino) {
            return fail(libc::EROFS);
        }
        if is_container {
            fs.check_access(ino, Access::from_bits(mode.cast_unsigned()))?;
            return Ok(0);
        }
        let granted = (fs.metadata(ino).permissions >> 6).cast_signed();
        if mode & !granted == 0 { Ok(0) } else { fail(libc::EACCES) }
    }

    /// Changes the permissions of a file. Those of an unnamed file stay as they are, because nothing checks them.
    pub(super) fn chmod(&mut self, target: FileTarget, mode: u64) -> SyscallResult {
        let FileTarget::Inode(ino) = target else { return Ok(0) };
        self.machine.fs().set_permissions(ino, mode as u32 & 0o7777)?;
        Ok(0)
    }

    /// Outside a container, all files belong to the only user, who cannot give them away.
    pub(super) fn chown(&mut self, target: FileTarget, user: u64, group: u64) -> SyscallResult {
        let [user, group] = [user, group].map(|id| Some(id as u32).filter(|id| *id != u32::MAX));
        if !self.is_container() {
            let are_kept = user.into_iter().chain(group).all(|id| id == USER);
            return if are_kept { Ok(0) } else { fail(libc::EPERM) };
        }
        if let FileTarget::Inode(ino) = target {
            self.machine.fs().set_owner(ino, user, group)?;
        }
        Ok(0)
    }

    /// Implements `utimensat` and its predecessors.
    pub(super) fn set_times(
        &mut self,
        directory: u64,
        path: u64,
        times: FileTimes,
        flags: i32,
    ) -> SyscallResult {
        let target = if path == 0 {
            self.opened_target(directory)?
        } else {
            self.lookup_target(directory, path, flags)?
        };
        let FileTarget::Inode(ino) = target else { return Ok(0) };
        let (accessed, modified) = (self.file_time(times, 0)?, self.file_time(times, 1)?);
        let (is_touch, fs) =
            ([accessed, modified] == [Some(self.clock.date()); 2], self.machine.fs());
        match fs.check_owner(ino) {
            Err(_) if is_touch => fs.check_access(ino, Access::WRITE)?,
            result if accessed.or(modified).is_some() => result?,
            _ => {}
        }
        if accessed.is_some() {
            self.machine.fs().set_accessed(ino, accessed)?;
        }
        if modified.is_some() {
            self.machine.fs().set_modified(ino, modified)?;
        }
        Ok(0)
    }

    /// Reads one of the two times. Returns `None` if it is to stay unchanged.
    fn file_time(&self, times: FileTimes, index: u64) -> SyscallResult<Option<u64>> {
        let now = Ok(Some(self.clock.date()));
        match times {
            FileTimes::Seconds(0) | FileTimes::Micros(0) | FileTimes::Nanos(0) => now,
            FileTimes::Seconds(at) => {
                let [seconds] = self.tracee.read_words(at + 8 * index)?;
                Ok(Some(seconds.saturating_mul(SECOND)))
            }
            FileTimes::Micros(at) => self.tracee.read_time(at + 16 * index, MICROSECOND),
            FileTimes::Nanos(at) => {
                match self.tracee.read_words::<2>(at + 16 * index)?[1].cast_signed() {
                    libc::UTIME_OMIT => Ok(None),
                    libc::UTIME_NOW => now,
                    _ => self.tracee.read_time(at + 16 * index, 1),
                }
            }
        }
    }
}
