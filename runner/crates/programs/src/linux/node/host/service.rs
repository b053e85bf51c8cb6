//! Supervises a service of a compose file: decides when it is ready, and applies its restart policy.

use sim_compose::RestartPolicy;
use sim_core::internal::report::{Warning, warn};
use sim_core::report::ReasonKind;
use sim_core::{Duration, Time};
use sim_linux::{JobExit, Termination};
use sim_probe::machine::Stage;

use super::health::HealthState;
use super::hooks::HookState;
use super::life_cycle::{PostponedStart, RestartBackoff, TIME_TO_STAY_UP};
use super::project::ProjectView;
use super::{ConfigError, Host, HostOutput, RESTART_DELAY, ServerPhase};
use crate::linux::EXITED;
use crate::linux::node::plan::ServicePlan;

/// A service without a health check that does not listen within this time is taken to be a worker, and counts as ready.
const TIME_TO_LISTEN: Duration = Duration::from_secs(5);

/// Restarting a service for this long leaves the others half of the ending to recover.
const LONGEST_DOUBTFUL_DELAY: Duration = Duration::from_secs(30);

/// What is known about a service across its crashes.
#[derive(Default)]
pub(super) struct ServiceHistory {
    /// Whether it has ended successfully, and so only starts again after a power cut of all services.
    pub(super) has_completed: bool,
    has_listened: bool,
    has_failed: bool,
    /// Whether it has become ready only by running for a while.
    is_worker: bool,
    restarts: u32,
}

/// The state of a service since its machine started.
#[derive(Default)]
pub(super) struct ServiceState {
    pub(super) started: Time,
    /// Why the service last failed, if it has.
    failure: Option<Termination>,
    /// When to look again at a service that is waiting to start, or to count as ready.
    pub(super) deadline: Option<Time>,
    pub(super) health: HealthState,
    pub(super) hooks: HookState,
    has_seen_recovery: bool,
    /// Whether the service is a job that its policy restarts after each success.
    pub(super) is_periodic: bool,
    /// The total delay of the restarts in the ending that followed a declined call.
    doubtful_delay: Duration,
    pub(super) backoff: RestartBackoff,
    pub(super) postponed: Option<PostponedStart>,
    /// It is `None` unless the node is a service that has joined its project.
    pub(super) project: Option<ProjectView>,
}

impl ServiceState {
    pub(super) fn next_step(&self) -> Option<Time> {
        [self.deadline, self.health.deadline, self.hooks.deadline()].into_iter().flatten().min()
    }
}

impl Host {
    pub(in crate::linux::node) fn has_completed(&self) -> bool {
        self.supervisor().service.has_completed
    }

    pub(super) fn on_service_start(&mut self, now: Time) -> Result<(), ConfigError> {
        self.service.started = now;
        self.begin_health_checks(now);
        let interval = self.plan.service.as_ref().map(ServicePlan::health_interval);
        self.link.report().health_interval = interval.unwrap_or_default();
        let has_failed = self.supervisor().service.has_failed;
        self.service.deadline = match self.health_check() {
            // After a failure, it is only ready once its restart policy would regard it as stable.
            _ if has_failed => Some(now + TIME_TO_STAY_UP),
            Some(_) => None,
            None => Some(now + TIME_TO_LISTEN),
        };
        self.begin_post_start()
    }

    pub(super) fn advance_service(&mut self, now: Time) -> Result<(), ConfigError> {
        self.repeat_job_if_due(now)?;
        self.resume_start(now)?;
        self.check_hook_deadline(now)?;
        self.advance_health_check(now)?;
        self.check_readiness(now)?;
        self.update_project();
        Ok(())
    }

    fn check_readiness(&mut self, now: Time) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let Some(service) = &plan.service else { return Ok(()) };
        self.service.deadline.take_if(|at| *at <= now);
        let Some(job) = self.phase.job() else { return Ok(()) };
        let listens = self.guest.has_listened(job);
        self.supervisor().service.has_listened |= listens;
        if listens && service.is_assumed_driver {
            let what = format!(
                "{} was spared from faults because it seemed only to drive the test, but it is a server; list it \
                 under `nodes` with `no_random_faults: false` or `true`",
                plan.host()
            );
            return Err(plan.error("compose", what, "").with_kind(ReasonKind::Precondition));
        }
        let is_recovery_new = self.link.orders().stage >= Stage::Recovery
            && !std::mem::replace(&mut self.service.has_seen_recovery, true);
        match &service.health_check {
            Some(_) => {
                let is_stable = self.service.deadline.is_none() && self.service.health.is_passing();
                if is_stable && self.phase == ServerPhase::Starting(job) {
                    self.become_ready(Some(job));
                }
            }
            None if plan.ready.is_some() || service.is_one_off => {}
            // A wrapper script can outlive its server.
            None if (is_recovery_new || !self.is_up())
                && listens
                && !self.guest.has_open_port() =>
            {
                self.phase = ServerPhase::Starting(job);
            }
            None if !self.is_up() => {
                let has_waited = self.service.deadline.is_none();
                let has_listened = self.supervisor().service.has_listened;
                let serves_udp = service.has_ports && self.guest.has_open_port();
                let is_server = has_listened || service.has_ports && !serves_udp;
                if listens == is_server && (has_waited || listens && self.service.failure.is_none())
                {
                    self.supervisor().service.is_worker = !listens && !service.has_ports;
                    self.become_ready(Some(job));
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Completes a sentence that starts with the name of a service that is not ready.
    pub(super) fn why_service_waits(&self) -> String {
        if let Some((project, other)) = self.service.project.as_ref().zip(self.unmet_dependency()) {
            return format!("is waiting for {}", project.state.describe(other));
        }
        let hooks = &self.service.hooks;
        // A hook that has failed only keeps others from starting.
        let failure = hooks.failure().filter(|_| self.is_ready() && !self.awaits_health_check());
        if let Some(obstacle) = hooks.obstacle().or_else(|| failure.map(String::from)) {
            return obstacle;
        }
        let (log, check_log) = (&self.server_log, &self.service.health.log);
        match &self.service.failure {
            _ if self.service.health.failures > 0 => {
                format!("fails its health check{}{log}", check_log.headed("the check's output"))
            }
            Some(failure) => format!("has not recovered since {failure}{log}"),
            None if self.health_check().is_some() => {
                format!(
                    "has not passed its health check{}{log}",
                    check_log.headed("the check's output")
                )
            }
            None if self.supervisor().service.has_listened => {
                format!("no longer listens for connections{log}")
            }
            None if self.plan.service.as_ref().is_some_and(|it| it.has_ports && !it.is_one_off) => {
                format!("has `ports` or `expose`, but does not listen{log}")
            }
            None => format!("is still starting{log}"),
        }
    }

    /// A worker that kept running until a crash, but exits with 0 right after it, has either finished or given up.
    pub(super) fn check_early_exit(&self, exit: &JobExit) -> Result<(), ConfigError> {
        let ServiceHistory { is_worker, restarts, .. } = self.supervisor().service;
        if !is_worker || restarts > 0 || self.is_up() || exit.status != Termination::Exited(0) {
            return Ok(());
        }
        let what = format!(
            "{} exited with 0 right after a restart; if it is a job that has finished, set its `config.done`{}",
            self.plan.host(),
            self.server_log
        );
        Err(self.plan.error("compose", what, "").with_kind(ReasonKind::Undecided))
    }

    /// Handles an exit that the compose file provides for. Returns `false` if it is a failure.
    pub(super) fn accept_service_exit(&mut self, now: Time, exit: &JobExit) -> bool {
        let plan = self.plan.clone();
        let Some(service) = &plan.service else { return false };
        self.service.deadline = None;
        let is_excused = self.why_not_excused(now).is_none();
        let may_be_declined =
            exit.end != exit.status && self.link.orders().stage > Stage::Scheduled;
        let backs_off = self.is_container();
        let mut supervisor = self.supervisor();
        let (history, has_succeeded) =
            (&mut supervisor.service, exit.status == Termination::Exited(0));
        let is_server = !service.is_one_off
            && (history.has_listened || service.has_ports || service.health_check.is_some());
        let attempts = if backs_off { self.service.backoff.attempts } else { history.restarts };
        let restarts = match service.restart {
            _ if exit.status.is_crash() || !has_succeeded && !is_excused => false,
            // Otherwise the service would be blamed for not recovering, although a declined call may be the cause.
            _ if may_be_declined && self.service.doubtful_delay >= LONGEST_DOUBTFUL_DELAY => false,
            RestartPolicy::Never => false,
            RestartPolicy::OnFailure(limit) => {
                !has_succeeded && limit.is_none_or(|limit| attempts < limit)
            }
            RestartPolicy::Always => true,
        };
        history.restarts += 1;
        history.has_failed = is_server || !has_succeeded;
        history.has_completed = has_succeeded && !is_server && (!restarts || service.is_one_off);
        drop(supervisor);
        if self.has_completed() {
            self.become_ready(None);
        } else if restarts {
            self.service.failure = (is_server || !has_succeeded).then(|| exit.end.clone());
            self.service.is_periodic = self.service.failure.is_none();
            self.events.push(HostOutput::Reached(EXITED));
            let mut delay = RESTART_DELAY;
            if backs_off {
                delay = self.service.backoff.next_delay(now.since(self.service.started));
                self.link.report().restart_delay = delay;
            }
            if may_be_declined {
                self.service.doubtful_delay = self.service.doubtful_delay + delay;
            }
            self.phase = ServerPhase::RestartsAt(now + delay);
        }
        let is_accepted = restarts || self.has_completed();
        if is_accepted && !self.is_starting_up {
            let why = if restarts {
                "it has a restart policy"
            } else {
                "it does not seem to be a server"
            };
            let (host, end) = (plan.host(), &exit.end);
            let text =
                format!("{host} ended by itself ({end}), which `stays_up` allows because {why}");
            warn(Warning::new(&text, &text));
        }
        is_accepted
    }
}
