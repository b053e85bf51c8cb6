//! The nodes of a run that may be waiting for a declined system call.
//!
//! Unlike a warning, such a suspicion ends when its node recovers, and other nodes can refute it.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::NodeId;
use sim_core::report::FailureKind;

/// The numbers of requests and of successful replies.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct Traffic {
    /// The requests that have arrived.
    pub requests: u64,
    /// The replies that showed the system to be working.
    pub successes: u64,
}

/// What the nodes of a run know about the declined calls that they repeat.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct RunStalls {
    /// The calls that each node keeps repeating while it is not ready or not answering.
    pub repeated: BTreeMap<NodeId, BTreeSet<String>>,
    /// The calls that each such node may repeat when a timer expires, with the number of attempts so far.
    pub attempted: BTreeMap<NodeId, BTreeMap<String, u32>>,
    /// The calls that some node has repeated while it worked, so that the program evidently does without them.
    pub harmless: BTreeSet<String>,
    /// The traffic of all nodes together.
    pub traffic: Traffic,
    /// The failure with which a node stopped the run because its program was late.
    pub missed_deadline: Option<FailureKind>,
    /// The calls for `inotify` or a terminal that were declined to the tests that have passed or failed.
    pub missing_features: BTreeSet<String>,
    /// Whether a test has failed after such a call.
    pub has_failed_without_feature: bool,
}

impl RunStalls {
    /// Whether a longer run could show that a node is waiting for a declined call.
    #[must_use]
    pub fn is_undecided(&self) -> bool {
        self.attempted.values().flat_map(BTreeMap::keys).any(|call| !self.harmless.contains(call))
    }

    /// Returns a node with a suspicious call that it has attempted more often than in the `shorter` run.
    #[must_use]
    pub fn retry_after(&self, shorter: &Self) -> Option<(NodeId, Vec<String>)> {
        shorter.attempted.iter().find_map(|(node, earlier)| {
            let (call, _) = self.attempted.get(node)?.iter().find(|(call, attempts)| {
                earlier.get(*call).is_some_and(|it| it < attempts)
                    && !shorter.harmless.contains(*call)
                    && !self.harmless.contains(*call)
            })?;
            Some((*node, vec![call.clone()]))
        })
    }

    /// Iterates over the nodes that may be waiting for a declined call, each with those calls.
    pub fn suspects(&self) -> impl Iterator<Item = (NodeId, Vec<String>)> {
        self.repeated
            .iter()
            .map(|(node, calls)| (*node, Vec::from_iter(calls.difference(&self.harmless).cloned())))
            .filter(|(_, calls)| !calls.is_empty())
    }
}

/// Returns a clause that names the calls, to follow a description of what did not work.
#[must_use]
pub fn excuse(node: &str, calls: &[String]) -> String {
    format!(
        "{node} may be waiting for a call that the simulated kernel keeps declining: {}",
        calls.join(", ")
    )
}
