//! Says whether a machine is ready, and otherwise what it is waiting for.

use sim_core::subject::Readiness;
use sim_probe::server::ServerState;

use super::{CrashTestPhase, Host, ServerPhase};

impl Host {
    pub(in crate::linux::node) const fn is_ready(&self) -> bool {
        self.is_up() && !self.service.hooks.is_running()
    }

    /// Whether the machine is ready, apart from a hook that may still be running.
    pub(super) const fn is_up(&self) -> bool {
        matches!(self.phase, ServerPhase::Ready(_)) || self.service.is_periodic
    }

    pub(super) fn server_state(&self) -> ServerState {
        match self.phase {
            _ if self.is_stopped_by_action() => ServerState::Stopped,
            _ if !self.is_ready() => ServerState::Starting,
            ServerPhase::Ready(None) if self.plan.server.is_none() => ServerState::Absent,
            ServerPhase::Ready(None) => ServerState::Completed,
            _ => ServerState::Ready,
        }
    }

    /// A script beside the server and a workload without a `done` line may run forever, so neither is waited for here.
    pub(in crate::linux::node) fn readiness(&self) -> Readiness {
        let waiting = |text: &str| Readiness::Waiting(text.into());
        match self.phase {
            _ if self.is_stopped_by_action() => waiting("is still stopped by an action"),
            ServerPhase::Preparing | ServerPhase::SyncingPreparation(_) => {
                waiting("is still running its `prepare` script")
            }
            ServerPhase::Starting(_) if self.plan.ready.is_some() => {
                waiting("has not logged its `ready` line")
            }
            _ if !self.is_ready() && self.plan.service.is_some() || self.awaits_health_check() => {
                waiting(&self.why_service_waits())
            }
            _ if !self.is_ready() => waiting("has a server that exited or deadlocked"),
            ServerPhase::Ready(Some(job))
                if self.plan.done.is_some() && !self.is_done && self.waits_forever(job) =>
            {
                waiting(&format!(
                    "has not logged and flushed its `done` line, and all its threads wait forever{}",
                    self.server_log
                ))
            }
            ServerPhase::Ready(Some(_)) if self.plan.done.is_some() && !self.is_done => {
                waiting(&format!(
                    "has not logged and flushed its `done` line since it last started (if it only needs more time, \
                     make the run longer or raise `run.ending.limit`){}",
                    self.server_log
                ))
            }
            _ if self.awaits_done_line_of_workload() => waiting(&format!(
                "has a `workload` that has not logged and flushed its `done` line{}",
                self.client_log
            )),
            _ if matches!(self.crash_test, CrashTestPhase::Checking { .. }) => {
                waiting("is still running its `check`")
            }
            _ if self.plan.client.is_none() => Readiness::TakesNoRequests,
            _ => Readiness::Ready,
        }
    }
}
