//! Chains two deciders (hooks that observe or override random decisions), such as a fixed schedule and a recorder.

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use sim_core::internal::DeliveryOutcome;
use sim_core::internal::decide::{
    DecisionHook, MidStepCrash, PacketHeader, PendingStep, SharedDecider, SurvivingWrites,
};
use sim_core::internal::rng::RngKey;
use sim_core::{ClientId, Duration, MachineId};

/// Combines two deciders into one. Each decision goes to `first`, and its result is then passed to `second`, which can
/// override it.
pub(crate) fn chained(
    first: Option<SharedDecider>,
    second: Option<SharedDecider>,
) -> Option<SharedDecider> {
    match (first, second) {
        (Some(first), Some(second)) => Some(Rc::new(RefCell::new(ChainedDecider(first, second)))),
        (first, second) => first.or(second),
    }
}

/// Passes each random decision through two deciders in turn.
struct ChainedDecider(SharedDecider, SharedDecider);

impl ChainedDecider {
    fn decide_in_turn<T>(&self, drawn: T, decide: impl Fn(&mut dyn DecisionHook, T) -> T) -> T {
        let decided = decide(&mut *self.0.borrow_mut(), drawn);
        decide(&mut *self.1.borrow_mut(), decided)
    }
}

// Every trait method must be forwarded, including any that are added later.
#[deny(clippy::missing_trait_methods)]
impl DecisionHook for ChainedDecider {
    fn delivery(&mut self, sent: &PacketHeader, drawn: DeliveryOutcome) -> DeliveryOutcome {
        self.decide_in_turn(drawn, |decider, drawn| decider.delivery(sent, drawn))
    }

    fn timer(&mut self, machine: MachineId, timer: &dyn fmt::Debug, drawn: Duration) -> Duration {
        self.decide_in_turn(drawn, |decider, drawn| decider.timer(machine, timer, drawn))
    }

    fn fsync(&mut self, machine: MachineId, drawn: Duration) -> Duration {
        self.decide_in_turn(drawn, |decider, drawn| decider.fsync(machine, drawn))
    }

    fn choice(&mut self, machine: MachineId, of: u64, drawn: u64) -> u64 {
        self.decide_in_turn(drawn, |decider, drawn| decider.choice(machine, of, drawn))
    }

    fn entropy(&mut self, machine: MachineId, drawn: u64) -> u64 {
        self.decide_in_turn(drawn, |decider, drawn| decider.entropy(machine, drawn))
    }

    fn crash(
        &mut self,
        step: &PendingStep<'_>,
        drawn: Option<MidStepCrash>,
    ) -> Option<MidStepCrash> {
        self.decide_in_turn(drawn, |decider, drawn| decider.crash(step, drawn))
    }

    fn trigger(&mut self, trigger: usize, drawn: RngKey) -> RngKey {
        self.decide_in_turn(drawn, |decider, drawn| decider.trigger(trigger, drawn))
    }

    fn crash_point(&mut self, machine: MachineId, effects: usize, drawn: usize) -> usize {
        self.decide_in_turn(drawn, |decider, drawn| decider.crash_point(machine, effects, drawn))
    }

    fn left(&mut self, machine: MachineId, drawn: SurvivingWrites) -> SurvivingWrites {
        self.decide_in_turn(drawn, |decider, drawn| decider.left(machine, drawn))
    }

    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        self.decide_in_turn(drawn, |decider, drawn| decider.gap(client, drawn))
    }

    fn stream(&mut self, client: ClientId, drawn: RngKey) -> RngKey {
        self.decide_in_turn(drawn, |decider, drawn| decider.stream(client, drawn))
    }
}
