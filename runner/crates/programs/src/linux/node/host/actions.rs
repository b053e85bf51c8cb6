//! Carries out operators' actions.
//!
//! An action has up to three stages: it stops the server, does its work, and schedules the server's start. Its request
//! is answered after the work.

use serde_json::json;
use sim_core::chance::KeyedRng;
use sim_core::internal::check::builtin::FILE_DAMAGED;
use sim_core::internal::report::{Warning, WarningKind, warn};
use sim_core::{RequestId, Time};
use sim_linux::{JobId, Termination};

use super::assertions::warn_unless_reached;
use super::{ConfigError, Host, HostOutput, ServerPhase, cannot_run, damage};
use crate::common::log::LogExcerpt;
use crate::linux::node::plan::Work;
use crate::workloads::message::Request;
use crate::workloads::operation::ACTION;

// Maelstrom's error codes for a request that had no effect, and for one that may have had some.
const UNAVAILABLE: u32 = 11;
const FAILED: u32 = 13;

/// One execution of an action.
pub(crate) struct ActionRun {
    pub(crate) id: RequestId,
    pub(crate) name: &'static str,
    /// The server's role when the action began.
    pub(crate) role: &'static str,
    /// Whether `down.at_most` leaves room for this node.
    pub(crate) may_stop_server: bool,
    pub(crate) draw: KeyedRng,
}

/// The actions that are in progress on a machine.
#[derive(Default)]
pub(super) struct RunningActions {
    /// Set from the signal that stops the server until its next start.
    pub(super) has_stopped_server: bool,
    /// When the latest pause of the server ends.
    pub(super) paused_until: Time,
    /// The script that keeps the server down, and when it is killed.
    blocking_script: Option<(JobId, Time)>,
    scripts: Vec<(JobId, ActionRun)>,
    log: LogExcerpt,
}

impl RunningActions {
    pub(super) fn deadline(&self) -> Option<Time> {
        self.blocking_script.map(|(_, kill_at)| kill_at)
    }

    fn take_script(&mut self, job: JobId) -> ActionRun {
        self.blocking_script.take_if(|(script, _)| *script == job);
        let index = self.scripts.iter().position(|(script, _)| *script == job);
        self.scripts.remove(index.expect("the job is a script")).1
    }

    pub(super) fn has_script(&self, job: JobId) -> bool {
        self.scripts.iter().any(|(script, _)| *script == job)
    }
}

impl Host {
    pub(super) fn begin_action(
        &mut self,
        now: Time,
        mut run: ActionRun,
    ) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        let Some(action) = plan.actions.get(run.name) else {
            self.answer(&run, Err((UNAVAILABLE, "the node has no such action".into())));
            return Ok(());
        };
        let text = format!("every attempt at `{}` failed or did not finish", run.name);
        warn(Warning::new(run.name, text).with_kind(WarningKind::AttemptedPoint));
        let config = &action.config;
        self.link.note_fault();
        match (self.phase.job(), config.pause) {
            (_, None) if config.restart.is_none() => return self.work(now, run),
            // An action that has waited for a paused node can still arrive in a control run.
            (_, None) if self.link.orders().are_protected => {
                self.answer(&run, Err((UNAVAILABLE, "a control run has no restarts".into())));
            }
            // As after a crash, a program that has finished starts again.
            (None, None) if self.has_finished_program() && run.may_stop_server => {
                self.actions.has_stopped_server = true;
                self.phase = ServerPhase::Stopped;
                return self.work(now, run);
            }
            (None, _) => self.answer(&run, Err((UNAVAILABLE, "the server is not running".into()))),
            (Some(server), Some(pause)) => {
                let length = pause.draw(&mut run.draw);
                self.guest.pause(server, now + length);
                self.actions.paused_until = self.actions.paused_until.max(now + length);
                self.resume_health_checks(now);
                self.on_action_log(format!("the server is paused for {length}"));
                self.answer(&run, Ok(()));
            }
            (Some(_), None) if !run.may_stop_server => {
                let text = "skipped, because more nodes would be down than `down.at_most` allows";
                self.on_action_log(format!("`{}` is {text}", run.name));
                self.answer(&run, Err((UNAVAILABLE, text.into())));
            }
            (Some(server), None) => {
                self.note_interruption();
                self.actions.has_stopped_server = true;
                self.begin_shutdown(server, Some(run))?;
            }
        }
        Ok(())
    }

    fn has_finished_program(&self) -> bool {
        self.is_done && self.phase == ServerPhase::Ready(None) && self.plan.service.is_none()
    }

    pub(super) fn kill_overdue_script(&mut self, now: Time) {
        if let Some((job, _)) = self.actions.blocking_script.filter(|(_, kill_at)| *kill_at <= now)
        {
            let run = self.actions.take_script(job);
            let text = format!(
                "the script of `{}` was killed, because it outlasted its `grace`",
                run.name
            );
            warn(Warning::new(format!("script of {}", run.name), &text));
            self.guest.kill_job(job);
            let failure = format!("it was too slow{}", self.actions.log);
            self.on_action_log(text);
            self.finish(now, run, Err((FAILED, failure)));
        }
    }

    /// Ends an action whose server keeps running, because it could not be stopped.
    pub(super) fn abandon_action(&mut self, run: &ActionRun, why: String) {
        self.actions.has_stopped_server = false;
        self.answer(run, Err((FAILED, why)));
    }

    /// Records that the server is about to start.
    pub(super) fn end_outage(&mut self) {
        let was_stopped = std::mem::take(&mut self.actions.has_stopped_server);
        if was_stopped && self.guest.machine().fs().disk().is_wiped() {
            let text = "an action restarted it after `disk_wipe`, and it would still find its files; \
                        wipe the disk during a `crash` or `kill`, or delete the files in the action";
            let mut warning = Warning::new("disk_wipe", text);
            warning.can_hide_violation = true;
            warn(warning);
        }
    }

    pub(super) fn work(&mut self, now: Time, mut run: ActionRun) -> Result<(), ConfigError> {
        let plan = self.plan.clone();
        match &plan.actions[run.name].work {
            None => self.finish(now, run, Ok(())),
            Some(Work::Script(script)) => {
                let mut script = script.clone();
                script.environment.push(format!("SIM_ROLE={}", run.role));
                let job = self.start(&script)?;
                let config = &plan.actions[run.name].config;
                // Liveness limits begin after the longest outage, so the outage needs a bound.
                if config.restart.is_some() {
                    self.actions.blocking_script = Some((job, now + config.grace()));
                }
                self.actions.log = LogExcerpt::default();
                self.actions.scripts.push((job, run));
            }
            Some(Work::Damage(pattern)) => {
                let result = match damage::flip_bit(self.guest.machine(), pattern, &mut run.draw) {
                    Ok(Some(description)) => {
                        self.notes(|notes| notes.is_damaged = true);
                        self.link.report().is_damaged = true;
                        self.events.push(HostOutput::Reached(FILE_DAMAGED));
                        self.on_action_log(description);
                        Ok(())
                    }
                    Ok(None) => {
                        Err((UNAVAILABLE, format!("no file with contents matches {pattern}")))
                    }
                    Err(error) => Err((FAILED, format!("the file cannot be changed: {error:?}"))),
                };
                self.finish(now, run, result);
            }
        }
        Ok(())
    }

    pub(super) fn on_script_exit(
        &mut self,
        now: Time,
        job: JobId,
        end: &Termination,
    ) -> Result<(), ConfigError> {
        let run = self.actions.take_script(job);
        let failure = format!("{end}{}", self.actions.log);
        if cannot_run(end) {
            let what =
                format!("the action `{}` cannot run on {}: {failure}", run.name, self.plan.host());
            return Err(self.plan.error("actions", what, "correct its script"));
        }
        self.finish(
            now,
            run,
            if *end == Termination::Exited(0) { Ok(()) } else { Err((FAILED, failure)) },
        );
        Ok(())
    }

    fn finish(&mut self, now: Time, mut run: ActionRun, result: Result<(), (u32, String)>) {
        let action = &self.plan.actions[run.name];
        if let Some(downtime) = action.config.restart {
            self.phase = ServerPhase::RestartsAt(now + downtime.draw(&mut run.draw));
        }
        if let Some(server) = action.upgrade.clone().filter(|_| result.is_ok()) {
            self.on_action_log(format!("the server is now {}", server.executable.path()));
            self.supervisor().upgrade = Some(run.name);
        }
        self.answer(&run, result);
    }

    fn answer(&mut self, run: &ActionRun, result: Result<(), (u32, String)>) {
        self.link.note_fault();
        let reply = match result {
            Ok(()) => {
                self.events.push(HostOutput::Reached(run.name));
                json!({ "type": format!("{ACTION}_ok") })
            }
            Err((code, text)) => {
                let text = text.replace("\n  ", " ").replace('\n', "; ");
                warn_unless_reached(
                    run.name,
                    format!("the action `{}` never succeeded: {text}", run.name),
                );
                json!({ "type": "error", "code": code, "text": text })
            }
        };
        self.events.push(HostOutput::Reply(run.id, Request::new(&reply)));
    }

    pub(super) fn on_action_log(&mut self, line: String) {
        self.report_log("action", &line);
        self.actions.log.add(&line);
        self.events.push(HostOutput::ActionLog(line));
    }
}
