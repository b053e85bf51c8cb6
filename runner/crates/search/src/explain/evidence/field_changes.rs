//! Lists the values that each step changed, by their full paths.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::plan::Endpoint;
use sim_run::process::watch;
use sim_run::trace::run_trace::{Event, EventId, EventKind, RunTrace};

use super::step_start;
use crate::explain::printed::{field_name, leaves};

/// A field is a counter if it changes in this percentage of its node's steps, and at least `MIN_COUNT` times.
const COUNTER_PERCENT: usize = 75;
const MIN_COUNT: usize = 10;

/// A value before and after a step. It is empty while its path does not exist.
pub(super) struct FieldChange<'a> {
    pub(super) path: String,
    /// The path without its indices and keys.
    pub(super) field: String,
    pub(super) old: &'a str,
    pub(super) new: &'a str,
}

/// The changes of a run. A first start has none, and a restart is compared with the state before the crash.
#[derive(Default)]
pub(super) struct FieldChanges<'a> {
    by_step: BTreeMap<EventId, Vec<FieldChange<'a>>>,
    /// For each node, the number of its steps, and of those that changed each field.
    counts: BTreeMap<Endpoint, (usize, BTreeMap<String, usize>)>,
}

impl<'a> FieldChanges<'a> {
    pub(super) fn of(run: &'a RunTrace) -> Self {
        let (mut all, mut states) = (Self::default(), BTreeMap::new());
        for (id, event) in (0..).map(EventId).zip(&run.events) {
            watch::cancellation_point();
            let Some(node) = event.place else { continue };
            let (step, (steps, fields)) =
                (step_start(run, id), all.counts.entry(node).or_default());
            *steps += usize::from(step == id);
            if event.changed.is_empty() {
                continue;
            }
            let input = &run.event(step).what;
            let changes = apply(
                states.entry(node).or_default(),
                event,
                matches!(input, EventKind::Start { .. }),
            );
            if !matches!(input, EventKind::Start { found: None }) {
                for field in changes.iter().map(|it| &it.field).collect::<BTreeSet<_>>() {
                    *fields.entry(field.clone()).or_default() += 1;
                }
                all.by_step.insert(step, changes);
            }
        }
        all
    }

    pub(super) fn in_step(&self, step: EventId) -> &[FieldChange<'a>] {
        self.by_step.get(&step).map_or(&[], Vec::as_slice)
    }

    /// Returns the number of steps in which a field changed.
    pub(super) fn count(&self, node: Endpoint, field: &str) -> usize {
        self.counts.get(&node).and_then(|(_, fields)| fields.get(field)).copied().unwrap_or(0)
    }

    /// Whether a field holds a number that changes in nearly every step, such as a statistic or the current time.
    pub(super) fn is_counter(&self, node: Endpoint, field: &str, value: &str) -> bool {
        let count = self.count(node, field);
        value.starts_with(|letter: char| letter.is_ascii_digit())
            && !value.contains(' ')
            && count >= MIN_COUNT
            && 100 * count >= COUNTER_PERCENT * self.counts[&node].0
    }
}

/// Updates a node's state. The trace records a short struct as one value, whose fields must not hide each other.
fn apply<'a>(
    state: &mut BTreeMap<&'a str, &'a str>,
    event: &'a Event,
    is_whole_state: bool,
) -> Vec<FieldChange<'a>> {
    let mut replaced = if is_whole_state { std::mem::take(state) } else { BTreeMap::new() };
    let mut pairs = BTreeMap::<String, (&str, &str)>::new();
    for change in &event.changed {
        replaced.extend(state.remove_entry(&*change.path));
        let Some(value) = change.is.as_deref() else { continue };
        state.insert(&change.path, value);
        pairs.extend(leaves(&change.path, value).into_iter().map(|(path, new)| (path, ("", new))));
    }
    for (path, old) in replaced.into_iter().flat_map(|(path, value)| leaves(path, value)) {
        pairs.entry(path).or_default().0 = old;
    }
    // When a value grows, the trace replaces its path with those of its parts, which is not a removal.
    let added = pairs.iter().filter(|(_, (old, _))| old.is_empty());
    let parents = added
        .flat_map(|(path, _)| path.match_indices(['.', '[']).map(|(at, _)| path[..at].to_owned()));
    let parents: BTreeSet<String> = parents.collect();
    let changed = pairs
        .into_iter()
        .filter(|(path, (old, new))| old != new && !(new.is_empty() && parents.contains(path)));
    changed
        .map(|(path, (old, new))| FieldChange { field: field_name(&path), path, old, new })
        .collect()
}
