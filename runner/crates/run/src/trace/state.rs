//! Reads the state of a process as a tree of fields, in order to display it or to compare it with another state.
//!
//! Each state is parsed from its `{:#?}` output, as a [`DebugTree`].

mod buffers;
mod diff;
mod fields;
mod history;
mod outline;

use std::rc::Rc;

use sim_core::internal::debug_tree::DebugTree;
use sim_text::words::clipped;

pub(crate) use self::buffers::with_short_buffers;
pub use self::diff::{Edit, StateChange, changes, differing_leaves, field_of};
pub(crate) use self::fields::{Replaced, SplitState};
pub use self::history::StateHistory;
pub use self::outline::outline;

/// The state of a process before and after a step.
#[derive(Clone)]
pub struct StateTransition {
    pub(crate) before: Rc<str>,
    pub(crate) after: Rc<str>,
}

impl StateTransition {
    /// Formats the complete state as it was before the step, with one field per line.
    pub fn all_before(&self) -> Vec<String> {
        let line = |(path, is): (String, String)| format!("{path} {is}").trim_start().into();
        parts(&self.before).into_iter().map(line).collect()
    }

    /// Describes each change, as in `commit 3 -> 4` or `log[3] removed: x`.
    pub fn lines(&self) -> Vec<String> {
        changes(&self.before, &self.after).iter().map(ToString::to_string).collect()
    }
}

/// Flattens a formatted state into (path, value) pairs. Long values are split recursively, so that appending to a large
/// log only adds one pair.
fn parts(printed: &str) -> Vec<(String, String)> {
    let mut parts = Vec::new();
    add_parts("", &DebugTree::parse(printed), &mut parts);
    parts
}

/// Collapses a pretty-printed value onto one line, in the same way as `parts`.
pub(crate) fn on_one_line(printed: &str) -> String {
    clipped(&DebugTree::parse(printed).short_with_name(), MAX_VALUE_LENGTH)
}

/// Adds a (path, value) pair for each field, recursing into fields that are too long.
fn add_parts(path: &str, value: &DebugTree<'_>, parts: &mut Vec<(String, String)>) {
    if let Some(text) = unsplit(path, value) {
        return parts.push((path.into(), text));
    }
    for (number, item) in value.children.iter().enumerate() {
        add_parts(&child_path(path, item, number), item, parts);
    }
}

/// Formats a value on one line, unless it is to be split into its fields.
fn unsplit(path: &str, value: &DebugTree<'_>) -> Option<String> {
    let short = match path {
        _ if value.children.is_empty() => value.short(),
        "" => return None,
        _ => value.short_within(SPLIT_ABOVE)?,
    };
    Some(clipped(&short, MAX_VALUE_LENGTH))
}

fn child_path(path: &str, item: &DebugTree<'_>, number: usize) -> String {
    match (path, &*item.name) {
        (_, "") => format!("{path}[{number}]"),
        ("", name) => name.into(),
        (path, name) => format!("{path}.{name}"),
    }
}

/// Values longer than this are split into their fields.
const SPLIT_ABOVE: usize = 60;
/// Values that cannot be split are truncated to this length.
const MAX_VALUE_LENGTH: usize = 240;

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::fmt;

    use super::*;

    #[test]
    fn nested_fields_are_distinct_but_the_items_of_a_collection_are_not() {
        let paths = ["primary.waiting[2].id", "primary.acknowledged", "next.B", "votes member"];
        assert_eq!(
            paths.map(field_of),
            ["primary.waiting", "primary.acknowledged", "next", "votes"]
        );
    }

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are only read through `Debug`")]
    struct SampleNodeState {
        term: u64,
        vote: Option<SampleNodeId>,
        role: Role,
        log: Vec<LogEntry>,
        values: BTreeMap<SampleNodeId, u64>,
    }

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are only read through `Debug`")]
    enum Role {
        Follower,
        Candidate { votes: BTreeSet<SampleNodeId> },
        Leader { others: Vec<FollowerProgress> },
    }

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are only read through `Debug`")]
    struct FollowerProgress {
        next: u64,
        matched: u64,
        in_flight: &'static str,
    }

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are only read through `Debug`")]
    struct LogEntry {
        term: u64,
        what: &'static str,
    }

    #[derive(PartialEq, Eq, PartialOrd, Ord)]
    struct SampleNodeId(u32);

    impl fmt::Debug for SampleNodeId {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "n{}", self.0)
        }
    }

    fn node() -> SampleNodeState {
        let (log, values) = (Vec::new(), BTreeMap::new());
        SampleNodeState { term: 3, vote: None, role: Role::Follower, log, values }
    }

    fn change(before: &impl fmt::Debug, after: &impl fmt::Debug) -> StateTransition {
        let printed = |state: &dyn fmt::Debug| format!("{state:#?}").into();
        StateTransition { before: printed(before), after: printed(after) }
    }

    fn entries(count: u64) -> Vec<LogEntry> {
        (1..=count).map(|term| LogEntry { term, what: "a: text, with [brackets" }).collect()
    }

    #[test]
    fn a_step_that_changes_nothing_says_nothing() {
        assert_eq!(change(&node(), &node()).lines(), [""; 0]);
    }

    #[test]
    fn fields_that_changed_are_named() {
        let votes = BTreeSet::from([SampleNodeId(0), SampleNodeId(2)]);
        let after = SampleNodeState {
            term: 4,
            vote: Some(SampleNodeId(0)),
            role: Role::Candidate { votes },
            ..node()
        };
        let expected =
            ["term 3 -> 4", "vote none -> n0", "role Follower -> Candidate { votes: {n0, n2} }"];
        assert_eq!(change(&node(), &after).lines(), expected);
        let votes = BTreeSet::from([SampleNodeId(0), SampleNodeId(2), SampleNodeId(3)]);
        let more = SampleNodeState {
            term: 4,
            vote: Some(SampleNodeId(0)),
            role: Role::Candidate { votes },
            ..node()
        };
        let expected = ["role Candidate { votes: {n0, n2} } -> Candidate { votes: {n0, n2, n3} }"];
        let diff = change(&after, &more).lines().join(" ");
        assert!(diff == expected[0] || diff == "role.votes {n0, n2} -> {n0, n2, n3}", "{diff}");
    }

    #[test]
    fn a_nested_change_is_named_by_its_path() {
        let others = |matched| {
            let one = |matched| FollowerProgress {
                next: 9,
                matched,
                in_flight: "nothing, as far as is known",
            };
            Role::Leader { others: vec![one(1), one(matched), one(3)] }
        };
        let before = SampleNodeState { role: others(2), ..node() };
        let after = SampleNodeState { role: others(7), ..node() };
        assert_eq!(change(&before, &after).lines(), ["role.others[1].matched 2 -> 7"]);
    }

    #[test]
    fn added_and_removed_items_are_listed_one_by_one() {
        let before = SampleNodeState { log: entries(3), ..node() };
        let after = SampleNodeState {
            log: entries(4),
            values: BTreeMap::from([(SampleNodeId(7), 1)]),
            ..node()
        };
        let entry = "log[3] added: LogEntry { term: 4, what: \"a: text, with [brackets\" }";
        assert_eq!(change(&before, &after).lines(), [entry, "values {} -> {n7: 1}"]);
        let back = change(&after, &before).lines();
        assert_eq!(back[0], entry.replace("added", "removed"));
        let many = |last| SampleNodeState {
            values: (0..40).chain([last]).map(|n| (SampleNodeId(n), 1)).collect(),
            ..node()
        };
        assert_eq!(
            change(&many(41), &many(42)).lines(),
            ["values.n41 removed: 1", "values.n42 added: 1"]
        );
    }

    #[test]
    fn maps_are_compared_by_key_whatever_the_type_of_the_key() {
        fn added<K: Ord + fmt::Debug>(key: fn(u32) -> K) -> (Vec<String>, Vec<String>) {
            let map = |first| (first..30).map(|n| (key(n), Some(n))).collect::<BTreeMap<_, _>>();
            let change = change(&map(11), &map(10));
            let before = parts(&change.before);
            let new = parts(&change.after).into_iter().filter(|part| !before.contains(part));
            (change.lines(), new.map(|(path, _)| path).collect())
        }
        let tuples = added(|n| ("vote", SampleNodeId(n)));
        assert_eq!(tuples.0, ["(\"vote\", n10) added: 10"]);
        assert_eq!(tuples.1, ["(\"vote\", n10)"]);
        assert_eq!(added(|n| format!("a: \"{n}")).1, [r#""a: \"10""#]);
    }

    #[test]
    fn the_changes_to_a_collection_are_bounded_and_hide_no_other_field() {
        let values = BTreeMap::from([(SampleNodeId(7), 1)]);
        let lines =
            change(&node(), &SampleNodeState { log: entries(100), values, ..node() }).lines();
        assert_eq!(lines[64..], ["log has 36 more changes", "values {} -> {n7: 1}"]);
    }

    #[test]
    fn a_full_state_has_one_field_per_line() {
        let state = SampleNodeState { vote: Some(SampleNodeId(1)), log: entries(2), ..node() };
        let diff = change(&state, &state).all_before();
        let entry = |n| {
            format!("log[{}] LogEntry {{ term: {n}, what: \"a: text, with [brackets\" }}", n - 1)
        };
        let expected = ["term 3", "vote n1", "role Follower", &entry(1), &entry(2), "values {}"];
        assert_eq!(diff, expected);
    }

    #[test]
    fn a_state_of_one_line_is_compared_as_a_whole() {
        struct SingleLineState(u32);
        impl fmt::Debug for SingleLineState {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "leader of term {}, commit: 3", self.0)
            }
        }
        let diff = change(&SingleLineState(1), &SingleLineState(2));
        let expected = ["leader of term 1, commit: 3 -> leader of term 2, commit: 3"];
        assert_eq!(diff.lines(), expected);
        assert_eq!(diff.all_before(), ["leader of term 1, commit: 3"]);
    }

    #[test]
    fn malformed_output_does_not_panic() {
        for strange in ["", "\n", "}", "a {\n", "(\n[\n{\n", "    x\ny: 1\n}", "a: b: c,\n  ]\n,"] {
            let diff =
                StateTransition { before: strange.into(), after: "A {\n    b: 1,\n}".into() };
            let _ = (diff.lines(), diff.all_before());
            let back = StateTransition { before: diff.after, after: diff.before };
            let _ = (back.lines(), back.all_before());
        }
    }
}
