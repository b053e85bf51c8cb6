//! The settings for the *ending*, in which a run shows that the system still works and still has its data.

use sim_core::{Duration, NodeId};

/// What a scenario says about the endings of its runs.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct EndingSettings {
    /// Whether the scenario has `run.ending`, which gives an ending even to runs that could go without one.
    pub is_written: bool,
    /// Whether runs have no ending, because a command only looks for a failure that precedes it.
    pub is_disabled: bool,
    /// Whether a failure of the ending is a violation even if no property asks for that, as under `swarm: all`.
    pub is_strict: bool,
    /// Whether the scenario has `not durable`.
    pub allows_data_loss: bool,
    /// How long the ending keeps sending a request that fails. The default is the limit of `reply`, or else the fault
    /// model's recovery time, plus the start-up time.
    pub limit: Option<Duration>,
    /// The start-up time, if it differs from that of the fault model.
    pub startup: Option<Duration>,
    /// The nodes that are enough to serve requests, if the scenario overrides the fault model.
    pub needs: Option<NeededNodes>,
    /// The nodes that need not respond.
    pub ignore: Vec<NodeId>,
}

/// The value of `run.ending.needs`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NeededNodes {
    /// Every node.
    All,
    /// Any set of more than half of the nodes.
    Majority,
    /// Any set of this many nodes.
    AtLeast(u32),
    /// These nodes.
    Nodes(Vec<NodeId>),
}
