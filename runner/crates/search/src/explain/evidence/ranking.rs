//! Selects the inputs and effects that an explanation shows, and orders them by relevance.

use std::collections::BTreeMap;

use sim_core::world::Endpoint;

use super::{EvidenceRow, EvidenceSelector, PassingRunCoverage, TOP_ROWS, step_start};
use sim_record::trace::run_trace::{Effect, EventId, EventKind};

/// The maximum number of inputs and effects that an explanation shows.
const MAX_ROWS: usize = 24;
/// Only this many of the highest-scoring steps are considered for an explanation.
const MAX_STEPS: usize = 200;
/// If the cluster is stuck, at most this many similar steps are considered.
const MAX_REPETITIONS: usize = 2;
/// If a run has at most this many restarts, all of them are shown. Shrinking has kept them, so they probably matter.
const FEW_RESTARTS: usize = 3;
/// How much a step's score is reduced each time one of its rows is selected. This stops a single step from dominating
/// the explanation.
const PER_ROW_SHOWN: f64 = 5.0;
/// The same reduction for the step that violated the property, which is worth showing in more detail.
const PER_VIOLATING_ROW_SHOWN: f64 = 3.0;
/// How much a step's score is reduced for each similar step that is already selected. Steps are similar if they have
/// the same kinds of input and effects.
const PER_SIMILAR_STEP: f64 = 0.5;

impl EvidenceSelector<'_> {
    /// Returns the rows to show, most important first. Rows that are always included come first, followed by rows from
    /// the steps with the highest [scores](super::signals).
    pub(super) fn ranked(
        &self,
        passing: &PassingRunCoverage,
        first_difference: Option<EventId>,
    ) -> Vec<&EvidenceRow> {
        let scored = self.scored(passing);
        let mut steps: Vec<_> =
            scored.iter().filter(|(id, _)| !self.focus.is_too_late(**id)).collect();
        steps.sort_by(|(_, one), (_, other)| other.score.total_cmp(&one.score));
        steps.retain(|(id, _)| !self.is_routine(**id));
        if self.focus.lacks_progress {
            // A stuck cluster repeats the same few steps, which the explanation summarises separately.
            let mut counts = BTreeMap::<&str, usize>::new();
            steps.retain(|&(_, step)| {
                let count = counts.entry(&step.shape).or_default();
                *count += 1;
                *count <= MAX_REPETITIONS
            });
        }
        steps.truncate(MAX_STEPS);

        let mut required: Vec<&EvidenceRow> =
            self.rows.iter().filter(|row| self.shows_violation(row)).collect();
        required
            .extend(first_difference.and_then(|step| scored.get(&step)).map(|step| step.rows[0]));
        required.extend(&self.stuck);
        let best = steps.iter().take(TOP_ROWS).map(|(_, step)| step.rows[0]);
        required.extend(self.restarts(&required.iter().copied().chain(best).collect::<Vec<_>>()));
        if let Some(sender) = self.violating_message_sender()
            && required.iter().all(|row| step_start(self.run, row.event) != sender)
        {
            required.extend(scored.get(&sender).map(|step| step.rows[0]));
        }
        let restarts: Vec<&EvidenceRow> = self
            .rows
            .iter()
            .filter(|row| row.is_restart(self.run) && !self.focus.is_too_late(row.event))
            .collect();
        if restarts.len() <= FEW_RESTARTS {
            required.extend(restarts);
        }
        let mut chosen: Vec<&EvidenceRow> = Vec::new();
        for row in required {
            match chosen.iter_mut().find(|other| other.is_same(row)) {
                // If the row is already selected, replace it with this copy, which may have an extra annotation.
                Some(other) => *other = row,
                None => chosen.push(row),
            }
        }

        let violating = self.focus.violating_step(self.run);
        while chosen.len() < MAX_ROWS {
            let mut shown: BTreeMap<EventId, u32> = BTreeMap::new();
            chosen
                .iter()
                .for_each(|row| *shown.entry(step_start(self.run, row.event)).or_default() += 1);
            let next = steps.iter().rev().filter_map(|&(id, step)| {
                let row =
                    step.rows.iter().find(|row| chosen.iter().all(|other| !other.is_same(row)))?;
                let is_similar = |other: &&EventId| {
                    *other != id && scored.get(other).is_some_and(|other| other.shape == step.shape)
                };
                let similar = shown.keys().filter(is_similar).map(|_| PER_SIMILAR_STEP);
                let rows = f64::from(shown.get(id).copied().unwrap_or(0));
                let per_row =
                    if Some(*id) == violating { PER_VIOLATING_ROW_SHOWN } else { PER_ROW_SHOWN };
                Some((step.score - similar.sum::<f64>() - per_row * rows, *row))
            });
            let Some((_, row)) = next.max_by(|one, other| one.0.total_cmp(&other.0)) else { break };
            chosen.push(row);
        }
        chosen
    }

    /// Whether a step would tell the reader nothing: a first start without effects, or a step of a client that does not
    /// run the code under test. The steps of the nodes already show the requests and replies.
    fn is_routine(&self, step: EventId) -> bool {
        let event = self.run.event(step);
        match event.place {
            Some(Endpoint::Client(_)) => self.handlers.get(step).is_none(),
            _ => matches!(event.what, EventKind::Start { found: None }) && event.effects.is_empty(),
        }
    }

    /// If the violation happened while a node handled a message from another node, returns the step that sent the
    /// message. That step often changes no state, so its score alone would not get it selected.
    fn violating_message_sender(&self) -> Option<EventId> {
        let step = self.focus.violating_step(self.run)?;
        let EventKind::Received(id) = self.run.event(step).what else { return None };
        let message = self.run.message(id);
        message.request.is_none().then(|| step_start(self.run, message.sent))
    }

    /// Returns whether a row shows the violation itself. This is the case for:
    /// - the input of the violating step,
    /// - a role change in that step, if the violation message mentions the new role, or
    /// - the reply to an offending request, or the request itself if it got no reply.
    fn shows_violation(&self, row: &EvidenceRow) -> bool {
        let run = self.run;
        match row.effect(run) {
            None => self.focus.violating_step(run) == Some(row.event),
            Some(Effect::Sent(id)) if self.focus.ends.contains(&row.event) => {
                let request = run.message(*id).request;
                run.operations
                    .iter()
                    .any(|operation| operation.is_blamed && Some(operation.id) == request)
            }
            Some(Effect::Becomes(_)) => {
                self.focus.violating_step(run) == Some(step_start(run, row.event))
                    && self.relevance(&row.terms) > 0.0
            }
            Some(_) => false,
        }
    }
}
