//! Formats values and endpoints using a run's node names.

use std::collections::BTreeSet;
use std::fmt;

use sim_core::internal::events::ProcessView;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::{ClientId, MachineId, NodeId, NodeSet, Time};
use sim_scenario::PlannedAction;
use sim_text::names::NodeNames;

/// A run's environment, together with its node names.
pub struct EnvironmentWithNames {
    pub(crate) names: NodeNames,
    /// The settings and faults of the run.
    pub plan: Plan,
    /// The operators' actions.
    pub actions: Vec<PlannedAction>,
    /// Whether long values are printed in full rather than abbreviated.
    in_full: bool,
}

impl EnvironmentWithNames {
    /// Combines an environment with the names of all its nodes.
    pub fn new(names: NodeNames, plan: Plan) -> Self {
        Self { names, plan, actions: Vec::new(), in_full: false }
    }

    pub(crate) fn with_actions(self, actions: Vec<PlannedAction>) -> Self {
        Self { actions, ..self }
    }

    /// Combines the environment generated for a seed with the scenario's node names. If there are more nodes than
    /// names, the missing names are generated.
    pub fn drawn(names: &NodeNames, plan: Plan) -> Self {
        Self::new(names.clone().continued(plan.nodes), plan)
    }

    /// Creates an environment without names, in which nodes print as their IDs.
    pub(crate) fn anonymous() -> Self {
        Self::new(NodeNames::new(Vec::new()), Plan::calm(u32::MAX, Time::ZERO))
    }

    /// Disables the abbreviation of long values.
    pub(crate) fn in_full(self) -> Self {
        Self { in_full: true, ..self }
    }

    /// The name of a machine.
    pub fn machine(&self, machine: MachineId) -> String {
        self.names.machine(machine, &self.plan)
    }

    pub(crate) fn node(&self, node: NodeId) -> String {
        self.names.node(node)
    }

    /// The name of a machine or a client.
    pub fn endpoint(&self, end: Endpoint) -> String {
        self.names.endpoint(end, &self.plan)
    }

    /// Formats a protocol value using the node names.
    pub(crate) fn print(&self, value: &dyn fmt::Debug) -> String {
        let text = self.names.format(format_args!("{value:?}"));
        let whole = self.in_full.then(|| self.names.format(format_args!("{value:#?}")));
        // Use the compact `{:?}` output if the `{:#?}` output differs from it only in whitespace and commas, which is
        // true for most values.
        let says = |text: &str| -> String {
            text.chars().filter(|letter| !letter.is_whitespace() && *letter != ',').collect()
        };
        let text = whole.filter(|whole| says(whole) != says(&text)).unwrap_or(text);
        sim_text::secrets::masked(&text).into_owned()
    }

    /// Pretty-prints the state of a process.
    pub(crate) fn state(&self, process: &ProcessView<'_>) -> String {
        super::state::with_short_buffers(&self.names.format(format_args!("{:#?}", process.state)))
    }

    /// Formats endpoints as `A,B,c1`. The endpoints are sorted first, because randomly generated faults list them in an
    /// arbitrary order.
    pub fn group(&self, ends: &[Endpoint]) -> String {
        let ends: BTreeSet<Endpoint> = ends.iter().copied().collect();
        joined(ends.into_iter().map(|end| self.endpoint(end)))
    }

    /// Formats the names of the given processes as a comma-separated list, such as `A,B`.
    pub fn machines(&self, machines: &[MachineId]) -> String {
        joined(machines.iter().map(|&machine| self.machine(machine)))
    }

    /// Formats the names of the given nodes as a comma-separated list, such as `A,B`.
    pub(crate) fn set(&self, nodes: &NodeSet) -> String {
        joined(nodes.iter().map(|node| self.node(node)))
    }

    /// Whether `ends` includes every node.
    pub(crate) fn has_all_nodes(&self, ends: &[Endpoint]) -> bool {
        (0..self.plan.machines())
            .all(|machine| ends.contains(&Endpoint::Machine(MachineId(machine))))
    }

    /// Returns the names of all nodes, separated by commas.
    pub fn node_list(&self) -> String {
        let nodes = (0..self.plan.nodes).map(|node| self.node(NodeId(node)));
        nodes.collect::<Vec<_>>().join(", ")
    }

    /// Returns the endpoints with this name. There can be several, because a Byzantine node can run as two processes.
    pub fn endpoints_named(&self, name: &str) -> Vec<Endpoint> {
        if let Some(client) = client(name) {
            return vec![Endpoint::Client(client)];
        }
        let node = find_node(&self.names, name);
        let machines = (0..self.plan.machines()).map(MachineId);
        let called = machines.filter(|&machine| {
            Some(self.plan.identity(machine)) == node || self.machine(machine) == name
        });
        called.map(Endpoint::Machine).collect()
    }
}

/// Looks up a node by its name, or by an ID such as `n0`.
pub(crate) fn find_node(names: &NodeNames, name: &str) -> Option<NodeId> {
    let name = name.strip_suffix('\'').unwrap_or(name);
    let identity = || {
        let number: u32 = name.strip_prefix('n')?.parse().ok()?;
        ((number as usize) < names.len()).then_some(NodeId(number))
    };
    names.find(name).or_else(identity)
}

/// Parses a client name, such as `c1`, into a client ID.
pub(crate) fn client(name: &str) -> Option<ClientId> {
    let number: u32 = name.strip_prefix('c')?.parse().ok()?;
    number.checked_sub(1).map(ClientId)
}

fn joined(names: impl Iterator<Item = String>) -> String {
    names.collect::<Vec<_>>().join(",")
}
