//! Mid-step crashes that are not in the fault schedule, but are requested by a fault trigger or a `DecisionHook`.

use super::{Event, Simulation};
use crate::contract::client::Client;
use crate::contract::context::Effect;
use crate::contract::decide::{PendingStep, StepCause, ask};
use crate::contract::protocol::{MessageKindId, Protocol};
use crate::environment::fault::FaultCategory;
use crate::run::fault_causes::FaultCause;
use crate::run::node::{Input, UnscheduledCrash};
use crate::values::id::MachineId;
use crate::values::time::{Duration, Time};

/// The kind of input that a handler was called with. The handler takes ownership of the input, so the kind is saved
/// before the call.
pub(super) enum InputKind<T> {
    Start,
    Message(MessageKindId),
    Timer(T),
    Request,
    Disk,
}

impl<T: Copy + std::fmt::Debug> InputKind<T> {
    pub(super) fn cause(&self) -> StepCause<'_> {
        match self {
            Self::Start => StepCause::Start,
            Self::Message(kind) => StepCause::Message(*kind),
            Self::Timer(timer) => StepCause::Timer(timer),
            Self::Request => StepCause::Request,
            Self::Disk => StepCause::Disk,
        }
    }

    pub(super) fn of<P: Protocol<Timer = T>>(input: &Input<P>, timer: Option<T>) -> Self {
        match input {
            Input::Start => Self::Start,
            Input::Message { message, .. } => Self::Message(P::kind(message)),
            Input::Timer { .. } => {
                Self::Timer(timer.expect("the timer was looked up before the step"))
            }
            Input::Request { .. } => Self::Request,
            Input::Disk { .. } => Self::Disk,
        }
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Returns how many of this step's effects are applied before the process crashes, or `None` if it does not crash.
    /// `planned` is the crash point from the fault schedule. A fault trigger or a `DecisionHook` can make the crash
    /// happen earlier than that.
    pub(super) fn crash_in_this_step(
        &mut self,
        machine: MachineId,
        input: &InputKind<P::Timer>,
        effects: &[Effect<P>],
        planned: Option<usize>,
    ) -> Option<usize> {
        let cause = input.cause();
        let triggered = self.notice_step(machine, &cause, effects);
        if triggered.is_none() && self.state.decider.is_none() {
            return planned;
        }
        // Remember when the fault trigger expires. The process must restart by that time, even if a disk flush delays
        // the crash.
        let (triggered, over) = triggered.unzip();
        let over = over.unwrap_or(Time::MAX);
        let effects = effects.len();
        let step = PendingStep { machine, cause, effects };
        let wanted = ask(self.state.decider.as_ref(), triggered, |decider, triggered| {
            decider.crash(&step, triggered)
        });
        let Some(crash) = wanted.filter(|crash| crash.after <= effects && self.may_crash(machine))
        else {
            return planned;
        };
        let number = self.state.unplanned_crashes;
        self.state.unplanned_crashes += 1;
        let node = &mut self.nodes[machine.index()];
        node.down_by.hold(FaultCause::UnscheduledCrash(number));
        node.unplanned = Some(UnscheduledCrash { number, lasting: crash.lasting, over });
        self.state.counters.fault(FaultCategory::Crash);
        Some(planned.map_or(crash.after, |planned| planned.min(crash.after)))
    }

    /// Arranges to restart a process that halted because a disk sync failed. The process restarts as soon as its disk
    /// works again, which may be immediately.
    pub(super) fn restart_when_disk_recovers(&mut self, machine: MachineId) {
        let node = &mut self.nodes[machine.index()];
        if node.disk.may_refuse() {
            node.down_by.hold(FaultCause::Disk);
        }
        if node.unplanned.is_none() {
            let (number, lasting) = (self.state.unplanned_crashes, Some(Duration::from_nanos(1)));
            self.state.unplanned_crashes += 1;
            node.down_by.hold(FaultCause::UnscheduledCrash(number));
            node.unplanned = Some(UnscheduledCrash { number, lasting, over: Time::MAX });
            self.state.counters.fault(FaultCategory::Crash);
        }
    }

    /// Restarts the liveness deadlines after an unscheduled crash, and schedules the restart of the process.
    pub(super) fn begin_unplanned_crash(&mut self, machine: MachineId, crash: UnscheduledCrash) {
        self.state.deadlines.fault_changed(self.state.now);
        self.state.last_fault = self.state.now;
        let UnscheduledCrash { number: crash, lasting, over } = crash;
        if let Some(lasting) = lasting {
            let end = self.state.now.saturating_add(lasting).min(over.max(self.state.now));
            self.queue.push_rare(end, Event::CrashOver { machine, crash });
        }
    }

    #[inline(never)]
    pub(super) fn end_unplanned_crash(&mut self, machine: MachineId, crash: u32) {
        self.state.deadlines.fault_changed(self.state.now);
        self.state.last_fault = self.state.now;
        self.release(machine, FaultCause::UnscheduledCrash(crash));
    }
}
