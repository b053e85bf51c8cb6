//! Checks nodes again while the ending waits for a program or a handler.
//!
//! A failure here only makes the run inconclusive. The system has already worked in the state in which the scenario left it, and
//! the ending may since have restarted a node that the scenario never would.

use crate::ending::Ending;
use crate::ending::cluster::{ClusterState, Sufficiency};
use crate::ending::prober::Stopped;
use crate::findings::DoubtKind;
use crate::findings::symptom::{Stuck, Symptom};

impl Ending<'_> {
    /// Waits for each working node with an intact disk to be ready.
    pub(crate) fn recheck_readiness(&mut self) -> Result<(), Stopped> {
        self.recheck(|ending, cluster| {
            let mut nodes = cluster.core.clone();
            nodes.retain(|node| !cluster.has_damaged_disk(*node));
            ending.await_readiness(&nodes)
        })
    }

    /// Sends each kind of request to each node that is ready.
    pub(crate) fn recheck_requests(&mut self) -> Result<(), Stopped> {
        self.recheck(Self::try_each_kind_on_each_node)?;
        // That check cannot tell a refused connection from a rejected request.
        self.recheck(Self::try_nodes)
    }

    fn recheck(
        &mut self,
        check: impl Fn(&mut Self, &ClusterState) -> Result<Option<Symptom>, Stopped>,
    ) -> Result<(), Stopped> {
        let mut symptom = check(self, &ClusterState::of(self.prober.run, self.rule))?;
        if symptom.is_some()
            && let Some(delay) = self.rule.fallback_delay
        {
            self.prober.set_delays(delay)?;
            symptom = check(self, &ClusterState::of(self.prober.run, self.rule))?;
        }
        let Some(symptom) = symptom else { return Ok(()) };
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if cluster.sufficiency == Sufficiency::Insufficient {
            // This only adds a remark, because so few nodes need not work.
            self.blame(symptom, &cluster);
        } else {
            let stuck = Stuck { symptom, among: None, is_declared: true };
            let evidence = stuck.evidence(self.scenario.names());
            self.findings.doubt(DoubtKind::Hang, evidence.text);
        }
        Ok(())
    }
}
