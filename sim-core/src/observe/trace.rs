//! The events of a run, expressed in terms of the protocol's concrete types. Events are only constructed if an observer
//! is attached.
//!
//! Tools that work with any protocol should use the type-erased [`events`](crate::internal::events) instead.

use std::cell::RefCell;
use std::panic::Location;
use std::rc::Rc;

use crate::contract::client::{Client, NodeResponse};
use crate::contract::context::Effect;
use crate::contract::protocol::{Protocol, RecoveredRecords, SyncOutcome};
use crate::environment::fault::Fault;
use crate::observe::history::Outcome;
use crate::observe::violation::Violation;
use crate::values::delivery::DeliveryOutcome;
use crate::values::id::Endpoint;
use crate::values::id::{ClientId, MachineId, NodeId, RequestId};
use crate::values::time::Time;

/// Observes the events in a run, with access to the protocol's concrete message and state types.
pub trait TraceObserver<P: Protocol, C: Client<P>> {
    /// Called for each event.
    fn happened(&mut self, time: Time, what: &TraceEvent<'_, P, C>);

    /// Called with the source code locations that caused the next events to be reported for `place`, in order.
    ///
    /// If `place` is a node, there is one location for each effect of the step, including the effects that follow a
    /// flush. If it is a client, there is one location for each invocation, request and completion. For a Byzantine
    /// node, the locations refer to the original effects, before they were rewritten.
    ///
    /// ```
    /// use std::cell::RefCell;
    /// use std::panic::Location;
    /// use std::rc::Rc;
    ///
    /// use sim_core::client::Client;
    /// use sim_core::internal::trace::{TraceEvent, TraceObserver};
    /// use sim_core::internal::plan::Endpoint;
    /// use sim_core::internal::Simulation;
    /// use sim_core::{Protocol, Time};
    /// # use sim_core::internal::example::asking;
    ///
    /// /// Collects the source locations of all effects.
    /// #[derive(Default)]
    /// struct Lines(Vec<&'static Location<'static>>);
    ///
    /// impl<P: Protocol, C: Client<P>> TraceObserver<P, C> for Lines {
    ///     fn happened(&mut self, _: Time, _: &TraceEvent<'_, P, C>) {}
    ///
    ///     fn caused_by(&mut self, _: Endpoint, lines: &[&'static Location<'static>]) {
    ///         self.0.extend(lines);
    ///     }
    /// }
    ///
    /// let lines = Rc::new(RefCell::new(Lines::default()));
    /// let mut run = Simulation::new(asking(&[7]));
    /// run.follow(Box::new(lines.clone()));
    /// run.run();
    /// assert!(lines.borrow().0.iter().any(|line| line.file().ends_with("highest.rs")));
    /// ```
    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        let _ = (place, lines);
    }

    /// Called with the source code location that read the input of the current step, if the process reports it.
    fn read_by(&mut self, line: &'static Location<'static>) {
        let _ = line;
    }

    /// Called after each entry in the event queue has been processed. `fingerprint` is a hash of the run up to this
    /// point.
    ///
    /// ```
    /// use std::cell::RefCell;
    /// use std::rc::Rc;
    ///
    /// use sim_core::client::Client;
    /// use sim_core::internal::trace::{TraceEvent, TraceObserver};
    /// use sim_core::internal::Simulation;
    /// use sim_core::{Protocol, Time};
    /// # use sim_core::internal::example::asking;
    ///
    /// /// Records the fingerprint after each event.
    /// #[derive(Default)]
    /// struct Fingerprints(Vec<u64>);
    ///
    /// impl<P: Protocol, C: Client<P>> TraceObserver<P, C> for Fingerprints {
    ///     fn happened(&mut self, _: Time, _: &TraceEvent<'_, P, C>) {}
    ///
    ///     fn event_over(&mut self, _: u64, _: Time, fingerprint: u64) {
    ///         self.0.push(fingerprint);
    ///     }
    /// }
    ///
    /// let prints = |request: u64| {
    ///     let prints = Rc::new(RefCell::new(Fingerprints::default()));
    /// #   let setup = asking(&[request]);
    ///     let mut run = Simulation::new(setup);
    ///     run.follow(Box::new(prints.clone()));
    ///     run.run();
    ///     prints.take().0
    /// };
    /// // The first three events start the nodes, so runs with different requests diverge at the fourth.
    /// let (one, other) = (prints(7), prints(8));
    /// assert_eq!(one.iter().zip(&other).position(|(one, other)| one != other), Some(3));
    /// ```
    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        let _ = (number, time, fingerprint);
    }
}

/// A phase of the *ending*, in which a run continues after its scheduled end to show that the system still works.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EndingPhase {
    /// The workload, message loss and mere slowness stop. Crashes, pauses and cut links stay.
    Begins,
    /// Acknowledged writes are read back.
    ReadBack,
    /// Nodes and kinds of requests are tried under a light load.
    Probes,
    /// The remaining faults end.
    Repairs,
}

/// Lets the caller keep a reference to the trace and inspect it after the run.
impl<P: Protocol, C: Client<P>, T: TraceObserver<P, C>> TraceObserver<P, C> for Rc<RefCell<T>> {
    fn happened(&mut self, time: Time, what: &TraceEvent<'_, P, C>) {
        self.borrow_mut().happened(time, what);
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.borrow_mut().caused_by(place, lines);
    }

    fn read_by(&mut self, line: &'static Location<'static>) {
        self.borrow_mut().read_by(line);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.borrow_mut().event_over(number, time, fingerprint);
    }
}

/// An event in a run.
pub enum TraceEvent<'a, P: Protocol, C: Client<P>> {
    /// A handler was called. Every effect that is reported for this machine before its next `Input` event was produced
    /// by this call.
    Input {
        /// The machine whose process handles the input.
        machine: MachineId,
        /// The input that is passed to the handler.
        cause: HandlerInput<'a, P>,
        /// The state of the process before it handles the input.
        state: &'a P,
    },
    /// The simulator applied an effect that a handler had recorded, such as sending a message or setting a timer.
    Effect {
        /// The machine whose process recorded the effect.
        machine: MachineId,
        /// The effect that was applied.
        effect: &'a Effect<P>,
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
        state: &'a P,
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
        honest: &'a [Effect<P>],
        /// The effects that are actually applied, after the adversary has rewritten them.
        forged: &'a [Effect<P>],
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
        /// The lost or torn writes (records or file system calls), formatted as text.
        writes: &'a [String],
    },
    /// A client's operation begins.
    Invoked {
        /// The request ID.
        id: RequestId,
        /// The operation that the client invoked.
        request: &'a C::Request,
    },
    /// A client sends a request.
    RequestSent {
        /// The operation that the request belongs to.
        id: RequestId,
        /// The request being sent. It is the same as the operation, unless the operation consists of several requests.
        request: &'a P::Request,
        /// The receiver.
        to: NodeId,
    },
    /// A client gets an answer.
    Answered {
        /// The client that receives the answer.
        client: ClientId,
        /// The node that answered.
        from: NodeId,
        /// The request ID.
        id: RequestId,
        /// The reply or redirect.
        answer: &'a NodeResponse<P::Reply>,
    },
    /// A client's operation completed.
    Completed {
        /// The request ID.
        id: RequestId,
        /// The operation that the client had invoked.
        request: &'a C::Request,
        /// The outcome that the client observed.
        outcome: &'a Outcome<C::Reply>,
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
pub enum HandlerInput<'a, P: Protocol> {
    /// The process starts.
    Start {
        /// The records recovered from disk, if this is a restart.
        found: Option<&'a RecoveredRecords<P::Record>>,
    },
    /// A message arrives from another node.
    Message {
        /// The sender.
        from: MachineId,
        /// The message that was received.
        message: &'a P::Message,
    },
    /// A timer fires.
    Timer {
        /// The timer that fired.
        timer: P::Timer,
    },
    /// A client request arrives.
    Request {
        /// The request ID.
        id: RequestId,
        /// The contents of the request.
        request: &'a P::Request,
    },
    /// A sync completed.
    Disk {
        /// The result of the sync.
        done: SyncOutcome,
    },
}

/// The reason why a message was not delivered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NonDeliveryReason {
    /// The link was cut while the message was in flight.
    Cut,
    /// The receiver is down.
    Down,
    /// A fault is holding back the link's messages. The message arrives when that fault ends.
    Held,
    /// An adversarial scheduler delays the message.
    PutOff {
        /// The new time of arrival.
        until: Time,
    },
}
