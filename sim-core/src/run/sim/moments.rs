//! Counts the effects of nodes, and starts a fault or an action when an [`EffectTrigger`] has seen its number.

use std::sync::Arc;

use super::early_end::RecoveryWatch;
use super::load_limit::LoadCount;
use super::triggers::ArmedTriggers;
use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::context::{Context, Effect};
use crate::contract::decide::StepCause;
use crate::contract::protocol::machine::DividedSteps;
use crate::contract::protocol::{MessageKindId, Protocol};
use crate::environment::timing::{
    CountedNode, EffectClass, EffectTrigger, TimingLog, TimingPlan, Triggered,
};
use crate::run::fault_causes::FaultCause;
use crate::values::id::MachineId;
use crate::values::time::{Duration, Time};

/// The state of a run that has a [`TimingPlan`].
pub(super) struct TimingState {
    pub(super) plan: Arc<TimingPlan>,
    pub(super) log: TimingLog,
    pub(super) recovery: RecoveryWatch,
    pub(super) load: LoadCount,
    counts: Vec<Count>,
    /// The lines of the script that a trigger has sent before their time.
    early_lines: Vec<u32>,
    /// Picks among the nodes that have a role, for a moment without an effect.
    pick: u64,
}

/// The progress of one trigger.
struct Count {
    number: u32,
    phase: Phase,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    AwaitsRequest,
    /// The request has begun. Some holders of a role may take no part in it, so the first one with an effect is counted.
    AwaitsHolder(&'static str),
    Counting {
        machine: MachineId,
        left: u32,
    },
    /// The effect is in the current step of this process, which may first have to wait for its disk.
    Due {
        machine: MachineId,
        incarnation: u32,
    },
    Over,
}

/// The process that has an effect.
#[derive(Clone, Copy)]
struct Process {
    machine: MachineId,
    incarnation: u32,
    role: &'static str,
}

impl TimingState {
    fn triggers(&mut self) -> impl Iterator<Item = (&EffectTrigger, &mut Count)> {
        self.plan.triggers.iter().zip(&mut self.counts)
    }

    /// Whether steps must be counted at this time, or may have to be soon.
    pub(super) fn is_watching(&self, now: Time) -> bool {
        let mut triggers = self.plan.triggers.iter().zip(&self.counts);
        self.plan.survey_from.is_some_and(|from| from <= now)
            || triggers.any(|(it, count)| count.phase != Phase::Over && it.from <= now)
    }

    pub(super) fn arm(&self, now: Time, armed: &mut ArmedTriggers) {
        armed.watch_steps |= self.is_watching(now);
        let starts = self.plan.triggers.iter().map(|it| it.from).chain(self.plan.survey_from);
        armed.expires = starts.filter(|from| *from > now).fold(armed.expires, Time::min);
    }

    /// Whether a trigger has already sent this line of the script.
    pub(super) fn has_sent(&self, line: u32) -> bool {
        self.early_lines.contains(&line)
    }

    fn class_of_message(&self, kind: MessageKindId) -> Option<EffectClass> {
        (!self.plan.kernel_messages.contains(&kind)).then_some(EffectClass::Message)
    }

    /// Counts an effect, and returns whether a trigger has been waiting for it.
    fn count(&mut self, now: Time, process: Process, class: EffectClass) -> bool {
        let Process { machine, incarnation, role } = process;
        if !self.log.requests.is_empty() {
            self.log.effects.push((now, machine, class));
        }
        let mut is_due = false;
        for Count { phase, number } in &mut self.counts {
            if *phase == Phase::AwaitsHolder(role) {
                *phase = Phase::Counting { machine, left: *number };
            }
            match phase {
                Phase::Counting { machine: counted, left: 1 } if *counted == machine => {
                    (*phase, is_due) = (Phase::Due { machine, incarnation }, true);
                }
                Phase::Counting { machine: counted, left } if *counted == machine => *left -= 1,
                _ => {}
            }
        }
        is_due
    }
}

impl RunState {
    /// Returns a node that a trigger is about, if there is one now.
    fn counted_node(&self, node: CountedNode, roles: &[Option<&str>]) -> Option<MachineId> {
        let role = match node {
            CountedNode::Named(node) => {
                return (node.0 < self.plan.nodes).then_some(MachineId(node.0));
            }
            CountedNode::Role(role) => role,
        };
        let mut holders = (0..).zip(roles).filter(|(_, own)| **own == Some(role));
        let place = self.timing.as_ref()?.pick.checked_rem(holders.clone().count() as u64)?;
        holders.nth(place as usize).map(|(machine, _)| MachineId(machine))
    }

    /// Starts counting for the triggers that wait for a request. Returns those whose moment is now, with their nodes.
    fn on_request(&mut self, roles: &[Option<&'static str>]) -> Vec<(usize, MachineId)> {
        let (now, plan) = (self.now, Arc::clone(&self.timing_mut().plan));
        if plan.survey_from.is_some_and(|from| from <= now) {
            let log = &mut self.timing_mut().log;
            if log.requests.is_empty() {
                log.roles = roles.to_vec();
            }
            log.requests.push(now);
        }
        let mut reached = Vec::new();
        for (index, trigger) in plan.triggers.iter().enumerate() {
            let machine = self.counted_node(trigger.node, roles).filter(|_| trigger.from <= now);
            let count = &mut self.timing_mut().counts[index];
            match (machine.filter(|_| count.phase == Phase::AwaitsRequest), count.number) {
                (Some(machine), 0) => reached.push((index, machine)),
                (Some(machine), left) => {
                    count.phase = match trigger.node {
                        CountedNode::Named(_) => Phase::Counting { machine, left },
                        CountedNode::Role(role) => Phase::AwaitsHolder(role),
                    };
                }
                (None, _) => {}
            }
        }
        reached
    }

    /// Ends the triggers whose time is over. Returns those that wait for an idle moment, which this is, since no request
    /// has begun.
    fn expire_triggers(&mut self, roles: &[Option<&'static str>]) -> Vec<(usize, MachineId)> {
        let (now, mut idle) = (self.now, Vec::new());
        for (index, (trigger, count)) in self.timing_mut().triggers().enumerate() {
            // The step of a trigger that is due has already been told where to stop.
            if trigger.until <= now && !matches!(count.phase, Phase::Over | Phase::Due { .. }) {
                count.phase = Phase::Over;
                idle.extend((count.number == 0).then_some((index, trigger.node)));
            }
        }
        self.armed.expires = now;
        let resolve = |(index, node)| Some((index, self.counted_node(node, roles)?));
        idle.into_iter().filter_map(resolve).collect()
    }

    pub(super) fn timing_mut(&mut self) -> &mut TimingState {
        self.timing.as_mut().expect("the run has a timing plan")
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Prepares the triggers and the early end of a run that has not begun.
    #[cold]
    pub(super) fn follow_timing(&mut self, plan: Arc<TimingPlan>, seed: u64) {
        let mut counts = Vec::new();
        for trigger in &plan.triggers {
            let turn = seed % trigger.numbers.len() as u64;
            counts.push(Count {
                number: trigger.numbers[turn as usize],
                phase: Phase::AwaitsRequest,
            });
            self.queue.push_before_all(trigger.until, Event::TriggersExpire);
        }
        if plan.early_end.is_some() {
            self.queue.push_before_all(Time::ZERO, Event::WatchRecovery);
        }
        self.state.timing = Some(Box::new(TimingState {
            log: TimingLog {
                reached: vec![None; counts.len()],
                rests: plan.rests.clone(),
                ..TimingLog::default()
            },
            recovery: RecoveryWatch::new(self.script_checker.is_failure),
            load: LoadCount::default(),
            early_lines: Vec::new(),
            // The seed itself would tie each number to one of the nodes.
            pick: self.state.keys.nemesis.about(ROLE_HOLDER).word(),
            counts,
            plan,
        }));
        self.arm_triggers();
    }

    pub(crate) fn timing_log(&self) -> Option<&TimingLog> {
        self.state.timing.as_ref().map(|timing| &timing.log)
    }

    /// Whether a line of the script is due now, but a trigger has already sent it.
    pub(super) fn was_sent_early(&self, line: u32) -> bool {
        self.state.timing.as_ref().is_some_and(|timing| timing.has_sent(line))
            && self.script[line as usize].at == self.state.now
    }

    fn roles(&self) -> Vec<Option<&'static str>> {
        let nodes = &self.nodes[..self.state.plan.nodes as usize];
        nodes.iter().map(|node| node.process.as_ref().map(P::role)).collect()
    }

    /// Notes that a request begins.
    #[cold]
    pub(super) fn notice_request(&mut self) {
        let now = self.state.now;
        if self.state.timing_mut().is_watching(now) && !self.state.ending.has_begun {
            for (index, machine) in self.state.on_request(&self.roles()) {
                self.start_triggered(index, machine);
            }
        }
    }

    #[cold]
    pub(super) fn expire_triggers(&mut self) {
        if !self.state.ending.has_begun {
            for (index, machine) in self.state.expire_triggers(&self.roles()) {
                self.start_triggered(index, machine);
            }
        }
    }

    /// Counts the input and the effects of a step. If a trigger is due, returns how many effects precede its moment.
    #[cold]
    pub(super) fn count_effects(
        &mut self,
        machine: MachineId,
        cause: &StepCause<'_>,
        effects: &[Effect<P>],
    ) -> Option<usize> {
        let node = &self.nodes[machine.index()];
        let role = node.process.as_ref().map_or("", P::role);
        let process = Process { machine, incarnation: node.incarnation, role };
        if let Some(hooks) = DividedSteps::<P>::HOOKS
            && node.process.as_ref().is_some_and(hooks.has_begun_request)
        {
            self.notice_request();
        }
        let (now, timing) = (self.state.now, self.state.timing_mut());
        let input = match cause {
            StepCause::Request => Some(EffectClass::Request),
            StepCause::Message(kind) => timing.class_of_message(*kind),
            StepCause::Start | StepCause::Timer(_) | StepCause::Disk => None,
        };
        let mut moment = input.is_some_and(|it| timing.count(now, process, it)).then_some(0);
        for (applied, effect) in (1..).zip(effects) {
            let class = match effect {
                Effect::Send { message, .. } => timing.class_of_message(P::kind(message)),
                Effect::Reply { .. } | Effect::Redirect { .. } => Some(EffectClass::Request),
                Effect::Write { .. } | Effect::Checkpoint { .. } => Some(EffectClass::Write),
                Effect::Sync { .. } | Effect::Flush => Some(EffectClass::Sync),
                Effect::SetTimer { .. }
                | Effect::CancelTimer { .. }
                | Effect::Reached { .. }
                | Effect::Halt => None,
            };
            if class.is_some_and(|it| timing.count(now, process, it)) {
                moment.get_or_insert(applied);
            }
        }
        // The effects of such a step come from one system call, which has already returned.
        moment
            .map(|applied| if DividedSteps::<P>::HOOKS.is_some() { effects.len() } else { applied })
    }

    /// Starts what is due after the `applied` effects of a step. The step then goes on, unless that ends its process.
    /// Returns `false`, and does nothing, if no trigger is due.
    #[cold]
    pub(super) fn reach_moment(
        &mut self,
        cx: &mut Context<P>,
        machine: MachineId,
        applied: usize,
    ) -> bool {
        let due = Phase::Due { machine, incarnation: self.nodes[machine.index()].incarnation };
        let counts = self.state.timing.iter().flat_map(|timing| &timing.counts);
        let reached =
            Vec::from_iter((0..).zip(counts).filter(|it| it.1.phase == due).map(|it| it.0));
        if reached.is_empty() {
            return false;
        }
        let first = self.state.plan.faults.len();
        reached.into_iter().for_each(|index| self.start_triggered(index, machine));
        let next = self.state.now.saturating_add(Duration::from_nanos(1));
        let crash = self.state.plan.faults.iter().zip(0..).skip(first).find(|(fault, _)| {
            let is_crash = fault.kind.category().is_crash_or_kill();
            is_crash && fault.at <= next && fault.kind.machines().contains(&machine)
        });
        match crash.filter(|_| DividedSteps::<P>::HOOKS.is_none() && self.may_crash(machine)) {
            Some((_, fault)) => {
                // The node now counts as down, so the limit on crashes cannot skip the fault and leave it waiting.
                self.nodes[machine.index()].down_by.hold(FaultCause::Fault(fault));
                self.suspend(cx, machine, applied, None);
            }
            None => self.apply_rest(cx, machine, applied),
        }
        true
    }

    fn start_triggered(&mut self, index: usize, machine: MachineId) {
        let (now, timing) = (self.state.now, self.state.timing_mut());
        timing.counts[index].phase = Phase::Over;
        let number = timing.counts[index].number;
        let EffectTrigger { starts, until, .. } = timing.plan.triggers[index];
        self.state.armed.expires = now;
        match starts {
            Triggered::Fault(trigger) => {
                let first = self.state.plan.faults.len();
                // A nanosecond later, the fault follows its whole instant, as one with a fixed time would. That lets shrinking
                // replace the trigger. Without any latency, however, the rest of the request fits into that instant.
                let is_instant =
                    number == 0 || self.state.plan.network.link.latency.shortest().is_zero();
                self.state.fire(trigger, machine, is_instant);
                if self.state.plan.faults.len() == first {
                    return;
                }
                self.queue_triggered_faults(machine, first);
                self.count_limits_from_fault(trigger, first);
            }
            // At its own time, the line is about to be sent anyway.
            Triggered::ScriptLine if until <= now => {}
            Triggered::ScriptLine => {
                let mut lines = (0..).zip(&self.script);
                let line = lines.find(|(_, it)| it.at == until && it.through.0 == machine.0);
                if let Some((line, _)) = line {
                    self.state.timing_mut().early_lines.push(line);
                    self.queue.push_rare(now, Event::Scripted { line });
                }
            }
        }
        self.state.timing_mut().log.reached[index] = Some(number);
    }
}

/// Identifies the random stream that picks the holder of a role. The value is large so that it cannot collide with the
/// streams that generate the fault schedule.
const ROLE_HOLDER: u64 = u64::MAX - 2;
