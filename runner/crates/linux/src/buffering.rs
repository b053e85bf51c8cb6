//! Makes runtimes flush each line that goes to the log, as they do for a terminal, so that no line stays in a buffer.
//!
//! A program that finds a terminal also starts a pager, or changes its format. Only the call with which a runtime chooses its
//! buffering therefore reports one. Files and the program's own pipes keep their buffers, because a missing flush is a bug there.

use libc::{SYS_fstat, SYS_lseek, SYS_newfstatat, TCGETS, TIOCGWINSZ};
use sim_os::{FileHandle, FileKind, Metadata};

use crate::guest::Guest;
use crate::process::Process;
use crate::tracee::Registers;

/// The upper half of `_flags` in glibc's `FILE`, and the offsets of `_IO_buf_base` and `_fileno`.
const GLIBC_MAGIC: u32 = 0xfbad;
const GLIBC_BUFFER: u64 = 0x38;
const GLIBC_DESCRIPTOR: u64 = 0x70;

/// The offsets of `write`, `fd` and `lbf` in musl's `FILE`. The last holds the character after which the stream is flushed.
const MUSL_WRITE: u64 = 0x48;
const MUSL_DESCRIPTOR: u64 = 0x78;
const MUSL_LINE_END: u8 = 0x90;

/// The end of an instruction that sets `lbf` to -1, and how far from its system call `__stdout_write` has that instruction.
const MUSL_FULL_BUFFERING: [u8; 5] = [MUSL_LINE_END, 0, 0, 0, 0xff];
const MUSL_DISTANCE: usize = 96;

/// The interpreters that call `isatty` from one place whenever they create a stream, and do so before a script can ask.
const ASK_FIRST: [&str; 2] = ["perl", "ruby"];

/// The programs that may relay a pipe which is not their standard input. A shell holds it while it starts the next stage.
const RELAYS: [&str; 8] = ["sh", "ash", "bash", "busybox", "dash", "zsh", "cat", "tee"];

/// What the current program of a process has asked about terminals, if it is an interpreter.
#[derive(Clone, Copy, Default)]
pub(crate) struct TerminalQueries {
    /// The code from which it first called `isatty`.
    first_caller: Option<u64>,
    /// Whether Python has created its three standard streams.
    has_standard_streams: bool,
}

impl Guest {
    /// Whether the current `fstat` must report a terminal. glibc needs no `isatty` to believe that, and the `open` of
    /// Python 3.14 only calls `isatty` for a character device.
    pub(crate) fn is_terminal_for_stat(&self, descriptor: u32, handle: FileHandle) -> bool {
        self.options.is_line_buffered
            && self.may_reach_log(handle)
            && (runs(&self.process, "python") || self.is_glibc_asking(descriptor))
    }

    /// Whether the current `ioctl` must report a terminal.
    pub(crate) fn is_terminal_for_ioctl(
        &mut self,
        descriptor: u32,
        handle: FileHandle,
        request: u64,
    ) -> bool {
        if !self.options.is_line_buffered || ![TCGETS, TIOCGWINSZ].contains(&request) {
            return false;
        }
        if ASK_FIRST.iter().any(|name| runs(&self.process, name)) {
            return self.is_first_caller_asking(handle);
        }
        if runs(&self.process, "python") {
            return self.is_python_asking(descriptor) && self.may_reach_log(handle);
        }
        request == TIOCGWINSZ && self.may_reach_log(handle) && self.is_musl_asking(descriptor)
    }

    fn is_first_caller_asking(&mut self, handle: FileHandle) -> bool {
        let Some(first) = self.process.terminal_queries.first_caller else {
            let caller = self.caller_of_library().unwrap_or_default();
            self.process.terminal_queries.first_caller = Some(caller);
            return self.may_reach_log(handle);
        };
        self.may_reach_log(handle) && self.caller_of_library() == Some(first)
    }

    /// Python's `open` calls `isatty` right after `fstat`. For a standard stream, it is asked again after `lseek`, and standard
    /// error comes last. A script's own call follows neither.
    fn is_python_asking(&mut self, descriptor: u32) -> bool {
        let follows = |call: i64| {
            let previous = self.thread().previous_call;
            previous.is_some_and(|(number, first)| {
                number.cast_signed() == call && first as u32 == descriptor
            })
        };
        let is_opening = follows(SYS_fstat) || follows(SYS_newfstatat);
        let is_starting = follows(SYS_lseek) && !self.process.terminal_queries.has_standard_streams;
        self.process.terminal_queries.has_standard_streams |= is_starting && descriptor == 2;
        is_opening || is_starting
    }

    /// `_IO_file_doallocate` calls `fstat` for a stream that has no buffer yet.
    fn is_glibc_asking(&self, descriptor: u32) -> bool {
        self.possible_streams().any(|stream| {
            self.field(stream, 0).is_some_and(|flags| flags >> 16 == GLIBC_MAGIC)
                && self.field(stream, GLIBC_DESCRIPTOR) == Some(descriptor)
                && self.field(stream, GLIBC_BUFFER) == Some(0)
        })
    }

    /// `__fdopen` asks about a stream that has no methods yet. `__stdout_write` asks about one that is line-buffered, and
    /// switches to full buffering if the call fails.
    fn is_musl_asking(&self, descriptor: u32) -> bool {
        let switches_buffering = || {
            let code = self.tracee.read(self.thread().registers.rip, MUSL_DISTANCE);
            code.is_ok_and(|it| memchr::memmem::find(&it, &MUSL_FULL_BUFFERING).is_some())
        };
        self.possible_streams().any(|stream| {
            self.field(stream, MUSL_DESCRIPTOR) == Some(descriptor)
                && match self.field(stream, MUSL_LINE_END.into()) {
                    Some(u32::MAX) => self.field(stream, MUSL_WRITE) == Some(0),
                    end => end == Some(b'\n'.into()) && switches_buffering(),
                }
        })
    }

    /// The C library needs its stream after the call, so it keeps the address in a register that the call preserves.
    fn possible_streams(&self) -> impl Iterator<Item = u64> {
        let Registers { rbx, rbp, r8, r9, r10, r12, r13, r14, r15, .. } = self.thread().registers;
        [rbx, rbp, r12, r13, r14, r15, r8, r9, r10].into_iter()
    }

    fn field(&self, stream: u64, offset: u64) -> Option<u32> {
        self.tracee.read_u32(stream.wrapping_add(offset)).ok()
    }

    fn may_reach_log(&self, handle: FileHandle) -> bool {
        self.machine.is_console(handle) || self.is_relayed_output(handle)
    }

    /// Whether this is a standard output that goes to the next stage of a pipeline, as in `program | tee log`.
    fn is_relayed_output(&self, handle: FileHandle) -> bool {
        let pipe_of = |handle| {
            let Metadata { kind, number, .. } = self.machine.metadata(handle);
            (kind == FileKind::Pipe).then_some(number)
        };
        let Some(pipe) = pipe_of(handle) else { return false };
        let only_relays = |process: &Process| {
            let reads = |descriptor: u32| {
                let handle = process.descriptors.get(descriptor);
                handle.is_ok_and(|it| self.machine.flags(it).read && pipe_of(it) == Some(pipe))
            };
            reads(0)
                || !process.descriptors.open().any(reads)
                || RELAYS.iter().any(|name| runs(process, name))
        };
        self.process.descriptors.get(1).ok().and_then(pipe_of) == Some(pipe)
            && self.processes().all(only_relays)
    }
}

/// Whether the executable of a process is called `name`, with or without a version.
fn runs(process: &Process, name: &str) -> bool {
    let version = process.executable.rsplit('/').next().and_then(|file| file.strip_prefix(name));
    version.is_some_and(|it| it.is_empty() || it.starts_with(|c: char| c.is_ascii_digit()))
}
