//! WASI preview 1 for one process, on a [`Machine`].
//!
//! Each function takes the program's memory and arguments, so it is independent of the runtime. A call that blocks on
//! input, a timer or the disk ends the step, and [`System::answer`] completes it in a later step.
//!
//! The interface: <https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md>.

mod errno;
mod files;
mod input;
mod memory;
mod polling;

use sim_core::Time;
use sim_os::{Descriptors, Effect, Flags, Ino, Machine, OpenOptions, START_DATE, Ticket};

use self::errno::{AGAIN, Errno, INVAL, OK};
use self::input::Input;
pub(crate) use self::memory::Memory;
use self::polling::Poll;
use crate::limits::{Limit, Usage};
use crate::log::Log;
pub(crate) use crate::running::Termination;

/// The name under which programs import the functions.
pub(crate) const MODULE: &str = "wasi_snapshot_preview1";

/// Why a call does not succeed.
#[derive(Debug)]
pub(crate) enum StopReason {
    /// The call returns this error.
    Errno(Errno),
    /// The call blocks, and has no effect until it is resumed.
    Blocked(BlockedCall),
    /// The program ended with this exit code.
    Exits(u32),
    /// The program exceeded a limit or did something that the simulation forbids.
    Fails(String),
}

impl From<Limit> for StopReason {
    fn from(limit: Limit) -> Self {
        Self::Fails(limit.to_string())
    }
}

impl From<sim_os::Limit> for StopReason {
    fn from(limit: sim_os::Limit) -> Self {
        Self::Fails(limit.to_string())
    }
}

impl From<sim_os::Error> for StopReason {
    fn from(error: sim_os::Error) -> Self {
        match error {
            sim_os::Error::Errno(errno) => Self::Errno(errno::number(errno)),
            sim_os::Error::Limit(limit) => limit.into(),
        }
    }
}

/// A blocked system call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum BlockedCall {
    /// A read of standard input: the address of the `iovec` array, its length, and the address for the byte count.
    Input([u64; 3]),
    /// A non-blocking read in a busy loop. It returns `EAGAIN` at this time or when input arrives, and the program then
    /// retries.
    Retry(Time),
    /// A `poll_oneoff`.
    Poll(Poll),
    /// An `fsync` or a synchronous write.
    Disk(Ticket),
}

impl BlockedCall {
    /// Whether input ends the wait.
    fn is_for_input(&self) -> bool {
        match self {
            Self::Input(_) | Self::Retry(_) => true,
            Self::Poll(poll) => poll.is_for_input(),
            Self::Disk(_) => false,
        }
    }
}

/// How far each clock read advances the time, so that a loop that busy-waits on the clock terminates.
const CLOCK_READ_NS: u64 = 100;

/// The state of WASI for one process.
pub(crate) struct System {
    /// The arguments and environment variables, as NUL-terminated strings.
    arguments: Vec<Vec<u8>>,
    environment: Vec<Vec<u8>>,
    /// The node's clocks, in nanoseconds since the start of the run.
    monotonic: u64,
    wall: u64,
    usage: Usage,
    /// The number of consecutive zero-timeout polls that found no input.
    empty_polls: u32,
    input: Input,
    pub(crate) machine: Machine,
    descriptors: Descriptors,
    log: Log,
    waits: Option<BlockedCall>,
}

impl System {
    pub(crate) fn new(
        arguments: &[String],
        environment: &[String],
        is_blocking: bool,
        mut machine: Machine,
    ) -> Self {
        let mut descriptors = Descriptors::standard(&mut machine, 1);
        let flags = Flags { read: true, ..Flags::default() };
        let root = machine.open(Ino::ROOT, "/", OpenOptions { flags, ..OpenOptions::default() });
        root.and_then(|root| descriptors.insert(root, false)).expect("the root can be opened");
        let ended = |text: &String| [text.as_bytes(), &[0]].concat();
        Self {
            arguments: arguments.iter().map(ended).collect(),
            environment: environment.iter().map(ended).collect(),
            monotonic: 0,
            wall: 0,
            usage: Usage::default(),
            empty_polls: 0,
            input: Input::new(is_blocking),
            machine,
            descriptors,
            log: Log::default(),
            waits: None,
        }
    }

    /// Sets the clocks at the beginning of a step.
    pub(crate) fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        // Clock reads may have advanced the time beyond the simulation's, and it must not go backwards.
        self.monotonic = self.monotonic.max(monotonic.as_nanos());
        self.wall = wall.as_nanos();
        self.usage = Usage::default();
        self.machine.set_clocks(monotonic, wall);
    }

    /// Gives the program a line on standard input.
    pub(crate) fn push_input(&mut self, line: &str) {
        self.machine.push_input(line);
        (self.empty_polls, self.input.empty_reads) = (0, 0);
    }

    /// Returns the program's effects since the last call.
    pub(crate) fn take_effects(&mut self) -> Vec<Effect> {
        let effects = self.machine.take_effects();
        for effect in &effects {
            if let Effect::Log(line) = effect {
                self.log.add(line);
            }
        }
        effects
    }

    /// The lines of the log that a failure quotes.
    pub(crate) fn log(&self) -> Log {
        self.log.with(&self.machine.incomplete_log_line())
    }

    /// Executes a system call. Returns `None` if it blocks.
    pub(crate) fn call(
        &mut self,
        function: Function,
        memory: &mut Memory<'_>,
        arguments: &[u64],
    ) -> Result<Option<Errno>, Termination> {
        self.usage.add(Limit::Calls)?;
        function(self, memory, arguments).map(Some).or_else(|stop| self.stop(stop))
    }

    /// Retries the blocked call, and returns its result if it has completed.
    pub(crate) fn answer(&mut self, memory: &mut Memory<'_>) -> Result<Option<Errno>, Termination> {
        let Some(waits) = self.waits.take() else { return Ok(None) };
        // Wake-ups caused by incoming messages do not count towards the program's limit.
        let is_own_doing = !self.has_input() || !waits.is_for_input();
        let answer = match &waits {
            BlockedCall::Input(buffers) => self.try_read_input(memory, *buffers),
            BlockedCall::Retry(at) => {
                Ok((self.has_input() || at.as_nanos() <= self.monotonic).then_some(AGAIN))
            }
            BlockedCall::Poll(poll) => self.ready(memory, poll),
            BlockedCall::Disk(ticket) => {
                match self.machine.finish_sync(*ticket).map_err(StopReason::from) {
                    Ok(()) => Ok(Some(OK)),
                    Err(StopReason::Errno(errno)) => Ok((errno != AGAIN).then_some(errno)),
                    Err(stop) => Err(stop),
                }
            }
        };
        match answer {
            Ok(Some(answer)) => {
                self.machine.charge(sim_os::Limit::WakeUps, is_own_doing.into())?;
                self.log.survived();
                if !matches!(waits, BlockedCall::Retry(_)) {
                    self.input.empty_reads = 0;
                }
                Ok(Some(answer))
            }
            Ok(None) => self.stop(StopReason::Blocked(waits)),
            Err(stop) => self.stop(stop),
        }
    }

    fn stop(&mut self, stop: StopReason) -> Result<Option<Errno>, Termination> {
        match stop {
            StopReason::Errno(errno) => return Ok(Some(errno)),
            StopReason::Blocked(waits) => self.waits = Some(waits),
            StopReason::Exits(code) => return Err(Termination::Exited(code)),
            StopReason::Fails(why) => return Err(Termination::Failed(why)),
        }
        Ok(None)
    }

    /// Returns the call in which the program is blocked.
    pub(crate) const fn waits(&self) -> Option<&BlockedCall> {
        self.waits.as_ref()
    }

    /// Returns the time at which the blocked call completes if no input arrives.
    pub(crate) fn deadline(&self) -> Option<Time> {
        match self.waits.as_ref()? {
            BlockedCall::Retry(at) => Some(*at),
            BlockedCall::Poll(poll) => poll.deadline(),
            BlockedCall::Input(_) | BlockedCall::Disk(_) => None,
        }
    }

    /// Yields are limited because Go's `os/signal` yields in an infinite loop and never polls its input.
    fn sched_yield(&mut self) -> CallResult {
        self.usage.add(Limit::Yields)?;
        Ok(OK)
    }

    fn clock(&mut self, clock: u64) -> Option<u64> {
        self.monotonic += CLOCK_READ_NS;
        self.wall += CLOCK_READ_NS;
        match clock {
            0 => Some(START_DATE + self.wall),
            // CPU time is not simulated, so those clocks return the monotonic time.
            1..=3 => Some(self.monotonic),
            _ => None,
        }
    }
}

/// The result of a system call: an error number, or the reason why the program stops.
pub(crate) type CallResult = Result<Errno, StopReason>;

/// The implementation of a WASI function, which receives its arguments as unsigned integers.
pub(crate) type Function = fn(&mut System, &mut Memory<'_>, &[u64]) -> CallResult;

/// Returns whether the named function has a return value.
pub(crate) fn returns(name: &str) -> bool {
    name != "proc_exit"
}

/// All functions, with the types of their arguments: `i` for 32 bits, `I` for 64.
pub(crate) const FUNCTIONS: &[(&str, &str, Function)] = &[
    ("args_get", "ii", |system, memory, at| list(&system.arguments, memory, at)),
    ("args_sizes_get", "ii", |system, memory, at| sizes(&system.arguments, memory, at)),
    ("environ_get", "ii", |system, memory, at| list(&system.environment, memory, at)),
    ("environ_sizes_get", "ii", |system, memory, at| sizes(&system.environment, memory, at)),
    ("clock_res_get", "ii", |_, memory, at| {
        memory.put_u64(at[1], 1)?;
        Ok(OK)
    }),
    ("clock_time_get", "iIi", |system, memory, at| {
        let Some(now) = system.clock(at[0]) else { return Ok(INVAL) };
        memory.put_u64(at[2], now)?;
        Ok(OK)
    }),
    ("random_get", "ii", |system, memory, at| {
        let room = memory.room(at[0], at[1])?;
        room.copy_from_slice(&system.machine.random_bytes(room.len())?);
        Ok(OK)
    }),
    ("sched_yield", "", |system, _, _| system.sched_yield()),
    ("proc_exit", "i", |_, _, code| {
        Err(StopReason::Exits(u32::try_from(code[0]).unwrap_or(u32::MAX)))
    }),
    ("proc_raise", "i", |_, _, signal| {
        Err(StopReason::Exits(128 + u32::try_from(signal[0]).unwrap_or(0)))
    }),
    ("poll_oneoff", "iiii", System::poll_oneoff),
    ("fd_read", "iiii", System::fd_read),
    ("fd_write", "iiii", System::fd_write),
    ("fd_pread", "iiiIi", System::fd_pread),
    ("fd_pwrite", "iiiIi", System::fd_pwrite),
    ("fd_close", "i", System::fd_close),
    ("fd_seek", "iIii", System::fd_seek),
    ("fd_tell", "ii", System::fd_tell),
    ("fd_sync", "i", System::fd_sync),
    ("fd_datasync", "i", System::fd_sync),
    ("fd_advise", "iIIi", |_, _, _| Ok(OK)),
    ("fd_allocate", "iII", |_, _, _| Ok(errno::NOTSUP)),
    ("fd_renumber", "ii", |_, _, _| Ok(errno::NOTSUP)),
    ("fd_fdstat_get", "ii", System::fd_fdstat_get),
    ("fd_fdstat_set_flags", "ii", System::fd_fdstat_set_flags),
    ("fd_fdstat_set_rights", "iII", |_, _, _| Ok(OK)),
    ("fd_filestat_get", "ii", System::fd_filestat_get),
    ("fd_filestat_set_size", "iI", System::fd_filestat_set_size),
    ("fd_filestat_set_times", "iIIi", |_, _, _| Ok(OK)),
    ("fd_prestat_get", "ii", System::fd_prestat_get),
    ("fd_prestat_dir_name", "iii", System::fd_prestat_dir_name),
    ("fd_readdir", "iiiIi", System::fd_readdir),
    ("path_open", "iiiiiIIii", System::path_open),
    ("path_filestat_get", "iiiii", System::path_filestat_get),
    ("path_filestat_set_times", "iiiiIIi", |_, _, _| Ok(OK)),
    ("path_create_directory", "iii", System::path_create_directory),
    ("path_remove_directory", "iii", System::path_remove_directory),
    ("path_unlink_file", "iii", System::path_unlink_file),
    ("path_rename", "iiiiii", System::path_rename),
    ("path_link", "iiiiiii", System::path_link),
    ("path_symlink", "iiiii", |_, _, _| Ok(errno::NOTSUP)),
    ("path_readlink", "iiiiii", |_, _, _| Ok(INVAL)),
    ("sock_accept", "iii", no_socket),
    ("sock_recv", "iiiiii", no_socket),
    ("sock_send", "iiiii", no_socket),
    ("sock_shutdown", "ii", no_socket),
];

fn no_socket(_: &mut System, _: &mut Memory<'_>, _: &[u64]) -> CallResult {
    let why = "it uses a socket; a simulated program must exchange lines of JSON on standard input and \
         output";
    Err(StopReason::Fails(why.into()))
}

/// Copies the strings to `at[1]`, and writes an array of pointers to them at `at[0]`.
fn list(texts: &[Vec<u8>], memory: &mut Memory<'_>, at: &[u64]) -> CallResult {
    let mut text_at = at[1];
    for (place, text) in (0..).zip(texts) {
        memory.put_u32(at[0] + 4 * place, u32::try_from(text_at).unwrap_or(u32::MAX))?;
        memory.put(text_at, text)?;
        text_at += text.len() as u64;
    }
    Ok(OK)
}

/// Writes the number of strings to `at[0]`, and their total size to `at[1]`.
fn sizes(texts: &[Vec<u8>], memory: &mut Memory<'_>, at: &[u64]) -> CallResult {
    let sizes = [texts.len(), texts.iter().map(Vec::len).sum()];
    for (at, size) in at.iter().zip(sizes) {
        memory.put_u32(*at, u32::try_from(size).unwrap_or(u32::MAX))?;
    }
    Ok(OK)
}
