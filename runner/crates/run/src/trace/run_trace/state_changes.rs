//! Records how each step changes the state of a process.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::Time;
use sim_text::words::many;

use crate::trace::state::{self, Replaced, SplitState};

/// The number of new values that a step records for one field, such as a log, and for the whole state.
const MAX_PER_FIELD: usize = 256;
const MAX_PER_STEP: usize = 4 * MAX_PER_FIELD;

/// Replaces a value that has changed beyond these limits, so that no view shows the old one as current. It is also the
/// path of an entry that counts the missing values.
const NOT_RECORDED: &str = "(not recorded)";

/// The path of an entry that exists while a process has taken steps since its state was recorded. Its value is the time
/// of that state, in nanoseconds.
const RECORDED_AT: &str = "@state recorded";

/// A field of a node's state that was added, changed or removed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateFieldChange {
    /// The path of the field, such as `commit` or `log[3].term`.
    pub path: Rc<str>,
    /// The new value, or `None` if the field was removed.
    pub is: Option<Rc<str>>,
}

/// Remembers the last state of one process, in order to report which fields each step changes.
#[derive(Default)]
pub(super) struct StateTracker {
    split: SplitState,
    parts: BTreeMap<Rc<str>, TrackedValue>,
    /// Whether several parts have the same path, as with a handwritten `Debug` that repeats a label.
    has_repeated_path: bool,
    /// The number of values that the changes so far do not show.
    missing: usize,
    recorded_at: Time,
    /// Whether a step has been skipped since then.
    is_outdated: bool,
}

struct TrackedValue {
    text: Rc<str>,
    shown: Shown,
}

impl TrackedValue {
    fn is_missing(&self) -> bool {
        self.shown != Shown::Value
    }
}

/// What the changes so far say about a path.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shown {
    Nothing,
    Placeholder,
    Value,
}

impl StateTracker {
    /// Records the process's new state, given as its `Debug` output. Returns the fields that changed, in the order in
    /// which they were printed. A recorded value is followed by at most one placeholder and one removal, so the limits
    /// on values also bound the size of the trace.
    pub(super) fn becomes(&mut self, printed: String, time: Time) -> Vec<StateFieldChange> {
        let mut changed = self.changes_to(printed);
        self.recorded_at = time;
        if std::mem::take(&mut self.is_outdated) {
            changed.push(StateFieldChange { path: RECORDED_AT.into(), is: None });
        }
        changed
    }

    /// Marks the recorded state as outdated, so that no view shows it as current.
    pub(super) fn skip_step(&mut self) -> Option<StateFieldChange> {
        let is_first = !std::mem::replace(&mut self.is_outdated, true);
        is_first.then(|| StateFieldChange {
            path: RECORDED_AT.into(),
            is: Some(self.recorded_at.as_nanos().to_string().into()),
        })
    }

    fn changes_to(&mut self, printed: String) -> Vec<StateFieldChange> {
        let Some(Replaced { old, mut new }) = self.split.update(printed) else { return Vec::new() };
        let mut old: BTreeMap<_, _> =
            old.iter().filter_map(|path| self.parts.remove_entry(path)).collect();
        // The value of a repeated path depends on all parts that have it, including those that have not changed.
        let mut missing = if std::mem::take(&mut self.has_repeated_path)
            || new.iter().any(|(path, _)| self.parts.contains_key(path))
        {
            old.append(&mut self.parts);
            new = self.split.parts();
            0
        } else {
            self.missing - old.values().filter(|was| was.is_missing()).count()
        };
        let mut step = StepChanges::default();
        for (path, text) in new {
            let (path, value) = match old.remove_entry(&path) {
                Some((path, was)) if was.text == text => (path, was),
                Some((path, was)) => step.add(path, text, was.shown),
                None => step.add(path, text, Shown::Nothing),
            };
            missing += usize::from(value.is_missing());
            self.has_repeated_path |= self.parts.insert(path, value).is_some();
        }
        let gone = old.into_iter().filter(|(_, was)| was.shown != Shown::Nothing);
        step.changed.extend(gone.map(|(path, _)| StateFieldChange { path, is: None }));
        if std::mem::replace(&mut self.missing, missing) != missing {
            let is = (missing > 0).then(|| many(missing as u64, "value").into());
            step.changed.push(StateFieldChange { path: NOT_RECORDED.into(), is });
        }
        step.changed
    }
}

/// The changes of one step.
#[derive(Default)]
struct StepChanges {
    changed: Vec<StateFieldChange>,
    values: usize,
    values_by_field: BTreeMap<String, usize>,
}

impl StepChanges {
    fn add(&mut self, path: Rc<str>, text: Rc<str>, was: Shown) -> (Rc<str>, TrackedValue) {
        let of_field = self.values_by_field.entry(state::field_of(&path).into()).or_default();
        let mut record =
            |is| self.changed.push(StateFieldChange { path: Rc::clone(&path), is: Some(is) });
        let shown = if *of_field < MAX_PER_FIELD && self.values < MAX_PER_STEP {
            *of_field += 1;
            self.values += 1;
            record(Rc::clone(&text));
            Shown::Value
        } else if was == Shown::Value {
            record(NOT_RECORDED.into());
            Shown::Placeholder
        } else {
            was
        };
        (path, TrackedValue { text, shown })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_records_few_values_and_leaves_no_stale_one() {
        let mut tracker = StateTracker::default();
        let mut step = |table: &[u32]| -> Vec<String> {
            let changed = tracker.becomes(format!("{:#?}", (table, table[0])), Time::ZERO);
            changed
                .iter()
                .map(|it| format!("{} {}", it.path, it.is.as_deref().unwrap_or("gone")))
                .collect()
        };
        let mut table = [0; 1_000];
        assert_eq!(step(&table)[MAX_PER_FIELD..], ["[1] 0", "(not recorded) 744 values"]);
        table[900] = 5;
        assert_eq!(step(&table), ["[0][900] 5", "(not recorded) 743 values"]);
        let expected = ["[0][900] (not recorded)", "[1] 1", "(not recorded) 744 values"];
        assert_eq!(step(&[1; 1_000])[MAX_PER_FIELD..], expected);
        assert_eq!(step(&[1; MAX_PER_FIELD]), ["[0][900] gone", "(not recorded) gone"]);
    }

    #[test]
    fn a_repeated_path_has_its_last_value() {
        let (mut tracker, mut shown) = (StateTracker::default(), BTreeMap::new());
        for (printed, last) in
            [("b: 0\na: 1", "1"), ("a: 2\na: 1", "1"), ("a: 3\na: 1", "1"), ("a: 3\nb: 1", "3")]
        {
            let changed = tracker.becomes(printed.into(), Time::ZERO);
            shown.extend(changed.into_iter().map(|change| (change.path, change.is)));
            assert_eq!(shown["a"].as_deref(), Some(last), "{printed}");
        }
    }
}
