//! Generates permanent node failures, so that after the fault injection phase, only the smallest possible majority of
//! the nodes is still working.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{AffectedNodeLimit, Endpoint, Plan};
use sim_core::{ClientId, MachineId, NodeId, NodeSet};

use super::disks::is_damaged;
use super::{drawn_fault, shuffled};
use crate::draw::ends;
use crate::model::swarm::SwarmSettings;

impl SwarmSettings {
    /// Selects the smallest possible majority of the nodes to keep working, and makes every other node fail
    /// permanently. A node that already has a permanent fault is only selected if there are too few healthy nodes.
    pub(super) fn draw_permanent_failures(&self, plan: &mut Plan, draw: &mut KeyedRng) {
        let (damaged, mut order): (Vec<MachineId>, Vec<MachineId>) =
            shuffled(plan.nodes, draw).into_iter().partition(|&machine| is_damaged(plan, machine));
        order.extend(damaged);
        let clients = (0..plan.clients.count).map(|client| Endpoint::Client(ClientId(client)));
        let clients: Vec<Endpoint> = clients.collect();
        let broken = order.split_off(order.len() - AffectedNodeLimit::Minority.of(plan.nodes));
        for machine in broken {
            let kind = match draw.below(4) {
                0 => FaultKind::Crash { machines: vec![machine], mid_step: false },
                1 => FaultKind::Pause { machines: vec![machine] },
                // Isolate the node from the clients as well as from the working nodes. Otherwise, two failed nodes
                // could keep redirecting a client to each other.
                2 => {
                    let whole = [ends(&order), clients.clone()].concat();
                    FaultKind::Partition { groups: vec![ends(&[machine]), whole] }
                }
                // Cut only the node's outgoing links. Cutting only its incoming links is not an option, because a node
                // that can send but not receive could disrupt the cluster forever, and no protocol guarantees progress
                // in that case.
                _ => FaultKind::Cut { from: ends(&[machine]), to: ends(&order) },
            };
            plan.faults.push(drawn_fault(self.chaos, None, kind));
        }
        let core: NodeSet = order.into_iter().map(|MachineId(node)| NodeId(node)).collect();
        plan.core = core.iter().collect();
    }
}
