//! A structured trace of one run, in which each event is linked to its cause.
//!
//! Timelines, exports and explanations are all built from this data. An event depends on two others: its
//! [cause](Event::cause), such as the step that sent the message or set the timer, and the [previous
//! event](Event::before) at the same node or client. These dependencies form Lamport's happens-before relation.
//!
//! Recording a trace only observes the run. It performs no checks of its own and does not affect the run's behaviour.

mod causality;
mod chain;
mod forged;
mod headline;
mod highlighted_keys;
mod highlighted_values;
mod highlights;
mod in_flight;
mod indexed_list;
mod recorder;
pub mod source_locations;
mod state_allowance;
mod state_changes;
mod suspects;
mod unanswered;

#[cfg(test)]
mod tests;

use std::rc::Rc;

use sim_core::internal::fault::Fault;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::{Duration, RequestId, Time};
use sim_text::names::NodeNames;

use crate::report::RunReport;

pub use chain::CausalEventChain;
pub use chain::ChainTarget;
pub use headline::ENVIRONMENT;
pub use recorder::TraceRecorder;
pub use source_locations::EffectSourceLocations;
pub(crate) use state_allowance::StateAllowance;
pub use state_changes::StateFieldChange;

/// The events, messages and client operations of one run, with their causal links.
#[derive(Clone, Debug)]
pub struct RunTrace {
    /// The names of the nodes.
    pub names: NodeNames,
    /// The environment and fault schedule of the run.
    pub plan: Plan,
    /// The names of the protocol's message types.
    pub kinds: &'static [&'static str],
    /// All endpoints: first the processes, then the clients.
    pub places: Vec<Endpoint>,
    /// The events, in chronological order.
    pub events: Vec<Event>,
    /// All messages, in the order in which they were sent. If the network duplicates a message, each copy has its own
    /// entry.
    pub messages: Vec<Message>,
    /// The client operations, in order of invocation.
    pub operations: Vec<Operation>,
    /// The event that reports the violation, if there was one. It is always the last event.
    pub violation: Option<EventId>,
    /// The outcome of the run.
    pub outcome: RunReport,
}

/// Selects which part of a run to record. Faults, crashes, restarts and the violation are recorded even if they fall
/// outside the selected time range.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct TraceCaptureOptions {
    /// The simulated time at which recording starts.
    pub from: Time,
    /// The last simulated time at which events are recorded.
    pub until: Time,
    /// What to record of each event. Anything else is neither formatted nor kept.
    pub detail: TraceDetail,
    /// The maximum number of events to record.
    pub most_events: usize,
}

/// How much a trace records of each event. Each level includes the earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum TraceDetail {
    /// The input and the causes of an event, but none of its effects.
    Causes,
    /// The effects that other nodes can notice: messages and changes of role.
    Messages,
    /// All effects.
    Effects,
    /// The changes to the state of a process, which are far slower to record than everything else.
    States,
    /// The fields and log entries that the protocol selects for display. They are stored as extra [state
    /// entries](StateFieldChange) whose paths start with `@`. Such a trace is meant for a timeline, so if the states are
    /// large, it has them only at intervals and near the violation.
    Highlights,
}

impl TraceCaptureOptions {
    /// Returns options that record the whole run, but omit the states of processes, which is much faster.
    #[must_use]
    pub fn without_states() -> Self {
        Self { detail: TraceDetail::Effects, ..Self::default() }
    }
}

impl Default for TraceCaptureOptions {
    /// Returns options that record the whole run, including the states of processes.
    fn default() -> Self {
        Self {
            from: Time::ZERO,
            until: Time::MAX,
            detail: TraceDetail::States,
            most_events: usize::MAX,
        }
    }
}

/// The index of an event in its trace. A cause always has a lower index than its effects.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct EventId(pub usize);

/// The index of a message in its trace.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct MessageId(pub usize);

/// An event in a run, such as a handler call, a client action, or the start or end of a fault.
#[derive(Clone, Debug)]
pub struct Event {
    /// The 1-based sequence number of the engine event that produced this trace event. One engine event can produce
    /// several trace events, which then have the same number.
    pub number: u64,
    /// The simulated time of the event.
    pub time: Time,
    /// The node or client where the event happened, or `None` for a global event such as a fault.
    pub place: Option<Endpoint>,
    /// The kind of the event, with its data.
    pub what: EventKind,
    /// The direct cause, such as the step that sent the message or set the timer. It may be on another node.
    pub cause: Option<EventId>,
    /// The previous event at the same node or client. Always `None` for a global event.
    pub before: Option<EventId>,
    /// The node's role after the event. This is `down` after a crash, and an empty string if the protocol does not name
    /// the role.
    pub role: &'static str,
    /// The effects of the event, in order.
    pub effects: Vec<Effect>,
    /// The changes to the node's state. For a start event, this is the entire state.
    pub changed: Vec<StateFieldChange>,
}

/// The kind of an event, with its data.
#[derive(Clone, Debug)]
pub enum EventKind {
    /// A process starts.
    Start {
        /// For a restart, a description of the records recovered from disk.
        found: Option<String>,
    },
    /// A message, a request or a reply arrives and is handled.
    Received(MessageId),
    /// A timer fires. In a global event, it is the simulator's own, and starts the phase of the ending that it describes.
    Timer(Rc<str>),
    /// A sync succeeds or fails, or a disk loses writes.
    Disk {
        /// A description of what happened to the disk.
        text: String,
        /// Whether a sync has failed.
        is_failed_sync: bool,
    },
    /// A flush completes, and the step that was waiting for it resumes.
    Durable,
    /// A process crashes.
    Crash {
        /// If the process crashed partway through a step, this holds the number of effects applied before the crash and
        /// the total number of effects in the step.
        cut: Option<(usize, usize)>,
    },
    /// A fault begins.
    FaultBegins {
        /// The kind, targets and schedule of the fault that begins.
        fault: Rc<Fault>,
        /// A description of the fault.
        text: String,
    },
    /// A fault ends.
    FaultEnds {
        /// The kind, targets and schedule of the fault that ends.
        fault: Rc<Fault>,
        /// A description of how the fault ends.
        text: String,
    },
    /// A client begins an operation.
    Invoked(RequestId),
    /// A client times out, and either retries its request or gives up.
    Waited,
    /// A property is violated.
    Violation {
        /// The name of the violated property.
        property: &'static str,
        /// The checker's explanation.
        message: String,
    },
}

/// An action that a node or client performs while handling an event, such as sending a message or writing to disk.
#[derive(Clone, Debug)]
pub enum Effect {
    /// A message is sent to one receiver.
    Sent(MessageId),
    /// A timer is set.
    SetTimer {
        /// The name and arguments of the timer, as text.
        timer: Rc<str>,
        /// The delay until the timer fires, as a duration or a distribution.
        delay: Rc<str>,
    },
    /// A timer is cancelled.
    CancelTimer {
        /// The name and arguments of the timer, as text.
        timer: Rc<str>,
    },
    /// A record is written. It becomes durable after the next flush or sync.
    Write {
        /// The contents of the record, as text.
        record: String,
    },
    /// A checkpoint replaces all earlier records.
    Checkpoint {
        /// A description of the last few records in the checkpoint.
        text: String,
    },
    /// An asynchronous disk sync begins.
    Sync {
        /// A description of the sync.
        text: String,
    },
    /// The disk loses writes.
    Loses {
        /// A description of the lost writes.
        text: String,
    },
    /// The node flushes its disk. The step's later effects wait until all earlier writes are durable.
    Flush,
    /// A coverage point is reached.
    Reached(&'static str),
    /// The role of the node changes.
    Becomes(&'static str),
    /// A client operation completes.
    Completed(RequestId),
    /// A Byzantine node deviates from the protocol. Contains a description of the deviation.
    Deviates(String),
    /// A log message that a handler emitted through `tracing`.
    Note(String),
}

/// A message to one receiver.
#[derive(Clone, Debug)]
pub struct Message {
    /// The protocol's name for the message type, or `request`, `reply` or `redirect`.
    pub kind: &'static str,
    /// The contents of the message, as text.
    pub text: Rc<str>,
    /// The client request that this message belongs to, or `None` for a message between nodes.
    pub request: Option<RequestId>,
    /// The node or client that sent the message.
    pub from: Endpoint,
    /// The node or client to which the message is addressed.
    pub to: Endpoint,
    /// The event in which the message was sent. The time of that event is the message's send time.
    pub sent: EventId,
    /// The network delay, or `None` if the message was dropped when it was sent.
    pub latency: Option<Duration>,
    /// Whether this is a duplicate created by the network.
    pub is_copy: bool,
    /// If a Byzantine node forged this message, this holds the text of the message that an honest node would have sent
    /// instead. The text is empty if an honest node would have sent nothing. `None` if the message was not forged.
    pub lie: Option<Rc<str>>,
    /// Whether the message was delivered, and if not, why.
    pub end: DeliveryStatus,
}

/// The delivery status of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DeliveryStatus {
    /// The message was received and handled.
    Received(EventId),
    /// The network dropped the message.
    Lost,
    /// The message was dropped because the link was cut. Holds `None` if it was dropped when it was sent, or the
    /// delivery time if it was dropped when it was due to arrive.
    Cut(Option<Time>),
    /// The receiver was down at the delivery time.
    Down(Time),
    /// The message was queued at a busy receiver, which crashed before handling it.
    Forgotten(Time),
    /// The message is being held back by a stalled link (a `clog` fault). Holds the time at which it started waiting.
    Held(Time),
    /// The message was still in flight when the run ended.
    UnderWay,
}

/// A client operation and its result.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The ID of the request, which consists of the client and a sequence number.
    pub id: RequestId,
    /// The operation and its arguments, as text.
    pub request: String,
    /// The event that invoked the operation.
    pub invoked: EventId,
    /// The event that completed the operation, or `None` if it was still pending when the run ended.
    pub completed: Option<EventId>,
    /// The reply as text, or the word `refused` or `unknown`. `None` if the operation never completed.
    pub reply: Option<String>,
    /// Whether the client got a reply.
    pub is_ok: bool,
    /// Whether the violation message names this operation as a cause of the violation.
    pub is_blamed: bool,
}

impl RunTrace {
    /// Looks up an event by ID.
    #[must_use]
    pub fn event(&self, id: EventId) -> &Event {
        &self.events[id.0]
    }

    /// The time at which the trace ends. Unlike `outcome.ended`, this includes the run's ending.
    #[must_use]
    pub fn end(&self) -> Time {
        self.events.last().map_or(Time::ZERO, |event| event.time).max(self.outcome.ended)
    }

    /// Looks up a message by ID.
    #[must_use]
    pub fn message(&self, id: MessageId) -> &Message {
        &self.messages[id.0]
    }

    /// Returns the index of an endpoint in `places`, or `None` if the endpoint did not take part in the run.
    #[must_use]
    pub fn index(&self, place: Endpoint) -> Option<usize> {
        let index = match place {
            Endpoint::Machine(machine) => machine.index(),
            Endpoint::Client(client) => self.plan.machines() as usize + client.index(),
        };
        (self.places.get(index) == Some(&place)).then_some(index)
    }

    /// The name of a node or client.
    #[must_use]
    pub fn name(&self, place: Endpoint) -> String {
        self.names.endpoint(place, &self.plan)
    }

    /// Returns the events that event `id` directly depends on: its cause, and the previous event on the same node or
    /// client.
    pub fn causes(&self, id: EventId) -> impl Iterator<Item = EventId> {
        let event = self.event(id);
        event.cause.into_iter().chain(event.before)
    }
}
