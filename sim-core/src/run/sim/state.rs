//! The part of a simulation that does not depend on the types of the protocol.
//!
//! The methods of [`Simulation`](super::Simulation) are generic, so they are compiled again for
//! every protocol. Those of [`RunState`] are compiled once. Code that is off the hot path and needs
//! no protocol type belongs in `impl RunState`, here or in the module for its topic.

use std::any::Any;
use std::mem::swap;

use super::deadlines::Deadlines;
use super::swap::ReplySwapper;
use super::traps::{ArmedTraps, TrapStates};
use crate::check::NodeFailure;
use crate::contract::decide::SharedDecider;
use crate::environment::clock::Clock;
use crate::environment::fault::{Fault, FaultKind};
use crate::environment::network::{LinkCounters, Network};
use crate::environment::world::World;
use crate::observe::violation::Violation;
use crate::run::counters::Counters;
use crate::run::panics::panic_message;
use crate::values::hash::Fingerprint;
use crate::values::id::MachineId;
use crate::values::rng::RootKeys;
use crate::values::time::{Duration, Time};

/// The time, the environment and the results of a run.
pub(super) struct RunState {
    pub(super) keys: RootKeys,
    pub(super) world: World,
    pub(super) now: Time,
    /// The number of events at this instant.
    pub(super) at_this_instant: u32,
    pub(super) network: Network,
    pub(super) positions: LinkCounters,
    /// The history index and arrival time of each operation that had to wait before it was invoked.
    pub(super) late: Vec<(usize, Time)>,
    pub(super) begins_when_free: bool,
    pub(super) deadlines: Deadlines,
    pub(super) counters: Counters,
    /// When each coverage point was first reached.
    pub(super) firsts: Vec<Time>,
    pub(super) fingerprint: Fingerprint,
    pub(super) violation: Option<Violation>,
    pub(super) decider: Option<SharedDecider>,
    /// Whether anything can alter the effects of a step: a `Decider`, a triggered fault, an adversary or a reply swap.
    pub(super) intercepted: bool,
    /// Whether a checker, a trace or a fault trigger needs to see each completed step.
    pub(super) observed: bool,
    /// Whether anything needs to see the input of a step before its handler runs.
    pub(super) inputs_observed: bool,
    /// The number of adversaries that are active on all nodes.
    pub(super) adversaries: usize,
    pub(super) traps: TrapStates,
    pub(super) armed: ArmedTraps,
    /// Present if this run replaces one reply with a wrong one, to test that a checker notices.
    pub(super) swap: Option<Box<ReplySwapper>>,
    /// The number of crashes outside the fault schedule.
    pub(super) unplanned_crashes: u32,
    /// The process whose handler is running, to which a panic is attributed.
    pub(super) running: Option<MachineId>,
    /// A handler panicked, so the state of this simulation is unreliable (rule 12 in the crate docs).
    pub(super) poisoned: bool,
}

/// An event that is scheduled before the run begins. Scheduled and event-triggered faults are identified by index.
pub(super) enum InitialEvent {
    FaultBegins(u32),
    FaultEnds(u32),
    Start(MachineId),
    TrapSet(u32),
}

impl RunState {
    /// Creates the initial state of a run. `configs` is the number of node configs, which must equal the number of
    /// nodes.
    pub(super) fn new(
        seed: u64,
        mut world: World,
        configs: u32,
        reply_within: Option<Duration>,
        decider: Option<SharedDecider>,
    ) -> Self {
        assert_eq!(configs, world.nodes, "the cluster must have one config for each node");
        world.seat_twins();
        let keys = RootKeys::new(seed);
        let traps = TrapStates::new(&world);
        let network = Network::new(keys.network, world.seats(), &world.network);
        Self {
            keys,
            now: Time::ZERO,
            at_this_instant: 0,
            network,
            positions: LinkCounters::new(),
            late: Vec::new(),
            begins_when_free: false,
            deadlines: Deadlines::new(&world, reply_within),
            counters: Counters::default(),
            firsts: Vec::new(),
            fingerprint: Fingerprint::default(),
            violation: None,
            intercepted: false,
            inputs_observed: false,
            adversaries: 0,
            armed: ArmedTraps::default(),
            observed: false,
            swap: None,
            unplanned_crashes: 0,
            running: None,
            poisoned: false,
            world,
            traps,
            decider,
        }
    }

    /// Takes over the buffers of an earlier run, and empties them.
    pub(super) fn reuse_buffers(&mut self, last: &mut Self) {
        last.late.clear();
        swap(&mut self.late, &mut last.late);
        last.deadlines.goals.clear();
        swap(&mut self.deadlines.goals, &mut last.deadlines.goals);
        last.counters.clear();
        swap(&mut self.counters, &mut last.counters);
        last.firsts.clear();
        swap(&mut self.firsts, &mut last.firsts);
    }

    /// Lists the initial events, in the order in which they must be queued.
    ///
    /// Among simultaneous events, faults come first, then process starts, then clients. The exception is a fault that
    /// hits a process at time zero, which must wait until that process exists.
    pub(super) fn queue_initial_events(&self, plan: &mut dyn FnMut(Time, InitialEvent)) {
        for (number, fault) in (0..).zip(&self.world.faults) {
            if !hits_process_at_start(fault) {
                plan(fault.at, InitialEvent::FaultBegins(number));
            }
            if let Some(until) = fault.until {
                plan(until, InitialEvent::FaultEnds(number));
            }
        }
        for seat in (0..self.world.seats()).map(MachineId) {
            if starts_at_once(&self.world, seat) {
                plan(Time::ZERO, InitialEvent::Start(seat));
            }
        }
        for (number, fault) in (0..).zip(&self.world.faults) {
            if hits_process_at_start(fault) {
                plan(fault.at, InitialEvent::FaultBegins(number));
            }
        }
        for (number, trap) in (0..).zip(&self.world.traps) {
            if trap.targets_current_role() {
                plan(trap.from, InitialEvent::TrapSet(number));
            }
        }
    }

    /// Creates a machine's clock, with its initial offset and drift.
    pub(super) fn clock(&self, seat: MachineId) -> Clock {
        Clock::off_by(self.world.clock(seat, &self.keys))
    }

    pub(super) fn swap_a_reply(&mut self) {
        self.swap = Some(Box::new(ReplySwapper::new(&self.keys, &self.world)));
    }

    /// When the request of an operation arrived, if that was before the operation was invoked.
    pub(super) fn arrived_early(&self, operation: usize) -> Option<Time> {
        let index = self.late.binary_search_by_key(&operation, |late| late.0).ok()?;
        Some(self.late[index].1)
    }

    /// Counts a coverage point. Not inlined, because this effect is rare and would slow down the common ones.
    #[inline(never)]
    pub(super) fn reach(&mut self, point: &'static str) {
        self.counters.reached(point);
        if self.firsts.len() < self.counters.reached.len() {
            self.reached_first(point);
        }
    }

    /// Notes when a new coverage point was reached. The run ends if it was waiting for this point.
    fn reached_first(&mut self, point: &'static str) {
        self.firsts.push(self.now);
        if self.world.until.contains(&point) {
            self.world.end = self.now;
        }
    }

    /// Records that the run panicked, and returns the message for the violation.
    pub(super) fn panicked(&mut self, panic: &(dyn Any + Send)) -> String {
        self.poisoned = true;
        if panic.is::<NodeFailure>() {
            return panic_message(panic).into();
        }
        // Invariants, workloads and the engine itself can panic too.
        let place = match self.running {
            Some(_) => "a handler panicked",
            None => "the run panicked outside a handler",
        };
        format!("{place}: {}", panic_message(panic))
    }

    /// The message for a run that has exceeded an event limit.
    pub(super) fn runaway(&self) -> String {
        let limits = self.world.limits;
        let (many, when, key) = if self.at_this_instant > limits.events_at_one_instant {
            (limits.events_at_one_instant.into(), "at one instant", "events_at_one_instant")
        } else {
            (limits.events, "in one run", "events")
        };
        format!("more than {many} events {when}; if this is expected, raise limits.{key}")
    }
}

/// Whether a fault crashes, upgrades or pauses a process at time zero.
fn hits_process_at_start(fault: &Fault) -> bool {
    let strikes_process = matches!(
        fault.kind,
        FaultKind::Crash { .. } | FaultKind::Upgrade { .. } | FaultKind::Pause { .. }
    );
    strikes_process && fault.at == Time::ZERO
}

/// Whether a machine starts at time zero. Late nodes and the twins of a Byzantine fault are started by their faults
/// instead.
fn starts_at_once(world: &World, seat: MachineId) -> bool {
    let node = world.identity(seat);
    let own = MachineId(node.0);
    let creates = |fault: &Fault| seat != own && fault.kind.doubles().contains(&own);
    !world.late.contains(&node) && !world.faults.iter().any(creates)
}
