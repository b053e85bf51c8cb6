//! Tracks which triggers are currently active, so that inactive triggers add no overhead. A trigger is a fault that is
//! triggered by an event.

use super::filter::TriggerFilter;
use super::{RunState, TriggeredFaultState};
use crate::environment::trigger::{Trigger, TriggeredAction, TriggeredFault};
use crate::values::time::Time;

/// A summary of the event-triggered faults that can fire at the current time.
#[derive(Default)]
pub(in crate::run::sim) struct ArmedTriggers {
    /// The events of the triggers that inject a fault.
    pub(super) faults: TriggerFilter,
    /// The events of the triggers that tamper with a message.
    pub(super) tampering: TriggerFilter,
    /// The indexes of the triggers that crash a process in the middle of a step.
    pub(super) mid_step: Vec<usize>,
    /// Whether each step must be checked against the triggers before its effects are applied.
    pub(in crate::run::sim) watch_steps: bool,
    /// Whether each outgoing message must be checked against the triggers.
    pub(in crate::run::sim) watch_messages: bool,
    /// Whether any trigger that is active now, or will be later, has an event that depends on node roles. Roles must be
    /// tracked even before the trigger becomes active, because detecting a role change requires the previous role.
    pub(in crate::run::sim) watch_roles: bool,
    /// When this summary must be recomputed.
    pub(in crate::run::sim) expires: Time,
}

impl TriggeredFaultState {
    /// Whether the trigger can never fire again.
    pub(super) fn is_finished(&self, trigger: &TriggeredFault, now: Time) -> bool {
        now >= trigger.until
            || self.sprung >= trigger.times
            || trigger.nth.is_some_and(|nth| self.seen >= nth.max(1))
    }
}

impl RunState {
    /// Recomputes the summary of which triggers can currently fire. This must only be called between steps.
    pub(in crate::run::sim) fn arm_triggers(&mut self) {
        if self.ending.has_begun {
            return;
        }
        let mut mid_step = std::mem::take(&mut self.armed.mid_step);
        mid_step.clear();
        let mut armed = ArmedTriggers { mid_step, expires: Time::MAX, ..ArmedTriggers::default() };
        for (number, (trigger, state)) in
            self.plan.triggers.iter().zip(&self.triggers.states).enumerate()
        {
            if trigger.when == Trigger::Effect || state.is_finished(trigger, self.now) {
                continue;
            }
            armed.watch_roles |= matches!(trigger.when, Trigger::Role(_));
            if self.now < trigger.from {
                armed.expires = armed.expires.min(trigger.from);
                continue;
            }
            armed.expires = armed.expires.min(trigger.until);
            match trigger.action {
                TriggeredAction::Fault(_) => armed.faults.insert(&trigger.when),
                TriggeredAction::Tamper(_) => armed.tampering.insert(&trigger.when),
                TriggeredAction::CutStep => armed.mid_step.push(number),
            }
            match (&trigger.action, &trigger.when) {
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
