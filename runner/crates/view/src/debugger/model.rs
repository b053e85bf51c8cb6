//! The state of a debugger session: the recorded run, the current position in it, and the user's changes.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::Time;
use sim_core::internal::plan::Endpoint;
use sim_run::choices::variation::{RandomDecision, RunVariation};
use sim_run::editable::{Adjustment, EditableRun, EditedScenario};
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, Message, RunTrace};
use sim_scenario::AddedScenarioEntry;
use sim_search::verdict::single_run;

/// A debugger session.
pub(super) struct DebuggerSession<'a> {
    pub(super) original: EditableRun<'a>,
    /// The scenario with the user's changes applied.
    pub(super) edited: EditedScenario,
    pub(super) run: RunTrace,
    /// The event at which the debugger is stopped. The display shows the state just after this event.
    pub(super) at: EventId,
    /// The selected node or client, as an index into `run.places`.
    pub(super) selected: usize,
    /// Whether the selected node's state is shown.
    pub(super) shows_state: bool,
    /// The most recent search text.
    pub(super) query: String,
    /// The active prompt, if any.
    pub(super) prompt: Option<Prompt>,
    /// The message in the status line.
    pub(super) status: String,
}

/// A question to the user, with the text typed so far.
pub(super) struct Prompt {
    pub(super) kind: PromptKind,
    pub(super) typed: String,
}

/// The input that a prompt asks for.
pub(super) enum PromptKind {
    /// The text to search for.
    Search,
    /// Asks which random decision to change. `marked` is the index of the highlighted decision.
    Decision { decisions: Vec<RandomDecision>, marked: usize },
    /// Asks for the outcome that should replace the outcome of this random decision.
    NewValue(RandomDecision),
    /// A new entry for the named section of the scenario, such as `faults` or `script`.
    Entry(&'static str),
    /// The file name under which to save the scenario.
    FileName,
}

/// A message in flight or a timer that has not fired yet.
pub(super) struct PendingEvent {
    /// The delivery or expiry time, if known.
    pub(super) due: Option<Time>,
    pub(super) what: String,
}

impl<'a> DebuggerSession<'a> {
    /// Opens a run at its violation, or at its first event if it has none.
    pub(super) fn new(original: EditableRun<'a>) -> anyhow::Result<Self> {
        let edited = original.with(&[])?;
        let run = single_run::trace(&edited.scenario, original.seed, None);
        Ok(Self {
            original,
            edited,
            at: run.violation.unwrap_or(EventId(0)),
            run,
            selected: 0,
            shows_state: false,
            query: String::new(),
            prompt: None,
            status: String::new(),
        })
    }

    /// The time of the current event.
    pub(super) fn now(&self) -> Time {
        self.run.events.get(self.at.0).map_or(Time::ZERO, |event| event.time)
    }

    pub(super) fn last(&self) -> EventId {
        EventId(self.run.events.len().saturating_sub(1))
    }

    /// Moves forwards or backwards by `by` events, stopping at either end.
    pub(super) fn step(&mut self, by: isize) {
        let to = self.at.0.saturating_add_signed(by);
        self.go(EventId(to));
    }

    pub(super) fn go(&mut self, to: EventId) {
        self.at = to.min(self.last());
    }

    /// Moves to the next or previous event that satisfies `is_match`. Returns whether such an event was found.
    pub(super) fn seek(
        &mut self,
        is_forward: bool,
        is_match: impl Fn(&Self, EventId) -> bool,
    ) -> bool {
        let ahead = (self.at.0 + 1..self.run.events.len()).map(EventId);
        let back = (0..self.at.0).rev().map(EventId);
        let found = match is_forward {
            true => ahead.into_iter().find(|id| is_match(self, *id)),
            false => back.into_iter().find(|id| is_match(self, *id)),
        };
        self.at = found.unwrap_or(self.at);
        found.is_some()
    }

    /// Whether `query` matches an event's text, message type, new role or coverage point.
    pub(super) fn matches_query(&self, id: EventId, query: &str) -> bool {
        let text = format!("{} {}", self.run.whose(id), self.run.headline(id)).to_lowercase();
        let says = text.contains(&query.to_lowercase());
        let is_kind = match &self.run.event(id).what {
            EventKind::Received(message) => {
                self.run.message(*message).kind.eq_ignore_ascii_case(query)
            }
            _ => false,
        };
        let becomes = |effect: &Effect| match effect {
            Effect::Becomes(word) | Effect::Reached(word) => word.eq_ignore_ascii_case(query),
            _ => false,
        };
        says || is_kind || self.run.event(id).effects.iter().any(becomes)
    }

    /// Returns a node's role as of the current event, or an empty string if `place` is a client.
    pub(super) fn role(&self, place: Endpoint) -> &'static str {
        let events = self.run.events.iter().take(self.at.0 + 1).rev();
        let mut here = events.filter(|event| event.place == Some(place));
        here.next().map_or("", |event| event.role)
    }

    /// Returns the name of the selected node. If a client is selected, returns the name of the first node instead.
    pub(super) fn node_or_first(&self) -> String {
        let is_node = |place: &&Endpoint| matches!(place, Endpoint::Machine(_));
        let selected = self.run.places.get(self.selected).filter(is_node);
        let node = selected.or_else(|| self.run.places.iter().find(is_node));
        node.map_or_else(String::new, |node| self.run.name(*node))
    }

    /// Returns the fields of the selected node's state as `(path, value, changed)` tuples. `changed` is true if the
    /// node's most recent event modified the field.
    pub(super) fn state(&self) -> Vec<(Rc<str>, Rc<str>, bool)> {
        let place = self.run.places[self.selected];
        let mut parts: BTreeMap<Rc<str>, (Rc<str>, usize)> = BTreeMap::new();
        let mut last = 0;
        for (id, event) in self.run.events.iter().take(self.at.0 + 1).enumerate() {
            if event.place != Some(place) {
                continue;
            }
            last = id;
            if matches!(event.what, EventKind::Crash { .. } | EventKind::Start { .. }) {
                parts.clear();
            }
            for part in &event.changed {
                match &part.is {
                    Some(is) => drop(parts.insert(Rc::clone(&part.path), (Rc::clone(is), id))),
                    None => drop(parts.remove(&part.path)),
                }
            }
        }
        parts.into_iter().map(|(path, (is, since))| (path, is, since == last)).collect()
    }

    /// Returns the pending messages and timers, sorted by when they are due. Items with no known due time come last.
    pub(super) fn queue(&self) -> Vec<PendingEvent> {
        let messages = self.run.messages.iter().filter(|message| self.is_in_flight(message));
        let mut queue: Vec<PendingEvent> = messages
            .map(|message| {
                let sent = self.run.event(message.sent).time;
                let due = message.latency.map(|latency| sent.saturating_add(latency));
                let (from, to) = (self.run.name(message.from), self.run.name(message.to));
                PendingEvent { due, what: format!("{from} -> {to} {}", self.run.said(message)) }
            })
            .collect();
        queue.extend(self.timers());
        queue.sort_by_key(|pending| pending.due.unwrap_or(Time::MAX));
        queue
    }

    fn is_in_flight(&self, message: &Message) -> bool {
        let now = self.now();
        let ends_later = match message.end {
            DeliveryStatus::Received(event) => event > self.at,
            DeliveryStatus::Lost | DeliveryStatus::Cut(None) => false,
            DeliveryStatus::Cut(Some(time))
            | DeliveryStatus::Down(time)
            | DeliveryStatus::Forgotten(time) => time > now,
            DeliveryStatus::Held(_) | DeliveryStatus::UnderWay => true,
        };
        message.sent <= self.at && ends_later
    }

    fn timers(&self) -> Vec<PendingEvent> {
        let mut set: BTreeMap<(Endpoint, Rc<str>), EventId> = BTreeMap::new();
        for (id, event) in (0..).map(EventId).zip(&self.run.events).take(self.at.0 + 1) {
            let Some(place) = event.place else { continue };
            match &event.what {
                EventKind::Crash { .. } => set.retain(|(of, _), _| *of != place),
                EventKind::Timer(timer) => drop(set.remove(&(place, Rc::clone(timer)))),
                _ => {}
            }
            for effect in &event.effects {
                match effect {
                    Effect::SetTimer { timer, .. } => {
                        set.insert((place, Rc::clone(timer)), id);
                    }
                    Effect::CancelTimer { timer } => drop(set.remove(&(place, Rc::clone(timer)))),
                    _ => {}
                }
            }
        }
        // Scan the later events to find out when each timer fires. A timer that is reset before it fires has no firing
        // time.
        let later = (0..).map(EventId).zip(&self.run.events).skip(self.at.0 + 1);
        let mut fires: BTreeMap<(EventId, Rc<str>), Time> = BTreeMap::new();
        for (_, event) in later {
            if let (EventKind::Timer(timer), Some(setting)) =
                (&event.what, event.cause.or(event.before))
            {
                fires.entry((setting, Rc::clone(timer))).or_insert(event.time);
            }
        }
        let pending = set.into_iter().map(|((place, timer), setting)| PendingEvent {
            due: fires.get(&(setting, Rc::clone(&timer))).copied(),
            what: format!("{} timer {timer}", self.run.name(place)),
        });
        pending.collect()
    }

    /// Returns the random decisions, such as message delays, that were made during the current event.
    pub(super) fn decisions(&self) -> Vec<RandomDecision> {
        let Some(event) = self.run.events.get(self.at.0) else { return Vec::new() };
        let made = self.edited.scenario.decisions(self.original.seed, &RunVariation::default());
        made.into_iter().filter(|decision| decision.event == event.number).collect()
    }

    pub(super) fn changes(&self) -> &[AddedScenarioEntry] {
        &self.edited.changes
    }

    /// Applies a change and reruns the scenario.
    ///
    /// # Errors
    /// Returns a message that explains the failure.
    pub(super) fn change(&mut self, change: &AddedScenarioEntry) -> Result<(), String> {
        self.show(self.original.add(&self.edited, change).map_err(|why| why.to_string())?);
        self.status = format!("changed: {change}");
        for adjustment in &self.edited.adjustments {
            if let Adjustment::Liveness { properties, .. } = adjustment {
                self.status += &format!("; dropped {}", properties.join(", "));
            }
        }
        Ok(())
    }

    /// Undoes the last change.
    pub(super) fn undo(&mut self) {
        let Some((last, rest)) = self.edited.changes.split_last() else {
            self.status = String::from("nothing to undo");
            return;
        };
        self.status = format!("undone: {last}");
        match self.original.with(rest) {
            Ok(edited) => self.show(edited),
            Err(errors) => self.status = errors.first(),
        }
    }

    /// Runs another version of the scenario, keeping the current position.
    fn show(&mut self, edited: EditedScenario) {
        self.run = single_run::trace(&edited.scenario, self.original.seed, None);
        self.edited = edited;
        self.selected = self.selected.min(self.run.places.len().saturating_sub(1));
        self.go(self.at);
    }
}
