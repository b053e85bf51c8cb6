//! Reading, writing and syncing open files.

use std::net::SocketAddrV4;

use sim_os::{Errno, Error, FileSystem, Handle, Kind, Limit, Seek};

use crate::abi::{field, int};
use crate::end::{SyscallError, SyscallResult, fail, unsupported};
use crate::guest::Guest;
use crate::scheduler::Backoff;
use crate::thread::Wait;

/// The maximum size of one read or write, like Linux's 2 GiB limit. It exceeds all of the machine's write limits.
const LONGEST_TRANSFER: u64 = 2 * Limit::DiskBytes.most();

/// `UIO_MAXIOV`.
const MAX_BUFFERS: u64 = 1_024;

const WOULD_BLOCK: Error = Error::Errno(Errno::Again);

/// The memory that a call reads into or writes from.
#[derive(Clone, Copy)]
pub(super) enum Buffers {
    /// An address and a length.
    One(u64, u64),
    /// The address of an array of `iovec`, and its length.
    Many(u64, u64),
}

/// The options of a transfer.
#[derive(Clone, Copy, Default)]
pub(super) struct TransferOptions {
    /// The offset in a file, if it is not the current position.
    pub(super) offset: Option<u64>,
    /// The flags of `send` and `recv`.
    pub(super) flags: i32,
    /// The receiver of a datagram, if it is not the peer of the socket.
    pub(super) to: Option<SocketAddrV4>,
}

impl Guest {
    pub(super) fn read(
        &mut self,
        descriptor: u64,
        to: Buffers,
        offset: Option<u64>,
    ) -> SyscallResult {
        self.read_with(self.handle(descriptor)?, to, at(offset)?)
    }

    pub(super) fn write(
        &mut self,
        descriptor: u64,
        from: Buffers,
        offset: Option<u64>,
    ) -> SyscallResult {
        self.write_with(self.handle(descriptor)?, from, at(offset)?)
    }

    pub(super) fn read_with(
        &mut self,
        handle: Handle,
        to: Buffers,
        how: TransferOptions,
    ) -> SyscallResult {
        let buffers = self.buffers(to)?;
        let room = buffers.iter().map(|(_, length)| length).sum();
        let bytes = match self.try_read(handle, room, how) {
            Err(SyscallError::Errno(libc::EAGAIN)) => {
                return self.would_block(handle, how.flags, libc::SO_RCVTIMEO);
            }
            result => result?,
        };
        let mut rest = &bytes[..];
        for (address, length) in buffers {
            let (part, later) = rest.split_at(length.min(rest.len()));
            match self.tracee.write(address, part) {
                Err(SyscallError::Errno(_)) => {
                    return self.unread(handle, how, bytes.len(), rest.len());
                }
                result => result?,
            }
            rest = later;
        }
        Ok(self.transferred(bytes.len() as u64))
    }

    fn try_read(
        &mut self,
        handle: Handle,
        room: usize,
        how: TransferOptions,
    ) -> SyscallResult<Vec<u8>> {
        match how.offset {
            Some(offset) => Ok(self.machine.read_at(handle, offset, room)?),
            None if self.event_files.contains_key(&handle) => self.read_event_file(handle, room),
            None if self.sockets.contains(handle) => {
                self.sockets.receive(&mut self.machine, handle, room, how.flags)
            }
            None => Ok(self.machine.read(handle, room)?),
        }
    }

    /// Handles a read that hit an invalid buffer. As on Linux, the bytes that could not be copied are not consumed.
    fn unread(
        &mut self,
        handle: Handle,
        how: TransferOptions,
        read: usize,
        left: usize,
    ) -> SyscallResult {
        if self.machine.ino(handle).is_none() {
            return unsupported("with an invalid buffer");
        }
        if how.offset.is_none() {
            self.machine.seek(handle, Seek::Current, -(left as i64))?;
        }
        if read > left { Ok((read - left) as u64) } else { fail(libc::EFAULT) }
    }

    pub(super) fn write_with(
        &mut self,
        handle: Handle,
        from: Buffers,
        how: TransferOptions,
    ) -> SyscallResult {
        if self.thread().call.ticket.is_none() {
            let result = self.write_rest(handle, from, how);
            // If some bytes were written before an error or a signal, report the partial write instead.
            let is_partial = self.thread().call.written > 0
                && matches!(result, Err(SyscallError::Errno(_) | SyscallError::Restart));
            if !is_partial {
                result?;
            }
        }
        let written = self.thread().call.written;
        if written > 0
            && self.machine.flags(handle).synchronous
            && self.machine.ino(handle).is_some()
        {
            self.sync(handle)?;
        }
        Ok(self.transferred(written))
    }

    /// Writes the bytes that earlier attempts at this call did not.
    fn write_rest(
        &mut self,
        handle: Handle,
        from: Buffers,
        how: TransferOptions,
    ) -> SyscallResult<()> {
        let (mut bytes, mut skip) = (Vec::new(), self.thread().call.written as usize);
        for (address, length) in self.buffers(from)? {
            let skipped = skip.min(length);
            bytes.extend(self.tracee.read(address + skipped as u64, length - skipped)?);
            skip -= skipped;
        }
        match self.try_write(handle, &bytes, how) {
            Ok(written) => {
                self.thread_mut().call.written += written as u64;
                let is_stream =
                    matches!(self.machine.metadata(handle).kind, Kind::Pipe | Kind::Socket);
                if !is_stream || written == bytes.len() {
                    return Ok(());
                }
            }
            Err(SyscallError::Errno(libc::EAGAIN)) => {}
            Err(SyscallError::Errno(libc::EPIPE)) if how.flags & libc::MSG_NOSIGNAL == 0 => {
                return self.signal_thread(self.current, libc::SIGPIPE).and(fail(libc::EPIPE));
            }
            Err(other) => return Err(other),
        }
        self.would_block(handle, how.flags, libc::SO_SNDTIMEO)
    }

    fn try_write(
        &mut self,
        handle: Handle,
        bytes: &[u8],
        how: TransferOptions,
    ) -> SyscallResult<usize> {
        match how.offset {
            // On Linux, `O_APPEND` overrides the offset; see the bugs in pwrite(2).
            Some(offset) => {
                let end = self.machine.metadata(handle).length;
                let offset = if self.machine.flags(handle).append { end } else { offset };
                Ok(self.machine.write_at(handle, offset, bytes).map(|()| bytes.len())?)
            }
            None if self.sockets.contains(handle) => {
                self.sockets.send(&mut self.machine, handle, bytes, how.to)
            }
            None => Ok(self.machine.write(handle, bytes)?),
        }
    }

    /// Blocks on a file, or fails with `EAGAIN`. `timeout` names the socket option that limits the wait.
    pub(super) fn would_block<T>(
        &mut self,
        handle: Handle,
        flags: i32,
        timeout: i32,
    ) -> SyscallResult<T> {
        if self.machine.flags(handle).nonblocking || flags & libc::MSG_DONTWAIT != 0 {
            self.note_empty_poll();
            return fail(libc::EAGAIN);
        }
        match self.sockets.get(handle).ok().and_then(|socket| socket.options.timeout(timeout)) {
            Some(timeout) => self.sleep(self.any_change(), Some(timeout)).and(fail(libc::EAGAIN)),
            None => Err(self.block(self.any_change())),
        }
    }

    /// Resets the thread's busy-wait backoff if any data was transferred, and returns `length`.
    fn transferred(&mut self, length: u64) -> u64 {
        if length > 0 {
            self.thread_mut().backoff = Backoff::default();
        }
        length
    }

    /// The address and length of each buffer.
    fn buffers(&self, buffers: Buffers) -> SyscallResult<Vec<(u64, usize)>> {
        let buffers = match buffers {
            Buffers::One(address, length) => vec![(address, length)],
            Buffers::Many(_, count) if count > MAX_BUFFERS => return fail(libc::EINVAL),
            Buffers::Many(address, count) => {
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

    pub(super) fn sync(&mut self, handle: Handle) -> SyscallResult {
        let Some(ino) = self.machine.ino(handle) else { return fail(libc::EINVAL) };
        self.sync_with(|fs| fs.sync(ino))
    }

    /// Requests syncs on the call's first attempt, and then blocks until the disk completes them.
    pub(super) fn sync_with(
        &mut self,
        ask: impl FnOnce(&mut FileSystem) -> sim_os::Result<()>,
    ) -> SyscallResult {
        let ticket = match self.thread().call.ticket {
            Some(ticket) => ticket,
            None => ask(self.machine.fs()).map(|()| self.machine.barrier())?,
        };
        self.thread_mut().call.ticket = Some(ticket);
        match self.machine.finish_sync(ticket) {
            Err(WOULD_BLOCK) => Err(SyscallError::Wait(Wait::Disk(self.machine.changes()))),
            result => {
                self.machine.charge(Limit::WakeUps, 1)?;
                Ok(result.map(|()| 0)?)
            }
        }
    }

    pub(super) fn seek(&mut self, descriptor: u64, distance: u64, whence: u64) -> SyscallResult {
        let handle = self.handle(descriptor)?;
        let length = self.machine.metadata(handle).length;
        let (from, distance) = match int(whence) {
            libc::SEEK_SET => (Seek::Start, distance),
            libc::SEEK_CUR => (Seek::Current, distance),
            libc::SEEK_END => (Seek::End, distance),
            // lseek(2) allows a file system to report no holes.
            libc::SEEK_DATA | libc::SEEK_HOLE if distance >= length => return fail(libc::ENXIO),
            libc::SEEK_DATA => (Seek::Start, distance),
            libc::SEEK_HOLE => (Seek::End, 0),
            _ => return fail(libc::EINVAL),
        };
        Ok(self.machine.seek(handle, from, distance.cast_signed())?)
    }

    pub(super) fn truncate_descriptor(&mut self, descriptor: u64, length: u64) -> SyscallResult {
        self.machine.truncate(self.handle(descriptor)?, non_negative(length)?)?;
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
        match int(mode) {
            _ if length == 0 => fail(libc::EINVAL),
            _ if !self.machine.flags(handle).write => fail(libc::EBADF),
            0 if end > self.machine.metadata(handle).length => {
                self.truncate_descriptor(descriptor, end)
            }
            0 | libc::FALLOC_FL_KEEP_SIZE => Ok(0),
            mode => unsupported(format!("with the mode {mode:#x}")),
        }
    }
}

fn at(offset: Option<u64>) -> SyscallResult<TransferOptions> {
    Ok(TransferOptions {
        offset: offset.map(non_negative).transpose()?,
        ..TransferOptions::default()
    })
}

/// Checks an argument of type `off_t`.
pub(super) const fn non_negative(offset: u64) -> SyscallResult {
    if offset.cast_signed() < 0 { fail(libc::EINVAL) } else { Ok(offset) }
}
