//! Implements the WASI preview 1 system calls for one process, on top of the simulated [`Machine`].
//!
//! Each function receives the program's memory and the call's arguments as parameters, so it does not depend on a
//! particular WebAssembly runtime. If a call blocks on input, a timer or the disk, the current simulation step ends.
//! [`WasiState::retry_blocked_call`] then completes the call in a later step.
//!
//! The interface: <https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md>.

mod errno;
mod files;
mod input;
mod memory;
mod polling;

use sim_core::{Duration, Time};
use sim_os::{
    DescriptorTable, Effect, InodeId, Machine, OpenFlags, OpenOptions, START_DATE, SyncTicket,
};

use self::errno::{AGAIN, Errno, INVAL, OK};
use self::input::StdinState;
pub(crate) use self::memory::Memory;
use self::polling::PendingPoll;
use crate::common::log::LogExcerpt;
use crate::maelstrom::limits::{SyscallCounts, WasmLimit};
pub(crate) use crate::maelstrom::running::Termination;

/// The name of the WebAssembly module from which programs import the WASI functions.
pub(crate) const MODULE: &str = "wasi_snapshot_preview1";

/// The reason why a system call did not return successfully.
#[derive(Debug)]
pub(crate) enum WasiCallError {
    /// The call returns this error.
    Errno(Errno),
    /// The call cannot complete yet, so the program is suspended and the call is retried later.
    Blocked(BlockedCall),
    /// The program ended with this exit code.
    Exited(u32),
    /// The program exceeded a limit or did something that the simulation forbids.
    Stopped(Termination),
}

impl From<WasmLimit> for WasiCallError {
    fn from(limit: WasmLimit) -> Self {
        Self::Stopped(limit.into())
    }
}

impl From<sim_os::ResourceLimit> for WasiCallError {
    fn from(limit: sim_os::ResourceLimit) -> Self {
        Self::Stopped(limit.into())
    }
}

impl From<sim_os::Error> for WasiCallError {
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
    /// A read from standard input. The three values are the address of the `iovec` array, the length of that array, and
    /// the address at which to store the number of bytes read.
    Input([u64; 3]),
    /// A non-blocking read that the program is repeating in a busy loop. The call is suspended until the given time or
    /// until input arrives. It then returns `EAGAIN`, and the program retries.
    Retry(Time),
    /// A `poll_oneoff` call that is waiting for input or a timeout.
    Poll(PendingPoll),
    /// An `fsync` or a synchronous write.
    Disk(SyncTicket),
}

impl BlockedCall {
    /// Returns whether the call is unblocked by data on standard input.
    fn is_for_input(&self) -> bool {
        match self {
            Self::Input(_) | Self::Retry(_) => true,
            Self::Poll(poll) => poll.is_for_input(),
            Self::Disk(_) => false,
        }
    }
}

/// The number of nanoseconds by which the clock advances each time it is read. This ensures that a loop that busy-waits
/// on the clock terminates.
const CLOCK_READ_NS: u64 = 100;

/// The state of WASI for one process.
pub(crate) struct WasiState {
    /// The arguments and environment variables, as NUL-terminated strings.
    arguments: Vec<Vec<u8>>,
    environment: Vec<Vec<u8>>,
    /// The node's monotonic clock, in nanoseconds since the start of the run.
    monotonic: u64,
    /// Its wall clock, in nanoseconds since 1970.
    date: u64,
    usage: SyscallCounts,
    /// The number of consecutive zero-timeout polls that found no input.
    empty_polls: u32,
    input: StdinState,
    pub(crate) machine: Machine,
    descriptors: DescriptorTable,
    log: LogExcerpt,
    blocked_call: Option<BlockedCall>,
}

impl WasiState {
    pub(crate) fn new(
        arguments: &[String],
        environment: &[String],
        is_blocking: bool,
        mut machine: Machine,
    ) -> Self {
        let mut descriptors = DescriptorTable::standard(&mut machine, 1);
        let flags = OpenFlags { read: true, ..OpenFlags::default() };
        let root =
            machine.open(InodeId::ROOT, "/", OpenOptions { flags, ..OpenOptions::default() });
        root.and_then(|root| descriptors.insert(root, false)).expect("the root can be opened");
        let ended = |text: &String| [text.as_bytes(), &[0]].concat();
        Self {
            arguments: arguments.iter().map(ended).collect(),
            environment: environment.iter().map(ended).collect(),
            monotonic: 0,
            date: START_DATE,
            usage: SyscallCounts::default(),
            empty_polls: 0,
            input: StdinState::new(is_blocking),
            machine,
            descriptors,
            log: LogExcerpt::default(),
            blocked_call: None,
        }
    }

    /// Sets the clocks at the beginning of a step.
    pub(crate) fn set_clocks(&mut self, monotonic: Time, wall: Time, wall_deficit: Duration) {
        // Never move the monotonic clock backwards. Each read advances it slightly, so it may already be ahead of the
        // simulation's time.
        self.monotonic = self.monotonic.max(monotonic.as_nanos());
        self.date = (START_DATE + wall.as_nanos()).saturating_sub(wall_deficit.as_nanos());
        self.usage = SyscallCounts::default();
        self.machine.set_wall_deficit(wall_deficit);
        self.machine.set_clocks(monotonic, wall);
    }

    /// Gives the program a line on standard input.
    pub(crate) fn push_input(&mut self, line: &str) {
        self.machine.push_input(line);
        (self.empty_polls, self.input.empty_reads) = (0, 0);
    }

    /// Removes and returns the effects that the program has produced since this method was last called.
    pub(crate) fn take_effects(&mut self) -> Vec<Effect> {
        let effects = self.machine.take_effects();
        for effect in &effects {
            if let Effect::Log(line) = effect {
                self.log.add(line);
            }
        }
        effects
    }

    /// Returns the log lines to include in a failure message.
    pub(crate) fn log(&self) -> LogExcerpt {
        self.log.with(&self.machine.incomplete_log_line())
    }

    /// Executes a system call. Returns `None` if it blocks.
    pub(crate) fn call(
        &mut self,
        function: WasiFunction,
        memory: &mut Memory<'_>,
        arguments: &[u64],
    ) -> Result<Option<Errno>, Termination> {
        self.usage.add(WasmLimit::Calls)?;
        function(self, memory, arguments).map(Some).or_else(|stop| self.stop(stop))
    }

    /// Retries the blocked call, and returns its result if it has completed.
    pub(crate) fn retry_blocked_call(
        &mut self,
        memory: &mut Memory<'_>,
    ) -> Result<Option<Errno>, Termination> {
        let Some(blocked_call) = self.blocked_call.take() else { return Ok(None) };
        // The number of times that a program may wake up is limited. Do not count a wake-up if it was caused by an
        // incoming message.
        let is_charged = !self.has_input() || !blocked_call.is_for_input();
        let answer = match &blocked_call {
            BlockedCall::Input(buffers) => self.try_read_input(memory, *buffers),
            BlockedCall::Retry(at) => {
                Ok((self.has_input() || at.as_nanos() <= self.monotonic).then_some(AGAIN))
            }
            BlockedCall::Poll(poll) => self.ready(memory, poll),
            BlockedCall::Disk(ticket) => {
                match self.machine.finish_sync(*ticket).map_err(WasiCallError::from) {
                    Ok(()) => Ok(Some(OK)),
                    Err(WasiCallError::Errno(errno)) => Ok((errno != AGAIN).then_some(errno)),
                    Err(stop) => Err(stop),
                }
            }
        };
        match answer {
            Ok(Some(answer)) => {
                self.machine.charge(sim_os::ResourceLimit::WakeUps, is_charged.into())?;
                self.log.clear_error();
                if !matches!(blocked_call, BlockedCall::Retry(_)) {
                    self.input.empty_reads = 0;
                }
                Ok(Some(answer))
            }
            Ok(None) => self.stop(WasiCallError::Blocked(blocked_call)),
            Err(stop) => self.stop(stop),
        }
    }

    fn stop(&mut self, stop: WasiCallError) -> Result<Option<Errno>, Termination> {
        match stop {
            WasiCallError::Errno(errno) => return Ok(Some(errno)),
            WasiCallError::Blocked(blocked_call) => self.blocked_call = Some(blocked_call),
            WasiCallError::Exited(code) => return Err(Termination::Exited(code)),
            WasiCallError::Stopped(end) => return Err(end),
        }
        Ok(None)
    }

    /// Returns the call in which the program is blocked.
    pub(crate) const fn blocked_call(&self) -> Option<&BlockedCall> {
        self.blocked_call.as_ref()
    }

    /// Returns the time at which the blocked call completes if no input arrives.
    pub(crate) fn deadline(&self) -> Option<Time> {
        match self.blocked_call.as_ref()? {
            BlockedCall::Retry(at) => Some(*at),
            BlockedCall::Poll(poll) => poll.deadline(),
            BlockedCall::Input(_) | BlockedCall::Disk(_) => None,
        }
    }

    /// Implements `sched_yield`. The number of calls is limited, because Go's `os/signal` package can yield in an
    /// infinite loop, so that the program never polls for input.
    fn sched_yield(&mut self) -> CallResult {
        self.usage.add(WasmLimit::Yields)?;
        Ok(OK)
    }

    fn clock(&mut self, clock: u64) -> Option<u64> {
        self.monotonic += CLOCK_READ_NS;
        self.date += CLOCK_READ_NS;
        match clock {
            0 => Some(self.date),
            // These IDs are the monotonic clock and the two CPU-time clocks. CPU time is not simulated, so all three
            // return the monotonic time.
            1..=3 => Some(self.monotonic),
            _ => None,
        }
    }
}

/// The result of a system call: an error number, or the reason why the program stops.
pub(crate) type CallResult = Result<Errno, WasiCallError>;

/// The implementation of a WASI function, which receives its arguments as unsigned integers.
pub(crate) type WasiFunction = fn(&mut WasiState, &mut Memory<'_>, &[u64]) -> CallResult;

/// Returns whether the named function has a return value.
pub(crate) fn returns(name: &str) -> bool {
    name != "proc_exit"
}

/// The name, signature and implementation of every WASI function. A signature has one letter per argument: `i` for a
/// 32-bit integer and `I` for a 64-bit integer.
pub(crate) const FUNCTIONS: &[(&str, &str, WasiFunction)] = &[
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
        Err(WasiCallError::Exited(u32::try_from(code[0]).unwrap_or(u32::MAX)))
    }),
    ("proc_raise", "i", |_, _, signal| {
        Err(WasiCallError::Exited(128 + u32::try_from(signal[0]).unwrap_or(0)))
    }),
    ("poll_oneoff", "iiii", WasiState::poll_oneoff),
    ("fd_read", "iiii", WasiState::fd_read),
    ("fd_write", "iiii", WasiState::fd_write),
    ("fd_pread", "iiiIi", WasiState::fd_pread),
    ("fd_pwrite", "iiiIi", WasiState::fd_pwrite),
    ("fd_close", "i", WasiState::fd_close),
    ("fd_seek", "iIii", WasiState::fd_seek),
    ("fd_tell", "ii", WasiState::fd_tell),
    ("fd_sync", "i", WasiState::fd_sync),
    ("fd_datasync", "i", WasiState::fd_datasync),
    ("fd_advise", "iIIi", |_, _, _| Ok(OK)),
    ("fd_allocate", "iII", |_, _, _| Ok(errno::NOTSUP)),
    ("fd_renumber", "ii", |_, _, _| Ok(errno::NOTSUP)),
    ("fd_fdstat_get", "ii", WasiState::fd_fdstat_get),
    ("fd_fdstat_set_flags", "ii", WasiState::fd_fdstat_set_flags),
    ("fd_fdstat_set_rights", "iII", |_, _, _| Ok(OK)),
    ("fd_filestat_get", "ii", WasiState::fd_filestat_get),
    ("fd_filestat_set_size", "iI", WasiState::fd_filestat_set_size),
    ("fd_filestat_set_times", "iIIi", |_, _, _| Ok(OK)),
    ("fd_prestat_get", "ii", WasiState::fd_prestat_get),
    ("fd_prestat_dir_name", "iii", WasiState::fd_prestat_dir_name),
    ("fd_readdir", "iiiIi", WasiState::fd_readdir),
    ("path_open", "iiiiiIIii", WasiState::path_open),
    ("path_filestat_get", "iiiii", WasiState::path_filestat_get),
    ("path_filestat_set_times", "iiiiIIi", |_, _, _| Ok(OK)),
    ("path_create_directory", "iii", WasiState::path_create_directory),
    ("path_remove_directory", "iii", WasiState::path_remove_directory),
    ("path_unlink_file", "iii", WasiState::path_unlink_file),
    ("path_rename", "iiiiii", WasiState::path_rename),
    ("path_link", "iiiiiii", WasiState::path_link),
    ("path_symlink", "iiiii", |_, _, _| Ok(errno::NOTSUP)),
    ("path_readlink", "iiiiii", |_, _, _| Ok(INVAL)),
    ("sock_accept", "iii", no_socket),
    ("sock_recv", "iiiiii", no_socket),
    ("sock_send", "iiiii", no_socket),
    ("sock_shutdown", "ii", no_socket),
];

fn no_socket(_: &mut WasiState, _: &mut Memory<'_>, _: &[u64]) -> CallResult {
    let why = "it uses a socket; a simulated program must exchange lines of JSON on standard input and \
         output";
    Err(WasiCallError::Stopped(Termination::Unsupported(why.into())))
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
