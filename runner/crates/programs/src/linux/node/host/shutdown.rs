//! Stops a server in an orderly way: runs its `pre_stop` hooks, sends a signal, and kills it after its grace period.

use sim_core::internal::report::{Warning, warn};
use sim_core::{Duration, Time};
use sim_linux::JobId;

use super::actions::ActionRun;
use super::{ConfigError, Host, HostOutput, ServerPhase};
use crate::maelstrom::published::ROLES;

/// A shutdown that is in progress.
pub(super) struct Shutdown {
    server: JobId,
    /// The phase to which the server returns if a hook prevents the shutdown.
    earlier_phase: ServerPhase,
    /// The grace period and its end. Only the installation of a server from the host has none.
    grace: Option<(Duration, Time)>,
    /// The action that stops the server, or `None` at the end of the installation.
    action: Option<ActionRun>,
}

impl Host {
    pub(super) fn begin_shutdown(
        &mut self,
        server: JobId,
        action: Option<ActionRun>,
    ) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let config = action.as_ref().map(|run| &plan.actions[run.name].config);
        // With a signal of its own, an action stands for `docker kill`, which runs no hook.
        match config.and_then(|it| it.signal) {
            Some(signal) => {
                self.cancel_hooks();
                self.guest.ask_to_stop(server, signal.number());
            }
            None => self.begin_pre_stop(server)?,
        }
        let period = plan.stop_grace_period();
        let grace = config.map(|it| it.shutdown_grace(period)).or(period);
        // A program that is the test must shut down in time, which it cannot do during a pause.
        let start = if self.is_command_the_test() {
            self.now.max(self.actions.paused_until)
        } else {
            self.now
        };
        let earlier_phase = std::mem::replace(&mut self.phase, ServerPhase::Stopping);
        let grace = grace.map(|grace| (grace, start + grace));
        self.shutdown = Some(Shutdown { server, earlier_phase, grace, action });
        Ok(())
    }

    pub(super) fn stopping_server(&self) -> Option<JobId> {
        self.shutdown.as_ref().map(|it| it.server)
    }

    /// Returns when the server is killed. The grace period only begins after the `pre_stop` hooks.
    pub(super) fn shutdown_deadline(&self) -> Option<Time> {
        let (_, end) = self.shutdown.as_ref()?.grace?;
        (!self.service.hooks.is_running()).then_some(end)
    }

    /// Gives the server its whole grace period from `from`, because it could not shut down until then.
    pub(super) fn renew_grace_period(&mut self, from: Time) {
        if let Some(Shutdown { grace: Some((grace, end)), .. }) = &mut self.shutdown {
            *end = (*end).max(from + *grace);
        }
    }

    /// Leaves the server running, as Compose does after a `pre_stop` hook has failed.
    pub(super) fn abandon_shutdown(&mut self, why: String) -> Result<(), ConfigError> {
        let Shutdown { earlier_phase, action, .. } =
            self.shutdown.take().expect("the hook belongs to a shutdown");
        let Some(run) = action else {
            let fix = "correct the hook, or set `config.reuse_first_start: false`";
            return Err(self.plan.error("reuse_first_start", why, fix));
        };
        self.phase = earlier_phase;
        self.resume_health_checks(self.now);
        self.abandon_action(&run, why);
        // The shutdown may have interrupted a `post_start` hook, for which dependants are waiting.
        self.begin_post_start()
    }

    pub(super) fn kill_after_grace_period(&mut self, now: Time) -> Result<(), ConfigError> {
        let is_overdue = self.shutdown_deadline().is_some_and(|end| end <= now);
        let Some(Shutdown { server, grace: Some((grace, _)), action, .. }) =
            self.shutdown.as_ref().filter(|_| is_overdue)
        else {
            return Ok(());
        };
        let (server, grace) = (*server, *grace);
        match action.as_ref().map(|run| run.name) {
            Some(name) => self.report_late_shutdown(server, name, grace),
            None => self.report_log(
                "sim",
                "the server has not stopped within its `stop_grace_period`, and is killed",
            ),
        }
        self.guest.kill_job(server);
        self.on_server_stopped(now)
    }

    fn report_late_shutdown(&mut self, server: JobId, name: &'static str, grace: Duration) {
        let has_own_grace = self.plan.actions[name].config.grace.is_some();
        let (key, text) = if self.plan.stop_grace_period().is_some() && !has_own_grace {
            let host = self.plan.host();
            let why = format!("it had not shut down within its `stop_grace_period` of {grace}");
            (host, format!("{host} was killed, because {why}"))
        } else {
            (name, format!("`{name}` killed a server that had not shut down within its `grace`"))
        };
        warn(Warning::new(format!("grace of {key}"), &text));
        self.on_action_log(text);
        if self.is_command_the_test() {
            self.note_failed_shutdown(format!(
                "may have hung: `{name}` killed it after {grace}, because it had not shut down; raise the action's \
                 `grace`, let a wrapper `exec` the program, or use a `kill` fault if it ignores the signal{}",
                self.guest.stacks(server)
            ));
        }
    }

    pub(super) fn on_server_stopped(&mut self, now: Time) -> Result<(), ConfigError> {
        self.phase = ServerPhase::Stopped;
        self.cancel_hooks();
        let Some(run) = self.shutdown.take().and_then(|it| it.action) else { return Ok(()) };
        self.drop_incomplete_lines();
        self.end_container();
        self.events.push(HostOutput::Role(ROLES[0]));
        self.work(now, run)
    }
}
