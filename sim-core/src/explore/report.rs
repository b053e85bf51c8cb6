//! What a search reports while it runs, and when it ends.

use std::collections::BTreeSet;
use std::fmt;

use super::counterexample::Counterexample;
use crate::values::id::NodeId;

/// The result of a search, together with the properties that it could not check.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchReport {
    /// The search statistics, and the reason why the search ended.
    pub found: SearchResult,
    /// The name of each property that could not be checked, and the reason why. For example, a property of the client
    /// history has nothing to check if no request is ever answered.
    pub unchecked: Vec<(&'static str, String)>,
    /// The timers that the bounds allow to fire, but that were not set in any state that the search expanded.
    pub unfired_timers: Vec<String>,
    /// Whether nodes only started and crashed: no request was made, no message arrived and no timer fired.
    pub is_idle: bool,
}

/// The progress of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchProgress {
    /// The number of states found.
    pub states: u64,
    /// The depth of the states that are currently being expanded.
    pub depth: u32,
    /// The number of states found so far at the next depth.
    pub frontier: u64,
    /// The memory in use, in bytes.
    pub memory: u64,
}

/// The result of a search.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct SearchResult {
    /// The number of states searched, including the initial state in which all nodes are down.
    pub states: u64,
    /// The number of states there would be without symmetry reduction.
    pub stand_for: u64,
    /// The number of ways in which the interchangeable nodes can be permuted, including the identity permutation.
    pub namings: usize,
    /// The number of transitions between states.
    pub transitions: u64,
    /// The greatest depth reached.
    pub depth: u32,
    /// The coverage points that were reached.
    pub points: BTreeSet<&'static str>,
    /// The peak memory use, in bytes.
    pub memory: u64,
    /// The reason why the search ended.
    pub ending: StopReason,
}

/// The reason why a search ended.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub enum StopReason {
    /// All states were searched.
    Complete,
    /// A property was violated. No shorter path leads to a violation.
    Violated(Box<Counterexample>),
    /// The depth limit was reached.
    TooDeep,
    /// The memory limit was reached.
    OutOfMemory,
    /// The caller ended the search.
    #[default]
    Stopped,
}

/// The reason why a protocol cannot be searched exhaustively.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ExplorationError {
    /// The result of a step depends on the clock.
    GoesByTime {
        /// The node that took the step.
        node: NodeId,
    },
    /// A node made a random choice with too many alternatives to enumerate.
    Chooses {
        /// The node that made the choice.
        node: NodeId,
        /// The number of alternatives.
        of: u64,
    },
}

impl fmt::Display for ExplorationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::GoesByTime { node } => write!(
                f,
                "the behaviour of {node} depends on its clock, which an exhaustive search does not model"
            ),
            Self::Chooses { node, of: u64::MAX } => {
                write!(f, "{node} uses raw random numbers, which cannot be enumerated")
            }
            Self::Chooses { node, of } => {
                write!(f, "{node} chooses among {of} values, which is too many to enumerate")
            }
        }
    }
}

impl std::error::Error for ExplorationError {}
