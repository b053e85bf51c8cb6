//! The last part of an ending, in which containers repeat their health checks and a final test command runs.

use sim_probe::work::{self, POLL_INTERVAL, Stage};

use super::Ending;
use super::cluster::stopped_clock;
use super::prober::Stopped;

impl Ending<'_> {
    /// Does nothing unless the machines have asked for it. A command that fails or hangs stops the run itself.
    pub(super) fn run_final_check(&mut self) -> Result<(), Stopped> {
        let Some(limit) = work::access(|run| run.final_check_limit).flatten() else {
            return Ok(());
        };
        if self.findings.stuck.is_some() || self.findings.loss.is_some() {
            return Ok(());
        }
        // Final commands are written for a system without faults.
        self.prober.end_all_faults(self.rule)?;
        self.prober.wait_until(|run| stopped_clock(run).is_none())?;
        if let Some(node) = stopped_clock(self.prober.run) {
            self.record_stopped_clock(node);
            return Ok(());
        }
        work::access(|run| run.stage = Stage::Recovery);
        // One interval may be too short for a machine whose clock is slow.
        self.prober.pause(POLL_INTERVAL + POLL_INTERVAL)?;
        if !self.require_readiness()? {
            return Ok(());
        }
        work::access(|run| run.stage = Stage::FinalCheck);
        let deadline = self.prober.run.now().saturating_add(limit);
        while work::access(|run| run.has_finished) == Some(false)
            && self.prober.run.now() < deadline
        {
            self.prober.pause(POLL_INTERVAL)?;
        }
        if let Some(overdue) = work::access(|run| run.overdue_test.take()).flatten() {
            self.findings.doubt = Some(overdue);
        }
        Ok(())
    }
}
