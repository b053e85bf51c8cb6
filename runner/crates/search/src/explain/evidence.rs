//! Selects the evidence for a violation, meaning the few steps of a run that are most likely to contain or explain the
//! bug.
//!
//! The selection needs no knowledge of the protocol. Each step is [scored](signals) based on what it does and on the
//! [terms] that it shares with the violation message, such as requests, values and versions. The highest-scoring steps
//! are then [ranked](ranking). The report shows the [details] of each.
//!
//! Data loss and stalls are not visible in any single message. To explain them, separate searches look for [restarts],
//! stopped [timers], the [final changes](final_changes) to the state and the last [exchange] of messages with a
//! lagging node.

#![expect(
    clippy::float_arithmetic,
    reason = "the weights order the lines of a report, and decide nothing else"
)]

mod describer;
mod details;
mod exchange;
mod final_changes;
mod focus;
mod ranking;
mod restarts;
mod shapes;
mod signals;
mod terms;
mod timers;

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use self::describer::RowDescription;
pub(super) use self::describer::StepDescriber;
pub use self::details::{RankedText, StepDetails};
pub use self::exchange::PeerRelatedState;
pub(super) use self::focus::step_start;
use self::focus::{ViolationContext, triggering_line};
pub(super) use self::shapes::{kind_of_input, shapes};
use self::terms::{TermId, TermIndex};
use super::handlers::{HandlerPositions, SourcePosition};
use super::passing::PassingRunCoverage;
use super::recorded::RecordedRun;
use crate::explain::StepText;
use sim_record::trace::run_trace::source_locations::{self, SourceLocation};
use sim_record::trace::run_trace::{Effect, EffectSourceLocations, EventId, EventKind, RunTrace};

/// An input or effect in the failing run that was selected as evidence.
#[derive(Clone, Debug, Serialize)]
pub struct EvidenceStep {
    /// The index of the event in the recorded run.
    pub(crate) event: usize,
    pub(crate) time_ns: u64,
    /// The node or client that took the step.
    pub who: String,
    /// The step's rank by relevance, where 0 is the most relevant.
    pub rank: usize,
    /// A description of the step's input, or of one of its effects.
    pub what: String,
    /// If `what` is an input, the state changes that it caused, most relevant first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
    /// The source line that caused this input or effect, such as `protocols/crates/raft/src/election.rs:211`.
    pub(crate) line: Option<String>,
    /// Whether this step's source line is never executed in the most similar passing run.
    pub is_only_here: bool,
    /// The index of the event in which the step began. A step that waits for the disk spans several events.
    pub(crate) step: usize,
    /// The parts of the sender's state that refer to the receiver. Only set for the last messages exchanged with a
    /// lagging node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<PeerRelatedState>,
    /// Whether this is the first step that behaves differently with the bug switched off.
    pub is_first_difference: bool,
}

/// The number of top-scoring inputs and effects that serve as starting points when searching for related version
/// numbers and node restarts.
const TOP_ROWS: usize = 8;
/// The maximum number of data values to take from a liveness violation message and trace through the run.
const MAX_VALUES: usize = 2;

/// A candidate line of the explanation, which describes either the input of a step or one of its effects.
#[derive(Clone)]
struct EvidenceRow {
    event: EventId,
    /// The index of the effect within its event, or `None` for the input.
    place: Option<usize>,
    what: StepText,
    /// The description without node names, so that the same effect compares equal across nodes.
    anonymous_text: String,
    terms: Vec<TermId>,
    /// If this row describes an input, the search terms that appear in the resulting state changes.
    changed: Vec<TermId>,
    line: Option<SourceLocation>,
    /// A weight that reflects how informative this kind of input or effect usually is.
    importance: f64,
    view: Option<PeerRelatedState>,
}

impl EvidenceRow {
    /// Creates a row with no search terms. The caller adds them afterwards.
    fn new(
        event: EventId,
        place: Option<usize>,
        description: RowDescription,
        line: Option<SourceLocation>,
    ) -> Self {
        let RowDescription { what, anonymous_text, importance } = description;
        let (terms, changed) = (Vec::new(), Vec::new());
        Self { event, place, what, anonymous_text, terms, changed, line, importance, view: None }
    }

    fn effect<'a>(&self, run: &'a RunTrace) -> Option<&'a Effect> {
        run.event(self.event).effects.get(self.place?)
    }

    fn is_restart(&self, run: &RunTrace) -> bool {
        self.place.is_none()
            && matches!(run.event(self.event).what, EventKind::Start { found: Some(_) })
    }

    fn is_same(&self, other: &Self) -> bool {
        (self.event, self.place) == (other.event, other.place)
    }
}

/// Scores the steps of a failing run, and selects those that best explain its violation.
pub(super) struct EvidenceSelector<'a> {
    run: &'a RunTrace,
    recorded: &'a RecordedRun,
    handlers: HandlerPositions<'a>,
    describer: StepDescriber<'a>,
    focus: ViolationContext,
    terms: TermIndex,
    /// A row for the input and for each effect of every step, in chronological order.
    rows: Vec<EvidenceRow>,
    /// Rows that show why progress stopped: timers that were never set again, the last messages exchanged or lost, and
    /// the last changes to the state.
    stuck: Vec<EvidenceRow>,
}

impl<'a> EvidenceSelector<'a> {
    /// Collects the candidate steps of a run. Returns `None` if the run has no violation.
    pub(super) fn of(recorded: &'a RecordedRun, past: &BTreeSet<EventId>) -> Option<Self> {
        let RecordedRun { run, lines, .. } = recorded;
        let violation = run.violation?;
        let EventKind::Violation { message, .. } = &run.event(violation).what else { return None };
        let mut evidence = Self::indexed(recorded, violation, message, past);
        evidence.focus_on_values();
        evidence.follow_versions();
        evidence.stuck = evidence.stopped_timers(lines);
        evidence.stuck.extend(evidence.last_exchange(message));
        evidence.stuck.extend(evidence.unrepeated_messages());
        evidence.stuck.extend(evidence.final_changes());
        Some(evidence)
    }

    /// Describes one step of any run. Its changes are ranked by how well they match `message`.
    pub(super) fn describe(recorded: &'a RecordedRun, step: EventId, message: &str) -> StepDetails {
        let evidence = Self::indexed(recorded, step, message, &BTreeSet::new());
        StepDetails { rank: 0, ..evidence.details(step, &PassingRunCoverage::default(), false) }
    }

    /// Reads the events before `end`, and weighs their terms by the violation's `message`.
    fn indexed(
        recorded: &'a RecordedRun,
        end: EventId,
        message: &str,
        past: &BTreeSet<EventId>,
    ) -> Self {
        let RecordedRun { run, lines, .. } = recorded;
        let (describer, focus) = (StepDescriber::of(run), ViolationContext::of(run, end, past));
        let (terms, rows, stuck) = (TermIndex::default(), Vec::new(), Vec::new());
        let handlers = HandlerPositions::of(recorded);
        let mut evidence = Self { run, recorded, handlers, describer, focus, terms, rows, stuck };
        (0..end.0).for_each(|event| evidence.read(EventId(event), lines));
        evidence.terms.weigh_violation(run, message);
        evidence
    }

    /// Adds one row for an event's input and one for each of its effects, and counts the search terms in these rows.
    fn read(&mut self, event: EventId, lines: &EffectSourceLocations) {
        let input = self.describer.input(event).map(|description| (None, description));
        let effects =
            self.describer.effects(event).map(|(place, description)| (Some(place), description));
        let mut mentioned = BTreeSet::new();
        for (place, description) in input.into_iter().chain(effects) {
            let terms = self.terms.read(&description.anonymous_text);
            mentioned.extend(&terms);
            let (line, changed) = match place {
                Some(place) => (lines.of(event, place), Vec::new()),
                None => {
                    let changes: Vec<String> = self.describer.touched_fields(event).collect();
                    (triggering_line(self.run, lines, event), self.terms.read(&changes.join(" ")))
                }
            };
            self.rows.push(EvidenceRow {
                terms,
                changed,
                ..EvidenceRow::new(event, place, description, line)
            });
        }
        self.terms.count(mentioned);
    }

    /// Scores how closely these search terms match the violation message.
    fn relevance(&self, terms: &[TermId]) -> f64 {
        terms.iter().map(|term| self.terms.weight(*term)).sum()
    }

    /// Adds the version numbers found in the most relevant rows to the search terms, so that other steps that handle
    /// the same versions score higher.
    fn follow_versions(&mut self) {
        let causes = self.rows.iter().filter(|row| self.focus.is_cause(row.event));
        let weight =
            |row: &EvidenceRow| self.relevance(&row.terms) * self.focus.closeness(row.event);
        let mut best: Vec<(f64, &EvidenceRow)> = causes.map(|row| (weight(row), row)).collect();
        best.sort_by(|one, other| other.0.total_cmp(&one.0));
        for (_, row) in best.into_iter().take(TOP_ROWS) {
            self.terms.follow_versions(&row.terms);
        }
    }

    /// For a liveness violation, gives more weight to the steps where each value in the violation message appears for
    /// the first and last time. The final steps of the run are rarely useful, because the cluster got stuck long before
    /// the deadline.
    fn focus_on_values(&mut self) {
        if !self.focus.is_liveness {
            return;
        }
        let ends = |value: TermId| {
            let mentions =
                |row: &&EvidenceRow| row.terms.contains(&value) || row.changed.contains(&value);
            [self.rows.iter().find(mentions), self.rows.iter().rfind(mentions)]
        };
        let values = self.terms.rarest_values(MAX_VALUES);
        let events: Vec<EventId> =
            values.into_iter().flat_map(ends).flatten().map(|row| row.event).collect();
        self.focus.move_to(&events);
    }

    /// Returns the evidence and the steps that it belongs to, both in chronological order. `first_difference` is the
    /// first step that behaves differently with the bug switched off.
    pub(super) fn steps(
        &self,
        passing: &PassingRunCoverage,
        first_difference: Option<EventId>,
    ) -> (Vec<EvidenceStep>, Vec<StepDetails>) {
        let mut chosen: Vec<(usize, &EvidenceRow)> =
            self.ranked(passing, first_difference).into_iter().enumerate().collect();
        chosen.sort_by_key(|(_, row)| (row.event, row.place));
        let mut steps = BTreeMap::new();
        let evidence = |(rank, row): (usize, &EvidenceRow)| {
            let step = step_start(self.run, row.event);
            let is_first_difference = Some(step) == first_difference;
            let details = steps
                .entry(step)
                .or_insert_with(|| self.details(step, passing, is_first_difference));
            details.include(rank, row);
            let mut changes: Vec<&RankedText> =
                details.changes.iter().flatten().filter(|_| row.place.is_none()).collect();
            changes.sort_by_key(|change| change.rank);
            let own = row.line.filter(|line| source_locations::is_under_test(line));
            EvidenceStep {
                event: row.event.0,
                time_ns: self.run.event(row.event).time.as_nanos(),
                who: self.run.whose(row.event),
                rank,
                what: row.what.notation.clone(),
                changes: changes.into_iter().map(|change| change.text.notation.clone()).collect(),
                line: own.map(|line| SourcePosition::of(line).line),
                is_only_here: own.is_some_and(|line| passing.lacks_line(line)),
                step: step.0,
                view: row.view.clone(),
                is_first_difference,
            }
        };
        let evidence = chosen.into_iter().map(evidence).collect();
        (evidence, steps.into_values().collect())
    }
}
