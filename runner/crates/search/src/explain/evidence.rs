//! Selects the evidence for a violation, meaning the few steps of a run that are most likely to contain or explain the
//! bug.
//!
//! The selection needs no knowledge of the protocol. It starts at the [symptoms], and follows the [data](data_flow)
//! backwards: to the last step that changed each value, to the step that sent its input, and so on. The nearest steps that
//! are not routine [rank](ranking) best, and the report shows the [details] of each. A [short run](short_runs) needs no
//! selection.

#![expect(
    clippy::float_arithmetic,
    reason = "the weights order the lines of a report, and decide nothing else"
)]

mod data_flow;
mod describer;
mod details;
mod exchange;
mod field_changes;
mod ranking;
mod request_steps;
mod shapes;
mod shared_words;
mod short_runs;
mod symptoms;
mod timers;
mod transport;

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

pub(super) use self::describer::{StepDescriber, step_start};
pub use self::details::{RankedText, StepDetails};
pub use self::exchange::PeerRelatedState;
use self::field_changes::FieldChanges;
use self::ranking::Candidate;
pub(super) use self::shapes::{kind_of_input, kind_of_message, shapes};
use self::symptoms::Symptoms;
use super::abbreviation::Abbreviator;
use super::handlers::{HandlerPositions, SourcePosition};
use super::passing::PassingRunCoverage;
use super::recorded::RecordedRun;
use crate::explain::StepText;
use sim_run::process::source_paths;
use sim_run::process::source_paths::SourceLocation;
use sim_run::trace::run_trace::{Effect, EventId, EventKind, MessageId, RunTrace};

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

/// Selects the steps of a failing run that best explain its violation.
pub(super) struct EvidenceSelector<'a> {
    run: &'a RunTrace,
    recorded: &'a RecordedRun,
    handlers: HandlerPositions<'a>,
    describer: StepDescriber<'a>,
    abbreviator: Abbreviator<'a>,
    changes: FieldChanges<'a>,
    symptoms: Symptoms,
    candidates: Vec<Candidate>,
    /// The segments that a service has sent before.
    retransmissions: BTreeSet<MessageId>,
    /// The steps of Linux programs that [share words](shared_words) with the violation, or those in which a service
    /// [handled its requests](request_steps).
    related: Vec<EventId>,
    /// The steps after which a timer was never set again, each with a description of its input that says so.
    stopped_timers: BTreeMap<EventId, StepText>,
    /// The steps that sent the last messages to and from a lagging node.
    views: BTreeMap<EventId, PeerRelatedState>,
}

impl<'a> EvidenceSelector<'a> {
    /// Collects the candidate steps of a run. Returns `None` if the run has no violation.
    pub(super) fn of(recorded: &'a RecordedRun, is_stuck: bool) -> Option<Self> {
        let run = &recorded.run;
        let violation = run.violation?;
        let EventKind::Violation { message, .. } = &run.event(violation).what else { return None };
        let mut selector = Self::new(recorded, Symptoms::of(run, violation, message, is_stuck));
        selector.candidates = selector.measure();
        // The operations of clients lead to their steps more reliably.
        if recorded.is_linux && !selector.symptoms.has_operations {
            selector.related = shared_words::related_steps(run, message);
        }
        if recorded.is_service() && !selector.symptoms.lacks_progress {
            selector.related = selector.request_steps();
        }
        selector.stopped_timers = timers::stopped_timers(run, &selector.symptoms);
        if selector.symptoms.lacks_progress && !selector.symptoms.has_operations {
            selector.views = exchange::last_exchange(run, message).unwrap_or_default();
        }
        Some(selector)
    }

    /// Describes one step of any run. Its changes are ranked by how well they match `message`.
    pub(super) fn describe(recorded: &'a RecordedRun, step: EventId, message: &str) -> StepDetails {
        let selector = Self::new(recorded, Symptoms::of(&recorded.run, step, message, false));
        selector.details(step, 0, &PassingRunCoverage::default(), false)
    }

    fn new(recorded: &'a RecordedRun, symptoms: Symptoms) -> Self {
        let run = &recorded.run;
        Self {
            run,
            recorded,
            handlers: HandlerPositions::of(recorded),
            describer: StepDescriber::of(run),
            abbreviator: Abbreviator::of(run),
            changes: FieldChanges::of(run),
            symptoms,
            candidates: Vec::new(),
            retransmissions: if recorded.is_service() {
                transport::retransmissions(run)
            } else {
                BTreeSet::new()
            },
            related: Vec::new(),
            stopped_timers: BTreeMap::new(),
            views: BTreeMap::new(),
        }
    }

    /// Returns the evidence and the steps that it belongs to, both in chronological order. `first_difference` is the
    /// first step that behaves differently with the bug switched off, and `decision` is the event in which another random
    /// decision would have prevented the violation.
    pub(super) fn steps(
        &self,
        passing: &PassingRunCoverage,
        first_difference: Option<EventId>,
        decision: Option<EventId>,
    ) -> (Vec<EvidenceStep>, Vec<StepDetails>) {
        let decision = decision.map(|it| step_start(self.run, it));
        let mut ranked = self.ranked(passing, first_difference, decision);
        if self.is_short_run() {
            self.complete(&mut ranked, [first_difference, decision]);
        }
        let details =
            |(rank, step)| self.details(step, rank, passing, Some(step) == first_difference);
        let mut steps: Vec<StepDetails> = ranked.into_iter().enumerate().map(details).collect();
        steps.sort_by_key(|step| step.event);
        let mut evidence: Vec<_> = steps.iter().flat_map(|step| self.rows(step, passing)).collect();
        evidence.sort_by_key(|row| row.event);
        (evidence, steps)
    }

    /// Lists the input and the effects of a step.
    fn rows(&self, details: &StepDetails, passing: &PassingRunCoverage) -> Vec<EvidenceStep> {
        let step = EventId(details.event);
        let row = |event: EventId, what: &StepText, line: Option<SourceLocation>| {
            let line = line.filter(|line| source_paths::is_under_test(line));
            EvidenceStep {
                event: event.0,
                time_ns: self.run.event(event).time.as_nanos(),
                who: details.who.clone(),
                rank: details.rank,
                what: what.notation.clone(),
                changes: Vec::new(),
                line: line.map(|line| SourcePosition::of(line).line),
                is_only_here: line.is_some_and(|line| passing.lacks_line(line)),
                step: step.0,
                view: None,
                is_first_difference: details.is_first_difference,
            }
        };
        let mut changes: Vec<&RankedText> = details.changes.iter().flatten().collect();
        changes.sort_by_key(|change| change.rank);
        let mut rows = vec![EvidenceStep {
            changes: changes.into_iter().map(|change| change.text.notation.clone()).collect(),
            view: details.view.clone(),
            ..row(step, &details.input, self.triggering_line(step))
        }];
        for event in self.describer.events(step) {
            let effects = self.describer.effects(event);
            rows.extend(
                effects
                    .map(|(place, what)| row(event, &what, self.recorded.lines.of(event, place))),
            );
        }
        rows
    }

    /// Returns the source line that sent a step's message or set its timer.
    fn triggering_line(&self, step: EventId) -> Option<SourceLocation> {
        let event = self.run.event(step);
        let cause = match event.what {
            EventKind::Received(id) => self.run.message(id).sent,
            _ => event.cause.or(event.before)?,
        };
        let is_trigger = |effect: &Effect| match (&event.what, effect) {
            (EventKind::Received(id), Effect::Sent(sent)) => id == sent,
            (EventKind::Timer(name), Effect::SetTimer { timer, .. }) => name == timer,
            _ => false,
        };
        self.recorded.lines.of(cause, self.run.event(cause).effects.iter().rposition(is_trigger)?)
    }
}
