//! Records a node's highlights, which are the fields and log entries that its protocol selects for display. They are
//! stored as extra entries of the node's state:
//!
//! | path | value |
//! |---|---|
//! | `@field NAME` | the value of a field |
//! | `@log first`, `@log last`, `@log committed` | an index |
//! | `@log INDEX` | the term of an entry, a space, and its content |
//!
//! These paths cannot collide with those of ordinary state fields, which never contain a space.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::events::{Payload, ProcessView};
use sim_core::subject::StateSummaryWriter;

use super::StateFieldChange;
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::state::on_one_line;

/// A function, supplied by the protocol, that reports which fields and log entries of a node's state to display.
pub(super) type DisplayedStateFn = fn(&dyn Any, &mut dyn StateSummaryWriter);

/// The displayed fields and log entries of one process, as of its most recent step.
#[derive(Default)]
pub(super) struct DisplayedState {
    values: BTreeMap<Rc<str>, Rc<str>>,
    /// The term and the hash of each log entry.
    entries: BTreeMap<u64, (u64, u64)>,
    committed: Option<u64>,
}

impl DisplayedState {
    /// Reads the displayed fields and log entries after a step, and returns those that have changed.
    pub(super) fn update(
        &mut self,
        highlight: DisplayedStateFn,
        process: &ProcessView<'_>,
        environment: &EnvironmentWithNames,
    ) -> Vec<StateFieldChange> {
        let mut update = StateChangeCollector::of(self, environment);
        highlight(process.state, &mut update);
        update.finish()
    }
}

/// Receives the fields and log entries that a protocol reports for display, and collects the changes since the previous
/// step.
struct StateChangeCollector<'a> {
    known: &'a mut DisplayedState,
    environment: &'a EnvironmentWithNames,
    /// The values from the previous step that the protocol has not yet reported in this update. A value that is still
    /// here when the update ends no longer exists in the node's state.
    unreported: BTreeMap<Rc<str>, Rc<str>>,
    changed: Vec<StateFieldChange>,
}

impl<'a> StateChangeCollector<'a> {
    fn of(known: &'a mut DisplayedState, environment: &'a EnvironmentWithNames) -> Self {
        let unreported = std::mem::take(&mut known.values);
        Self { known, environment, unreported, changed: Vec::new() }
    }

    fn finish(mut self) -> Vec<StateFieldChange> {
        self.changed
            .extend(self.unreported.into_keys().map(|path| StateFieldChange { path, is: None }));
        self.changed
    }

    fn set(&mut self, path: &str, value: &str) {
        let same = self.unreported.remove_entry(path).filter(|(_, was)| **was == *value);
        let (path, value) = same.unwrap_or_else(|| {
            let (path, value) = (Rc::from(path), Rc::from(value));
            self.changed
                .push(StateFieldChange { path: Rc::clone(&path), is: Some(Rc::clone(&value)) });
            (path, value)
        });
        self.known.values.insert(path, value);
    }

    fn set_entry(&mut self, index: u64, text: Option<String>) {
        let path = format!("@log {index}").into();
        self.changed.push(StateFieldChange { path, is: text.map(Rc::from) });
    }
}

impl StateSummaryWriter for StateChangeCollector<'_> {
    fn field(&mut self, name: &str, value: &dyn Debug) {
        let printed = self.environment.names.format(format_args!("{value:#?}"));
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
                let text = now
                    .map(|(term, content)| format!("{term} {}", self.environment.print(content)));
                self.set_entry(index, text);
            } else if Some(index) <= self.known.committed {
                // We scan backwards and stop at the first committed entry that is unchanged, because comparing the
                // whole log after every step would take quadratic time. This does not hide bugs that overwrite a
                // committed entry: all later entries are replaced as well, so the scan still reaches it.
                break;
            }
        }
        self.known.committed = committed;
    }
}

/// The maximum number of log entries to compare in one step. The limit is needed because a Byzantine node can make a
/// log's last index arbitrarily large.
const MAX_COMPARED: usize = 10_000;

#[cfg(test)]
mod tests {
    use super::*;

    /// Reports a log whose entries have the given terms, and returns the changes that are detected.
    fn step(known: &mut DisplayedState, terms: &[u64], committed: u64) -> Vec<String> {
        let environment = EnvironmentWithNames::anonymous();
        let mut update = StateChangeCollector::of(known, &environment);
        update.field("vote", &Some(7));
        update.log(1..=terms.len() as u64, Some(committed), &|index| {
            Some((terms[index as usize - 1], &'x'))
        });
        let line =
            |StateFieldChange { path, is }| format!("{path}: {}", is.as_deref().unwrap_or("gone"));
        update.finish().into_iter().map(line).collect()
    }

    #[test]
    fn only_changes_are_recorded() {
        let mut known = DisplayedState::default();
        let all = ["@field vote: 7", "@log first: 1", "@log last: 1", "@log committed: 0"];
        assert_eq!(step(&mut known, &[1], 0), [&all[..], &["@log 1: 1 'x'"]].concat());
        assert_eq!(step(&mut known, &[1], 0), [""; 0]);
        let appended = ["@log last: 2", "@log committed: 1", "@log 2: 1 'x'"];
        assert_eq!(step(&mut known, &[1, 1], 1), appended);
    }

    #[test]
    fn overwritten_entries_are_recorded_even_if_they_were_committed() {
        let mut known = DisplayedState::default();
        step(&mut known, &[1, 2, 2, 2], 3);
        let overwritten = ["@log last: 3", "@log 4: gone", "@log 3: 3 'x'", "@log 2: 3 'x'"];
        assert_eq!(step(&mut known, &[1, 3, 3], 3), overwritten);
    }
}
