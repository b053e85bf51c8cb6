//! Compares the state that a node recovers after a restart with the state that it had before the crash.
//!
//! Recovery sends no message and writes no record, so this difference is the only direct sign of a field that was never
//! persisted or is restored incorrectly.

use std::collections::BTreeMap;

use super::step_start;
use sim_record::run_trace::{EventId, EventKind, RunTrace};

/// The formatted value of each field of a node's state, by path.
type Fields<'a> = BTreeMap<&'a str, &'a str>;

/// Describes the fields that differ after `restart`, such as `vote = None (was B)`. The result is empty if either state
/// was not recorded.
pub(super) fn changes(run: &RunTrace, restart: EventId) -> Vec<String> {
    let node = run.event(restart).place;
    let (mut before, mut state) = (Fields::new(), Fields::new());
    let events = (0..).map(EventId).zip(&run.events).filter(|(_, event)| event.place == node);
    for (_, event) in events.filter(|(id, _)| step_start(run, *id) <= restart) {
        if matches!(event.what, EventKind::Start { .. }) {
            before = std::mem::take(&mut state);
        }
        for change in &event.changed {
            match &change.is {
                Some(value) => state.insert(&change.path, value),
                None => state.remove(&*change.path),
            };
        }
    }
    differences(&before, &state)
}

fn differences(before: &Fields<'_>, after: &Fields<'_>) -> Vec<String> {
    if before.is_empty() || after.is_empty() {
        return Vec::new();
    }
    // A long value is recorded field by field, and a short one as a whole. A path can therefore appear or disappear
    // only because the enclosing value changed its length, which says nothing about the field itself.
    let changed = after.iter().filter_map(|(path, new)| match before.get(path) {
        Some(old) => (old != new).then(|| format!("{path} = {new} (was {old})")),
        None => (!has_parent(before, path)).then(|| format!("{path} = {new}")),
    });
    let missing =
        before.iter().filter(|(path, _)| !after.contains_key(*path) && !has_parent(after, path));
    let missing = missing.map(|(path, old)| {
        let verb = if has_child(after, path) { "changed" } else { "removed" };
        format!("{path} {verb} (was {old})")
    });
    changed.chain(missing).collect()
}

/// The characters that begin the next segment of a path.
const SEPARATORS: [char; 2] = ['.', '['];

fn has_parent(fields: &Fields<'_>, path: &str) -> bool {
    path.match_indices(SEPARATORS).any(|(end, _)| fields.contains_key(&path[..end]))
}

fn has_child(fields: &Fields<'_>, path: &str) -> bool {
    let mut suffixes = fields.range(path..).map_while(|(other, _)| other.strip_prefix(path));
    suffixes.any(|suffix| suffix.starts_with(SEPARATORS))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fields_that_differ_are_listed() {
        let before = [("term", "1"), ("vote", "B"), ("log[0]", "x"), ("log[1]", "y")].into();
        let after = [("term", "1"), ("vote", "None"), ("log[0]", "x")].into();
        assert_eq!(differences(&before, &after), ["vote = None (was B)", "log[1] removed (was y)"]);
    }

    #[test]
    fn a_value_that_is_split_on_one_side_is_reported_once() {
        let (split, whole) = ([("log[0]", "x"), ("log[1]", "y")].into(), [("log", "[x]")].into());
        assert_eq!(differences(&split, &whole), ["log = [x]"]);
        assert_eq!(differences(&whole, &split), ["log changed (was [x])"]);
    }

    #[test]
    fn a_state_that_was_not_recorded_is_not_a_loss() {
        assert!(differences(&[("term", "1")].into(), &Fields::new()).is_empty());
    }
}
