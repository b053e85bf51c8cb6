//! The part of a run in which a violation came about: the operations that its verdict names, the step that violated the
//! property, and their direct causes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use sim_record::chronicle::lines::Line;
use sim_record::chronicle::{Chronicle, Effect, EventId, Lines, Operation, What};

/// The most operations whose ends are shown in any case.
const MOST_OPERATIONS: usize = 3;
/// The most direct causes of each end.
const MOST_CAUSES: usize = 8;
/// The number of steps at which the closeness to the focus has fallen by half.
const HALF: f64 = 40.0;

pub(super) struct Focus {
    /// The events that may have caused the violation, in order.
    events: Vec<EventId>,
    /// The event at which the violation was seen, if that was at a node.
    pub(super) seen: Option<EventId>,
    /// The events that end the operations: a node replied or, if a reply is missing, the client invoked it.
    pub(super) ends: BTreeSet<EventId>,
    /// Whether something failed to happen: a goal or a reply.
    pub(super) is_missing: bool,
    /// Whether that is a goal, so that the violation has neither a step nor operations.
    pub(super) is_of_a_goal: bool,
    /// The direct causes of these events, each with its distance.
    causes: BTreeMap<EventId, i32>,
    spans: Vec<RangeInclusive<EventId>>,
}

impl Focus {
    pub(super) fn of(run: &Chronicle, violation: EventId, past: &BTreeSet<EventId>) -> Self {
        let seen = seen_at(run, violation);
        let blamed: Vec<&Operation> = run.operations.iter().filter(|it| it.is_blamed).collect();
        // Something that never happened has no causal past: any step may have kept it from happening.
        let is_missing = seen.is_none() && (blamed.is_empty() || blamed.iter().any(|it| !it.is_ok));
        let all = (0..violation.0).map(EventId);
        let events: Vec<EventId> = all.filter(|id| is_missing || past.contains(id)).collect();
        let end = |it: &&Operation| {
            let replied = it.completed.filter(|_| it.is_ok).and_then(|end| run.event(end).cause);
            replied.or_else(|| seen.is_none().then_some(it.invoked))
        };
        // The last operations complete an anomaly.
        let ends: BTreeSet<EventId> =
            blamed.iter().rev().take(MOST_OPERATIONS).filter_map(end).collect();
        let mut causes = BTreeMap::new();
        for last in ends.iter().copied().chain(seen) {
            let cause = |id: &EventId| match run.event(*id).what {
                What::Invoked(_) | What::Start { .. } | What::Waited => None,
                // A timer fires whatever happened since it was set.
                What::Timer(_) if *id != handled(run, last) => None,
                _ => earlier(run, *id).map(|cause| handled(run, cause)),
            };
            let chain = std::iter::successors(Some(handled(run, last)), cause).take(MOST_CAUSES);
            causes.extend(chain.zip(0..));
        }
        let spans = blamed.iter().map(|it| it.invoked..=it.completed.unwrap_or(violation));
        let mut spans: Vec<_> = spans.chain(seen.map(|seen| seen..=seen)).collect();
        let is_of_a_goal = spans.is_empty();
        if is_of_a_goal {
            // A cluster that misses a goal was stuck long before that is judged.
            let writes = |id: &&EventId| {
                run.event(**id).effects.iter().any(|it| matches!(it, Effect::Write { .. }))
            };
            let last = events.iter().rfind(writes).copied().unwrap_or(violation);
            spans.push(last..=last);
        }
        Self { events, seen, ends, is_missing, is_of_a_goal, causes, spans }
    }

    /// Whether an event may have caused the violation.
    pub(super) fn is_cause(&self, event: EventId) -> bool {
        self.events.binary_search(&event).is_ok()
    }

    /// Whether an event comes after all operations that the violation names, and so had no influence on their results.
    pub(super) fn is_too_late(&self, event: EventId) -> bool {
        !self.is_missing && self.spans.iter().all(|span| event > *span.end())
    }

    /// The step that violated the property, if a step did.
    pub(super) fn violating_step(&self, run: &Chronicle) -> Option<EventId> {
        self.seen.map(|seen| handled(run, seen))
    }

    /// Moves the focus to these events, if there are any.
    pub(super) fn move_to(&mut self, events: &[EventId]) {
        if !events.is_empty() {
            self.spans = events.iter().map(|event| *event..=*event).collect();
        }
    }

    /// One within the focus, and near zero far from it.
    pub(super) fn closeness(&self, event: EventId) -> f64 {
        let place = |id: EventId| self.events.partition_point(|other| *other < id);
        let distance = |span: &RangeInclusive<EventId>| {
            place(event).abs_diff(place(event.clamp(*span.start(), *span.end())))
        };
        let distance = self.spans.iter().map(distance).min().unwrap_or_default();
        HALF / (HALF + f64::from(u32::try_from(distance).unwrap_or(u32::MAX)))
    }

    /// One for a step at an end, less for each link in its chain of causes, and zero for other steps.
    pub(super) fn directness(&self, step: EventId) -> f64 {
        self.causes.get(&step).map_or(0.0, |distance| 0.8_f64.powi(*distance))
    }
}

/// The step at which the violation was seen.
fn seen_at(run: &Chronicle, violation: EventId) -> Option<EventId> {
    run.event(violation).place?;
    earlier(run, violation)
}

/// The line of code that sent a message or set a timer, of the event in which it arrives or fires.
pub(super) fn caused(run: &Chronicle, lines: &Lines, event: EventId) -> Option<Line> {
    let what = &run.event(event).what;
    let cause = match what {
        What::Received(id) => run.message(*id).sent,
        What::Timer(_) => earlier(run, event)?,
        _ => return None,
    };
    let is_it = |effect: &Effect| match (what, effect) {
        (What::Received(id), Effect::Sent(sent)) => id == sent,
        (What::Timer(name), Effect::SetTimer { timer, .. }) => name == timer,
        _ => false,
    };
    let place = run.event(cause).effects.iter().rposition(is_it)?;
    lines.of(cause, place)
}

/// The event that led to this one, or the one before it at the same node.
fn earlier(run: &Chronicle, event: EventId) -> Option<EventId> {
    let event = run.event(event);
    event.cause.or(event.before)
}

/// The step that an event continues after a barrier, or the event itself.
pub(in crate::explain) fn handled(run: &Chronicle, mut event: EventId) -> EventId {
    while matches!(run.event(event).what, What::Durable)
        && let Some(step) = earlier(run, event)
    {
        event = step;
    }
    event
}
