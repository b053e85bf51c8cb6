//! Scores each step of a run by how likely it is to contain the bug.
//!
//! The score is a weighted sum of the signals below. The weights were fitted to half of the known bugs in the built-in
//! protocols, and then rounded. `.ci/run nightly diagnosis` evaluates them on the other half.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::world::Endpoint;

use super::{EvidenceRow, EvidenceSelector, PassingRunCoverage, shapes, step_start};
use sim_record::trace::run_trace::{Effect, EventId, EventKind};

/// The weight for a step whose [shape](super::shapes) has not occurred earlier in the run. A step's shape consists of
/// the kind of its input and the kinds of its effects. A step that triggers a bug tends to do something new, unlike
/// routine steps such as heartbeats.
const FIRST_OF_ITS_SHAPE: f64 = 2.5;
/// The weight for a step that is similar to exactly one earlier step. Many bugs only appear when something happens for
/// the second time, such as a retry or a second vote.
const SECOND_OF_ITS_SHAPE: f64 = 1.5;
/// The weight for a step that is unlike any step in the runs that passed with other seeds.
const SHAPE_NEVER_PASSES: f64 = 2.0;
/// The weight for a step that changes the state of its node.
const CHANGES_STATE: f64 = 2.0;
/// The weight for a step in which the node ignores its input.
const IGNORES_INPUT: f64 = 1.0;
/// The weight for a step that changes the node's state but has no other effect. It only applies if the run failed to
/// make progress, where such a step often means that the node is waiting for more replies than it should.
const KEEPS_WAITING: f64 = 2.0;
/// The weight for a step that reaches a coverage point. Coverage points mark the branches that the protocol's author
/// considers interesting.
const REACHES_POINT: f64 = 1.5;
/// The weight for a step that executes a source line that the most similar passing run never executes.
const EXECUTES_SUSPECT_LINE: f64 = 1.5;
/// The weight for a step whose description shares uncommon words with the violation message. Only the step that matches
/// best gets the full weight.
const MENTIONS_VIOLATION: f64 = 1.5;
/// The weight for a step that writes a disk record that conflicts with another record. Both records must refer to a
/// version or request that is mentioned in the violation message.
const WRITES_CONFLICT: f64 = 1.0;
/// The weight for a step that happens shortly before the violation, or while a request involved in the violation is in
/// progress.
const IS_CLOSE: f64 = 1.5;
/// The weight for a step in the causal history of the violation.
const IS_CAUSE: f64 = 1.0;
/// The weight for a step in the chain of messages that leads directly to the violation. The weight decreases with the
/// step's distance from the violation.
const IS_DIRECT_CAUSE: f64 = 1.0;
/// The weight for a step that sends a reply to a client.
const REPLIES: f64 = 0.5;
/// The penalty for a node's initial start, which happens in every run.
const IS_FIRST_START: f64 = -1.0;
/// The penalty for a step that runs on a client. Such a step adds little information, because the violation message
/// already lists what clients sent and received.
const IS_AT_CLIENT: f64 = -1.5;

/// A step of the run, with its score.
pub(super) struct ScoredStep<'a> {
    pub(super) score: f64,
    pub(super) shape: String,
    /// The descriptions of the step's input and effects, most informative first.
    pub(super) rows: Vec<&'a EvidenceRow>,
}

impl EvidenceSelector<'_> {
    /// Scores every step. The result is keyed by the event in which the step began.
    pub(super) fn scored<'e>(
        &'e self,
        passing: &PassingRunCoverage,
    ) -> BTreeMap<EventId, ScoredStep<'e>> {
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
            let changes_state = self.describer.touched_fields(step).next().is_some();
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
                (REACHES_POINT, effects().any(|effect| matches!(effect, Effect::Reached(_)))),
                (EXECUTES_SUSPECT_LINE, own_lines.any(|line| passing.lacks_line(line))),
                (
                    WRITES_CONFLICT,
                    rows.iter().any(|row| conflicts.contains(&(row.event, row.place))),
                ),
                (IS_CAUSE, self.focus.is_cause(step)),
                (REPLIES, effects().any(is_reply)),
                (IS_FIRST_START, is_first_start),
                (IS_AT_CLIENT, matches!(event.place, Some(Endpoint::Client(_)))),
            ];
            let mentions = rows.iter().copied().map(relevance).fold(0.0, f64::max) / most_relevant;
            let score =
                facts.iter().filter(|(_, holds)| *holds).map(|(weight, _)| weight).sum::<f64>()
                    + MENTIONS_VIOLATION * mentions.sqrt()
                    + IS_CLOSE * self.focus.closeness(step)
                    + IS_DIRECT_CAUSE * self.focus.directness(step);
            let says = |row: &EvidenceRow| row.importance * (1.0 + relevance(row));
            rows.sort_by(|one, other| says(other).total_cmp(&says(one)));
            (step, ScoredStep { score, shape, rows })
        };
        steps.into_iter().map(score).collect()
    }

    /// Finds conflicting disk writes. Two writes conflict if the same node stored different records for an identifier
    /// that appears in the violation message. Examples are two values for the same version, or two outcomes for the
    /// same request.
    fn conflicts(&self) -> BTreeSet<(EventId, Option<usize>)> {
        let mut written: BTreeMap<_, BTreeMap<&str, &EvidenceRow>> = BTreeMap::new();
        let is_write =
            |row: &&EvidenceRow| matches!(row.effect(self.run), Some(Effect::Write { .. }));
        for row in self.rows.iter().filter(is_write) {
            let terms = row.terms.iter().filter(|term| self.terms.weight(**term) > 0.0);
            for name in terms.filter(|term| self.terms.is_identifier(**term)) {
                let key = (self.run.event(row.event).place, row.line, *name);
                written.entry(key).or_default().insert(&row.anonymous_text, row);
            }
        }
        let twice = written.into_values().filter(|records| records.len() == 2);
        twice.flat_map(BTreeMap::into_values).map(|row| (row.event, row.place)).collect()
    }
}
