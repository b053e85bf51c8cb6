//! Decides whether a program whose threads wait forever has deadlocked, or has merely parked them.

use sim_core::Time;
use sim_linux::JobId;

use super::{ConfigError, CrashTestPhase, Host, HostOutput, RESTART_DELAY, ServerPhase};
use crate::common::notices::DEADLOCKED;

const NEVER_JOINED: &str = "it deadlocked: one thread waits for another to end, but every thread waits \
                            without a timeout";

impl Host {
    /// Treats a deadlocked program like one that has exited, as the watchdog of a service manager would.
    pub(super) fn end_deadlocks(&mut self, now: Time) -> Result<(), ConfigError> {
        if let Some(job) = self.phase.job()
            && self.guest.is_deadlocked(job)
            && let Some(why) = self.deadlock_of_server(job)?
        {
            let stacks = self.guest.kill_deadlocked(job);
            let (host, log) = (self.plan.host(), &self.server_log);
            let report = format!("the server on {host} failed: {why}{log}{stacks}");
            self.events.push(HostOutput::Exited(report));
            self.note_failure("it deadlocked");
            self.phase = ServerPhase::RestartsAt(now + RESTART_DELAY);
        }
        if let CrashTestPhase::Working(job) = self.crash_test
            && self.guest.is_deadlocked(job)
            && let Some(why) = self.deadlock_without_request(job, "workload")?
        {
            let stacks = self.guest.kill_deadlocked(job);
            let (host, log) = (self.plan.host(), &self.client_log);
            let report = format!("the workload on {host} failed: {why}{log}{stacks}");
            self.fail("stuck workload", report);
            self.crash_test = CrashTestPhase::Idle;
        }
        Ok(())
    }

    /// Given a server whose threads all wait forever, returns why that is a failure, if it is one.
    fn deadlock_of_server(&mut self, job: JobId) -> Result<Option<&'static str>, ConfigError> {
        // A program that has done its work need not read any further input.
        let has_finished_test = self.is_done && !self.plan.cluster.is_driven();
        if self.guest.has_unread_input(job) && !has_finished_test {
            Ok(Some(DEADLOCKED))
        } else if self.plan.cluster.is_driven() || self.is_installing {
            Ok(None)
        } else {
            self.deadlock_without_request(job, "command")
        }
    }

    /// A futex does not say whether it is a lock or the queue of an idle pool, so only a join shows a deadlock, and
    /// only if no signal handler can end it. With several other waiters, the run is inconclusive. If the program has a
    /// `done` or `progress` line, the ending decides instead, because an action may still send a signal.
    fn deadlock_without_request(
        &mut self,
        job: JobId,
        key: &'static str,
    ) -> Result<Option<&'static str>, ConfigError> {
        if self.guest.futex_waiters(job) < 2 {
            return Ok(None);
        }
        if self.guest.awaits_own_thread(job) && !self.guest.may_be_woken_by_signal(job) {
            return Ok(Some(NEVER_JOINED));
        }
        let awaits_line = match &self.plan.crash_test {
            Some(test) if self.crash_test.workload() == Some(job) => test.done.is_some(),
            _ => self.plan.awaits_line(),
        };
        if awaits_line {
            return Ok(None);
        }
        let stacks = self.guest.kill_deadlocked(job);
        let what = format!(
            "all threads of the `{key}` on {} wait forever; if that is not a deadlock, let one of \
             them sleep instead{stacks}",
            self.plan.host()
        );
        Err(self.plan.error(key, what, "correct the program"))
    }
}
