//! Chooses the rows of the evidence, the best first.

use std::collections::BTreeMap;

use super::{BEST, Evidence, Passing, Row, handled};
use sim_record::chronicle::{Effect, EventId};

/// The most rows.
const MOST_ROWS: usize = 24;
/// Only this many of the best steps are considered.
const MOST_STEPS: usize = 200;
/// A step loses this much of its score for each row of it that is shown, so that more steps get a row.
const PER_ROW_SHOWN: f64 = 3.0;
/// A step loses this much of its score for each other step of the same shape that is shown.
const PER_SIMILAR_STEP: f64 = 0.5;

impl Evidence<'_> {
    /// The rows to show, the most important first: those that an explanation needs in any case, and then those of the
    /// steps with the highest [scores](super::signals).
    pub(super) fn ranked(&self, passing: &Passing, first_difference: Option<EventId>) -> Vec<&Row> {
        let scored = self.scored(passing);
        let mut steps: Vec<_> =
            scored.iter().filter(|(id, _)| !self.focus.is_too_late(**id)).collect();
        steps.sort_by(|(_, one), (_, other)| other.score.total_cmp(&one.score));
        steps.truncate(MOST_STEPS);

        let mut required: Vec<&Row> = self.rows.iter().filter(|row| self.is_an_end(row)).collect();
        required.extend(first_difference.and_then(|step| scored.get(&step)).map(|it| it.rows[0]));
        required.extend(&self.stuck);
        let best = steps.iter().take(BEST).map(|(_, step)| step.rows[0]);
        required.extend(self.restarts(&required.iter().copied().chain(best).collect::<Vec<_>>()));
        let mut chosen: Vec<&Row> = Vec::new();
        for row in required {
            match chosen.iter_mut().find(|other| other.is_same(row)) {
                // The later one may have a remark that the plain row lacks.
                Some(other) => *other = row,
                None => chosen.push(row),
            }
        }

        while chosen.len() < MOST_ROWS {
            let mut shown: BTreeMap<EventId, u32> = BTreeMap::new();
            chosen
                .iter()
                .for_each(|it| *shown.entry(handled(self.run, it.event)).or_default() += 1);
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

    /// Whether a row is the input of the step that violated the property, or the reply to a request that the violation
    /// names. If that request got no reply, it is the request itself.
    fn is_an_end(&self, row: &Row) -> bool {
        let run = self.run;
        match row.effect(run) {
            None => self.focus.violating_step(run) == Some(row.event),
            Some(Effect::Sent(id)) if self.focus.ends.contains(&row.event) => {
                let request = run.message(*id).request;
                run.operations.iter().any(|it| it.is_blamed && Some(it.id) == request)
            }
            Some(_) => false,
        }
    }
}
