//! Lists the configs that `upgrade` faults need.
//!
//! An upgrade merges its settings into the node's previous config. All configs are parsed and checked before the run, so
//! there is one for each node that an upgrade can affect.

use std::ops::Range;

use sim_core::internal::fault::FaultKind;
use sim_core::internal::trigger::is_placeholder;
use sim_core::{NodeId, Time};

use super::diagnostics::Diagnostics;
use super::topology::Topology;

/// A restart of one node with a changed config.
pub(super) struct PlannedUpgrade {
    pub(super) node: NodeId,
    /// This is `None` if the upgrade has a trigger or a role.
    pub(super) at: Option<Time>,
    /// The index of the upgrade's entry in the scenario's `faults` list.
    pub(super) entry: usize,
    span: Range<usize>,
}

/// If `kind` is an upgrade, adds each node that it can affect to `upgrades`, and stores their indices in the fault.
pub(super) fn add(
    upgrades: &mut Vec<PlannedUpgrade>,
    topology: &Topology,
    kind: &mut FaultKind,
    (entry, span): (usize, &Range<usize>),
    at: Option<Time>,
) {
    let FaultKind::Upgrade { machines, configs } = kind else { return };
    let nodes: Vec<NodeId> = if machines.iter().copied().any(is_placeholder) {
        (0..topology.sizes.iter().copied().fold(topology.count, u32::max)).map(NodeId).collect()
    } else {
        machines.iter().map(|machine| NodeId(machine.0)).collect()
    };
    for node in nodes {
        configs.insert(node, upgrades.len());
        upgrades.push(PlannedUpgrade { node, at, entry, span: span.clone() });
    }
}

/// Reports an error if the order of two upgrades of a node, and therefore its config, depends on the run.
pub(super) fn check_order(diagnostics: &mut Diagnostics<'_>, upgrades: &[PlannedUpgrade]) {
    let has_rival = |upgrade: &&PlannedUpgrade| {
        upgrades.iter().any(|other| other.node == upgrade.node && other.entry != upgrade.entry)
    };
    if let Some(upgrade) = upgrades.iter().filter(|upgrade| upgrade.at.is_none()).find(has_rival) {
        let what = "this upgrade has a trigger or a role, but another one can affect the same node";
        let help = "use `at` and a node's name for both, because each changes the config that the \
                    previous one left";
        diagnostics.error(&upgrade.span, what, help);
    }
}
