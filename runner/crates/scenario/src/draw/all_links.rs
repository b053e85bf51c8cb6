//! Extends a written `link: all` to the machines and clients of a run.
//!
//! The compiler only knows the nodes that the scenario declares. A seed can draw more or fewer, and a Byzantine node can
//! have a twin.

use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Endpoint;
use sim_core::internal::trigger::TriggeredAction;
use sim_core::{ClientId, MachineId};

use super::{Case, Inputs};

pub(super) fn extend(inputs: &Inputs<'_>, run: &mut Case) {
    let written = &inputs.scenario.generators.all_links;
    if written.is_empty() {
        return;
    }
    let machines = (0..run.plan.machines()).map(|machine| Endpoint::Machine(MachineId(machine)));
    let clients = (0..run.plan.clients.count).map(|client| Endpoint::Client(ClientId(client)));
    let all = Vec::from_iter(machines.chain(clients));

    let timed = run.plan.faults.iter_mut().filter(|fault| !fault.origin.is_drawn());
    let timed = timed.map(|fault| &mut fault.kind);
    let triggered = run.plan.triggers.iter_mut().filter_map(|trigger| match &mut trigger.action {
        TriggeredAction::Fault(kind) => Some(kind),
        _ => None,
    });
    for kind in timed.chain(triggered).filter(|kind| written.contains(kind)) {
        if let FaultKind::Link { from, to, .. } = kind {
            from.clone_from(&all);
            to.clone_from(&all);
        }
    }
}
