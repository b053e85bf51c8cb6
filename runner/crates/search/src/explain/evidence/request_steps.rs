//! Finds the steps in which a tokio service handled the requests that a violation depends on.
//!
//! Neither its state nor the meaning of its packets is visible, so the data cannot be followed. But a shrunk run has only
//! the requests that it needs, and each is handled between its invocation and its reply. One that its client gave up
//! on can be handled at any later time.

use std::collections::BTreeSet;

use sim_run::trace::run_trace::{Effect, EventId, Operation};

use super::EvidenceSelector;

/// The most steps that are returned, however many requests a run has.
const MAX_STEPS: usize = 24;

impl EvidenceSelector<'_> {
    /// Returns the steps of the offending requests, and then of the latest others. Those that write to disk come first.
    pub(super) fn request_steps(&self) -> Vec<EventId> {
        let last = self.symptoms.last;
        let mut requests =
            Vec::from_iter(self.run.operations.iter().rev().filter(|it| it.invoked <= last));
        requests.sort_by_key(|request| !request.is_blamed);
        let end = |it: &Operation| it.completed.filter(|_| it.is_ok).unwrap_or(last);
        let events = requests.iter().flat_map(|it| it.invoked.0..=end(it).0);
        let mut seen = BTreeSet::new();
        let steps = events.map(EventId).filter(|step| seen.insert(*step) && self.does_work(*step));
        let mut steps = Vec::from_iter(steps);
        let writes = |step: &EventId| {
            self.describer.all_effects(*step).any(|it| matches!(it, Effect::Write { .. }))
        };
        steps.sort_by_key(|step| !writes(step));
        steps.truncate(MAX_STEPS);
        steps
    }
}
