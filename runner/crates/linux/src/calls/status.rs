//! Reading and changing the metadata of files.

use libc::{AT_EMPTY_PATH, AT_NO_AUTOMOUNT};
use sim_os::{FileKind, InodeId, Metadata, ResourceLimit};

use crate::abi::{CStructBuilder, PAGE, int};
use crate::guest::{Guest, USER};
use crate::termination::{SyscallResult, fail};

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

/// Implements `chown`. All files belong to the user that runs the guest program, so any attempt to change the owner or
/// group fails with `EPERM`.
pub(super) fn chown(owner: u64, group: u64) -> SyscallResult {
    let is_kept = |id: u64| [USER, u32::MAX].contains(&(id as u32));
    if is_kept(owner) && is_kept(group) { Ok(0) } else { fail(libc::EPERM) }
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
        let metadata = match path.filter(|path| flags & AT_EMPTY_PATH == 0 || !is_empty(*path)) {
            Some(address) => {
                let ino =
                    self.lookup(descriptor, address, flags & !(AT_EMPTY_PATH | AT_NO_AUTOMOUNT))?;
                self.machine.fs().metadata(ino)
            }
            None if path.is_some() && int(descriptor) == libc::AT_FDCWD => {
                self.machine.fs().metadata(self.process.directory)
            }
            None => self.machine.metadata(self.handle(descriptor)?),
        };
        let Metadata { kind, number, permissions, links, length, modified } = metadata;
        let device = 1;
        let stat = CStructBuilder::default().words([device, number, links]);
        let stat = stat.u32(file_type(kind) | permissions).u32(USER).u32(USER).pad_to(48);
        let stat = stat.words([length, PAGE, length.next_multiple_of(PAGE) / 512]);
        let stat = stat.time(modified, 1).time(modified, 1).time(modified, 1);
        self.tracee.write(to, &stat.pad_to(size_of::<libc::stat>()).0)?;
        Ok(0)
    }

    pub(super) fn statfs(&mut self, to: u64) -> SyscallResult {
        const EXT4: u64 = 0xef53;
        let (blocks, files) = (self.machine.fs().capacity() / PAGE, ResourceLimit::Files.maximum());
        let (id, longest_name) = (0, 255);
        let fields = [EXT4, PAGE, blocks, blocks, blocks, files, files, id, longest_name, PAGE];
        self.tracee
            .put(to, CStructBuilder::default().words(fields).pad_to(size_of::<libc::statfs>()))
    }

    pub(super) fn access(&mut self, directory: u64, path: u64, mode: i32) -> SyscallResult {
        let ino = self.lookup(directory, path, 0)?;
        let fs = self.machine.fs();
        if mode & libc::W_OK != 0 && !fs.is_writable(ino) {
            return fail(libc::EROFS);
        }
        let granted = (fs.metadata(ino).permissions >> 6).cast_signed();
        if mode & !granted == 0 { Ok(0) } else { fail(libc::EACCES) }
    }

    pub(super) fn chmod(&mut self, ino: InodeId, mode: u64) -> SyscallResult {
        self.machine.fs().set_permissions(ino, mode as u32 & 0o7777)?;
        Ok(0)
    }

    /// Implements `utimensat`. Only the modification time is stored.
    pub(super) fn set_times(
        &mut self,
        directory: u64,
        path: u64,
        times: u64,
        flags: i32,
    ) -> SyscallResult {
        let ino =
            if path == 0 { self.file(directory)? } else { self.lookup(directory, path, flags)? };
        let nanos = if times == 0 {
            libc::UTIME_NOW
        } else {
            self.tracee.read_words::<4>(times)?[3].cast_signed()
        };
        let date = match nanos {
            libc::UTIME_OMIT => return Ok(0),
            libc::UTIME_NOW => None,
            _ => self.tracee.read_time(times + 16, 1)?,
        };
        self.machine.fs().set_modified(ino, date)?;
        Ok(0)
    }
}
