//! Tells the machines of a run when its faults begin and end.
//!
//! What a machine learns can change the run, so this is an observer, which sees the same events whoever drives the run.

use std::collections::BTreeSet;

use sim_core::internal::DeliveryOutcome;
use sim_core::internal::events::{Event, Input, Observer};
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::{MachineId, Time};
use sim_probe::machine::RunLink;

use crate::measures::faults::is_ended_by;

/// Keeps the [`FaultActivity`](sim_probe::machine::FaultActivity) of a run up to date.
pub(super) struct FaultWatch {
    link: RunLink,
    /// The faults that are in force, other than those that take a machine down.
    active: Vec<Fault>,
    /// A crash can come later than its fault, or from a trigger that has none.
    down: BTreeSet<MachineId>,
}

impl FaultWatch {
    pub(super) const fn new(link: RunLink) -> Self {
        Self { link, active: Vec::new(), down: BTreeSet::new() }
    }
}

impl Observer for FaultWatch {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::FaultBegins { fault } => {
                self.active.retain(|earlier| !is_ended_by(&earlier.kind, &fault.kind));
                let takes_down = fault.kind.category().is_crash_or_kill()
                    || matches!(fault.kind, FaultKind::Upgrade { .. });
                if fault.kind.has_an_end() && !takes_down {
                    self.active.push(Fault::clone(fault));
                }
            }
            Event::FaultEnds { fault } => {
                if let Some(index) = self.active.iter().position(|it| it == *fault) {
                    self.active.remove(index);
                }
            }
            Event::Crashed { machine, .. } => drop(self.down.insert(*machine)),
            Event::Input { machine, input: Input::Start { .. }, .. } => {
                if !self.down.remove(machine) {
                    return;
                }
            }
            Event::Tampered | Event::Delivery { delivery: DeliveryOutcome::Lost, .. } => {
                self.link.note_lost_message();
            }
            _ => return,
        }
        self.link.note_fault();
        self.link.set_fault_active(!self.active.is_empty() || !self.down.is_empty());
    }
}
