//! Shows the progress of an installation, and limits its CPU time.
//!
//! Computing takes almost no simulated time, so the limit on simulated time does not stop a busy server soon enough.

use std::sync::Arc;

use sim_core::{Duration, Time};
use sim_linux::host_cpu_time;
use sim_probe::progress::{self, StatusDisplay};
use sim_text::durations::spent;

use super::{ConfigError, Host, LaunchPlan, ServerPhase};

const DEFAULT_CPU_LIMIT: Duration = Duration::from_secs(300);

pub(in crate::linux::node) fn cpu_limit(plans: &[Arc<LaunchPlan>]) -> Duration {
    plans.iter().filter_map(|plan| plan.installation_cpu_limit).max().unwrap_or(DEFAULT_CPU_LIMIT)
}

pub(super) struct InstallationMonitor {
    display: Option<StatusDisplay>,
    limit: Duration,
    /// The CPU time at the start of the installation, and after the latest step.
    started: Duration,
    latest: Duration,
    used_by_node: Vec<Duration>,
}

impl InstallationMonitor {
    pub(super) fn start(plans: &[Arc<LaunchPlan>]) -> Self {
        let started = host_cpu_time();
        Self {
            // A listener prints the whole log, which a status line would garble.
            display: progress::open().filter(|_| sim_probe::installation_listener().is_none()),
            limit: cpu_limit(plans),
            started,
            latest: started,
            used_by_node: vec![Duration::ZERO; plans.len()],
        }
    }

    /// Accounts for a step that `node` has just taken.
    pub(super) fn after_step(
        &mut self,
        node: usize,
        hosts: &[Host],
        now: Time,
    ) -> Result<(), ConfigError> {
        let previous = std::mem::replace(&mut self.latest, host_cpu_time());
        self.used_by_node[node] = self.used_by_node[node].saturating_add(self.latest - previous);
        let used = self.latest - self.started;
        if let Some(display) = &mut self.display {
            display(&|| {
                let simulated = spent(Duration::from_nanos(now.as_nanos()));
                format!("installing: {} ({simulated} simulated, {} CPU)", stage(hosts), spent(used))
            });
        }
        if used <= self.limit {
            return Ok(());
        }
        let busiest = (0..hosts.len()).max_by_key(|node| self.used_by_node[*node]);
        let host = &hosts[busiest.unwrap_or(node)];
        let what = format!(
            "the installation exceeded {} of CPU time while {}; the busiest node was {}{}",
            self.limit,
            stage(hosts),
            host.plan.host(),
            host.server_log()
        );
        let fix = "look for a busy loop with `config.strace: true`, or raise `config.installation_cpu_limit`";
        Err(host.plan.error("command", what, fix))
    }
}

/// Describes what the installation is waiting for.
fn stage(hosts: &[Host]) -> String {
    let unfinished = hosts.iter().find_map(|host| {
        let activity = match host.phase {
            ServerPhase::SettingUp => "running `setup`",
            ServerPhase::Starting(_) => "starting the server",
            ServerPhase::Stopping => "stopping the server",
            _ => return None,
        };
        Some(format!("{activity} on {}", host.plan.host()))
    });
    unfinished.unwrap_or_else(|| "setting up the clients".into())
}
