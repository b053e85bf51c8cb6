//! Lists every step of a short run that did work.
//!
//! A ranking prefers steps that differ from each other, but a repeated step can be the bug, as when a retry is executed
//! again. Most shrunk runs are short enough to read whole.

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{Effect, EventId, EventKind};

use super::EvidenceSelector;

/// The most events that a short run has.
const MAX_EVENTS: u64 = 100;

impl EvidenceSelector<'_> {
    pub(in crate::explain) fn is_short_run(&self) -> bool {
        self.run.violation.is_some_and(|violation| self.run.event(violation).number <= MAX_EVENTS)
    }

    /// Adds the missing steps that did work to `steps`. Of those that did none, only the ones that the explanation
    /// mentions stay, such as the `decisive` ones.
    pub(super) fn complete(&self, steps: &mut Vec<EventId>, decisive: [Option<EventId>; 2]) {
        steps.retain(|step| {
            self.does_work(*step)
                || decisive.contains(&Some(*step))
                || self.symptoms.steps.contains(step)
                || self.stopped_timers.contains_key(step)
                || self.views.contains_key(step)
        });
        let all = (0..=self.symptoms.last.0).map(EventId);
        let missing = Vec::from_iter(all.filter(|it| self.does_work(*it) && !steps.contains(it)));
        steps.extend(missing);
    }

    /// Whether the code under test received, changed, sent, wrote or logged something in a step that begins with this event.
    pub(super) fn does_work(&self, step: EventId) -> bool {
        let event = self.run.event(step);
        let has_input = match event.what {
            EventKind::Durable | EventKind::Violation { .. } => return false,
            // An ignored message may be the bug, but a packet only counts once it is read.
            EventKind::Received(_) => {
                !self.recorded.has_packets || self.recorded.lines.reader(step).is_some()
            }
            EventKind::Start { found: Some(_) } => true,
            _ => self.run.is_failed_sync(step),
        };
        let is_under_test = match event.place {
            Some(Endpoint::Client(_)) => self.handlers.runs_code_under_test(step),
            place => place.is_some(),
        };
        let is_timer =
            |it: &Effect| matches!(it, Effect::SetTimer { .. } | Effect::CancelTimer { .. });
        is_under_test
            && !self.is_only_transport(step)
            && (has_input
                || !self.changes.in_step(step).is_empty()
                || !self.describer.all_effects(step).all(is_timer))
    }
}
