//! Starts and ends each kind of fault.

use super::lifecycle::PageCacheRetention;
use super::{RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::context::Context;
use crate::contract::protocol::Protocol;
use crate::environment::fault::{Fault, FaultCategory, FaultKind};
use crate::environment::network::LinkState;
use crate::observe::trace::TraceEvent;
use crate::run::fault_causes::FaultCause;
use crate::run::node::ProcessStatus;
use crate::values::id::MachineId;
use crate::values::time::Time;

/// Identifies the random stream for mid-step crash points. The value is large so that it cannot collide with the
/// streams that generate the fault schedule.
const MID_STEP: u64 = u64::MAX;

impl RunState {
    /// Returns a fault, unless it has been cancelled. This is a copy, because the steps that the fault causes can trigger
    /// further faults, which are appended to the same list.
    fn fault_in_force(&self, number: u32) -> Option<Fault> {
        let is_cancelled = self.cancelled_faults.contains(&number);
        (!is_cancelled).then(|| self.plan.faults[number as usize].clone())
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    #[inline(never)]
    pub(super) fn begin_fault(&mut self, number: u32) {
        if self.state.cancelled_faults.contains(&number) {
            return;
        }
        self.apply_crash_limit(number);
        if let Some(fault) = self.state.fault_in_force(number) {
            self.emit(|| TraceEvent::FaultBegins { fault: &fault });
            self.apply_fault(number, &fault.kind, fault.until);
        }
    }

    #[inline(never)]
    pub(super) fn end_fault(&mut self, number: u32) {
        if let Some(fault) = self.state.fault_in_force(number) {
            self.emit(|| TraceEvent::FaultEnds { fault: &fault });
            self.undo_fault(number, &fault.kind);
        }
    }

    fn apply_fault(&mut self, number: u32, kind: &FaultKind, until: Option<Time>) {
        let (network, id) = (&mut self.state.network, number as usize);
        match kind {
            FaultKind::Partition { groups } => network.partition(id, groups),
            FaultKind::Cut { from, to } => network.cut(id, from, to),
            FaultKind::Clog { from, to } => network.clog(id, from, to),
            FaultKind::Link { from, to, link } => network.change(id, from, to, *link),
            FaultKind::BreakConnections { machines, how } => {
                return machines.iter().for_each(|&machine| self.break_connections(machine, *how));
            }
            FaultKind::Crash { machines, mid_step } => {
                for &machine in machines {
                    self.begin_crash(number, machine, *mid_step, PageCacheRetention::Lost);
                }
                return;
            }
            FaultKind::Kill { machines } => {
                for &machine in machines {
                    self.begin_crash(number, machine, false, PageCacheRetention::Kept);
                }
                return;
            }
            FaultKind::Restart { machines } | FaultKind::Start { machines } => {
                return self.each(kind, machines, &|sim, machine| sim.restart_machine(machine));
            }
            FaultKind::Upgrade { machines, configs } => {
                for &machine in machines {
                    let config = configs[&self.nodes[machine.index()].identity];
                    self.begin_upgrade(number, machine, config, until.is_none());
                }
                return;
            }
            FaultKind::Pause { machines } => {
                return self.each(kind, machines, &|sim, machine| sim.pause(number, machine));
            }
            FaultKind::Resume { machines } => return self.each(kind, machines, &Self::resume),
            FaultKind::Leave { machines } => return self.each(kind, machines, &Self::leave),
            FaultKind::ClockJump { machines, by_nanos } => {
                machines.iter().for_each(|&machine| self.jump_clock(machine, *by_nanos));
            }
            FaultKind::ClockStops { machines } => {
                let until = until.unwrap_or(Time::MAX);
                for machine in machines {
                    let node = &mut self.nodes[machine.index()];
                    let (after, by) = node.clock.stop(self.state.now, until);
                    node.timers.postpone(after, by);
                }
            }
            FaultKind::Buggify { site } => self.context().arm(site),
            FaultKind::Disk { machines, disk_fault } => {
                return self.each(kind, machines, &|sim, machine| {
                    sim.nodes[machine.index()].disk.add_fault(number, *disk_fault)
                });
            }
            FaultKind::DiskStalls { machines } => {
                return machines.iter().for_each(|&machine| self.begin_stall(number, machine));
            }
            FaultKind::Byzantine { machines, attack } => {
                for &machine in machines {
                    self.begin_corruption(number, machine, attack);
                }
                return;
            }
            FaultKind::Heal => {
                self.state.network.heal();
                self.release_held();
            }
        }
        self.state.counters.fault(kind.category());
    }

    fn undo_fault(&mut self, number: u32, kind: &FaultKind) {
        match kind {
            FaultKind::Partition { .. }
            | FaultKind::Cut { .. }
            | FaultKind::Clog { .. }
            | FaultKind::Link { .. } => {
                self.state.network.end(number as usize);
                self.release_held();
            }
            FaultKind::Crash { machines, mid_step } => {
                for &machine in machines {
                    // A mid-step crash waits for a step that it can interrupt. If there has been no such step by the
                    // time the fault ends, crash the process now.
                    if *mid_step && self.nodes[machine.index()].has_pending_crash() {
                        self.crash(machine);
                    }
                    self.release(machine, FaultCause::Fault(number));
                }
            }
            FaultKind::Kill { machines } | FaultKind::Upgrade { machines, .. } => {
                for &machine in machines {
                    self.release(machine, FaultCause::Fault(number));
                }
            }
            FaultKind::Pause { machines } => {
                for &machine in machines {
                    if self.nodes[machine.index()].paused_by.release(FaultCause::Fault(number)) {
                        self.resume(machine);
                    }
                }
            }
            FaultKind::Buggify { site } => self.context().disarm(site),
            FaultKind::Disk { machines, .. } => {
                self.end_sync_delay(number);
                for &machine in machines {
                    if self.nodes[machine.index()].disk.recover(number) {
                        self.release(machine, FaultCause::Disk);
                    }
                }
            }
            FaultKind::DiskStalls { .. } => self.end_sync_delay(number),
            FaultKind::Byzantine { machines, attack } => {
                for &machine in machines {
                    self.end_corruption(number, machine, attack);
                }
            }
            FaultKind::BreakConnections { .. }
            | FaultKind::Restart { .. }
            | FaultKind::Resume { .. }
            | FaultKind::Start { .. }
            | FaultKind::Leave { .. }
            | FaultKind::ClockJump { .. }
            // A stopped clock needs no action here, because its resume time was set when the fault began.
            | FaultKind::ClockStops { .. }
            | FaultKind::Heal => {}
        }
    }

    fn context(&mut self) -> &mut Context<P> {
        self.cx.as_mut().expect("each step returns the context")
    }

    /// Calls `act` for each target machine, and counts the fault once for each machine on which it had an effect.
    fn each(
        &mut self,
        kind: &FaultKind,
        machines: &[MachineId],
        act: &dyn Fn(&mut Self, MachineId) -> bool,
    ) {
        for &machine in machines {
            if act(self, machine) {
                self.state.counters.fault(kind.category());
            }
        }
    }

    fn begin_crash(
        &mut self,
        fault: u32,
        machine: MachineId,
        mid_step: bool,
        cache: PageCacheRetention,
    ) {
        let node = &mut self.nodes[machine.index()];
        if matches!(node.status, ProcessStatus::Absent | ProcessStatus::Left) {
            return;
        }
        node.down_by.hold(FaultCause::Fault(fault));
        node.is_killed &= cache == PageCacheRetention::Kept;
        if node.status == ProcessStatus::Down
            && cache == PageCacheRetention::Lost
            && node.disk.has_cache()
        {
            let losses = self.discard_unsynced(machine, cache);
            return self.emit_losses(machine, &losses);
        }
        if !node.status.is_alive() || (mid_step && node.has_pending_crash()) {
            return;
        }
        self.state.counters.fault(match cache {
            PageCacheRetention::Kept => FaultCategory::Kill,
            PageCacheRetention::Lost => FaultCategory::Crash,
        });
        if mid_step {
            // Derive the random key from the time and the node rather than from the fault's index. This keeps the crash
            // point the same if another fault is removed from the schedule.
            let about = self.state.keys.nemesis.about(MID_STEP).about(self.state.now.as_nanos());
            self.nodes[machine.index()].pending_crash =
                Some(about.about(u64::from(machine.0)).draw());
        } else {
            self.end_process(machine, cache);
        }
    }

    /// Upgrades a node. A process that is already down gets the new configuration when it starts.
    fn begin_upgrade(&mut self, fault: u32, machine: MachineId, config: usize, at_once: bool) {
        let node = &mut self.nodes[machine.index()];
        if node.status == ProcessStatus::Left {
            return;
        }
        self.cluster.upgrade(node.identity, self.upgrades[config].clone());
        self.state.counters.fault(FaultCategory::Upgrade);
        if node.status == ProcessStatus::Absent {
            return;
        }
        node.down_by.hold(FaultCause::Fault(fault));
        self.crash(machine);
        if at_once {
            self.release(machine, FaultCause::Fault(fault));
        }
    }

    /// Removes `cause` from the reasons why a process is down. If no other reason remains, restarts the process.
    pub(super) fn release(&mut self, machine: MachineId, cause: FaultCause) {
        let node = &mut self.nodes[machine.index()];
        if node.down_by.release(cause) && node.status == ProcessStatus::Down {
            self.start(machine);
        }
    }

    fn restart_machine(&mut self, machine: MachineId) -> bool {
        let stopped = matches!(
            self.nodes[machine.index()].status,
            ProcessStatus::Down | ProcessStatus::Absent
        );
        self.start(machine);
        stopped
    }

    fn pause(&mut self, fault: u32, machine: MachineId) -> bool {
        let node = &mut self.nodes[machine.index()];
        let up = node.status == ProcessStatus::Up;
        if node.status.is_alive() {
            node.paused_by.hold(FaultCause::Fault(fault));
            node.status = ProcessStatus::Paused;
            if let Some(hooks) = P::MACHINE {
                node.process.iter_mut().for_each(hooks.on_pause);
            }
        }
        up
    }

    fn resume(&mut self, machine: MachineId) -> bool {
        let node = &mut self.nodes[machine.index()];
        let paused = node.status == ProcessStatus::Paused;
        node.paused_by.clear();
        if paused {
            node.status = ProcessStatus::Up;
            if let Some(hooks) = P::MACHINE
                && let Some(timer) = node.process.as_mut().and_then(hooks.on_resume)
            {
                self.fire_at_once(machine, timer);
            }
            if self.state.plan.seeded_resume {
                self.shuffle_sources(machine);
            }
            self.resume_step(machine);
        }
        paused
    }

    fn leave(&mut self, machine: MachineId) -> bool {
        let alive = self.nodes[machine.index()].status.is_alive();
        self.crash(machine);
        self.nodes[machine.index()].status = ProcessStatus::Left;
        alive
    }

    /// Delivers, in their original order, the messages that are no longer held back by a link fault.
    fn release_held(&mut self) {
        let held = std::mem::take(&mut self.held);
        for (link, event) in held {
            if self.state.network.link_state(link) == LinkState::Held {
                self.held.push((link, event));
            } else {
                self.queue.push_rare(self.state.now, event);
            }
        }
    }
}
