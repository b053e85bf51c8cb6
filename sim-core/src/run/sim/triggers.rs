//! Runs event-triggered faults: detects their events and injects the faults.

mod armed;
mod filter;

use std::fmt::{self, Write};

pub(super) use self::armed::ArmedTriggers;
use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::context::Effect;
use crate::contract::decide::{MidStepCrash, StepCause, ask};
use crate::contract::protocol::{MessageKindId, Protocol};
use crate::environment::fault::{Fault, FaultOrigin};
use crate::environment::plan::Plan;
use crate::environment::schedule::StepKind;
use crate::environment::trigger::{
    MessageTampering, Trigger, TriggeredAction, TriggeredFault, TriggeredFaultTargets,
};
use crate::observe::trace::TraceEvent;
use crate::run::node::Node;
use crate::values::delivery::DeliveryOutcome;
use crate::values::id::MachineId;
use crate::values::rng::KeyedRng;
use crate::values::time::{Duration, Time};

/// Identifies the random stream for event-triggered faults. The value is large so that it cannot collide with the
/// streams that generate the fault schedule.
const TRIGGERS: u64 = u64::MAX - 1;

/// The runtime state of a run's event-triggered faults.
pub(super) struct TriggeredFaultStates {
    states: Vec<TriggeredFaultState>,
    /// For each machine, the restart count and role that its process had when it was last checked.
    roles: Vec<(u32, &'static str)>,
}

/// The runtime state of one event-triggered fault.
#[derive(Clone, Default)]
struct TriggeredFaultState {
    /// How many times the trigger has occurred.
    seen: u64,
    sprung: u32,
    /// The end of the cooldown, after which the fault can be triggered again.
    ready: Time,
}

/// A protocol event that may trigger a fault.
#[derive(Clone, Copy)]
enum TriggerEvent<'a> {
    Role(&'static str),
    Reached(&'static str),
    Persisted,
    Message(MessageKindId),
    Step(&'a StepCause<'a>),
}

impl TriggerEvent<'_> {
    fn matches(self, trigger: &Trigger) -> bool {
        match (self, trigger) {
            (Self::Role(one), Trigger::Role(other))
            | (Self::Reached(one), Trigger::Reached(other)) => one == *other,
            (Self::Persisted, Trigger::Persisted) => true,
            (Self::Message(one), Trigger::Message(other)) => one == *other,
            (Self::Step(cause), Trigger::Step(step)) => is_step_named(step, cause),
            _ => false,
        }
    }
}

impl TriggeredFaultStates {
    pub(super) fn new(plan: &Plan) -> Self {
        let machines = if plan.triggers.is_empty() { 0 } else { plan.machines() as usize };
        Self {
            states: vec![TriggeredFaultState::default(); plan.triggers.len()],
            roles: vec![(u32::MAX, ""); machines],
        }
    }

    /// Returns the role of the process on `machine` if its role has changed or it has restarted since the last
    /// check. Otherwise, returns `None`.
    fn new_role<P: Protocol>(&self, machine: MachineId, node: &Node<P>) -> Option<&'static str> {
        let role = node.process.as_ref()?.role();
        let (incarnation, last) = self.roles[machine.index()];
        // Compare addresses first, as a fast path. Roles are string literals, so equal roles usually have the same
        // address.
        let is_same = incarnation == node.incarnation && (std::ptr::eq(last, role) || last == role);
        (!is_same).then_some(role)
    }

    /// Records that the trigger of an event-triggered fault has occurred. If the fault is allowed to fire now, returns
    /// how many times the trigger has occurred so far.
    fn count(&mut self, number: usize, trigger: &TriggeredFault, now: Time) -> Option<u64> {
        if now < trigger.from || now >= trigger.until {
            return None;
        }
        let state = &mut self.states[number];
        state.seen += 1;
        let is_counted = trigger.nth.is_none_or(|nth| nth.max(1) == state.seen);
        (is_counted && state.sprung < trigger.times && now >= state.ready).then_some(state.seen)
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Injects any faults that are triggered by a role change in the step that has just completed.
    #[inline]
    pub(super) fn notice_role(&mut self, machine: MachineId) {
        let node = &self.nodes[machine.index()];
        let Some(role) = self.state.triggers.new_role(machine, node) else { return };
        self.state.triggers.roles[machine.index()] = (node.incarnation, role);
        self.notice(machine, None, TriggerEvent::Role(role));
    }

    /// Injects a role-triggered fault on the node that currently has the role. If several nodes have the role, one is
    /// chosen at random. If no node has it, the fault is triggered by the next node to take on the role.
    #[cold]
    pub(super) fn fire_for_current_role(&mut self, number: usize) {
        let role_of =
            |machine: MachineId| self.nodes[machine.index()].process.as_ref().map(P::role);
        let first = self.state.plan.faults.len();
        if let Some(machine) = self.state.fire_for_current_role(number, &role_of) {
            self.queue_triggered_faults(machine, first);
        }
    }

    #[inline(always)]
    pub(super) fn notice_point(&mut self, machine: MachineId, point: &'static str) {
        self.notice(machine, None, TriggerEvent::Reached(point));
    }

    #[inline(always)]
    pub(super) fn notice_persisted(&mut self, machine: MachineId) {
        self.notice(machine, None, TriggerEvent::Persisted);
    }

    /// Injects any faults that are triggered by sending this kind of message, and returns what happens to the message.
    #[inline(always)]
    pub(super) fn notice_message(
        &mut self,
        from: MachineId,
        to: MachineId,
        kind: MessageKindId,
        drawn: DeliveryOutcome,
    ) -> DeliveryOutcome {
        self.notice(from, Some(to), TriggerEvent::Message(kind));
        if !self.state.armed.tampering.may_match(TriggerEvent::Message(kind)) {
            return drawn;
        }
        let (delivery, times) = self.state.tamper(kind, drawn);
        for _ in 0..times {
            self.emit(|| TraceEvent::Tampered);
        }
        delivery
    }

    /// Injects any faults that this step triggers. Called after the step's handler has returned. If one of the faults
    /// crashes the process partway through the step, returns that crash and the time by which the process must restart.
    #[inline(always)]
    pub(super) fn notice_step(
        &mut self,
        machine: MachineId,
        cause: &StepCause<'_>,
        effects: &[Effect<P>],
    ) -> Option<(MidStepCrash, Time)> {
        self.notice(machine, None, TriggerEvent::Step(cause));
        if effects.is_empty() {
            return None;
        }
        let node = &self.nodes[machine.index()];
        let mut earliest: Option<(MidStepCrash, Time)> = None;
        for index in 0..self.state.armed.mid_step.len() {
            let number = self.state.armed.mid_step[index];
            let (is_triggered, after) = match &self.state.plan.triggers[number].when {
                Trigger::Role(role) => {
                    (self.state.triggers.new_role(machine, node) == Some(role), None)
                }
                Trigger::Step(step) => (is_step_named(step, cause), None),
                when => {
                    let after = effects_until_trigger(when, effects, node.disk.is_clean());
                    (after.is_some(), after)
                }
            };
            if is_triggered
                && let Some((crash, restart)) = self.state.cut_step(number, effects.len(), after)
                && earliest.is_none_or(|(earliest, _)| crash.after < earliest.after)
            {
                earliest = Some((crash, restart));
            }
        }
        earliest
    }

    /// Queues the faults that are triggered by a protocol event.
    #[inline(always)]
    fn notice(&mut self, machine: MachineId, receiver: Option<MachineId>, what: TriggerEvent<'_>) {
        if !self.state.armed.faults.may_match(what) {
            return;
        }
        let first = self.state.plan.faults.len();
        self.state.fire_all(machine, receiver, what);
        if self.state.plan.faults.len() > first {
            self.queue_triggered_faults(machine, first);
        }
    }

    /// Queues the triggered faults that were just appended to the fault schedule, and reports them to the trace.
    /// `first` is the index of the first new fault.
    #[cold]
    pub(super) fn queue_triggered_faults(&mut self, machine: MachineId, first: usize) {
        for index in first..self.state.plan.faults.len() {
            let fault = &self.state.plan.faults[index];
            if let Some(trace) = &mut self.trace {
                trace.happened(self.state.now, &TraceEvent::Sprung { machine, fault });
            }
            let number = u32::try_from(index).expect("fewer than 2³² faults");
            self.queue.push_first(fault.at, Event::FaultBegins { fault: number });
            if let Some(until) = fault.until {
                self.queue.push_first(until, Event::FaultEnds { fault: number });
            }
        }
    }
}

impl RunState {
    /// Injects a role-triggered fault on a random machine that currently has the role, and returns that machine.
    fn fire_for_current_role(
        &mut self,
        number: usize,
        role_of: &dyn Fn(MachineId) -> Option<&'static str>,
    ) -> Option<MachineId> {
        let Trigger::Role(role) = self.plan.triggers[number].when else { return None };
        let machines = self.plan.machines();
        let holders: Vec<MachineId> = (0..machines)
            .map(MachineId)
            .filter(|&machine| role_of(machine) == Some(role))
            .collect();
        if holders.is_empty() {
            return None;
        }
        let mut draw = self.try_fire(number)?;
        let it = holders[draw.index(holders.len())];
        self.inject_fault(number, TriggeredFaultTargets { it, receiver: None, machines }, draw);
        Some(it)
    }

    /// Appends a triggered fault to the fault schedule, as if its trigger had occurred on the machine `it`. With `is_instant`,
    /// the fault need not wait for the other events of this instant.
    pub(super) fn fire(&mut self, number: usize, it: MachineId, is_instant: bool) {
        if let Some(draw) = self.try_fire(number) {
            let targets =
                TriggeredFaultTargets { it, receiver: None, machines: self.plan.machines() };
            self.inject_fault_after(
                if is_instant { Duration::ZERO } else { NEXT },
                number,
                targets,
                draw,
            );
        }
    }

    /// Appends all faults that are triggered by a protocol event to the fault schedule.
    fn fire_all(&mut self, it: MachineId, receiver: Option<MachineId>, what: TriggerEvent<'_>) {
        for number in 0..self.plan.triggers.len() {
            let trigger = &self.plan.triggers[number];
            if !matches!(trigger.action, TriggeredAction::Fault(_)) || !what.matches(&trigger.when)
            {
                continue;
            }
            if let Some(draw) = self.try_fire(number) {
                self.inject_fault(
                    number,
                    TriggeredFaultTargets { it, receiver, machines: self.plan.machines() },
                    draw,
                );
            }
        }
    }

    /// Applies the triggered faults that drop, delay or duplicate a message. Returns what happens to the message, and
    /// how many faults were applied.
    fn tamper(&mut self, kind: MessageKindId, drawn: DeliveryOutcome) -> (DeliveryOutcome, usize) {
        let (mut delivery, mut times) = (drawn, 0);
        for number in 0..self.plan.triggers.len() {
            let trigger = &self.plan.triggers[number];
            let TriggeredAction::Tamper(tampering) = trigger.action else { continue };
            if !TriggerEvent::Message(kind).matches(&trigger.when) || drawn == DeliveryOutcome::Cut
            {
                continue;
            }
            if let Some(mut draw) = self.try_fire(number) {
                self.record_firing(number);
                times += 1;
                delivery = tampered(tampering, delivery, &mut draw);
            }
        }
        (delivery, times)
    }

    /// Tries to fire a triggered fault that crashes a process partway through a step. The crash happens after the
    /// number of effects given by `after`, or at a random point if that is `None`. If the fault fires, returns the
    /// crash and the time by which the process must restart.
    fn cut_step(
        &mut self,
        number: usize,
        effects: usize,
        after: Option<usize>,
    ) -> Option<(MidStepCrash, Time)> {
        let mut draw = self.try_fire(number)?;
        self.record_firing(number);
        let trigger = &self.plan.triggers[number];
        let after = after.unwrap_or_else(|| draw.index(effects + 1));
        let lasting = trigger.lasting.map(|lasting| lasting.draw(&mut draw));
        Some((MidStepCrash { after, lasting }, last_moment(trigger)))
    }

    /// Records that a fault's trigger has occurred, and decides whether the fault fires. If it does, returns the random
    /// number generator for choosing the fault's details.
    fn try_fire(&mut self, number: usize) -> Option<KeyedRng> {
        let trigger = &self.plan.triggers[number];
        let seen = self.triggers.count(number, trigger, self.now)?;
        let key = self.keys.nemesis.about(TRIGGERS).about(number as u64).about(seen);
        let key = ask(self.decider.as_ref(), key, |decider, key| decider.trigger(number, key));
        let mut draw = key.draw();
        draw.chance(trigger.chance).then_some(draw)
    }

    fn record_firing(&mut self, number: usize) {
        let TriggeredFault { rest, ref action, .. } = self.plan.triggers[number];
        if let TriggeredAction::Tamper(_) = action {
            self.counters.fault(action.category());
        }
        self.counters.sprung(number);
        self.last_fault = self.now;
        let state = &mut self.triggers.states[number];
        state.sprung += 1;
        state.ready = self.now.saturating_add(rest);
        if state.is_finished(&self.plan.triggers[number], self.now) {
            self.armed.expires = self.now;
        }
    }

    /// Appends a triggered fault to the fault schedule. The caller must queue its start and end events.
    fn inject_fault(&mut self, number: usize, targets: TriggeredFaultTargets, draw: KeyedRng) {
        self.inject_fault_after(NEXT, number, targets, draw);
    }

    fn inject_fault_after(
        &mut self,
        least: Duration,
        number: usize,
        targets: TriggeredFaultTargets,
        mut draw: KeyedRng,
    ) {
        let trigger = &self.plan.triggers[number];
        let TriggeredAction::Fault(kind) = &trigger.action else { return };
        let Some((at, until)) = interval(trigger, self.now, least, &mut draw) else { return };
        let Some(kind) = targets.resolve(kind, &mut draw) else { return };
        self.record_firing(number);
        self.plan.faults.push(Fault { at, until, kind, origin: FaultOrigin::Triggered });
    }
}

/// Returns the number of effects up to and including the first one that matches the trigger `when`. `is_clean` says
/// whether all earlier writes were durable when the step began.
fn effects_until_trigger<P: Protocol>(
    when: &Trigger,
    effects: &[Effect<P>],
    mut is_clean: bool,
) -> Option<usize> {
    let found = effects.iter().position(|effect| match (when, effect) {
        (Trigger::Reached(point), Effect::Reached { point: reached }) => point == reached,
        (Trigger::Message(kind), Effect::Send { message, .. }) => {
            P::kind(message) == *kind || P::embedded_kind(message) == Some(*kind)
        }
        (Trigger::Persisted, Effect::Write { .. } | Effect::Checkpoint { .. }) => {
            is_clean = false;
            false
        }
        // A flush only counts as a trigger if it has unsynced writes to persist.
        (Trigger::Persisted, Effect::Flush) => !is_clean,
        _ => false,
    });
    found.map(|index| index + 1)
}

/// Picks the start and end times of a fault that has just been triggered, and waits at `least` this long. Returns `None` if the fault would not start
/// before the time by which it must end.
fn interval(
    trigger: &TriggeredFault,
    now: Time,
    least: Duration,
    draw: &mut KeyedRng,
) -> Option<(Time, Option<Time>)> {
    let at = now.saturating_add(trigger.after.draw(draw).max(least));
    let last = last_moment(trigger);
    if at >= last {
        return None;
    }
    let end = trigger.lasting.map(|lasting| at.saturating_add(lasting.draw(draw)));
    Some((at, end.map(|end| end.min(last).max(at.saturating_add(NEXT)))))
}

/// Returns the time by which a triggered fault must end. This is just before `trap.until`, so that the affected nodes
/// and links have recovered when the trigger expires.
fn last_moment(trigger: &TriggeredFault) -> Time {
    Time::from_nanos(trigger.until.as_nanos() - NEXT.as_nanos())
}

/// The minimum delay between a trigger and its fault. It ensures that the fault starts after all other events that
/// happen at the same simulated time as the trigger.
const NEXT: Duration = Duration::from_nanos(1);

fn tampered(
    tampering: MessageTampering,
    delivery: DeliveryOutcome,
    draw: &mut KeyedRng,
) -> DeliveryOutcome {
    match (tampering, delivery) {
        (MessageTampering::Drop, _) => DeliveryOutcome::Lost,
        (MessageTampering::Delay(delay), DeliveryOutcome::Arrives { copy, .. }) => {
            DeliveryOutcome::Arrives { after: delay.draw(draw), copy }
        }
        (MessageTampering::Copy(delay), DeliveryOutcome::Arrives { after, .. }) => {
            DeliveryOutcome::Arrives { after, copy: Some(delay.draw(draw)) }
        }
        (MessageTampering::Delay(delay) | MessageTampering::Copy(delay), _) => {
            DeliveryOutcome::Arrives { after: delay.draw(draw), copy: None }
        }
    }
}

/// Returns whether `step` describes the input that caused the current step (`cause`).
#[inline]
fn is_step_named(step: &StepKind, cause: &StepCause<'_>) -> bool {
    match (step, cause) {
        (StepKind::Start, StepCause::Start)
        | (StepKind::Request, StepCause::Request)
        | (StepKind::Disk, StepCause::Disk) => true,
        (StepKind::Message(one), StepCause::Message(other)) => one == other,
        (StepKind::Timer(name), StepCause::Timer(timer)) => prints_as(timer, name),
        _ => false,
    }
}

/// Whether the `Debug` output of a value equals `text`. Stops at the first difference, and does not allocate.
fn prints_as(value: &dyn fmt::Debug, text: &str) -> bool {
    /// A writer that fails unless the text written to it is a prefix of the expected string.
    struct PrefixMatcher<'a>(&'a str);

    impl Write for PrefixMatcher<'_> {
        fn write_str(&mut self, part: &str) -> fmt::Result {
            self.0 = self.0.strip_prefix(part).ok_or(fmt::Error)?;
            Ok(())
        }
    }

    let mut rest = PrefixMatcher(text);
    write!(rest, "{value:?}").is_ok() && rest.0.is_empty()
}
