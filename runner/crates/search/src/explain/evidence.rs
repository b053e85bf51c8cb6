//! The evidence of a violation: the few steps of a run that most likely contain the bug or explain it.
//!
//! This needs no knowledge of the protocol. Each step is [scored](signals) by what it does, and by the [terms] that it
//! has in common with the violation, such as requests, values and versions. The best steps are then [ranked](ranking),
//! each with the row that says most about it.
//!
//! No message says that a node forgot something, or stopped doing something. So [restarts], [timers] and the last
//! [exchange] with a node that lags are looked for separately.

#![expect(
    clippy::float_arithmetic,
    reason = "the weights order the lines of a report, and decide nothing else"
)]

mod exchange;
mod focus;
mod ranking;
mod restarts;
mod shapes;
mod signals;
mod teller;
mod terms;
mod timers;

use std::collections::BTreeSet;

use serde::Serialize;
use sim_core::Time;

pub use self::exchange::View;
pub(super) use self::focus::handled;
use self::focus::{Focus, caused};
pub(super) use self::shapes::shapes;
use self::teller::{Teller, Told};
use self::terms::{Term, Terms};
use super::passing::Passing;
use sim_record::chronicle::lines::{self, Line};
use sim_record::chronicle::{Chronicle, Effect, EventId, Lines, What};

/// A step that is evidence.
#[derive(Clone, Debug, Serialize)]
pub struct Step {
    /// The index of its event in the chronicle.
    pub(crate) event: usize,
    pub(crate) time_ns: u64,
    /// The node or client that took the step.
    pub who: String,
    /// Its place among all evidence, the best first.
    pub rank: usize,
    /// Its input, or one of its effects.
    pub what: String,
    /// For each part of that text between its spaces, how much it says about the verdict.
    #[serde(skip)]
    pub weights: Vec<f64>,
    /// With an input: the changes of the state if they tell more than the effects, the most telling one first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
    /// The weights of the parts of the first change.
    #[serde(skip)]
    pub weights_of_change: Vec<f64>,
    /// The line of code that caused it: `protocols/crates/raft/src/election.rs:211`.
    pub(crate) line: Option<String>,
    /// The same in short: `election.rs:211`.
    #[serde(skip)]
    pub short: Option<String>,
    /// Whether the nearest run that passes never takes that line.
    pub is_only_here: bool,
    /// The index of the event in which its step began; a step may wait for the disk and then continue.
    pub(crate) step: usize,
    /// For the last message to a node that lags: what the sender knows about that node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<View>,
    /// Whether this is the first step that the control takes differently.
    pub is_first_difference: bool,
}

impl Step {
    /// The simulated time of the step.
    pub const fn time(&self) -> Time {
        Time::from_nanos(self.time_ns)
    }
}

/// The number of rows whose versions count too, and between which a restart matters.
const BEST: usize = 8;
/// The most values of a missed goal that are in the focus.
const MOST_VALUES: usize = 2;

/// The input of a step or one of its effects, as a line of the evidence.
#[derive(Clone)]
struct Row {
    event: EventId,
    /// Its place among the effects; `None` for the input.
    place: Option<usize>,
    what: String,
    /// Equal for the same effect at several nodes.
    gist: String,
    terms: Vec<Term>,
    /// With an input: the terms of the changes of the state.
    changed: Vec<Term>,
    line: Option<Line>,
    /// How much a row of this kind says about its step.
    importance: f64,
    view: Option<View>,
}

impl Row {
    /// A row without terms.
    fn new(event: EventId, place: Option<usize>, told: Told, line: Option<Line>) -> Self {
        let Told { what, gist, importance } = told;
        let (terms, changed) = (Vec::new(), Vec::new());
        Self { event, place, what, gist, terms, changed, line, importance, view: None }
    }

    fn effect<'a>(&self, run: &'a Chronicle) -> Option<&'a Effect> {
        run.event(self.event).effects.get(self.place?)
    }

    fn is_same(&self, other: &Self) -> bool {
        (self.event, self.place) == (other.event, other.place)
    }
}

/// The steps of a failing run that may be evidence.
pub(super) struct Evidence<'a> {
    run: &'a Chronicle,
    teller: Teller<'a>,
    focus: Focus,
    terms: Terms,
    /// The rows of all steps, in order of time.
    rows: Vec<Row>,
    /// The timers that ended, and the last messages that were sent, before something failed to happen.
    stuck: Vec<Row>,
}

impl<'a> Evidence<'a> {
    /// `None` if the run has no violation.
    pub(super) fn of(run: &'a Chronicle, lines: &Lines, past: &BTreeSet<EventId>) -> Option<Self> {
        let violation = run.violation?;
        let What::Violation { message, .. } = &run.event(violation).what else { return None };
        let (teller, focus) = (Teller::of(run), Focus::of(run, violation, past));
        let (terms, rows, stuck) = (Terms::default(), Vec::new(), Vec::new());
        let mut evidence = Self { run, teller, focus, terms, rows, stuck };
        (0..violation.0).for_each(|event| evidence.read(EventId(event), lines));
        evidence.terms.ask(run, message);
        evidence.focus_on_values();
        evidence.follow_versions();
        evidence.stuck = evidence.stopped_timers(lines);
        evidence.stuck.extend(evidence.last_exchange(message));
        Some(evidence)
    }

    /// Counts the terms of an event, and makes rows of its input and its effects.
    fn read(&mut self, event: EventId, lines: &Lines) {
        let input = self.teller.input(event).map(|told| (None, told));
        let effects = self.teller.effects(event).map(|(place, told)| (Some(place), told));
        let mut mentioned = BTreeSet::new();
        for (place, told) in input.into_iter().chain(effects) {
            let terms = self.terms.read(&told.gist);
            mentioned.extend(&terms);
            let (line, changed) = match place {
                Some(place) => (lines.of(event, place), Vec::new()),
                None => {
                    let changes: Vec<String> = self.teller.changes(event).collect();
                    (caused(self.run, lines, event), self.terms.read(&changes.join(" ")))
                }
            };
            self.rows.push(Row { terms, changed, ..Row::new(event, place, told, line) });
        }
        self.terms.count(mentioned);
    }

    /// How much these terms have in common with the violation.
    fn relevance(&self, terms: &[Term]) -> f64 {
        terms.iter().map(|term| self.terms.weight(*term)).sum()
    }

    /// Gives weight to the versions in the rows that have most in common with the violation.
    fn follow_versions(&mut self) {
        let causes = self.rows.iter().filter(|row| self.focus.is_cause(row.event));
        let weight = |row: &Row| self.relevance(&row.terms) * self.focus.closeness(row.event);
        let mut best: Vec<(f64, &Row)> = causes.map(|row| (weight(row), row)).collect();
        best.sort_by(|one, other| other.0.total_cmp(&one.0));
        for (_, row) in best.into_iter().take(BEST) {
            self.terms.follow_versions(&row.terms);
        }
    }

    /// A cluster that misses a goal was stuck long before that is judged. If the verdict names values, the focus is where
    /// these first and last appear.
    fn focus_on_values(&mut self) {
        if !self.focus.is_of_a_goal {
            return;
        }
        let ends = |value: Term| {
            let mentions = |it: &&Row| it.terms.contains(&value) || it.changed.contains(&value);
            [self.rows.iter().find(mentions), self.rows.iter().rfind(mentions)]
        };
        let values = self.terms.rarest_values(MOST_VALUES);
        let events: Vec<EventId> =
            values.into_iter().flat_map(ends).flatten().map(|it| it.event).collect();
        self.focus.move_to(&events);
    }

    /// The evidence, in order of time. `first_difference` is the first step that the control takes differently.
    pub(super) fn steps(&self, passing: &Passing, first_difference: Option<EventId>) -> Vec<Step> {
        let mut chosen: Vec<(usize, &Row)> =
            self.ranked(passing, first_difference).into_iter().enumerate().collect();
        chosen.sort_by_key(|(_, row)| (row.event, row.place));
        let step = |(rank, row): (usize, &Row)| {
            let is_first_difference = Some(handled(self.run, row.event)) == first_difference;
            let changes = self.telling_changes(row, is_first_difference);
            let Row { event, what, line, view, .. } = row.clone();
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
                step: handled(self.run, event).0,
                view,
                is_first_difference,
            }
        };
        chosen.into_iter().map(step).collect()
    }

    /// The changes of the state after an input, those that say most about the verdict first: for the step that violated
    /// the property, for the first that differs from the control, and for a step whose state has a value of the verdict that none of its effects shows.
    fn telling_changes(&self, input: &Row, is_first_difference: bool) -> Vec<String> {
        let is_of_the_step =
            |it: &&Row| it.event >= input.event && handled(self.run, it.event) == input.event;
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
        let mut changes: Vec<String> = self.teller.changes(input.event).collect();
        let weight = |text: &str| self.terms.of_parts(text).into_iter().sum::<f64>();
        changes.sort_by(|one, other| weight(other).total_cmp(&weight(one)));
        changes
    }
}
