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
/// use sim_core::internal::events::{Effect, Event, Observer, ObserverAdapter};
/// use sim_core::internal::Simulation;
/// use sim_core::Time;
/// # use sim_core::internal::example::asking;
///
/// /// Records every disk write.
/// #[derive(Default)]
/// struct Writes(Vec<String>);
///
/// impl Observer for Writes {
///     fn happened(&mut self, time: Time, event: &Event<'_>) {
///         if let Event::Effect { machine, effect: Effect::Write { record } } = event {
///             self.0.push(format!("{time} {machine:?} {record:?}"));
///         }
///     }
/// }
///
/// # let setup = asking(&[7]);
/// let writes = Rc::new(RefCell::new(Writes::default()));
/// let mut run = Simulation::new(setup);
/// run.follow(Box::new(ObserverAdapter(writes.clone())));
/// run.run();
/// assert_eq!(writes.borrow().0[0], "0.000ms MachineId(0) 7");
/// ```
pub trait Observer {
    /// Called for each event.
    fn happened(&mut self, time: Time, event: &Event<'_>);

    /// Called with the source code locations that caused the next events to be reported for the node or client `place`.
    /// See [`TraceObserver::caused_by`](crate::internal::trace::TraceObserver::caused_by).
    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        let _ = (place, lines);
    }

    /// Called with the source code location that read the input of the current step, if the process reports it.
    fn read_by(&mut self, line: &'static Location<'static>) {
        let _ = line;
    }

    /// Called after each entry in the event queue has been processed. `fingerprint` is a hash of the run up to this
    /// point.
    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        let _ = (number, time, fingerprint);
    }
}

/// Lets the caller keep a reference to the observer and inspect it after the run.
impl<F: Observer + ?Sized> Observer for Rc<RefCell<F>> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        self.borrow_mut().happened(time, event);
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

/// Forwards each event to every observer, in order.
impl Observer for Vec<Box<dyn Observer>> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        self.iter_mut().for_each(|observer| observer.happened(time, event));
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        self.iter_mut().for_each(|observer| observer.caused_by(place, lines));
    }

    fn read_by(&mut self, line: &'static Location<'static>) {
        self.iter_mut().for_each(|observer| observer.read_by(line));
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        self.iter_mut().for_each(|observer| observer.event_over(number, time, fingerprint));
    }
}

impl<F: Observer + ?Sized> Observer for Box<F> {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        (**self).happened(time, event);
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[&'static Location<'static>]) {
        (**self).caused_by(place, lines);
    }

    fn read_by(&mut self, line: &'static Location<'static>) {
        (**self).read_by(line);
    }

    fn event_over(&mut self, number: u64, time: Time, fingerprint: u64) {
        (**self).event_over(number, time, fingerprint);
    }
}
