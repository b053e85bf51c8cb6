//! Records the inputs, effects and resulting states of process steps.

use std::rc::Rc;

use sim_core::internal::events::{Effect as EngineEffect, Input, ProcessView};
use sim_core::internal::plan::Endpoint;
use sim_core::protocol::SyncOutcome;
use sim_core::{MachineId, Time};
use sim_text::{durations, names};

use super::{TraceRecorder, displayed_role};
use crate::trace::descriptions;
use crate::trace::line::{LineKind, LineStyle, TraceLine};
use crate::trace::run_trace::in_flight::OutgoingMessage;
use crate::trace::run_trace::{Effect, EventKind};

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
        let line = descriptions::cause(&self.environment, input);
        let sender = match input {
            Input::Start { found } => {
                let found = found.map(|_| line.text.clone());
                self.record_event(time, Some(me), EventKind::Start { found }, self.now);
                None
            }
            Input::Message { from, message } => {
                let kind = names::message(self.kinds, message.kind);
                Some(OutgoingMessage::of(Endpoint::Machine(*from), kind, &line))
            }
            Input::Request { id, .. } => {
                Some(OutgoingMessage::of(Endpoint::Client(id.client), "request", &line))
            }
            Input::Timer { timer } => {
                let name: Rc<str> = self.environment.print(timer).into();
                let set = now.timers.remove(&name);
                self.record_event(time, Some(me), EventKind::Timer(name), set);
                None
            }
            Input::Disk { done: done @ (SyncOutcome::Synced(tag) | SyncOutcome::Failed(tag)) } => {
                let began = now.syncs.remove(tag);
                self.record_event(
                    time,
                    Some(me),
                    EventKind::Disk {
                        text: line.text.clone(),
                        is_failed_sync: matches!(done, SyncOutcome::Failed(_)),
                    },
                    began,
                );
                None
            }
            _ => unreachable!("a handler has no other input"),
        };
        self.write_cause(time, Some(me), line);
        let is_restart = matches!(input, Input::Start { found: Some(_) });
        self.trace_buffer.state_before(machine, process, &self.environment, is_restart);
        if let Some(sent) = sender {
            self.received(time, me, &[sent.from], &sent);
        }
    }

    pub(super) fn effect(&mut self, machine: MachineId, effect: &EngineEffect<'_>) {
        self.trace_buffer.replace_flush_line(machine, "synced with no delay");
        let line = descriptions::effect(&self.environment, effect);
        let kind = match effect {
            EngineEffect::Send { message, .. } => names::message(self.kinds, message.kind),
            EngineEffect::Reply { request, .. } => {
                self.allowance.note_reply(&mut self.machines[machine.index()].unrecorded, *request);
                "reply"
            }
            EngineEffect::Redirect { .. } => "redirect",
            _ => {
                let effect = self.local_effect(machine, effect, &line.text);
                self.add(effect);
                return self.trace_buffer.add(line);
            }
        };
        self.sent = Some(OutgoingMessage::of(Endpoint::Machine(machine), kind, &line));
        self.trace_buffer.add(line);
        self.trace_buffer.mark_send(None);
    }

    /// Converts an effect that is local to one node, such as setting a timer or writing to disk, from the engine's
    /// representation to the trace's.
    fn local_effect(
        &mut self,
        machine: MachineId,
        effect: &EngineEffect<'_>,
        text: &str,
    ) -> Effect {
        let (now, state) = (self.now, &mut self.machines[machine.index()]);
        match effect {
            EngineEffect::SetTimer { timer, delay } => {
                let timer: Rc<str> = self.environment.print(timer).into();
                state.timers.extend(now.map(|now| (Rc::clone(&timer), now)));
                Effect::SetTimer { timer, delay: durations::delay(*delay) }
            }
            EngineEffect::CancelTimer { timer } => {
                let timer: Rc<str> = self.environment.print(timer).into();
                state.timers.remove(&timer);
                Effect::CancelTimer { timer }
            }
            EngineEffect::Write { .. } => Effect::Write { record: text.into() },
            EngineEffect::Checkpoint { .. } => Effect::Checkpoint { text: text.into() },
            EngineEffect::Sync { tag } => {
                state.syncs.extend(now.map(|now| (*tag, now)));
                Effect::Sync { text: text.into() }
            }
            EngineEffect::Flush => {
                state.waiting = now;
                self.trace_buffer.mark_flush(machine);
                Effect::Flush
            }
            EngineEffect::Reached { point } => Effect::Reached(point),
            EngineEffect::Halt => Effect::Note("halts: the node cannot continue".into()),
            _ => Effect::Note(text.into()),
        }
    }

    pub(super) fn durable(&mut self, time: Time, machine: MachineId) {
        let (me, state) = (Some(Endpoint::Machine(machine)), &mut self.machines[machine.index()]);
        let text = format!("synced; the node was waiting since {}", state.since);
        let step = state.waiting.take();
        self.record_event(time, me, EventKind::Durable, step);
        self.write_cause(time, me, TraceLine::new("disk", text, LineKind::Disk, LineStyle::Plain));
    }

    pub(super) fn stepped(&mut self, time: Time, machine: MachineId, process: &ProcessView<'_>) {
        self.trace_buffer.replace_flush_line(machine, "synced with no delay");
        let (role, state) = (process.role, &mut self.machines[machine.index()]);
        let format = || self.environment.state(process);
        let printed = match self.excerpt.has_states {
            true => self.allowance.spend(&mut state.unrecorded, self.number + 1, format),
            false => None,
        };
        if let Some((states, now)) = self.states.as_mut().zip(self.now) {
            states.record(machine, now, printed.as_deref());
        }
        let mut changed = match printed {
            Some(printed) => state.state.becomes(printed, time),
            None if self.excerpt.has_states => state.state.skip_step().into_iter().collect(),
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
        if self.excerpt.has_states && self.allowance.is_exhausted() {
            self.excerpt.has_states = false;
            self.add(Effect::Note(NO_MORE_STATES.into()));
        }
    }
}
