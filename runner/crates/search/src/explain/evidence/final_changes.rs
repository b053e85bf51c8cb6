//! Finds the steps that put a stuck cluster into its final state.

use std::collections::{BTreeMap, BTreeSet};

use super::{EvidenceRow, EvidenceSelector};
use crate::explain::stall::settled_at;
use sim_record::trace::run_trace::{EventId, EventKind};
use sim_record::trace::state::field_of;

/// The number of steps to show.
const MAX_STEPS: usize = 3;

impl EvidenceSelector<'_> {
    /// If the run lacks progress, returns the latest steps in which a message from another node gave a field its final
    /// value. Such a step can look routine, and yet be the one that the node never recovers from.
    pub(super) fn final_changes(&self) -> Vec<EvidenceRow> {
        if !self.focus.lacks_progress {
            return Vec::new();
        }
        let run = self.run;
        let inputs = || self.rows.iter().filter(|row| row.place.is_none());
        let mut last_changes = BTreeMap::new();
        for step in inputs().map(|row| row.event) {
            for change in self.describer.events(step).flat_map(|id| &run.event(id).changed) {
                let field = field_of(&change.path);
                last_changes.insert((run.event(step).place, field), step);
            }
        }
        // Fields that still change while the cluster is stuck appear in the summary of what repeats.
        let end = run.violation.map_or(run.outcome.ended, |id| run.event(id).time);
        let stuck_since = settled_at(run, end);
        let is_candidate = |step: &EventId| {
            let event = run.event(*step);
            event.time < stuck_since
                && matches!(event.what, EventKind::Received(id) if run.message(id).request.is_none())
        };
        let steps: BTreeSet<EventId> = last_changes.into_values().filter(is_candidate).collect();
        inputs().rev().filter(|row| steps.contains(&row.event)).take(MAX_STEPS).cloned().collect()
    }
}
