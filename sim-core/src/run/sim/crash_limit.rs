//! Keeps crashes and operators' actions from taking down more nodes than a [`CrashLimit`] allows.
//!
//! The limit cannot be applied when the faults are generated, because only the run shows how long a recovery takes.

use super::{RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::fault::{Fault, FaultKind, FaultOrigin};
use crate::environment::plan::CrashLimit;
use crate::run::node::Node;
use crate::values::id::MachineId;
use crate::values::report::{Warning, warn};

impl CrashLimit {
    fn counts<P: Protocol>(&self, node: &Node<P>) -> bool {
        // A mid-step crash sets `down_by` before the process ends.
        !node.down_by.is_empty()
            || node.process.as_ref().is_none_or(|process| {
                self.roles.contains(&process.role())
                    || (self.includes_actions
                        && P::MACHINE.is_some_and(|hooks| (hooks.is_stopped_by_action)(process)))
            })
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Whether the limit, if there is one, allows this machine to crash now.
    pub(super) fn may_crash(&self, machine: MachineId) -> bool {
        self.allowance().is_none_or(|mut allowance| allowance.take(machine))
    }

    /// Whether the limit, if there is one, allows an action to stop the server on this machine now.
    pub(super) fn may_stop_server(&self, machine: MachineId) -> bool {
        let limit = self.state.plan.crash_limit.as_ref();
        limit.is_none_or(|limit| !limit.includes_actions || self.may_crash(machine))
    }

    /// Removes the targets that must not crash from a fault that is about to begin.
    pub(super) fn apply_crash_limit(&mut self, fault: u32) {
        if let Some(allowance) = self.allowance() {
            self.state.narrow_fault(fault, allowance);
        }
    }

    fn allowance(&self) -> Option<Allowance> {
        let (limit, nodes) = (self.state.plan.crash_limit.as_ref()?, self.state.plan.nodes);
        let mut down = Vec::new();
        for machine in 0..nodes {
            if limit.counts(&self.nodes[machine as usize]) {
                down.push(MachineId(machine));
            }
        }
        Some(Allowance { down, at_most: limit.at_most.of(nodes) })
    }
}

impl RunState {
    /// Restricts a fault to the targets that fit in `allowance`, and skips it if none does.
    fn narrow_fault(&mut self, index: u32, mut allowance: Allowance) {
        let Fault { at, kind, origin, .. } = &mut self.plan.faults[index as usize];
        let (FaultKind::Crash { machines, .. } | FaultKind::Kill { machines }) = kind else {
            return;
        };
        machines.retain(|&machine| allowance.take(machine));
        if !machines.is_empty() {
            return;
        }
        self.cancelled_faults.insert(index);
        if *origin == FaultOrigin::Written {
            let name = kind.name();
            let text = format!("`down.at_most` skipped a listed fault, first the {name} at {at:?}");
            warn(Warning::new("down.at_most", text));
        }
    }
}

/// The machines that count as down at one moment, and how many may.
struct Allowance {
    down: Vec<MachineId>,
    at_most: usize,
}

impl Allowance {
    /// Counts `machine` as down and returns `true`, unless that would exceed the limit.
    fn take(&mut self, machine: MachineId) -> bool {
        let is_new = !self.down.contains(&machine);
        let fits = self.down.len() + usize::from(is_new) <= self.at_most;
        self.down.extend((fits && is_new).then_some(machine));
        fits
    }
}
