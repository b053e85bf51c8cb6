//! Selects the rows of the evidence and orders them by relevance.

use std::collections::BTreeMap;

use super::{Evidence, EvidenceRow, PassingRuns, TOP_ROWS, step_start};
use sim_record::chronicle::{Effect, EventId};

/// The maximum number of rows in the evidence.
const MAX_ROWS: usize = 24;
/// Only this many of the best steps are considered.
const MAX_STEPS: usize = 200;
/// The score penalty for each row of a step that is already shown, which spreads the rows over more steps.
const PER_ROW_SHOWN: f64 = 3.0;
/// The score penalty for each other step of the same shape that is already shown.
const PER_SIMILAR_STEP: f64 = 0.5;

impl Evidence<'_> {
    /// Returns the rows to show, most important first: the rows that every explanation needs, then rows of the steps
    /// with the highest [scores](super::signals).
    pub(super) fn ranked(
        &self,
        passing: &PassingRuns,
        first_difference: Option<EventId>,
    ) -> Vec<&EvidenceRow> {
        let scored = self.scored(passing);
        let mut steps: Vec<_> =
            scored.iter().filter(|(id, _)| !self.focus.is_too_late(**id)).collect();
        steps.sort_by(|(_, one), (_, other)| other.score.total_cmp(&one.score));
        steps.truncate(MAX_STEPS);

        let mut required: Vec<&EvidenceRow> =
            self.rows.iter().filter(|row| self.shows_violation(row)).collect();
        required.extend(first_difference.and_then(|step| scored.get(&step)).map(|it| it.rows[0]));
        required.extend(&self.stuck);
        let best = steps.iter().take(TOP_ROWS).map(|(_, step)| step.rows[0]);
        required.extend(self.restarts(&required.iter().copied().chain(best).collect::<Vec<_>>()));
        let mut chosen: Vec<&EvidenceRow> = Vec::new();
        for row in required {
            match chosen.iter_mut().find(|other| other.is_same(row)) {
                // Keep the later duplicate, which may carry an annotation that the plain row lacks.
                Some(other) => *other = row,
                None => chosen.push(row),
            }
        }

        while chosen.len() < MAX_ROWS {
            let mut shown: BTreeMap<EventId, u32> = BTreeMap::new();
            chosen
                .iter()
                .for_each(|it| *shown.entry(step_start(self.run, it.event)).or_default() += 1);
            let next = steps.iter().rev().filter_map(|&(id, step)| {
                let row = step.rows.iter().find(|row| chosen.iter().all(|it| !it.is_same(row)))?;
                let is_similar = |other: &&EventId| {
                    *other != id && scored.get(other).is_some_and(|it| it.shape == step.shape)
                };
                let similar = shown.keys().filter(is_similar).map(|_| PER_SIMILAR_STEP);
                let rows = f64::from(shown.get(id).copied().unwrap_or(0));
                Some((step.score - similar.sum::<f64>() - PER_ROW_SHOWN * rows, *row))
            });
            let Some((_, row)) = next.max_by(|one, other| one.0.total_cmp(&other.0)) else { break };
            chosen.push(row);
        }
        chosen
    }

    /// Whether a row shows the violation itself: the input of the violating step, its change to a role that the violation
    /// names, or the reply to a request that the violation names. If that request got no reply, it is the request itself.
    fn shows_violation(&self, row: &EvidenceRow) -> bool {
        let run = self.run;
        match row.effect(run) {
            None => self.focus.violating_step(run) == Some(row.event),
            Some(Effect::Sent(id)) if self.focus.ends.contains(&row.event) => {
                let request = run.message(*id).request;
                run.operations.iter().any(|it| it.is_blamed && Some(it.id) == request)
            }
            Some(Effect::Becomes(_)) => {
                self.focus.violating_step(run) == Some(step_start(run, row.event))
                    && self.relevance(&row.terms) > 0.0
            }
            Some(_) => false,
        }
    }
}
