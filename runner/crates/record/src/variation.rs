//! A run with changed decisions, and the decisions of a run, any of which can be changed.

use std::collections::BTreeMap;
use std::fmt;

use sim_core::decide::{Decider, Sent};
use sim_core::events::{Event, Follower};
use sim_core::id::Seat;
use sim_core::schedule::{Chosen, ChosenFate};
use sim_core::sim::Reseed;
use sim_core::{Duration, Fate, Time};

/// The changes to a run.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Variation {
    /// Decisions with these outcomes, even if the scenario's schedule says otherwise.
    pub chosen: Vec<Chosen>,
    /// Times from which on random values come from other seeds.
    pub reseeds: Vec<Reseed>,
    /// The end of the run, if it would not end before.
    pub until: Option<Time>,
}

impl Variation {
    /// A variation with one changed decision.
    #[must_use]
    pub fn choosing(chosen: Chosen) -> Self {
        Self { chosen: vec![chosen], ..Self::default() }
    }
}

/// A decision that was made in a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Decision {
    /// Its subject and its outcome.
    pub chosen: Chosen,
    /// Of a choice: the number of alternatives. Otherwise zero.
    pub of: u64,
    /// The number of the event of the queue in which it was made, from one.
    pub event: u64,
    /// When it was made.
    pub time: Time,
}

/// Records the decisions of a run, after its schedule has made them.
#[derive(Default)]
pub(crate) struct DecisionRecorder {
    messages: BTreeMap<Sent, u64>,
    timers: BTreeMap<(Seat, String), u64>,
    syncs: BTreeMap<Seat, u64>,
    choices: BTreeMap<Seat, u64>,
    /// The decisions of the current event, each with its number of alternatives.
    open: Vec<(Chosen, u64)>,
    noted: Vec<Decision>,
}

impl DecisionRecorder {
    /// Takes the recorded decisions, in order.
    pub(crate) fn noted(&mut self) -> Vec<Decision> {
        std::mem::take(&mut self.noted)
    }
}

/// The decision that gives a message this fate. A cut follows from the faults, and is no decision.
pub(crate) const fn chosen_fate(sent: &Sent, nth: u64, fate: Fate) -> Option<Chosen> {
    let fate = match fate {
        Fate::Cut => return None,
        Fate::Lost => ChosenFate::Lost,
        Fate::Arrives { after, copy } => ChosenFate::Arrives { after: Some(after), copy },
    };
    Some(Chosen::Message { sent: *sent, nth, fate })
}

/// Counts one more of this key; returns its number, from one.
pub(crate) fn next<K: Ord>(counts: &mut BTreeMap<K, u64>, key: K) -> u64 {
    let count = counts.entry(key).or_default();
    *count += 1;
    *count
}

impl Decider for DecisionRecorder {
    fn fate(&mut self, sent: &Sent, is: Fate) -> Fate {
        let nth = next(&mut self.messages, *sent);
        self.open.extend(chosen_fate(sent, nth, is).map(|chosen| (chosen, 0)));
        is
    }

    fn timer(&mut self, seat: Seat, timer: &dyn fmt::Debug, is: Duration) -> Duration {
        let timer = format!("{timer:?}");
        let nth = next(&mut self.timers, (seat, timer.clone()));
        self.open.push((Chosen::Timer { seat, timer, nth, is }, 0));
        is
    }

    fn fsync(&mut self, seat: Seat, is: Duration) -> Duration {
        let nth = next(&mut self.syncs, seat);
        self.open.push((Chosen::Sync { seat, nth, is }, 0));
        is
    }

    fn choice(&mut self, seat: Seat, of: u64, is: u64) -> u64 {
        let nth = next(&mut self.choices, seat);
        self.open.push((Chosen::Choice { seat, nth, is }, of));
        is
    }
}

impl Follower for DecisionRecorder {
    fn happened(&mut self, _: Time, _: &Event<'_>) {}

    fn event_over(&mut self, event: u64, time: Time, _: u64) {
        let made = self.open.drain(..);
        self.noted.extend(made.map(|(chosen, of)| Decision { chosen, of, event, time }));
    }
}
