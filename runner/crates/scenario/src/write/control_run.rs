//! Writes a control run as an ordinary scenario, so that its violation can be saved, replayed and shrunk.

use sim_core::internal::fault::FaultCategory;
use sim_core::{Duration, Time};
use sim_yaml::{Node, Value, in_brackets, list, scalar};

use crate::error::ScenarioErrors;
use crate::read::source::ScenarioSource;
use crate::read::yaml::tree_of;

impl ScenarioSource {
    /// Returns the scenario of the run `standalone` with no fault, action or scripted request after `end`.
    ///
    /// `standalone` is this scenario's own text or, for a swarm, the text that lists what one seed has drawn. The differences
    /// from this scenario become overrides, so that the commands in a report reproduce the run.
    ///
    /// # Errors
    /// Fails if the text cannot be edited, for example because of an anchor.
    pub fn without_faults_after(
        &self,
        standalone: &str,
        end: Time,
    ) -> Result<Self, ScenarioErrors> {
        let (mut tree, end) = (tree_of(standalone), end.since(Time::ZERO));
        edit_list(&mut tree, "faults", |fault| end_fault(fault, end));
        edit_list(&mut tree, "script", |line| !begins_after(line, "at", end));
        tree.set("regression", None);
        let mut overrides = Vec::new();
        add_differences("", &tree_of(&self.text), &tree, &mut overrides);
        self.clone().with_overrides(&overrides)
    }
}

/// Keeps the entries of a top-level list for which `edit` returns `true`.
fn edit_list(tree: &mut Node, key: &str, edit: impl Fn(&mut Node) -> bool) {
    let mut entries = tree.get(key).map_or(&[][..], Node::items).to_vec();
    entries.retain_mut(edit);
    tree.set(key, (!entries.is_empty()).then(|| list(entries)));
}

/// Makes a fault end by `end`. Returns whether anything is left of it.
fn end_fault(fault: &mut Node, end: Duration) -> bool {
    let exact_end = || Some(scalar(format!("{}ns", end.as_nanos())));
    if let Some(when) = fault.get_mut("when") {
        if time(when, "until").is_none_or(|until| until > end) {
            when.set("until", exact_end());
        }
        return !begins_after(when, "from", end);
    }
    let at = time(fault, "at").unwrap_or_default();
    let until = time(fault, "until").or_else(|| Some(at.saturating_add(time(fault, "lasting")?)));
    if until.is_some_and(|until| until > end) {
        fault.set("lasting", None);
        fault.set("until", exact_end());
    }
    // The others may be waiting for a node that joins late.
    at < end || fault.get(FaultCategory::Start.name()).is_some()
}

fn begins_after(entry: &Node, key: &str, end: Duration) -> bool {
    time(entry, key).is_some_and(|time| time > end)
}

fn time(entry: &Node, key: &str) -> Option<Duration> {
    entry.get(key)?.text()?.parse().ok()
}

/// Appends the overrides that turn the map `old` into the map `new`. `prefix` is their path, with a final dot.
fn add_differences(prefix: &str, old: &Node, new: &Node, overrides: &mut Vec<String>) {
    let is_map = |node: &Node| matches!(node.value, Value::Map(_));
    let keys = |node| Node::entries(node).iter().filter_map(|(key, _)| key.text());
    for key in keys(old).chain(keys(new).filter(|key| old.get(key).is_none())) {
        match (old.get(key), new.get(key)) {
            (Some(old), Some(new)) if old.says_the_same_as(new) => {}
            (Some(_), _) if key == "about" && prefix.is_empty() => {}
            (Some(old), Some(new)) if is_map(old) && is_map(new) => {
                add_differences(&format!("{prefix}{key}."), old, new, overrides);
            }
            (_, Some(new)) => overrides.push(format!("{prefix}{key}={}", in_brackets(new))),
            (_, None) => overrides.push(format!("{prefix}{key}=~")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn overrides(text: &str, standalone: &str) -> Vec<String> {
        let end = Time::ZERO + Duration::from_secs(5);
        ScenarioSource::new("x.yaml", text).without_faults_after(standalone, end).unwrap().overrides
    }

    #[test]
    fn nothing_begins_or_lasts_after_the_end() {
        for (written, expected) in [
            ("faults: [{ kill: a, at: 6s }]", &["faults=~"][..]),
            ("faults: [{ pause: a, at: 1s, until: 2s }, { start: b, at: 6s }]", &[]),
            (
                "faults: [{ pause: a, at: 1s, lasting: 9s }]",
                &["faults=[{ pause: a, at: 1s, until: 5000000000ns }]"],
            ),
            (
                "faults: [{ kill: a, when: { reached: x } }, { kill: a, when: { from: 6s } }]",
                &["faults=[{ kill: a, when: { reached: x, until: 5000000000ns } }]"],
            ),
            ("script: [{ at: 1s, do: x }, { at: 6s, do: y }]", &["script=[{ at: 1s, do: x }]"]),
        ] {
            assert_eq!(overrides(written, written), expected);
        }
    }

    #[test]
    fn a_swarm_is_replaced_by_what_the_seed_has_drawn() {
        assert_eq!(
            overrides(
                "swarm: all\nrun: { chaos: 9s, seeds: 1 }",
                "run: { for: 9s, seeds: 1 }\nfaults: [{ kill: a, at: 1s }, { kill: b, at: 6s }]"
            ),
            ["swarm=~", "run.chaos=~", "run.for=9s", "faults=[{ kill: a, at: 1s }]"]
        );
    }
}
