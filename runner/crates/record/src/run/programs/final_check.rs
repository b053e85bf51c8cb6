//! The last part of an ending, in which containers repeat their health checks and a final test command runs.

use sim_probe::machine::{POLL_INTERVAL, Stage};

use crate::run::ending::Ending;
use crate::run::ending::cluster::stopped_clock;
use crate::run::ending::prober::Stopped;
use crate::run::findings::DoubtKind;

impl Ending<'_> {
    /// Does nothing unless the machines have asked for it. A command that fails or hangs stops the run itself.
    pub(crate) fn run_final_check(&mut self) -> Result<(), Stopped> {
        let Some(check) = self.machines.final_check().filter(|_| !self.findings.has_proof()) else {
            return Ok(());
        };
        // Final commands are written for a system without faults.
        self.prober.end_all_faults(self.rule)?;
        self.prober.wait_until(|run| stopped_clock(run).is_none())?;
        if let Some(node) = stopped_clock(self.prober.run) {
            self.record_stopped_clock(node);
            return Ok(());
        }
        self.machines.order(|orders| orders.stage = Stage::Recovery);
        // One interval may be too short for a machine whose clock is slow.
        self.prober.pause(POLL_INTERVAL + POLL_INTERVAL)?;
        // If a node need not be ready, only the final command can show that the system does not work.
        if !self.require_readiness()? && !self.rule.may_be_stuck {
            return Ok(());
        }
        self.machines.order(|orders| orders.stage = Stage::FinalCheck);
        let deadline = self.prober.run.now().saturating_add(check.limit);
        while !self.machines.reports().any(|(_, it)| it.is_final_check_over)
            && self.prober.run.now() < deadline
        {
            self.prober.pause(POLL_INTERVAL)?;
        }
        if let Some(overdue) = self.machines.reports().find_map(|(_, it)| it.overdue_test.clone()) {
            self.findings.doubt(DoubtKind::Hang, overdue);
        }
        Ok(())
    }
}
