//! The nodes and operations that are involved in a violation.

use std::collections::BTreeSet;

use sim_core::Time;
use sim_core::internal::plan::Endpoint;

use super::{ChainTarget, Effect, EventId, EventKind, RunTrace};

impl RunTrace {
    /// Returns the events that are directly involved in the violation, each with a label.
    ///
    /// The result contains the event in which the violation was detected, and the completion event of each operation
    /// that the violation message mentions. If the message mentions no operations, the result instead includes the last
    /// role change of each node that the message mentions.
    #[must_use]
    pub fn suspects(&self) -> Vec<(String, EventId)> {
        self.chain_ends().into_iter().map(|(target, event)| (target.label(), event)).collect()
    }

    pub(super) fn chain_ends(&self) -> Vec<(ChainTarget, EventId)> {
        let Some(violation) = self.violation else { return Vec::new() };
        let blamed = self.operations.iter().filter(|operation| operation.is_blamed);
        let mut ends: Vec<(ChainTarget, EventId)> = blamed
            .map(|operation| {
                (
                    ChainTarget::Request(operation.id),
                    operation.completed.unwrap_or(operation.invoked),
                )
            })
            .collect();
        ends.sort_by_key(|(_, id)| *id);
        let seen = self.event(violation);
        let step = seen.place.map(|place| ChainTarget::Step(self.name(place)));
        if !ends.is_empty() {
            // Add the node on which the violation was detected. There is no such node if the violation was found by
            // checking the client history after the run.
            ends.extend(step.map(|step| (step, violation)));
            return ends;
        }
        let message = match &seen.what {
            EventKind::Violation { message, .. } => message.as_str(),
            _ => "",
        };
        let mut suspects = self.nodes_named(message, violation);
        suspects.push((step.unwrap_or(ChainTarget::Violation), violation));
        suspects
    }

    /// Returns the role that the node switched to in event `id`, or `None` if its role did not change.
    pub fn becomes(&self, id: EventId) -> Option<&'static str> {
        self.event(id).effects.iter().find_map(|effect| match effect {
            Effect::Becomes(role) => Some(*role),
            _ => None,
        })
    }

    /// Returns each node that a violation message mentions, along with the event in which that node last changed role.
    /// The node on which the violation was detected is left out.
    fn nodes_named(&self, message: &str, violation: EventId) -> Vec<(ChainTarget, EventId)> {
        // Treat `/` as part of a word, so that a value such as `D/1` is not taken as a mention of node D.
        let is_word = |letter: char| letter.is_alphanumeric() || letter == '_' || letter == '/';
        let words: BTreeSet<&str> = message.split(|letter| !is_word(letter)).collect();
        let seen = self.event(violation);
        let others = self
            .places
            .iter()
            .filter(|place| matches!(place, Endpoint::Machine(_)) && seen.place != Some(**place));
        let named = others.filter_map(|place| {
            let name = self.name(*place);
            let last =
                self.last_role_change(*place, seen.time).filter(|_| words.contains(name.as_str()));
            last.map(|last| (ChainTarget::Step(name), last))
        });
        named.collect()
    }

    /// Returns the last event up to time `until` in which the node changed role. If its role never changed, returns its
    /// last event up to that time.
    fn last_role_change(&self, place: Endpoint, until: Time) -> Option<EventId> {
        let ids = (0..self.events.len()).map(EventId);
        let here =
            ids.filter(|id| self.event(*id).place == Some(place) && self.event(*id).time <= until);
        let here: Vec<EventId> = here.collect();
        let turn = here.iter().rev().find(|id| self.becomes(**id).is_some());
        turn.or_else(|| here.last()).copied()
    }
}
