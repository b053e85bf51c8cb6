//! Passes each effect and notice of the simulated kernel to the part of the host that handles it.

use sim_linux::Notice;
use sim_os::Effect;

use super::{ACTION_CHANNEL, ConfigError, HEALTH_CHANNEL, HOOK_CHANNEL, Host, HostOutput, SYNCING};
use crate::common::notices::warn_of;
use crate::linux::node::plan::{SDK_CHANNEL, SDK_OUTPUT};

impl Host {
    pub(super) fn on_effect(&mut self, effect: Effect) -> Result<(), ConfigError> {
        match effect {
            Effect::Disk(call) => {
                self.events.push(HostOutput::Write(call));
                self.on_crash_test_write();
            }
            Effect::Barrier(ticket) => {
                self.pending_syncs += 1;
                self.events.push(HostOutput::Sync(ticket));
                self.reach_if_declared(SYNCING);
            }
            Effect::ServerLog(line) => self.on_server_log(&line),
            Effect::Channel(SDK_CHANNEL, line) => self.on_sdk_line(&line)?,
            Effect::Channel(ACTION_CHANNEL, line) => self.on_action_log(line),
            Effect::Channel(HEALTH_CHANNEL, line) => self.service.health.log.add(&line),
            Effect::Channel(HOOK_CHANNEL, line) => self.on_hook_output(line),
            Effect::Channel(channel, line) => self.on_test_output(channel, line),
            Effect::Log(line) => self.on_client_log(line),
            // Antithesis's SDK for Python announces its output file on standard output, and adds an empty line.
            Effect::Output(line)
                if self.plan.has_sdk
                    && (line.is_empty() || line.contains(SDK_OUTPUT) && !line.starts_with('{')) => {
            }
            Effect::Output(line) if self.plan.crash_test.is_some() => {
                self.on_crash_test_output(line)
            }
            Effect::Output(line) => {
                self.on_client_output(&line).map_err(|what| self.client_error(&what))?
            }
        }
        Ok(())
    }

    pub(super) fn on_notice(&mut self, notice: &Notice) -> Result<(), ConfigError> {
        if *notice == Notice::MissingSdkLibrary && !self.plan.ignores_sdk {
            let what = format!("{notice}, because `config.antithesis` is not set");
            let fix = "set it to `true`, or to `false` to ignore them";
            return Err(self.plan.error("antithesis", what, fix));
        }
        warn_of(notice);
        if let Notice::ChildCrashed { job, stack, .. } = notice
            && self.client != Some(*job)
            && !self.actions.has_script(*job)
            && self.channel_of(*job).is_none()
        {
            let report = format!(
                "in the server on {}, {notice}{}{stack}",
                self.plan.host(),
                self.server_log
            );
            self.events.push(HostOutput::ChildCrashed(report));
            self.note_crashed_child(*job, notice.to_string());
        }
        Ok(())
    }
}
