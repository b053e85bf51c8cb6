//! What the ending of a run observed, apart from the results of properties.

use serde::{Deserialize, Serialize};
use sim_core::Time;
use sim_core::engine::Continuation;
use sim_core::subject::DataAccess;

/// Describes the ending of one run.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct EndingReport {
    /// The scheduled end, if the run continued after it.
    pub began: Option<Time>,
    /// Whether the run's violation, or the result that makes it inconclusive, arose in the ending.
    pub has_failed: bool,
    /// What the ending excused.
    pub remarks: Vec<EndingRemark>,
    /// The name of the node that a remark is about, unless it concerns the whole cluster.
    pub(crate) excused_nodes: Vec<(EndingRemark, String)>,
}

impl EndingReport {
    /// Adds a remark, unless it has already been made.
    pub(crate) fn add_remark(&mut self, remark: EndingRemark, node: Option<String>) {
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
            self.excused_nodes.extend(node.map(|node| (remark, node)));
        }
    }

    /// Returns how many operations belong in an exported history. Other checkers expect nothing to be written after the
    /// final reads, so the probes are left out unless the ending failed.
    pub(crate) fn exported_operations(&self, run: &dyn Continuation) -> usize {
        let all = run.operation_count();
        let Some(began) = self.began.filter(|_| !self.has_failed) else { return all };
        let is_probe = |index: &usize| {
            let accesses = run.data_accesses(*index);
            accesses.is_empty() || !accesses.iter().all(DataAccess::is_read)
        };
        (0..all)
            .filter(|index| run.operation(*index).invoked.time >= began)
            .find(is_probe)
            .unwrap_or(all)
    }
}

/// Something that did not work, but that a correct system can show too.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndingRemark {
    /// Requests only succeeded under the light load or with shorter delays.
    Overloaded,
    /// Requests failed during a lasting fault that the system need not tolerate.
    UnavailableUnderFault,
    /// Some nodes ignore clients, as they also do in a new cluster without faults.
    PassiveNodes,
    /// Requests failed, or data was missing, after faults had destroyed data on disks.
    DamagedDisks,
}
