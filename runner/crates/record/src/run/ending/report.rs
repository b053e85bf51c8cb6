//! What the ending of a run observed, apart from the results of properties.

use serde::{Deserialize, Serialize};
use sim_core::Time;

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
}

/// Something that did not work, but that a correct system can show too.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndingRemark {
    /// Requests only succeeded under the light load, even without faults.
    Overloaded,
    /// Requests failed during a lasting fault that the system need not tolerate.
    UnavailableUnderFault,
    /// Some nodes ignore clients, as they also do in a new cluster without faults.
    PassiveNodes,
    /// Requests failed, or data was missing, after faults had destroyed data on disks.
    DamagedDisks,
}
