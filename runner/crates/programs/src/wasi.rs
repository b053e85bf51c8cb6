//! WASI preview 1 for one process, on a [`Machine`].
//!
//! Each function is given the memory of the program and its arguments, so that it depends on no runtime. A call that waits
//! (for input, a time or the disk) ends the step, and is answered when the simulation gets there: [`System::answer`].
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
pub(crate) use crate::running::End;

/// The name under which programs import the functions.
pub(crate) const MODULE: &str = "wasi_snapshot_preview1";

/// Why a call does not succeed.
#[derive(Debug)]
pub(crate) enum Stop {
    /// The call returns this error.
    Errno(Errno),
    /// A call waits. It has no effect until it is answered.
    Waits(Waits),
    /// The program ended with this exit code.
    Exits(u32),
    /// The program is wrong: it did what no simulated program can do.
    Fails(String),
}

impl From<Limit> for Stop {
    fn from(limit: Limit) -> Self {
        Self::Fails(limit.to_string())
    }
}

impl From<sim_os::Limit> for Stop {
    fn from(limit: sim_os::Limit) -> Self {
        Self::Fails(limit.to_string())
    }
}

impl From<sim_os::Error> for Stop {
    fn from(error: sim_os::Error) -> Self {
        match error {
            sim_os::Error::Errno(errno) => Self::Errno(errno::number(errno)),
            sim_os::Error::Limit(limit) => limit.into(),
        }
    }
}

/// A call that waits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Waits {
    /// A read of standard input: the list of buffers, their number, and the address of the length.
    Input([u64; 3]),
    /// A non-blocking read in a busy loop, which fails when input arrives or at this time, and is then repeated.
    Retry(Time),
    /// A `poll_oneoff`.
    Poll(Poll),
    /// An `fsync` or a synchronous write.
    Disk(Ticket),
}

impl Waits {
    /// Whether input ends the wait.
    fn is_for_input(&self) -> bool {
        match self {
            Self::Input(_) | Self::Retry(_) => true,
            Self::Poll(poll) => poll.is_for_input(),
            Self::Disk(_) => false,
        }
    }
}

/// The time between two readings of a clock in one step. A loop that waits for a time by reading the clock ends.
const A_READING_NS: u64 = 100;

/// The state of WASI for one process.
pub(crate) struct System {
    /// The arguments and the environment, each with a zero behind it.
    arguments: Vec<Vec<u8>>,
    environment: Vec<Vec<u8>>,
    /// Since the beginning of the run, by the clocks of the node.
    monotonic: u64,
    wall: u64,
    usage: Usage,
    /// How often in a row it has looked for input in vain.
    looks: u32,
    input: Input,
    pub(crate) machine: Machine,
    descriptors: Descriptors,
    log: Log,
    waits: Option<Waits>,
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
            looks: 0,
            input: Input::new(is_blocking),
            machine,
            descriptors,
            log: Log::default(),
            waits: None,
        }
    }

    /// Sets the clocks at the beginning of a step.
    pub(crate) fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        // A reading that was ahead of the simulation stays behind later ones.
        self.monotonic = self.monotonic.max(monotonic.as_nanos());
        self.wall = wall.as_nanos();
        self.usage = Usage::default();
        self.machine.set_clocks(monotonic, wall);
    }

    /// Gives the program a line on standard input.
    pub(crate) fn push_input(&mut self, line: &str) {
        self.machine.push_input(line);
        (self.looks, self.input.empty_reads) = (0, 0);
    }

    /// What the program has done since the last call.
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

    /// Carries out a call of the program; `None` if it waits.
    pub(crate) fn call(
        &mut self,
        function: Function,
        memory: &mut Memory<'_>,
        arguments: &[u64],
    ) -> Result<Option<Errno>, End> {
        self.usage.add(Limit::Calls)?;
        function(self, memory, arguments).map(Some).or_else(|stop| self.stop(stop))
    }

    /// The result of the call that waits, if it has one now.
    pub(crate) fn answer(&mut self, memory: &mut Memory<'_>) -> Result<Option<Errno>, End> {
        let Some(waits) = self.waits.take() else { return Ok(None) };
        // The program is not to blame for how often others wake it with messages.
        let is_own_doing = !self.has_input() || !waits.is_for_input();
        let answer = match &waits {
            Waits::Input(buffers) => self.try_read_input(memory, *buffers),
            Waits::Retry(at) => {
                Ok((self.has_input() || at.as_nanos() <= self.monotonic).then_some(AGAIN))
            }
            Waits::Poll(poll) => self.ready(memory, poll),
            Waits::Disk(ticket) => match self.machine.finish_sync(*ticket).map_err(Stop::from) {
                Ok(()) => Ok(Some(OK)),
                Err(Stop::Errno(errno)) => Ok((errno != AGAIN).then_some(errno)),
                Err(stop) => Err(stop),
            },
        };
        match answer {
            Ok(Some(answer)) => {
                self.machine.charge(sim_os::Limit::WakeUps, is_own_doing.into())?;
                self.log.survived();
                if !matches!(waits, Waits::Retry(_)) {
                    self.input.empty_reads = 0;
                }
                Ok(Some(answer))
            }
            Ok(None) => self.stop(Stop::Waits(waits)),
            Err(stop) => self.stop(stop),
        }
    }

    fn stop(&mut self, stop: Stop) -> Result<Option<Errno>, End> {
        match stop {
            Stop::Errno(errno) => return Ok(Some(errno)),
            Stop::Waits(waits) => self.waits = Some(waits),
            Stop::Exits(code) => return Err(End::Exited(code)),
            Stop::Fails(why) => return Err(End::Failed(why)),
        }
        Ok(None)
    }

    /// The call in which the program waits.
    pub(crate) const fn waits(&self) -> Option<&Waits> {
        self.waits.as_ref()
    }

    /// When that call has a result without further input.
    pub(crate) fn deadline(&self) -> Option<Time> {
        match self.waits.as_ref()? {
            Waits::Retry(at) => Some(*at),
            Waits::Poll(poll) => poll.deadline(),
            Waits::Input(_) | Waits::Disk(_) => None,
        }
    }

    /// Go's `os/signal` waits for a signal in a loop of these, and then never polls its input.
    fn sched_yield(&mut self) -> Returned {
        self.usage.add(Limit::Yields)?;
        Ok(OK)
    }

    fn clock(&mut self, clock: u64) -> Option<u64> {
        self.monotonic += A_READING_NS;
        self.wall += A_READING_NS;
        match clock {
            0 => Some(START_DATE + self.wall),
            // The time that the process has computed is not simulated: it is as old as the run.
            1..=3 => Some(self.monotonic),
            _ => None,
        }
    }
}

/// The end of a call: its error number, or the reason why the program does not go on.
pub(crate) type Returned = Result<Errno, Stop>;

/// A function of the system: it gets its arguments as unsigned numbers.
pub(crate) type Function = fn(&mut System, &mut Memory<'_>, &[u64]) -> Returned;

/// Whether a function returns, with an error number.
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
    ("proc_exit", "i", |_, _, code| Err(Stop::Exits(u32::try_from(code[0]).unwrap_or(u32::MAX)))),
    ("proc_raise", "i", |_, _, signal| {
        Err(Stop::Exits(128 + u32::try_from(signal[0]).unwrap_or(0)))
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

fn no_socket(_: &mut System, _: &mut Memory<'_>, _: &[u64]) -> Returned {
    let why = "it uses a socket; a simulated program must exchange lines of JSON on standard input and \
         output";
    Err(Stop::Fails(why.into()))
}

/// Copies texts to the second address, and the address of each to the first one.
fn list(texts: &[Vec<u8>], memory: &mut Memory<'_>, at: &[u64]) -> Returned {
    let mut text_at = at[1];
    for (place, text) in (0..).zip(texts) {
        memory.put_u32(at[0] + 4 * place, u32::try_from(text_at).unwrap_or(u32::MAX))?;
        memory.put(text_at, text)?;
        text_at += text.len() as u64;
    }
    Ok(OK)
}

/// The number of the texts, and their length in all.
fn sizes(texts: &[Vec<u8>], memory: &mut Memory<'_>, at: &[u64]) -> Returned {
    let sizes = [texts.len(), texts.iter().map(Vec::len).sum()];
    for (at, size) in at.iter().zip(sizes) {
        memory.put_u32(*at, u32::try_from(size).unwrap_or(u32::MAX))?;
    }
    Ok(OK)
}
