//! Tells the run when a crash, a kill or an action ends the programs, and whether that may hide a failure.

use sim_core::NodeId;
use sim_linux::JobId;
use sim_os::Rule;
use sim_os::net::Packet;
use sim_probe::programs::Role;
use sim_probe::work;

use super::Host;
use crate::servers::config::ControlRuns;

impl Host {
    /// Kills all programs, and returns the packets that close their connections.
    pub(in crate::servers::node) fn kill(&mut self) -> Vec<(NodeId, Packet)> {
        self.note_interruption();
        self.is_killed = true;
        self.guest.kill_all();
        self.guest.take_packets()
    }

    /// Call this while the programs are still running.
    pub(super) fn note_interruption(&mut self) {
        // A host is also dropped after its run.
        if self.is_installing || self.is_killed || work::access(|_| ()).is_none() {
            return;
        }
        let may_hide_failure = !self.tested_jobs().is_empty()
            && (self.suspects_every_interruption() || self.guest.may_hold_failure());
        work::access(|run| run.programs.interrupt(self.plan.node(), may_hide_failure));
    }

    /// Returns the jobs of the server and of the crash test that are running.
    pub(super) fn tested_jobs(&self) -> Vec<JobId> {
        let jobs = [self.phase.job(), self.actions.stopping_server(), self.crash_test.job()];
        jobs.into_iter().flatten().collect()
    }

    /// A program that is the test can keep a failure in any form, so no search of its memory can rule one out. Clients, SDKs and
    /// the check of a crash test report theirs at once.
    pub(super) fn suspects_every_interruption(&mut self) -> bool {
        if let Some(setting) = self.plan.control_runs {
            return setting == ControlRuns::All;
        }
        let is_test = match self.role() {
            Some(Role::LogsDone) => true,
            Some(Role::LogsProgress) => !self.plan.cluster.is_driven(),
            Some(Role::Driver | Role::Workload) => !self.plan.forbidden.is_empty(),
            _ => false,
        };
        is_test && self.plan.machine.revision.has(Rule::Completion)
    }
}

/// A node executes no code when it crashes, so this is the last chance to examine its programs.
impl Drop for Host {
    fn drop(&mut self) {
        // The run cannot pass after a panic, and the guest may be in the middle of a change.
        if !std::thread::panicking() {
            self.note_interruption();
            self.search_lost_buffers();
        }
    }
}

/// Whether an action must not stop a program. One that has waited for a paused node can still arrive in a control run.
pub(super) fn are_programs_protected() -> bool {
    work::access(|run| run.programs.are_protected) == Some(true)
}
