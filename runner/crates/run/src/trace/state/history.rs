//! Keeps the states that the processes go through, so that any step can be examined after the run.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::MachineId;

use super::{StateChange, StateTransition, changes};
use crate::trace::run_trace::EventId;

/// When the states exceed this many bytes, the oldest are discarded, since they are furthest from the violation.
const MAX_BYTES: usize = 1 << 27;

/// The `{:#?}` output of the states in a run.
#[derive(Default)]
pub struct StateHistory {
    /// The states around each step, keyed by the event in which the step ended.
    steps: BTreeMap<EventId, StateTransition>,
    /// The first and the latest state of each process.
    processes: BTreeMap<MachineId, StateTransition>,
    bytes: usize,
}

impl StateHistory {
    /// Records the state of a process after a step. `None` means that states are not being formatted.
    pub(crate) fn record(&mut self, process: MachineId, event: EventId, printed: Option<&str>) {
        let Some(printed) = printed else {
            self.processes.remove(&process);
            return;
        };
        let first = || StateTransition { before: printed.into(), after: printed.into() };
        let latest = &mut self.processes.entry(process).or_insert_with(first).after;
        let before = Rc::clone(latest);
        if *before != *printed {
            *latest = printed.into();
            self.bytes += printed.len();
        }
        self.steps.insert(event, StateTransition { before, after: Rc::clone(latest) });
        while self.bytes > MAX_BYTES
            && let Some((_, StateTransition { before, after })) = self.steps.pop_first()
        {
            self.bytes -= if Rc::ptr_eq(&before, &after) { 0 } else { after.len() };
        }
    }

    /// The state after the step that ended in `event`, if it was recorded.
    pub fn after(&self, event: EventId) -> Option<&str> {
        Some(&self.steps.get(&event)?.after)
    }

    /// The changes made by the step that ended in `event`, or `None` if they are unknown. A restart is compared with
    /// the last complete step before the crash.
    pub fn changes(&self, event: EventId) -> Option<Vec<StateChange>> {
        self.steps.get(&event).map(|step| changes(&step.before, &step.after))
    }

    /// The states of a process after its first and its last complete step.
    pub fn first_and_last(&self, process: MachineId) -> Option<(&str, &str)> {
        self.processes.get(&process).map(|states| (&*states.before, &*states.after))
    }
}
