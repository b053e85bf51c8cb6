//! Holds back the syncs of slow and stalled disks.
//!
//! A held sync completes when the fault that holds it ends. On a slow disk, it completes after its latency if that is earlier.

use std::collections::BTreeMap;

use super::{Event, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::{Protocol, Tag};
use crate::environment::fault::FaultCategory;
use crate::values::id::MachineId;
use crate::values::time::Duration;

/// The disks that are stalled, and the syncs that faults are holding back.
#[derive(Default)]
pub(super) struct SyncDelays {
    /// The index of each stall that is in progress, and its machine.
    stalls: Vec<(u32, MachineId)>,
    /// Each sync by its number, with the index of the fault that holds it.
    held: BTreeMap<u64, (u32, HeldSync)>,
    next_number: u64,
}

/// A sync that a fault is holding back.
pub(super) struct HeldSync {
    pub(super) machine: MachineId,
    pub(super) incarnation: u32,
    pub(super) upto: u64,
    /// This is `None` for a flush.
    pub(super) tag: Option<Tag>,
}

impl SyncDelays {
    /// Returns the index of a fault that stalls the machine's disk.
    #[inline]
    pub(super) fn stall_of(&self, machine: MachineId) -> Option<u32> {
        self.stalls.iter().find(|(_, stalled)| *stalled == machine).map(|(fault, _)| *fault)
    }

    /// Holds a sync until `fault` ends, and returns its number.
    #[cold]
    pub(super) fn hold(&mut self, fault: u32, sync: HeldSync) -> u64 {
        self.next_number += 1;
        self.held.insert(self.next_number, (fault, sync));
        self.next_number
    }

    /// Removes a sync, unless it has already completed.
    pub(super) fn take(&mut self, number: u64) -> Option<HeldSync> {
        self.held.remove(&number).map(|(_, sync)| sync)
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    #[cold]
    pub(super) fn begin_stall(&mut self, fault: u32, machine: MachineId) {
        self.state.sync_delays.stalls.push((fault, machine));
        self.state.counters.fault(FaultCategory::DiskStalls);
    }

    /// Holds a sync for `latency`, or until `fault` ends.
    #[cold]
    pub(super) fn slow_down_sync(&mut self, fault: u32, sync: HeldSync, latency: Duration) {
        let number = self.state.sync_delays.hold(fault, sync);
        self.queue.push_rare(self.state.now.saturating_add(latency), Event::HeldSync { number });
    }

    /// Completes the syncs that `fault` holds, in their original order. If another fault stalls their disk, they are held again.
    #[cold]
    pub(super) fn end_sync_delay(&mut self, fault: u32) {
        let delays = &mut self.state.sync_delays;
        delays.stalls.retain(|(stall, _)| *stall != fault);
        for (&number, _) in delays.held.iter().filter(|(_, (holder, _))| *holder == fault) {
            self.queue.push_rare(self.state.now, Event::HeldSync { number });
        }
    }

    #[cold]
    pub(super) fn complete_held_sync(&mut self, sync: HeldSync) {
        let HeldSync { machine, incarnation, upto, tag } = sync;
        match tag {
            Some(tag) => self.synced(machine, incarnation, upto, tag),
            None => self.durable(machine, incarnation, upto),
        }
    }
}
