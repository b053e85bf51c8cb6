//! Starts and stops a container as Docker does.

use sim_compose::RestartPolicy;
use sim_core::{Duration, NodeId, Time};
use sim_probe::machine::POLL_INTERVAL;

use super::{ConfigError, Host, HostInput, ServerPhase};

const FIRST_DELAY: Duration = Duration::from_millis(100);
const LONGEST_DELAY: Duration = Duration::from_secs(60);

/// A container that has run for this long is restarted after the first delay again.
pub(super) const TIME_TO_STAY_UP: Duration = Duration::from_secs(10);

/// As in the start-up, services that start together get their names before any of them runs. A pause that begins in
/// this time makes a slow start, which a table relies on.
const START_DELAY: Duration = Duration::from_micros(1);

/// Why a service has not started yet, after a fault or with a `start_delay`.
#[derive(Clone, Copy)]
pub(super) enum PostponedStart {
    ForDependency,
    /// It already has its names.
    Until(Time),
}

/// The state of a restart policy; see `ShouldRestart` in Moby's `daemon/internal/restartmanager/restartmanager.go`. Any start
/// other than the policy's own begins with a new one, as in `containerStart` in `daemon/start.go`.
#[derive(Default)]
pub(super) struct RestartBackoff {
    /// How often the policy has restarted the container.
    pub(super) attempts: u32,
    delay: Duration,
}

impl RestartBackoff {
    /// Counts a restart of a container that has run for `uptime`, and returns the delay before it.
    pub(super) fn next_delay(&mut self, uptime: Duration) -> Duration {
        self.attempts = self.attempts.saturating_add(1);
        let previous = if uptime < TIME_TO_STAY_UP { self.delay } else { Duration::ZERO };
        self.delay = (previous + previous).clamp(FIRST_DELAY, LONGEST_DELAY);
        self.delay
    }
}

impl Host {
    pub(super) fn is_container(&self) -> bool {
        self.plan.image_name.is_some()
    }

    /// Ends a container whose main program has been stopped. As after a `kill`, nothing but its disk is left.
    pub(super) fn end_container(&mut self) {
        if self.is_container() {
            self.cancel_health_check();
            self.service.deadline = None;
            self.cancel_hooks();
            self.expect_post_start();
            self.kill_tests_in_container();
            self.guest.reset_container();
            self.service.backoff = RestartBackoff::default();
        }
    }

    /// Whether the daemon would start the container after a reboot. `restore` in Moby's `daemon/daemon.go` gives one that was
    /// running the exit code 255, and then asks its policy.
    pub(super) fn is_restarted_by_daemon(&self) -> bool {
        match self.plan.service.as_ref().map(|it| it.restart) {
            None | Some(RestartPolicy::Never) => false,
            Some(RestartPolicy::OnFailure(limit)) => {
                !self.has_completed() && limit.is_none_or(|it| self.service.backoff.attempts < it)
            }
            Some(RestartPolicy::Always) => true,
        }
    }

    /// Starts a completed job again after a power cut of all services that has spared its machine.
    pub(super) fn repeat_job_if_due(&mut self, now: Time) -> Result<(), ConfigError> {
        let Some(project) = &self.service.project else { return Ok(()) };
        if !self.has_completed() || !project.state.is_due_to_start(self.plan.node()) {
            return Ok(());
        }
        if !project.state.is_restarted_by_daemon(self.plan.node()) {
            self.expect_post_start();
        }
        self.supervisor().service.has_completed = false;
        (self.phase, self.service.backoff) = (ServerPhase::Stopped, RestartBackoff::default());
        self.accept(now, HostInput::Start)
    }

    pub(super) fn unmet_dependency(&self) -> Option<NodeId> {
        self.service.project.as_ref()?.state.unmet_dependency(self.plan.node())
    }

    /// Returns whether the service cannot start yet. If so, [`Self::resume_start`] starts it later.
    pub(super) fn postpone_start(&mut self, now: Time) -> bool {
        let project = self.service.project.as_ref();
        let is_restart = project.is_some() && !self.is_starting_up && !self.is_installing;
        let delay = self.plan.service.as_ref().and_then(|it| it.start_delay);
        let delay = delay.filter(|_| self.is_starting_up && !self.is_installing);
        let (postponed, deadline) = match self.service.postponed {
            Some(PostponedStart::Until(at)) => (self.service.postponed.filter(|_| now < at), at),
            _ if delay.is_some() => {
                let at = now + delay.unwrap_or_default();
                (Some(PostponedStart::Until(at)), at)
            }
            _ if !is_restart => return false,
            _ if self.unmet_dependency().is_some() => {
                (Some(PostponedStart::ForDependency), now + POLL_INTERVAL)
            }
            _ => (Some(PostponedStart::Until(now + START_DELAY)), now + START_DELAY),
        };
        (self.service.postponed, self.service.deadline) = (postponed, postponed.map(|_| deadline));
        postponed.is_some()
    }

    pub(super) fn resume_start(&mut self, now: Time) -> Result<(), ConfigError> {
        self.service.postponed.map_or(Ok(()), |_| self.accept(now, HostInput::Start))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_delay_doubles_up_to_a_minute_until_the_container_stays_up() {
        let mut backoff = RestartBackoff::default();
        let mut delay = |uptime| backoff.next_delay(Duration::from_millis(uptime));
        let expected =
            [100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 51_200, 60_000, 60_000];
        assert_eq!([9_999; 12].map(&mut delay), expected.map(Duration::from_millis));
        assert_eq!([10_000, 0].map(delay), [100, 200].map(Duration::from_millis));
        assert_eq!(backoff.attempts, 14);
    }
}
