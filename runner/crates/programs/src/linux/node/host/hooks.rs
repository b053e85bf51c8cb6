//! Runs the `post_start` and `pre_stop` hooks of a service, one after another.
//!
//! They belong to Compose, so a start by the daemon runs none. See `startService` in Compose's `pkg/compose/convergence.go`,
//! `restart` in `restart.go` and `runHook` in `hook.go`.

use sim_core::Time;
use sim_core::internal::report::{Warning, warn};
use sim_core::report::ReasonKind;
use sim_linux::{JobId, Termination};

use super::{ConfigError, HOOK_CHANNEL, Host, HostOutput};
use crate::common::log::LogExcerpt;
use crate::linux::node::plan::ServicePlan;

/// The hooks of a container.
#[derive(Default)]
pub(super) struct HookState {
    /// Set from the moment that Compose is to start the container until its `post_start` hooks have succeeded.
    awaits_post_start: bool,
    /// How one of them has failed.
    failure: Option<String>,
    running: Option<RunningHook>,
    log: LogExcerpt,
}

#[derive(Clone, Copy)]
struct RunningHook {
    job: JobId,
    /// The index of the hook in `post_start` or `pre_stop`.
    index: usize,
    kind: HookKind,
}

#[derive(Clone, Copy)]
enum HookKind {
    PostStart,
    PreStop { server: JobId, deadline: Time },
}

impl HookState {
    pub(super) fn job(&self) -> Option<JobId> {
        self.running.map(|it| it.job)
    }

    pub(super) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    pub(super) fn deadline(&self) -> Option<Time> {
        match self.running?.kind {
            HookKind::PostStart => None,
            HookKind::PreStop { deadline, .. } => Some(deadline),
        }
    }

    /// Completes a sentence about a service whose `post_start` hook is running.
    pub(super) fn obstacle(&self) -> Option<String> {
        let log = self.log.headed("the hook's output");
        matches!(self.running?.kind, HookKind::PostStart)
            .then(|| format!("is still running its `post_start` hook{log}"))
    }

    /// Completes a sentence about a service whose `post_start` hook has failed.
    pub(super) fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }
}

impl Host {
    /// Records that it is Compose that starts the container next.
    pub(super) fn expect_post_start(&mut self) {
        let has_hooks = self.plan.service.as_ref().is_some_and(|it| !it.post_start.is_empty());
        (self.service.hooks.awaits_post_start, self.service.hooks.failure) = (has_hooks, None);
    }

    /// Whether Compose cannot go on to the services that depend on this one.
    pub(in crate::linux::node) fn awaits_post_start(&self) -> bool {
        self.service.hooks.awaits_post_start && !self.has_completed()
    }

    /// Call this when the container has started.
    pub(super) fn begin_post_start(&mut self) -> Result<(), ConfigError> {
        self.cancel_hooks();
        let hooks = &self.service.hooks;
        if hooks.awaits_post_start && hooks.failure.is_none() {
            self.run_hook(HookKind::PostStart, 0)?;
        }
        Ok(())
    }

    /// Runs the `pre_stop` hooks, if there are any, and then sends the stop signal.
    pub(super) fn begin_pre_stop(&mut self, server: JobId) -> Result<(), ConfigError> {
        self.cancel_hooks();
        let deadline = self.now + ServicePlan::PRE_STOP_LIMIT;
        self.run_hook(HookKind::PreStop { server, deadline }, 0)
    }

    /// Starts the hook with this index. After the last one, it takes the step that was waiting for them.
    fn run_hook(&mut self, kind: HookKind, index: usize) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let command = plan.service.as_ref().and_then(|service| match kind {
            HookKind::PostStart => service.post_start.get(index),
            HookKind::PreStop { .. } => service.pre_stop.get(index),
        });
        match (command, kind) {
            (Some(command), _) => {
                let job = self.start_logged(command, HOOK_CHANNEL)?;
                self.service.hooks.running = Some(RunningHook { job, index, kind });
                self.service.hooks.log = LogExcerpt::default();
            }
            (None, HookKind::PostStart) => self.service.hooks.awaits_post_start = false,
            (None, HookKind::PreStop { server, .. }) => {
                self.guest.ask_to_stop(server, plan.stop_signal);
                self.renew_grace_period(self.now);
            }
        }
        Ok(())
    }

    pub(super) fn on_hook_output(&mut self, line: String) {
        self.report_log("hook", &line);
        self.service.hooks.log.add(&line);
        self.events.push(HostOutput::ServerLog(line));
    }

    pub(super) fn on_hook_exit(&mut self, end: &Termination) -> Result<(), ConfigError> {
        let RunningHook { index, kind, .. } =
            self.service.hooks.running.take().expect("a hook was running");
        let (plan, log) = (self.plan.clone(), self.service.hooks.log.headed("the hook's output"));
        let host = plan.host();
        match (end, kind) {
            (Termination::Exited(0), _) => self.run_hook(kind, index + 1)?,
            (Termination::Unsupported(_), _) => {
                let what = format!("a hook of {host} ended: {end}{log}");
                return Err(plan.error(
                    "compose",
                    what,
                    "correct its command, or switch off the feature",
                ));
            }
            (_, HookKind::PostStart) => self.fail_post_start(&format!("{end}{log}"))?,
            (_, HookKind::PreStop { .. }) => {
                let text = format!("{host} was not stopped, because a `pre_stop` hook failed");
                warn(Warning::new(format!("pre_stop of {host}"), &text));
                self.abandon_shutdown(format!("{text}: {end}{log}"))?;
            }
        }
        Ok(())
    }

    /// Compose gives up, and starts no dependant. The container keeps running.
    fn fail_post_start(&mut self, why: &str) -> Result<(), ConfigError> {
        let (host, failure) =
            (self.plan.host(), format!("has a `post_start` hook that failed: {why}"));
        if self.is_starting_up {
            return Err(self.plan.failed_service(&format!("{host} {failure}")));
        }
        let text =
            format!("a `post_start` hook of {host} failed, and so would `docker compose up`");
        warn(Warning::new(format!("post_start of {host}"), text));
        self.service.hooks.failure = Some(failure);
        Ok(())
    }

    /// Call this when the container has ended by itself, which also ends its hook.
    pub(super) fn interrupt_post_start(&mut self) -> Result<(), ConfigError> {
        if !self.service.hooks.is_running() {
            return Ok(());
        }
        self.cancel_hooks();
        self.fail_post_start(&format!("its container ended first{}", self.server_log))
    }

    pub(super) fn cancel_hooks(&mut self) {
        if let Some(hook) = self.service.hooks.running.take() {
            self.guest.kill_job(hook.job);
        }
    }

    /// Gives the `pre_stop` hooks their whole limit again, because a pause has kept them from running until `from`.
    pub(super) fn excuse_pause_of_hooks(&mut self, from: Time) {
        if let Some(RunningHook { kind: HookKind::PreStop { deadline, .. }, .. }) =
            &mut self.service.hooks.running
        {
            *deadline = from + ServicePlan::PRE_STOP_LIMIT;
        }
    }

    /// Compose would go on waiting, so the run shows nothing about the rest of the shutdown.
    pub(super) fn check_hook_deadline(&self, now: Time) -> Result<(), ConfigError> {
        if self.service.hooks.deadline().is_none_or(|at| now < at) {
            return Ok(());
        }
        let what = format!(
            "the `pre_stop` hooks of {} did not end within {}; give them a timeout{}",
            self.plan.host(),
            ServicePlan::PRE_STOP_LIMIT,
            self.service.hooks.log.headed("the hook's output")
        );
        Err(self.plan.error("compose", what, "").with_kind(ReasonKind::Undecided))
    }
}
