//! Describes a selected step completely: its input, its handler, its state changes and its effects.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;
use std::ops::RangeInclusive;

use serde::Serialize;
use sim_core::RequestId;
use sim_core::internal::check::builtin;
use sim_run::process::source_paths;
use sim_run::trace::run_trace::{Effect, EventId, EventKind, RunTrace};
use sim_run::trace::saved_file;
use sim_run::trace::state::{Edit, StateChange};

use super::{EvidenceSelector, PassingRunCoverage, PeerRelatedState, SourcePosition};
use crate::explain::StepText;
use crate::explain::printed::field_name;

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
    /// The step's rank by relevance, where 0 is the most relevant.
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
    /// Whether the item sends a forged message, which a view must show whatever its rank.
    #[serde(skip)]
    pub is_forged: bool,
    /// The code that the item comes from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<SourcePosition>,
}

impl RankedText {
    /// The rank of an item that only the full explanation shows.
    pub const NOISE: usize = usize::MAX;
}

/// The ranks of effects.
const EVIDENCE: usize = 0;
const SENT: usize = 1;
const WRITTEN: usize = 2;
const ORDINARY: usize = 3;
const ROUTINE: usize = 4;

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
        rank: usize,
        passing: &PassingRunCoverage,
        is_first_difference: bool,
    ) -> StepDetails {
        let (run, event) = (self.run, self.run.event(step));
        let changes = match event.what {
            EventKind::Start { found: None } => None,
            _ => self.recorded.states.changes(self.describer.end(step)),
        };
        let events = self.describer.events(step);
        let is_violating = self.symptoms.violating_step == Some(step);
        // The message of a panic has the exact position, which a guess would contradict.
        let has_panicked = is_violating
            && run.violation.is_some_and(|id| {
                matches!(
                    run.event(id).what,
                    EventKind::Violation { property: builtin::NO_PANIC, .. }
                )
            });
        let input =
            self.stopped_timers.get(&step).cloned().unwrap_or_else(|| self.describer.input(step));
        StepDetails {
            event: step.0,
            time_ns: event.time.as_nanos(),
            who: run.whose(step),
            rank,
            input: self.abbreviator.step_text(input),
            handler: self.handlers.get(step).filter(|it| !(has_panicked && it.is_approximate)),
            changes: changes.map(|changes| self.ranked_changes(step, &changes)),
            is_restart: matches!(event.what, EventKind::Start { found: Some(_) }),
            effects: events
                .flat_map(|event| self.effects(event, passing))
                .chain(self.lost_write(step))
                .collect(),
            is_violating,
            view: self.views.get(&step).cloned(),
            is_first_difference,
        }
    }

    fn effects(&self, event: EventId, passing: &PassingRunCoverage) -> Vec<RankedText> {
        let mut described: BTreeMap<usize, _> = self.describer.effects(event).collect();
        let effects = &self.run.event(event).effects;
        let save = saved_file(effects);
        let effects = effects.iter().enumerate().filter_map(|(place, effect)| {
            let (text, rank) = match effect {
                _ if save.as_ref().is_some_and(|(places, _)| places.contains(&place)) => {
                    let (_, line) = save.as_ref().filter(|(places, _)| *places.start() == place)?;
                    (format!("disk: {line}").into(), WRITTEN)
                }
                // Such a machine has one timer for all its threads or tasks.
                Effect::SetTimer { .. } | Effect::CancelTimer { .. }
                    if self.recorded.has_packets =>
                {
                    return None;
                }
                Effect::Sent(id) if self.hides_packet(event, *id) => return None,
                // The log of a Linux machine is what its programs say.
                Effect::Note(_) if self.recorded.is_linux => (described.remove(&place)?, SENT),
                // Syncs are never evidence by themselves, but their place among the effects shows what was durable.
                Effect::Flush => (self.flush(event), WRITTEN),
                Effect::Sync { .. } | Effect::Completed(_) => {
                    (StepText::effect(self.run, effect), ORDINARY)
                }
                Effect::SetTimer { .. } | Effect::CancelTimer { .. } | Effect::Note(_) => {
                    (described.remove(&place)?, ROUTINE)
                }
                Effect::Sent(id)
                    if self.symptoms.shares_value_with(&self.run.said(self.run.message(*id))) =>
                {
                    (described.remove(&place)?, EVIDENCE)
                }
                Effect::Sent(_)
                | Effect::Becomes(_)
                | Effect::Loses { .. }
                | Effect::Deviates(_) => (described.remove(&place)?, SENT),
                Effect::Write { .. } | Effect::Checkpoint { .. } => {
                    (described.remove(&place)?, WRITTEN)
                }
                Effect::Reached(_) => (described.remove(&place)?, ORDINARY),
            };
            let line = self.recorded.lines.of(event, place);
            let position =
                line.filter(|it| source_paths::is_under_test(it)).map(|line| SourcePosition {
                    is_only_here: passing.lacks_line(line),
                    ..SourcePosition::of(line)
                });
            let is_forged =
                matches!(effect, Effect::Sent(id) if self.run.message(*id).lie.is_some());
            Some(RankedText { text: self.abbreviator.step_text(text), rank, is_forged, position })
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
                is_forged: false,
                position: None,
            })
        })
    }

    /// Describes a blocking sync that began in `event`.
    fn flush(&self, event: EventId) -> StepText {
        let mut events = self.describer.events(super::step_start(self.run, event));
        let notation = match events.find(|later| *later > event) {
            Some(resumed) => format!("waits for a sync until {}", self.run.event(resumed).time),
            None => String::from("waits for a sync"),
        };
        StepText { notation, prose: String::from("waits for a sync") }
    }

    /// Ranks the changes that match the violation first, and then those that are short and happen rarely. Each field gets
    /// one change before any gets a second, so that a bulk update cannot hide the others.
    fn ranked_changes(&self, step: EventId, changes: &[StateChange]) -> Vec<RankedText> {
        let unranked = |it| RankedText {
            text: self.abbreviator.change(it),
            rank: RankedText::NOISE,
            is_forged: false,
            position: None,
        };
        let mut ranked: Vec<RankedText> = changes.iter().map(unranked).collect();
        let key = |(index, change): (usize, &StateChange)| {
            let (node, field, text) =
                (self.run.event(step).place?, field_name(&change.path), &ranked[index].text.prose);
            let is_mentioned = self.symptoms.shares_value_with(text)
                || field.rsplit('.').next().is_some_and(|name| self.symptoms.words.contains(name));
            let is_noise = !is_mentioned
                && self.symptoms.violating_step != Some(step)
                && !matches!(self.run.event(step).what, EventKind::Start { .. })
                && matches!(&change.edit, Edit::Replaced(_, new) if self.changes.is_counter(node, &field, new));
            let cost = text.len() * (self.changes.count(node, &field) + 4).ilog2() as usize;
            (!is_noise).then_some((if is_mentioned { cost / 4 } else { cost }, index))
        };
        let order: BTreeSet<_> = changes.iter().enumerate().filter_map(key).collect();
        let mut earlier = BTreeMap::<&str, usize>::new();
        for (place, (_, index)) in order.into_iter().enumerate() {
            let round = earlier.entry(changes[index].field()).or_default();
            ranked[index].rank = *round * changes.len() + place;
            *round += 1;
        }
        ranked
    }
}

/// If a step saves a file, returns the indices of those effects, and the line that stands for them.
fn saved_file(effects: &[Effect]) -> Option<(RangeInclusive<usize>, String)> {
    let first = effects.iter().position(|effect| matches!(effect, Effect::Write { .. }))?;
    let writes = effects[first..].iter().map_while(|effect| match effect {
        Effect::Write { record } => Some(record.as_str()),
        _ => None,
    });
    let writes: Vec<&str> = writes.collect();
    let end = first + writes.len();
    let Effect::Sync { text } = effects.get(end)? else { return None };
    Some((first..=end, saved_file::in_one_line(&writes, text)?))
}
