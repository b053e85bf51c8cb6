//! Entries that a user adds to a scenario interactively: faults, requests and overridden decisions.

use std::fmt;

use sim_core::{Duration, Time};
use sim_yaml::{Node, document, in_brackets, list, map, scalar};

use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::model::ending::disabled_section;
use crate::model::fault_types::FaultTypeDefinition;
use crate::read::source::ScenarioSource;
use crate::read::yaml;
use crate::read::yaml::tree_of;
use crate::write::case::key_order;
use crate::write::faults::allow_overlapping_outages;
use crate::write::schedule_entry::{ScheduleEntryFields, as_node};

/// A fault, request or decision that the user adds to a scenario interactively.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AddedScenarioEntry {
    /// The name of the scenario list to which the entry is added. Must be one of [`LISTS`].
    pub to: &'static str,
    /// The entry in YAML: `{ crash: A, at: 2s }`. Braces may be left out. An entry for `schedule` may have an `at` too,
    /// which says when the decision takes effect and is not written to the scenario.
    pub entry: String,
}

/// The scenario lists to which entries can be added.
pub const LISTS: [&str; 3] = ["faults", "script", "schedule"];

impl AddedScenarioEntry {
    /// Creates a `schedule` entry that overrides one of the simulator's random decisions.
    pub fn decision(entry: &ScheduleEntryFields) -> Self {
        Self { to: "schedule", entry: in_brackets(&as_node(entry)) }
    }

    /// Lets the entry take effect at `time`, unless it specifies a time or a trigger.
    #[must_use]
    pub fn or_at(self, time: Time) -> Self {
        // Keep an invalid entry as it is. Its error is reported later, when it is added to the scenario.
        let Ok(mut node) = self.read() else { return self };
        if ["at", "when"].iter().all(|key| node.get(key).is_none()) {
            node.set("at", Some(scalar(time.since(Time::ZERO).to_string())));
        }
        Self { entry: in_brackets(&node), ..self }
    }

    /// Returns the value of a key, if the entry has one that is a scalar.
    pub fn get(&self, key: &str) -> Option<String> {
        self.read().ok()?.get(key)?.text().map(String::from)
    }

    /// Returns the first key and its value, such as `crash: A`.
    pub fn subject(&self) -> String {
        let first = self.read().ok().and_then(|node| {
            let (key, value) = node.entries().first()?;
            Some(format!("{}: {}", key.text()?, value.text()?))
        });
        first.unwrap_or_else(|| self.to_string())
    }

    /// Returns the time before which the entry has no effect. That is the start of the run, unless it has an `at`.
    pub fn start(&self) -> Time {
        Time::ZERO.saturating_add(self.length("at").unwrap_or_default())
    }

    /// Returns the time at which a fault ends or a delayed message arrives, or else the [start](Self::start).
    pub fn end(&self) -> Time {
        let arrival = || self.start().saturating_add(self.length("delay").unwrap_or_default());
        self.length("until").map_or_else(arrival, |until| Time::ZERO.saturating_add(until))
    }

    /// If this is a permanent fault, returns a copy that ends after `length`.
    pub fn ending_after(&self, length: Duration) -> Option<Self> {
        let mut node = self.read().ok().filter(|_| self.to == "faults")?;
        if node.get("until").is_some() || FaultTypeDefinition::is_instant_entry(&node) {
            return None;
        }
        let until = length_of(&node, "at")?.saturating_add(length);
        node.set("until", Some(scalar(until.to_string())));
        Some(Self { to: self.to, entry: in_brackets(&node) })
    }

    fn length(&self, key: &str) -> Option<Duration> {
        length_of(&self.read().ok()?, key)
    }

    /// Parses the entry as a YAML map.
    fn read(&self) -> Result<Node, ScenarioDiagnostic> {
        let wrong = |what: &str| {
            Err(ScenarioDiagnostic::new(what).help("write an entry such as { crash: A, at: 2s }"))
        };
        let typed = self.entry.trim();
        let bracketed =
            if typed.starts_with('{') { typed.to_owned() } else { format!("{{ {typed} }}") };
        match yaml::parse(&bracketed) {
            Ok(node) if node.entries().is_empty() => {
                wrong("the entry must contain at least one key")
            }
            Ok(node) => Ok(node),
            Err(_) => wrong("the entry is not valid YAML"),
        }
    }
}

impl fmt::Display for AddedScenarioEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entry = self.entry.trim();
        let inside = entry.strip_prefix('{').and_then(|entry| entry.strip_suffix('}'));
        f.write_str(inside.unwrap_or(entry).trim())
    }
}

impl ScenarioSource {
    /// Returns the scenario with these entries appended to their lists.
    ///
    /// A new `schedule` entry replaces any existing entry for the same message, timer or random choice. Faults that
    /// take a node down are allowed to overlap. A request through a node that has no client gets `late_client`, so that
    /// the other clients keep their numbers. YAML comments are not preserved.
    ///
    /// # Errors
    ///
    /// Returns an error if an entry is not valid YAML.
    ///
    /// # Panics
    /// If the text is not a valid scenario.
    pub fn with_added(&self, added: &[AddedScenarioEntry]) -> Result<Self, ScenarioErrors> {
        let mut tree = tree_of(&self.text);
        for one in added {
            let mut entry =
                one.read().map_err(|problem| ScenarioErrors::file(&one.entry, problem))?;
            let mut entries = tree.get(one.to).map_or(&[][..], Node::items).to_vec();
            if one.to == "schedule" {
                entry.set("at", None);
                entries.retain(|known| !decides_the_same(known, &entry));
            }
            if one.to == "script" && needs_late_client(&entry, &entries) {
                entry.set("late_client", Some(scalar("true")));
            }
            entries.push(entry);
            if one.to == "faults" {
                allow_overlapping_outages(&mut entries);
            }
            tree.set(one.to, Some(list(entries)));
        }
        Ok(self.written(&tree))
    }

    /// Returns the scenario with its ending disabled.
    pub fn without_ending(&self) -> Self {
        // Any errors are reported when the scenario is compiled.
        let Ok(mut tree) = yaml::parse(&self.text) else { return self.clone() };
        let run = tree.get("run").filter(|run| !run.entries().is_empty());
        let mut run = run.cloned().unwrap_or_else(|| map([]));
        run.set("ending", Some(disabled_section()));
        tree.set("run", Some(run));
        Self { text: document(tree.entries()), ..self.clone() }
    }

    pub(super) fn written(&self, tree: &Node) -> Self {
        let mut entries = tree.entries().to_vec();
        entries.sort_by_key(|(key, _)| key_order(key));
        Self { text: document(&entries), ..self.clone() }
    }
}

/// Parses the value of `key` as a duration.
pub(super) fn length_of(entry: &Node, key: &str) -> Option<Duration> {
    entry.get(key)?.text()?.parse().ok()
}

/// Returns whether `line` would give its node a first client, and has no key that rules out `late_client`.
fn needs_late_client(line: &Node, script: &[Node]) -> bool {
    let Some(node) = line.get("through") else { return false };
    let creates_client = |other: &Node| {
        other.get("through").is_some_and(|through| through.text() == node.text())
            && other.get("late_client").and_then(Node::boolean) != Some(true)
    };
    ["by", "expect", "when"].iter().all(|key| line.get(key).is_none())
        && !script.iter().any(creates_client)
}

/// Returns whether two schedule entries override the same decision. An entry's first key-value pair identifies the
/// decision.
fn decides_the_same(one: &Node, other: &Node) -> bool {
    match (one.entries().first(), other.entries().first()) {
        (Some((key, about)), Some((other_key, other_about))) => {
            key.says_the_same_as(other_key) && about.says_the_same_as(other_about)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(text: &str, added: &[(&'static str, &str)]) -> Result<String, ScenarioErrors> {
        let added = added.iter().map(|&(to, entry)| AddedScenarioEntry { to, entry: entry.into() });
        let added: Vec<AddedScenarioEntry> = added.collect();
        Ok(ScenarioSource::new("ring.yaml", text).with_added(&added)?.text)
    }

    #[test]
    fn entries_are_added_at_the_end_of_their_list() {
        let text = "protocol: ring\nfaults:\n  - { cut: A -> B, at: 1s }\n";
        let text = with(text, &[("faults", "crash: A, at: 2s"), ("script", "{ do: x, at: 3s }")]);
        let text = text.expect("both are YAML");
        let tree = tree_of(&text);
        let faults = tree.get("faults").map_or(&[][..], Node::items);
        assert_eq!(faults.len(), 2, "{text}");
        assert_eq!(faults[1].get("crash").and_then(Node::text), Some("A"), "{text}");
        assert_eq!(faults[1].get("allow_overlap").and_then(Node::text), Some("true"), "{text}");
        assert_eq!(tree.get("script").map_or(0, |script| script.items().len()), 1, "{text}");
    }

    #[test]
    fn the_last_decision_about_a_message_counts() {
        let lost = ("schedule", "message: A -> B Vote#1, drop: true");
        let late = ("schedule", "message: A -> B Vote#1, delay: 5ms");
        let other = ("schedule", "message: A -> B Vote#2, drop: true");
        let text = with("protocol: raft\n", &[lost, other, late]).expect("all are YAML");
        let tree = tree_of(&text);
        let schedule = tree.get("schedule").map_or(&[][..], Node::items);
        assert_eq!(schedule.len(), 2, "{text}");
        assert_eq!(schedule[1].get("delay").and_then(Node::text), Some("5ms"), "{text}");
    }

    #[test]
    fn an_entry_must_be_a_map() {
        for entry in ["", "{", "{}", "crash: [A"] {
            let refused = with("protocol: raft\n", &[("faults", entry)]);
            assert!(refused.is_err(), "`{entry}` was taken: {refused:?}");
        }
    }
}
