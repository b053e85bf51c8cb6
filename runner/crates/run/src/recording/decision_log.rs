//! Records and replays the random decisions of a run.
//!
//! Decisions are stored in separate sequences, called *lanes*. There is a lane for each message type on each link, for
//! each timer on each node, for each disk's syncs, and so on. A replay reads the outcomes from these lanes, so it does
//! not depend on how the current build generates random values.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use sim_core::internal::DeliveryOutcome;
use sim_core::internal::decide::{DecisionHook, PacketHeader, PacketKind, SurvivingWrites};
use sim_core::internal::plan::Endpoint;
use sim_core::internal::process::host::TASK_DELAY;
use sim_core::internal::rng::RngKey;
use sim_core::internal::schedule::ScheduledDecision;
use sim_core::{ClientId, Duration, MachineId, NodeId};
use sim_scenario::schedule_entry::{ScheduleEntryFields, entry_of};
use sim_text::names::{self, NodeNames};

use super::token::{self, TokenEncodable};
use crate::choices::variation::chosen_delivery;

/// The recorded outcomes of a run's random decisions.
///
/// The outer key is a category, such as `messages`. The inner key identifies a sequence of decisions, such as
/// `A -> B AppendEntries`. Each value is a space-separated list of outcomes. Durations are in nanoseconds, and `x*3`
/// means `x` repeated three times.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct RecordedDecisions(BTreeMap<String, BTreeMap<String, String>>);

/// Records the random decisions of a run, or replays recorded ones.
///
/// Each decision is recorded after any override from the scenario's schedule has been applied. Scheduled crashes are
/// not recorded, because they are already part of the scenario.
pub(crate) struct DecisionLog {
    names: NodeNames,
    messages: &'static [&'static str],
    is_replaying: bool,
    /// Whether recording has stopped because the run is too long.
    is_full: bool,
    lanes: BTreeMap<DecisionStreamId, DecisionStream>,
    /// The recorded sequences of decisions that the replay has not started to use yet.
    wanted: BTreeMap<String, BTreeMap<String, Vec<String>>>,
    /// The number of recorded decisions that differ from what this build would have chosen at random.
    changed: u64,
    /// Schedule entries that reproduce the decisions counted in `changed`. Decisions that cannot be written in a
    /// scenario's schedule are omitted.
    entries: Vec<ScheduleEntryFields>,
    /// Schedule entries for the async task delays whose recorded value matches the value that this build chose at
    /// random.
    task_delays: Vec<ScheduleEntryFields>,
}

/// The outcome of a decision.
struct DecisionOutcome<T> {
    is: T,
    /// If the recorded value overrode a different random value, the one-based position of this decision in its
    /// sequence.
    instead: Option<usize>,
}

/// Identifies one independent sequence of decisions, such as the delays of one message type on one link.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum DecisionStreamId {
    Message(PacketHeader),
    Timer(MachineId, String),
    Sync(MachineId),
    Choice(MachineId),
    Entropy(MachineId),
    CrashPoint(MachineId),
    Trigger(usize),
    Left(MachineId),
    Gap(ClientId),
    Stream(ClientId),
}

impl DecisionStreamId {
    fn is_task_delay(&self) -> bool {
        matches!(self, Self::Timer(_, timer) if timer == TASK_DELAY)
    }
}

/// One sequence of encoded decisions, and the position that the replay has reached in it.
#[derive(Default)]
struct DecisionStream {
    tokens: Vec<String>,
    next: usize,
}

impl DecisionLog {
    /// Creates an empty log that will record both random and scheduled decisions.
    pub(crate) fn blank(names: &NodeNames, messages: &'static [&'static str]) -> Self {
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

    /// Switches to replaying `decisions`. Once a recorded sequence is used up, further decisions of that kind are
    /// random.
    pub(crate) fn replaying(self, decisions: &RecordedDecisions) -> Self {
        let decode_sequences = |lanes: &BTreeMap<String, String>| {
            lanes.iter().map(|(lane, text)| (lane.clone(), token::decode(text))).collect()
        };
        let wanted =
            decisions.0.iter().map(|(sort, lanes)| (sort.clone(), decode_sequences(lanes)));
        Self { is_replaying: true, wanted: wanted.collect(), ..self }
    }

    /// Stops recording.
    pub(crate) const fn stop_recording(&mut self) {
        self.is_full = true;
    }

    /// Returns the number of replayed decisions whose recorded value differs from the value that this build chose at
    /// random.
    pub(crate) const fn changed(&self) -> u64 {
        self.changed
    }

    /// Returns schedule entries that reproduce the recorded decisions wherever this build would have chosen a different
    /// value.
    pub(crate) fn entries(&self) -> &[ScheduleEntryFields] {
        &self.entries
    }

    /// Returns schedule entries for the async task delays that were replayed but are not in [`entries`](Self::entries).
    pub(crate) fn task_delays(&self) -> &[ScheduleEntryFields] {
        &self.task_delays
    }

    /// Returns the decisions recorded so far, encoded in the form in which they are saved to a file.
    pub(crate) fn decisions(&self) -> RecordedDecisions {
        let mut decisions = RecordedDecisions::default();
        for (lane, cursor) in &self.lanes {
            let (sort, name) = self.name(lane);
            let lanes = decisions.0.entry(sort.into()).or_default();
            lanes.insert(name, token::encode(&cursor.tokens));
        }
        decisions
    }

    /// When recording, stores the randomly chosen value `drawn`. When replaying, substitutes the recorded value for it.
    fn decide<T: TokenEncodable + PartialEq + Copy>(
        &mut self,
        lane: &DecisionStreamId,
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
            let cursor = DecisionStream { tokens: tokens.unwrap_or_default(), next: 0 };
            self.lanes.insert(lane.clone(), cursor);
        }
        let cursor = self.lanes.get_mut(lane).expect("the lane was just inserted");
        let noted = cursor.tokens.get(cursor.next).and_then(|token| T::parse(token));
        // A node without recorded task delays had none.
        let noted =
            if lane.is_task_delay() && cursor.tokens.is_empty() { T::parse("0") } else { noted };
        cursor.next += 1;
        let is = noted.unwrap_or(drawn);
        self.changed += u64::from(is != drawn);
        DecisionOutcome { is, instead: (is != drawn).then_some(cursor.next) }
    }

    /// Like `decide`, but if the recorded value differs from the random one, also saves it as a schedule entry.
    /// `chosen` builds that entry from the decision's position and value.
    fn decide_as<T: TokenEncodable + PartialEq + Copy>(
        &mut self,
        lane: &DecisionStreamId,
        drawn: T,
        chosen: impl FnOnce(u64, T) -> Option<ScheduledDecision>,
    ) -> T {
        let DecisionOutcome { is, instead } = self.decide(lane, drawn);
        let chosen = instead.and_then(|nth| chosen(nth as u64, is));
        self.entries.extend(chosen.map(|chosen| entry_of(&chosen, &self.names, self.messages)));
        is
    }

    /// Returns the category and the name under which a sequence of decisions is stored.
    fn name(&self, lane: &DecisionStreamId) -> (&'static str, String) {
        let node = |machine: &MachineId| self.names.node(NodeId(machine.0));
        let end = |end: Endpoint| match end {
            Endpoint::Machine(machine) => node(&machine),
            Endpoint::Client(client) => client.to_string(),
        };
        match lane {
            DecisionStreamId::Message(PacketHeader { from, to, what }) => {
                let what = match what {
                    PacketKind::Message(kind) => names::message(self.messages, *kind),
                    PacketKind::Request => "request",
                    PacketKind::Reply => "reply",
                };
                ("messages", format!("{} -> {} {what}", end(*from), end(*to)))
            }
            DecisionStreamId::Timer(machine, timer) => {
                ("timers", format!("{} {timer}", node(machine)))
            }
            DecisionStreamId::Sync(machine) => ("syncs", node(machine)),
            DecisionStreamId::Choice(machine) => ("choices", node(machine)),
            DecisionStreamId::Entropy(machine) => ("entropy", node(machine)),
            DecisionStreamId::CrashPoint(machine) => ("crash_points", node(machine)),
            DecisionStreamId::Trigger(number) => ("triggered", number.to_string()),
            DecisionStreamId::Left(machine) => ("left_by_crashes", node(machine)),
            DecisionStreamId::Gap(client) => ("client_gaps", client.to_string()),
            DecisionStreamId::Stream(client) => ("client_streams", client.to_string()),
        }
    }
}

impl DecisionHook for DecisionLog {
    fn delivery(&mut self, sent: &PacketHeader, drawn: DeliveryOutcome) -> DeliveryOutcome {
        let is =
            self.decide_as(&DecisionStreamId::Message(*sent), drawn, |nth, is| match (is, drawn) {
                // Produce no schedule entry in these cases, because a schedule cannot deliver a message over a cut link
                // or suppress a duplicate.
                (_, DeliveryOutcome::Cut)
                | (
                    DeliveryOutcome::Arrives { copy: None, .. },
                    DeliveryOutcome::Arrives { copy: Some(_), .. },
                ) => None,
                _ => chosen_delivery(sent, nth, is),
            });
        // Ignore the recorded outcome if the link is cut in either run. Whether a link is cut is determined by the
        // active faults and is not a random decision.
        if is == DeliveryOutcome::Cut || drawn == DeliveryOutcome::Cut { drawn } else { is }
    }

    fn timer(&mut self, machine: MachineId, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        let timer = || format!("{timer:?}");
        let chosen = |nth, is| Some(ScheduledDecision::Timer { machine, timer: timer(), nth, is });
        let lane = DecisionStreamId::Timer(machine, timer());
        let is = self.decide_as(&lane, drawn, chosen);
        if self.is_replaying && lane.is_task_delay() && is == drawn && is > Duration::ZERO {
            let delay = chosen(self.lanes[&lane].next as u64, is);
            self.task_delays
                .extend(delay.map(|delay| entry_of(&delay, &self.names, self.messages)));
        }
        is
    }

    fn fsync(&mut self, machine: MachineId, drawn: Duration) -> Duration {
        self.decide_as(&DecisionStreamId::Sync(machine), drawn, |nth, is| {
            Some(ScheduledDecision::Sync { machine, nth, is })
        })
    }

    fn choice(&mut self, machine: MachineId, _: u64, drawn: u64) -> u64 {
        self.decide_as(&DecisionStreamId::Choice(machine), drawn, |nth, is| {
            Some(ScheduledDecision::Choice { machine, nth, is })
        })
    }

    fn entropy(&mut self, machine: MachineId, drawn: u64) -> u64 {
        self.decide(&DecisionStreamId::Entropy(machine), drawn).is
    }

    fn trigger(&mut self, trigger: usize, drawn: RngKey) -> RngKey {
        self.decide(&DecisionStreamId::Trigger(trigger), drawn).is
    }

    fn crash_point(&mut self, machine: MachineId, _: usize, drawn: usize) -> usize {
        self.decide(&DecisionStreamId::CrashPoint(machine), drawn).is
    }

    fn left(&mut self, machine: MachineId, drawn: SurvivingWrites) -> SurvivingWrites {
        self.decide_as(&DecisionStreamId::Left(machine), drawn, |nth, is| {
            Some(ScheduledDecision::Left { machine, nth, is })
        })
    }

    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        self.decide(&DecisionStreamId::Gap(client), drawn).is
    }

    fn stream(&mut self, client: ClientId, drawn: RngKey) -> RngKey {
        self.decide(&DecisionStreamId::Stream(client), drawn).is
    }
}
