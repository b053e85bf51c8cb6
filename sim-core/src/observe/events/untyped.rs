//! Converts the engine's typed events into type-erased ones.
//!
//! The engine emits typed events because they cannot be rebuilt from type-erased events. A [`TraceObserver`] needs
//! references to the protocol's own effect, request and reply types, and these cannot be recovered from a `&dyn Debug`.

use std::fmt::Debug;
use std::panic::Location;

use super::{Effect, Event, Input, Message, Observer, ProcessView};
use crate::contract::client::{Client, NodeResponse};
use crate::contract::context;
use crate::contract::protocol::Protocol;
use crate::observe::trace::{HandlerInput, TraceEvent, TraceObserver};
use crate::values::id::Endpoint;
use crate::values::time::Time;

impl<'a, P: Protocol> From<&'a context::Effect<P>> for Effect<'a> {
    fn from(effect: &'a context::Effect<P>) -> Self {
        match effect {
            context::Effect::Send { to, message } => {
                Self::Send { to, message: untyped_message::<P>(message) }
            }
            context::Effect::SetTimer { timer, delay } => Self::SetTimer { timer, delay: *delay },
            context::Effect::CancelTimer { timer } => Self::CancelTimer { timer },
            context::Effect::Write { record } => Self::Write { record },
            context::Effect::Checkpoint { records } => Self::Checkpoint { records },
            context::Effect::Sync { tag } => Self::Sync { tag: *tag },
            context::Effect::Flush => Self::Flush,
            context::Effect::Reply { request, reply } => Self::Reply { request: *request, reply },
            context::Effect::Redirect { request, to } => {
                Self::Redirect { request: *request, to: *to }
            }
            context::Effect::Reached { point } => Self::Reached { point },
            context::Effect::Halt => Self::Halt,
        }
    }
}

impl<'a, P: Protocol> From<&'a HandlerInput<'a, P>> for Input<'a> {
    fn from(cause: &'a HandlerInput<'a, P>) -> Self {
        match cause {
            HandlerInput::Start { found } => Self::Start { found: found.map(|found| found as _) },
            HandlerInput::Message { from, message } => {
                Self::Message { from: *from, message: untyped_message::<P>(message) }
            }
            HandlerInput::Timer { timer } => Self::Timer { timer },
            HandlerInput::Request { id, request } => Self::Request { id: *id, request },
            HandlerInput::Disk { done } => Self::Disk { done: *done },
        }
    }
}

fn untyped_message<P: Protocol>(message: &P::Message) -> Message<'_> {
    Message { kind: P::kind(message), payload: message }
}

/// An adapter for attaching a type-erased [`Observer`] to a typed [`Simulation`](crate::internal::Simulation).
///
/// ```
/// use sim_core::internal::events::{Event, Observer, ObserverAdapter};
/// use sim_core::internal::Simulation;
/// use sim_core::Time;
/// # use sim_core::internal::example::asking;
///
/// struct Silent;
///
/// impl Observer for Silent {
///     fn happened(&mut self, _: Time, _: &Event<'_>) {}
/// }
///
/// # let setup = || asking(&[7]);
/// let (mut alone, mut followed) = (Simulation::new(setup()), Simulation::new(setup()));
/// followed.follow(Box::new(ObserverAdapter(Silent)));
/// alone.run();
/// followed.run();
/// assert_eq!(alone.fingerprint(), followed.fingerprint());
/// ```
#[derive(Debug)]
pub struct ObserverAdapter<F>(pub F);

impl<P: Protocol, C: Client<P>, F: Observer> TraceObserver<P, C> for ObserverAdapter<F> {
    fn happened(&mut self, time: Time, what: &TraceEvent<'_, P, C>) {
        self.0.happened(
            time,
            &match what {
                TraceEvent::Input { machine, cause, state } => Event::Input {
                    machine: *machine,
                    input: cause.into(),
                    process: process(*state),
                },
                TraceEvent::Effect { machine, effect } => {
                    Event::Effect { machine: *machine, effect: (*effect).into() }
                }
                TraceEvent::Delivery { to, delivery } => {
                    Event::Delivery { to: *to, delivery: *delivery }
                }
                TraceEvent::Durable { machine } => Event::Durable { machine: *machine },
                TraceEvent::Stepped { machine, state } => {
                    Event::Stepped { machine: *machine, process: process(*state) }
                }
                TraceEvent::Undelivered { to, from, why } => {
                    Event::Undelivered { to: *to, from: *from, why: *why }
                }
                TraceEvent::FaultBegins { fault } => Event::FaultBegins { fault },
                TraceEvent::FaultEnds { fault } => Event::FaultEnds { fault },
                TraceEvent::Sprung { machine, fault } => Event::Sprung { machine: *machine, fault },
                TraceEvent::Tampered => Event::Tampered,
                TraceEvent::Ending { phase } => Event::Ending { phase: *phase },
                TraceEvent::Deviated { machine, honest, forged } => {
                    let (honest, forged) = (all(honest), all(forged));
                    let event =
                        Event::Deviated { machine: *machine, honest: &honest, forged: &forged };
                    return self.0.happened(time, &event);
                }
                TraceEvent::Crashed { machine, cut } => {
                    Event::Crashed { machine: *machine, cut: *cut }
                }
                TraceEvent::DiskLost { machine, writes } => {
                    Event::DiskLost { machine: *machine, writes }
                }
                TraceEvent::Invoked { id, request } => {
                    Event::Invoked { id: *id, request: *request }
                }
                TraceEvent::RequestSent { id, request, to } => {
                    Event::RequestSent { id: *id, request: *request, to: *to }
                }
                TraceEvent::Answered { client, from, id, answer } => {
                    let answer: NodeResponse<&dyn Debug> = match answer {
                        NodeResponse::Reply(reply) => NodeResponse::Reply(reply),
                        NodeResponse::Redirect(to) => NodeResponse::Redirect(*to),
                    };
                    Event::Answered { client: *client, from: *from, id: *id, answer }
                }
                TraceEvent::Completed { id, request, outcome } => {
                    Event::Completed { id: *id, request: *request, outcome: outcome.untyped() }
                }
                TraceEvent::Violated { violation } => Event::Violated { violation },
            },
        );
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.0.caused_by(place, lines);
    }

    fn read_by(&mut self, line: &'static Location<'static>) {
        self.0.read_by(line);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.0.event_over(number, time, fingerprint);
    }
}

fn process<P: Protocol>(state: &P) -> ProcessView<'_> {
    ProcessView { role: state.role(), state }
}

fn all<P: Protocol>(effects: &[context::Effect<P>]) -> Vec<Effect<'_>> {
    effects.iter().map(Effect::from).collect()
}
