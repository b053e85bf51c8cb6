//! A chronicle: everything that happened in one run, each event with its cause.
//!
//! This is the run as data, to be drawn, exported or explained. An event depends on its [cause](Event::cause) (a
//! message arrives because it was sent, a timer fires because it was set) and on the event [before](Event::before) it
//! at the same place. Together, these two relations are Lamport's happens-before.
//!
//! A chronicle does not judge the run, and recording it does not change the run.

mod causality;
mod chain;
mod forged;
mod headline;
mod highlights;
mod in_flight;
#[doc(hidden)]
pub mod lines;
mod numbered;
mod recorder;
mod state_changes;
mod suspects;
mod unanswered;

#[cfg(test)]
mod tests;

use std::rc::Rc;

use sim_core::fault::Fault;
use sim_core::world::{Endpoint, World};
use sim_core::{Duration, RequestId, Time};

use crate::outcome::Outcome;
use sim_text::names::Names;

pub use chain::Chain;
#[doc(hidden)]
pub use headline::WORLD;
pub use lines::Lines;
pub(crate) use recorder::Recorder;
pub use state_changes::Part;

/// Everything that happened in one run.
#[derive(Clone, Debug)]
pub struct Chronicle {
    /// The names of the nodes.
    pub names: Names,
    /// The world that the seed drew.
    pub world: World,
    /// The protocol's names for its kinds of messages.
    pub kinds: &'static [&'static str],
    /// Every seat, then every client.
    pub places: Vec<Endpoint>,
    /// In the order in which they happened.
    pub events: Vec<Event>,
    /// In the order of sending; a duplicate is an entry of its own.
    pub messages: Vec<Message>,
    /// In the order in which they began.
    pub operations: Vec<Operation>,
    /// The violation, if there is one: the last event.
    pub violation: Option<EventId>,
    /// The outcome of the run.
    pub outcome: Outcome,
}

/// The part of a run that a chronicle has. Faults, crashes, restarts and the violation are there in any case.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Excerpt {
    /// The time at which it begins.
    pub from: Time,
    /// The time at which it ends.
    pub until: Time,
    /// Whether it has the states of processes, which take far longer to print than all the rest.
    pub has_states: bool,
    /// Whether those states include the fields and the log that the protocol highlights. They are further
    /// [parts](Part), whose paths begin with `@`.
    pub has_highlights: bool,
    /// The most events that it may have.
    pub most_events: usize,
}

impl Default for Excerpt {
    /// The whole run.
    fn default() -> Self {
        Self {
            from: Time::ZERO,
            until: Time::MAX,
            has_states: true,
            has_highlights: false,
            most_events: usize::MAX,
        }
    }
}

/// The number of an event in its chronicle, from zero. A cause has a smaller number than its effects.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct EventId(pub usize);

/// The number of a message in its chronicle, from zero.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct MessageId(pub usize);

/// Something that happened: a handler was called, a client acted, a fault began or ended.
#[derive(Clone, Debug)]
pub struct Event {
    /// The number of the event of the queue that it belongs to, from one.
    pub number: u64,
    /// When it happened.
    pub time: Time,
    /// The node or client where it happened; `None` if it concerns the whole world, as a fault does.
    pub place: Option<Endpoint>,
    /// The kind of the event, with its data.
    pub what: What,
    /// The event that caused it, at any place: the sending of a message, the setting of a timer, a fault.
    pub cause: Option<EventId>,
    /// The event before it at the same place; `None` if it concerns the whole world.
    pub before: Option<EventId>,
    /// The role of the node after the event: empty if the protocol has no name for it, `down` after a crash.
    pub role: &'static str,
    /// The effects of the event, in order.
    pub effects: Vec<Effect>,
    /// The changes of the node's state; after a start, the whole state.
    pub changed: Vec<Part>,
}

/// The kind of an event, with its data.
#[derive(Clone, Debug)]
pub enum What {
    /// A process starts.
    Start {
        /// The records on its disk, in words, if it restarts.
        found: Option<String>,
    },
    /// A message, a request or a reply arrives and is handled.
    Received(MessageId),
    /// A timer fires.
    Timer(Rc<str>),
    /// A sync ends, with or without success, or a disk loses writes.
    Disk {
        /// The result, in words.
        text: String,
    },
    /// A barrier is over: the step that caused this event continues.
    Durable,
    /// A process crashes.
    Crash {
        /// For a crash within a step: how many of its effects took place, and how many it has.
        cut: Option<(usize, usize)>,
    },
    /// A fault begins.
    FaultBegins {
        /// The fault.
        fault: Rc<Fault>,
        /// The fault in words.
        text: String,
    },
    /// A fault ends.
    FaultEnds {
        /// The fault.
        fault: Rc<Fault>,
        /// The fault in words.
        text: String,
    },
    /// A client begins an operation.
    Invoked(RequestId),
    /// A timeout of a client: it retries its request or gives up.
    Waited,
    /// A property is violated.
    Violation {
        /// The property.
        property: &'static str,
        /// The reason.
        message: String,
    },
}

/// An effect of an event.
#[derive(Clone, Debug)]
pub enum Effect {
    /// A message is sent to one receiver.
    Sent(MessageId),
    /// A timer is set.
    SetTimer {
        /// The timer.
        timer: Rc<str>,
        /// The time until it fires: a duration, or the distribution that it is drawn from.
        delay: String,
    },
    /// A timer is cancelled.
    CancelTimer {
        /// The timer.
        timer: Rc<str>,
    },
    /// A record is written. It is durable after the next barrier or sync.
    Write {
        /// The record.
        record: String,
    },
    /// Records replace all that were written before.
    Checkpoint {
        /// The last of the new records, in words.
        text: String,
    },
    /// A sync begins.
    Sync {
        /// The sync, in words.
        text: String,
    },
    /// The disk loses writes.
    Loses {
        /// The lost writes, in words.
        text: String,
    },
    /// A barrier: the effects after it wait until all writes are durable.
    Flush,
    /// A coverage point is reached.
    Reached(&'static str),
    /// The role of the node changes.
    Becomes(&'static str),
    /// An operation of the client ends.
    Completed(RequestId),
    /// A Byzantine node deviates from its protocol: how, in words.
    Lies(String),
    /// A `tracing` event of a handler.
    Note(String),
}

/// A message to one receiver.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its kind: the protocol's name for it, or `request`, `reply`, `redirect`.
    pub kind: &'static str,
    /// Its content, as the protocol prints it.
    pub text: Rc<str>,
    /// The request that it is or answers; `None` between nodes.
    pub request: Option<RequestId>,
    /// Its sender.
    pub from: Endpoint,
    /// Its receiver.
    pub to: Endpoint,
    /// The event that sent it. The message left at the time of that event.
    pub sent: EventId,
    /// How long it travels; `None` if the network dropped it when it was sent.
    pub latency: Option<Duration>,
    /// Whether it is a duplicate that the network made.
    pub is_copy: bool,
    /// Of a forged message: the honest message that it replaces, empty if there is none.
    pub lie: Option<Rc<str>>,
    /// Its fate.
    pub end: End,
}

/// The fate of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// It was received and handled.
    Received(EventId),
    /// The network lost it.
    Lost,
    /// Its link was cut: when it was sent, or at this time, when it was due.
    Cut(Option<Time>),
    /// Its receiver was down when it was due.
    Down(Time),
    /// It waited for its busy receiver, which crashed before handling it.
    Forgotten(Time),
    /// A clogged link holds it, since this time.
    Held(Time),
    /// It was in flight when the run ended.
    UnderWay,
}

/// An operation of a client, and its result.
#[derive(Clone, Debug)]
pub struct Operation {
    /// Its name.
    pub id: RequestId,
    /// The operation, as it is printed.
    pub asked: String,
    /// The event in which it began.
    pub invoked: EventId,
    /// The event in which it ended; `None` if it was open at the end of the run.
    pub completed: Option<EventId>,
    /// Its result: the reply as it is printed, `refused` or `unknown`.
    pub told: Option<String>,
    /// Whether the client got a reply.
    pub is_ok: bool,
    /// Whether the violation is about it.
    pub is_blamed: bool,
}

impl Chronicle {
    /// The event with this number.
    #[must_use]
    pub fn event(&self, id: EventId) -> &Event {
        &self.events[id.0]
    }

    /// The message with this number.
    #[must_use]
    pub fn message(&self, id: MessageId) -> &Message {
        &self.messages[id.0]
    }

    /// The index of a place; `None` if nothing ever happened there.
    #[must_use]
    pub fn index(&self, place: Endpoint) -> Option<usize> {
        let index = match place {
            Endpoint::Seat(seat) => seat.index(),
            Endpoint::Client(client) => self.world.seats() as usize + client.index(),
        };
        (self.places.get(index) == Some(&place)).then_some(index)
    }

    /// The name of a place.
    #[must_use]
    pub fn name(&self, place: Endpoint) -> String {
        self.names.endpoint(place, &self.world)
    }

    /// The events that an event depends on directly.
    pub fn causes(&self, id: EventId) -> impl Iterator<Item = EventId> {
        let event = self.event(id);
        event.cause.into_iter().chain(event.before)
    }
}
