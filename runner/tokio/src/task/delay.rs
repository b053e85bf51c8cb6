//! Randomly delays tasks, to produce the interleavings of a multi-threaded runtime.
//!
//! A task can be delayed when it starts, when it is woken, and before a lock or channel operation. The real tokio can
//! also suspend a task at those operations, once the task has used up its scheduling budget. At most of these points,
//! the chosen delay is zero. Each choice is recorded so that the run can be replayed and shrunk.

use std::cell::Cell;
use std::future::poll_fn;
use std::task::{Context, Poll};

use sim_core::internal::rng::RngKey;
use sim_core::{Duration, Time};

use crate::kernel::{BoxedFuture, Kernel, try_with, with};

/// The possible delay frequencies. Each process picks a random value `n` from this list, and then delays one in `n`
/// operations. A value of zero disables delays. It is included because some bugs occur only when there are no delays.
const ODDS: [u64; 4] = [0, 4, 2, 1];
/// How much rarer delays are before a task's first lock or channel operation than between two such operations. A delay
/// before the first operation has the same effect as extra network latency. The limited delay budget is better spent
/// between operations, where a delay can expose a race.
const EARLY_DELAY_RARITY: u64 = 16;
/// The possible upper bounds of a delay, in microseconds. The smallest merely reorders tasks that are ready, and the
/// largest mimics a thread being preempted.
const SCALES: [u64; 4] = [100, 5_000, 20_000, 20_000];
/// Limits the total of all delays to `1 / SHARE` of a process's running time, so that a busy service still makes
/// progress.
const SHARE: u64 = 10;
/// The maximum unused delay budget that a process can accumulate, in nanoseconds.
const MAX_ALLOWANCE: u64 = 30_000_000;

/// Enables or disables random delays for this node's tasks, until the node restarts. The real tokio has no such
/// function.
///
/// By default, delays are enabled when running a scenario, and disabled in simulations built with
/// [`hosts`](crate::hosts). Disable them if the service relies on the order in which a single-threaded runtime polls
/// its tasks.
///
/// # Panics
/// Panics if called outside a node.
pub fn set_delays(are_enabled: bool) {
    with(|kernel| {
        kernel.delays.are_enabled.set(are_enabled);
        kernel.delays.allowance.set(MAX_ALLOWANCE);
    });
}

/// Chooses the random task delays of one process, and limits their total duration.
pub(crate) struct DelayInjector {
    are_enabled: Cell<bool>,
    key: RngKey,
    odds: u64,
    /// The simulated time at which the last delay was chosen, and the number of delays already chosen at that same
    /// instant. Random delays are derived from this pair rather than from a sequential generator, so removing an
    /// earlier request or fault from the run does not change them.
    last: Cell<(Time, u64)>,
    /// The remaining delay budget, in nanoseconds. It starts at zero so that start-up is not delayed, which lets a
    /// service open its ports before other nodes try to connect.
    allowance: Cell<u64>,
    /// The address of the running task's waker. It is used to tell whether a future is being polled with the task's own
    /// waker.
    waker: Cell<usize>,
    /// Whether the running task has reached a lock or channel operation since it was woken.
    has_operated: Cell<bool>,
    /// A delay that has been chosen for the running task but has not started yet. It starts when the task yields.
    due: Cell<Option<Duration>>,
}

impl DelayInjector {
    pub(crate) fn new(key: RngKey, now: Time, are_enabled: bool) -> Self {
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
            (self.allowance.get() + now.since(then).as_nanos() / SHARE).min(MAX_ALLOWANCE);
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
    /// Randomly decides whether to delay the running task. `place` names the point at which the task would be delayed,
    /// such as `Mutex::lock`, and is shown in the trace.
    #[inline]
    fn decide_delay(&self, place: &str, rarity: u64) {
        // Skip delays until a second task has been spawned, because a single task cannot race with anything.
        if self.delays.are_enabled.get() && self.spawned.get() > 0 {
            self.draw_delay(place, rarity);
        }
    }

    fn draw_delay(&self, place: &str, rarity: u64) {
        let delay = self.machine.task_delay(self.delays.draw(self.now(), rarity));
        if delay > Duration::ZERO {
            self.delays.due.set(Some(delay));
            match self.task.get() {
                Some(task) => self
                    .escape_monitor
                    .note(format_args!("task {task} is delayed by {delay} at {place}")),
                None => self
                    .escape_monitor
                    .note(format_args!("the main task is delayed by {delay} at {place}")),
            }
        }
    }
}

/// Tracks whether a task has been polled yet, and the injected delay that it is currently waiting for, if any.
#[derive(Default)]
pub(crate) struct TaskDelayState {
    has_started: bool,
    sleep: Option<BoxedFuture<()>>,
}

impl TaskDelayState {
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
            kernel.decide_delay("a wake-up", EARLY_DELAY_RARITY);
        } else {
            kernel.decide_delay("its start", EARLY_DELAY_RARITY);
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

/// Returns whether the running task is being suspended by an injected delay. In that case, a `Pending` result does not
/// mean that the awaited operation would block.
#[doc(hidden)]
#[must_use]
#[inline]
pub fn is_delayed(cx: &Context<'_>) -> bool {
    try_with(|kernel| kernel.delays.due.get().is_some() && has_task_waker(kernel, cx)) == Some(true)
}

/// Returns whether `cx` holds the running task's own waker. Any other waker comes from code such as `now_or_never` or
/// `block_on`, which would not poll the future again once a delay has ended.
fn has_task_waker(kernel: &Kernel, cx: &Context<'_>) -> bool {
    kernel.delays.waker.get() == cx.waker().data().addr()
}

/// Returns a future that may delay the running task by a random amount. Await it just before a lock or channel
/// operation. `operation` is the name to show in the trace.
pub(crate) fn before(operation: &'static str) -> impl Future<Output = ()> {
    let mut is_decided = false;
    poll_fn(move |cx| {
        try_with(|kernel| {
            if !is_decided && has_task_waker(kernel, cx) && kernel.delays.due.get().is_none() {
                is_decided = true;
                let is_first = !kernel.delays.has_operated.replace(true);
                kernel.decide_delay(operation, if is_first { EARLY_DELAY_RARITY } else { 1 });
            }
        });
        if is_delayed(cx) { Poll::Pending } else { Poll::Ready(()) }
    })
}
