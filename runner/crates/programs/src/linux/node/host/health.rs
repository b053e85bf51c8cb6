//! Runs the health check of a service for as long as its container runs, like `monitor` in Moby's `daemon/health.go`.

use sim_core::Time;
use sim_linux::JobId;
use sim_probe::machine::Stage;

use super::{ConfigError, HEALTH_CHANNEL, Host, ServerPhase};
use crate::common::log::LogExcerpt;
use crate::linux::node::plan::HealthCheck;

/// The health of a container since it last started.
#[derive(Default)]
pub(super) struct HealthState {
    /// When to start a check, or to give up on the running one.
    pub(super) deadline: Option<Time>,
    running: Option<Check>,
    /// The latest check that has ended, if it has passed.
    passed: Option<Check>,
    /// Whether any check has passed, which ends the start period.
    has_passed: bool,
    /// The number of consecutive failures that count.
    pub(super) failures: u32,
    pub(super) log: LogExcerpt,
}

#[derive(Clone, Copy)]
struct Check {
    job: JobId,
    began: Time,
    /// How often faults had begun or ended by then.
    fault_changes: u64,
}

impl HealthState {
    pub(super) fn job(&self) -> Option<JobId> {
        self.running.map(|it| it.job)
    }

    /// Whether the latest check has passed.
    pub(super) const fn is_passing(&self) -> bool {
        self.passed.is_some()
    }
}

impl Host {
    pub(super) fn health_check(&self) -> Option<&HealthCheck> {
        self.plan.service.as_ref()?.health_check.as_ref()
    }

    /// Call this when the container has started.
    pub(super) fn begin_health_checks(&mut self, now: Time) {
        self.cancel_health_check();
        // The log of a service that keeps restarting must still show why.
        let log = std::mem::take(&mut self.service.health.log);
        self.service.health = HealthState { log, ..HealthState::default() };
        self.resume_health_checks(now);
    }

    /// Ends the running check, and waits a whole interval from `from`. A pause has this effect, because `updateHealthMonitor`
    /// replaces the monitor.
    pub(super) fn resume_health_checks(&mut self, from: Time) {
        self.cancel_health_check();
        let from = from.max(self.actions.paused_until);
        let Some(check) = self.health_check().filter(|_| self.phase.job().is_some()) else {
            return;
        };
        let period_ends = self.service.started + check.start_period;
        self.service.health.deadline =
            Some(if from < period_ends && !self.service.health.has_passed {
                period_ends.min(from + check.start_interval)
            } else {
                from + check.interval
            });
    }

    pub(super) fn cancel_health_check(&mut self) {
        self.service.health.deadline = None;
        if let Some(check) = self.service.health.running.take() {
            self.guest.kill_job(check.job);
        }
    }

    pub(super) fn advance_health_check(&mut self, now: Time) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let check = plan.service.as_ref().and_then(|it| it.health_check.as_ref());
        let is_due = self.service.health.deadline.take_if(|at| *at <= now).is_some();
        let Some(check) = check.filter(|_| is_due) else { return Ok(()) };
        if self.service.health.running.is_some() {
            self.service.health.log.add("(the health check timed out)");
            return self.on_health_result(now, false);
        }
        if self.phase.job().is_some() {
            let job = self.start_logged(&check.command, HEALTH_CHANNEL)?;
            let fault_changes = self.link.faults().changes;
            self.service.health.running = Some(Check { job, began: now, fault_changes });
            self.service.health.deadline = Some(now + check.timeout);
        }
        Ok(())
    }

    /// Counts a result as `handleProbeResult` does.
    pub(super) fn on_health_result(
        &mut self,
        now: Time,
        is_healthy: bool,
    ) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let service = plan.service.as_ref().expect("only a service has a health check");
        let settings = service.health_check.as_ref().expect("the check has run");
        let health = &mut self.service.health;
        let check = health.running.expect("the check was running");
        health.passed = is_healthy.then_some(check);
        if is_healthy {
            (health.has_passed, health.failures, health.log) = (true, 0, LogExcerpt::default());
        } else if health.has_passed || check.began >= self.service.started + settings.start_period {
            health.failures += 1;
        }
        let has_given_up = !health.has_passed && health.failures >= settings.retries;
        self.resume_health_checks(now);
        if has_given_up && self.is_starting_up && service.must_be_healthy {
            let why = format!("{} {}", plan.host(), self.why_service_waits());
            return Err(plan.failed_service(&why));
        }
        Ok(())
    }

    /// Whether the ending still needs a pass of a check that began after the last fault.
    pub(super) fn awaits_health_check(&self) -> bool {
        let is_recent = |check: Check| check.fault_changes == self.link.faults().changes;
        self.link.orders().stage == Stage::Recovery
            && matches!(self.phase, ServerPhase::Ready(Some(_)))
            && self.health_check().is_some()
            && !self.service.health.passed.is_some_and(is_recent)
    }
}
