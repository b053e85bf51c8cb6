//! Tells the run whether a program that gets no requests has done anything, and whether it has finished.

use sim_linux::{JobExit, JobId, Termination};
use sim_probe::machine::{Idleness, Stage};
use sim_probe::programs::{LONGEST_SLEEP, Role, State};

use super::{CrashTestPhase, Host};

/// What the machine's workload, or else its `command`, has shown since it last started.
#[derive(Default)]
pub(super) struct Progress {
    /// Whether the workload has logged its `done` line.
    pub(super) is_workload_done: bool,
    /// Whether the workload has written to its standard output.
    pub(super) has_printed: bool,
    pub(super) has_logged: bool,
    /// Whether a fault or an action had paused the program before the current step.
    pub(super) was_paused: bool,
    has_had_port: bool,
    /// Whether the program has shown progress at all, and whether it has in the current step.
    has_progressed: bool,
    is_progress_new: bool,
    /// Whether this start of the program has been published to the run.
    is_published: bool,
    /// Set if the program has ended in a way that decides its state.
    outcome: Option<State>,
}

impl Progress {
    pub(super) const fn note(&mut self) {
        (self.has_progressed, self.is_progress_new) = (true, true);
    }
}

impl Host {
    /// Counts an assertion that was reached and true, unless only the `progress` line counts.
    pub(super) fn note_assertion(&mut self) {
        let is_watched = self.plan.crash_test.is_none() || self.crash_test.workload().is_some();
        if is_watched && self.plan.progress.is_none() {
            self.supervisor().has_asserted = true;
            self.progress.note();
        }
    }

    /// A program often outlasts its run by sleeping, so an exit that the ending has waited for does not violate
    /// `stays_up`, unless it is a crash. Returns whether `exit` is such an exit.
    pub(super) fn accept_awaited_exit(&mut self, exit: &JobExit) -> bool {
        if exit.end.is_crash()
            || self.plan.service.is_some()
            || !matches!(self.role(), Some(Role::Driver | Role::Server))
            || !self.link.orders().are_awaited
        {
            return false;
        }
        self.progress.outcome = Some(match (&exit.end, &exit.leftover) {
            (Termination::Exited(0), Some(leftover)) => {
                State::Ended(format!("it exited before its children, and {leftover}"))
            }
            (Termination::Exited(0), None) => State::Finished,
            (end, _) => State::Ended(end.to_string()),
        });
        true
    }

    /// A program that is the test must not pass by succeeding after a restart, even if `stays_up` is not checked.
    pub(super) fn note_failure(&mut self, how: &str) {
        if self.is_test() && !self.has_bad_disk() {
            self.progress.outcome = Some(State::Failed(how.into()));
        }
    }

    /// Like [`Self::note_failure`], for a `command` that has ended.
    pub(super) fn note_failed_exit(&mut self, end: &Termination) {
        if !self.has_bad_disk() {
            self.note_failure(&end.to_string());
        } else if self.is_command_the_test() && !self.plan.cluster.has_client {
            self.note_failure_on_bad_disk(end);
        }
    }

    pub(super) fn note_failure_on_bad_disk(&mut self, end: &Termination) {
        if let Some(why) = self.why_not_given_up(end) {
            self.progress.outcome = Some(State::FailedOnBadDisk(why));
        }
    }

    /// Clients show whether a server has survived a failed shutdown. A program that is the test may have hung in its last
    /// check, or failed it.
    pub(super) fn note_failed_shutdown(&mut self, how: String) {
        if self.is_command_the_test() && !self.has_bad_disk() {
            self.progress.outcome = Some(State::FailedShutdown(how));
        }
    }

    pub(super) fn is_command_the_test(&mut self) -> bool {
        self.plan.crash_test.is_none() && self.is_test()
    }

    fn is_test(&mut self) -> bool {
        matches!(self.role(), Some(Role::Driver | Role::LogsDone | Role::LogsProgress))
    }

    /// Like its own crash, that of a child keeps a crash test from passing, even if `stays_up` is not checked.
    pub(super) fn note_crashed_child(&mut self, job: JobId, how: String) {
        if self.crash_test.job() == Some(job) && !self.has_bad_disk() {
            self.progress.outcome = Some(State::Failed(how));
        }
    }

    /// Whether the server will never complete the line that it has begun, which `forbid` must still see.
    pub(super) fn has_parked_server(&self) -> bool {
        !self.plan.forbidden.is_empty() && self.phase.job().is_some_and(|job| self.is_parked(job))
    }

    pub(super) fn waits_forever(&self, job: JobId) -> bool {
        self.guest.is_deadlocked(job) || self.pending_syncs == 0 && self.guest.is_blocked(job)
    }

    pub(super) fn is_parked(&self, job: JobId) -> bool {
        self.guest.is_parked(job, self.now + LONGEST_SLEEP)
    }

    /// Tells the run what the last step has shown.
    pub(in crate::linux::node) fn publish_progress(&mut self) {
        self.publish_work();
        self.link.report().server.state = self.server_state();
        let has_progressed = std::mem::take(&mut self.progress.is_progress_new);
        let Some(role) = self.role() else { return };
        let (state, has_timer) = (self.state(role), self.deadline().is_some());
        let has_progressed = has_progressed && self.counts_progress(role, &state);
        let link = self.link.clone();
        let mut report = link.report();
        let program = report.step(role, state, has_progressed);
        (program.has_timer, program.has_sent) = (has_timer, self.supervisor().has_sent);
        program.is_starting = !self.progress.has_progressed;
        program.may_have_served =
            program.may_have_served || role == Role::Server && self.guest.may_have_served();
        if role == Role::LogsProgress {
            program.log = self.server_log.to_string();
        }
        let is_new = !std::mem::replace(&mut self.progress.is_published, true);
        if is_new || self.progress.was_paused {
            program.started = self.now - self.head_start;
        }
    }

    fn counts_progress(&self, role: Role, state: &State) -> bool {
        let has_pattern = self.plan.progress.is_some();
        match (role, state) {
            // A workload cannot have the key `progress`, so its further output counts instead.
            (Role::LogsDone, State::Lingering) => has_pattern || self.plan.crash_test.is_some(),
            // A control run must reach the `done` line of a program that may only report its failures then.
            (Role::LogsDone, _) => has_pattern && !self.examines_every_interruption(),
            _ => true,
        }
    }

    /// Returns `None` if the machine has no program that must finish or show progress.
    pub(super) fn role(&mut self) -> Option<Role> {
        let plan = &self.plan;
        if plan.progress.is_some() && plan.done.is_none() {
            return Some(Role::LogsProgress);
        }
        if let Some(test) = &plan.crash_test {
            return Some(if test.done.is_some() { Role::LogsDone } else { Role::Workload });
        }
        // Requests and test commands are better evidence.
        if plan.cluster.has_client || plan.cluster.has_test_commands || plan.server.is_none() {
            return None;
        }
        self.progress.has_had_port = self.progress.has_had_port || self.guest.has_open_port();
        match &plan.service {
            _ if plan.done.is_some() => Some(Role::LogsDone),
            _ if self.progress.has_had_port => Some(Role::Server),
            None => Some(Role::Driver),
            // Many services neither listen nor drive the test, such as those that only keep a container alive.
            Some(service) => {
                let has_worked = self.has_completed() && !service.is_one_off;
                (has_worked || self.supervisor().has_asserted).then_some(Role::Driver)
            }
        }
    }

    fn state(&self, role: Role) -> State {
        let (job, is_done, has_ended) = match self.plan.crash_test {
            Some(_) => (
                self.crash_test.workload(),
                self.progress.is_workload_done,
                self.crash_test == CrashTestPhase::Idle,
            ),
            None => (self.phase.job(), self.is_done, self.has_completed()),
        };
        // Without a `done` line, a wrapper may still have work to do after its child.
        let is_idle = |job| self.guest.is_parked_with_wrappers(job, self.now + LONGEST_SLEEP);
        match (&self.progress.outcome, role) {
            (Some(outcome), _) => outcome.clone(),
            (None, Role::LogsProgress) => State::Unfinished,
            _ if has_ended => State::Finished,
            (None, Role::LogsDone) if !is_done => State::Unfinished,
            (None, Role::LogsDone) if job.is_none() => State::Finished,
            (None, Role::LogsDone) if job.is_some_and(is_idle) => State::Finished,
            (None, Role::LogsDone) => State::Lingering,
            // Unlike a `command`, a workload is free to exit when it has finished.
            (None, Role::Workload) => State::Unfinished,
            _ if job.is_some_and(|job| self.is_parked(job)) => State::Finished,
            _ => State::Unfinished,
        }
    }

    /// Tells the run whether a program that checks itself has done anything that could have failed.
    fn publish_work(&self) {
        let plan = &self.plan;
        if plan.cluster.is_driven() || !plan.checks_itself() {
            return;
        }
        let has_line = plan.awaits_line();
        let only_forbids = !plan.has_sdk && plan.crash_test.is_none() && !has_line;
        let mut report = self.link.report();
        if !self.is_ready() {
            report.idleness = Some(Idleness::NotReady);
        } else if only_forbids && !self.progress.has_logged {
            report.idleness = Some(Idleness::EmptyLog);
        } else if plan.crash_test.is_some() && !self.progress.has_progressed {
            report.idleness = Some(Idleness::IdleWorkload);
        } else {
            // The ending has no faults, so its work only counts if the scenario has asked for a line.
            report.has_worked |= self.link.orders().stage == Stage::Scheduled || has_line;
        }
    }
}
