//! The sleeps of one process, behind a single timer of the engine.
//!
//! The timer is set for the earliest of them, so ten thousand sleeping tasks are one entry in the queue of the run.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::panic::Location;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::contract::context::Line;
use crate::values::time::Time;

/// When a sleep ends, by the node's own clock, and its number: sleeps that end together end in the order in which
/// they began.
type Place = (Time, u64);

#[derive(Default)]
pub(super) struct Sleepers {
    /// Those that have not ended.
    asleep: BTreeMap<Place, Asleep>,
    numbered: u64,
    /// For when the timer is set, if it is.
    armed: Option<Time>,
}

struct Asleep {
    /// The line of the program that sleeps.
    line: Line,
    /// The task that waits, if one does yet.
    task: Option<Waker>,
}

impl Sleepers {
    /// The timer fired: ends all sleeps that are due. A schedule may let the timer fire early.
    pub(super) fn fire(sleepers: &RefCell<Self>, now: Time) {
        let armed = sleepers.borrow_mut().armed.take();
        let until = armed.map_or(now, |armed| armed.max(now));
        loop {
            let mut guard = sleepers.borrow_mut();
            let Some(first) = guard.asleep.first_entry().filter(|first| first.key().0 <= until)
            else {
                return;
            };
            let first = first.remove();
            drop(guard);
            if let Some(waker) = first.task {
                waker.wake();
            }
        }
    }

    /// The deadline for which the timer has to be set again, with the line that sleeps until then, or none if it has to
    /// be cancelled; nothing if it is right.
    pub(super) fn rearm(&mut self) -> Option<Option<(Time, Line)>> {
        let first = self.asleep.first_key_value().map(|(place, asleep)| (place.0, asleep.line));
        let end = first.map(|(end, _)| end);
        (end != self.armed).then(|| {
            self.armed = end;
            first
        })
    }
}

/// One sleep.
pub(super) struct Sleeping {
    sleepers: Rc<RefCell<Sleepers>>,
    place: Place,
}

impl Sleeping {
    #[track_caller]
    pub(super) fn until(sleepers: &Rc<RefCell<Sleepers>>, end: Time) -> Self {
        let mut inside = sleepers.borrow_mut();
        inside.numbered += 1;
        let place = (end, inside.numbered);
        inside.asleep.insert(place, Asleep { line: Location::caller(), task: None });
        Self { sleepers: Rc::clone(sleepers), place }
    }
}

impl Future for Sleeping {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        match self.sleepers.borrow_mut().asleep.get_mut(&self.place) {
            None => return Poll::Ready(()),
            Some(Asleep { task: Some(waker), .. }) => waker.clone_from(cx.waker()),
            Some(asleep) => asleep.task = Some(cx.waker().clone()),
        }
        Poll::Pending
    }
}

impl Drop for Sleeping {
    fn drop(&mut self) {
        let asleep = self.sleepers.borrow_mut().asleep.remove(&self.place);
        drop(asleep);
    }
}
