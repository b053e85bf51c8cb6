//! The settings of a node.

use serde::Deserialize;

use crate::flaw::Flaw;
use crate::guest::Runtime;
use crate::program::Program;
use crate::service::Kind;

/// The settings of a node.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The file of the program, built for WASI.
    pub program: Option<Program>,
    /// Its arguments.
    pub args: Vec<String>,
    /// The runtime that executes it: the compiler, if this build has it.
    pub runtime: Runtime,
    /// The fields of its published state that properties judge.
    pub state: Judged,
    /// The service that this node is, in place of a program.
    pub service: Option<Kind>,
    /// The workload, which the reference solution must know: nodes run it that have no program.
    pub workload: Option<Workload>,
    /// A mistake of the reference solution.
    pub flaw: Option<Flaw>,
    /// The neighbours of each node in the message `topology`. Without it, no such message is sent.
    pub topology: Option<Topology>,
}

/// The fields that each property judges in the states that programs publish. Of a list or an object, an invariant judges
/// each entry by itself.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Judged {
    /// Whole numbers that never fall on a node, not even across a crash: a term, a counter, a vector clock.
    pub never_falls: Vec<String>,
    /// Values that are the same on all nodes and at all times, once they are there: a decision, a committed log.
    pub agreement: Vec<String>,
    /// Values that are the same on all nodes in the end: the contents of a replica.
    pub converged: Vec<String>,
}

/// A workload of Maelstrom.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "Maelstrom describes them")]
pub enum Workload {
    Echo,
    UniqueIds,
    Broadcast,
    GSet,
    GCounter,
    PnCounter,
    Kafka,
    LinKv,
    TxnListAppend,
    TxnRwRegister,
}

/// A topology of the workload `broadcast`. Nodes may ignore it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Topology {
    /// Rows of nodes, each beside those to its left and right, above and below.
    Grid,
    /// Each beside the one before and the one after.
    Line,
    /// All beside each other.
    Total,
    /// A tree in which each node has up to four children.
    Tree4,
}

impl Topology {
    /// The neighbours of a node among so many.
    pub(crate) fn neighbours(self, node: usize, nodes: usize) -> Vec<usize> {
        let width = (1..).find(|width| width * width >= nodes).unwrap_or(1);
        let is_beside = |other: usize| {
            let (less, more) = (node.min(other), node.max(other));
            match self {
                Self::Total => true,
                Self::Line => more - less == 1,
                Self::Grid => more - less == width || more - less == 1 && more % width != 0,
                Self::Tree4 => (more - 1) / 4 == less,
            }
        };
        (0..nodes).filter(|other| *other != node && is_beside(*other)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neighbours_are_mutual() {
        assert_eq!(Topology::Grid.neighbours(4, 9), [1, 3, 5, 7]);
        assert_eq!(Topology::Grid.neighbours(2, 5), [1], "three columns, and a second row of two");
        assert_eq!(Topology::Line.neighbours(0, 3), [1]);
        assert_eq!(Topology::Tree4.neighbours(1, 9), [0, 5, 6, 7, 8]);
        for topology in [Topology::Grid, Topology::Line, Topology::Total, Topology::Tree4] {
            for (one, other) in (0..7).flat_map(|one| (0..7).map(move |other| (one, other))) {
                let knows = |one: usize, other| topology.neighbours(one, 7).contains(&other);
                assert_eq!(knows(one, other), knows(other, one), "{topology:?} {one} {other}");
            }
        }
    }
}
