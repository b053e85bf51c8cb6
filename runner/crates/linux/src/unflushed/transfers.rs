//! Remembers the lines that processes have read and written, because copies of them stay in memory.
//!
//! Only the lines with a keyword matter. Other data often overwrites the start of a stale copy, so such a copy is recognised by
//! its *tail*, which is the part from the keyword to the end. Tails and lines are kept as hashes.

use std::collections::BTreeMap;

use libc::{STDERR_FILENO, STDIN_FILENO, STDOUT_FILENO};
use sim_core::hash::content;
use sim_os::{FileHandle, FileKind};

use super::BufferWatch;
use super::memory::ProcessMemory;
use super::search::{Candidate, Depth, Place};
use super::sources::ProgramId;
use super::texts::Span;
use crate::buffering::is_line_filter;
use crate::guest::Guest;
use crate::process::Process;
use crate::thread::Tid;

/// How a line has passed between a process and the kernel.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Transfer {
    /// It was read from a file, or was exchanged over a socket.
    Data,
    /// It was flushed to a file or a socket after the run, which shows that its buffer was not for the log.
    Flushed,
    /// It was written to a file or a device. The program may be logging it to its standard output as well.
    Stored { descriptor: Option<u32> },
    /// It was written to the log, or was read by a filter such as `grep`, which either drops it or writes it next.
    Delivered,
    /// It was written to a pipe that is the standard output or standard error of its process.
    PipedOutput,
    /// It was written to another pipe, or was read by a stage of a pipeline that may hold it back, such as `sort`.
    InPipeline,
    /// A program read it from a pipe other than its standard input, for example to capture the output of a child.
    Captured(ProgramId),
}

/// The transfers of all processes of a guest.
#[derive(Default)]
pub(super) struct Transfers {
    /// The tails that the kernel has copied, with the addresses at which they ended, and their latest transfers.
    places: BTreeMap<(ProgramId, u64, u64), Transfer>,
    /// The forbidden lines of each program that were not just stored, and whether they were [flushed](Transfer::Flushed).
    lines: BTreeMap<(ProgramId, u64), bool>,
    /// The forbidden lines that each process has written to a pipe as its output, by their tails.
    piped: BTreeMap<(Tid, u64), String>,
    /// The latest transfer of the tail of each forbidden line.
    tails: BTreeMap<u64, Transfer>,
}

impl Transfers {
    /// Returns a line of output that the reader of a pipe is holding back, as a shell does for `$(program)`.
    pub(super) fn held_output_of(&self, process: &Process) -> Option<&str> {
        let program = process.memory.borrow().origin.id;
        let mut lines = self.piped.range((process.pid, 0)..=(process.pid, u64::MAX));
        lines.find(|((_, tail), _)| self.is_on_its_way(*tail, program)).map(|(_, text)| &text[..])
    }

    /// Whether a line has gone into a pipe, and has arrived neither at its destination nor at `program`.
    fn is_on_its_way(&self, tail: u64, program: ProgramId) -> bool {
        self.tails.get(&tail).is_some_and(|transfer| match transfer {
            Transfer::PipedOutput | Transfer::InPipeline => true,
            Transfer::Captured(reader) => *reader != program,
            Transfer::Data | Transfer::Flushed | Transfer::Stored { .. } | Transfer::Delivered => {
                false
            }
        })
    }
}

impl BufferWatch {
    fn record(&mut self, process: &Process, buffer: Span<'_>, transfer: Transfer) {
        let program = process.memory.borrow().origin.id;
        for line in buffer.texts_with(&self.keywords).flat_map(Span::lines) {
            let Some(tail) = self.tail_of(line.bytes) else { continue };
            self.transfers.places.insert((program, tail, line.end()), transfer);
            let text = String::from_utf8_lossy(line.bytes);
            if self.matcher.is_forbidden(&text) {
                if !matches!(transfer, Transfer::Stored { .. }) {
                    let was_flushed = self.transfers.lines.entry((program, content(line.bytes)));
                    *was_flushed.or_default() |= transfer == Transfer::Flushed;
                }
                if transfer == Transfer::PipedOutput {
                    self.transfers.piped.insert((process.pid, tail), text.into());
                }
                self.transfers.tails.insert(tail, transfer);
            }
        }
    }

    /// Whether a line is in the memory of a program because it has been read or written, and is not on its way to the log.
    pub(super) fn explains(&self, found: &Candidate, memory: &ProcessMemory, depth: Depth) -> bool {
        let program = memory.origin.id;
        let Transfers { places, lines, tails, .. } = &self.transfers;
        let Some(tail) = self.tail_of(&found.line) else { return false };
        if depth == Depth::Everything && self.transfers.is_on_its_way(tail, program) {
            return false;
        }
        let was_flushed = lines.get(&(program, content(&found.line[..])));
        let is_copy = match found.place {
            // A program may log a line just as it has received it.
            Place::Stream => was_flushed == Some(&true),
            Place::Pending => was_flushed.is_some(),
            Place::Buffer | Place::Other => tails.get(&tail).is_some_and(|it| {
                !matches!(it, Transfer::Stored { .. }) || memory.runtime.has_known_buffers()
            }),
        };
        is_copy
            || match places.get(&(program, tail, found.address + found.line.len() as u64)) {
                // The memory of a closed file's buffer is often reused for the next stream.
                Some(Transfer::Stored { descriptor: Some(file) })
                    if found.place == Place::Stream =>
                {
                    memory.open_descriptors.contains(file)
                }
                transfer => transfer.is_some(),
            }
    }

    fn tail_of(&self, line: &[u8]) -> Option<u64> {
        Some(content(line[self.keywords.find(line)?..].trim_ascii_end()))
    }
}

impl Guest {
    /// Records that the current process has read `bytes` from `handle` to `address`.
    pub(crate) fn note_read(&mut self, handle: FileHandle, address: u64, bytes: &[u8]) {
        if self.buffer_watch.is_none() || bytes.is_empty() {
            return;
        }
        self.process.memory.borrow_mut().origin.files.extend(self.machine.ino(handle));
        let is_pipe = self.pipe_of(handle).is_some();
        if let Some(process) = self.current_interrupted() {
            process.has_new_input |= is_pipe;
            return;
        }
        let transfer = if !is_pipe {
            Transfer::Data
        } else if is_line_filter(&self.process) {
            Transfer::Delivered
        } else if self.process.descriptors.get(STDIN_FILENO as u32).is_ok_and(|it| it == handle) {
            Transfer::InPipeline
        } else {
            Transfer::Captured(self.process.memory.borrow().origin.id)
        };
        self.record_transfer(Span { start: address, bytes }, transfer);
    }

    /// Records that the current process is writing `bytes`, which it has in `buffers`, to `handle`.
    pub(crate) fn note_write(
        &mut self,
        handle: FileHandle,
        buffers: &[(u64, usize)],
        bytes: &[u8],
    ) {
        if self.buffer_watch.is_none() {
            return;
        }
        let buffers = buffers.iter().scan(bytes, |rest, &(start, length)| {
            Some(Span { start, bytes: rest.split_off(..length)? })
        });
        let transfer = match self.machine.metadata(handle).kind {
            _ if self.interrupted.is_some() => match self.output_descriptor(handle) {
                Some(descriptor) => return self.note_interrupted_write(descriptor, buffers),
                None => Transfer::Flushed,
            },
            _ if self.machine.is_console(handle) => Transfer::Delivered,
            FileKind::Pipe
                if matches!(
                    self.output_descriptor(handle),
                    Some(STDOUT_FILENO | STDERR_FILENO)
                ) =>
            {
                Transfer::PipedOutput
            }
            FileKind::Pipe => Transfer::InPipeline,
            FileKind::Socket => Transfer::Data,
            _ => Transfer::Stored { descriptor: self.thread().call.files.first().map(|it| it.0) },
        };
        buffers.for_each(|it| self.record_transfer(it, transfer));
    }

    fn record_transfer(&mut self, buffer: Span<'_>, transfer: Transfer) {
        if let Some(watch) = &mut self.buffer_watch
            && watch.logging_jobs.contains(&self.process.job)
        {
            watch.record(&self.process, buffer, transfer);
        }
    }
}
