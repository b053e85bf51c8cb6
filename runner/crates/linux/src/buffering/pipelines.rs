//! Finds out whether a pipeline passes the lines of a program on to the log, as `program | tee log` does.
//!
//! No other pipe may be flushed early. That would hide the hang which a missing flush causes, and `sort | head` would die of
//! `SIGPIPE`.

use sim_os::{FileHandle, FileKind, Metadata};

use super::runs;
use crate::abi::MILLISECOND;
use crate::guest::Guest;
use crate::process::Process;
use crate::termination::{SyscallError, SyscallResult};
use crate::thread::WaitCondition;

const SHELLS: [&str; 5] = ["sh", "ash", "bash", "dash", "zsh"];

/// The programs that pass on all lines, or some, until their input ends.
const FILTERS: [&str; 5] = ["cat", "cut", "tee", "tr", "uniq"];

/// The number of stages that are followed. Named pipes can form a cycle.
const LONGEST_PIPELINE: u32 = 8;

/// How often, and for how long each time, a program waits for a shell to start the rest of its pipeline.
const MAX_WAITS: u32 = 100;
const WAIT: u64 = MILLISECOND;

/// Where the lines go that are written to a file. A pipe with several readers has the greatest of their values.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Destination {
    Log,
    Elsewhere,
    /// A shell has not started the next stage yet.
    Unknown,
}

impl Guest {
    /// Whether output that is written to `handle` ends up in the log. If a shell is still starting the pipeline, the current
    /// system call waits and is then repeated.
    pub(super) fn reaches_log(&mut self, handle: FileHandle) -> SyscallResult<bool> {
        let output = self.process.descriptors.get(1).ok().and_then(|it| self.pipe_of(it));
        if !self.machine.is_console(handle) && (output.is_none() || output != self.pipe_of(handle))
        {
            return Ok(false);
        }
        let destination = self.destination(handle, LONGEST_PIPELINE);
        let may_wait = self.process.terminal_queries.waits < MAX_WAITS && self.due_signals() == 0;
        if destination == Destination::Unknown && may_wait {
            self.process.terminal_queries.waits += 1;
            self.thread_mut().call.deadline = Some(self.clock.now + WAIT);
            return Err(SyscallError::Wait(WaitCondition::Time));
        }
        Ok(destination == Destination::Log)
    }

    fn destination(&self, handle: FileHandle, stages: u32) -> Destination {
        if self.machine.is_console(handle) {
            return Destination::Log;
        }
        let Some(pipe) = self.pipe_of(handle).filter(|_| stages > 0) else {
            return Destination::Elsewhere;
        };
        let reads = |process: &Process, descriptor: u32| {
            let handle = process.descriptors.get(descriptor);
            handle.is_ok_and(|it| self.machine.flags(it).read && self.pipe_of(it) == Some(pipe))
        };
        let through = |reader: &Process| {
            let is_shell = is_shell(reader);
            match reader.descriptors.get(1) {
                _ if is_shell && self.is_busy(reader) => Destination::Unknown,
                // A shell reads its standard input in a loop such as `while read line`, and other pipes for `$(...)`.
                Ok(output) if is_shell && reads(reader, 0) || is_filter(reader) => {
                    self.destination(output, stages - 1)
                }
                _ => Destination::Elsewhere,
            }
        };
        let readers = self.processes().filter(|it| it.descriptors.open().any(|fd| reads(it, fd)));
        readers.map(through).max().unwrap_or(Destination::Elsewhere)
    }

    /// Returns the number that both ends of a pipe share, or `None` for another kind of file.
    pub(crate) fn pipe_of(&self, handle: FileHandle) -> Option<u64> {
        let Metadata { kind, number, .. } = self.machine.metadata(handle);
        (kind == FileKind::Pipe).then_some(number)
    }

    /// Whether another process is running, or is waiting for a child to start its program.
    fn is_busy(&self, process: &Process) -> bool {
        let mut threads = self.threads.values().filter(|it| it.pid == process.pid);
        process.pid != self.process.pid
            && threads.any(|it| {
                matches!(it.call.wait, None | Some(WaitCondition::Woken | WaitCondition::Vfork(_)))
            })
    }
}

pub(crate) fn is_shell(process: &Process) -> bool {
    is_one_of(process, &SHELLS)
}

/// `grep`, `sed` and `awk` only count without the options and commands with which they stop reading.
fn is_filter(process: &Process) -> bool {
    let mut arguments = process.arguments.iter().skip(1);
    if is_one_of(process, &["grep"]) {
        let stops = |it: &String| match it.strip_prefix("--") {
            Some(name) => ["quiet", "silent", "max", "files"].iter().any(|it| name.starts_with(it)),
            None => it.starts_with('-') && it.contains(['q', 'm', 'l', 'L']),
        };
        !arguments.any(stops)
    } else if is_one_of(process, &["sed"]) {
        !arguments.any(|it| it.contains(['q', 'Q']))
    } else if is_one_of(process, &["awk", "gawk", "mawk"]) {
        !arguments.any(|it| it.contains("exit"))
    } else {
        is_one_of(process, &FILTERS)
    }
}

/// BusyBox takes the name of its command from its arguments.
fn is_one_of(process: &Process, names: &[&str]) -> bool {
    if runs(process, "busybox") {
        let mut words = process.arguments.iter().filter_map(|it| it.rsplit('/').next());
        return words.find(|it| *it != "busybox").is_some_and(|it| names.contains(&it));
    }
    names.iter().any(|name| runs(process, name))
}
