//! Stack traces and core files. A debugger cannot attach to a guest, whose threads only exist in the simulator.

mod core_file;
mod debug_info;
mod frames;
mod lines;
mod threads;
mod unwind;

pub(crate) use self::debug_info::DebugInfoCache;
pub(crate) use self::unwind::demangled;

use std::fs::File;
use std::io;
use std::path::PathBuf;

use sim_os::Effect;
use sim_probe::{Observation, ProcessImage};
use sim_text::words::many;
use syscalls::Sysno;

use self::frames::Frame;
use crate::abi::PAGE;
use crate::guest::{Guest, JobId};
use crate::process::Process;
use crate::termination::Termination;
use crate::thread::{Thread, Tid};

/// The number of different stacks in the message about a deadlock.
const QUOTED_STACKS: usize = 4;

/// A process between two steps of its threads.
struct StoppedProcess<'a> {
    guest: &'a Guest,
    process: &'a Process,
    /// The signal that is about to kill it, or 0.
    signal: i32,
}

impl StoppedProcess<'_> {
    /// Returns the threads. The one that ran last comes first, so that a debugger selects it.
    fn threads(&self) -> Vec<(Tid, &Thread)> {
        let all = self.guest.threads.iter().map(|(tid, thread)| (*tid, thread));
        let mut own: Vec<_> = all.filter(|(_, it)| it.pid == self.process.pid).collect();
        own.sort_by_key(|(tid, _)| *tid != self.guest.current);
        own
    }

    /// Returns a label and the frames for each of the first `count` threads.
    fn frames(&self, count: usize) -> Vec<(String, Vec<Frame>)> {
        self.frames_of(self.threads().into_iter().take(count))
    }

    fn frames_of<'t>(
        &self,
        threads: impl Iterator<Item = (Tid, &'t Thread)>,
    ) -> Vec<(String, Vec<Frame>)> {
        let (labels, threads): (Vec<_>, Vec<_>) =
            threads.map(|(tid, thread)| (thread.label(tid), thread)).unzip();
        labels.into_iter().zip(unwind::stacks(&self.process.tracee, &threads, None)).collect()
    }

    fn report_failure(&self, why: &str) {
        if let Some(probe) = self.guest.probe.as_ref().filter(|_| self.process.tracee.is_alive()) {
            probe.report(Observation::Failed(self, why));
        }
    }
}

impl ProcessImage for StoppedProcess<'_> {
    fn id(&self) -> u32 {
        self.process.pid
    }

    fn executable(&self) -> PathBuf {
        let path = &self.process.executable;
        let in_image = if self.process.sees_host { path.trim_start_matches('/') } else { path };
        self.guest.image.host_path(in_image).unwrap_or_else(|| path.into())
    }

    fn stacks(&self) -> String {
        let stacks = self.frames(usize::MAX).into_iter();
        stacks.map(|(label, stack)| format!("{label}:{}\n", frames::complete(&stack))).collect()
    }

    fn brief_stacks(&self) -> String {
        summarise(self.frames(usize::MAX))
    }

    fn write_core(&self, file: &File) -> io::Result<()> {
        core_file::write(self, file)
    }
}

impl Guest {
    const fn stopped<'a>(&'a self, process: &'a Process) -> StoppedProcess<'a> {
        StoppedProcess { guest: self, process, signal: 0 }
    }

    /// Examines the current process before `end` removes it. If it has crashed or cannot be simulated, returns the
    /// current thread's stack as lines to append to a message.
    pub(crate) fn examine_end(&self, end: &Termination) -> String {
        let mut process = self.stopped(&self.process);
        match end {
            Termination::Killed(signal) if end.is_crash() => process.signal = *signal,
            Termination::Failed(_) | Termination::Unsupported(_) => {}
            // The log explains an exit better than the stack, which has often been unwound already.
            Termination::Exited(1..) if self.process.job.0 == self.process.pid => {
                process.report_failure(&end.to_string());
                return String::new();
            }
            Termination::Exited(_) | Termination::Killed(_) => return String::new(),
        }
        process.report_failure(&end.to_string());
        let stacks = process.frames(1).into_iter();
        stacks
            .map(|(label, stack)| format!("\nstack of {label}:{}", frames::brief(&stack)))
            .collect()
    }

    /// Shows the current process to the probe if it is printing a Rust panic. That is its last system call before it
    /// unwinds the stack.
    pub(crate) fn examine_call(&self) {
        if self.probe.is_none() || self.call() != Some(Sysno::write) {
            return;
        }
        let registers = &self.thread().registers;
        if registers.rdi == 2
            && let Ok(text) = self.tracee.read(registers.rsi, registers.rdx.min(PAGE) as usize)
            && String::from_utf8_lossy(&text).contains(" panicked at ")
        {
            self.stopped(&self.process).report_failure("it logged a panic");
        }
    }

    /// Takes the stack of the thread that has just ended its job or the guest, as lines to append to a message. The
    /// text is empty after an ordinary exit.
    pub fn take_stack(&mut self) -> String {
        std::mem::take(&mut self.last_stack)
    }

    /// Takes what a server has logged since its last newline, and shows it to the probe. Other effects are discarded, so
    /// the guest must not run afterwards.
    pub fn take_last_line(&mut self) -> Option<String> {
        self.machine.flush_server_log();
        let Effect::ServerLog(line) = self.machine.take_effects().pop()? else { return None };
        self.probe.iter().for_each(|probe| probe.log("server", &line));
        Some(line)
    }

    /// Shows the probe the final state of the processes. It sees nothing that happens afterwards.
    pub(crate) fn release_probe(&mut self) {
        self.take_last_line();
        let Some(probe) = self.probe.take() else { return };
        for process in
            self.processes().filter(|it| !it.executable.is_empty() && it.tracee.is_alive())
        {
            probe.report(Observation::DroppedProcess(&self.stopped(process)));
        }
    }

    /// Kills a job that [is deadlocked](Self::is_deadlocked), and returns its stacks as lines to append to a message.
    pub fn kill_deadlocked(&mut self, job: JobId) -> String {
        self.members(job).for_each(|it| self.stopped(it).report_failure("it deadlocked"));
        let stacks = self.stacks(job);
        self.kill_job(job);
        stacks
    }

    /// Returns the stacks of a job as lines to append to a message.
    #[must_use]
    pub fn stacks(&self, job: JobId) -> String {
        summarise(self.members(job).flat_map(|it| self.stopped(it).frames(usize::MAX)).collect())
    }

    /// Like [`stacks`](Self::stacks), for threads of any jobs.
    pub(crate) fn stacks_of(&self, threads: &[Tid]) -> String {
        let stack_of = |tid: &Tid| {
            let thread = self.threads.get(tid)?;
            let process = self.stopped(self.find_process(thread.pid)?);
            process.frames_of(std::iter::once((*tid, thread))).pop()
        };
        summarise(threads.iter().filter_map(stack_of).collect())
    }

    /// Returns the address of the code that has called the library function in which the current thread is.
    pub(crate) fn caller_of_library(&self) -> Option<u64> {
        unwind::caller_of_library(&self.tracee, self.thread())
    }
}

/// Formats the most informative of several threads' stacks, as lines to append to a message.
fn summarise(stacks: Vec<(String, Vec<Frame>)>) -> String {
    // Each distinct stack, with the threads that have it.
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (label, stack) in stacks {
        let stack = frames::brief(&stack);
        match groups.iter_mut().find(|(known, _)| *known == stack) {
            Some((_, labels)) => labels.push(label),
            None => groups.push((stack, vec![label])),
        }
    }
    // Many threads in one place are usually an idle pool, or victims of a deadlock.
    groups.sort_by_key(|(_, labels)| labels.len());
    let omitted: usize = groups.iter().skip(QUOTED_STACKS).map(|it| it.1.len()).sum();
    let quoted = groups.iter().take(QUOTED_STACKS).map(|(stack, labels)| match labels.len() {
        1 => format!("\nstack of {}:{stack}", labels[0]),
        count => format!("\nstack of {} and {} more:{stack}", labels[0], count - 1),
    });
    let rest = (omitted > 0).then(|| format!("\nand {}", many(omitted as u64, "other thread")));
    quoted.chain(rest).collect()
}

impl Drop for Guest {
    fn drop(&mut self) {
        self.release_probe();
    }
}
