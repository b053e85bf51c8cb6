//! System calls that open, create, rename, remove and list files and directories.

use libc::{
    O_ACCMODE, O_APPEND, O_CLOEXEC, O_CREAT, O_DIRECT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOATIME,
    O_NOCTTY, O_NOFOLLOW, O_NONBLOCK, O_PATH, O_SYNC, O_TMPFILE, O_TRUNC,
};
use sim_os::{Access, FileHandle, FileKind, InodeId, OpenFlags, OpenOptions, SeekOrigin};

use super::check_flags;
use super::descriptors::O_LARGEFILE;
use super::io::non_negative;
use super::status::file_type;
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::procfs::links::PreparedPath;
use crate::termination::{SyscallResult, decline, fail};

const OPEN_FLAGS: i32 = O_ACCMODE
    | O_APPEND
    | O_CLOEXEC
    | O_CREAT
    | O_DIRECT
    | O_DIRECTORY
    | O_EXCL
    | O_LARGEFILE
    | O_NOATIME
    | O_NOCTTY
    | O_NOFOLLOW
    | O_NONBLOCK
    | O_PATH
    | O_SYNC
    | O_TMPFILE
    | O_TRUNC;

/// What a path or a descriptor refers to.
#[derive(Clone, Copy)]
pub(super) enum FileTarget {
    Inode(InodeId),
    /// An open file that is not in the file system, such as a pipe.
    Unnamed(FileHandle),
}

/// Helpers that decode path and descriptor arguments.
impl Guest {
    /// Reads a path argument from the guest's memory. Returns the path and the directory that it is relative to.
    pub(super) fn path(
        &mut self,
        directory: u64,
        address: u64,
    ) -> SyscallResult<(InodeId, String)> {
        self.read_path(directory, address, false).map(|it| (it.base, it.path))
    }

    fn read_path(
        &mut self,
        directory: u64,
        address: u64,
        follows: bool,
    ) -> SyscallResult<PreparedPath> {
        let path = self.tracee.read_string(address)?;
        if self.options.trace_calls {
            self.thread_mut().call.paths.push(path.clone());
        }
        self.note_lookup(&path);
        let base = match int(directory) {
            _ if path.starts_with('/') => InodeId::ROOT,
            libc::AT_FDCWD => self.process.directory,
            _ => self.directory(directory)?,
        };
        self.prepare_path(base, path, follows)
    }

    /// Resolves a path argument to an inode.
    pub(super) fn lookup(
        &mut self,
        directory: u64,
        address: u64,
        flags: i32,
    ) -> SyscallResult<InodeId> {
        match self.lookup_target(directory, address, flags)? {
            FileTarget::Inode(ino) => Ok(ino),
            FileTarget::Unnamed(_) => fail(libc::EINVAL),
        }
    }

    /// Resolves a path argument, which may lead through `/proc` to a file without an inode.
    pub(super) fn lookup_target(
        &mut self,
        directory: u64,
        address: u64,
        flags: i32,
    ) -> SyscallResult<FileTarget> {
        check_flags(flags, libc::AT_SYMLINK_NOFOLLOW | libc::AT_EMPTY_PATH)?;
        let follows = flags & libc::AT_SYMLINK_NOFOLLOW == 0;
        let PreparedPath { base, path, open_file } = self.read_path(directory, address, follows)?;
        if path.is_empty() && flags & libc::AT_EMPTY_PATH != 0 {
            return Ok(FileTarget::Inode(base));
        }
        Ok(match open_file {
            Some(handle) => self.target_of(handle),
            None => FileTarget::Inode(self.machine.fs().resolve(base, &path, follows)?),
        })
    }

    pub(super) fn target_of(&self, handle: FileHandle) -> FileTarget {
        self.machine.named_inode(handle).map_or(FileTarget::Unnamed(handle), FileTarget::Inode)
    }

    /// Looks up a descriptor for a call that uses the file itself, which `O_PATH` does not allow.
    pub(super) fn opened(&self, descriptor: u64) -> SyscallResult<FileHandle> {
        let handle = self.handle(descriptor)?;
        if self.machine.mode(handle).is_path { fail(libc::EBADF) } else { Ok(handle) }
    }

    /// Returns the inode for a descriptor that is expected to refer to a directory. Fails with `ENOTDIR` if the
    /// descriptor has no inode.
    pub(super) fn directory(&self, descriptor: u64) -> SyscallResult<InodeId> {
        self.machine.ino(self.handle(descriptor)?).map_or(fail(libc::ENOTDIR), Ok)
    }

    /// Looks up a descriptor for a call that changes the attributes of its file.
    pub(super) fn opened_target(&self, descriptor: u64) -> SyscallResult<FileTarget> {
        Ok(self.target_of(self.opened(descriptor)?))
    }

    /// Returns the inode of the file or directory that `descriptor` refers to. Fails with `EINVAL` for any other kind
    /// of descriptor.
    pub(super) fn file(&self, descriptor: u64) -> SyscallResult<InodeId> {
        self.machine.ino(self.opened(descriptor)?).map_or(fail(libc::EINVAL), Ok)
    }

    pub(super) const fn permissions(&self, mode: u64) -> u32 {
        mode as u32 & 0o7777 & !self.process.umask
    }
}

impl Guest {
    pub(super) fn open(
        &mut self,
        directory: u64,
        path: u64,
        flags: i32,
        mode: u64,
    ) -> SyscallResult {
        if let Some(pipe) = self.thread().call.files.opening {
            return self.finish_opening_pipe(pipe, flags);
        }
        let follows = flags & O_NOFOLLOW == 0 && flags & (O_CREAT | O_EXCL) != O_CREAT | O_EXCL;
        let PreparedPath { base, path, open_file } = self.read_path(directory, path, follows)?;
        check_flags(flags, OPEN_FLAGS)?;
        let has = |flag: i32| flags & flag != 0;
        let options = OpenOptions {
            flags: OpenFlags {
                read: matches!(flags & O_ACCMODE, libc::O_RDONLY | libc::O_RDWR),
                write: matches!(flags & O_ACCMODE, libc::O_WRONLY | libc::O_RDWR),
                append: has(O_APPEND),
                nonblocking: has(O_NONBLOCK),
                synchronous: has(O_DSYNC),
            },
            create: has(O_CREAT).then(|| self.permissions(mode)),
            exclusive: has(O_EXCL),
            truncate: has(O_TRUNC),
            directory: has(O_DIRECTORY),
            no_follow: has(O_NOFOLLOW),
        };
        let linked = open_file.and_then(|file| self.machine.named_inode(file));
        let fs = self.machine.fs();
        let handle = if has(O_PATH) {
            let ino = linked.map_or_else(|| fs.resolve(base, &path, !options.no_follow), Ok)?;
            if options.directory && fs.metadata(ino).kind != FileKind::Directory {
                return fail(libc::ENOTDIR);
            }
            self.machine.open_inode(ino, OpenFlags::default())
        } else if has(O_TMPFILE & !O_DIRECTORY) {
            if !options.flags.write || !options.directory || has(O_CREAT) {
                return fail(libc::EINVAL);
            }
            let (parent, permissions) = (fs.resolve(base, &path, true)?, self.permissions(mode));
            let ino = self.machine.fs().create_unnamed(parent, permissions, !options.exclusive)?;
            self.machine.open_inode(ino, options.flags)
        } else if let Some(file) = open_file {
            self.machine.reopen(file, options)?.map_or(fail(libc::ENXIO), Ok)?
        } else {
            self.machine.open(base, &path, options)?
        };
        if self.machine.awaits_other_end(handle) {
            self.thread_mut().call.files.opening = Some(handle);
            return self.finish_opening_pipe(handle, flags);
        }
        let mode = self.machine.mode_mut(handle);
        mode.is_path = has(O_PATH);
        mode.is_direct = has(O_DIRECT);
        mode.syncs_data_only = flags & O_SYNC == O_DSYNC;
        self.add_descriptor(handle, flags)
    }

    /// Gives a descriptor to one end of a named pipe, once the other end has been opened; see fifo(7).
    fn finish_opening_pipe(&mut self, pipe: FileHandle, flags: i32) -> SyscallResult {
        if self.machine.awaits_other_end(pipe) {
            if flags & O_NONBLOCK == 0 {
                let wait = self.change_of(&[pipe]);
                return Err(self.block(wait));
            }
            if self.machine.flags(pipe).write {
                return fail(libc::ENXIO);
            }
        }
        self.thread_mut().call.files.opening = None;
        self.add_descriptor(pipe, flags)
    }

    pub(super) fn make_node(&mut self, directory: u64, path: u64, mode: u64) -> SyscallResult {
        let kind = match mode as u32 & libc::S_IFMT {
            0 | libc::S_IFREG => FileKind::File,
            libc::S_IFIFO => FileKind::Pipe,
            libc::S_IFSOCK => FileKind::Socket,
            libc::S_IFCHR | libc::S_IFBLK => return decline(libc::EPERM, "to create a device"),
            libc::S_IFDIR => return fail(libc::EPERM),
            _ => return fail(libc::EINVAL),
        };
        let ((base, path), permissions) = (self.path(directory, path)?, self.permissions(mode));
        self.machine.fs().create_node(base, &path, kind, permissions)?;
        Ok(0)
    }

    pub(super) fn symlink(&mut self, target: u64, directory: u64, path: u64) -> SyscallResult {
        let (target, (base, path)) =
            (self.tracee.read_string(target)?, self.path(directory, path)?);
        self.machine.fs().create_symlink(base, &path, &target)?;
        Ok(0)
    }

    pub(super) fn make_directory(&mut self, directory: u64, path: u64, mode: u64) -> SyscallResult {
        let ((base, path), permissions) = (self.path(directory, path)?, self.permissions(mode));
        // A directory only gets the set-group-ID bit from its parent.
        self.machine.fs().create_directory(base, &path, permissions & 0o1777)?;
        Ok(0)
    }

    pub(super) fn remove(&mut self, directory: u64, path: u64, flags: i32) -> SyscallResult {
        let (base, path) = self.path(directory, path)?;
        match flags {
            0 => self.machine.fs().remove_file(base, &path)?,
            libc::AT_REMOVEDIR => self.machine.fs().remove_directory(base, &path)?,
            _ => return fail(libc::EINVAL),
        }
        Ok(0)
    }

    pub(super) fn rename(&mut self, paths: [u64; 4], flags: u32) -> SyscallResult {
        check_flags(flags.cast_signed(), libc::RENAME_NOREPLACE.cast_signed())?;
        let (from, to) = (self.path(paths[0], paths[1])?, self.path(paths[2], paths[3])?);
        self.machine.fs().rename((from.0, &from.1), (to.0, &to.1), flags == 0)?;
        Ok(0)
    }

    pub(super) fn link(&mut self, paths: [u64; 4], flags: i32) -> SyscallResult {
        check_flags(flags, libc::AT_SYMLINK_FOLLOW | libc::AT_EMPTY_PATH)?;
        let no_follow =
            if flags & libc::AT_SYMLINK_FOLLOW == 0 { libc::AT_SYMLINK_NOFOLLOW } else { 0 };
        let ino = self.lookup(paths[0], paths[1], no_follow | (flags & libc::AT_EMPTY_PATH))?;
        let (base, path) = self.path(paths[2], paths[3])?;
        self.machine.fs().link(ino, base, &path)?;
        Ok(0)
    }

    pub(super) fn truncate_path(&mut self, path: u64, length: u64) -> SyscallResult {
        let ino = self.lookup(libc::AT_FDCWD as u64, path, 0)?;
        let fs = self.machine.fs();
        if fs.metadata(ino).kind == FileKind::File {
            fs.check_access(ino, Access::WRITE)?;
        }
        fs.truncate(ino, non_negative(length)?)?;
        Ok(0)
    }

    pub(super) fn read_link(
        &mut self,
        directory: u64,
        path: u64,
        buffer: u64,
        size: u64,
    ) -> SyscallResult {
        if int(size) <= 0 {
            return fail(libc::EINVAL);
        }
        let empty_path = if int(directory) == libc::AT_FDCWD { 0 } else { libc::AT_EMPTY_PATH };
        let ino = self.lookup(directory, path, libc::AT_SYMLINK_NOFOLLOW | empty_path)?;
        let target = self.machine.fs().link_target(ino)?.as_bytes();
        let target = &target[..target.len().min(int(size) as usize)];
        self.tracee.write(buffer, target)?;
        Ok(target.len() as u64)
    }

    pub(super) fn current_directory(&mut self, buffer: u64, size: u64) -> SyscallResult {
        let Some(path) = self.machine.fs().path_of(self.process.directory) else {
            return fail(libc::ENOENT);
        };
        let path = path + "\0";
        if path.len() as u64 > size {
            return fail(libc::ERANGE);
        }
        self.tracee.write(buffer, path.as_bytes())?;
        Ok(path.len() as u64)
    }

    pub(crate) fn change_directory(&mut self, ino: InodeId) -> SyscallResult {
        let fs = self.machine.fs();
        if fs.metadata(ino).kind != FileKind::Directory {
            return fail(libc::ENOTDIR);
        }
        fs.check_access(ino, Access::EXECUTE)?;
        fs.retain(ino);
        fs.release(std::mem::replace(&mut self.process.directory, ino));
        Ok(0)
    }

    pub(super) fn list_directory(
        &mut self,
        descriptor: u64,
        buffer: u64,
        size: u64,
    ) -> SyscallResult {
        self.directory(descriptor)?;
        let handle = self.opened(descriptor)?;
        let mut position = self.machine.seek(handle, SeekOrigin::Current, 0)?;
        let mut records = Vec::new();
        for entry in self.machine.list(handle, position)? {
            // A `linux_dirent64` consists of a 19-byte header followed by a NUL-terminated name.
            let length = (19 + entry.name.len() + 1).next_multiple_of(8);
            if records.len() + length > size as u32 as usize {
                if records.is_empty() {
                    return fail(libc::EINVAL);
                }
                break;
            }
            position += 1;
            let record =
                CStructBuilder::default().words([entry.number, position]).u16(length as u16);
            let record = record.bytes(&[(file_type(entry.kind) >> 12) as u8]);
            records.extend(record.bytes(entry.name.as_bytes()).pad_to(length).0);
        }
        self.tracee.write(buffer, &records)?;
        self.machine.seek(handle, SeekOrigin::Start, position.cast_signed())?;
        Ok(records.len() as u64)
    }
}
