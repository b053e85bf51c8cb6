//! Makes runtimes flush each line of output, as they do for a terminal, so that no line stays in a buffer.
//!
//! A program that finds a terminal also starts a pager, or changes its format. Only the call with which a runtime chooses its
//! buffering therefore reports one.

use sim_os::{FileHandle, FileKind, Metadata};

use crate::address_space::PROGRAM_BASE;
use crate::guest::Guest;
use crate::tracee::{Mapping, Registers};

/// The executable ends below this address, and libraries are mapped above it.
const FIRST_LIBRARY: u64 = PROGRAM_BASE + (1 << 32);

/// The end of the instruction with which glibc's stdio calls the method `stat` of a stream: its offset in `_IO_jump_t`.
const GLIBC_STAT_METHOD: [u8; 4] = 0x90_u32.to_le_bytes();

/// The offsets of `fd` and `lbf` in musl's `FILE`. The latter holds the character after which the stream is flushed.
const MUSL_DESCRIPTOR: u64 = 0x78;
const MUSL_LINE_END: u8 = 0x90;

/// The end of an instruction that sets `lbf` to -1, and how far from its system call `__stdout_write` has that instruction.
const MUSL_FULL_BUFFERING: [u8; 5] = [MUSL_LINE_END, 0, 0, 0, 0xff];
const MUSL_DISTANCE: usize = 96;

/// The interpreters that call `isatty` from one place whenever they create a stream, and do so before a script can ask.
const ASK_FIRST: [&str; 2] = ["perl", "ruby"];

impl Guest {
    /// Whether the current `fstat` must report a terminal. glibc needs no `isatty` to believe that.
    pub(crate) fn is_terminal_for_stat(&self, handle: FileHandle) -> bool {
        self.options.is_line_buffered
            && (self.machine.is_console(handle)
                || self.is_piped_output(handle) && self.is_glibc_asking())
    }

    /// Whether the current `ioctl` must report a terminal.
    pub(crate) fn is_terminal_for_ioctl(
        &mut self,
        descriptor: u64,
        handle: FileHandle,
        request: u64,
    ) -> bool {
        if !self.options.is_line_buffered || ![libc::TCGETS, libc::TIOCGWINSZ].contains(&request) {
            return false;
        }
        let runs = |name: &&str| is_interpreter(&self.process.executable, name);
        let (asks_first, is_python) = (ASK_FIRST.iter().any(runs), runs(&"python"));
        let is_first = asks_first && self.process.first_terminal_query.is_none();
        if is_first {
            self.process.first_terminal_query = Some(self.caller_of_library().unwrap_or_default());
        }
        self.may_reach_log(handle)
            && (is_first
                || asks_first && self.caller_of_library() == self.process.first_terminal_query
                || is_python && self.has_just_examined(descriptor)
                || request == libc::TIOCGWINSZ && self.is_musl_asking())
    }

    /// Python's `open` calls `fstat` and then `isatty`, whereas a script calls only the latter.
    fn has_just_examined(&self, descriptor: u64) -> bool {
        self.thread().previous_call.is_some_and(|(number, argument)| {
            [libc::SYS_fstat, libc::SYS_newfstatat].contains(&number.cast_signed())
                && argument as u32 == descriptor as u32
        })
    }

    /// Adds the option `-u` for a Python that may write to the log, but would not see `PYTHONUNBUFFERED`.
    pub(crate) fn unbuffer_python(&self, arguments: &mut Vec<String>, environment: &[String]) {
        let Some((program, options)) = arguments.split_first() else { return };
        if !self.options.is_line_buffered || !is_interpreter(program, "python") {
            return;
        }
        let mut options = options.iter().take_while(|it| it.starts_with('-'));
        let sees_variable = environment.iter().any(|it| it.starts_with("PYTHONUNBUFFERED="))
            && !options.any(|it| it.contains(['E', 'I']));
        if !sees_variable && self.process.descriptors.get(1).is_ok_and(|it| self.may_reach_log(it))
        {
            arguments.insert(1, "-u".into());
        }
    }

    fn may_reach_log(&self, handle: FileHandle) -> bool {
        self.machine.is_console(handle) || self.is_piped_output(handle)
    }

    /// Whether this is a pipe that is also the standard output, as in `program | tee log`.
    fn is_piped_output(&self, handle: FileHandle) -> bool {
        let pipe_of = |handle| {
            let Metadata { kind, number, .. } = self.machine.metadata(handle);
            (kind == FileKind::Pipe).then_some(number)
        };
        let output = self.process.descriptors.get(1).ok().and_then(pipe_of);
        output.is_some() && output == pipe_of(handle)
    }

    /// glibc's wrapper of `fstat` has no stack frame, so a return address in the same library shows that the program itself
    /// has not asked. In a statically linked program, the instruction before that address shows it.
    fn is_glibc_asking(&self) -> bool {
        let Registers { rip, rsp, .. } = self.thread().registers;
        let Ok([caller]) = self.tracee.read_words(rsp) else { return false };
        if caller < FIRST_LIBRARY {
            let call = self.tracee.read(caller.wrapping_sub(6), 6);
            return call.is_ok_and(|it| it[0] == 0xff && it[2..] == GLIBC_STAT_METHOD);
        }
        let has_both = |it: &Mapping| it.addresses.contains(&rip) && it.addresses.contains(&caller);
        self.tracee.mappings().is_ok_and(|all| all.iter().any(has_both))
    }

    /// musl's `__stdout_write` holds the stream in a register during its `ioctl`, and switches to full buffering if that fails.
    fn is_musl_asking(&self) -> bool {
        let Registers { rip, rdi, rbx, rbp, r8, r9, r10, r12, r13, r14, r15, .. } =
            self.thread().registers;
        let has = |stream: u64, offset: u64, value: u32| {
            self.tracee.read_u32(stream.wrapping_add(offset)).is_ok_and(|it| it == value)
        };
        let is_stream = |it: u64| {
            has(it, MUSL_DESCRIPTOR, rdi as u32) && has(it, MUSL_LINE_END.into(), b'\n'.into())
        };
        let code = self.tracee.read(rip, MUSL_DISTANCE);
        code.is_ok_and(|it| memchr::memmem::find(&it, &MUSL_FULL_BUFFERING).is_some())
            && [rbx, rbp, r8, r9, r10, r12, r13, r14, r15].into_iter().any(is_stream)
    }
}

/// Whether the last part of `path` is `name`, with or without a version.
fn is_interpreter(path: &str, name: &str) -> bool {
    let version = path.rsplit('/').next().and_then(|file| file.strip_prefix(name));
    version.is_some_and(|it| it.chars().all(|c| c.is_ascii_digit() || c == '.'))
}
