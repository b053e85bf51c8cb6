//! The last part of an ending, in which containers show that they are healthy and a final test command runs.

use sim_probe::machine::{POLL_INTERVAL, Stage};

use crate::ending::Ending;
use crate::ending::cluster::stopped_clock;
use crate::ending::prober::Stopped;
use crate::findings::DoubtKind;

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
        let smoke_limit = self.rule.limit;
        self.machines.order(|it| (it.stage, it.smoke_limit) = (Stage::FinalCheck, smoke_limit));
        // The machines decide how often a smoke test runs, so each run gets time for itself and the pause after it.
        let per_run =
            check.smoke_interval.map(|it| it.max(smoke_limit).saturating_add(check.limit));
        let (start, wait) =
            (self.prober.run.now(), check.limit.saturating_add(per_run.unwrap_or_default()));
        let latest_run = || Some(self.machines.load()?.smoke_runs.last()?.started);
        while !self.machines.reports().any(|(_, it)| it.is_final_check_over)
            && self.prober.run.now() < start.max(latest_run().unwrap_or(start)).saturating_add(wait)
        {
            self.prober.pause(POLL_INTERVAL)?;
        }
        if let Some(overdue) = self.machines.reports().find_map(|(_, it)| it.overdue_test.clone()) {
            self.findings.doubt(DoubtKind::Hang, overdue);
        }
        Ok(())
    }
}
