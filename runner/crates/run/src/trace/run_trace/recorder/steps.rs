//! Records the inputs, effects and resulting states of process steps.

use std::fmt::Debug;
use std::rc::Rc;

use sim_core::chance::DelayDistribution;
use sim_core::internal::events::{Effect as EngineEffect, Input, ProcessView};
use sim_core::internal::plan::Endpoint;
use sim_core::protocol::SyncOutcome;
use sim_core::{MachineId, Time};
use sim_text::{durations, names};

use super::{TraceRecorder, displayed_role};
use crate::trace::descriptions;
use crate::trace::line::{LineKind, LineStyle, TraceLine};
use crate::trace::run_trace::in_flight::OutgoingMessage;
use crate::trace::run_trace::{Effect, EventKind, TraceDetail};

const NO_MORE_STATES: &str = "(later states are omitted because those so far exceed a gigabyte of text; use --from to see them)";

impl TraceRecorder {
    pub(super) fn input(
        &mut self,
        time: Time,
        machine: MachineId,
        input: &Input<'_>,
        process: &ProcessView<'_>,
    ) {
        let me = Endpoint::Machine(machine);
        if matches!(input, Input::Start { .. }) {
            self.forget(machine, time, None);
        }
        let now = &mut self.machines[machine.index()];
        (now.role, now.since, now.honest) = (process.role, time, None);
        let line = || descriptions::cause(&self.environment, input);
        let (what, cause) = match input {
            Input::Start { found } => {
                (EventKind::Start { found: found.map(|_| line().text) }, self.now)
            }
            Input::Message { from, message } => {
                let sent = (Endpoint::Machine(*from), names::message(self.kinds, message.kind));
                return self.message_input(time, machine, sent, input, process);
            }
            Input::Request { id, .. } => {
                let sent = (Endpoint::Client(id.client), "request");
                return self.message_input(time, machine, sent, input, process);
            }
            Input::Timer { timer } => {
                let name = self.environment.print(timer);
                let (name, set) = match now.timers.remove_entry(&*name) {
                    Some((name, set)) => (name, Some(set)),
                    None => (name.into(), None),
                };
                (EventKind::Timer(name), set)
            }
            Input::Disk { done: done @ (SyncOutcome::Synced(tag) | SyncOutcome::Failed(tag)) } => {
                let is_failed_sync = matches!(done, SyncOutcome::Failed(_));
                (EventKind::Disk { text: line().text, is_failed_sync }, now.syncs.remove(tag))
            }
            _ => unreachable!("a handler has no other input"),
        };
        self.record_event(time, Some(me), what, cause);
        if self.trace_buffer.is_enabled() {
            self.write_cause(time, Some(me), descriptions::cause(&self.environment, input));
            let is_restart = matches!(input, Input::Start { found: Some(_) });
            self.trace_buffer.state_before(machine, process, &self.environment, is_restart);
        }
    }

    /// Records the input of a step that handles a message or a request.
    fn message_input(
        &mut self,
        time: Time,
        machine: MachineId,
        (from, kind): (Endpoint, &'static str),
        input: &Input<'_>,
        process: &ProcessView<'_>,
    ) {
        let me = Endpoint::Machine(machine);
        if let Some(delivery) = self.take_without_text(time, from, me) {
            return self.delivered(time, me, &delivery);
        }
        let line = descriptions::cause(&self.environment, input);
        let sent = OutgoingMessage::of(from, kind, &line);
        self.write_cause(time, Some(me), line);
        self.trace_buffer.state_before(machine, process, &self.environment, false);
        self.received(time, me, &[from], &sent);
    }

    pub(super) fn effect(&mut self, machine: MachineId, effect: &EngineEffect<'_>) {
        self.trace_buffer.replace_flush_line(machine, "synced with no delay");
        let kind = match effect {
            EngineEffect::Send { message, .. } => names::message(self.kinds, message.kind),
            EngineEffect::Reply { request, .. } => {
                self.allowance.note_reply(&mut self.machines[machine.index()].unrecorded, *request);
                "reply"
            }
            EngineEffect::Redirect { .. } => "redirect",
            EngineEffect::SetTimer { timer, delay } => {
                return self.set_timer(machine, timer, *delay);
            }
            _ => return self.local_effect(machine, effect),
        };
        let line = descriptions::effect(&self.environment, effect);
        self.sent = Some(OutgoingMessage::of(Endpoint::Machine(machine), kind, &line));
        self.trace_buffer.add(line);
        self.trace_buffer.mark_send(None);
    }

    /// Records that a timer is set. Most steps set one again, so its name and its delay are shared with the last time.
    fn set_timer(&mut self, machine: MachineId, timer: &dyn Debug, delay: DelayDistribution) {
        let is_shown = self.trace_buffer.is_enabled() || self.keeps(TraceDetail::Effects);
        let (name, state) = (self.environment.print(timer), &mut self.machines[machine.index()]);
        let running = state.timers.get_key_value(&*name);
        let timer = running.map_or_else(|| name.into(), |(timer, _)| Rc::clone(timer));
        state.timers.extend(self.now.map(|now| (Rc::clone(&timer), now)));
        if !is_shown {
            return;
        }
        state.delay.take_if(|(latest, _)| *latest != delay);
        let (_, delay) = state.delay.get_or_insert_with(|| (delay, durations::delay(delay).into()));
        let delay = Rc::clone(delay);
        if self.trace_buffer.is_enabled() {
            self.trace_buffer.add(descriptions::timer_set(&timer, &delay));
        }
        self.add(Effect::SetTimer { timer, delay });
    }

    /// Records any other effect that is local to one node, such as writing to disk.
    fn local_effect(&mut self, machine: MachineId, effect: &EngineEffect<'_>) {
        let (now, state) = (self.now, &mut self.machines[machine.index()]);
        match effect {
            EngineEffect::CancelTimer { timer } => {
                state.timers.remove(&*self.environment.print(timer));
            }
            EngineEffect::Sync { tag } => state.syncs.extend(now.map(|now| (*tag, now))),
            EngineEffect::Flush => {
                state.waiting = now;
                self.trace_buffer.mark_flush(machine);
            }
            _ => {}
        }
        if self.trace_buffer.is_enabled() {
            self.trace_buffer.add(descriptions::effect(&self.environment, effect));
        }
        if self.keeps(TraceDetail::Effects) {
            let text = || descriptions::effect(&self.environment, effect).text;
            let effect = match effect {
                EngineEffect::CancelTimer { timer } => {
                    Effect::CancelTimer { timer: self.environment.print(timer).into() }
                }
                EngineEffect::Write { .. } => Effect::Write { record: text() },
                EngineEffect::Checkpoint { .. } => Effect::Checkpoint { text: text() },
                EngineEffect::Sync { .. } => Effect::Sync { text: text() },
                EngineEffect::Flush => Effect::Flush,
                EngineEffect::Reached { point } => Effect::Reached(point),
                EngineEffect::Halt => Effect::Note("halts: the node cannot continue".into()),
                _ => Effect::Note(text()),
            };
            self.add(effect);
        }
    }

    pub(super) fn durable(&mut self, time: Time, machine: MachineId) {
        let (me, state) = (Some(Endpoint::Machine(machine)), &mut self.machines[machine.index()]);
        let (since, step) = (state.since, state.waiting.take());
        self.record_event(time, me, EventKind::Durable, step);
        if self.trace_buffer.is_enabled() {
            let text = format!("synced; the node was waiting since {since}");
            let line = TraceLine::new("disk", text, LineKind::Disk, LineStyle::Plain);
            self.write_cause(time, me, line);
        }
    }

    pub(super) fn stepped(&mut self, time: Time, machine: MachineId, process: &ProcessView<'_>) {
        self.trace_buffer.replace_flush_line(machine, "synced with no delay");
        let has_states = self.keeps(TraceDetail::States);
        let (role, state) = (process.role, &mut self.machines[machine.index()]);
        let format = || self.environment.state(process);
        let printed = match has_states {
            true => self.allowance.spend(&mut state.unrecorded, self.number + 1, format),
            false => None,
        };
        if let Some((states, now)) = self.states.as_mut().zip(self.now) {
            states.record(machine, now, printed.as_deref());
        }
        let mut changed = match printed {
            Some(printed) => state.state.becomes(printed, time),
            None if has_states => state.state.skip_step().into_iter().collect(),
            None => Vec::new(),
        };
        // Highlights are bounded, so they are recorded after every step.
        if let Some(highlight) = self.highlight {
            changed.extend(state.highlighted.update(
                highlight,
                process,
                &self.environment,
                &mut self.blocks,
            ));
        }
        let was = std::mem::replace(&mut state.role, role);
        if was != role {
            let text = match displayed_role(was) {
                "" => role.into(),
                was => format!("{role} (previously {was})"),
            };
            self.trace_buffer.add(TraceLine::new(
                "becomes",
                text,
                LineKind::Role,
                LineStyle::Milestone,
            ));
            self.add(Effect::Becomes(role));
        }
        self.trace_buffer.state_after(machine, process, &self.environment);
        if let Some(event) = self.now.and_then(|now| self.events.get(now.0)) {
            event.role = role;
            event.changed = changed;
        }
        if has_states && self.allowance.is_exhausted() {
            self.excerpt.detail = TraceDetail::Effects;
            self.add(Effect::Note(NO_MORE_STATES.into()));
        }
    }
}
