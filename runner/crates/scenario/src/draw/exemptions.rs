//! Exempts certain nodes from random faults, such as the nodes that provide built-in services to the programs under
//! test.

use sim_core::internal::fault::{FaultKind, FaultTargets};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::{MachineId, NodeId};

use super::{Case, Inputs};

pub(super) fn apply(inputs: &Inputs<'_>, run: &mut Case) {
    if !inputs.scenario.spared.is_empty() {
        spare(&mut run.plan, &inputs.scenario.spared);
    }
}

/// Removes the `spared` nodes from all generated faults, and drops any fault that has no targets left.
fn spare(plan: &mut Plan, spared: &[MachineId]) {
    let spared: Vec<MachineId> = spared.iter().copied().filter(|it| it.0 < plan.nodes).collect();
    let mut disables_minority = false;
    plan.faults.retain_mut(|fault| {
        if !fault.origin.is_drawn() {
            return true;
        }
        let kind = &mut fault.kind;
        if !plan.core.is_empty() && fault.until.is_none() && fault.at == plan.chaos {
            disables_minority = true;
            return spare_from_permanent_fault(kind, &spared);
        }
        remove_exempt_targets(kind, &spared)
    });
    if disables_minority {
        plan.core.extend(spared.iter().map(|machine| NodeId(machine.0)));
        plan.core.sort_unstable();
        plan.core.dedup();
    }
}

/// Puts the `spared` nodes on the side of the majority that must make progress. A failed node that could still reach one
/// of them might disrupt the cluster forever. Returns whether the fault still affects anything.
fn spare_from_permanent_fault(kind: &mut FaultKind, spared: &[MachineId]) -> bool {
    let (failed, working) = match kind {
        FaultKind::Cut { from, to } => (from, to),
        FaultKind::Partition { groups } if groups.len() == 2 => {
            let (failed, working) = groups.split_at_mut(1);
            (&mut failed[0], &mut working[0])
        }
        _ => return remove_exempt_targets(kind, spared),
    };
    for end in spared.iter().map(|&machine| Endpoint::Machine(machine)) {
        failed.retain(|other| *other != end);
        if !working.contains(&end) {
            working.push(end);
        }
    }
    !failed.is_empty()
}

/// Removes the nodes in `spared` from a fault's targets. Returns whether the fault still affects anything.
fn remove_exempt_targets(kind: &mut FaultKind, spared: &[MachineId]) -> bool {
    // Leave link faults unchanged. Randomly generated link settings apply to the whole network, including exempt nodes.
    if matches!(kind, FaultKind::Link { .. }) {
        return true;
    }
    kind.replace_machines(&mut |machine| {
        if spared.contains(&machine) { Vec::new() } else { vec![machine] }
    });
    if let FaultKind::Partition { groups } = kind {
        groups.retain(|group| !group.is_empty());
    }
    match kind.targets() {
        FaultTargets::Sides(sides) => sides.len() > 1,
        FaultTargets::Link { from, to } => !from.is_empty() && !to.is_empty(),
        FaultTargets::Nodes(machines) => !machines.is_empty(),
        FaultTargets::Site(_) | FaultTargets::All => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_core::Time;
    use sim_core::internal::fault::{Fault, FaultOrigin};

    #[test]
    fn generated_faults_skip_spared_nodes() {
        let origin = FaultOrigin::Drawn("test");
        let drawn = |kind| Fault { at: Time::ZERO, until: None, kind, origin };
        let crash = |machines: &[u32]| {
            let machine_ids = machines.iter().copied().map(MachineId).collect();
            drawn(FaultKind::Crash { machines: machine_ids, mid_step: false })
        };
        let kill = |machine| drawn(FaultKind::Kill { machines: vec![MachineId(machine)] });
        let halves = [[0, 1], [2, 3]]
            .map(|side| side.map(|machine| Endpoint::Machine(MachineId(machine))).to_vec());
        let partition = |groups| drawn(FaultKind::Partition { groups });
        let written = Fault { origin: FaultOrigin::Written, ..crash(&[3]) };
        let mut plan = Plan::calm(4, Time::ZERO);
        plan.faults.extend([crash(&[3]), crash(&[0, 3]), written.clone()]);
        plan.faults.extend([partition(halves.to_vec()), kill(3), kill(1)]);
        spare(&mut plan, &[MachineId(3)]);
        let [one, mut other] = halves;
        other.pop();
        assert_eq!(plan.faults, [crash(&[0]), written, partition(vec![one, other]), kill(1)]);
    }
}
