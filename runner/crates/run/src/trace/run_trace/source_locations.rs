//! Records the source location that caused each effect in a run.

use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;

use sim_core::internal::events::Event as EngineEvent;
use sim_core::internal::plan::Endpoint;

use super::EventId;
use crate::process::source_paths::SourceLocation;

/// The source location of each effect in a trace, where known.
#[derive(Clone, Default, Debug)]
pub struct EffectSourceLocations {
    effects: BTreeMap<(EventId, usize), SourceLocation>,
    readers: BTreeMap<EventId, SourceLocation>,
}

impl EffectSourceLocations {
    /// Returns the source location of the code that caused an effect. `effect` is an index into
    /// [`Event::effects`](super::Event::effects).
    #[must_use]
    pub fn of(&self, event: EventId, effect: usize) -> Option<&'static Location<'static>> {
        self.effects.get(&(event, effect)).copied()
    }

    /// Returns the source location that read the input of an event. Only tokio services report it.
    #[must_use]
    pub fn reader(&self, event: EventId) -> Option<SourceLocation> {
        self.readers.get(&event).copied()
    }

    /// Iterates over all locations, with the events that they belong to.
    pub fn iter(&self) -> impl Iterator<Item = (EventId, SourceLocation)> + '_ {
        self.effects.iter().map(|((event, _), line)| (*event, *line))
    }
}

/// Matches effects with their source locations.
#[derive(Default)]
pub(crate) struct SourceLocationRecorder {
    /// For each endpoint, the source locations of the effects that it has recorded but the engine has not applied yet.
    due: BTreeMap<Endpoint, VecDeque<SourceLocation>>,
    /// The source location of the effect that the engine is currently applying, if it is known.
    now: Option<SourceLocation>,
    known: EffectSourceLocations,
}

impl SourceLocationRecorder {
    pub(super) fn set_pending(&mut self, place: Endpoint, lines: &[SourceLocation]) {
        let due = self.due.entry(place).or_default();
        due.clear();
        due.extend(lines);
    }

    pub(super) fn record_event(&mut self, what: &EngineEvent<'_>) {
        let place = match what {
            EngineEvent::Effect { machine, .. } => Endpoint::Machine(*machine),
            EngineEvent::Invoked { id, .. }
            | EngineEvent::RequestSent { id, .. }
            | EngineEvent::Completed { id, .. } => Endpoint::Client(id.client),
            // Leave the current source location unchanged, because these events refer to the message that was just
            // sent.
            EngineEvent::Delivery { .. } | EngineEvent::Sprung { .. } | EngineEvent::Tampered => {
                return;
            }
            EngineEvent::Deviated { machine, .. } => {
                self.due.remove(&Endpoint::Machine(*machine));
                self.now = None;
                return;
            }
            _ => {
                self.now = None;
                return;
            }
        };
        self.now = self.due.get_mut(&place).and_then(VecDeque::pop_front);
    }

    /// Stores the current source location as the origin of the effect at index `effect` in `event`.
    pub(super) fn causes(&mut self, event: EventId, effect: usize) {
        self.known.effects.extend(self.now.map(|line| ((event, effect), line)));
    }

    pub(super) fn reads(&mut self, event: EventId, line: SourceLocation) {
        self.known.readers.insert(event, line);
    }

    pub(super) fn finish(self) -> EffectSourceLocations {
        self.known
    }
}
