//! Scores each step of a run by how likely it is to contain the bug.
//!
//! The score is a weighted sum. The weights were fitted to one half of the catalogue's flaws and then rounded;
//! `.ci/run nightly diagnosis` measures them on the other half.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::world::Endpoint;

use super::{Evidence, EvidenceRow, PassingRuns, shapes, step_start};
use sim_record::chronicle::{Effect, EventId, EventKind};

/// No earlier step has the same [shape](super::shapes). A faulty branch behaves in a way that the run has not shown
/// before, whereas the tenth heartbeat is like the first.
const FIRST_OF_ITS_SHAPE: f64 = 2.5;
/// Exactly one earlier step has the same shape. Many bugs need a repetition, such as a retry or a second vote.
const SECOND_OF_ITS_SHAPE: f64 = 1.5;
/// No step has the same shape in the runs of other seeds that pass.
const SHAPE_NEVER_PASSES: f64 = 2.0;
/// The step changes the state of its node.
const CHANGES_STATE: f64 = 2.0;
/// The step has no effect at all: the node ignores its input.
const IGNORES_INPUT: f64 = 1.0;
/// The run fails to make progress, and the step records its input without acting on it, as a node does when it waits
/// for too many replies.
const KEEPS_WAITING: f64 = 2.0;
/// The step reaches a coverage point, which marks a branch that its author considered special.
const REACHES_POINT: f64 = 1.5;
/// The step executes a line of code that the most similar passing run never does.
const EXECUTES_SUSPECT_LINE: f64 = 1.5;
/// The step mentions rare terms from the violation message. The weight is scaled relative to the best-matching step.
const MENTIONS_VIOLATION: f64 = 1.5;
/// The step writes one of two different records under a name that the violation mentions.
const WRITES_CONFLICT: f64 = 1.0;
/// The step happens shortly before the violation, or during a request that the violation names.
const IS_CLOSE: f64 = 1.5;
/// The step is in the causal history of the violation.
const IS_CAUSE: f64 = 1.0;
/// The step is on the chain of messages that leads directly to the violation. The weight decays with each link.
const IS_DIRECT_CAUSE: f64 = 1.0;
/// The step sends a reply to a client.
const REPLIES: f64 = 0.5;
/// The step is the first start of a node, which every run has.
const IS_FIRST_START: f64 = -1.0;
/// The step runs on a client. The violation message already lists what clients sent and received.
const IS_AT_CLIENT: f64 = -1.5;

/// A step of the run, with its score.
pub(super) struct ScoredStep<'a> {
    pub(super) score: f64,
    pub(super) shape: String,
    /// The step's rows, most informative first.
    pub(super) rows: Vec<&'a EvidenceRow>,
}

impl Evidence<'_> {
    /// Scores every step. The result is keyed by the event in which the step began.
    pub(super) fn scored<'e>(&'e self, passing: &PassingRuns) -> BTreeMap<EventId, ScoredStep<'e>> {
        let run = self.run;
        let mut steps: BTreeMap<EventId, Vec<&EvidenceRow>> = BTreeMap::new();
        for row in &self.rows {
            steps.entry(step_start(run, row.event)).or_default().push(row);
        }
        let relevance = |row: &EvidenceRow| self.relevance(&row.terms);
        let most_relevant = self.rows.iter().map(relevance).fold(f64::MIN_POSITIVE, f64::max);
        let conflicts = self.conflicts();
        let (mut shapes, mut occurrences) = (shapes(run), BTreeMap::<String, usize>::new());
        let score = |(step, mut rows): (EventId, Vec<&'e EvidenceRow>)| {
            let (event, shape) = (run.event(step), shapes.remove(&step).unwrap_or_default());
            let effects = || rows.iter().filter_map(|row| row.effect(run));
            let is_reply = |effect: &Effect| matches!(effect, Effect::Sent(id) if matches!(run.message(*id).to, Endpoint::Client(_)));
            let changes_state = self.describer.changes(step).next().is_some();
            let mut own_lines =
                rows.iter().filter(|row| row.place.is_some()).filter_map(|row| row.line);
            let occurrence = occurrences.entry(shape.clone()).or_default();
            *occurrence += 1;
            let is_silent = event.effects.is_empty();
            let is_first_start = matches!(event.what, EventKind::Start { found: None });
            let facts = [
                (FIRST_OF_ITS_SHAPE, *occurrence == 1),
                (SECOND_OF_ITS_SHAPE, *occurrence == 2 && !is_first_start),
                (SHAPE_NEVER_PASSES, passing.lacks_shape(&shape)),
                (CHANGES_STATE, changes_state),
                (IGNORES_INPUT, !changes_state && is_silent),
                (KEEPS_WAITING, self.focus.lacks_progress && changes_state && is_silent),
                (REACHES_POINT, effects().any(|it| matches!(it, Effect::Reached(_)))),
                (EXECUTES_SUSPECT_LINE, own_lines.any(|line| passing.lacks_line(line))),
                (WRITES_CONFLICT, rows.iter().any(|it| conflicts.contains(&(it.event, it.place)))),
                (IS_CAUSE, self.focus.is_cause(step)),
                (REPLIES, effects().any(is_reply)),
                (IS_FIRST_START, is_first_start),
                (IS_AT_CLIENT, matches!(event.place, Some(Endpoint::Client(_)))),
            ];
            let mentions = rows.iter().copied().map(relevance).fold(0.0, f64::max) / most_relevant;
            let score = facts.iter().filter(|(_, holds)| *holds).map(|(it, _)| it).sum::<f64>()
                + MENTIONS_VIOLATION * mentions.sqrt()
                + IS_CLOSE * self.focus.closeness(step)
                + IS_DIRECT_CAUSE * self.focus.directness(step);
            let says = |row: &EvidenceRow| row.importance * (1.0 + relevance(row));
            rows.sort_by(|one, other| says(other).total_cmp(&says(one)));
            (step, ScoredStep { score, shape, rows })
        };
        steps.into_iter().map(score).collect()
    }

    /// The rows in which a node wrote two different records under a name that the violation mentions: two values of one
    /// version, or two outcomes of one request.
    fn conflicts(&self) -> BTreeSet<(EventId, Option<usize>)> {
        let mut written: BTreeMap<_, BTreeMap<&str, &EvidenceRow>> = BTreeMap::new();
        let is_write =
            |row: &&EvidenceRow| matches!(row.effect(self.run), Some(Effect::Write { .. }));
        for row in self.rows.iter().filter(is_write) {
            let terms = row.terms.iter().filter(|it| self.terms.weight(**it) > 0.0);
            for name in terms.filter(|it| self.terms.is_identifier(**it)) {
                let key = (self.run.event(row.event).place, row.line, *name);
                written.entry(key).or_default().insert(&row.gist, row);
            }
        }
        let twice = written.into_values().filter(|records| records.len() == 2);
        twice.flat_map(BTreeMap::into_values).map(|row| (row.event, row.place)).collect()
    }
}
