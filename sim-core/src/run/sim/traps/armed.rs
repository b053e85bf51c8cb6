//! Tracks which traps are currently active, so that inactive traps add no overhead. A trap is a fault that is triggered
//! by an event.

use super::filter::TriggerFilter;
use super::{RunState, TriggeredFaultState};
use crate::environment::trap::{Trigger, TriggeredAction, TriggeredFault};
use crate::values::time::Time;

/// A summary of the event-triggered faults (traps) that can fire at the current time.
#[derive(Default)]
pub(in crate::run::sim) struct ArmedTraps {
    /// The triggers of the traps that inject a fault.
    pub(super) faults: TriggerFilter,
    /// The triggers of the traps that tamper with a message.
    pub(super) tampering: TriggerFilter,
    /// The indexes of the traps that crash a process in the middle of a step.
    pub(super) mid_step: Vec<usize>,
    /// Whether each step must be checked against the traps before its effects are applied.
    pub(in crate::run::sim) watch_steps: bool,
    /// Whether each outgoing message must be checked against the traps.
    pub(in crate::run::sim) watch_messages: bool,
    /// Whether any trap that is active now, or will be later, has a trigger that depends on node roles. Roles must be
    /// tracked even before the trap becomes active, because detecting a role change requires the previous role.
    pub(in crate::run::sim) watch_roles: bool,
    /// When this summary must be recomputed.
    pub(in crate::run::sim) expires: Time,
}

impl TriggeredFaultState {
    /// Whether the trap can never fire again.
    pub(super) fn is_finished(&self, trap: &TriggeredFault, now: Time) -> bool {
        now >= trap.until
            || self.sprung >= trap.times
            || trap.nth.is_some_and(|nth| self.seen >= nth.max(1))
    }
}

impl RunState {
    /// Recomputes the summary of which traps can currently fire. This must only be called between steps.
    pub(in crate::run::sim) fn arm_traps(&mut self) {
        if self.ending.has_begun {
            return;
        }
        let mut mid_step = std::mem::take(&mut self.armed.mid_step);
        mid_step.clear();
        let mut armed = ArmedTraps { mid_step, expires: Time::MAX, ..ArmedTraps::default() };
        for (number, (trap, state)) in self.plan.traps.iter().zip(&self.traps.states).enumerate() {
            if trap.when == Trigger::Effect || state.is_finished(trap, self.now) {
                continue;
            }
            armed.watch_roles |= matches!(trap.when, Trigger::Role(_));
            if self.now < trap.from {
                armed.expires = armed.expires.min(trap.from);
                continue;
            }
            armed.expires = armed.expires.min(trap.until);
            match trap.blow {
                TriggeredAction::Fault(_) => armed.faults.insert(&trap.when),
                TriggeredAction::Tamper(_) => armed.tampering.insert(&trap.when),
                TriggeredAction::CutStep => armed.mid_step.push(number),
            }
            match (&trap.blow, &trap.when) {
                (TriggeredAction::CutStep, _) | (_, Trigger::Step(_)) => armed.watch_steps = true,
                (_, Trigger::Message(_)) => armed.watch_messages = true,
                _ => {}
            }
        }
        if let Some(timing) = &self.timing {
            timing.arm(self.now, &mut armed);
        }
        self.armed = armed;
    }
}
