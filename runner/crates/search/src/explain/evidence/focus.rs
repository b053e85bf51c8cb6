//! The part of a run that is closest to a violation: the operations that the violation names, the violating step, and
//! their direct causes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use sim_record::run_trace::source_locations::SourceLocation;
use sim_record::run_trace::{
    Effect, EffectSourceLocations, EventId, EventKind, Operation, RunTrace,
};

/// The maximum number of operations whose final events are always shown.
const MAX_OPERATIONS: usize = 3;
/// The maximum length of a chain of direct causes.
const MAX_CAUSES: usize = 8;
/// The number of steps away from the violation's events at which the closeness score falls to one half.
const HALF_DISTANCE: f64 = 40.0;

/// The events that are directly involved in a violation, from which the relevance of other steps is measured.
pub(super) struct ViolationContext {
    /// The events that may have caused the violation, in order.
    events: Vec<EventId>,
    /// The event in which the violation was detected, if it was detected at a node.
    pub(super) seen: Option<EventId>,
    /// The final event of each operation that the violation names: its reply, or its invocation if it got no reply.
    pub(super) ends: BTreeSet<EventId>,
    /// Whether the violation is a lack of progress: a liveness violation or a missing reply.
    pub(super) lacks_progress: bool,
    /// Whether this is a liveness violation, which cannot be attributed to any particular step or operation.
    pub(super) is_liveness: bool,
    /// The steps that led directly to the violation or to an offending reply, each with its distance along the causal
    /// chain.
    causes: BTreeMap<EventId, i32>,
    spans: Vec<RangeInclusive<EventId>>,
}

impl ViolationContext {
    pub(super) fn of(run: &RunTrace, violation: EventId, past: &BTreeSet<EventId>) -> Self {
        let seen = seen_at(run, violation);
        let blamed: Vec<&Operation> =
            run.operations.iter().filter(|operation| operation.is_blamed).collect();
        // A lack of progress has no causal history, so in that case treat every step as a possible cause.
        let lacks_progress = seen.is_none()
            && (blamed.is_empty() || blamed.iter().any(|operation| !operation.is_ok));
        let all = (0..violation.0).map(EventId);
        let events: Vec<EventId> = all.filter(|id| lacks_progress || past.contains(id)).collect();
        let end = |operation: &&Operation| {
            let replied = operation
                .completed
                .filter(|_| operation.is_ok)
                .and_then(|end| run.event(end).cause);
            replied.or_else(|| seen.is_none().then_some(operation.invoked))
        };
        // Prefer the latest operations, because they are the ones that complete an anomaly.
        let ends: BTreeSet<EventId> =
            blamed.iter().rev().take(MAX_OPERATIONS).filter_map(end).collect();
        let mut causes = BTreeMap::new();
        for last in ends.iter().copied().chain(seen) {
            let cause = |id: &EventId| match run.event(*id).what {
                EventKind::Invoked(_) | EventKind::Start { .. } | EventKind::Waited => None,
                // The chain stops at a timer, which fires regardless of what happened since it was set.
                EventKind::Timer(_) if *id != step_start(run, last) => None,
                _ => earlier(run, *id).map(|cause| step_start(run, cause)),
            };
            let chain = std::iter::successors(Some(step_start(run, last)), cause).take(MAX_CAUSES);
            causes.extend(chain.zip(0..));
        }
        let spans = blamed
            .iter()
            .map(|operation| operation.invoked..=operation.completed.unwrap_or(violation));
        let mut spans: Vec<_> = spans.chain(seen.map(|seen| seen..=seen)).collect();
        let is_liveness = spans.is_empty();
        if is_liveness {
            // The cluster got stuck long before the deadline, so focus on its last disk write.
            let writes = |id: &&EventId| {
                run.event(**id).effects.iter().any(|effect| matches!(effect, Effect::Write { .. }))
            };
            let last = events.iter().rfind(writes).copied().unwrap_or(violation);
            spans.push(last..=last);
        }
        Self { events, seen, ends, lacks_progress, is_liveness, causes, spans }
    }

    /// Whether an event may have caused the violation.
    pub(super) fn is_cause(&self, event: EventId) -> bool {
        self.events.binary_search(&event).is_ok()
    }

    /// Whether an event comes after all operations that the violation names, and so had no influence on their results.
    pub(super) fn is_too_late(&self, event: EventId) -> bool {
        !self.lacks_progress && self.spans.iter().all(|span| event > *span.end())
    }

    /// The step that violated the property, if a step did.
    pub(super) fn violating_step(&self, run: &RunTrace) -> Option<EventId> {
        self.seen.map(|seen| step_start(run, seen))
    }

    /// Makes these events the ones from which closeness is measured. Does nothing if `events` is empty.
    pub(super) fn move_to(&mut self, events: &[EventId]) {
        if !events.is_empty() {
            self.spans = events.iter().map(|event| *event..=*event).collect();
        }
    }

    /// Scores how close an event is to those involved in the violation, from 1 for an event among them towards 0 for a
    /// distant one.
    pub(super) fn closeness(&self, event: EventId) -> f64 {
        let place = |id: EventId| self.events.partition_point(|other| *other < id);
        let distance = |span: &RangeInclusive<EventId>| {
            place(event).abs_diff(place(event.clamp(*span.start(), *span.end())))
        };
        let distance = self.spans.iter().map(distance).min().unwrap_or_default();
        HALF_DISTANCE / (HALF_DISTANCE + f64::from(u32::try_from(distance).unwrap_or(u32::MAX)))
    }

    /// Scores how directly a step caused the violation: 1 at the end of a causal chain, less for each link further
    /// back, and 0 outside the chains.
    pub(super) fn directness(&self, step: EventId) -> f64 {
        self.causes.get(&step).map_or(0.0, |distance| 0.8_f64.powi(*distance))
    }
}

/// Returns the step in which the violation was detected.
fn seen_at(run: &RunTrace, violation: EventId) -> Option<EventId> {
    run.event(violation).place?;
    earlier(run, violation)
}

/// Returns the source line that sent the message or set the timer that triggered `event`.
pub(super) fn triggering_line(
    run: &RunTrace,
    lines: &EffectSourceLocations,
    event: EventId,
) -> Option<SourceLocation> {
    let what = &run.event(event).what;
    let cause = match what {
        EventKind::Received(id) => run.message(*id).sent,
        EventKind::Timer(_) => earlier(run, event)?,
        _ => return None,
    };
    let is_it = |effect: &Effect| match (what, effect) {
        (EventKind::Received(id), Effect::Sent(sent)) => id == sent,
        (EventKind::Timer(name), Effect::SetTimer { timer, .. }) => name == timer,
        _ => false,
    };
    let place = run.event(cause).effects.iter().rposition(is_it)?;
    lines.of(cause, place)
}

/// The event that led to this one, or the one before it at the same node.
fn earlier(run: &RunTrace, event: EventId) -> Option<EventId> {
    let event = run.event(event);
    event.cause.or(event.before)
}

/// Returns the event in which a step began. This differs from `event` only if the step resumed after a disk sync.
pub(in crate::explain) fn step_start(run: &RunTrace, mut event: EventId) -> EventId {
    while matches!(run.event(event).what, EventKind::Durable)
        && let Some(step) = earlier(run, event)
    {
        event = step;
    }
    event
}
