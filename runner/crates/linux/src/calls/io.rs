//! Reading, writing and syncing open files.

use libc::{
    FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE, MSG_DONTWAIT, MSG_WAITALL,
    RWF_APPEND, RWF_DSYNC, RWF_NOWAIT, RWF_SYNC,
};
use sim_core::files::SECTOR;
use sim_os::{
    Errno, Error, FileHandle, FileKind, FileSystem, Machine, Readiness, ResourceLimit, SeekOrigin,
    SyncScope, SyncTicket,
};

use crate::abi::{field, int};
use crate::guest::Guest;
use crate::scheduler::BusyWaitBackoff;
use crate::sockets::{Destination, LONGEST_WAIT_FOR_ALL};
use crate::termination::{SyscallError, SyscallResult, decline, fail, unsupported};
use crate::thread::WaitCondition;

/// The maximum number of bytes in one read or write. Longer transfers are truncated, just as Linux truncates them at 2
/// GiB. This is larger than the normal limit on disk space, so an oversized write still exceeds that limit after
/// truncation.
const LONGEST_TRANSFER: u64 = 2 * ResourceLimit::DiskBytes.maximum();

/// The maximum number of buffers in a vectored read or write (`UIO_MAXIOV`).
const MAX_BUFFERS: u64 = 1_024;

/// How much of a write to a stream is copied at once. It exceeds the buffer of any pipe or socket, which therefore accepts as
/// much as it would of the whole. Copying all that remains after each wait would take quadratic time.
const STREAM_PIECE: usize = sim_os::SOCKET_CAPACITY + 1;

const WOULD_BLOCK: Error = Error::Errno(Errno::Again);

/// The memory that a call reads into or writes from.
#[derive(Clone, Copy)]
pub(super) enum IoBuffers {
    /// A single buffer, given by its address and length.
    One(u64, u64),
    /// The address of an array of `iovec`, and its length.
    Many(u64, u64),
}

/// The optional arguments of a read, write, send or receive.
#[derive(Clone, Copy, Default)]
pub(super) struct TransferOptions {
    /// The file offset to use, or `None` to use the file's current position.
    pub(super) offset: Option<u64>,
    /// The flags of `send` and `recv`.
    pub(super) flags: i32,
    /// The destination of a datagram, or `None` to send it to the socket's connected peer.
    pub(super) to: Option<Destination>,
    /// `RWF_SYNC` or `RWF_DSYNC`, if this write is synchronous whatever the flags of the file.
    pub(super) sync: i32,
    /// `RWF_APPEND`.
    pub(super) appends: bool,
    /// `RWF_NOWAIT`.
    pub(super) never_waits: bool,
    /// Whether a read drops its bytes, which is what `MSG_TRUNC` means for TCP.
    pub(super) discards: bool,
}

impl Guest {
    pub(super) fn read(
        &mut self,
        descriptor: u64,
        to: IoBuffers,
        offset: Option<u64>,
    ) -> SyscallResult {
        self.read_with(self.handle(descriptor)?, to, at(offset)?)
    }

    pub(super) fn write(
        &mut self,
        descriptor: u64,
        from: IoBuffers,
        offset: Option<u64>,
    ) -> SyscallResult {
        self.write_with(self.handle(descriptor)?, from, at(offset)?)
    }

    pub(super) fn read_with(
        &mut self,
        handle: FileHandle,
        to: IoBuffers,
        options: TransferOptions,
    ) -> SyscallResult {
        self.check_alignment(handle, to, options)?;
        self.read_into(handle, self.buffers(to)?, options)
    }

    /// Reads from a socket. With `MSG_WAITALL`, it takes several attempts to fill buffers that exceed the socket's own.
    pub(super) fn read_socket(
        &mut self,
        handle: FileHandle,
        to: IoBuffers,
        mut options: TransferOptions,
    ) -> SyscallResult {
        let buffers = self.buffers(to)?;
        let room: usize = buffers.iter().map(|(_, length)| length).sum();
        if options.flags & (MSG_WAITALL | MSG_DONTWAIT | libc::MSG_PEEK) != MSG_WAITALL
            || room <= LONGEST_WAIT_FOR_ALL
            || self.machine.flags(handle).nonblocking
        {
            return self.read_into(handle, buffers, options);
        }
        options.flags &= !MSG_WAITALL;
        loop {
            let done = self.thread().call.written;
            // An error is left for the next call, and files end a read.
            let has_error = self.machine.readiness(handle).intersects(Readiness::ERROR)
                && self.sockets.available(&self.machine, handle) == 0;
            if done == room as u64
                || done > 0 && has_error
                || !self.sockets.received_files.is_empty()
            {
                return Ok(done);
            }
            match self.read_into(handle, skip(&buffers, done as usize), options) {
                Ok(0) => return Ok(done),
                Ok(length) => self.thread_mut().call.written += length,
                Err(SyscallError::Errno(_) | SyscallError::Restart) if done > 0 => return Ok(done),
                Err(error) => return Err(error),
            }
        }
    }

    fn read_into(
        &mut self,
        handle: FileHandle,
        buffers: Vec<(u64, usize)>,
        options: TransferOptions,
    ) -> SyscallResult {
        let room = buffers.iter().map(|(_, length)| length).sum();
        let bytes = match self.try_read(handle, room, options) {
            Err(SyscallError::Errno(libc::EAGAIN)) => {
                return self.would_block(handle, options.flags, libc::SO_RCVTIMEO);
            }
            result => result?,
        };
        let mut rest = &bytes[..];
        for (address, length) in buffers.into_iter().filter(|_| !options.discards) {
            let (part, later) = rest.split_at(length.min(rest.len()));
            match self.tracee.write(address, part) {
                Err(SyscallError::Errno(_)) => {
                    return self.unread(handle, options, bytes.len(), rest.len());
                }
                result => result?,
            }
            rest = later;
        }
        Ok(self.transferred(bytes.len() as u64))
    }

    fn try_read(
        &mut self,
        handle: FileHandle,
        room: usize,
        options: TransferOptions,
    ) -> SyscallResult<Vec<u8>> {
        self.unread_file.take_if(|file| self.machine.ino(handle) == Some(*file));
        match options.offset {
            Some(offset) => Ok(self.machine.read_at(handle, offset, room)?),
            None if self.event_files.contains_key(&handle) => self.read_event_file(handle, room),
            None if self.sockets.contains(handle) => {
                self.sockets.receive(&mut self.machine, handle, room, options.flags)
            }
            None => Ok(self.machine.read(handle, room)?),
        }
    }

    /// Handles a read whose destination buffer turned out to be invalid. As on Linux, the bytes that could not be
    /// copied remain available for the next read.
    fn unread(
        &mut self,
        handle: FileHandle,
        options: TransferOptions,
        read: usize,
        left: usize,
    ) -> SyscallResult {
        if self.machine.ino(handle).is_none() {
            return unsupported("with an invalid buffer");
        }
        if options.offset.is_none() {
            self.machine.seek(handle, SeekOrigin::Current, -(left as i64))?;
        }
        if read > left { Ok((read - left) as u64) } else { fail(libc::EFAULT) }
    }

    pub(super) fn write_with(
        &mut self,
        handle: FileHandle,
        from: IoBuffers,
        options: TransferOptions,
    ) -> SyscallResult {
        // Only some file systems can do buffered writes without waiting, and ext4 is not among them.
        if options.never_waits
            && self.machine.ino(handle).is_some()
            && !self.machine.mode(handle).is_direct
        {
            return decline(libc::EOPNOTSUPP, "with RWF_NOWAIT");
        }
        if self.thread().call.ticket.is_none() {
            self.check_alignment(handle, from, options)?;
            let result = self.write_rest(handle, from, options);
            // If some bytes were written before an error or a signal, report the partial write instead.
            let is_partial = self.thread().call.written > 0
                && matches!(result, Err(SyscallError::Errno(_) | SyscallError::Restart));
            if !is_partial {
                result?;
            }
        }
        let written = self.thread().call.written;
        if written > 0
            && let Some(mut scope) = scope_of_write(&self.machine, handle, options.sync)
        {
            if self.thread().call.is_divided {
                scope.bytes.start = scope.bytes.end.saturating_sub(written);
            }
            self.sync(handle, scope)?;
        }
        Ok(self.transferred(written))
    }

    /// Writes the remaining bytes, skipping any that were written before the call last blocked.
    fn write_rest(
        &mut self,
        handle: FileHandle,
        from: IoBuffers,
        mut options: TransferOptions,
    ) -> SyscallResult<()> {
        let done = self.thread().call.written;
        let buffers = skip(&self.buffers(from)?, done as usize);
        let is_stream =
            matches!(self.machine.metadata(handle).kind, FileKind::Pipe | FileKind::Socket);
        let most = if self.machine.has_bounded_buffer(handle) { STREAM_PIECE } else { usize::MAX };
        let mut bytes = Vec::new();
        for (address, length) in buffers {
            bytes.extend(self.tracee.read(address, length.min(most - bytes.len()))?);
        }
        if self.thread().call.is_divided {
            options.offset = options.offset.map(|offset| offset + done);
        } else if let Some(length) = self.first_part_of_write(handle, bytes.len(), options) {
            let written = self.try_write(handle, &bytes[..length], options)?;
            let call = &mut self.thread_mut().call;
            (call.written, call.is_divided) = (written as u64, true);
            self.divided_write = Some(self.current);
            return Err(SyscallError::Wait(WaitCondition::Woken));
        }
        match self.try_write(handle, &bytes, options) {
            Ok(written) => {
                self.thread_mut().call.written += written as u64;
                if !is_stream || written == bytes.len() {
                    return Ok(());
                }
            }
            Err(SyscallError::Errno(libc::EAGAIN)) => {}
            Err(SyscallError::Errno(libc::EPIPE))
                if options.flags & libc::MSG_NOSIGNAL == 0
                    && !self.sockets.get(handle).is_ok_and(|it| it.kind() == libc::SOCK_DGRAM) =>
            {
                return self.signal_thread(self.current, libc::SIGPIPE).and(fail(libc::EPIPE));
            }
            Err(other) => return Err(other),
        }
        self.would_block(handle, options.flags, libc::SO_SNDTIMEO)
    }

    pub(super) fn try_write(
        &mut self,
        handle: FileHandle,
        bytes: &[u8],
        mut options: TransferOptions,
    ) -> SyscallResult<usize> {
        if options.appends && self.machine.ino(handle).is_some() {
            match &mut options.offset {
                Some(offset) => *offset = self.machine.metadata(handle).length,
                None => drop(self.machine.seek(handle, SeekOrigin::End, 0)?),
            }
        }
        if self.write_sdk_output(handle, bytes)? {
            return Ok(bytes.len());
        }
        if !self.machine.claim_space(handle, options.offset, bytes.len()) {
            return fail(libc::ENOSPC);
        }
        match options.offset {
            // On Linux, `O_APPEND` overrides the offset; see the BUGS section of pwrite(2).
            Some(offset) => {
                let end = self.machine.metadata(handle).length;
                let offset = if self.machine.flags(handle).append { end } else { offset };
                Ok(self.machine.write_at(handle, offset, bytes).map(|()| bytes.len())?)
            }
            None if self.sockets.contains(handle) => {
                let sender = (self.process.pid, self.process.job);
                self.sockets.send(&mut self.machine, handle, bytes, options.to, sender)
            }
            None => Ok(self.machine.write(handle, bytes)?),
        }
    }

    /// Blocks the thread until the file is ready, or fails with `EAGAIN` if the call must not wait. `timeout`
    /// identifies the socket option that limits how long to wait.
    pub(super) fn would_block<T>(
        &mut self,
        handle: FileHandle,
        flags: i32,
        timeout: i32,
    ) -> SyscallResult<T> {
        if self.machine.flags(handle).nonblocking || flags & MSG_DONTWAIT != 0 {
            self.note_empty_poll();
            return fail(libc::EAGAIN);
        }
        let mut wait = self.change_of(&[handle]);
        // Connecting or sending can also depend on the queue of another socket.
        if timeout == libc::SO_SNDTIMEO {
            wait = self.any_change();
        }
        match self.sockets.get(handle).ok().and_then(|socket| socket.options.timeout(timeout)) {
            Some(timeout) => self.sleep(wait, Some(timeout)).and(fail(libc::EAGAIN)),
            None => Err(self.block(wait)),
        }
    }

    /// Resets the thread's busy-wait backoff if any data was transferred, and returns `length`.
    pub(super) fn transferred(&mut self, length: u64) -> u64 {
        if length > 0 {
            self.thread_mut().backoff = BusyWaitBackoff::default();
        }
        length
    }

    /// Returns the address and length of each buffer, truncating the buffers so that their total length does not exceed
    /// `LONGEST_TRANSFER`.
    pub(super) fn buffers(&self, buffers: IoBuffers) -> SyscallResult<Vec<(u64, usize)>> {
        let buffers = match buffers {
            IoBuffers::One(address, length) => vec![(address, length)],
            IoBuffers::Many(_, count) if count > MAX_BUFFERS => return fail(libc::EINVAL),
            IoBuffers::Many(address, count) => {
                let array = self.tracee.read(address, 16 * count as usize)?;
                array.chunks(16).map(|it| (field(it, 0, 8), field(it, 8, 8))).collect()
            }
        };
        let mut left = LONGEST_TRANSFER;
        let shortened = buffers.into_iter().map(|(address, length)| {
            let length = length.min(left);
            left -= length;
            (address, length as usize)
        });
        Ok(shortened.collect())
    }

    /// With `O_DIRECT`, the offset and the buffers must be aligned to the device's sectors; see open(2).
    pub(super) fn check_alignment(
        &mut self,
        handle: FileHandle,
        buffers: IoBuffers,
        options: TransferOptions,
    ) -> SyscallResult<()> {
        if !self.machine.mode(handle).is_direct || self.machine.ino(handle).is_none() {
            return Ok(());
        }
        let offset = options.offset.unwrap_or(self.machine.seek(handle, SeekOrigin::Current, 0)?);
        // A short read leaves the position at the end of the file, where the next read must still return 0.
        let is_at_end = offset == self.machine.metadata(handle).length;
        let buffers = self.buffers(buffers)?.into_iter().filter(|(_, length)| *length > 0);
        let mut bounds = buffers
            .flat_map(|(address, length)| [address, length as u64])
            .chain((!is_at_end).then_some(offset));
        if bounds.all(|it| it.is_multiple_of(SECTOR as u64)) { Ok(()) } else { fail(libc::EINVAL) }
    }

    pub(super) fn sync(&mut self, handle: FileHandle, scope: SyncScope) -> SyscallResult {
        self.await_sync(|machine| machine.sync_part(handle, scope))
    }

    /// Starts disk syncs by calling `request_syncs`, and blocks until they complete.
    pub(super) fn sync_with(
        &mut self,
        request_syncs: impl FnOnce(&mut FileSystem) -> sim_os::Result<()>,
    ) -> SyscallResult {
        self.await_sync(|machine| request_syncs(machine.fs()).map(|()| machine.barrier()))
    }

    /// A blocked system call is retried, so `start` is only called on its first attempt.
    fn await_sync(
        &mut self,
        start: impl FnOnce(&mut Machine) -> sim_os::Result<SyncTicket>,
    ) -> SyscallResult {
        let ticket = match self.thread().call.ticket {
            Some(ticket) => ticket,
            None => start(&mut self.machine)?,
        };
        self.thread_mut().call.ticket = Some(ticket);
        match self.machine.finish_sync(ticket) {
            Err(WOULD_BLOCK) => {
                Err(SyscallError::Wait(WaitCondition::Disk(self.machine.changes())))
            }
            result => {
                self.machine.charge(ResourceLimit::WakeUps, 1)?;
                if result.is_err() && self.machine.fs().disk().is_full() {
                    return fail(libc::ENOSPC);
                }
                Ok(result.map(|()| 0)?)
            }
        }
    }

    /// Validates the arguments of `sync_file_range`.
    pub(super) fn check_file_range(
        &self,
        descriptor: u64,
        [offset, length]: [u64; 2],
        flags: u32,
    ) -> SyscallResult {
        const KNOWN: u32 = libc::SYNC_FILE_RANGE_WAIT_BEFORE
            | libc::SYNC_FILE_RANGE_WRITE
            | libc::SYNC_FILE_RANGE_WAIT_AFTER;
        let handle = self.handle(descriptor)?;
        non_negative(non_negative(offset)? + non_negative(length)?)?;
        match self.machine.ino(handle) {
            _ if flags & !KNOWN != 0 => fail(libc::EINVAL),
            Some(_) => Ok(0),
            None => fail(libc::ESPIPE),
        }
    }

    pub(super) fn seek(&mut self, descriptor: u64, distance: u64, whence: u64) -> SyscallResult {
        let handle = self.opened(descriptor)?;
        let length = self.machine.metadata(handle).length;
        let (from, distance) = match int(whence) {
            libc::SEEK_SET => (SeekOrigin::Start, distance),
            libc::SEEK_CUR => (SeekOrigin::Current, distance),
            libc::SEEK_END => (SeekOrigin::End, distance),
            // Treat the whole file as data with no holes, which lseek(2) allows.
            libc::SEEK_DATA | libc::SEEK_HOLE if distance >= length => return fail(libc::ENXIO),
            libc::SEEK_DATA => (SeekOrigin::Start, distance),
            libc::SEEK_HOLE => (SeekOrigin::End, 0),
            _ => return fail(libc::EINVAL),
        };
        Ok(self.machine.seek(handle, from, distance.cast_signed())?)
    }

    pub(super) fn truncate_descriptor(&mut self, descriptor: u64, length: u64) -> SyscallResult {
        self.machine.truncate(self.opened(descriptor)?, non_negative(length)?)?;
        Ok(0)
    }

    pub(super) fn allocate(
        &mut self,
        descriptor: u64,
        mode: u64,
        offset: u64,
        length: u64,
    ) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let end = non_negative(offset)? + non_negative(length)?;
        let (action, keeps_size) =
            (int(mode) & !FALLOC_FL_KEEP_SIZE, int(mode) & FALLOC_FL_KEEP_SIZE != 0);
        let ino = match action {
            _ if length == 0 => return fail(libc::EINVAL),
            _ if !self.machine.flags(handle).write => return fail(libc::EBADF),
            FALLOC_FL_PUNCH_HOLE if !keeps_size => return fail(libc::EOPNOTSUPP),
            0 | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE => self.file(descriptor)?,
            _ => return unsupported(format!("with the mode {mode:#x}")),
        };
        let fs = self.machine.fs();
        if action != FALLOC_FL_PUNCH_HOLE {
            if !fs.claim_space(ino, offset..end) {
                return fail(libc::ENOSPC);
            }
            fs.reserve(ino, end)?;
        }
        if action != 0 {
            fs.zero(ino, offset..end)?;
        }
        if !keeps_size && end > fs.metadata(ino).length {
            fs.truncate(ino, end)?;
        }
        Ok(0)
    }
}

/// Returns what remains of the buffers after their first `count` bytes.
fn skip(buffers: &[(u64, usize)], mut count: usize) -> Vec<(u64, usize)> {
    let rest = buffers.iter().map(|&(address, length)| {
        let skipped = count.min(length);
        count -= skipped;
        (address + skipped as u64, length - skipped)
    });
    rest.collect()
}

/// Returns what has to be synced after a write, if the file or the flags in `sync` make it synchronous.
pub(super) fn scope_of_write(
    machine: &Machine,
    handle: FileHandle,
    sync: i32,
) -> Option<SyncScope> {
    let is_synchronous = machine.flags(handle).synchronous;
    ((is_synchronous || sync != 0) && machine.ino(handle).is_some()).then(|| {
        let mut scope = machine.last_write(handle);
        scope.all_metadata = is_synchronous && scope.all_metadata || sync & RWF_SYNC != 0;
        scope
    })
}

fn at(offset: Option<u64>) -> SyscallResult<TransferOptions> {
    Ok(TransferOptions {
        offset: offset.map(non_negative).transpose()?,
        ..TransferOptions::default()
    })
}

/// Decodes the offset and the flags of `preadv2` and `pwritev2`.
pub(super) fn flagged(offset: u64, flags: i32) -> SyscallResult<TransferOptions> {
    let sync = flags & (RWF_SYNC | RWF_DSYNC);
    match flags & !(sync | libc::RWF_HIPRI | RWF_APPEND | RWF_NOWAIT) {
        0 => Ok(TransferOptions {
            sync,
            appends: flags & RWF_APPEND != 0,
            never_waits: flags & RWF_NOWAIT != 0,
            flags: if flags & RWF_NOWAIT == 0 { 0 } else { MSG_DONTWAIT },
            ..at((offset != u64::MAX).then_some(offset))?
        }),
        others => decline(libc::EOPNOTSUPP, format!("with the flags {others:#x}")),
    }
}

/// Validates an `off_t` argument, failing with `EINVAL` if it is negative.
pub(super) const fn non_negative(offset: u64) -> SyscallResult {
    if offset.cast_signed() < 0 { fail(libc::EINVAL) } else { Ok(offset) }
}
