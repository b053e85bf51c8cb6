//! Lets the other processes of a job finish after its main process has succeeded.
//!
//! Helpers such as `tee` only end when they read the end of a pipe, which is after the process that writes to it.

use sim_core::{Duration, Time};

use crate::guest::{Guest, JobExit, JobId};
use crate::termination::Termination;

/// The state of a job whose exit waits for its other processes.
#[derive(Clone, Copy)]
pub(crate) enum ChildWait {
    /// The main process is still running. After its exit, the others may take this long.
    Allowed(Duration),
    /// The main process has exited with 0.
    Until(Time),
}

impl Guest {
    /// Delays the [`JobExit`] of a job whose main process exits with 0 until its other processes have ended, for at most
    /// `limit`. [`JobExit::had_other_processes`] is then only set if one of them failed or had to be killed.
    pub fn await_children(&mut self, job: JobId, limit: Duration) {
        self.child_waits.insert(job, ChildWait::Allowed(limit));
    }

    /// Returns whether the main process of a job has exited with 0, and only other processes are left.
    #[must_use]
    pub fn is_awaiting_children(&self, job: JobId) -> bool {
        matches!(self.child_waits.get(&job), Some(ChildWait::Until(_)))
    }

    /// Returns the exit of `job`, if that follows from the `end` of one of its processes, which has been removed.
    pub(crate) fn exit_after(
        &mut self,
        job: JobId,
        ended: EndedProcess,
        end: Termination,
    ) -> Option<JobExit> {
        let (has_succeeded, has_others) =
            (end == Termination::Exited(0), self.members(job).next().is_some());
        match (self.child_waits.get(&job).copied(), ended) {
            (Some(ChildWait::Allowed(limit)), EndedProcess::Main)
                if has_succeeded && has_others =>
            {
                let until = Time::from_nanos(self.clock.now).saturating_add(limit);
                self.child_waits.insert(job, ChildWait::Until(until));
                None
            }
            (_, EndedProcess::Main) => Some(self.end_job(job, end, has_others)),
            // No process is left that could notice this failure.
            (Some(ChildWait::Until(_)), EndedProcess::Orphan) if !has_succeeded => {
                Some(self.end_job(job, Termination::Exited(0), true))
            }
            (Some(ChildWait::Until(_)), _) if !has_others => {
                Some(self.end_job(job, Termination::Exited(0), false))
            }
            _ => None,
        }
    }

    /// Ends a job whose other processes have used up their time.
    pub(crate) fn end_overdue_job(&mut self) -> Option<JobExit> {
        let (job, _) = self.child_deadlines().find(|(_, at)| *at <= self.clock.now)?;
        Some(self.end_job(job, Termination::Exited(0), true))
    }

    pub(crate) fn child_deadlines(&self) -> impl Iterator<Item = (JobId, u64)> {
        self.child_waits.iter().filter_map(|(job, wait)| match wait {
            ChildWait::Allowed(_) => None,
            ChildWait::Until(at) => Some((*job, at.as_nanos())),
        })
    }

    fn end_job(&mut self, job: JobId, status: Termination, had_other_processes: bool) -> JobExit {
        self.kill_job(job);
        JobExit { job, end: self.notices.qualify(job, status.clone()), status, had_other_processes }
    }
}

/// The place that a process had in its job.
#[derive(Clone, Copy)]
pub(crate) enum EndedProcess {
    Main,
    Child,
    /// Its parent had ended before it.
    Orphan,
}
