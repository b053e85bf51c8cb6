//! The evidence of a violation: the few steps of a run that most likely contain the bug or explain it.
//!
//! The selection needs no knowledge of the protocol. Each step is [scored](signals) by what it does, and by the [terms]
//! that it shares with the violation message, such as requests, values and versions. The best steps are then
//! [ranked](ranking), and each is shown by its most informative input or effect.
//!
//! A node that loses data or stops working sends no message about it. We therefore look separately for [restarts],
//! stopped [timers] and the last [exchange] with a lagging node.

#![expect(
    clippy::float_arithmetic,
    reason = "the weights order the lines of a report, and decide nothing else"
)]

mod describer;
mod exchange;
mod focus;
mod ranking;
mod restarts;
mod shapes;
mod signals;
mod terms;
mod timers;

use std::collections::BTreeSet;

use serde::Serialize;
use sim_core::Time;

use self::describer::{Description, StepDescriber};
pub use self::exchange::PeerView;
pub(super) use self::focus::step_start;
use self::focus::{Focus, triggering_line};
pub(super) use self::shapes::shapes;
use self::terms::{Term, TermIndex};
use super::passing::PassingRuns;
use sim_record::chronicle::lines::{self, Line};
use sim_record::chronicle::{Effect, EventId, EventKind, Lines, RunTrace};

/// A step of the failing run that was selected as evidence.
#[derive(Clone, Debug, Serialize)]
pub struct Step {
    /// The index of the event in the recorded run.
    pub(crate) event: usize,
    pub(crate) time_ns: u64,
    /// The node or client that took the step.
    pub who: String,
    /// The step's rank by relevance, where 0 is the most relevant.
    pub rank: usize,
    /// A description of the step's input, or of one of its effects.
    pub what: String,
    /// The relevance to the violation of each space-separated word in `what`.
    #[serde(skip)]
    pub weights: Vec<f64>,
    /// The state changes that the input caused, most relevant first. Empty unless they add information.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
    /// The relevance to the violation of each word in the first change.
    #[serde(skip)]
    pub weights_of_change: Vec<f64>,
    /// The source line that caused this input or effect, such as `protocols/crates/raft/src/election.rs:211`.
    pub(crate) line: Option<String>,
    /// The source line in short form, such as `election.rs:211`.
    #[serde(skip)]
    pub short: Option<String>,
    /// Whether the most similar passing run never executes that source line.
    pub is_only_here: bool,
    /// The index of the event in which the step began. A step that waits for the disk spans several events.
    pub(crate) step: usize,
    /// For the last messages exchanged with a lagging node: what the sender knows about the receiver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<PeerView>,
    /// Whether this is the first step that behaves differently with the bug switched off.
    pub is_first_difference: bool,
}

impl Step {
    /// The simulated time of the step.
    pub const fn time(&self) -> Time {
        Time::from_nanos(self.time_ns)
    }
}

/// The number of top-scoring rows that are used to find related version numbers and restarts.
const TOP_ROWS: usize = 8;
/// The maximum number of values from a liveness violation's message to focus on.
const MAX_VALUES: usize = 2;

/// The input of a step or one of its effects, as a line of the evidence.
#[derive(Clone)]
struct EvidenceRow {
    event: EventId,
    /// The index of the effect within its event, or `None` for the input.
    place: Option<usize>,
    what: String,
    /// The description without node names, so that the same effect compares equal across nodes.
    gist: String,
    terms: Vec<Term>,
    /// For an input, the terms in the state changes that it caused.
    changed: Vec<Term>,
    line: Option<Line>,
    /// How informative this kind of row is.
    importance: f64,
    view: Option<PeerView>,
}

impl EvidenceRow {
    /// Creates a row whose terms have not been extracted yet.
    fn new(
        event: EventId,
        place: Option<usize>,
        description: Description,
        line: Option<Line>,
    ) -> Self {
        let Description { what, gist, importance } = description;
        let (terms, changed) = (Vec::new(), Vec::new());
        Self { event, place, what, gist, terms, changed, line, importance, view: None }
    }

    fn effect<'a>(&self, run: &'a RunTrace) -> Option<&'a Effect> {
        run.event(self.event).effects.get(self.place?)
    }

    fn is_same(&self, other: &Self) -> bool {
        (self.event, self.place) == (other.event, other.place)
    }
}

/// The steps of a failing run that may be evidence.
pub(super) struct Evidence<'a> {
    run: &'a RunTrace,
    describer: StepDescriber<'a>,
    focus: Focus,
    terms: TermIndex,
    /// The rows of all steps, in chronological order.
    rows: Vec<EvidenceRow>,
    /// For a liveness violation or a missing reply: the timers that stopped, and the last messages exchanged.
    stuck: Vec<EvidenceRow>,
}

impl<'a> Evidence<'a> {
    /// Collects the candidate steps of a run. Returns `None` if the run has no violation.
    pub(super) fn of(run: &'a RunTrace, lines: &Lines, past: &BTreeSet<EventId>) -> Option<Self> {
        let violation = run.violation?;
        let EventKind::Violation { message, .. } = &run.event(violation).what else { return None };
        let (describer, focus) = (StepDescriber::of(run), Focus::of(run, violation, past));
        let (terms, rows, stuck) = (TermIndex::default(), Vec::new(), Vec::new());
        let mut evidence = Self { run, describer, focus, terms, rows, stuck };
        (0..violation.0).for_each(|event| evidence.read(EventId(event), lines));
        evidence.terms.weigh_violation(run, message);
        evidence.focus_on_values();
        evidence.follow_versions();
        evidence.stuck = evidence.stopped_timers(lines);
        evidence.stuck.extend(evidence.last_exchange(message));
        Some(evidence)
    }

    /// Adds a row for the input and for each effect of an event, and counts the terms in them.
    fn read(&mut self, event: EventId, lines: &Lines) {
        let input = self.describer.input(event).map(|description| (None, description));
        let effects =
            self.describer.effects(event).map(|(place, description)| (Some(place), description));
        let mut mentioned = BTreeSet::new();
        for (place, description) in input.into_iter().chain(effects) {
            let terms = self.terms.read(&description.gist);
            mentioned.extend(&terms);
            let (line, changed) = match place {
                Some(place) => (lines.of(event, place), Vec::new()),
                None => {
                    let changes: Vec<String> = self.describer.changes(event).collect();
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

    /// How much these terms have in common with the violation.
    fn relevance(&self, terms: &[Term]) -> f64 {
        terms.iter().map(|term| self.terms.weight(*term)).sum()
    }

    /// Makes the version numbers in the most relevant rows count as relevant terms too.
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

    /// A cluster that violates a liveness property got stuck long before its deadline. If the violation message names
    /// values, this moves the focus to the steps in which they first and last appear.
    fn focus_on_values(&mut self) {
        if !self.focus.is_liveness {
            return;
        }
        let ends = |value: Term| {
            let mentions =
                |it: &&EvidenceRow| it.terms.contains(&value) || it.changed.contains(&value);
            [self.rows.iter().find(mentions), self.rows.iter().rfind(mentions)]
        };
        let values = self.terms.rarest_values(MAX_VALUES);
        let events: Vec<EventId> =
            values.into_iter().flat_map(ends).flatten().map(|it| it.event).collect();
        self.focus.move_to(&events);
    }

    /// Returns the evidence in chronological order. `first_difference` is the first step that behaves differently with
    /// the bug switched off.
    pub(super) fn steps(
        &self,
        passing: &PassingRuns,
        first_difference: Option<EventId>,
    ) -> Vec<Step> {
        let mut chosen: Vec<(usize, &EvidenceRow)> =
            self.ranked(passing, first_difference).into_iter().enumerate().collect();
        chosen.sort_by_key(|(_, row)| (row.event, row.place));
        let step = |(rank, row): (usize, &EvidenceRow)| {
            let is_first_difference = Some(step_start(self.run, row.event)) == first_difference;
            let changes = self.relevant_changes(row, is_first_difference);
            let EvidenceRow { event, what, line, view, .. } = row.clone();
            let own = line.filter(|line| lines::is_own(line));
            Step {
                event: event.0,
                time_ns: self.run.event(event).time.as_nanos(),
                who: self.run.whose(event),
                rank,
                weights: self.terms.of_parts(&what),
                what,
                weights_of_change: self.terms.of_parts(changes.first().map_or("", String::as_str)),
                changes,
                line: own.map(|line| format!("{}:{}", line.file(), line.line())),
                short: own.map(lines::short),
                is_only_here: line.is_some_and(|line| passing.lacks_line(line)),
                step: step_start(self.run, event).0,
                view,
                is_first_difference,
            }
        };
        chosen.into_iter().map(step).collect()
    }

    /// Returns the state changes to show for an input, most relevant first. They are shown only for the violating step,
    /// for the first step that differs from the control, and for a step that stores a value from the violation message
    /// without showing it in any effect.
    fn relevant_changes(&self, input: &EvidenceRow, is_first_difference: bool) -> Vec<String> {
        let is_of_the_step = |it: &&EvidenceRow| {
            it.event >= input.event && step_start(self.run, it.event) == input.event
        };
        let shown: BTreeSet<&Term> =
            self.rows.iter().filter(is_of_the_step).flat_map(|it| &it.terms).collect();
        let is_hidden = |it: &Term| {
            self.terms.weight(*it) > 0.0 && self.terms.is_value(*it) && !shown.contains(it)
        };
        let is_violating = self.focus.violating_step(self.run) == Some(input.event);
        let is_decisive = is_violating || is_first_difference;
        if input.place.is_some() || !(is_decisive || input.changed.iter().any(is_hidden)) {
            return Vec::new();
        }
        let mut changes: Vec<String> = self.describer.changes(input.event).collect();
        let weight = |text: &str| self.terms.of_parts(text).into_iter().sum::<f64>();
        changes.sort_by(|one, other| weight(other).total_cmp(&weight(one)));
        changes
    }
}
