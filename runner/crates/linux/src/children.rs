//! Lets the other processes of a job finish after its main process has ended.
//!
//! Helpers such as `tee` only end when they read the end of a pipe, which is after the process that writes to it. A shell that
//! is asked to stop dies at once, and leaves behind the program whose shutdown matters.

use std::fmt;

use libc::{SIGINT, SIGPIPE, SIGTERM};
use sim_core::Duration;

use crate::abi::MILLISECOND;
use crate::guest::{Guest, JobExit, JobId};
use crate::process::Process;
use crate::termination::Termination;
use crate::thread::Tid;

/// During a shutdown, orphans get this long to end by themselves before they are asked to stop.
const SIGNAL_DELAY: u64 = 100 * MILLISECOND;

/// A process that its job's main process left behind, and that did not end successfully.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Leftover {
    /// The path of the program that it was running.
    pub executable: String,
    /// How it failed, or `None` if it was still running and has been killed.
    pub failure: Option<Termination>,
}

/// Formats a phrase such as "/usr/bin/sleep was still running".
impl fmt::Display for Leftover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.failure {
            Some(end) => write!(f, "{} failed: {end}", self.executable),
            None => write!(f, "{} was still running", self.executable),
        }
    }
}

/// The state of a job whose exit waits for its other processes.
pub(crate) struct ChildWait {
    limit: Duration,
    /// The signal with which the job has been asked to stop.
    stop_signal: Option<i32>,
    /// How the main process has ended.
    status: Option<Termination>,
    /// When the remaining processes are killed or, during a shutdown, asked to stop.
    deadline: Option<u64>,
}

/// A process that has just been removed.
pub(crate) struct EndedProcess {
    pub(crate) pid: Tid,
    pub(crate) job: JobId,
    /// Whether its parent was no longer part of the job.
    pub(crate) was_orphan: bool,
    pub(crate) executable: String,
    pub(crate) end: Termination,
}

impl Guest {
    /// Delays the [`JobExit`] of a job whose main process exits with 0 until its other processes have ended, for at most
    /// `limit`.
    ///
    /// Once the job has been asked to stop, its main process may also die of that signal, which is passed on to the orphans.
    /// The caller must then enforce a limit.
    pub fn await_children(&mut self, job: JobId, limit: Duration) {
        let wait = ChildWait { limit, stop_signal: None, status: None, deadline: None };
        self.child_waits.insert(job, wait);
    }

    /// Sends the signal with this number to a job's main process if it is still running.
    pub fn ask_to_stop(&mut self, job: JobId, signal: i32) {
        self.signal_from_kernel(job.0, signal);
        if let Some(wait) = self.child_waits.get_mut(&job) {
            wait.stop_signal = Some(signal);
            wait.deadline = wait.deadline.and(Some(self.clock.now));
        }
    }

    /// Returns the exit of a job, if that follows from the end of one of its processes.
    pub(crate) fn exit_after(&mut self, ended: EndedProcess) -> Option<JobExit> {
        let EndedProcess { pid, job, was_orphan, executable, end } = ended;
        let (is_main, has_others) = (pid == job.0, self.members(job).next().is_some());
        let Some(wait) = self.child_waits.get_mut(&job) else {
            return is_main.then(|| self.end_job(job, end, None));
        };
        let is_stopping = wait.stop_signal.is_some();
        if is_main {
            if end != Termination::Exited(0) && !(is_stopping && was_told_to_end(&end)) {
                return Some(self.end_job(job, end, None));
            }
            wait.status = Some(end.clone());
            wait.deadline = Some(self.clock.now.saturating_add(wait.limit.as_nanos()));
        }
        let status = wait.status.clone()?;
        if is_stopping && was_orphan {
            wait.deadline = Some(self.clock.now + SIGNAL_DELAY);
        }
        // No process is left that could notice the failure of an orphan.
        let has_failed = was_orphan && end != Termination::Exited(0) && !was_told_to_end(&end);
        let failed = has_failed.then_some(Leftover { executable, failure: Some(end) });
        (has_failed || !has_others).then(|| self.end_job(job, status, failed))
    }

    /// Handles the jobs whose deadlines have passed, until one of them ends.
    pub(crate) fn end_overdue_job(&mut self) -> Option<JobExit> {
        let now = self.clock.now;
        while let Some((&job, wait)) =
            self.child_waits.iter_mut().find(|(_, it)| it.deadline.is_some_and(|at| at <= now))
        {
            wait.deadline = None;
            let status = wait.status.clone().expect("only the end of a process sets a deadline");
            match wait.stop_signal {
                Some(signal) => self.ask_orphans_to_stop(job, signal),
                None => return Some(self.end_job(job, status, None)),
            }
        }
        None
    }

    /// A second signal often forces an exit, and a later stage of a pipeline must still pass on the last lines.
    fn ask_orphans_to_stop(&mut self, job: JobId, signal: i32) {
        let is_due = |it: &&Process| {
            self.is_orphan(it)
                && !it.signals.was_asked_to_stop
                && !self.is_fed_by_own_job(it, libc::STDIN_FILENO as u32)
        };
        let orphans: Vec<Tid> = self.members(job).filter(is_due).map(|it| it.pid).collect();
        orphans.into_iter().for_each(|pid| self.signal_from_kernel(pid, signal));
    }

    /// Whether the parent of a process is outside its job. That includes the main process.
    pub(crate) fn is_orphan(&self, process: &Process) -> bool {
        self.find_process(process.parent).is_none_or(|parent| parent.job != process.job)
    }

    pub(crate) fn child_deadline(&self) -> Option<u64> {
        self.child_waits.values().filter_map(|wait| wait.deadline).min()
    }

    fn end_job(&mut self, job: JobId, status: Termination, failed: Option<Leftover>) -> JobExit {
        let running = |it: &Process| Leftover { executable: it.executable.clone(), failure: None };
        let leftover = failed.or_else(|| self.members(job).min_by_key(|it| it.pid).map(running));
        self.kill_job(job);
        JobExit { job, end: self.notices.qualify(job, status.clone()), status, leftover }
    }
}

/// Whether another process has ended this one, or its reader has gone. A shell reports that as 128 plus the signal.
fn was_told_to_end(end: &Termination) -> bool {
    let signal = match *end {
        Termination::Killed(libc::SIGKILL) => return true,
        Termination::Killed(signal) => signal,
        Termination::Exited(code) => i32::from(code) - 128,
        Termination::Failed(_) | Termination::Unsupported(_) => return false,
    };
    [SIGINT, SIGPIPE, SIGTERM].contains(&signal)
}
