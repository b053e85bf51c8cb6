//! Tells the run when a crash, a kill or an action ends the programs.

use sim_core::NodeId;
use sim_core::internal::report::{Warning, WarningKind, warn};
use sim_os::net::Packet;

use super::Host;
use crate::linux::config::ControlRuns;

impl Host {
    /// Kills all programs, and returns the packets that close their connections.
    pub(in crate::linux::node) fn kill(&mut self) -> Vec<(NodeId, Packet)> {
        self.note_interruption();
        if self.guest.is_in_write() {
            let text = "in a failing run, a program was killed in the middle of a write, which kept only its first pages";
            warn(Warning::new("divided write", text).with_kind(WarningKind::ViolationContext));
        }
        self.is_killed = true;
        self.guest.kill_all();
        self.take_packets()
    }

    /// Call this while the programs are still running.
    pub(super) fn note_interruption(&self) {
        if self.is_installing || self.is_killed || !self.plan.allows_control_runs() {
            return;
        }
        let jobs = [self.phase.job(), self.stopping_server(), self.crash_test.job()];
        let has_programs = jobs.iter().any(Option::is_some) || !self.plan.tests.is_empty();
        let needs_control_run = has_programs && self.examines_every_interruption();
        self.link.report().interrupt(self.plan.node(), needs_control_run);
    }

    /// A program may give up after an error of its disk, so the first error can hide a failure just as a crash can.
    pub(super) fn note_first_disk_error(&self) {
        if self.examines_every_interruption() && !self.is_installing {
            self.link.report().interrupt(self.plan.node(), true);
        }
    }

    /// A program that tests itself may only report a failure later. Clients and test commands look at the system from outside.
    pub(super) fn examines_every_interruption(&self) -> bool {
        let (plan, cluster) = (&self.plan, &self.plan.cluster);
        let by_default = (cluster.checks_logs || !cluster.is_project)
            && !(cluster.has_client || cluster.has_test_commands);
        plan.control_runs.map_or(by_default, |it| it == ControlRuns::All)
    }
}

/// A node executes no code when it crashes, so this is the last chance to examine its programs.
impl Drop for Host {
    fn drop(&mut self) {
        // The run cannot pass after a panic, and the guest may be in the middle of a change.
        if !std::thread::panicking() {
            self.note_interruption();
            self.report_cut_off_line();
            self.forget_deadline_of_check();
            self.leave_project();
        }
    }
}
