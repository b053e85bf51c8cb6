//! Records the random decisions made during a run, and defines variations, which repeat a run with some of those
//! decisions overridden.

use std::collections::BTreeMap;
use std::fmt;

use sim_core::internal::DeliveryOutcome;
use sim_core::internal::decide::{DecisionHook, PacketHeader};
use sim_core::internal::events::{Event, Observer};
use sim_core::internal::plan::SeedChange;
use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery};
use sim_core::{Duration, MachineId, Time};

/// Changes to apply when a seed is run again, in order to see how the outcome differs.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RunVariation {
    /// Outcomes to use in place of particular random decisions. They take precedence over the scenario's `schedule`
    /// section.
    pub chosen: Vec<ScheduledDecision>,
    /// The times at which the run switches to a different random seed.
    pub reseeds: Vec<SeedChange>,
    /// If set, the run ends no later than this time.
    pub until: Option<Time>,
}

impl RunVariation {
    /// Creates a variation that forces a single decision.
    #[must_use]
    pub fn choosing(chosen: ScheduledDecision) -> Self {
        Self { chosen: vec![chosen], ..Self::default() }
    }
}

/// A random decision that was made during a run, such as the delay of a message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RandomDecision {
    /// The decision and its outcome.
    pub chosen: ScheduledDecision,
    /// If the decision chose among several alternatives, this is the number of alternatives. Otherwise it is zero.
    pub of: u64,
    /// The 1-based number of the engine event in which the decision was made.
    pub event: u64,
    /// The simulated time of the decision.
    pub time: Time,
}

/// Records the final outcome of each random decision in a run, including any override from the scenario's schedule.
#[derive(Default)]
pub(crate) struct DecisionRecorder {
    messages: BTreeMap<PacketHeader, u64>,
    timers: BTreeMap<(MachineId, String), u64>,
    syncs: BTreeMap<MachineId, u64>,
    choices: BTreeMap<MachineId, u64>,
    /// The decisions made while handling the current event, each paired with the number of alternatives that were
    /// available.
    open: Vec<(ScheduledDecision, u64)>,
    noted: Vec<RandomDecision>,
}

impl DecisionRecorder {
    /// Takes the recorded decisions, in order.
    pub(crate) fn take_decisions(&mut self) -> Vec<RandomDecision> {
        std::mem::take(&mut self.noted)
    }
}

/// Converts a message's delivery outcome into a scheduled decision. Returns `None` if the link was cut, because in that
/// case a fault determined the outcome and no random decision was involved.
pub(crate) const fn chosen_delivery(
    sent: &PacketHeader,
    nth: u64,
    delivery: DeliveryOutcome,
) -> Option<ScheduledDecision> {
    let delivery = match delivery {
        DeliveryOutcome::Cut => return None,
        DeliveryOutcome::Lost => ScheduledDelivery::Lost,
        DeliveryOutcome::Arrives { after, copy } => {
            ScheduledDelivery::Arrives { after: Some(after), copy }
        }
    };
    Some(ScheduledDecision::Message { sent: *sent, nth, delivery })
}

/// Increments the count for `key` and returns the new value.
pub(crate) fn next<K: Ord>(counts: &mut BTreeMap<K, u64>, key: K) -> u64 {
    let count = counts.entry(key).or_default();
    *count += 1;
    *count
}

impl DecisionHook for DecisionRecorder {
    fn delivery(&mut self, sent: &PacketHeader, is: DeliveryOutcome) -> DeliveryOutcome {
        let nth = next(&mut self.messages, *sent);
        self.open.extend(chosen_delivery(sent, nth, is).map(|chosen| (chosen, 0)));
        is
    }

    fn timer(&mut self, machine: MachineId, timer: &dyn fmt::Debug, is: Duration) -> Duration {
        let timer = format!("{timer:?}");
        let nth = next(&mut self.timers, (machine, timer.clone()));
        self.open.push((ScheduledDecision::Timer { machine, timer, nth, is }, 0));
        is
    }

    fn fsync(&mut self, machine: MachineId, is: Duration) -> Duration {
        let nth = next(&mut self.syncs, machine);
        self.open.push((ScheduledDecision::Sync { machine, nth, is }, 0));
        is
    }

    fn choice(&mut self, machine: MachineId, of: u64, is: u64) -> u64 {
        let nth = next(&mut self.choices, machine);
        self.open.push((ScheduledDecision::Choice { machine, nth, is }, of));
        is
    }
}

impl Observer for DecisionRecorder {
    fn happened(&mut self, _: Time, _: &Event<'_>) {}

    fn event_over(&mut self, event: u64, time: Time, _: u64) {
        let made = self.open.drain(..);
        self.noted.extend(made.map(|(chosen, of)| RandomDecision { chosen, of, event, time }));
    }
}
