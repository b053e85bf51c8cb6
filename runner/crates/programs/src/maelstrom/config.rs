//! The settings of a node.

use std::collections::BTreeMap;

use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::common::fsync::FsyncSemantics;
use crate::common::pause_list::PauseList;
use crate::maelstrom::flaw::Flaw;
use crate::maelstrom::guest::Runtime;
use crate::maelstrom::program::Program;
use crate::maelstrom::service::ServiceKind;

/// The settings of a node.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default, remote = "Self", expecting = "struct Config")]
pub struct Config {
    /// The path of the program: a Linux executable, a script, or a module built for WASI.
    pub program: Option<Program>,
    /// The program's command-line arguments.
    pub args: Vec<String>,
    /// The runtime that executes a WASI program. Defaults to the compiler if this build includes it.
    pub runtime: Runtime,
    /// The fields of the program's published state that properties check.
    pub state: CheckedStateFields,
    /// Makes this node a built-in service instead of a program.
    pub service: Option<ServiceKind>,
    /// The workload for the reference solution, which runs on nodes that have no program.
    pub workload: Option<Workload>,
    /// A known bug to switch on in the reference solution.
    pub flaw: Option<Flaw>,
    /// The neighbours that each node is given in the `topology` message. If unset, that message is
    /// not sent.
    pub topology: Option<Topology>,
    /// The program's environment variables.
    pub(crate) env: BTreeMap<String, String>,
    pub(crate) fsync: FsyncSemantics,
    /// Additional host files and directories that a Linux program can read.
    pub(crate) image: Vec<String>,
    /// Whether to add a Linux program's system calls to the trace.
    pub(crate) strace: bool,
    #[serde(deserialize_with = "crate::common::pause_mode::parse")]
    pub(crate) pauses: sim_os::PauseMode,
    pub(crate) pause_only: PauseList,
}

impl<'de> Deserialize<'de> for Config {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // This calls the inherent function that `remote = "Self"` derives.
        let config = Self::deserialize(deserializer)?;
        config.validate().map_err(D::Error::custom)?;
        Ok(config)
    }
}

impl Config {
    /// Checks that the settings of the machine suit the node's program, or its lack of one.
    fn validate(&self) -> Result<(), String> {
        if let Some(program) = &self.program {
            return program.check_config(self);
        }
        // The keys for pauses are not among these, because `swarm: all` and `shrink` set them on all nodes, of which only
        // some may run a program.
        let needs_program = !self.env.is_empty()
            || self.fsync == FsyncSemantics::Posix
            || !self.image.is_empty()
            || self.strace;
        if needs_program && self.service.is_none() {
            return Err("`env`, `fsync`, `image` and `strace` only apply to a program; name one \
                        with --program FILE"
                .into());
        }
        Ok(())
    }

    /// Returns the environment variables as `NAME=value` strings. `SIM=1` is added so that a program can detect that it
    /// is running in this simulator. It can then send messages to the special node `sim`, which does not exist under
    /// Maelstrom.
    pub(crate) fn environment(&self) -> impl Iterator<Item = String> {
        let own = self.env.iter().map(|(name, value)| format!("{name}={value}"));
        (!self.env.contains_key("SIM")).then(|| "SIM=1".into()).into_iter().chain(own)
    }
}

/// The fields of the published state that each property checks. If a field is a list or an object,
/// invariants check each entry separately.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default, rename = "Judged", expecting = "struct Judged")]
#[non_exhaustive]
pub struct CheckedStateFields {
    /// Integers that never decrease on a node, even across a crash, such as a term, a counter or a
    /// vector clock.
    pub never_falls: Vec<String>,
    /// Values that, once set, are the same on all nodes at all times, such as a decision or a
    /// committed log.
    pub agreement: Vec<String>,
    /// Values that are eventually the same on all nodes, such as the contents of a replica.
    pub converged: Vec<String>,
}

/// A Maelstrom workload.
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

/// A topology for the `broadcast` workload. Nodes may ignore it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Topology {
    /// A grid: each node's neighbours are those to its left and right, above and below.
    Grid,
    /// A line: each node's neighbours are the previous and the next node.
    Line,
    /// Every node is a neighbour of every other node.
    Total,
    /// A tree in which each node has up to four children.
    Tree4,
}

impl Topology {
    /// Returns the neighbours of `node` in a cluster of `nodes` nodes.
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
