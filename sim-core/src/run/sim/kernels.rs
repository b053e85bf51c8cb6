//! Handles the faults that treat a node's operating system differently from its processes.

use super::{Event, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::fault::{ConnectionBreak, FaultCategory};
use crate::run::node::{Input, Node};
use crate::values::id::MachineId;

impl<P: Protocol> Node<P> {
    /// Whether the operating system of this paused node handles `input` now. Requests and the results of syncs are
    /// meant for its processes, so they wait.
    pub(super) fn kernel_takes(&self, input: &Input<P>) -> bool {
        let Some(hooks) = P::MACHINE else { return false };
        matches!(input, Input::Message { .. } | Input::Timer { .. })
            && self.suspended.is_none()
            && self.process.as_ref().is_some_and(hooks.runs_only_kernel)
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    pub(super) fn break_connections(&mut self, machine: MachineId, how: ConnectionBreak) {
        let Some(hooks) = P::MACHINE else { return };
        let process = self.nodes[machine.index()].process.as_mut();
        if let Some(timer) = process.and_then(|process| (hooks.on_connection_break)(process, how)) {
            self.state.counters.fault(FaultCategory::BreakConnections);
            self.fire_at_once(machine, timer);
        }
    }

    pub(super) fn jump_clock(&mut self, machine: MachineId, by_nanos: i64) {
        let node = &mut self.nodes[machine.index()];
        node.clock.jump(by_nanos);
        if let Some(hooks) = P::MACHINE
            && let Some(timer) = node.process.as_mut().and_then(hooks.on_clock_jump)
        {
            self.fire_at_once(machine, timer);
        }
    }

    /// Moves a timer to the present. This gives its node an ordinary step, which traces and checkers see.
    pub(super) fn fire_at_once(&mut self, machine: MachineId, timer: P::Timer) {
        let node = &mut self.nodes[machine.index()];
        let (slot, named) = node.timers.slot(timer, node.key);
        let (now, place) = (self.state.now, self.queue.arrive());
        if named.expiry.set((now, place)) {
            self.queue.push_as(now, place, || Event::Timer { machine, slot });
        }
    }
}
