//! Finds out whether the programs that are still running at the end of a run have output in their buffers.
//!
//! No list of runtimes can be complete, so this is an experiment. Each process is interrupted, as by Ctrl-C, which makes most
//! of them flush. Not all do, so their memory is searched too. That cannot be the only method, because it only recognises the
//! usual forms of a buffer.

use std::collections::BTreeMap;
use std::io;

use libc::{SIGINT, SIGTERM, STDERR_FILENO, STDIN_FILENO, STDOUT_FILENO};
use sim_core::Time;
use sim_os::{Effect, FileHandle};

use super::interrupted::{Interrupted, Outcome};
use super::pipelines::is_shell;
use crate::abi::{MILLISECOND, SECOND};
use crate::guest::{Guest, JobId};
use crate::process::Process;
use crate::termination::Termination;
use crate::thread::Tid;

/// The signals, each with the time that the processes then get. Python needs another one for each place at which it waits for
/// its threads, and a shell makes its background processes ignore `SIGINT`.
const ROUNDS: [(i32, u64); 5] = [
    (SIGINT, SECOND),
    (SIGINT, SECOND / 3),
    (SIGINT, SECOND / 3),
    (SIGINT, SECOND / 3),
    (SIGTERM, 8 * SECOND),
];

/// A parent handles its signal this much later than its children, which it might otherwise kill before they have flushed.
const PARENT_DELAY: u64 = 100 * MILLISECOND;

/// What [`Guest::find_unflushed_text`] looks for.
#[derive(Clone, Copy)]
pub struct UnflushedSearch<'a> {
    /// Decides whether a line matters. It also gets the line's newline, if there is one.
    pub is_wanted: &'a dyn Fn(&str) -> bool,
    /// Whether the memory of a process is only searched if a signal kills it, and not if it has a shutdown of its own.
    pub trusts_shutdowns: bool,
}

/// Text that a process had not written when its run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct UnflushedText {
    /// The path of the program that the process was running.
    pub executable: String,
    /// The text, without a newline.
    pub text: String,
    /// Whether the process wrote the text when it was interrupted. Otherwise, the text was only found in its memory.
    pub was_written: bool,
}

/// The processes of the experiment.
#[derive(Default)]
pub(crate) struct InterruptedProcesses(BTreeMap<Tid, Interrupted>);

impl Guest {
    /// Ends `jobs`, and returns a wanted line that may have been in their buffers.
    ///
    /// Call this only after the run. It has no effect on the disk or on other machines, but the guest must not run again.
    pub fn find_unflushed_text(
        &mut self,
        jobs: &[JobId],
        search: UnflushedSearch<'_>,
    ) -> io::Result<Option<UnflushedText>> {
        let mut processes = InterruptedProcesses::default();
        for process in self.processes().filter(|it| jobs.contains(&it.job) && may_buffer(it)) {
            processes.0.insert(process.pid, Interrupted::new(process)?);
        }
        if processes.0.is_empty() {
            return Ok(None);
        }
        self.isolate(jobs);
        self.interrupted = Some(processes);
        for (round, (signal, time)) in ROUNDS.into_iter().enumerate() {
            self.interrupt_all(signal, round == 0);
            // After an error, the guest cannot run again, so the remaining processes count as still running.
            if self.run_alone(self.clock.now + time).is_err() {
                break;
            }
        }
        let processes = self.interrupted.take().unwrap_or_default().0;
        processes.values().find_map(|it| it.find(search, self.machine.fs()).transpose()).transpose()
    }

    /// Separates the jobs from everything that the run has left behind.
    fn isolate(&mut self, jobs: &[JobId]) {
        self.release_probe();
        self.machine.fs().disk().ignore_requests();
        self.pause_only(&[]);
        let others = self.processes().filter(|it| it.pid != self.init && !jobs.contains(&it.job));
        for job in others.map(|it| it.job).collect::<Vec<_>>() {
            self.kill_job(job);
        }
        self.child_waits.clear();
        // Process 1 of a container would ignore the signals, and so use all the time.
        self.processes_mut().for_each(|it| it.signals.is_init = false);
        let syncs: Vec<_> = self.threads.values().filter_map(|it| it.call.ticket).collect();
        syncs.into_iter().for_each(|ticket| self.machine.complete_sync(ticket, true));
    }

    /// With `spares_filters`, the later stages of a pipeline get no signal, so that they can end with their input.
    fn interrupt_all(&mut self, signal: i32, spares_filters: bool) {
        let processes = self.processes().filter(|it| it.pid != self.init);
        let is_spared =
            |it: &Process| spares_filters && self.is_fed_by_own_job(it, STDIN_FILENO as u32);
        let targets: Vec<_> =
            processes.map(|it| (it.pid, is_spared(it), self.generations_below(it.pid))).collect();
        for (pid, is_spared, generations) in targets {
            if !is_spared {
                self.signal_from_kernel(pid, signal);
            }
            let until = self.clock.now + generations * PARENT_DELAY;
            self.threads.select_mut(|_, it| it.pid == pid).for_each(|it| it.paused_until = until);
        }
    }

    fn generations_below(&self, pid: Tid) -> u64 {
        let children = self.processes().filter(|it| it.parent == pid);
        children.map(|it| 1 + self.generations_below(it.pid)).max().unwrap_or(0)
    }

    /// Runs the guest until `end`, without a network, and with a disk on which every sync succeeds at once.
    fn run_alone(&mut self, end: u64) -> Result<(), Termination> {
        while !self.threads.is_empty()
            && let Some(next) = self.deadline().filter(|it| it.as_nanos() < end)
        {
            self.set_clocks(next, self.clock.wall_at(next));
            self.run()?;
            self.take_packets();
            for effect in self.machine.take_effects() {
                if let Effect::Barrier(ticket) = effect {
                    self.machine.complete_sync(ticket, true);
                }
            }
        }
        let end = Time::from_nanos(end);
        self.set_clocks(end, self.clock.wall_at(end));
        Ok(())
    }

    /// Records that the current process has read something from `handle`.
    pub(crate) fn note_read(&mut self, handle: FileHandle) {
        self.note_source(handle);
        if self.interrupted.is_some()
            && self.pipe_of(handle).is_some()
            && let Some(process) = self.current_interrupted()
        {
            process.has_new_input = true;
        }
    }

    /// During the experiment, records what the current process is about to write, unless that goes to a socket or a data file.
    pub(crate) fn note_write(&mut self, handle: FileHandle, buffers: &[(u64, usize)]) {
        if self.interrupted.is_none() {
            return;
        }
        let Some((descriptor, _)) = self.thread().call.files.first() else { return };
        let descriptor = descriptor.cast_signed();
        let is_output = [STDOUT_FILENO, STDERR_FILENO].contains(&descriptor)
            || self.machine.is_console(handle)
            || self.pipe_of(handle).is_some()
            || self.is_sdk_file(handle);
        if !is_output {
            return;
        }
        let read = |&(address, length): &(u64, usize)| {
            Some((address, self.tracee.read(address, length).ok()?))
        };
        let buffers = buffers.iter().filter_map(read).collect();
        if let Some(process) = self.current_interrupted() {
            process.add_write(descriptor, buffers);
        }
    }

    /// During the experiment, records that the current thread sends a signal to process `pid`.
    ///
    /// After they have flushed, Python and Ruby send themselves the signal again. Go and Node.js do that in their default
    /// handlers, without flushing anything.
    pub(crate) fn note_signal(&mut self, pid: Tid, signal: i32) {
        if self.interrupted.is_some()
            && pid == self.process.pid
            && [SIGINT, SIGTERM].contains(&signal)
            && !self.thread().signals.is_in_handler()
            && let Some(process) = self.current_interrupted()
        {
            process.raised_signal = Some(signal);
        }
    }

    /// During the experiment, records how the current process ends.
    pub(crate) fn note_interrupted_end(&mut self, end: &Termination) {
        if let Some(process) = self.current_interrupted() {
            process.outcome = match end {
                Termination::Exited(_) => Outcome::Exited,
                Termination::Killed(signal) if process.raised_signal == Some(*signal) => {
                    Outcome::Exited
                }
                _ => Outcome::Killed,
            };
        }
    }

    fn current_interrupted(&mut self) -> Option<&mut Interrupted> {
        self.interrupted.as_mut()?.0.get_mut(&self.process.pid)
    }
}

/// A shell writes the output of each command at once. The other exceptions have not run any of their own code yet.
fn may_buffer(process: &Process) -> bool {
    !is_shell(process) && !process.borrows_memory && !process.tracee.is_starting()
}
