//! The nodes and operations that are involved in a violation.

use std::collections::BTreeSet;

use sim_core::Time;
use sim_core::world::Endpoint;

use super::{Effect, EventId, EventKind, RunTrace};

impl RunTrace {
    /// The events that are directly involved in the violation, with labels. These are the completions of the operations
    /// that it names (or otherwise the last role change of each node that it names), and the event where it was
    /// detected.
    #[must_use]
    pub fn suspects(&self) -> Vec<(String, EventId)> {
        let Some(violation) = self.violation else { return Vec::new() };
        let blamed = self.operations.iter().filter(|operation| operation.is_blamed);
        let mut ends: Vec<(String, EventId)> = blamed
            .map(|operation| {
                (operation.id.to_string(), operation.completed.unwrap_or(operation.invoked))
            })
            .collect();
        ends.sort_by_key(|(_, id)| *id);
        let seen = self.event(violation);
        if !ends.is_empty() {
            // History violations are found after the run and have no location. All others are found at a node.
            ends.extend(seen.place.map(|place| (self.name(place), violation)));
            return ends;
        }
        let message = match &seen.what {
            EventKind::Violation { message, .. } => message.as_str(),
            _ => "",
        };
        let name = seen.place.map_or_else(|| String::from("the end"), |place| self.name(place));
        let mut suspects = self.nodes_named(message, violation);
        suspects.push((name, violation));
        suspects
    }

    /// The new role of the node, if an event changes it.
    #[doc(hidden)]
    pub fn becomes(&self, id: EventId) -> Option<&'static str> {
        self.event(id).effects.iter().find_map(|effect| match effect {
            Effect::Becomes(role) => Some(*role),
            _ => None,
        })
    }

    /// The nodes named in a violation message, with their last role changes. Excludes the node where it was detected.
    fn nodes_named(&self, message: &str, violation: EventId) -> Vec<(String, EventId)> {
        // `D/1` is an item that belongs to D, and not D itself.
        let is_word = |letter: char| letter.is_alphanumeric() || letter == '_' || letter == '/';
        let words: BTreeSet<&str> = message.split(|letter| !is_word(letter)).collect();
        let seen = self.event(violation);
        let others = self
            .places
            .iter()
            .filter(|place| matches!(place, Endpoint::Seat(_)) && seen.place != Some(**place));
        let named = others.filter_map(|place| {
            let name = self.name(*place);
            let last =
                self.last_role_change(*place, seen.time).filter(|_| words.contains(name.as_str()));
            last.map(|last| (name, last))
        });
        named.collect()
    }

    /// A node's last role change up to `until`, or its last event if its role never changed.
    fn last_role_change(&self, place: Endpoint, until: Time) -> Option<EventId> {
        let ids = (0..self.events.len()).map(EventId);
        let here =
            ids.filter(|id| self.event(*id).place == Some(place) && self.event(*id).time <= until);
        let here: Vec<EventId> = here.collect();
        let turn = here.iter().rev().find(|id| self.becomes(**id).is_some());
        turn.or_else(|| here.last()).copied()
    }
}
