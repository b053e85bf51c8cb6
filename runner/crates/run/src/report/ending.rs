//! What the ending of a run observed, apart from the results of properties.

use serde::{Deserialize, Serialize};
use sim_core::internal::engine::Continuation;
use sim_core::internal::fault::FaultCategory;
use sim_core::subject::DataAccess;
use sim_core::{NodeId, Time};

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
    /// The nodes that served requests earlier, but only fail them now.
    pub stopped: Option<NodeFact>,
    /// The nodes whose reads did not become current.
    pub behind: Option<NodeFact>,
    /// The first node whose damaged disk has excused a problem.
    pub damaged_node: Option<String>,
    /// The fault that has excused a problem by leaving too few nodes.
    pub lasting_fault: Option<Box<LastingFault>>,
}

/// Something that the ending has observed about some nodes, but that violates no property.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct NodeFact {
    /// Their names.
    pub nodes: Vec<String>,
    /// The time since which the first of them has served nothing, or has missed a write.
    pub since_ns: u64,
}

/// A fault that was still active at the scheduled end, and the declaration that makes the remaining nodes too few.
#[derive(Clone, Debug)]
pub struct LastingFault {
    /// Its kind and its beginning, unless the links were cut by the settings of the network.
    pub fault: Option<(FaultCategory, Time)>,
    /// The nodes that are down or cut off.
    pub missing: Vec<String>,
    /// Whether the fault model would have survived the loss of one of them, as the only fault.
    pub survives_sole_loss: bool,
    /// The nodes that are declared to be enough.
    pub needs: Needs,
    /// The names of the nodes in `needs`.
    pub needed: Vec<String>,
    /// The number of nodes.
    pub cluster_size: usize,
}

impl EndingReport {
    /// Adds a remark, unless it has already been made.
    pub(crate) fn add_remark(&mut self, remark: EndingRemark) {
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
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
    /// The ending reached its bound while the system was still answering, or while the history was being searched.
    CutShort,
    /// Requests failed, or data was missing, after faults had destroyed data on disks.
    DamagedDisks,
}

/// Where the [`Needs`] of a run come from.
#[derive(Clone, Copy, Debug)]
pub enum NeedsOrigin {
    /// The scenario's `run.ending.needs`.
    Scenario,
    /// The protocol's fault model.
    FaultModel,
    /// A change of the membership during the run.
    MembershipChange,
}

/// The nodes that are declared to be enough for every request.
#[derive(Clone, Debug)]
pub enum Needs {
    /// Nothing says which nodes are enough.
    Undeclared,
    /// At least `count` nodes, including all of `named`.
    Nodes {
        /// The least number of nodes.
        count: usize,
        /// The nodes that must be among them.
        named: Vec<NodeId>,
        /// What declares this.
        origin: NeedsOrigin,
    },
}
