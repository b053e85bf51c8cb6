//! The inputs, effects and changes of steps in words, with the fates of their messages.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::world::Endpoint;
use sim_core::{Duration, Time};

use super::focus::handled;
use sim_record::chronicle::{Chronicle, Effect, End, EventId, Message, MessageId, Part, What};
use sim_text::durations::rough;

/// A message is late if it is so many times older than usual.
const LATE: u64 = 5;
/// A step that changes more parts of a state has mostly moved the entries of a list.
const MOST_CHANGES: usize = 12;

/// Tells the steps of a run.
pub(super) struct Teller<'a> {
    run: &'a Chronicle,
    /// The messages that a later one on the same way overtook.
    overtaken: BTreeSet<MessageId>,
    /// The median of the times that messages travelled.
    usual: Duration,
    /// For each step that waited at a barrier, the event in which it ended.
    ended: BTreeMap<EventId, EventId>,
}

/// An input or an effect in words.
pub(super) struct Told {
    pub(super) what: String,
    /// The same without receivers, so that it is equal wherever it happens.
    pub(super) gist: String,
    /// How much it says about its step, which decides the row by which the step is shown.
    pub(super) importance: f64,
}

/// The importance of timers, redirects and log lines, which rarely change what happens next.
const MINOR: f64 = 0.3;
/// The importance of an input. An effect says more, because it is what the node decided.
const INPUT: f64 = 0.8;
/// The importance of most effects.
const EFFECT: f64 = 1.0;
/// The importance of a record, a new role, and a message that is lost, late or duplicated.
const MAJOR: f64 = 2.0;

impl<'a> Teller<'a> {
    pub(super) fn of(run: &'a Chronicle) -> Self {
        let mut overtaken = BTreeSet::new();
        let mut earliest: BTreeMap<(Endpoint, Endpoint), EventId> = BTreeMap::new();
        for (place, message) in run.messages.iter().enumerate().rev() {
            let End::Received(at) = message.end else { continue };
            let first = earliest.entry((message.from, message.to)).or_insert(at);
            if *first < at {
                overtaken.insert(MessageId(place));
            }
            *first = at.min(*first);
        }
        let between_nodes = |it: &&Message| it.request.is_none();
        let mut latencies: Vec<Duration> =
            run.messages.iter().filter(between_nodes).filter_map(|it| it.latency).collect();
        latencies.sort_unstable();
        let usual = latencies.get(latencies.len() / 2).copied().unwrap_or(Duration::MAX);
        let events = (0..run.events.len()).map(EventId);
        let continued = events.filter(|id| matches!(run.event(*id).what, What::Durable));
        let ended = continued.map(|id| (handled(run, id), id)).collect();
        Self { run, overtaken, usual, ended }
    }

    /// The input of a step. A duplicate or a late message tells more than others, if its receiver acts on it.
    pub(super) fn input(&self, id: EventId) -> Option<Told> {
        let (event, what) = (self.run.event(id), self.run.headline(id));
        let message = match event.what {
            What::Received(message) => message,
            What::Timer(_) | What::Start { .. } | What::Disk { .. } => {
                return Some(Told { gist: what.clone(), what, importance: INPUT });
            }
            _ => return None,
        };
        let gist = self.run.said(self.run.message(message));
        let Some(mark) = self.unusual(message, event.time) else {
            return Some(Told { what, gist, importance: INPUT });
        };
        let has_acted = !event.effects.is_empty() || !event.changed.is_empty();
        Some(Told {
            what: format!("{what} ({mark})"),
            gist,
            importance: if has_acted { MAJOR } else { INPUT },
        })
    }

    /// How the arrival of a message at this time is unusual.
    fn unusual(&self, id: MessageId, arrival: Time) -> Option<String> {
        let message = self.run.message(id);
        let age = arrival.since(self.run.event(message.sent).time);
        if message.is_copy {
            Some("duplicate".into())
        } else if age.as_nanos() / LATE > self.usual.as_nanos() {
            Some(format!("{} old", rough(age)))
        } else {
            self.overtaken.contains(&id).then(|| "overtaken".into())
        }
    }

    /// The changes of the state in a step: `term = 3`, `votes[1] removed`. A start has the whole state, and no changes.
    pub(super) fn changes(&self, id: EventId) -> impl Iterator<Item = String> + '_ {
        let event = self.run.event(id);
        let most = if matches!(event.what, What::Start { .. }) { 0 } else { MOST_CHANGES };
        let end = self.ended.get(&id).map(|end| &self.run.event(*end).changed);
        event.changed.iter().chain(end.into_iter().flatten()).take(most).map(|Part { path, is }| {
            match is {
                Some(is) => format!("{path} = {is}"),
                None => format!("{path} removed"),
            }
        })
    }

    /// The effects of an event that a reader may want to see, each with its place.
    pub(super) fn effects(&self, event: EventId) -> impl Iterator<Item = (usize, Told)> + '_ {
        let effects = &self.run.event(event).effects;
        let told = move |place| Some((place, self.told(effects, place)?));
        (0..effects.len()).filter_map(told)
    }

    fn told(&self, effects: &[Effect], place: usize) -> Option<Told> {
        let importance = match &effects[place] {
            Effect::Sent(id) => return self.sent(effects, place, *id),
            Effect::Write { .. } | Effect::Loses { .. } | Effect::Becomes(_) => MAJOR,
            Effect::Reached(_) => return Self::reached(effects, place),
            Effect::Lies(_) | Effect::Checkpoint { .. } => EFFECT,
            Effect::Note(_) | Effect::SetTimer { .. } | Effect::CancelTimer { .. } => MINOR,
            Effect::Sync { .. } | Effect::Flush | Effect::Completed(_) => return None,
        };
        let what = self.run.in_words(&effects[place]);
        Some(Told { gist: what.clone(), what, importance })
    }

    /// The points of a step, once for all of them.
    fn reached(effects: &[Effect], place: usize) -> Option<Told> {
        let point = |effect: &Effect| match effect {
            Effect::Reached(point) => Some(*point),
            _ => None,
        };
        if effects[..place].iter().any(|effect| point(effect).is_some()) {
            return None;
        }
        let mut points: Vec<&str> = effects.iter().filter_map(point).collect();
        points.dedup();
        let what = format!("reached {}", points.join(", "));
        Some(Told { gist: what.clone(), what, importance: EFFECT })
    }

    /// A message, once for all its receivers with the same fate.
    fn sent(&self, effects: &[Effect], place: usize, id: MessageId) -> Option<Told> {
        let (run, message, fate) = (self.run, self.run.message(id), self.fate(id));
        let receiver = |effect: &Effect| {
            let Effect::Sent(other) = effect else { return None };
            let is_same = run.message(*other).text == message.text && self.fate(*other) == fate;
            is_same.then(|| run.name(run.message(*other).to))
        };
        if effects[..place].iter().rev().any(|effect| receiver(effect).is_some()) {
            return None;
        }
        let mut to: Vec<String> = effects[place..].iter().filter_map(receiver).collect();
        to.dedup();
        let gist = run.said(message);
        let mark = fate.map(|fate| format!(" ({fate})")).unwrap_or_default();
        let importance = match message.end {
            _ if message.kind == "redirect" => MINOR,
            End::Received(_) | End::UnderWay => EFFECT,
            _ => MAJOR,
        };
        Some(Told { what: format!("-> {} {gist}{mark}", to.join(", ")), gist, importance })
    }

    /// Why a message did not arrive, or not in order.
    fn fate(&self, id: MessageId) -> Option<&'static str> {
        let overtaken = || self.overtaken.contains(&id).then_some("overtaken");
        self.run.message(id).end.trouble().or_else(overtaken)
    }
}
