//! Delays tasks, as the threads of a real runtime are delayed by each other and by the operating system.
//!
//! A task can be suspended when it starts, when it is woken, and before an operation on a lock or a channel. The real tokio
//! may yield at the same operations, when a task has used up its budget. Each opportunity is a decision of the run, whose
//! value is usually zero.

use std::cell::Cell;
use std::future::poll_fn;
use std::task::{Context, Poll};

use sim_core::rng::Key;
use sim_core::{Duration, Time};

use crate::kernel::{Kernel, Waiting, try_with, with};

/// Each process delays one in this many operations. Zero means none, because some bugs need tasks that are prompt.
const ODDS: [u64; 4] = [0, 4, 2, 1];
/// A delay up to a task's first operation is much like a slower network, so it is this much rarer. That saves the allowance
/// for the gaps between two operations, which nothing else can open.
const RARER_AT_FIRST: u64 = 16;
/// Each delay is up to one of these, in microseconds: from reordering the ready tasks to losing a time slice.
const SCALES: [u64; 4] = [100, 5_000, 20_000, 20_000];
/// The delays of a process add up to at most one part in this many of its time, so that a busy service still makes progress.
const SHARE: u64 = 10;
/// The most that a process can save up, in nanoseconds.
const MOST_ALLOWANCE: u64 = 30_000_000;

/// Sets whether the seed delays the tasks of this node, until it restarts. The real tokio has no such function.
///
/// Delays are on in scenarios, and off in [`hosts`](crate::hosts). Switch them off for a service that relies on the order
/// of tasks in a single-threaded runtime.
///
/// # Panics
/// Outside of a node.
pub fn set_delays(are_enabled: bool) {
    with(|kernel| {
        kernel.delays.are_enabled.set(are_enabled);
        kernel.delays.allowance.set(MOST_ALLOWANCE);
    });
}

/// The delays of one process.
pub(crate) struct Delays {
    are_enabled: Cell<bool>,
    key: Key,
    odds: u64,
    /// The time of the last decision, and how many were made then. Draws depend only on these, so removing an earlier
    /// request or fault leaves them as they were.
    last: Cell<(Time, u64)>,
    /// In nanoseconds. It starts at zero, so a service opens its ports before any other node can connect.
    allowance: Cell<u64>,
    /// Identifies the waker of the running task.
    waker: Cell<usize>,
    /// Whether the running task has reached an operation since it was woken.
    has_operated: Cell<bool>,
    /// The delay for which the running task is yielding.
    due: Cell<Option<Duration>>,
}

impl Delays {
    pub(crate) fn new(key: Key, now: Time, are_enabled: bool) -> Self {
        Self {
            are_enabled: are_enabled.into(),
            key,
            odds: ODDS[key.draw().below(ODDS.len() as u64) as usize],
            last: Cell::new((now, 0)),
            allowance: Cell::new(0),
            waker: Cell::new(0),
            has_operated: Cell::new(false),
            due: Cell::new(None),
        }
    }

    fn draw(&self, now: Time, rarity: u64) -> Duration {
        let (then, count) = self.last.get();
        let count = if then == now { count + 1 } else { 0 };
        self.last.set((now, count));
        let allowance =
            (self.allowance.get() + now.since(then).as_nanos() / SHARE).min(MOST_ALLOWANCE);
        let mut draw = self.key.about_both(now.as_nanos(), count).draw();
        let mut nanos = 0;
        if self.odds > 0 && draw.below(self.odds * rarity) == 0 {
            let scale = SCALES[draw.below(SCALES.len() as u64) as usize];
            nanos = 1_000 * (1 + draw.below(scale));
        }
        let nanos = if nanos <= allowance { nanos } else { 0 };
        self.allowance.set(allowance - nanos);
        Duration::from_nanos(nanos)
    }
}

impl Kernel {
    /// Decides whether the running task is delayed at this place.
    #[inline]
    fn decide_delay(&self, place: &str, rarity: u64) {
        // A single task has nothing to race with.
        if self.delays.are_enabled.get() && self.spawned.get() > 0 {
            self.draw_delay(place, rarity);
        }
    }

    fn draw_delay(&self, place: &str, rarity: u64) {
        let delay = self.machine.task_delay(self.delays.draw(self.now(), rarity));
        if delay > Duration::ZERO {
            self.delays.due.set(Some(delay));
            match self.task.get() {
                Some(task) => {
                    self.guard.note(format_args!("task {task} is delayed by {delay} at {place}"))
                }
                None => {
                    self.guard.note(format_args!("the main task is delayed by {delay} at {place}"))
                }
            }
        }
    }
}

/// The delay of one task.
#[derive(Default)]
pub(crate) struct Suspension {
    has_started: bool,
    sleep: Option<Waiting<()>>,
}

impl Suspension {
    /// Polls the task, unless it is delayed.
    pub(crate) fn poll<T>(
        &mut self,
        kernel: &Kernel,
        cx: &mut Context<'_>,
        task: impl FnOnce(&mut Context<'_>) -> Poll<T>,
    ) -> Poll<T> {
        kernel.delays.has_operated.set(self.sleep.is_some());
        if self.sleep.is_some() {
            std::task::ready!(self.poll_sleep(cx));
        } else if std::mem::replace(&mut self.has_started, true) {
            kernel.decide_delay("a wake-up", RARER_AT_FIRST);
        } else {
            kernel.decide_delay("its start", RARER_AT_FIRST);
        }
        kernel.delays.waker.set(cx.waker().data().addr());
        let polled = if kernel.delays.due.get().is_some() { Poll::Pending } else { task(cx) };
        if let (Some(delay), Poll::Pending) = (kernel.delays.due.take(), &polled) {
            self.sleep = Some(kernel.machine.sleep_until(kernel.now().saturating_add(delay)));
            if self.poll_sleep(cx).is_ready() {
                cx.waker().wake_by_ref();
            }
        }
        polled
    }

    fn poll_sleep(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.sleep.take_if(|sleep| std::pin::Pin::new(sleep).poll(cx).is_ready());
        if self.sleep.is_some() { Poll::Pending } else { Poll::Ready(()) }
    }
}

/// Whether the task with this context is yielding for a delay. It must not conclude that what it awaits is not ready.
#[doc(hidden)]
#[must_use]
#[inline]
pub fn is_delayed(cx: &Context<'_>) -> bool {
    try_with(|kernel| kernel.delays.due.get().is_some() && is_of_task(kernel, cx)) == Some(true)
}

/// Another waker belongs to code that would not poll again after a delay, such as `now_or_never` or `block_on`.
fn is_of_task(kernel: &Kernel, cx: &Context<'_>) -> bool {
    kernel.delays.waker.get() == cx.waker().data().addr()
}

/// An opportunity to delay the running task before an operation.
pub(crate) fn before(operation: &'static str) -> impl Future<Output = ()> {
    let mut is_decided = false;
    poll_fn(move |cx| {
        try_with(|kernel| {
            if !is_decided && is_of_task(kernel, cx) && kernel.delays.due.get().is_none() {
                is_decided = true;
                let is_first = !kernel.delays.has_operated.replace(true);
                kernel.decide_delay(operation, if is_first { RARER_AT_FIRST } else { 1 });
            }
        });
        if is_delayed(cx) { Poll::Pending } else { Poll::Ready(()) }
    })
}
