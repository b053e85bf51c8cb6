//! Holds back the syncs of stalled disks.

use super::{Event, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::{Protocol, Tag};
use crate::environment::fault::FaultCategory;
use crate::values::id::MachineId;

/// The disks that are stalled, and the syncs that wait for them.
#[derive(Default)]
pub(super) struct DiskStalls {
    /// The index of each fault that is in progress, and its machine.
    faults: Vec<(u32, MachineId)>,
    held: Vec<HeldSync>,
}

/// A sync that would have completed by now.
pub(super) struct HeldSync {
    pub(super) seat: MachineId,
    pub(super) incarnation: u32,
    pub(super) upto: u64,
    /// This is `None` for a flush.
    pub(super) tag: Option<Tag>,
}

impl DiskStalls {
    #[inline]
    pub(super) fn includes(&self, machine: MachineId) -> bool {
        self.faults.iter().any(|(_, stalled)| *stalled == machine)
    }

    #[cold]
    pub(super) fn hold(&mut self, sync: HeldSync) {
        self.held.push(sync);
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    #[cold]
    pub(super) fn begin_stall(&mut self, fault: u32, machine: MachineId) {
        self.state.stalls.faults.push((fault, machine));
        self.state.counters.fault(FaultCategory::DiskStalls);
    }

    /// Completes the disk's syncs in their original order. If another fault still stalls it, they are held again.
    #[cold]
    pub(super) fn end_stall(&mut self, fault: u32, machine: MachineId) {
        let stalls = &mut self.state.stalls;
        stalls.faults.retain(|(number, _)| *number != fault);
        for sync in stalls.held.extract_if(.., |sync| sync.seat == machine) {
            let HeldSync { seat, incarnation, upto, tag } = sync;
            let event = match tag {
                Some(tag) => Event::Synced { seat, incarnation, upto, tag },
                None => Event::Durable { seat, incarnation, upto },
            };
            self.queue.push_rare(self.state.now, event);
        }
    }
}
