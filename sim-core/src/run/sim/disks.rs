//! Executes flushes and syncs, and delivers their results.

use super::sync_delays::HeldSync;
use super::{Event, FingerprintTag, Simulation};
use crate::contract::client::Client;
use crate::contract::decide::{DecisionHook, ask};
use crate::contract::protocol::{Protocol, SyncOutcome, Tag};
use crate::environment::fault::FaultCategory;
use crate::observe::trace::TraceEvent;
use crate::run::fault_causes::FaultCause;
use crate::run::node::{Input, ProcessStatus};
use crate::values::chance::DelayDistribution;
use crate::values::id::MachineId;
use crate::values::time::Duration;

/// The immediate result of starting a flush.
pub(super) enum FlushStatus {
    /// All writes are already durable.
    Over,
    /// The process must wait for the disk to finish the flush.
    Waits,
    /// The disk failed.
    Failed,
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    #[inline(always)]
    pub(super) fn begin_flush(&mut self, machine: MachineId) -> FlushStatus {
        if self.nodes[machine.index()].disk.is_clean() {
            return FlushStatus::Over;
        }
        let (latency, slowing_fault) = self.fsync_latency(machine);
        let node = &mut self.nodes[machine.index()];
        let upto = node.disk.written();
        if !latency.is_zero() || self.state.sync_delays.stall_of(machine).is_some() {
            let incarnation = node.incarnation;
            if let Some(fault) = slowing_fault {
                self.slow_down_sync(
                    fault,
                    HeldSync { machine, incarnation, upto, tag: None },
                    latency,
                );
            } else {
                let event = || Event::Durable { machine, incarnation, upto };
                self.queue.push(self.state.now.saturating_add(latency), event);
            }
            return FlushStatus::Waits;
        }
        if node.disk.sync_fails(upto) {
            return FlushStatus::Failed;
        }
        node.disk.settle(upto);
        self.notice_persisted(machine);
        FlushStatus::Over
    }

    pub(super) fn begin_sync(&mut self, machine: MachineId, tag: Tag) {
        let (latency, slowing_fault) = self.fsync_latency(machine);
        let node = &self.nodes[machine.index()];
        let (incarnation, upto) = (node.incarnation, node.disk.written());
        if let Some(fault) = slowing_fault {
            let sync = HeldSync { machine, incarnation, upto, tag: Some(tag) };
            return self.slow_down_sync(fault, sync, latency);
        }
        let event = Event::Synced { machine, incarnation, upto, tag };
        self.queue.push_rare(self.state.now.saturating_add(latency), event);
    }

    /// Draws the latency of the next sync. Also returns the index of the fault that slows the disk down, if there is one.
    #[inline(always)]
    fn fsync_latency(&mut self, machine: MachineId) -> (Duration, Option<u32>) {
        self.state.counters.syncs += 1;
        let node = &mut self.nodes[machine.index()];
        node.syncs += 1;
        let usual = self.state.plan.disk.fsync;
        let (slowing_fault, slow) = node.disk.slowdown().unzip();
        let drawn = match slow.unwrap_or(usual) {
            DelayDistribution::Fixed(length) => length,
            delay => {
                let about = self.state.keys.disks.about(u64::from(machine.0));
                delay.draw(&mut about.about(u64::from(node.incarnation)).about(node.syncs).draw())
            }
        };
        let decide = |decider: &mut dyn DecisionHook, drawn| decider.fsync(machine, drawn);
        (ask(self.state.decider.as_ref(), drawn, decide), slowing_fault)
    }

    /// Completes a flush, and applies the effects that were waiting for it.
    #[inline(always)]
    pub(super) fn durable(&mut self, machine: MachineId, incarnation: u32, upto: u64) {
        self.absorb(FingerprintTag::Durable, machine.0, upto);
        let node = &mut self.nodes[machine.index()];
        if node.incarnation != incarnation || !node.status.is_alive() {
            return;
        }
        if let Some(fault) = self.state.sync_delays.stall_of(machine) {
            self.state.sync_delays.hold(fault, HeldSync { machine, incarnation, upto, tag: None });
            return;
        }
        if node.disk.sync_fails(upto) {
            return self.flush_failed(machine);
        }
        node.disk.settle(upto);
        if let Some(step) = &mut node.suspended {
            step.durable = true;
        }
        self.notice_persisted(machine);
        let node = &self.nodes[machine.index()];
        // Resume the step only if the process is running. A flush can complete while the process is paused, and the
        // step must then wait for the pause to end.
        if node.status == ProcessStatus::Up {
            self.resume_step(machine);
        }
    }

    #[inline(never)]
    pub(super) fn synced(&mut self, machine: MachineId, incarnation: u32, upto: u64, tag: Tag) {
        self.absorb(FingerprintTag::Synced, machine.0, tag.0);
        let node = &mut self.nodes[machine.index()];
        if node.incarnation != incarnation || !node.status.is_alive() {
            return;
        }
        if let Some(fault) = self.state.sync_delays.stall_of(machine) {
            self.state
                .sync_delays
                .hold(fault, HeldSync { machine, incarnation, upto, tag: Some(tag) });
            return;
        }
        let failed = node.disk.sync_fails(upto);
        if !failed {
            node.disk.settle(upto);
        } else if self.forget_unsynced(machine, upto)
            && self.nodes[machine.index()].suspended.is_some()
        {
            // The failed sync lost writes that a pending flush was waiting for, so the flush must fail too (rule 3 in
            // the crate docs).
            return self.flush_failed(machine);
        }
        self.input(machine, || Input::Disk { done: done(tag, failed) });
    }

    /// Discards some or all of the writes that a failed sync should have made durable. Returns `true` if there were any
    /// such writes, whether or not they were discarded.
    #[cold]
    fn forget_unsynced(&mut self, machine: MachineId, upto: u64) -> bool {
        let node = &mut self.nodes[machine.index()];
        let about =
            self.state.keys.disks.about(u64::from(machine.0)).about(u64::from(node.incarnation));
        // Use a different random key than crashes do, so that the writes that survive a failed sync are chosen
        // independently of the writes that survive a crash.
        let mut draw = about.about(0).about(upto).draw();
        let decide = |decider: &mut dyn DecisionHook, drawn| decider.left(machine, drawn);
        let mut losses = Vec::new();
        let covers = node.disk.fail(
            upto,
            |lost| {
                ask(
                    self.state.decider.as_ref(),
                    lost.left(&self.state.plan.disk, &mut draw),
                    decide,
                )
            },
            self.trace.is_some().then_some(&mut losses),
        );
        self.emit_losses(machine, &losses);
        covers
    }

    pub(super) fn emit_losses(&mut self, machine: MachineId, writes: &[String]) {
        if !writes.is_empty() {
            self.emit(|| TraceEvent::DiskLost { machine, writes });
        }
    }

    /// Crashes a process whose flush has failed. It stays down until its disk works again.
    pub(super) fn flush_failed(&mut self, machine: MachineId) {
        self.state.counters.fault(FaultCategory::Crash);
        self.nodes[machine.index()].down_by.hold(FaultCause::Disk);
        self.crash(machine);
    }
}

/// The result that a sync reports to the process.
const fn done(tag: Tag, failed: bool) -> SyncOutcome {
    if failed { SyncOutcome::Failed(tag) } else { SyncOutcome::Synced(tag) }
}
