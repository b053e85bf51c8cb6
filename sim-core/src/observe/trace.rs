//! The trace of a run: all its events in order, with the protocol's types. Nothing is built without
//! a listener.
//!
//! A tool that serves every protocol follows the [`events`](crate::events) instead.

use std::cell::RefCell;
use std::panic::Location;
use std::rc::Rc;

use crate::contract::client::{Answer, Client};
use crate::contract::context::Effect;
use crate::contract::protocol::{DiskDone, Protocol, Recovered};
use crate::environment::fault::Fault;
use crate::observe::history::Outcome;
use crate::observe::violation::Violation;
use crate::values::fate::Fate;
use crate::values::id::Endpoint;
use crate::values::id::{ClientId, NodeId, RequestId, Seat};
use crate::values::time::Time;

/// Follows a run.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::client::Client;
/// use sim_core::trace::{Happening, Trace};
/// use sim_core::{Protocol, Simulation, Time};
/// # use sim_core::example::asking;
///
/// /// Records every effect.
/// #[derive(Default)]
/// struct Story(Vec<String>);
///
/// impl<P: Protocol, C: Client<P>> Trace<P, C> for Story {
///     fn happened(&mut self, time: Time, what: &Happening<'_, P, C>) {
///         if let Happening::Effect { seat, effect } = what {
///             self.0.push(format!("{time} {seat:?} {effect:?}"));
///         }
///     }
/// }
///
/// # let setup = asking(&[7]);
/// let story = Rc::new(RefCell::new(Story::default()));
/// let mut run = Simulation::new(setup);
/// run.follow(Box::new(story.clone()));
/// run.run();
/// assert_eq!(story.borrow().0[3..6], [
///     "0.000ms Seat(0) write 7",
///     "0.000ms Seat(0) flush",
///     "0.000ms Seat(0) => c1#1 7",
/// ]);
/// ```
pub trait Trace<P: Protocol, C: Client<P>> {
    /// An event occurred.
    fn happened(&mut self, time: Time, what: &Happening<'_, P, C>);

    /// The lines of code that cause what happens next at this place, in that order: each effect of a node's step, also
    /// those after a flush; and where a client invokes, asks and completes. If a Byzantine node deviates in this step,
    /// the lines are those of its honest process.
    ///
    /// ```
    /// use std::cell::RefCell;
    /// use std::panic::Location;
    /// use std::rc::Rc;
    ///
    /// use sim_core::client::Client;
    /// use sim_core::trace::{Happening, Trace};
    /// use sim_core::{Protocol, Simulation, Time, world::Endpoint};
    /// # use sim_core::example::asking;
    ///
    /// /// Counts the lines of code that a run takes.
    /// #[derive(Default)]
    /// struct Lines(Vec<&'static Location<'static>>);
    ///
    /// impl<P: Protocol, C: Client<P>> Trace<P, C> for Lines {
    ///     fn happened(&mut self, _: Time, _: &Happening<'_, P, C>) {}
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

    /// An event of the queue has been processed; `fingerprint` covers the run so far.
    ///
    /// ```
    /// use std::cell::RefCell;
    /// use std::rc::Rc;
    ///
    /// use sim_core::client::Client;
    /// use sim_core::trace::{Happening, Trace};
    /// use sim_core::{Protocol, Simulation, Time};
    /// # use sim_core::example::asking;
    ///
    /// /// Records the fingerprint after each event.
    /// #[derive(Default)]
    /// struct Prints(Vec<u64>);
    ///
    /// impl<P: Protocol, C: Client<P>> Trace<P, C> for Prints {
    ///     fn happened(&mut self, _: Time, _: &Happening<'_, P, C>) {}
    ///
    ///     fn event_over(&mut self, _: u64, _: Time, fingerprint: u64) {
    ///         self.0.push(fingerprint);
    ///     }
    /// }
    ///
    /// let prints = |asked: u64| {
    ///     let prints = Rc::new(RefCell::new(Prints::default()));
    /// #   let setup = asking(&[asked]);
    ///     let mut run = Simulation::new(setup);
    ///     run.follow(Box::new(prints.clone()));
    ///     run.run();
    ///     prints.take().0
    /// };
    /// // Two runs with different requests diverge at the fourth event: three nodes start first.
    /// let (one, other) = (prints(7), prints(8));
    /// assert_eq!(one.iter().zip(&other).position(|(one, other)| one != other), Some(3));
    /// ```
    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        let _ = (number, time, fingerprint);
    }
}

/// The run keeps one reference, and the tool that reads afterwards the other.
impl<P: Protocol, C: Client<P>, T: Trace<P, C>> Trace<P, C> for Rc<RefCell<T>> {
    fn happened(&mut self, time: Time, what: &Happening<'_, P, C>) {
        self.borrow_mut().happened(time, what);
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.borrow_mut().caused_by(place, lines);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.borrow_mut().event_over(number, time, fingerprint);
    }
}

/// An event of a run.
///
/// ```
/// use sim_core::client::Client;
/// use sim_core::trace::Happening;
/// use sim_core::{Protocol, Seat};
/// # use sim_core::{client::OneReply, example::Highest};
///
/// /// The process that an event concerns, if it is a single one.
/// fn whose<P: Protocol, C: Client<P>>(what: &Happening<'_, P, C>) -> Option<Seat> {
///     match what {
///         Happening::Input { seat, .. }
///         | Happening::Effect { seat, .. }
///         | Happening::Durable { seat }
///         | Happening::Stepped { seat, .. }
///         | Happening::Crashed { seat, .. }
///         | Happening::DiskLost { seat, .. } => Some(*seat),
///         _ => None,
///     }
/// }
/// let crash: Happening<'_, Highest, OneReply<Highest>> =
///     Happening::Crashed { seat: Seat(1), cut: Some((2, 3)) };
/// assert_eq!(whose(&crash), Some(Seat(1)));
/// ```
pub enum Happening<'a, P: Protocol, C: Client<P>> {
    /// A handler was called. Its effects follow, up to the next event of this kind in the same
    /// seat.
    Input {
        /// The seat of the process.
        seat: Seat,
        /// The input.
        cause: Cause<'a, P>,
        /// The process, before the step.
        state: &'a P,
    },
    /// An effect took place.
    Effect {
        /// The seat of the process.
        seat: Seat,
        /// The effect.
        effect: &'a Effect<P>,
    },
    /// The fate of the message or reply that was just sent.
    Fate {
        /// The receiver.
        to: Endpoint,
        /// The fate.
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
        state: &'a P,
    },
    /// A message was not delivered when it was due.
    Undelivered {
        /// The receiver.
        to: Endpoint,
        /// The sender.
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
    /// A node sprang a trap, which causes a fault.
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
        honest: &'a [Effect<P>],
        /// The effects that replace them, and take place next.
        lied: &'a [Effect<P>],
    },
    /// A process crashed.
    Crashed {
        /// The seat of the process.
        seat: Seat,
        /// If a step was cut short: the number of effects that took place, and of all its effects.
        cut: Option<(usize, usize)>,
    },
    /// A crash or a failed sync lost writes that were not yet durable.
    DiskLost {
        /// The seat of the disk.
        seat: Seat,
        /// The lost or torn writes as text: records, or calls to a file system.
        writes: &'a [String],
    },
    /// A client's operation begins.
    Invoked {
        /// Its name.
        id: RequestId,
        /// The operation.
        asked: &'a C::Asked,
    },
    /// A client sends a request.
    Asked {
        /// The operation that it belongs to.
        id: RequestId,
        /// The request: the operation itself, unless that takes several requests.
        request: &'a P::Request,
        /// The receiver.
        to: NodeId,
    },
    /// A client gets an answer.
    Answered {
        /// The client.
        client: ClientId,
        /// The node.
        from: NodeId,
        /// The request.
        id: RequestId,
        /// The answer.
        answer: &'a Answer<P::Reply>,
    },
    /// A client's operation is over.
    Completed {
        /// Its name.
        id: RequestId,
        /// The operation.
        asked: &'a C::Asked,
        /// Its outcome.
        outcome: &'a Outcome<C::Told>,
    },
    /// A property is violated.
    Violated {
        /// The violation.
        violation: &'a Violation,
    },
}

/// The input of a handler.
///
/// ```
/// use sim_core::trace::Cause;
/// use sim_core::{Protocol, Seat};
/// # use sim_core::example::Highest;
///
/// fn word<P: Protocol>(cause: &Cause<'_, P>) -> String {
///     match cause {
///         Cause::Start { found: None } => "starts".into(),
///         Cause::Start { found: Some(_) } => "starts again".into(),
///         Cause::Message { from, message } => format!("<- {} {message:?}", from.0),
///         Cause::Timer { timer } => format!("{timer:?}"),
///         Cause::Request { id, request } => format!("<= {id} {request:?}"),
///         Cause::Disk { done } => format!("{done:?}"),
///     }
/// }
/// let cause: Cause<'_, Highest> = Cause::Message { from: Seat(1), message: &7 };
/// assert_eq!(word(&cause), "<- 1 7");
/// ```
pub enum Cause<'a, P: Protocol> {
    /// The process starts.
    Start {
        /// The contents of its disk, if there was an earlier process.
        found: Option<&'a Recovered<P::Record>>,
    },
    /// A message.
    Message {
        /// The sender.
        from: Seat,
        /// The message.
        message: &'a P::Message,
    },
    /// A timer.
    Timer {
        /// Its name.
        timer: P::Timer,
    },
    /// A request.
    Request {
        /// Its name.
        id: RequestId,
        /// The request.
        request: &'a P::Request,
    },
    /// A sync has ended.
    Disk {
        /// Its result.
        done: DiskDone,
    },
}

/// The reason why a message was not delivered.
///
/// ```
/// use sim_core::trace::Undelivered;
///
/// /// Whether the message may arrive later.
/// fn may_still_arrive(why: Undelivered) -> bool {
///     match why {
///         Undelivered::Cut | Undelivered::Down => false,
///         Undelivered::Held | Undelivered::PutOff { .. } => true,
///     }
/// }
/// assert!(may_still_arrive(Undelivered::Held));
/// assert!(!may_still_arrive(Undelivered::Down));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Undelivered {
    /// The link was cut while the message was in flight.
    Cut,
    /// The receiver is down.
    Down,
    /// The link is clogged: the message arrives when the clog ends.
    Held,
    /// An adversarial scheduler delays the message.
    PutOff {
        /// The new time of arrival.
        until: Time,
    },
}
