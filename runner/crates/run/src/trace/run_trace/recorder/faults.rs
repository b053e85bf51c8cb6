//! Records faults, crashes, lost writes and Byzantine behaviour.

use std::rc::Rc;

use sim_core::internal::events::Effect as EngineEffect;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::Endpoint;
use sim_core::{MachineId, Time};
use sim_text::names;

use super::{ProcessTraceState, TraceRecorder};
use crate::trace::descriptions;
use crate::trace::line::{LineKind, LineStyle, LineTopic, TraceLine};
use crate::trace::run_trace::forged::HonestMessages;
use crate::trace::run_trace::{DeliveryStatus, Effect, EventKind};

impl TraceRecorder {
    pub(super) fn fault(&mut self, time: Time, fault: &Fault, begins: bool) {
        if let FaultKind::Disk { machines, disk_fault } = &fault.kind
            && disk_fault.may_refuse()
        {
            machines.iter().for_each(|machine| self.machines[machine.index()].refuses = begins);
        }
        if !begins || fault.kind == FaultKind::Heal {
            self.in_flight.release_held(time);
        }
        let text = match begins {
            true => descriptions::fault_begins(&self.environment, &fault.kind),
            false => descriptions::fault_ends(&self.environment, &fault.kind),
        };
        self.write_cause(time, None, line("", &text));
        let fault = Rc::new(fault.clone());
        let what = match begins {
            true => EventKind::FaultBegins { fault, text },
            false => EventKind::FaultEnds { fault, text },
        };
        self.record_event(time, None, what, None);
    }

    /// Notes in the text trace that a protocol event has triggered a fault. The structured trace records the fault
    /// later, when it takes effect.
    pub(super) fn fault_triggered(&mut self, time: Time, machine: MachineId, fault: &Fault) {
        let text = descriptions::triggered_fault(&self.environment, fault);
        self.write(time, Some(Endpoint::Machine(machine)), line("triggers", &text));
    }

    pub(super) fn deviated(
        &mut self,
        machine: MachineId,
        honest: &[EngineEffect<'_>],
        forged: &[EngineEffect<'_>],
    ) {
        for line in descriptions::deviation(&self.environment, honest, forged) {
            self.add(Effect::Deviates(line.text.clone()));
            self.trace_buffer.add(line.with_topic(LineTopic::Deviation));
        }
        let mut would = HonestMessages::default();
        for effect in honest {
            if let EngineEffect::Send { to, message } = effect {
                let kind = names::message(self.kinds, message.kind);
                would.would_send(
                    (*to).clone(),
                    kind,
                    self.environment.print(&message.payload).into(),
                );
            }
        }
        self.machines[machine.index()].honest = Some(would);
    }

    pub(super) fn disk_lost(&mut self, time: Time, machine: MachineId, writes: &[String]) {
        let (me, text) =
            (Some(Endpoint::Machine(machine)), descriptions::lost(&self.environment, writes));
        self.write(time, me, line("disk", &text));
        if self.now.is_some() {
            self.add(Effect::Loses { text });
        } else {
            self.record_event(time, me, EventKind::Disk { text, is_failed_sync: false }, None);
        }
    }

    pub(super) fn crashed(&mut self, time: Time, machine: MachineId, cut: Option<(usize, usize)>) {
        let me = Some(Endpoint::Machine(machine));
        let ProcessTraceState { since, refuses, .. } = self.machines[machine.index()];
        let in_step = self.trace_buffer.open().is_some_and(|block| block.actor == me);
        if refuses {
            self.trace_buffer.replace_flush_line(machine, "write failed");
        }
        let text = match cut {
            None => "volatile state lost".into(),
            Some(cut) if refuses => format!("on a disk error, {}", describe_applied_effects(cut)),
            Some(cut) if in_step => describe_applied_effects(cut),
            Some(cut) => format!("during the step from {since}, {}", describe_applied_effects(cut)),
        };
        if in_step && cut.is_some() {
            self.trace_buffer.add(line("crash", &text));
        } else {
            let topic = if cut.is_none() { LineTopic::Crash } else { LineTopic::Other };
            self.write_cause(time, me, line("crash", &text).with_topic(topic));
        }
        self.forget(machine, time, Some(time));
        self.machines[machine.index()].role = "down";
        self.record_event(time, me, EventKind::Crash { cut }, self.now);
    }

    /// Discards everything that a process loses when it stops: queued messages, timers, pending syncs and state.
    pub(super) fn forget(&mut self, machine: MachineId, before: Time, at: Option<Time>) {
        for (due, id) in self.in_flight.take_queued_at(Endpoint::Machine(machine), before) {
            self.update_delivery(id, |_| DeliveryStatus::Forgotten(at.unwrap_or(due)));
        }
        let state = &mut self.machines[machine.index()];
        *state = ProcessTraceState {
            last: state.last,
            refuses: state.refuses,
            ..ProcessTraceState::default()
        };
    }
}

fn line(op: &str, text: &str) -> TraceLine {
    TraceLine::new(op, text, LineKind::Fault, LineStyle::Fault)
}

/// Describes how many of a step's effects were applied before a crash.
fn describe_applied_effects((done, all): (usize, usize)) -> String {
    let effects = if all == 1 { "1 effect".into() } else { format!("{all} effects") };
    match all {
        0 => "after a step that had no effects".into(),
        all if all == done => format!("after the whole step ({effects})"),
        _ => format!("after {done} of {effects}; the rest are lost"),
    }
}
