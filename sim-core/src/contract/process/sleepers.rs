//! Implements sleeping for all the tasks in a process, using a single engine timer.
//!
//! The timer is set to the earliest deadline, so any number of sleeping tasks need only one entry in the event queue.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::panic::Location;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::contract::context::SourceLocation;
use crate::values::time::Time;

/// The sort key of a pending sleep: its deadline on the node's clock, followed by a sequence number. Sleeps with the
/// same deadline are thus ordered by when they were created.
type SleepKey = (Time, u64);

/// The pending sleeps of a process, ordered by deadline.
#[derive(Default)]
pub(super) struct SleepQueue {
    /// The sleeps that have not yet expired.
    asleep: BTreeMap<SleepKey, PendingSleep>,
    last_id: u64,
    /// The deadline that the timer is currently set to, if any.
    armed: Option<Time>,
}

struct PendingSleep {
    /// The source location that started the sleep.
    line: SourceLocation,
    /// The waker of the waiting task, once the sleep has been polled.
    task: Option<Waker>,
}

/// A change to the one timer that serves all of a process's sleeps.
pub(super) enum TimerUpdate {
    /// Set the timer to the given deadline. The source location identifies the `sleep` call that has this deadline.
    Set(Time, SourceLocation),
    Cancel,
}

impl SleepQueue {
    /// Handles the timer firing by completing every sleep that is due. A replayed schedule can make the timer fire
    /// early. In that case, the sleep for which the timer was set is completed anyway.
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

    /// Records that the timer has been moved for another purpose, so that its firing completes no sleep early.
    pub(super) const fn disarm(&mut self) {
        self.armed = None;
    }

    /// Returns how the timer must be updated so that it fires at the earliest pending deadline, or `None` if no update
    /// is needed.
    pub(super) fn rearm(&mut self) -> Option<TimerUpdate> {
        let first = self.asleep.first_key_value().map(|(place, asleep)| (place.0, asleep.line));
        let end = first.map(|(end, _)| end);
        (end != self.armed).then(|| {
            self.armed = end;
            first.map_or(TimerUpdate::Cancel, |(end, line)| TimerUpdate::Set(end, line))
        })
    }
}

/// A future that completes at a deadline.
pub(super) struct SleepFuture {
    sleepers: Rc<RefCell<SleepQueue>>,
    place: SleepKey,
}

impl SleepFuture {
    #[track_caller]
    pub(super) fn until(sleepers: &Rc<RefCell<SleepQueue>>, end: Time) -> Self {
        let mut inner = sleepers.borrow_mut();
        inner.last_id += 1;
        let place = (end, inner.last_id);
        inner.asleep.insert(place, PendingSleep { line: Location::caller(), task: None });
        Self { sleepers: Rc::clone(sleepers), place }
    }
}

impl Future for SleepFuture {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        match self.sleepers.borrow_mut().asleep.get_mut(&self.place) {
            None => return Poll::Ready(()),
            Some(PendingSleep { task: Some(waker), .. }) => waker.clone_from(cx.waker()),
            Some(asleep) => asleep.task = Some(cx.waker().clone()),
        }
        Poll::Pending
    }
}

impl Drop for SleepFuture {
    fn drop(&mut self) {
        let asleep = self.sleepers.borrow_mut().asleep.remove(&self.place);
        drop(asleep);
    }
}
