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
use super::texts::Span;
use super::{UnflushedText, may_buffer};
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

/// The processes of the experiment.
#[derive(Default)]
pub(crate) struct InterruptedProcesses(BTreeMap<Tid, Interrupted>);

impl Guest {
    /// Like [`Self::finish_watching_buffers`], but also interrupts `jobs` to see what they flush.
    ///
    /// Call this only after the run. It has no effect on the disk or on other machines, but the guest must not run again.
    pub fn find_unflushed_text(&mut self, jobs: &[JobId]) -> io::Result<Option<UnflushedText>> {
        let Some(watch) = &self.buffer_watch else { return Ok(None) };
        let watched =
            || self.processes().filter(|it| jobs.contains(&it.job) && watch.covers(it.job));
        let in_pipe = watched().find_map(|it| self.search_pipes(watch, it));
        let mut processes = InterruptedProcesses::default();
        for process in watched().filter(|it| may_buffer(it)) {
            let is_test = !watch.has_clients && !self.listening_jobs.contains(&process.job);
            processes.0.insert(process.pid, Interrupted::new(process, is_test)?);
        }
        if processes.0.is_empty() {
            return self.finish_watching_buffers();
        }
        self.isolate(jobs);
        self.interrupted = Some(processes);
        let result = ROUNDS.into_iter().enumerate().try_for_each(|(round, (signal, time))| {
            self.interrupt_all(signal, round == 0);
            let result = self.run_alone(self.clock.now + time);
            let processes = self.interrupted.iter_mut().flat_map(|it| it.0.values_mut());
            processes.for_each(|it| it.is_reporting = false);
            result
        });
        for mut process in self.interrupted.take().unwrap_or_default().0.into_values() {
            // After an error, the guest cannot run again, so the remaining processes have had no chance to flush.
            if result.is_err() && process.outcome == Outcome::Running {
                process.outcome = Outcome::Killed;
            }
            self.search_with(process.job, |guest, watch| {
                process.find(watch, guest.machine.file_system())
            });
        }
        Ok(self.take_finding()?.or(in_pipe))
    }

    /// Separates the jobs from everything that the run has left behind.
    fn isolate(&mut self, jobs: &[JobId]) {
        // Otherwise, the probe would take the processes for the victims of a crash.
        self.probe.iter().for_each(|probe| probe.report(sim_probe::Observation::End));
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

    /// Returns the descriptor of the current write to `handle`, unless that goes to a socket or a data file.
    pub(super) fn output_descriptor(&self, handle: FileHandle) -> Option<i32> {
        let descriptor = self.thread().call.files.first()?.0.cast_signed();
        let is_output = [STDOUT_FILENO, STDERR_FILENO].contains(&descriptor)
            || self.machine.is_console(handle)
            || self.pipe_of(handle).is_some()
            || self.is_sdk_file(handle);
        is_output.then_some(descriptor)
    }

    /// During the experiment, records the output that the current process is writing.
    pub(super) fn note_interrupted_write<'a>(
        &mut self,
        descriptor: i32,
        buffers: impl Iterator<Item = Span<'a>>,
    ) {
        let thread = self.current;
        if let Some(process) = self.current_interrupted() {
            process.add_write(
                thread,
                descriptor,
                buffers.map(|it| (it.start, it.bytes.into())).collect(),
            );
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

    pub(super) fn current_interrupted(&mut self) -> Option<&mut Interrupted> {
        self.interrupted.as_mut()?.0.get_mut(&self.process.pid)
    }
}
