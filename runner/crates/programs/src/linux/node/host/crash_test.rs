//! A crash test: a workload runs once, and after each crash a check compares the disk with what the workload had
//! printed (as in Pillai et al. 2014, "All File Systems Are Not Created Equal").
//!
//! A crash can cut a step short after the workload has printed a line. The check still gets that line, which is sound:
//! the step's dropped writes were unsynced, because a sync only completes at the start of a step.

use sim_core::Time;
use sim_core::report::FailureKind;
use sim_linux::{JobId, Leftover, Termination};
use sim_os::BuiltinFsEntry;
use sim_text::intern::intern;

use super::assertions::warn_unless_reached;
use super::progress::Progress;
use super::{ConfigError, Host, HostOutput, cannot_run};
use crate::common::log::clipped;
use crate::linux::config::CHECK_LIMIT;
use crate::linux::node::plan::PRINTED_FILE;
use crate::linux::{CHECKED, FINISHED, PRINTED, WROTE};

/// Unlike [`PRINTED`], this point leaves out runs without a crash, in which even buffered output appears in the end.
const CHECK_HAD_INPUT: &str = "check_had_input";

const STUCK_CHECK: &str = "stuck check";

/// The progress of a crash test since the machine started.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CrashTestPhase {
    /// The server, if there is one, is not ready yet.
    Waiting,
    Working(JobId),
    Checking {
        job: JobId,
        deadline: Option<Time>,
        /// Whether the disk had already refused a write or a sync when the check began.
        had_disk_error: bool,
    },
    Idle,
}

impl CrashTestPhase {
    pub(super) const fn job(self) -> Option<JobId> {
        match self {
            Self::Working(job) | Self::Checking { job, .. } => Some(job),
            Self::Waiting | Self::Idle => None,
        }
    }

    pub(super) const fn workload(self) -> Option<JobId> {
        if let Self::Working(job) = self { Some(job) } else { None }
    }

    pub(super) const fn deadline(self) -> Option<Time> {
        if let Self::Checking { deadline, .. } = self { deadline } else { None }
    }
}

impl Host {
    pub(super) fn advance_crash_test(&mut self, now: Time) -> Result<(), ConfigError> {
        if let CrashTestPhase::Checking { deadline, .. } = &mut self.crash_test
            && deadline.take_if(|at| *at <= now).is_some()
            && self.link.enforce_deadline(FailureKind::Anomaly(STUCK_CHECK.into()))
        {
            if let Some(excuse) = self.stalls.excuse(&format!("the check on {}", self.plan.host()))
            {
                return Err(self.plan.error("check", excuse, "avoid that call"));
            }
            self.fail_check(STUCK_CHECK, &format!("it did not end within {CHECK_LIMIT}"));
        }
        if self.crash_test != CrashTestPhase::Waiting || !self.is_ready() || self.is_starting_up {
            return Ok(());
        }
        let plan = self.plan.clone();
        self.crash_test = match (&plan.crash_test, self.notes(|notes| notes.printed.clone())) {
            (None, _) => CrashTestPhase::Idle,
            (Some(test), None) => {
                self.notes(|notes| notes.printed = Some(String::new()));
                self.progress = Progress::default();
                if let Some(point) = self.own_check_point() {
                    let text = format!(
                        "the `check` on {} never ran to its end; add a crash of that node",
                        plan.host()
                    );
                    warn_unless_reached(point, text);
                }
                CrashTestPhase::Working(self.start(&test.workload)?)
            }
            (Some(test), Some(printed)) => {
                if !printed.is_empty() {
                    self.events.push(HostOutput::Reached(CHECK_HAD_INPUT));
                }
                self.install(PRINTED_FILE, BuiltinFsEntry::File(printed.into()))?;
                self.guest.watch_file(PRINTED_FILE);
                CrashTestPhase::Checking {
                    job: self.start(&test.check)?,
                    deadline: Some(now + CHECK_LIMIT),
                    had_disk_error: self.has_disk_error(),
                }
            }
        };
        if let Some(job) = self.crash_test.job() {
            self.await_children(job);
        }
        Ok(())
    }

    /// In a cluster, any node can reach [`CHECKED`], so each also has a point of its own.
    fn own_check_point(&self) -> Option<&'static str> {
        (self.plan.machine.hosts.len() > 1)
            .then(|| intern(&format!("{CHECKED}_on_{}", self.plan.host())))
    }

    /// The time of the check begins again after a fault has paused its node. It stops during a sync, which a fault can slow down.
    pub(super) fn excuse_delays_of_check(&mut self, now: Time, was_paused: bool) {
        let Some(deadline) = self.crash_test.deadline() else { return };
        let is_syncing = self.pending_syncs > 0;
        if was_paused || is_syncing && deadline <= now {
            self.move_deadline_of_check(Some(now + CHECK_LIMIT));
        } else if is_syncing {
            self.move_deadline_of_check(Some(deadline + now.max(self.now).since(self.now)));
        }
    }

    /// A check may wait for another node for as long as a fault lasts, so only the ending can tell whether it is stuck.
    pub(super) fn excuse_network_of_check(&mut self) {
        if let Some(deadline) = self.crash_test.deadline() {
            self.link.report().check_deadline = Some(deadline - self.head_start);
            self.move_deadline_of_check(None);
        }
    }

    pub(super) fn forget_deadline_of_check(&self) {
        self.link.report().check_deadline = None;
    }

    fn move_deadline_of_check(&mut self, to: Option<Time>) {
        if let CrashTestPhase::Checking { deadline, .. } = &mut self.crash_test {
            *deadline = to;
        }
    }

    pub(super) fn awaits_done_line_of_workload(&self) -> bool {
        self.crash_test.workload().is_some()
            && self.plan.crash_test.as_ref().is_some_and(|test| test.done.is_some())
            && !self.progress.is_workload_done
    }

    /// Emits the last line of a workload or a check that will never complete it.
    pub(super) fn flush_crash_test(&mut self, ended_job: Option<JobId>) {
        let is_over = |job| ended_job == Some(job) || self.is_parked(job);
        if self.crash_test.job().is_some_and(is_over) {
            self.guest.machine().flush_standard_streams();
        }
    }

    pub(super) fn on_crash_test_write(&mut self) {
        if self.crash_test.workload().is_none() {
            return;
        }
        // A workload that reports its work may also write while it is stuck, for example to a lock file.
        if !self.progress.has_printed {
            self.progress.note();
        }
        self.events.push(HostOutput::Reached(WROTE));
    }

    pub(super) fn on_crash_test_output(&mut self, line: String) {
        if let CrashTestPhase::Working(_) = self.crash_test {
            self.notes(|notes| notes.printed.get_or_insert_default().extend([&line, "\n"]));
            self.progress.has_printed = true;
            self.progress.note();
            self.events.push(HostOutput::Reached(PRINTED));
        }
        self.on_client_log(line);
    }

    pub(super) fn on_crash_test_exit(
        &mut self,
        end: &Termination,
        leftover: Option<Leftover>,
        stack: &str,
    ) -> Result<(), ConfigError> {
        let has_met_disk_error = self.has_disk_error()
            && matches!(self.crash_test, CrashTestPhase::Checking { had_disk_error: false, .. });
        let is_check = matches!(self.crash_test, CrashTestPhase::Checking { .. });
        let (key, point) = if is_check { ("check", CHECKED) } else { ("workload", FINISHED) };
        let failure = format!("the {key} on {} failed: {end}{}", self.plan.host(), self.client_log);
        let lacks_done_line = self.awaits_done_line_of_workload();
        self.crash_test = CrashTestPhase::Idle;
        self.forget_deadline_of_check();
        if let Some(leftover) = leftover.filter(|_| *end == Termination::Exited(0)) {
            return Err(self.unfinished_child(key, &format!("`{key}`"), &leftover));
        }
        match end {
            Termination::Exited(0) if lacks_done_line && !self.has_bad_disk() => {
                let hint = "it may only exit after it has logged a line that matches `done`";
                self.fail("failed workload", format!("{failure}\n{hint}"));
            }
            Termination::Exited(0) => {
                self.events.push(HostOutput::Reached(point));
                if is_check {
                    self.events.extend(self.own_check_point().map(HostOutput::Reached));
                    self.report_missing_input();
                }
            }
            _ if cannot_run(end) => {
                return Err(self.plan.error(key, failure, "correct the command"));
            }
            // The run does not reach `checked`, so it is no evidence either.
            _ if has_met_disk_error => {}
            _ if is_check => self.fail_check("failed check", &format!("{end}{stack}")),
            _ if self.has_bad_disk() => self.note_failure_on_bad_disk(end),
            _ => self.fail("failed workload", failure + stack),
        }
        Ok(())
    }

    /// A check that ignores its input only looks at the files. One that reads it has nothing to compare them with if the
    /// workload printed nothing.
    fn report_missing_input(&mut self) {
        let has_input = self.notes(|notes| notes.printed.as_ref().is_some_and(|it| !it.is_empty()));
        if !has_input && !self.guest.is_watched_file_unread() {
            self.link.report().has_check_without_input = true;
        }
    }

    fn fail_check(&mut self, name: &str, why: &str) {
        let last = self.notes(|notes| notes.printed.as_ref()?.lines().next_back().map(clipped));
        let printed =
            last.map_or_else(|| "printed nothing".into(), |line| format!("last printed: {line}"));
        let (host, log) = (self.plan.host(), &self.client_log);
        self.fail(
            name,
            format!("the check on {host} failed: {why}{log}\nthe workload had {printed}"),
        );
    }
}
