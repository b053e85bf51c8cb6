//! Records the fields and log that a protocol highlights as extra entries in a node's state.
//!
//! | path | value |
//! |---|---|
//! | `@field NAME` | the value of a field |
//! | `@log first`, `@log last`, `@log committed` | an index |
//! | `@log INDEX` | the term of an entry, a space, and its content |
//!
//! No path of a printed state contains a space, so these cannot be mistaken for one.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::events::{Payload, Process};
use sim_core::subject::Highlights;

use super::Part;
use crate::named_environment::NamedEnvironment;
use crate::state::on_one_line;

/// A protocol's function that highlights the state of a process.
pub(super) type HighlightFn = fn(&dyn Any, &mut dyn Highlights);

/// The highlights of one process after its last step.
#[derive(Default)]
pub(super) struct HighlightState {
    values: BTreeMap<Rc<str>, Rc<str>>,
    /// The term and the hash of each log entry.
    entries: BTreeMap<u64, (u64, u64)>,
    committed: Option<u64>,
}

impl HighlightState {
    /// Highlights the state after a step, and returns the parts that have changed.
    pub(super) fn update(
        &mut self,
        highlight: HighlightFn,
        process: &Process<'_>,
        named: &NamedEnvironment,
    ) -> Vec<Part> {
        let mut update = HighlightDiff::of(self, named);
        highlight(process.state, &mut update);
        update.finish()
    }
}

/// Compares the highlights of a state with the earlier ones.
struct HighlightDiff<'a> {
    known: &'a mut HighlightState,
    named: &'a NamedEnvironment,
    /// The previous values that this update has not reported yet. Any that remain at the end have been removed.
    unnamed: BTreeMap<Rc<str>, Rc<str>>,
    changed: Vec<Part>,
}

impl<'a> HighlightDiff<'a> {
    fn of(known: &'a mut HighlightState, named: &'a NamedEnvironment) -> Self {
        let unnamed = std::mem::take(&mut known.values);
        Self { known, named, unnamed, changed: Vec::new() }
    }

    fn finish(mut self) -> Vec<Part> {
        self.changed.extend(self.unnamed.into_keys().map(|path| Part { path, is: None }));
        self.changed
    }

    fn set(&mut self, path: &str, value: &str) {
        let same = self.unnamed.remove_entry(path).filter(|(_, was)| **was == *value);
        let (path, value) = same.unwrap_or_else(|| {
            let (path, value) = (Rc::from(path), Rc::from(value));
            self.changed.push(Part { path: Rc::clone(&path), is: Some(Rc::clone(&value)) });
            (path, value)
        });
        self.known.values.insert(path, value);
    }

    fn set_entry(&mut self, index: u64, text: Option<String>) {
        let path = format!("@log {index}").into();
        self.changed.push(Part { path, is: text.map(Rc::from) });
    }
}

impl Highlights for HighlightDiff<'_> {
    fn field(&mut self, name: &str, value: &dyn Debug) {
        let printed = self.named.names.format(format_args!("{value:#?}"));
        self.set(&format!("@field {name}"), &on_one_line(&printed));
    }

    fn log<'a>(
        &mut self,
        indexes: RangeInclusive<u64>,
        committed: Option<u64>,
        entry: &dyn Fn(u64) -> Option<(u64, &'a dyn Payload)>,
    ) {
        let (first, last) = (*indexes.start(), *indexes.end());
        let commit = committed.map(|index| ("committed", index));
        for (name, index) in [("first", first), ("last", last)].into_iter().chain(commit) {
            self.set(&format!("@log {name}"), &index.to_string());
        }
        while let Some(truncated) =
            self.known.entries.last_entry().filter(|entry| *entry.key() > last)
        {
            let (index, _) = truncated.remove_entry();
            self.set_entry(index, None);
        }
        for index in indexes.rev().take(MAX_COMPARED) {
            let now = entry(index);
            let identity = now.map(|(term, content)| (term, content.content()));
            let before = match identity {
                Some(identity) => self.known.entries.insert(index, identity),
                None => self.known.entries.remove(&index),
            };
            if before != identity {
                let text = now.map(|(term, it)| format!("{term} {}", self.named.print(it)));
                self.set_entry(index, text);
            } else if Some(index) <= self.known.committed {
                // Comparing the whole log after each step would take quadratic time. A flaw that overwrites committed
                // entries replaces the end of the log too, so the loop still reaches them.
                break;
            }
        }
        self.known.committed = committed;
    }
}

/// The maximum number of log entries to compare per step. A Byzantine node can make a log end at an arbitrary index.
const MAX_COMPARED: usize = 10_000;

#[cfg(test)]
mod tests {
    use super::*;

    /// Sets the log to entries with these terms, and returns the resulting changes.
    fn step(known: &mut HighlightState, terms: &[u64], committed: u64) -> Vec<String> {
        let named = NamedEnvironment::anonymous();
        let mut update = HighlightDiff::of(known, &named);
        update.field("vote", &Some(7));
        update.log(1..=terms.len() as u64, Some(committed), &|index| {
            Some((terms[index as usize - 1], &'x'))
        });
        let line = |Part { path, is }| format!("{path}: {}", is.as_deref().unwrap_or("gone"));
        update.finish().into_iter().map(line).collect()
    }

    #[test]
    fn only_changes_are_recorded() {
        let mut known = HighlightState::default();
        let all = ["@field vote: 7", "@log first: 1", "@log last: 1", "@log committed: 0"];
        assert_eq!(step(&mut known, &[1], 0), [&all[..], &["@log 1: 1 'x'"]].concat());
        assert_eq!(step(&mut known, &[1], 0), [""; 0]);
        let appended = ["@log last: 2", "@log committed: 1", "@log 2: 1 'x'"];
        assert_eq!(step(&mut known, &[1, 1], 1), appended);
    }

    #[test]
    fn overwritten_entries_are_recorded_even_if_they_were_committed() {
        let mut known = HighlightState::default();
        step(&mut known, &[1, 2, 2, 2], 3);
        let overwritten = ["@log last: 3", "@log 4: gone", "@log 3: 3 'x'", "@log 2: 3 'x'"];
        assert_eq!(step(&mut known, &[1, 3, 3], 3), overwritten);
    }
}
