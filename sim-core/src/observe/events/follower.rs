//! The trait for observing type-erased events.

use std::cell::RefCell;
use std::panic::Location;
use std::rc::Rc;

use super::Event;
use crate::values::id::Endpoint;
use crate::values::time::Time;

/// Observes the events in a run of any protocol.
///
/// ```
/// use std::cell::RefCell;
/// use std::rc::Rc;
///
/// use sim_core::events::{Effect, Event, Follower, Untyped};
/// use sim_core::{Simulation, Time};
/// # use sim_core::example::asking;
///
/// /// Keeps what is written to disks.
/// #[derive(Default)]
/// struct Writes(Vec<String>);
///
/// impl Follower for Writes {
///     fn happened(&mut self, time: Time, event: &Event<'_>) {
///         if let Event::Effect { seat, effect: Effect::Write { record } } = event {
///             self.0.push(format!("{time} {seat:?} {record:?}"));
///         }
///     }
/// }
///
/// # let setup = asking(&[7]);
/// let writes = Rc::new(RefCell::new(Writes::default()));
/// let mut run = Simulation::new(setup);
/// run.follow(Box::new(Untyped(writes.clone())));
/// run.run();
/// assert_eq!(writes.borrow().0[0], "0.000ms Seat(0) 7");
/// ```
pub trait Follower {
    /// Called for each event.
    fn happened(&mut self, time: Time, event: &Event<'_>);

    /// Reports the source locations responsible for the next events at `place`. See
    /// [`Trace::caused_by`](crate::trace::Trace::caused_by).
    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        let _ = (place, lines);
    }

    /// Called after each entry in the event queue has been processed. `fingerprint` covers the run so far.
    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        let _ = (number, time, fingerprint);
    }
}

/// Lets the caller keep a reference to the observer and inspect it after the run.
impl<F: Follower + ?Sized> Follower for Rc<RefCell<F>> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        self.borrow_mut().happened(time, event);
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.borrow_mut().caused_by(place, lines);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.borrow_mut().event_over(number, time, fingerprint);
    }
}

/// Forwards each event to every observer, in order.
impl Follower for Vec<Box<dyn Follower>> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        self.iter_mut().for_each(|follower| follower.happened(time, event));
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.iter_mut().for_each(|follower| follower.caused_by(place, lines));
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.iter_mut().for_each(|follower| follower.event_over(number, time, fingerprint));
    }
}

impl<F: Follower + ?Sized> Follower for Box<F> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        (**self).happened(time, event);
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        (**self).caused_by(place, lines);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        (**self).event_over(number, time, fingerprint);
    }
}
