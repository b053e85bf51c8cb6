//! Checks the properties that look at all running nodes at once.

use super::Simulation;
use crate::check::RunningNodes;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::run::panics::noting_panic;
use crate::values::id::MachineId;
use crate::values::report::{Evidence, FailureKind};

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Called when the process on `machine` has completed a step.
    #[inline(never)]
    pub(super) fn observe_cluster(&mut self, machine: MachineId) {
        self.show_cluster_to_liveness_checks();
        if self.state.violation.is_none() {
            self.check_invariants_and_points(machine);
        }
        if self.state.armed.watch_roles {
            self.notice_role(machine);
        }
    }

    fn check_invariants_and_points(&mut self, machine: MachineId) {
        let process = |index: usize| {
            let node = &self.nodes[index];
            self.state.clocks.switch_to(&node.clock, self.state.now);
            // A crash can still undo the state of a process that waits for a flush (rule 13 in the crate docs).
            let is_settled = index == machine.index() || node.suspended.is_none();
            (is_settled && !node.is_byzantine).then_some((node.identity, node.process.as_ref()?))
        };
        let nodes = RunningNodes::new(self.state.now, self.nodes.len(), &process);
        for &(name, condition) in &self.properties.cluster_invariants {
            let result = noting_panic(&mut self.state.has_checker_panicked, || condition(&nodes));
            if let Err(message) = result {
                self.violate(name, Some(machine), Evidence::new(FailureKind::Invariant, message));
                return;
            }
        }
        if self.properties.unreached_points.is_empty() {
            return;
        }
        let reached = self.properties.unreached_points.extract_if(.., |(_, condition)| {
            noting_panic(&mut self.state.has_checker_panicked, || condition(&nodes))
        });
        for (point, _) in reached.collect::<Vec<_>>() {
            self.state.reach(point);
            self.notice_point(machine, point);
        }
    }

    pub(super) fn show_cluster_to_liveness_checks(&mut self) {
        let core = &self.state.plan.core;
        let process = |index: usize| {
            let node = &self.nodes[index];
            self.state.clocks.switch_to(&node.clock, self.state.now);
            let must_progress = core.is_empty() || core.contains(&node.identity);
            (must_progress && !node.is_byzantine).then_some((node.identity, node.process.as_ref()?))
        };
        let nodes = RunningNodes::new(self.state.now, self.nodes.len(), &process);
        for &position in &self.properties.cluster_liveness_checks {
            let (_, _, liveness) = &mut self.properties.liveness_checks[position];
            noting_panic(&mut self.state.has_checker_panicked, || liveness.observe_cluster(&nodes));
        }
    }
}
