//! Describes the inputs and effects of steps as text, and marks lost, late or duplicated messages.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::Duration;
use sim_core::internal::plan::Endpoint;
use sim_run::process::watch;
use sim_run::trace::run_trace::{
    DeliveryStatus, Effect, Event, EventId, EventKind, Message, MessageId, RunTrace,
};
use sim_text::durations::rough;

use crate::explain::StepText;

/// A message counts as late if it takes more than this many times the median latency.
const LATE_FACTOR: u64 = 5;

/// Describes the steps of a run as text.
pub(in crate::explain) struct StepDescriber<'a> {
    run: &'a RunTrace,
    /// The messages that were overtaken by a later message on the same link.
    overtaken: BTreeSet<MessageId>,
    /// The median latency of messages between nodes.
    median_latency: Duration,
    /// Maps each step that waited for a disk sync to the events in which it resumed.
    resumed: BTreeMap<EventId, Vec<EventId>>,
}

/// Returns the event in which a step began. This differs from `event` only if the step resumed after a disk sync.
pub(in crate::explain) fn step_start(run: &RunTrace, mut event: EventId) -> EventId {
    while let Event { what: EventKind::Durable, cause, before, .. } = run.event(event)
        && let Some(step) = cause.or(*before)
    {
        event = step;
    }
    event
}

impl<'a> StepDescriber<'a> {
    pub(in crate::explain) fn of(run: &'a RunTrace) -> Self {
        let mut overtaken = BTreeSet::new();
        let mut earliest: BTreeMap<(Endpoint, Endpoint), EventId> = BTreeMap::new();
        for (place, message) in run.messages.iter().enumerate().rev() {
            let DeliveryStatus::Received(at) = message.end else { continue };
            let first = earliest.entry((message.from, message.to)).or_insert(at);
            if *first < at {
                overtaken.insert(MessageId(place));
            }
            *first = at.min(*first);
        }
        let between_nodes = |message: &&Message| message.request.is_none();
        let mut latencies: Vec<Duration> = run
            .messages
            .iter()
            .filter(between_nodes)
            .filter_map(|message| message.latency)
            .collect();
        latencies.sort_unstable();
        let median_latency = latencies.get(latencies.len() / 2).copied().unwrap_or(Duration::MAX);
        let events = (0..run.events.len()).map(EventId);
        let continued = events.filter(|id| matches!(run.event(*id).what, EventKind::Durable));
        let mut resumed = BTreeMap::<_, Vec<_>>::new();
        continued.for_each(|id| resumed.entry(step_start(run, id)).or_default().push(id));
        Self { run, overtaken, median_latency, resumed }
    }

    /// Returns the events of a step. There are several if it waited for the disk.
    pub(in crate::explain) fn events(&self, step: EventId) -> impl Iterator<Item = EventId> + '_ {
        watch::cancellation_point();
        std::iter::once(step).chain(self.resumed.get(&step).into_iter().flatten().copied())
    }

    /// Returns the last event of a step.
    pub(in crate::explain) fn end(&self, step: EventId) -> EventId {
        self.events(step).last().unwrap_or(step)
    }

    /// Returns the effects of all events of a step.
    pub(in crate::explain) fn all_effects(&self, step: EventId) -> impl Iterator<Item = &Effect> {
        self.events(step).flat_map(|event| &self.run.event(event).effects)
    }

    /// Describes the input of a step.
    pub(super) fn input(&self, step: EventId) -> StepText {
        let text = StepText::input(self.run, step);
        match self.unusual(step) {
            Some(mark) => text.with_remark(&mark),
            None => text,
        }
    }

    /// Returns a label if the step handles a message that is a duplicate, arrives late or was overtaken.
    pub(super) fn unusual(&self, step: EventId) -> Option<String> {
        let EventKind::Received(id) = self.run.event(step).what else { return None };
        let message = self.run.message(id);
        let age = self.run.event(step).time.since(self.run.event(message.sent).time);
        if message.is_copy {
            Some("duplicate".into())
        } else if age.as_nanos() / LATE_FACTOR > self.median_latency.as_nanos() {
            Some(format!("{} old", rough(age)))
        } else {
            self.overtaken.contains(&id).then(|| "overtaken".into())
        }
    }

    /// Describes the effects of an event that are worth showing, each with its index.
    pub(super) fn effects(&self, event: EventId) -> impl Iterator<Item = (usize, StepText)> + '_ {
        let effects = &self.run.event(event).effects;
        let description = move |place| Some((place, self.description(effects, place)?));
        (0..effects.len()).filter_map(description)
    }

    fn description(&self, effects: &[Effect], place: usize) -> Option<StepText> {
        match &effects[place] {
            Effect::Sent(id) => self.sent(effects, place, *id),
            Effect::Reached(_) => Self::reached(effects, place),
            Effect::Sync { .. } | Effect::Flush | Effect::Completed(_) => None,
            effect => Some(StepText::effect(self.run, effect)),
        }
    }

    /// Combines all coverage points that a step reached into one description. To avoid repeating it, returns `None`
    /// unless the effect at index `place` is the step's first coverage point.
    fn reached(effects: &[Effect], place: usize) -> Option<StepText> {
        let point = |effect: &Effect| match effect {
            Effect::Reached(point) => Some(*point),
            _ => None,
        };
        if effects[..place].iter().any(|effect| point(effect).is_some()) {
            return None;
        }
        let mut points: Vec<&str> = effects.iter().filter_map(point).collect();
        points.dedup();
        Some(StepText::reached(&points))
    }

    /// Describes a sent message. Receivers with the same delivery outcome share one description, which is returned only
    /// for the first receiver in the group.
    fn sent(&self, effects: &[Effect], place: usize, id: MessageId) -> Option<StepText> {
        let (run, message, delivery) = (self.run, self.run.message(id), self.delivery(id));
        let receiver = |effect: &Effect| {
            let Effect::Sent(other) = effect else { return None };
            let Message { text, request, .. } = run.message(*other);
            let is_same = (text, request) == (&message.text, &message.request)
                && self.delivery(*other) == delivery;
            is_same.then(|| run.message(*other).to)
        };
        if effects[..place].iter().rev().any(|effect| receiver(effect).is_some()) {
            return None;
        }
        let mut to: Vec<Endpoint> = effects[place..].iter().filter_map(receiver).collect();
        to.dedup();
        let text = StepText::sent(run, message, &to);
        Some(if self.overtaken.contains(&id) { text.with_remark("overtaken") } else { text })
    }

    /// Returns a label if the message was not delivered, or was delivered out of order.
    fn delivery(&self, id: MessageId) -> Option<&'static str> {
        let overtaken = || self.overtaken.contains(&id).then_some("overtaken");
        self.run.message(id).end.trouble().or_else(overtaken)
    }
}
