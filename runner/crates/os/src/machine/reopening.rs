//! Opens further ends of a pipe, either by its name (see fifo(7)) or through another open file.

use super::{FileHandle, KernelObject, Machine, OpenFlags, PipeId};
use crate::pipe::Pipe;
use crate::{Device, Errno, InodeId, OpenOptions, Result};

/// What an open end of a named pipe has in addition to that of an unnamed one.
#[derive(Clone, Copy)]
pub(super) struct NamedEnd {
    ino: InodeId,
    pipe: PipeId,
    /// If the other end was closed when this one was opened, how often it had been opened until then.
    missed_openings: Option<u64>,
}

impl Machine {
    /// Opens the object behind an open file again, like a link in `/proc/PID/fd`. Returns `None` if it cannot be opened,
    /// as is the case for a socket.
    pub fn reopen(
        &mut self,
        handle: FileHandle,
        options: OpenOptions,
    ) -> Result<Option<FileHandle>> {
        if let Some(ino) = self.named_inode(handle) {
            self.fs.open_existing(ino, options)?;
            return Ok(Some(self.open_inode(ino, options.flags)));
        }
        Ok(Some(match self.description(handle).object {
            _ if options.directory => return Err(Errno::NotDir.into()),
            KernelObject::Reader(pipe) | KernelObject::Writer(pipe) => {
                self.open_end(pipe, options.flags)
            }
            KernelObject::Device(device) => self.add(KernelObject::Device(device), options.flags),
            KernelObject::Console(stream) => self.add(KernelObject::Console(stream), options.flags),
            _ => return Ok(None),
        }))
    }

    /// Like [`ino`](Self::ino), but also returns the inode of a named pipe.
    #[must_use]
    pub fn named_inode(&self, handle: FileHandle) -> Option<InodeId> {
        self.ino(handle).or_else(|| self.description(handle).named_end.map(|end| end.ino))
    }

    /// Returns the device that an open file refers to, if any.
    #[must_use]
    pub fn device(&self, handle: FileHandle) -> Option<Device> {
        match self.description(handle).object {
            KernelObject::Device(device) => Some(device),
            _ => None,
        }
    }

    /// Whether this is an end of a named pipe whose other end has been closed ever since this one was opened.
    #[must_use]
    pub fn awaits_other_end(&self, handle: FileHandle) -> bool {
        let description = self.description(handle);
        description.named_end.is_some_and(|end| {
            end.missed_openings.is_some()
                && end.missed_openings == self.pipes[&end.pipe].missed_openings(description.flags)
        })
    }

    /// Opens a named pipe without waiting for its other end. Its buffer exists for as long as any end is open.
    pub(super) fn open_named_pipe(&mut self, ino: InodeId, flags: OpenFlags) -> FileHandle {
        let other =
            self.descriptions.values().filter_map(|it| it.named_end).find(|end| end.ino == ino);
        let pipe = other.map_or_else(|| self.add_pipe(Pipe::closed()), |end| end.pipe);
        let handle = self.open_end(pipe, flags);
        let missed_openings = self.pipes[&pipe].missed_openings(flags);
        self.description_mut(handle).named_end = Some(NamedEnd { ino, pipe, missed_openings });
        self.fs.retain(ino);
        self.note_change();
        handle
    }

    fn open_end(&mut self, pipe: PipeId, flags: OpenFlags) -> FileHandle {
        if flags.write || !flags.read {
            self.update_pipe(pipe, Pipe::open_writer);
        }
        if !flags.read {
            return self.add(KernelObject::Writer(pipe), flags);
        }
        self.update_pipe(pipe, Pipe::open_reader);
        self.add(KernelObject::Reader(pipe), flags)
    }

    /// Releases what a named or a writable reading end holds in addition to an ordinary end.
    pub(super) fn release_reopened(&mut self, handle: FileHandle) {
        if let KernelObject::Reader(pipe) = self.description(handle).object
            && self.flags(handle).write
        {
            self.update_pipe(pipe, Pipe::close_writer);
        }
        if let Some(end) = self.description(handle).named_end {
            self.fs.release(end.ino);
        }
    }
}
