//! Type-erased events, for tools that work with any protocol.
//!
//! An [`Observer`] is compiled once for all protocols, and sees each value as a trait object. Values can be printed,
//! and messages can be compared by kind and content hash. Nothing is formatted unless the observer prints it. This
//! costs one virtual call per event, but only in runs that have an observer. Code that needs the protocol's own types
//! should implement [`TraceObserver`](crate::internal::trace::TraceObserver), which sees the same events in the same order.

mod observer;
mod untyped;
mod values;

use std::fmt::{self, Debug};

use crate::contract::client::NodeResponse;
use crate::contract::context::Destination;
use crate::contract::protocol::{SyncOutcome, Tag};
use crate::environment::fault::Fault;
use crate::observe::history::Outcome;
use crate::observe::violation::Violation;
use crate::values::chance::DelayDistribution;
use crate::values::delivery::DeliveryOutcome;
use crate::values::id::{ClientId, Endpoint, MachineId, NodeId, RequestId};

pub use crate::observe::trace::{EndingPhase, NonDeliveryReason};
pub use observer::Observer;
pub use untyped::ObserverAdapter;
pub use values::{ErasedRecords, ErasedState, Message, Payload, ProcessView};

/// An event in a run.
#[non_exhaustive]
#[derive(Debug)]
pub enum Event<'a> {
    /// A handler was called. Every effect that is reported for this machine before its next `Input` event was produced
    /// by this call.
    Input {
        /// The machine whose process handles the input.
        machine: MachineId,
        /// The handler's input.
        input: Input<'a>,
        /// The state of the process before it handles the input.
        process: ProcessView<'a>,
    },
    /// The simulator applied an effect that a handler had recorded, such as sending a message or setting a timer.
    Effect {
        /// The machine whose process recorded the effect.
        machine: MachineId,
        /// The effect that was applied.
        effect: Effect<'a>,
    },
    /// The simulated network determined whether and when to deliver the message or reply that was just sent.
    Delivery {
        /// The receiver.
        to: Endpoint,
        /// Whether and when the message will arrive.
        delivery: DeliveryOutcome,
    },
    /// A flush completed, so the effects that were waiting for it can proceed.
    Durable {
        /// The machine whose disk was flushed.
        machine: MachineId,
    },
    /// A process finished a step, which is the handling of one input.
    Stepped {
        /// The machine whose process took the step.
        machine: MachineId,
        /// The state of the process after the step.
        process: ProcessView<'a>,
    },
    /// A message was not delivered when it was due.
    Undelivered {
        /// The receiver.
        to: Endpoint,
        /// The sender.
        from: Endpoint,
        /// Why the message was not delivered.
        why: NonDeliveryReason,
    },
    /// A fault begins.
    FaultBegins {
        /// The fault that is being injected.
        fault: &'a Fault,
    },
    /// A fault ends.
    FaultEnds {
        /// The fault that has ended.
        fault: &'a Fault,
    },
    /// An event in a process matched the trigger of a fault (see
    /// [`TriggeredFault`](crate::internal::trigger::TriggeredFault)).
    Sprung {
        /// The machine on which the trigger occurred.
        machine: MachineId,
        /// The fault that will begin.
        fault: &'a Fault,
    },
    /// An event-triggered fault drops, delays or duplicates the message that is being sent.
    Tampered,
    /// A Byzantine node deviates from its protocol.
    Deviated {
        /// The machine on which the Byzantine node runs.
        machine: MachineId,
        /// The effects that the process would have produced if the node were honest.
        honest: &'a [Effect<'a>],
        /// The effects that are actually applied, after the adversary has rewritten them.
        forged: &'a [Effect<'a>],
    },
    /// A process crashed.
    Crashed {
        /// The machine whose process crashed.
        machine: MachineId,
        /// If the process crashed partway through a step, this holds the number of effects applied before the crash and
        /// the total number of effects in the step.
        cut: Option<(usize, usize)>,
    },
    /// Writes that were not yet durable were lost because of a crash or a failed sync.
    DiskLost {
        /// The machine that the disk belongs to.
        machine: MachineId,
        /// The lost or torn writes, formatted as text.
        writes: &'a [String],
    },
    /// A client's operation begins.
    Invoked {
        /// The request ID.
        id: RequestId,
        /// The operation that the client invoked.
        request: &'a dyn Debug,
    },
    /// A client sends a request.
    RequestSent {
        /// The operation that the request belongs to.
        id: RequestId,
        /// The request being sent. It is the same as the operation, unless the operation consists of several requests.
        request: &'a dyn Debug,
        /// The receiver.
        to: NodeId,
    },
    /// A client gets an answer.
    Answered {
        /// The client that receives the answer.
        client: ClientId,
        /// The node that answers.
        from: NodeId,
        /// The request ID.
        id: RequestId,
        /// The reply or redirect.
        answer: NodeResponse<&'a dyn Debug>,
    },
    /// A client's operation completed.
    Completed {
        /// The request ID.
        id: RequestId,
        /// The operation that the client had invoked.
        request: &'a dyn Debug,
        /// The outcome that the client observed.
        outcome: Outcome<&'a dyn Debug>,
    },
    /// A property is violated.
    Violated {
        /// The name of the violated property, and an explanation of the violation.
        violation: &'a Violation,
    },
    /// A phase of the run's ending begins.
    Ending {
        /// The phase.
        phase: EndingPhase,
    },
}

/// The input to a handler.
#[non_exhaustive]
#[derive(Debug)]
pub enum Input<'a> {
    /// The process starts.
    Start {
        /// The records recovered from disk, if this is a restart.
        found: Option<&'a dyn ErasedRecords>,
    },
    /// A message arrives from another node.
    Message {
        /// The sender.
        from: MachineId,
        /// The message that was received.
        message: Message<'a>,
    },
    /// A timer fired.
    Timer {
        /// The timer that fired.
        timer: &'a dyn Debug,
    },
    /// A client request.
    Request {
        /// The request ID.
        id: RequestId,
        /// The contents of the request.
        request: &'a dyn Debug,
    },
    /// A sync completed.
    Disk {
        /// The result of the sync.
        done: SyncOutcome,
    },
}

/// An effect that a handler recorded. Each variant mirrors the [`context::Effect`](crate::protocol::Effect) of the same
/// name, and has the same `Debug` output.
#[non_exhaustive]
pub enum Effect<'a> {
    /// A message is sent.
    Send {
        /// The receivers.
        to: &'a Destination,
        /// The message to send.
        message: Message<'a>,
    },
    /// A timer is set.
    SetTimer {
        /// The timer to set.
        timer: &'a dyn Debug,
        /// The time until the timer fires.
        delay: DelayDistribution,
    },
    /// A timer is cancelled.
    CancelTimer {
        /// The timer to cancel.
        timer: &'a dyn Debug,
    },
    /// A record is written.
    Write {
        /// The record that is appended to the disk.
        record: &'a dyn Debug,
    },
    /// The contents of the disk are replaced with these records.
    Checkpoint {
        /// The new contents of the disk, oldest first.
        records: &'a dyn ErasedRecords,
    },
    /// A sync begins.
    Sync {
        /// The tag that identifies the sync.
        tag: Tag,
    },
    /// A barrier: the effects after it wait until all earlier writes are durable.
    Flush,
    /// A client is answered.
    Reply {
        /// The request that is answered.
        request: RequestId,
        /// The result that is sent to the client.
        reply: &'a dyn Debug,
    },
    /// A client is redirected.
    Redirect {
        /// The request that is redirected.
        request: RequestId,
        /// The node to ask instead, if it is known.
        to: Option<NodeId>,
    },
    /// A coverage point is reached.
    Reached {
        /// The name of the coverage point.
        point: &'static str,
    },
    /// The process terminates itself.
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
