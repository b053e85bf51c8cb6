//! Decides what it means when one of a machine's programs ends.

use sim_compose::RestartPolicy;
use sim_core::internal::report::{Warning, warn};
use sim_core::report::ReasonKind;
use sim_core::{Duration, Time};
use sim_linux::{JobExit, JobId, Leftover, Termination};

use super::{
    ConfigError, HEALTH_CHANNEL, HOOK_CHANNEL, Host, HostOutput, RESTART_DELAY, ServerPhase,
};
use crate::linux::config::StopSignal;
use crate::linux::node::plan::installation_advice;

/// How long the children of a program that is the test may continue after its exit.
const CHILDREN_LIMIT: Duration = Duration::from_secs(1);

impl Host {
    /// Handles an exit of the server that its config provides for. Returns `false` if it is a failure.
    fn accept_exit(&mut self, now: Time, exit: &JobExit) -> Result<bool, ConfigError> {
        self.cancel_health_check();
        self.interrupt_post_start()?;
        self.guest.reset_container();
        let has_finished = self.is_done && exit.status == Termination::Exited(0);
        // The child may have hung, or may have been about to log a line.
        if let Some(leftover) = &exit.leftover
            && exit.status == Termination::Exited(0)
            && self.plan.done.is_some()
            && (self.is_done || self.is_command_the_test())
        {
            return Err(self.unfinished_child("done", "program", leftover));
        }
        if has_finished || self.accept_awaited_exit(exit) {
            self.become_ready(None);
            return Ok(true);
        }
        self.check_early_exit(exit)?;
        Ok(self.accept_service_exit(now, exit))
    }

    /// Whatever the child would have written or verified is missing.
    pub(super) fn unfinished_child(
        &self,
        key: &'static str,
        program: &str,
        leftover: &Leftover,
    ) -> ConfigError {
        let advice = match leftover.failure {
            Some(_) => "; wait for that child, or let it exit with 0".into(),
            None => format!(" after {CHILDREN_LIMIT}; wait for that child, or stop it"),
        };
        let what = format!(
            "the {program} on {} ended before its children, and {leftover}{advice}",
            self.plan.host()
        );
        self.plan.error(key, what, "").with_kind(ReasonKind::Undecided)
    }

    /// Lets the helpers of a program that is the test, such as `tee`, finish after it has exited.
    pub(super) fn await_children(&mut self, job: JobId) {
        self.guest.await_children(job, CHILDREN_LIMIT);
    }

    pub(super) fn on_exit(
        &mut self,
        now: Time,
        exit: JobExit,
        stack: &str,
    ) -> Result<(), ConfigError> {
        match self.channel_of(exit.job) {
            Some(HEALTH_CHANNEL) => {
                self.service.health.log.add(&format!("({})", exit.end));
                return self.on_health_result(now, exit.status == Termination::Exited(0));
            }
            Some(HOOK_CHANNEL) => return self.on_hook_exit(&exit.end),
            Some(channel) => return self.on_test_exit(channel, &exit.end, stack),
            None if self.phase.job() == Some(exit.job) && self.accept_exit(now, &exit)? => {
                return Ok(());
            }
            None => {}
        }
        let JobExit { job, status, end, leftover } = exit;
        // The signal explains this exit, so a call that was declined earlier is not under suspicion.
        let has_obeyed = self.stopping_server() == Some(job) && self.reports_stop_signal(&status);
        let end = if has_obeyed { status } else { end };
        let (host, log) = (self.plan.host(), &self.server_log);
        match self.phase {
            _ if self.client == Some(job) => {
                return Err(self.client_error(&format!("ended: {end}")));
            }
            _ if self.actions.has_script(job) => self.on_script_exit(now, job, &end)?,
            _ if self.crash_test.job() == Some(job) => {
                self.on_crash_test_exit(&end, leftover, stack)?
            }
            ServerPhase::SettingUp if end == Termination::Exited(0) => self.finish_setup()?,
            // The server would be blamed for the unfinished work of a killed process.
            ServerPhase::Preparing if end == Termination::Exited(0) && leftover.is_some() => {
                let what = format!(
                    "the `prepare` script on {host} left a background process; wait for it, or start it from `command`"
                );
                return Err(self.plan.error("prepare", what, "correct the script"));
            }
            ServerPhase::Preparing if end == Termination::Exited(0) => {
                self.sync_all()?;
                let machine = self.guest.machine();
                self.phase = ServerPhase::SyncingPreparation(machine.barrier());
                machine.take_effects().into_iter().try_for_each(|effect| self.on_effect(effect))?;
            }
            ServerPhase::Preparing => {
                let what = format!("the `prepare` script on {host} failed: {end}{log}");
                return Err(self.plan.error("prepare", what, "correct the script"));
            }
            ServerPhase::SettingUp => {
                let what = format!("the set-up script on {host} failed: {end}{log}");
                let fix = match (&end, &self.plan.package) {
                    // This is the shell's exit code for a command that it has not found.
                    (Termination::Exited(127), Some(package)) => installation_advice(Some(package)),
                    _ => "correct the script, which `sh -e` runs in /data".into(),
                };
                return Err(self.plan.error("setup", what, &fix));
            }
            ServerPhase::Stopping if self.is_installing => self.on_server_stopped(now)?,
            _ if matches!(end, Termination::Unsupported(_)) => {
                let what = format!("the server on {host} ended: {end}{log}");
                return Err(self.plan.error(
                    "command",
                    what,
                    "correct its command or its files, or switch off the feature",
                ));
            }
            ServerPhase::Stopping => {
                if matches!(end, Termination::Killed(signal) if !self.is_stop_signal(signal)) {
                    let report = format!(
                        "the server on {host} crashed during its shutdown: {end}{log}{stack}"
                    );
                    self.events.push(HostOutput::Exited(report));
                    self.note_failed_exit(&end);
                } else if let Termination::Exited(code @ 1..) = end
                    && !self.reports_stop_signal(&end)
                {
                    warn(if self.plan.service.is_some() {
                        let text = format!("{host} exited with code {code} after its stop signal");
                        Warning::new(format!("failed shutdown of {host}"), text)
                    } else {
                        let text = format!(
                            "a server exited with code {code} when an action asked it to stop"
                        );
                        Warning::new("failed shutdown", text)
                    });
                    self.note_failed_shutdown(format!(
                        "exited with code {code} when an action asked it to stop; if that is no failure, let it exit \
                         with 0"
                    ));
                } else if let Some(leftover) = leftover.filter(|it| it.failure.is_some()) {
                    self.note_failed_shutdown(format!(
                        "was asked to stop by an action, and its child {leftover}; if that is no failure, let the \
                         program handle the signal and stop its children before it exits"
                    ));
                }
                self.on_server_stopped(now)?;
            }
            _ => {
                let policy = self.plan.service.as_ref().map(|service| service.restart);
                let policy = policy.filter(|_| !self.is_starting_up && !end.is_crash());
                let unexcused = self.why_not_excused(now).filter(|_| {
                    policy.is_some_and(|it| it != RestartPolicy::Never)
                        && end != Termination::Exited(0)
                });
                let hint = if let Some(why) = unexcused {
                    &format!(
                        "\na `restart` policy only excuses a failure that a fault can explain, but {why}"
                    )
                } else if matches!(policy, Some(RestartPolicy::OnFailure(Some(_))))
                    && end != Termination::Exited(0)
                {
                    "\nits `restart` policy has no attempts left"
                } else if policy.is_some() {
                    "\nif it may exit during faults, give it a `restart` policy; if it is a set-up job, let another \
                     service depend on it with `service_completed_successfully`"
                } else if self.plan.done.is_some() && end == Termination::Exited(0) {
                    "\nit may only exit after it has logged a line that matches `done`"
                } else if end == Termination::Exited(0) && !self.plan.cluster.is_driven() {
                    "\nif it has finished its work, set `config.done` to its last line"
                } else if !(self.plan.cluster.is_driven()
                    || self.plan.awaits_line()
                    || end.is_crash())
                {
                    "\nif the installation must not run it first, set `config.done` or `config.progress`"
                } else {
                    ""
                };
                self.events.push(HostOutput::Exited(format!(
                    "the server on {host} ended: {end}{log}{stack}{hint}"
                )));
                if end != Termination::Exited(0) {
                    self.note_failed_exit(&end);
                }
                self.phase = ServerPhase::RestartsAt(now + RESTART_DELAY);
            }
        }
        Ok(())
    }

    /// Whether a server may die of this signal when it is asked to stop.
    fn is_stop_signal(&self, signal: i32) -> bool {
        [StopSignal::Int.number(), StopSignal::Term.number(), self.plan.stop_signal]
            .contains(&signal)
    }

    /// Shells and the JVM exit with 128 plus the number of the signal that has stopped them.
    fn reports_stop_signal(&self, end: &Termination) -> bool {
        matches!(end, Termination::Exited(code) if self.is_stop_signal(i32::from(*code) - 128))
    }
}
