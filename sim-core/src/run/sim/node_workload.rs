//! Decides when nodes that generate their own load should stop, so that a liveness property can become true.

use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::values::time::Time;

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Queues the end of the workload. That event is neither counted nor hashed, so only nodes that ask are affected.
    pub(super) fn plan_node_workload(&mut self) {
        self.set_should_stop_workload(false);
        if let Some(end) = self.state.node_workload_end() {
            self.queue.push_before_all(end, Event::WorkloadEnds);
        }
    }

    pub(super) fn set_should_stop_workload(&mut self, should_stop: bool) {
        self.cx.as_mut().expect("no step is in progress").should_stop_workload = should_stop;
    }

    /// Whether the nodes were still making changes of their own, given when a liveness property last became false again.
    /// After the end of the workload there is no fault that could have undone it, so only a client would explain that.
    pub(super) fn has_kept_working(&self, last_undone: Option<Time>) -> bool {
        let times = last_undone.zip(self.state.node_workload_end());
        self.history.operations().is_empty() && times.is_some_and(|(undone, end)| undone > end)
    }
}

impl RunState {
    /// The end of the chaos phase would be the obvious choice. However, a scenario that lists the faults of a swarm's
    /// run has no such phase, and must behave the same. It does have the same last fault and the same deadlines.
    pub(super) fn node_workload_end(&self) -> Option<Time> {
        let deadlines = self.deadlines.liveness_checks.iter().map(|liveness| liveness.deadline);
        let first = deadlines.min().filter(|deadline| *deadline <= self.plan.end)?;
        Some(self.plan.last_fault().max(Time::from_nanos(first.as_nanos() / 2)))
    }
}
