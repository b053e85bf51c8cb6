//! The events of a run without the protocol's types, for tools that serve every protocol.
//!
//! A [`Follower`] is compiled once for all protocols, and sees each value behind a trait object: it
//! can be printed, and messages can be compared by kind and content hash. Nothing is formatted
//! unless the follower prints it. The price is a virtual call for each event, and only a run with a
//! follower pays it. Code that needs the protocol's own types implements a
//! [`Trace`](crate::trace::Trace), which sees the same events in the same order.

mod follower;
mod untyped;
mod values;

use std::fmt::{self, Debug};

use crate::contract::client::Answer;
use crate::contract::context::Destination;
use crate::contract::protocol::{DiskDone, Tag};
use crate::environment::fault::Fault;
use crate::observe::history::Outcome;
use crate::observe::violation::Violation;
use crate::values::chance::Delay;
use crate::values::fate::Fate;
use crate::values::id::{ClientId, Endpoint, NodeId, RequestId, Seat};

pub use crate::observe::trace::Undelivered;
pub use follower::Follower;
pub use untyped::Untyped;
pub use values::{Message, Payload, Process, Records, State};

/// An event of a run.
///
/// ```
/// use sim_core::Seat;
/// use sim_core::events::Event;
///
/// let restarts = |event: &Event<'_>| matches!(event, Event::Crashed { seat: Seat(1), .. });
/// assert!(restarts(&Event::Crashed { seat: Seat(1), cut: Some((2, 3)) }));
/// ```
#[non_exhaustive]
#[derive(Debug)]
pub enum Event<'a> {
    /// A handler was called. Its effects follow, up to the next event of this kind in the same
    /// seat.
    Input {
        /// The seat of the process.
        seat: Seat,
        /// The argument of the handler.
        input: Input<'a>,
        /// The process, before the step.
        process: Process<'a>,
    },
    /// An effect took place.
    Effect {
        /// The seat of the process.
        seat: Seat,
        /// The effect.
        effect: Effect<'a>,
    },
    /// The fate of the message or answer that was just sent.
    Fate {
        /// Its receiver.
        to: Endpoint,
        /// Lost, cut off, or in flight.
        fate: Fate,
    },
    /// A flush is over: the effects after it follow.
    Durable {
        /// The seat of the process.
        seat: Seat,
    },
    /// A step is complete.
    Stepped {
        /// The seat of the process.
        seat: Seat,
        /// The process, after the step.
        process: Process<'a>,
    },
    /// A message was not delivered when it was due.
    Undelivered {
        /// Its receiver.
        to: Endpoint,
        /// Its sender.
        from: Endpoint,
        /// The reason.
        why: Undelivered,
    },
    /// A fault begins.
    FaultBegins {
        /// The fault.
        fault: &'a Fault,
    },
    /// A fault ends.
    FaultEnds {
        /// The fault.
        fault: &'a Fault,
    },
    /// A process sprang a trap, which causes a fault.
    Sprung {
        /// The seat of the process.
        seat: Seat,
        /// The fault that will begin.
        fault: &'a Fault,
    },
    /// A trap tampers with the message that is being sent.
    Tampered,
    /// A Byzantine node deviates from its protocol.
    Lied {
        /// The seat of the process.
        seat: Seat,
        /// The effects that the process recorded.
        honest: &'a [Effect<'a>],
        /// The effects that take their place, and happen next.
        forged: &'a [Effect<'a>],
    },
    /// A process crashed.
    Crashed {
        /// Its seat.
        seat: Seat,
        /// If a step was cut short: the number of effects that took place, and of all its effects.
        cut: Option<(usize, usize)>,
    },
    /// A crash, or a sync that failed, lost writes that were not yet durable.
    DiskLost {
        /// The seat whose disk it is.
        seat: Seat,
        /// The lost or torn writes, as they print themselves.
        writes: &'a [String],
    },
    /// A client's operation begins.
    Invoked {
        /// Its name.
        id: RequestId,
        /// The operation.
        asked: &'a dyn Debug,
    },
    /// A client sends a request.
    Asked {
        /// The operation that it belongs to.
        id: RequestId,
        /// The request: the operation itself, unless that takes several requests.
        request: &'a dyn Debug,
        /// Its receiver.
        to: NodeId,
    },
    /// A client gets an answer.
    Answered {
        /// The client.
        client: ClientId,
        /// The node that answers.
        from: NodeId,
        /// The request.
        id: RequestId,
        /// The answer.
        answer: Answer<&'a dyn Debug>,
    },
    /// A client's operation is over.
    Completed {
        /// Its name.
        id: RequestId,
        /// The operation.
        asked: &'a dyn Debug,
        /// Its result.
        outcome: Outcome<&'a dyn Debug>,
    },
    /// A property is violated.
    Violated {
        /// The violation.
        violation: &'a Violation,
    },
}

/// The argument of a handler.
///
/// ```
/// use sim_core::events::Input;
///
/// let input = Input::Timer { timer: &"Election" };
/// assert_eq!(format!("{input:?}"), r#"Timer { timer: "Election" }"#);
/// ```
#[non_exhaustive]
#[derive(Debug)]
pub enum Input<'a> {
    /// The process starts.
    Start {
        /// The contents of its disk, after a crash.
        found: Option<&'a dyn Records>,
    },
    /// A message.
    Message {
        /// Its sender.
        from: Seat,
        /// The message.
        message: Message<'a>,
    },
    /// A timer fired.
    Timer {
        /// Its name.
        timer: &'a dyn Debug,
    },
    /// A request of a client.
    Request {
        /// Its name.
        id: RequestId,
        /// The request.
        request: &'a dyn Debug,
    },
    /// A sync is over.
    Disk {
        /// Its result.
        done: DiskDone,
    },
}

/// An effect that a handler recorded. Each variant stands for the
/// [`context::Effect`](crate::context::Effect) of the same name, and prints like it.
///
/// ```
/// use sim_core::events::Effect;
///
/// assert_eq!(format!("{:?}", Effect::Write { record: &7 }), "write 7");
/// ```
#[non_exhaustive]
pub enum Effect<'a> {
    /// A message is sent.
    Send {
        /// Its receivers.
        to: &'a Destination,
        /// The message.
        message: Message<'a>,
    },
    /// A timer is set.
    SetTimer {
        /// Its name.
        timer: &'a dyn Debug,
        /// The time until it fires.
        delay: Delay,
    },
    /// A timer is cancelled.
    CancelTimer {
        /// Its name.
        timer: &'a dyn Debug,
    },
    /// A record is written.
    Write {
        /// The record.
        record: &'a dyn Debug,
    },
    /// Records replace all earlier ones.
    Checkpoint {
        /// The records.
        records: &'a dyn Records,
    },
    /// A sync begins.
    Sync {
        /// Its name.
        tag: Tag,
    },
    /// A barrier: the effects after it wait until all earlier writes are durable.
    Flush,
    /// A client is answered.
    Reply {
        /// Its request.
        request: RequestId,
        /// The answer.
        reply: &'a dyn Debug,
    },
    /// A client is redirected.
    Redirect {
        /// Its request.
        request: RequestId,
        /// The node to ask instead, if it is known.
        to: Option<NodeId>,
    },
    /// A coverage point is reached.
    Reached {
        /// Its name.
        point: &'static str,
    },
    /// The process ends itself.
    Halt,
}

impl Debug for Effect<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Send { to, message } => write!(f, "-> {to:?} {:?}", message.payload),
            Self::SetTimer { timer, delay } => write!(f, "timer {timer:?} in {delay}"),
            Self::CancelTimer { timer } => write!(f, "cancel {timer:?}"),
            Self::Write { record } => write!(f, "write {record:?}"),
            Self::Checkpoint { records } => write!(f, "checkpoint {records:?}"),
            Self::Sync { tag } => write!(f, "sync {}", tag.0),
            Self::Flush => f.write_str("flush"),
            Self::Reply { request, reply } => write!(f, "=> {request} {reply:?}"),
            Self::Redirect { request, to: Some(to) } => write!(f, "=> {request} ask {to}"),
            Self::Redirect { request, to: None } => write!(f, "=> {request} ask another"),
            Self::Reached { point } => write!(f, "reached {point}"),
            Self::Halt => f.write_str("halt"),
        }
    }
}
