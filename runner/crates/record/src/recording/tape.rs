//! Records and replays the random decisions of a run.
//!
//! Decisions are stored in independent, ordered lanes: one for each message type on each link, for each timer on each
//! node, for each disk's syncs, and so on. A replay therefore does not depend on how a build generates random values.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use sim_core::decide::{Decider, Left, Sent, TrafficKind};
use sim_core::id::{ClientId, NodeId, Seat};
use sim_core::process::host::TASK_DELAY;
use sim_core::rng::Key;
use sim_core::schedule::ScheduledDecision;
use sim_core::world::Endpoint;
use sim_core::{Duration, Fate};

use super::token::{self, Token};
use crate::variation::chosen_fate;
use sim_scenario::schedule_entry::{Entry, entry_of};
use sim_text::names::{self, Names};

/// Recorded decisions, keyed by category (`messages`) and then by lane (`A -> B AppendEntries`). Each lane is a
/// space-separated list. Durations are in nanoseconds, and `x*3` means `x` repeated three times.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Decisions(BTreeMap<String, BTreeMap<String, String>>);

/// Records or replays decisions during a run. It is consulted after the scenario's schedule. Scheduled crashes are part
/// of the scenario, so they are not recorded.
pub(crate) struct DecisionTape {
    names: Names,
    messages: &'static [&'static str],
    is_replaying: bool,
    /// Whether recording has stopped because the run is too long.
    is_full: bool,
    lanes: BTreeMap<DecisionLane, LaneCursor>,
    /// The recorded decisions of lanes that this run has not used yet.
    wanted: BTreeMap<String, BTreeMap<String, Vec<String>>>,
    /// The number of replayed decisions that this build would have made differently.
    changed: u64,
    /// The differing decisions that a schedule can express.
    entries: Vec<Entry>,
    /// The replayed task delays that match what this build would have chosen.
    task_delays: Vec<Entry>,
}

/// The outcome of a decision.
struct DecisionOutcome<T> {
    is: T,
    /// The decision's 1-based index in its lane, if the replayed value differs from this build's own choice.
    instead: Option<usize>,
}

/// An independent sequence of decisions.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum DecisionLane {
    Message(Sent),
    Timer(Seat, String),
    Sync(Seat),
    Choice(Seat),
    Entropy(Seat),
    CrashPoint(Seat),
    Trap(usize),
    Left(Seat),
    Gap(ClientId),
    Stream(ClientId),
}

impl DecisionLane {
    fn is_task_delay(&self) -> bool {
        matches!(self, Self::Timer(_, timer) if timer == TASK_DELAY)
    }
}

/// The decisions of one lane, and how many of them this run has made.
#[derive(Default)]
struct LaneCursor {
    tokens: Vec<String>,
    next: usize,
}

impl DecisionTape {
    /// Creates an empty tape that records both random and scheduled decisions.
    pub(crate) fn blank(names: &Names, messages: &'static [&'static str]) -> Self {
        Self {
            names: names.clone(),
            messages,
            is_replaying: false,
            is_full: false,
            lanes: BTreeMap::new(),
            wanted: BTreeMap::new(),
            changed: 0,
            entries: Vec::new(),
            task_delays: Vec::new(),
        }
    }

    /// Switches to replaying `decisions`. When a lane runs out, its decisions become random again.
    pub(crate) fn replaying(self, decisions: &Decisions) -> Self {
        let strips = |lanes: &BTreeMap<String, String>| {
            lanes.iter().map(|(lane, text)| (lane.clone(), token::decode(text))).collect()
        };
        let wanted = decisions.0.iter().map(|(sort, lanes)| (sort.clone(), strips(lanes)));
        Self { is_replaying: true, wanted: wanted.collect(), ..self }
    }

    /// Stops recording.
    pub(crate) const fn fill(&mut self) {
        self.is_full = true;
    }

    /// The number of replayed decisions that this build would have made differently.
    pub(crate) const fn changed(&self) -> u64 {
        self.changed
    }

    /// The differing decisions that can be expressed as schedule entries.
    pub(crate) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// The replayed delays of tasks that are not among the [`entries`](Self::entries).
    pub(crate) fn task_delays(&self) -> &[Entry] {
        &self.task_delays
    }

    /// The recorded decisions.
    pub(crate) fn decisions(&self) -> Decisions {
        let mut decisions = Decisions::default();
        for (lane, strip) in &self.lanes {
            let (sort, name) = self.name(lane);
            let lanes = decisions.0.entry(sort.into()).or_default();
            lanes.insert(name, token::encode(&strip.tokens));
        }
        decisions
    }

    /// Records a decision, or replaces it with the recorded one.
    fn decide<T: Token + PartialEq + Copy>(
        &mut self,
        lane: &DecisionLane,
        drawn: T,
    ) -> DecisionOutcome<T> {
        if !self.is_replaying {
            if !self.is_full {
                self.lanes.entry(lane.clone()).or_default().tokens.push(drawn.print());
            }
            return DecisionOutcome { is: drawn, instead: None };
        }
        if !self.lanes.contains_key(lane) {
            let (sort, name) = self.name(lane);
            let tokens = self.wanted.get_mut(sort).and_then(|lanes| lanes.remove(&name));
            let strip = LaneCursor { tokens: tokens.unwrap_or_default(), next: 0 };
            self.lanes.insert(lane.clone(), strip);
        }
        let strip = self.lanes.get_mut(lane).expect("the lane was just inserted");
        let noted = strip.tokens.get(strip.next).and_then(|token| T::parse(token));
        // Earlier releases did not delay tasks, so their recordings lack that lane.
        let noted =
            if lane.is_task_delay() && strip.tokens.is_empty() { T::parse("0") } else { noted };
        strip.next += 1;
        let is = noted.unwrap_or(drawn);
        self.changed += u64::from(is != drawn);
        DecisionOutcome { is, instead: (is != drawn).then_some(strip.next) }
    }

    /// Like `decide`, but also saves a differing decision as a schedule entry, which `chosen` builds from its index and
    /// value.
    fn decide_as<T: Token + PartialEq + Copy>(
        &mut self,
        lane: &DecisionLane,
        drawn: T,
        chosen: impl FnOnce(u64, T) -> Option<ScheduledDecision>,
    ) -> T {
        let DecisionOutcome { is, instead } = self.decide(lane, drawn);
        let chosen = instead.and_then(|nth| chosen(nth as u64, is));
        self.entries.extend(chosen.map(|chosen| entry_of(&chosen, &self.names, self.messages)));
        is
    }

    /// The category of a lane, and its name in schedule syntax.
    fn name(&self, lane: &DecisionLane) -> (&'static str, String) {
        let node = |seat: &Seat| self.names.node(NodeId(seat.0));
        let end = |end: Endpoint| match end {
            Endpoint::Seat(seat) => node(&seat),
            Endpoint::Client(client) => client.to_string(),
        };
        match lane {
            DecisionLane::Message(Sent { from, to, what }) => {
                let what = match what {
                    TrafficKind::Message(kind) => names::message(self.messages, *kind),
                    TrafficKind::Request => "request",
                    TrafficKind::Reply => "reply",
                };
                ("messages", format!("{} -> {} {what}", end(*from), end(*to)))
            }
            DecisionLane::Timer(seat, timer) => ("timers", format!("{} {timer}", node(seat))),
            DecisionLane::Sync(seat) => ("syncs", node(seat)),
            DecisionLane::Choice(seat) => ("choices", node(seat)),
            DecisionLane::Entropy(seat) => ("entropy", node(seat)),
            DecisionLane::CrashPoint(seat) => ("crash_points", node(seat)),
            DecisionLane::Trap(number) => ("traps", number.to_string()),
            DecisionLane::Left(seat) => ("left_by_crashes", node(seat)),
            DecisionLane::Gap(client) => ("client_gaps", client.to_string()),
            DecisionLane::Stream(client) => ("client_streams", client.to_string()),
        }
    }
}

impl Decider for DecisionTape {
    fn fate(&mut self, sent: &Sent, drawn: Fate) -> Fate {
        let is =
            self.decide_as(&DecisionLane::Message(*sent), drawn, |nth, is| match (is, drawn) {
                // A schedule cannot remove a cut or a duplicate.
                (_, Fate::Cut)
                | (Fate::Arrives { copy: None, .. }, Fate::Arrives { copy: Some(_), .. }) => None,
                _ => chosen_fate(sent, nth, is),
            });
        // A cut is determined by the faults rather than by chance, so it is never replayed.
        if is == Fate::Cut || drawn == Fate::Cut { drawn } else { is }
    }

    fn timer(&mut self, seat: Seat, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        let timer = || format!("{timer:?}");
        let chosen = |nth, is| Some(ScheduledDecision::Timer { seat, timer: timer(), nth, is });
        let lane = DecisionLane::Timer(seat, timer());
        let is = self.decide_as(&lane, drawn, chosen);
        if self.is_replaying && lane.is_task_delay() && is == drawn && is > Duration::ZERO {
            let delay = chosen(self.lanes[&lane].next as u64, is);
            self.task_delays
                .extend(delay.map(|delay| entry_of(&delay, &self.names, self.messages)));
        }
        is
    }

    fn fsync(&mut self, seat: Seat, drawn: Duration) -> Duration {
        self.decide_as(&DecisionLane::Sync(seat), drawn, |nth, is| {
            Some(ScheduledDecision::Sync { seat, nth, is })
        })
    }

    fn choice(&mut self, seat: Seat, _: u64, drawn: u64) -> u64 {
        self.decide_as(&DecisionLane::Choice(seat), drawn, |nth, is| {
            Some(ScheduledDecision::Choice { seat, nth, is })
        })
    }

    fn entropy(&mut self, seat: Seat, drawn: u64) -> u64 {
        self.decide(&DecisionLane::Entropy(seat), drawn).is
    }

    fn trap(&mut self, trap: usize, drawn: Key) -> Key {
        self.decide(&DecisionLane::Trap(trap), drawn).is
    }

    fn crash_point(&mut self, seat: Seat, _: usize, drawn: usize) -> usize {
        self.decide(&DecisionLane::CrashPoint(seat), drawn).is
    }

    fn left(&mut self, seat: Seat, drawn: Left) -> Left {
        self.decide_as(&DecisionLane::Left(seat), drawn, |nth, is| {
            Some(ScheduledDecision::Left { seat, nth, is })
        })
    }

    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        self.decide(&DecisionLane::Gap(client), drawn).is
    }

    fn stream(&mut self, client: ClientId, drawn: Key) -> Key {
        self.decide(&DecisionLane::Stream(client), drawn).is
    }
}
