//! Makes runtimes flush each line that goes to the log, as they do for a terminal.
//!
//! A program that finds a terminal also starts a pager, or changes its format. Only the call with which a runtime chooses its
//! buffering therefore reports one. Other output keeps its buffer, because a missing flush is a bug there.
//!
//! This only works for known runtimes. A line of any other counts when the program writes it.

mod pipelines;

use libc::{SYS_fstat, SYS_lseek, SYS_newfstatat, TCGETS, TIOCGWINSZ};
use sim_os::FileHandle;

pub(crate) use self::pipelines::is_shell;
use crate::guest::Guest;
use crate::process::Process;
use crate::termination::SyscallResult;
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

/// What the current program of a process has asked about terminals.
#[derive(Clone, Copy, Default)]
pub(crate) struct TerminalQueries {
    /// The code from which it first called `isatty`.
    first_caller: Option<u64>,
    /// Whether Python has created its three standard streams.
    has_standard_streams: bool,
    /// How often it has waited for the rest of its pipeline.
    waits: u32,
}

impl Guest {
    /// Whether the current `fstat` must report a terminal. glibc needs no `isatty` to believe that, and since Python 3.14,
    /// `open` only calls `isatty` for a character device.
    pub(crate) fn is_terminal_for_stat(
        &mut self,
        descriptor: u32,
        handle: FileHandle,
    ) -> SyscallResult<bool> {
        let is_new_python =
            || self.process.memory.borrow().traps.cpython().is_some_and(|it| it.checks_file_type);
        Ok(self.options.is_line_buffered
            && self.pipe_of(handle).is_some()
            && (is_new_python() || self.is_glibc_asking(descriptor))
            && self.reaches_log(handle)?)
    }

    /// Whether the current `ioctl` must report a terminal.
    pub(crate) fn is_terminal_for_ioctl(
        &mut self,
        descriptor: u32,
        handle: FileHandle,
        request: u64,
    ) -> SyscallResult<bool> {
        if !self.options.is_line_buffered || ![TCGETS, TIOCGWINSZ].contains(&request) {
            return Ok(false);
        }
        if ASK_FIRST.iter().any(|name| runs(&self.process, name)) {
            let reaches_log = self.reaches_log(handle)?;
            return Ok(self.is_first_caller_asking(reaches_log));
        }
        if request == TCGETS && self.follows_inspection(descriptor) && self.runs_cpython() {
            let reaches_log = self.reaches_log(handle)?;
            return Ok(self.is_python_asking(descriptor) && reaches_log);
        }
        Ok(request == TIOCGWINSZ && self.is_musl_asking(descriptor) && self.reaches_log(handle)?)
    }

    /// Unwinding is slow, and Perl asks about every file, so it is skipped where the answer does not matter.
    fn is_first_caller_asking(&mut self, reaches_log: bool) -> bool {
        let Some(first) = self.process.terminal_queries.first_caller else {
            let caller = self.caller_of_library().unwrap_or_default();
            self.process.terminal_queries.first_caller = Some(caller);
            return reaches_log;
        };
        reaches_log && self.caller_of_library() == Some(first)
    }

    /// Adds the option `-u` if PyPy's standard output is the log or a pipe. The `isatty` calls with which PyPy chooses its
    /// buffering look the same as those of a script.
    pub(crate) fn unbuffer_pypy(&self, arguments: &mut Vec<String>) {
        let name = arguments.first().and_then(|it| it.rsplit('/').next());
        if self.options.is_line_buffered
            && name.is_some_and(|it| it.starts_with("pypy"))
            && self.process.descriptors.get(1).is_ok_and(|it| self.pipe_of(it).is_some())
        {
            arguments.insert(1, "-u".into());
        }
    }

    /// Python 2 is only recognised by its name.
    fn runs_cpython(&self) -> bool {
        runs(&self.process, "python") || self.process.memory.borrow().traps.cpython().is_some()
    }

    fn follows_inspection(&self, descriptor: u32) -> bool {
        [SYS_fstat, SYS_newfstatat, SYS_lseek]
            .into_iter()
            .any(|call| self.follows(call, descriptor))
    }

    fn follows(&self, call: i64, descriptor: u32) -> bool {
        let previous = self.thread().previous_call;
        previous.is_some_and(|(number, first)| {
            number.cast_signed() == call && first as u32 == descriptor
        })
    }

    /// Python's `open` calls `isatty` right after `fstat`. For a standard stream, it is asked again after `lseek`, and standard
    /// error comes last. A script's own call follows neither.
    fn is_python_asking(&mut self, descriptor: u32) -> bool {
        let is_opening = !self.follows(SYS_lseek, descriptor);
        let is_starting = !is_opening && !self.process.terminal_queries.has_standard_streams;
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
}

/// Whether the executable of a process is called `name`, with or without a version.
fn runs(process: &Process, name: &str) -> bool {
    let rest = process.executable.rsplit('/').next().and_then(|it| it.strip_prefix(name));
    rest.is_some_and(|it| it.is_empty() || it.starts_with(|c: char| c.is_ascii_digit()))
}
