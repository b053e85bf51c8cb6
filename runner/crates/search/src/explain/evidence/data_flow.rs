//! Links each step to the steps that its data came from, and follows these links backwards from a violation.
//!
//! This is a dynamic slice (Korel and Laski 1988), except that a trace shows what a step wrote but not what it read.
//! Each link therefore has a length, which is greater the less certain the dependency is.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{Effect, EventId, EventKind, RunTrace};

use super::field_changes::{FieldChange, FieldChanges};
use super::{StepDescriber, kind_of_input, step_start};
use crate::explain::printed::values;

/// The length of a link to the step that sent the input, or whose work a crash undid.
pub(super) const INPUT: f64 = 0.5;
/// The length of a link to the node's last step that stored or removed a value that this step receives or sends.
const SAME_VALUE: f64 = 1.0;
/// The length of a link to the last step that changed a path which this step changes again.
const SAME_PATH: f64 = 1.5;
/// The length of a link to the last step that changed any other field, or to the step that set a timer.
pub(super) const POSSIBLE: f64 = 2.0;
/// Steps at this distance or beyond count as unrelated to the violation.
pub(super) const UNRELATED: f64 = 7.0;

/// A step has at most this many `POSSIBLE` links to fields, so that a wide state takes no more memory.
const MAX_POSSIBLE: usize = 32;

/// The steps that last changed the parts of one node's state.
#[derive(Default)]
pub(super) struct LastChanges {
    pub(super) by_path: BTreeMap<String, EventId>,
    pub(super) by_value: BTreeMap<String, EventId>,
    by_field: BTreeMap<String, EventId>,
    /// The number of fields that each step was the last to change.
    field_counts: BTreeMap<EventId, usize>,
    restart: Option<EventId>,
    disk_write: Option<EventId>,
}

impl LastChanges {
    /// Returns the steps that produced the current state, latest first.
    pub(super) fn steps(&self) -> impl Iterator<Item = EventId> + '_ {
        self.field_counts.keys().rev().take(MAX_POSSIBLE).copied().chain(self.restart)
    }

    fn record(&mut self, step: EventId, change: &FieldChange<'_>) {
        self.by_path.insert(change.path.clone(), step);
        *self.field_counts.entry(step).or_default() += 1;
        if let Some(earlier) = self.by_field.insert(change.field.clone(), step)
            && let Some(count @ 2..) = self.field_counts.remove(&earlier)
        {
            self.field_counts.insert(earlier, count - 1);
        }
    }
}

/// The dependencies between the steps of a run.
#[derive(Default)]
pub(super) struct DataFlow {
    links: BTreeMap<EventId, Vec<(EventId, f64)>>,
    /// The origins of each node's final state.
    pub(super) nodes: BTreeMap<Endpoint, LastChanges>,
    /// The steps that acted on a message although, since it was sent, one of the two nodes had restarted or another kind
    /// of input had changed the same path.
    pub(super) races: BTreeSet<EventId>,
}

impl DataFlow {
    /// Links the steps up to and including `last`.
    pub(super) fn of(
        run: &RunTrace,
        describer: &StepDescriber<'_>,
        changes: &FieldChanges<'_>,
        last: EventId,
    ) -> Self {
        let mut flow = Self::default();
        for (step, event) in (0..=last.0).map(EventId).zip(&run.events) {
            let is_step = !matches!(event.what, EventKind::Durable | EventKind::Violation { .. });
            let Some(node) = event.place.filter(|_| is_step) else { continue };
            let changed = changes.in_step(step).iter();
            let changed: Vec<_> =
                changed.filter(|it| !changes.is_counter(node, &it.field, it.new)).collect();
            if flow.is_race(run, step, &changed) {
                flow.races.insert(step);
            }
            let links = link(run, describer, step, &changed, flow.nodes.entry(node).or_default());
            flow.links.insert(step, links);
        }
        flow
    }

    fn is_race(&self, run: &RunTrace, step: EventId, changes: &[&FieldChange<'_>]) -> bool {
        let EventKind::Received(id) = run.event(step).what else { return false };
        let message = run.message(id);
        let [Some(sender), Some(receiver)] =
            [message.from, message.to].map(|it| self.nodes.get(&it))
        else {
            return false;
        };
        let has_restarted = sender.restart.max(receiver.restart) > Some(message.sent);
        let interferes = |other: &EventId| {
            *other > message.sent && kind_of_input(run, *other) != kind_of_input(run, step)
        };
        message.request.is_none()
            && changes
                .iter()
                .any(|it| has_restarted || receiver.by_path.get(&it.path).is_some_and(interferes))
    }

    /// Returns the length of the shortest chain of links to each step. Each origin has an initial distance.
    pub(super) fn distances(&self, origins: &[(EventId, f64)]) -> BTreeMap<EventId, f64> {
        fn shorten(distances: &mut BTreeMap<EventId, f64>, step: EventId, distance: f64) {
            distances.entry(step).and_modify(|known| *known = known.min(distance));
        }
        let mut distances = self.links.keys().map(|step| (*step, UNRELATED)).collect();
        for &(step, distance) in origins {
            shorten(&mut distances, step, distance);
        }
        // Links only lead to earlier steps, so one pass is enough.
        for (step, links) in self.links.iter().rev() {
            let distance = distances[step];
            for &(source, length) in links.iter().filter(|(_, it)| distance + it < UNRELATED) {
                shorten(&mut distances, source, distance + length);
            }
        }
        distances
    }
}

/// Returns the links of a step, and records its own changes in `last`.
fn link(
    run: &RunTrace,
    describer: &StepDescriber<'_>,
    step: EventId,
    changes: &[&FieldChange<'_>],
    last: &mut LastChanges,
) -> Vec<(EventId, f64)> {
    let event = run.event(step);
    let is_restart = matches!(event.what, EventKind::Start { found: Some(_) });
    let (input, source, length) = match &event.what {
        EventKind::Received(id) => (run.said(run.message(*id)), Some(run.message(*id).sent), INPUT),
        EventKind::Timer(timer) => (timer.to_string(), event.cause, POSSIBLE),
        EventKind::Start { found: Some(found) } => (found.clone(), event.before, INPUT),
        _ => (String::new(), event.cause, INPUT),
    };
    let mut links = Vec::from_iter(source.map(|it| (step_start(run, it), length)));
    let (mut used, mut stored) = (values(&input).collect::<BTreeSet<_>>(), BTreeSet::new());
    for effect in describer.all_effects(step) {
        match effect {
            Effect::Sent(id) => used.extend(values(&run.message(*id).text)),
            Effect::Write { record: text } | Effect::Checkpoint { text } => {
                used.extend(values(text));
                stored.extend(values(text));
                last.disk_write = Some(step);
            }
            Effect::Loses { text } => {
                used.extend(values(text));
                links.extend(last.disk_write.map(|it| (it, INPUT)));
            }
            _ => {}
        }
    }
    links.extend(used.iter().filter_map(|it| Some((*last.by_value.get(*it)?, SAME_VALUE))));
    let length = if is_restart { INPUT } else { SAME_PATH };
    links.extend(changes.iter().filter_map(|it| Some((*last.by_path.get(&it.path)?, length))));
    links.extend(last.steps().map(|it| (it, POSSIBLE)));

    // If a node shows no state, any of its steps may have stored its input.
    let is_opaque = last.by_path.is_empty();
    links.extend(event.before.filter(|_| is_opaque).map(|it| (step_start(run, it), POSSIBLE)));
    if is_opaque || !changes.is_empty() {
        stored.extend(values(&input));
    }
    // A value that only moves, as in a queue, keeps its origin.
    let (mut old, mut new) = (BTreeSet::new(), BTreeSet::new());
    for change in changes {
        for (set, text) in [(&mut old, change.old), (&mut new, change.new)] {
            set.extend(values(text).chain(values(&change.path).filter(|_| !text.is_empty())));
        }
        last.record(step, change);
    }
    stored.extend(old.symmetric_difference(&new));
    last.by_value.extend(stored.into_iter().map(|value| (value.to_owned(), step)));
    if is_restart {
        last.restart = Some(step);
    }
    links
}
