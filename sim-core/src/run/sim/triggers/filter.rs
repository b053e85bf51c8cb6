//! A bitmask that quickly rules out events which cannot trigger a fault.
//!
//! Any message or step could trigger a fault, so all of them must be checked. However, very few match a trigger that is
//! currently active.

use super::TriggerEvent;
use crate::contract::decide::StepCause;
use crate::contract::protocol::MessageKindId;
use crate::environment::schedule::StepKind;
use crate::environment::trigger::Trigger;

/// An approximate set of triggers. Similar triggers share a bit, so there are false positives but no false negatives.
#[derive(Clone, Copy, Default)]
pub(super) struct TriggerFilter(u64);

const ROLE: u64 = 1;
const REACHED: u64 = 1 << 1;
const PERSISTED: u64 = 1 << 2;
const START_STEP: u64 = 1 << 3;
const TIMER_STEP: u64 = 1 << 4;
const REQUEST_STEP: u64 = 1 << 5;
const DISK_STEP: u64 = 1 << 6;

/// Returns the filter bit for a step that handles a message of this kind. These steps use bits 16 to 31.
const fn message_step(kind: MessageKindId) -> u64 {
    1 << (16 + kind.0 % 16)
}

/// Returns the filter bit for sending a message of this kind. Sent messages use bits 32 to 63.
const fn message(kind: MessageKindId) -> u64 {
    1 << (32 + kind.0 % 32)
}

impl TriggerFilter {
    pub(super) const fn insert(&mut self, trigger: &Trigger) {
        self.0 |= match trigger {
            Trigger::Role(_) => ROLE,
            Trigger::Reached(_) => REACHED,
            Trigger::Persisted => PERSISTED,
            // No single event matches this trigger.
            Trigger::Effect => 0,
            Trigger::Message(kind) => message(*kind),
            Trigger::Step(StepKind::Start) => START_STEP,
            Trigger::Step(StepKind::Timer(_)) => TIMER_STEP,
            Trigger::Step(StepKind::Request) => REQUEST_STEP,
            Trigger::Step(StepKind::Disk) => DISK_STEP,
            Trigger::Step(StepKind::Message(kind)) => message_step(*kind),
        };
    }

    #[inline(always)]
    pub(super) const fn may_match(self, occurrence: TriggerEvent<'_>) -> bool {
        let bit = match occurrence {
            TriggerEvent::Role(_) => ROLE,
            TriggerEvent::Reached(_) => REACHED,
            TriggerEvent::Persisted => PERSISTED,
            TriggerEvent::Message(kind) => message(kind),
            TriggerEvent::Step(StepCause::Start) => START_STEP,
            TriggerEvent::Step(StepCause::Timer(_)) => TIMER_STEP,
            TriggerEvent::Step(StepCause::Request) => REQUEST_STEP,
            TriggerEvent::Step(StepCause::Disk) => DISK_STEP,
            TriggerEvent::Step(StepCause::Message(kind)) => message_step(*kind),
        };
        self.0 & bit != 0
    }
}
