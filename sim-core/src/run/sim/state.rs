//! The part of a simulation that does not depend on the types of the protocol.
//!
//! The methods of [`Simulation`](super::Simulation) are generic, so they are compiled again for every protocol, whereas
//! the methods of [`RunState`] are compiled only once. If code is not on the hot path and does not need the protocol's
//! types, put it in an `impl RunState` block, either here or in the module that it relates to.

use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::swap;
use std::rc::Rc;

use super::AdminTasks;
use super::continuation::EndingState;
use super::deadlines::Deadlines;
use super::moments::TimingState;
use super::request_log::RequestLog;
use super::shared_clocks::SharedClocks;
use super::swap::ReplySwapper;
use super::sync_delays::SyncDelays;
use super::triggers::{ArmedTriggers, TriggeredFaultStates};
use crate::contract::decide::SharedDecider;
use crate::contract::supervision::Supervision;
use crate::environment::clock::Clock;
use crate::environment::fault::{AvailabilityChange, Fault, FaultKind};
use crate::environment::network::{LinkCounters, Network};
use crate::environment::plan::Plan;
use crate::observe::violation::Violation;
use crate::run::counters::RunCounters;
use crate::run::panics::panic_message;
use crate::values::hash::Fingerprint;
use crate::values::id::MachineId;
use crate::values::report::{Evidence, FailureKind, PropertyResult, RunStop};
use crate::values::rng::RootRngKeys;
use crate::values::time::Time;

/// The protocol-independent state of a run, including the current time, the network and the statistics.
pub(super) struct RunState {
    pub(super) keys: RootRngKeys,
    pub(super) plan: Plan,
    /// The indices of the faults whose remaining events have no effect, because the limit on crashes has skipped them, or
    /// the ending has cancelled or ended them.
    pub(super) cancelled_faults: BTreeSet<u32>,
    pub(super) now: Time,
    /// The number of events processed since simulated time last advanced.
    pub(super) at_this_instant: u32,
    pub(super) network: Network,
    pub(super) positions: LinkCounters,
    pub(super) requests: RequestLog,
    pub(super) ending: EndingState,
    /// How many more clients an open loop may add for [independent tasks](crate::Client::is_independent).
    pub(super) spare_clients: u32,
    pub(super) sync_delays: SyncDelays,
    pub(super) deadlines: Deadlines,
    /// The last time at which a fault actually began or ended. Deadlines count from the last time at which one could.
    pub(super) last_fault: Time,
    pub(super) counters: RunCounters,
    /// When each coverage point was first reached.
    pub(super) firsts: Vec<Time>,
    pub(super) fingerprint: Fingerprint,
    pub(super) violation: Option<Violation>,
    /// The result that stopped the run. It is set together with `violation`.
    pub(super) stopped_by: Option<PropertyResult>,
    pub(super) has_checker_panicked: bool,
    pub(super) decider: Option<SharedDecider>,
    /// Whether anything can alter the effects of a step: a `DecisionHook`, a triggered fault, an adversary or a reply
    /// swap.
    pub(super) intercepted: bool,
    /// Whether a checker, a trace or a fault trigger needs to see each completed step.
    pub(super) observed: bool,
    /// Whether a trigger watches roles, or a checker looks at all running nodes.
    pub(super) cluster_observed: bool,
    /// Whether anything needs to see the input of a step before its handler runs.
    pub(super) inputs_observed: bool,
    /// The total number of active adversaries, summed over all nodes.
    pub(super) adversaries: usize,
    pub(super) triggers: TriggeredFaultStates,
    pub(super) armed: ArmedTriggers,
    pub(super) timing: Option<Box<TimingState>>,
    pub(super) admin_tasks: Option<Rc<AdminTasks>>,
    pub(super) supervisions: Supervisions,
    pub(super) clocks: SharedClocks,
    /// Set if this run deliberately gives a client one wrong reply, to test that a checker detects it.
    pub(super) swap: Option<Box<ReplySwapper>>,
    /// The number of crashes so far that were not listed in the fault schedule.
    pub(super) unplanned_crashes: u32,
    /// The process whose handler is currently running. If a panic occurs, it is attributed to this process.
    pub(super) running: Option<MachineId>,
    /// Whether the run has panicked, which leaves the simulation's state unreliable (rule 12 in the crate docs).
    pub(super) poisoned: bool,
}

/// The supervision of each machine that has needed one. It is kept apart from the nodes and disks, on which faults act.
#[derive(Default)]
pub(super) struct Supervisions(RefCell<BTreeMap<MachineId, Supervision>>);

impl Supervisions {
    pub(super) fn of(&self, machine: MachineId) -> Supervision {
        let mut all = self.0.borrow_mut();
        if !all.contains_key(&machine) {
            let new = all.values().next().map(Supervision::sibling).unwrap_or_default();
            all.insert(machine, new);
        }
        all[&machine].clone()
    }
}

/// An event that is scheduled before the run begins. Scheduled and event-triggered faults are identified by index.
pub(super) enum InitialEvent {
    FaultBegins(u32),
    FaultEnds(u32),
    Start(MachineId),
    TriggerArmed(u32),
}

impl RunState {
    /// Creates the initial state of a run. `configs` is the number of node configs, which must equal the number of
    /// nodes.
    pub(super) fn new(
        seed: u64,
        mut plan: Plan,
        configs: u32,
        admin_tasks: Option<Rc<AdminTasks>>,
        decider: Option<SharedDecider>,
    ) -> Self {
        assert_eq!(configs, plan.nodes, "the cluster must have one config for each node");
        plan.add_twin_machines();
        let keys = RootRngKeys::new(seed);
        let triggers = TriggeredFaultStates::new(&plan);
        let mut network = Network::new(keys.network, plan.machines(), &plan.network);
        network.limit(&plan.traffic);
        let swap = plan.swaps_a_reply.then(|| Box::new(ReplySwapper::new(&keys, &plan)));
        Self {
            keys,
            cancelled_faults: BTreeSet::new(),
            now: Time::ZERO,
            at_this_instant: 0,
            network,
            positions: LinkCounters::new(),
            requests: RequestLog::default(),
            ending: EndingState::new(plan.nodes),
            spare_clients: plan.spare_clients,
            sync_delays: SyncDelays::default(),
            deadlines: Deadlines::new(&plan),
            last_fault: Time::ZERO,
            counters: RunCounters::default(),
            firsts: Vec::new(),
            fingerprint: Fingerprint::default(),
            violation: None,
            stopped_by: None,
            has_checker_panicked: false,
            intercepted: false,
            inputs_observed: false,
            adversaries: 0,
            armed: ArmedTriggers::default(),
            timing: None,
            admin_tasks,
            supervisions: Supervisions::default(),
            clocks: SharedClocks::default(),
            observed: false,
            cluster_observed: false,
            swap,
            unplanned_crashes: 0,
            running: None,
            poisoned: false,
            plan,
            triggers,
            decider,
        }
    }

    /// Clears the buffers of an earlier run and moves them into this run, to reuse their allocations.
    pub(super) fn reuse_buffers(&mut self, last: &mut Self) {
        last.requests.clear();
        swap(&mut self.requests, &mut last.requests);
        last.deadlines.liveness_checks.clear();
        swap(&mut self.deadlines.liveness_checks, &mut last.deadlines.liveness_checks);
        last.counters.clear();
        swap(&mut self.counters, &mut last.counters);
        last.firsts.clear();
        swap(&mut self.firsts, &mut last.firsts);
    }

    /// Calls `plan` for each initial event, in the order in which the events must be queued.
    ///
    /// Events with the same time are ordered as follows: faults first, then process start-ups, then client events. The
    /// exception is a fault that affects a process at time zero, which is queued after that process has started.
    pub(super) fn queue_initial_events(&self, plan: &mut dyn FnMut(Time, InitialEvent)) {
        for (number, fault) in (0..).zip(&self.plan.faults) {
            if !hits_process_at_start(fault) {
                plan(fault.at, InitialEvent::FaultBegins(number));
            }
            if let Some(until) = fault.until {
                plan(until, InitialEvent::FaultEnds(number));
            }
        }
        for machine in (0..self.plan.machines()).map(MachineId) {
            if starts_at_once(&self.plan, machine) {
                plan(Time::ZERO, InitialEvent::Start(machine));
            }
        }
        for (number, fault) in (0..).zip(&self.plan.faults) {
            if hits_process_at_start(fault) {
                plan(fault.at, InitialEvent::FaultBegins(number));
            }
        }
        for (number, trigger) in (0..).zip(&self.plan.triggers) {
            if trigger.targets_current_role() {
                plan(trigger.from, InitialEvent::TriggerArmed(number));
            }
        }
    }

    /// Creates a machine's clock, with its initial offset and drift.
    pub(super) fn clock(&self, machine: MachineId) -> Clock {
        Clock::off_by(self.plan.clock(machine, &self.keys))
    }

    /// Records that a coverage point was reached. This is not inlined, because it happens rarely and inlining it would
    /// slow down the handling of more common effects.
    #[inline(never)]
    pub(super) fn reach(&mut self, point: &'static str) {
        self.counters.reached(point);
        if self.firsts.len() < self.counters.reached.len() {
            self.reached_first(point);
        }
    }

    /// Records the time at which a coverage point was first reached. Ends the run if it is configured to stop at this
    /// point.
    fn reached_first(&mut self, point: &'static str) {
        self.firsts.push(self.now);
        if self.plan.until.contains(&point) {
            self.plan.end = self.now;
        }
    }

    /// Records that the run panicked, and returns the result with which it ends.
    pub(super) fn panicked(&mut self, panic: &(dyn Any + Send)) -> RunStop {
        self.poisoned = true;
        if let Some(stop) = panic.downcast_ref::<RunStop>() {
            return stop.clone();
        }
        // Do not assume that a handler caused the panic. Invariants, workloads and the engine itself can panic too.
        let place = match self.running {
            Some(_) => "a handler panicked",
            None => "the run panicked outside a handler",
        };
        let kind =
            if self.has_checker_panicked { FailureKind::CheckerPanic } else { FailureKind::Panic };
        RunStop::Violated(Evidence::new(kind, format!("{place}: {}", panic_message(panic))))
    }
}

/// Whether a fault ends or pauses a process at time zero.
fn hits_process_at_start(fault: &Fault) -> bool {
    fault.kind.category().outage() == Some(AvailabilityChange::Begins) && fault.at == Time::ZERO
}

/// Returns whether a machine starts at time zero. Two kinds of machines are started by a fault instead: nodes that join
/// late, and the duplicates of a node ("twins") that a Byzantine fault creates.
fn starts_at_once(plan: &Plan, machine: MachineId) -> bool {
    let node = plan.identity(machine);
    let own = MachineId(node.0);
    let creates = |kind: &FaultKind| machine != own && kind.doubles().contains(&own);
    !plan.late.contains(&node) && !plan.fault_kinds().any(creates)
}
