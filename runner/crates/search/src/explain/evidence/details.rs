//! Describes a selected step completely: its input, its handler, its state changes and its effects.

use std::collections::BTreeMap;
use std::iter::successors;

use serde::Serialize;
use sim_core::RequestId;
use sim_core::check::builtin;

use super::{EvidenceRow, EvidenceSelector, PassingRunCoverage, PeerRelatedState, SourcePosition};
use crate::explain::StepText;
use sim_record::trace::run_trace::{Effect, EventId, EventKind, RunTrace, source_locations};
use sim_record::trace::state::{Edit, StateChange};

/// Everything that a node or client did in one step.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct StepDetails {
    /// The index of the event in which the step began.
    pub event: usize,
    /// When the step began.
    pub time_ns: u64,
    /// The node or client that took the step.
    pub who: String,
    /// The best rank of any evidence in this step.
    pub rank: usize,
    /// A description of the input.
    pub input: StepText,
    /// The code that handled the input.
    pub handler: Option<SourcePosition>,
    /// The changes to the node's state, or `None` if they are unknown.
    pub changes: Option<Vec<RankedText>>,
    /// Whether the step is a restart, whose `changes` are relative to the state before the crash.
    pub is_restart: bool,
    /// Whether the violation was detected in this step.
    pub is_violating: bool,
    /// The effects, in order.
    pub effects: Vec<RankedText>,
    /// The parts of the node's final state that refer to a peer, if one of the two is lagging.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<PeerRelatedState>,
    /// Whether this is the first step that behaves differently with the bug switched off.
    pub is_first_difference: bool,
}

/// An item of a list that a view may have to shorten.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct RankedText {
    /// The description of the item.
    pub text: StepText,
    /// Items with lower numbers are more worth showing.
    #[serde(skip)]
    pub rank: usize,
    /// The code that the item comes from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<SourcePosition>,
}

/// The ranks of effects.
const EVIDENCE: usize = 0;
const SENT: usize = 1;
const ORDINARY: usize = 2;
const ROUTINE: usize = 3;

impl StepDetails {
    /// Notes that `row`, which belongs to this step, was selected as evidence.
    pub(super) fn include(&mut self, rank: usize, row: &EvidenceRow) {
        self.rank = self.rank.min(rank);
        self.view = self.view.take().or_else(|| row.view.clone());
        if row.place.is_none() {
            // The row may have an annotation, such as `(never set again)`.
            self.input.clone_from(&row.what);
        } else if let Some(effect) = self.effects.iter_mut().find(|it| it.text == row.what) {
            effect.rank = EVIDENCE;
        }
    }
}

/// Follows the messages that led to an event back to a client's request.
fn originating_request(run: &RunTrace, event: EventId) -> Option<RequestId> {
    let received = |event| match run.event(super::step_start(run, event)).what {
        EventKind::Received(message) => Some(run.message(message)),
        _ => None,
    };
    successors(received(event), |message| received(message.sent)).find_map(|it| it.request)
}

impl EvidenceSelector<'_> {
    pub(super) fn details(
        &self,
        step: EventId,
        passing: &PassingRunCoverage,
        is_first_difference: bool,
    ) -> StepDetails {
        let (run, event) = (self.run, self.run.event(step));
        let changes = match event.what {
            EventKind::Start { found: None } => None,
            _ => self.recorded.states.changes(self.describer.end(step)),
        };
        let events = self.describer.events(step);
        let is_violating = self.focus.violating_step(run) == Some(step);
        // The message of a panic has the exact position, which a guess would contradict.
        let has_panicked = is_violating
            && run.violation.is_some_and(|id| {
                matches!(
                    run.event(id).what,
                    EventKind::Violation { property: builtin::NO_PANIC, .. }
                )
            });
        StepDetails {
            event: step.0,
            time_ns: event.time.as_nanos(),
            who: run.whose(step),
            rank: usize::MAX,
            input: self
                .describer
                .input(step)
                .map_or_else(|| StepText::input(run, step), |it| it.what),
            handler: self.handlers.get(step).filter(|it| !(has_panicked && it.is_approximate)),
            changes: changes.map(|changes| self.ranked_changes(&changes)),
            is_restart: matches!(event.what, EventKind::Start { found: Some(_) }),
            effects: events
                .flat_map(|event| self.effects(event, passing))
                .chain(self.lost_write(step))
                .collect(),
            is_violating,
            view: None,
            is_first_difference,
        }
    }

    fn effects(&self, event: EventId, passing: &PassingRunCoverage) -> Vec<RankedText> {
        let mut described: BTreeMap<usize, _> = self.describer.effects(event).collect();
        let effects = self.run.event(event).effects.iter().enumerate();
        let effects = effects.filter_map(|(place, effect)| {
            let (text, rank) = match effect {
                // Syncs are never evidence by themselves, but their place among the effects shows what was durable.
                Effect::Flush => (self.flush(event).into(), ORDINARY),
                Effect::Sync { .. } | Effect::Completed(_) => {
                    (StepText::effect(self.run, effect), ORDINARY)
                }
                Effect::SetTimer { .. } | Effect::CancelTimer { .. } | Effect::Note(_) => {
                    (described.remove(&place)?.what, ROUTINE)
                }
                Effect::Sent(_) => (described.remove(&place)?.what, SENT),
                _ => (described.remove(&place)?.what, ORDINARY),
            };
            let line = self.recorded.lines.of(event, place);
            let position =
                line.filter(|it| source_locations::is_under_test(it)).map(|line| SourcePosition {
                    is_only_here: passing.lacks_line(line),
                    ..SourcePosition::of(line)
                });
            Some(RankedText { text, rank, position })
        });
        effects.collect()
    }

    /// Points out that a crash lost a record of an offending request that had already been acknowledged.
    fn lost_write(&self, crash: EventId) -> Option<RankedText> {
        let (run, event) = (self.run, self.run.event(crash));
        let lost = event.effects.iter().find_map(|effect| match effect {
            Effect::Loses { text } => Some(text),
            _ => None,
        })?;
        let is_lost = |effect: &Effect| matches!(effect, Effect::Write { record } if lost.contains(&**record));
        // A blocking sync or a restart makes all earlier records durable.
        let earlier = successors(event.before, |id| run.event(*id).before);
        let unsynced = earlier.take_while(|id| {
            !matches!(run.event(*id).what, EventKind::Start { .. } | EventKind::Durable)
        });
        let mut writes = unsynced.filter(|id| run.event(*id).effects.iter().any(is_lost));
        writes.find_map(|write| {
            let request = originating_request(run, write)?;
            let operation = run.operations.iter().find(|it| it.id == request && it.is_ok)?;
            let acknowledged = run.event(operation.completed.filter(|end| *end < crash)?).time;
            let text =
                format!("lost write: {request} caused it, and was acknowledged at {acknowledged}");
            operation.is_blamed.then(|| RankedText {
                text: text.into(),
                rank: EVIDENCE,
                position: None,
            })
        })
    }

    /// Describes a blocking sync that began in `event`.
    fn flush(&self, event: EventId) -> String {
        let mut events = self.describer.events(super::step_start(self.run, event));
        match events.find(|later| *later > event) {
            Some(resumed) => format!("waits for a sync until {}", self.run.event(resumed).time),
            None => String::from("waits for a sync"),
        }
    }

    /// Ranks removals first, because no message or record shows them, and then the changes that match the violation.
    /// Each field gets one change before any gets a second, so that a bulk update cannot hide the others.
    fn ranked_changes(&self, changes: &[StateChange]) -> Vec<RankedText> {
        let unranked =
            |it: &StateChange| RankedText { text: it.to_string().into(), rank: 0, position: None };
        let mut ranked: Vec<RankedText> = changes.iter().map(unranked).collect();
        let key = |index: usize| {
            let text = &ranked[index].text.notation;
            let density = (1.0 + self.terms.weight_of_text(text)) / text.len() as f64;
            (matches!(changes[index].edit, Edit::Removed(_)), density, index)
        };
        let mut order: Vec<_> = (0..changes.len()).map(key).collect();
        order.sort_by(|one, other| other.0.cmp(&one.0).then(other.1.total_cmp(&one.1)));
        let mut earlier = BTreeMap::<&str, usize>::new();
        for (place, (.., index)) in order.into_iter().enumerate() {
            let round = earlier.entry(changes[index].field()).or_default();
            ranked[index].rank = *round * changes.len() + place;
            *round += 1;
        }
        ranked
    }
}
