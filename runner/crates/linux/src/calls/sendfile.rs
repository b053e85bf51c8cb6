//! The `sendfile` system call.

use sim_os::{FileKind, SeekOrigin};

use super::io::{TransferOptions, non_negative};
use crate::abi::GuestPtr;
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, fail, unsupported};

/// The number of bytes that are read at a time, so that little is read in vain when a socket is full.
const CHUNK: u64 = 65_536;

impl Guest {
    /// Copies until the destination is full. The call only blocks if nothing fits, as sendfile(2) allows.
    pub(super) fn send_file(
        &mut self,
        [to, from]: [u64; 2],
        offset: Option<GuestPtr<u64>>,
        count: u64,
    ) -> SyscallResult {
        let (from, to) = (self.handle(from)?, self.handle(to)?);
        let flags = self.machine.flags(to);
        if !flags.write {
            return fail(libc::EBADF);
        }
        if flags.append || self.machine.metadata(from).kind != FileKind::File {
            return fail(libc::EINVAL);
        }
        if flags.synchronous {
            return unsupported("to a file that is open with O_SYNC or O_DSYNC");
        }
        let start = match offset {
            Some(offset) => non_negative(self.tracee.load(offset)?)?,
            None => self.machine.seek(from, SeekOrigin::Current, 0)?,
        };
        let mut sent = 0;
        loop {
            let bytes =
                self.machine.read_at(from, start + sent, CHUNK.min(count - sent) as usize)?;
            if bytes.is_empty() {
                break;
            }
            match self.try_write(to, &bytes, TransferOptions::default()) {
                Err(SyscallError::Errno(_)) if sent > 0 => break,
                Err(SyscallError::Errno(libc::EAGAIN)) => {
                    return self.would_block(to, 0, libc::SO_SNDTIMEO);
                }
                Err(SyscallError::Errno(libc::EPIPE)) => {
                    return self.signal_thread(self.current, libc::SIGPIPE).and(fail(libc::EPIPE));
                }
                result => sent += result? as u64,
            }
        }
        match offset {
            Some(offset) => self.tracee.store(offset, start + sent)?,
            None => self.machine.seek(from, SeekOrigin::Current, sent.cast_signed())?,
        };
        Ok(self.transferred(sent))
    }
}
