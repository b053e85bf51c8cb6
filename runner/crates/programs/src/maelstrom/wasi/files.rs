//! The WASI functions for file descriptors and paths.

use sim_os::{
    FileHandle, FileKind, InodeId, Metadata, OpenFlags, OpenOptions, ResourceLimit, SeekOrigin,
    SyncScope,
};

use super::errno::{BADF, INVAL, NOSPC, NOTDIR, OK};
use super::memory::Memory;
use super::{BlockedCall, CallResult, WasiCallError, WasiState};

/// The file descriptor of the preopened root directory. It comes right after the three standard streams.
const ROOT: u64 = 3;

/// The `fdflags` of a descriptor.
const APPEND: u64 = 1;
const DSYNC: u64 = 2;
const NON_BLOCKING: u64 = 4;
const SYNC: u64 = 16;

/// The `oflags` of `path_open`.
const CREATE: u64 = 1;
const DIRECTORY: u64 = 2;
const EXCLUSIVE: u64 = 4;
const TRUNCATE: u64 = 8;

/// The bits in WASI's `rights` mask that grant read and write access.
const READ: u64 = 1 << 1;
const WRITE: u64 = 1 << 6;

impl WasiState {
    /// Returns the open file that a descriptor refers to.
    pub(super) fn handle(&self, descriptor: u64) -> Result<FileHandle, WasiCallError> {
        Ok(self.descriptors.get(u32::try_from(descriptor).unwrap_or(u32::MAX))?)
    }

    /// Decodes a path that is passed as three arguments: a directory descriptor, a string address and a string length.
    /// Returns the base directory's inode and the path string.
    fn path(&self, memory: &Memory<'_>, args: &[u64]) -> Result<(InodeId, String), WasiCallError> {
        let base = self.machine.ino(self.handle(args[0])?).ok_or(WasiCallError::Errno(NOTDIR))?;
        Ok((base, memory.text(args[1], args[2])?))
    }

    fn resolve(&mut self, memory: &Memory<'_>, args: [u64; 3]) -> Result<InodeId, WasiCallError> {
        let (base, path) = self.path(memory, &args)?;
        Ok(self.machine.fs().resolve(base, &path, true)?)
    }

    pub(super) fn path_open(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [base, _, at, length, how, rights, _, flags, result] = *args else { return Ok(INVAL) };
        let (base, path) = self.path(memory, &[base, at, length])?;
        let options = OpenOptions {
            flags: OpenFlags {
                read: rights & READ != 0,
                write: rights & WRITE != 0 && how & DIRECTORY == 0,
                append: flags & APPEND != 0,
                nonblocking: false,
                synchronous: flags & (DSYNC | SYNC) != 0,
            },
            create: (how & CREATE != 0).then_some(0o644),
            exclusive: how & EXCLUSIVE != 0,
            truncate: how & TRUNCATE != 0,
            directory: how & DIRECTORY != 0,
            no_follow: false,
        };
        let handle = self.machine.open(base, &path, options)?;
        // If neither right was requested, allow both reading and writing. Programs without a C library often omit the
        // rights.
        if rights & (READ | WRITE) == 0 {
            *self.machine.flags_mut(handle) =
                OpenFlags { read: true, write: true, ..options.flags };
        }
        memory.put_u32(result, self.descriptors.insert(handle, false)?)?;
        Ok(OK)
    }

    /// Closes a descriptor. Closing a standard stream does nothing, because the simulation needs them to stay open.
    pub(super) fn fd_close(&mut self, _: &mut Memory<'_>, args: &[u64]) -> CallResult {
        if args[0] >= ROOT {
            self.descriptors
                .close(&mut self.machine, u32::try_from(args[0]).unwrap_or(u32::MAX))?;
        }
        Ok(OK)
    }

    pub(super) fn fd_read(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, list, count, length] = *args else { return Ok(INVAL) };
        if descriptor == 0 {
            return self.read_input(memory, [list, count, length]);
        }
        self.read(memory, descriptor, [list, count, length], None)
    }

    pub(super) fn fd_pread(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, list, count, offset, length] = *args else { return Ok(INVAL) };
        self.read(memory, descriptor, [list, count, length], Some(offset))
    }

    /// Reads from `descriptor` into a list of buffers in the program's memory. Stores the number of bytes read at the
    /// address `length`.
    pub(super) fn read(
        &mut self,
        memory: &mut Memory<'_>,
        descriptor: u64,
        [list, count, length]: [u64; 3],
        offset: Option<u64>,
    ) -> CallResult {
        let (handle, buffers) = (self.handle(descriptor)?, memory.buffers(list, count)?);
        let room = buffers.iter().map(|(_, size)| size).sum::<u64>().min(u32::MAX.into());
        let room = usize::try_from(room).unwrap_or(usize::MAX);
        let bytes = match offset {
            Some(offset) => self.machine.read_at(handle, offset, room)?,
            None => self.machine.read(handle, room)?,
        };
        let mut rest = &bytes[..];
        for (at, size) in buffers {
            let size = usize::try_from(size).unwrap_or(usize::MAX).min(rest.len());
            memory.put(at, &rest[..size])?;
            rest = &rest[size..];
        }
        memory.put_u32(length, u32::try_from(bytes.len()).unwrap_or(u32::MAX))?;
        Ok(OK)
    }

    pub(super) fn fd_write(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, list, count, length] = *args else { return Ok(INVAL) };
        self.write(memory, descriptor, [list, count, length], None)
    }

    pub(super) fn fd_pwrite(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, list, count, offset, length] = *args else { return Ok(INVAL) };
        self.write(memory, descriptor, [list, count, length], Some(offset))
    }

    fn write(
        &mut self,
        memory: &mut Memory<'_>,
        descriptor: u64,
        [list, count, length]: [u64; 3],
        offset: Option<u64>,
    ) -> CallResult {
        let handle = self.handle(descriptor)?;
        let limit = match descriptor {
            1 => ResourceLimit::MessageBytes,
            2 => ResourceLimit::LogBytes,
            _ => ResourceLimit::DiskBytes,
        };
        let mut bytes = Vec::new();
        for (at, size) in memory.buffers(list, count)? {
            // Check the size before copying. Buffers may overlap, so their total can be much larger than the program's
            // memory.
            limit.check(bytes.len() as u64 + size)?;
            bytes.extend(memory.bytes(at, size)?);
        }
        if !self.machine.claim_space(handle, offset, bytes.len()) {
            return Ok(NOSPC);
        }
        memory.put_u32(length, u32::try_from(bytes.len()).unwrap_or(u32::MAX))?;
        match offset {
            Some(offset) => self.machine.write_at(handle, offset, &bytes)?,
            None => drop(self.machine.write(handle, &bytes)?),
        }
        let syncs = self.machine.flags(handle).synchronous && !bytes.is_empty();
        if syncs { self.sync(handle, self.machine.last_write(handle)) } else { Ok(OK) }
    }

    pub(super) fn fd_seek(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, distance, from, result] = *args else { return Ok(INVAL) };
        let from = match from {
            0 => SeekOrigin::Start,
            1 => SeekOrigin::Current,
            2 => SeekOrigin::End,
            _ => return Ok(INVAL),
        };
        let position = self.machine.seek(self.handle(descriptor)?, from, distance.cast_signed())?;
        memory.put_u64(result, position)?;
        Ok(OK)
    }

    pub(super) fn fd_tell(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        self.fd_seek(memory, &[args[0], 0, 1, args[1]])
    }

    pub(super) fn fd_sync(&mut self, _: &mut Memory<'_>, args: &[u64]) -> CallResult {
        self.sync(self.handle(args[0])?, SyncScope::ALL)
    }

    pub(super) fn fd_datasync(&mut self, _: &mut Memory<'_>, args: &[u64]) -> CallResult {
        self.sync(self.handle(args[0])?, SyncScope::DATA)
    }

    fn sync(&mut self, handle: FileHandle, scope: SyncScope) -> CallResult {
        Err(WasiCallError::Blocked(BlockedCall::Disk(self.machine.sync_part(handle, scope)?)))
    }

    pub(super) fn fd_fdstat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let handle = self.handle(args[0])?;
        let OpenFlags { append, synchronous, .. } = self.machine.flags(handle);
        let is_non_blocking = args[0] == 0 && !self.input.is_blocking();
        let flags = APPEND * u64::from(append)
            + SYNC * u64::from(synchronous)
            + NON_BLOCKING * u64::from(is_non_blocking);
        let kind = u64::from(file_type(self.machine.metadata(handle).kind));
        memory.put_u64(args[1], kind | flags << 16)?;
        // Report that the descriptor has all rights. When the C library opens a file, it only requests rights that the
        // parent directory's descriptor has.
        memory.put_u64(args[1] + 8, u64::MAX >> 34)?;
        memory.put_u64(args[1] + 16, u64::MAX >> 34)?;
        Ok(OK)
    }

    /// Sets a descriptor's flags. As with `F_SETFL` on Linux, the sync flags cannot be changed after the file is
    /// opened.
    pub(super) fn fd_fdstat_set_flags(&mut self, _: &mut Memory<'_>, args: &[u64]) -> CallResult {
        match args[0] {
            0 => self.input.set_blocking(args[1] & NON_BLOCKING == 0),
            1 | 2 => {}
            file => self.machine.flags_mut(self.handle(file)?).append = args[1] & APPEND != 0,
        }
        Ok(OK)
    }

    pub(super) fn fd_filestat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        put_filestat(memory, args[1], self.machine.metadata(self.handle(args[0])?))
    }

    pub(super) fn path_filestat_get(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> CallResult {
        let ino = self.resolve(memory, [args[0], args[2], args[3]])?;
        put_filestat(memory, args[4], self.machine.fs().metadata(ino))
    }

    pub(super) fn fd_filestat_set_size(&mut self, _: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let handle = self.handle(args[0])?;
        if args[1].cast_signed() < 0 {
            return Ok(INVAL);
        }
        self.machine.truncate(handle, args[1])?;
        Ok(OK)
    }

    pub(super) fn fd_prestat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        is_root(args[0])?;
        // Fill in the `prestat` struct. Tag 0 means a preopened directory, and 1 is the length of its name, `/`.
        memory.put_u32(args[1], 0)?;
        memory.put_u32(args[1] + 4, 1)?;
        Ok(OK)
    }

    pub(super) fn fd_prestat_dir_name(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> CallResult {
        is_root(args[0])?;
        memory.put(args[1], b"/")?;
        Ok(OK)
    }

    pub(super) fn fd_readdir(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [descriptor, buffer, room, from, used] = *args else { return Ok(INVAL) };
        let (handle, room) =
            (self.handle(descriptor)?, usize::try_from(room).unwrap_or(usize::MAX));
        let mut written = Vec::new();
        for (entry, index) in self.machine.list(handle, from)?.iter().zip(from..) {
            if written.len() >= room {
                break;
            }
            written.extend((index + 1).to_le_bytes());
            written.extend(entry.number.to_le_bytes());
            written.extend(u32::try_from(entry.name.len()).unwrap_or(u32::MAX).to_le_bytes());
            written.extend([file_type(entry.kind), 0, 0, 0]);
            written.extend(entry.name.as_bytes());
        }
        // Truncate the entries to fit the buffer. If this cuts off the last entry, the program will request that entry
        // again.
        written.truncate(room);
        self.machine.charge(ResourceLimit::ReadBytes, written.len() as u64)?;
        memory.put(buffer, &written)?;
        memory.put_u32(used, u32::try_from(written.len()).unwrap_or(u32::MAX))?;
        Ok(OK)
    }

    pub(super) fn path_create_directory(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> CallResult {
        let (base, path) = self.path(memory, args)?;
        self.machine.fs().create_directory(base, &path, 0o755)?;
        Ok(OK)
    }

    pub(super) fn path_remove_directory(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> CallResult {
        let (base, path) = self.path(memory, args)?;
        self.machine.fs().remove_directory(base, &path)?;
        Ok(OK)
    }

    pub(super) fn path_unlink_file(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let (base, path) = self.path(memory, args)?;
        self.machine.fs().remove_file(base, &path)?;
        Ok(OK)
    }

    pub(super) fn path_rename(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let (from, to) = (self.path(memory, args)?, self.path(memory, &args[3..])?);
        self.machine.fs().rename((from.0, &from.1), (to.0, &to.1), true)?;
        Ok(OK)
    }

    pub(super) fn path_link(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let ino = self.resolve(memory, [args[0], args[2], args[3]])?;
        let (base, path) = self.path(memory, &args[4..])?;
        self.machine.fs().link(ino, base, &path)?;
        Ok(OK)
    }
}

fn is_root(descriptor: u64) -> Result<(), WasiCallError> {
    if descriptor == ROOT { Ok(()) } else { Err(WasiCallError::Errno(BADF)) }
}

/// Returns the WASI `filetype` code for a kind of file. The standard streams are reported as character devices.
const fn file_type(kind: FileKind) -> u8 {
    match kind {
        FileKind::Directory => 3,
        FileKind::File => 4,
        _ => 2,
    }
}

fn put_filestat(memory: &mut Memory<'_>, at: u64, metadata: Metadata) -> CallResult {
    let Metadata { kind, number, links, length, modified, .. } = metadata;
    let fields = [0, number, file_type(kind).into(), links, length, modified, modified, modified];
    memory.put(at, &fields.map(u64::to_le_bytes).concat())?;
    Ok(OK)
}
