//! Identifies the events that are most closely related to a violation. These are the client operations involved in it,
//! the step that violated the property, and their direct causes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use sim_record::trace::run_trace::source_locations::SourceLocation;
use sim_record::trace::run_trace::{
    Effect, EffectSourceLocations, EventId, EventKind, Operation, RunTrace,
};

/// The explanation always shows the final event of the operations involved in a violation, up to this many operations.
const MAX_OPERATIONS: usize = 3;
/// The maximum number of steps to follow backwards when tracing the direct causes of an event.
const MAX_CAUSES: usize = 8;
/// An event's closeness score is 0.5 when it is this many steps away from the events involved in the violation.
const HALF_DISTANCE: f64 = 40.0;

/// The events that are directly involved in a violation. Other steps are scored by how close they are to these events.
pub(super) struct ViolationContext {
    /// The events that may have caused the violation, in order.
    events: Vec<EventId>,
    /// The event in which the violation was detected, if it was detected at a node.
    pub(super) seen: Option<EventId>,
    /// The final event of each operation involved in the violation. This is the operation's reply, or its invocation if
    /// there was no reply.
    pub(super) ends: BTreeSet<EventId>,
    /// Whether the violation is a lack of progress: a liveness violation or a missing reply.
    pub(super) lacks_progress: bool,
    /// Whether this is a liveness violation, which cannot be attributed to any particular step or operation.
    pub(super) is_liveness: bool,
    /// The steps that led directly to the violation or to an incorrect reply. Each step is mapped to how far back it is
    /// in the chain of causes.
    causes: BTreeMap<EventId, i32>,
    spans: Vec<RangeInclusive<EventId>>,
}

impl ViolationContext {
    pub(super) fn of(run: &RunTrace, violation: EventId, past: &BTreeSet<EventId>) -> Self {
        let seen = seen_at(run, violation);
        let blamed: Vec<&Operation> =
            run.operations.iter().filter(|operation| operation.is_blamed).collect();
        // If the violation is a lack of progress, there is no event to trace back from, so treat every step as a
        // possible cause.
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
        // Prefer the most recent operations, because an anomaly only becomes visible with its last operations.
        let ends: BTreeSet<EventId> =
            blamed.iter().rev().take(MAX_OPERATIONS).filter_map(end).collect();
        let mut causes = BTreeMap::new();
        for last in ends.iter().copied().chain(seen) {
            let cause = |id: &EventId| match run.event(*id).what {
                EventKind::Invoked(_) | EventKind::Start { .. } | EventKind::Waited => None,
                // Stop following causes at a timer, because a timer fires regardless of what has happened since it was
                // set.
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
            // In a liveness violation, the cluster got stuck long before the deadline. Focus on the last disk write
            // rather than the end of the run.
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

    /// Returns whether `event` happened after all operations involved in the violation had ended, so that it cannot
    /// have affected their results.
    pub(super) fn is_too_late(&self, event: EventId) -> bool {
        !self.lacks_progress && self.spans.iter().all(|span| event > *span.end())
    }

    /// Returns the step that violated the property, or `None` if the violation was not detected in a particular step.
    pub(super) fn violating_step(&self, run: &RunTrace) -> Option<EventId> {
        self.seen.map(|seen| step_start(run, seen))
    }

    /// Sets `events` as the reference points for `closeness`. Does nothing if `events` is empty.
    pub(super) fn move_to(&mut self, events: &[EventId]) {
        if !events.is_empty() {
            self.spans = events.iter().map(|event| *event..=*event).collect();
        }
    }

    /// Scores how close `event` is to the events involved in the violation. The score is 1 for an event in their range,
    /// and approaches 0 as the distance grows.
    pub(super) fn closeness(&self, event: EventId) -> f64 {
        let place = |id: EventId| self.events.partition_point(|other| *other < id);
        let distance = |span: &RangeInclusive<EventId>| {
            place(event).abs_diff(place(event.clamp(*span.start(), *span.end())))
        };
        let distance = self.spans.iter().map(distance).min().unwrap_or_default();
        HALF_DISTANCE / (HALF_DISTANCE + f64::from(u32::try_from(distance).unwrap_or(u32::MAX)))
    }

    /// Scores how directly a step caused the violation. The last step in a chain of causes scores 1, and earlier steps
    /// score progressively less. A step that is not in any chain scores 0.
    pub(super) fn directness(&self, step: EventId) -> f64 {
        self.causes.get(&step).map_or(0.0, |distance| 0.8_f64.powi(*distance))
    }
}

/// Returns the step in which the violation was detected.
fn seen_at(run: &RunTrace, violation: EventId) -> Option<EventId> {
    run.event(violation).place?;
    earlier(run, violation)
}

/// Returns the source line responsible for `event`. This is the line where the incoming message was sent or the expired
/// timer was set.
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

/// Returns the direct cause of `event`. If it has no recorded cause, returns the previous event on the same node.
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
