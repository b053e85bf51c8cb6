//! Timers and instants on the node's simulated clock, which may run faster or slower than the clocks of other nodes.

use std::fmt;
use std::future::{Future, IntoFuture, poll_fn};
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::panic::Location;
use std::pin::Pin;
use std::sync::LazyLock;
use std::task::{Context, Poll};

use pin_project_lite::pin_project;
use sim_core::Time;

pub use std::time::Duration;

use crate::caller::Caller;
use crate::kernel::{ResourceHandle, try_with, with};
use crate::system::beginning;
use crate::task::delay::is_delayed;

/// The `std` instant at which every run starts.
static START: LazyLock<std::time::Instant> = LazyLock::new(beginning);

/// The resolution of tokio's timers.
const TICK: Duration = Duration::from_millis(1);

/// The duration that tokio uses to mean "forever".
const FAR_FUTURE: Duration = Duration::from_secs(86_400 * 365 * 30);

/// A point in time on the node's monotonic clock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Instant(std::time::Instant);

impl Instant {
    /// Returns the current time on the node's clock. If called outside a simulated node, returns the instant at which
    /// the run started.
    #[must_use]
    pub fn now() -> Self {
        let since = try_with(|kernel| kernel.now().as_nanos()).unwrap_or(0);
        Self(*START + Duration::from_nanos(since))
    }

    /// Converts from a `std` instant. An instant read from the real clock is meaningless in a simulation.
    #[must_use]
    pub const fn from_std(std: std::time::Instant) -> Self {
        Self(std)
    }

    /// Converts to a `std` instant.
    #[must_use]
    pub const fn into_std(self) -> std::time::Instant {
        self.0
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later.
    #[must_use]
    pub fn duration_since(&self, earlier: Self) -> Duration {
        self.0.saturating_duration_since(earlier.0)
    }

    /// Returns the time elapsed since `earlier`, or `None` if `earlier` is later.
    #[must_use]
    pub fn checked_duration_since(&self, earlier: Self) -> Option<Duration> {
        self.0.checked_duration_since(earlier.0)
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is later.
    #[must_use]
    pub fn saturating_duration_since(&self, earlier: Self) -> Duration {
        self.duration_since(earlier)
    }

    /// Returns the time elapsed since this instant.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        Self::now().duration_since(*self)
    }

    /// Adds a duration, returning `None` on overflow.
    #[must_use]
    pub fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(duration).map(Self)
    }

    /// Subtracts a duration, returning `None` on overflow.
    #[must_use]
    pub fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(duration).map(Self)
    }

    fn after(duration: Duration) -> Self {
        let now = Self::now();
        now.checked_add(duration).unwrap_or_else(|| now + FAR_FUTURE)
    }

    /// Converts to simulated time, rounding up to a whole millisecond as tokio's timers do.
    fn tick(self) -> Time {
        let since = self.0.saturating_duration_since(*START).as_nanos();
        let rounded = u64::try_from(since)
            .ok()
            .and_then(|since| since.checked_next_multiple_of(TICK.as_nanos() as u64));
        Time::from_nanos(rounded.unwrap_or(u64::MAX))
    }
}

impl From<std::time::Instant> for Instant {
    fn from(std: std::time::Instant) -> Self {
        Self(std)
    }
}

impl From<Instant> for std::time::Instant {
    fn from(instant: Instant) -> Self {
        instant.0
    }
}

impl Add<Duration> for Instant {
    type Output = Self;
    fn add(self, duration: Duration) -> Self {
        Self(self.0 + duration)
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, duration: Duration) {
        self.0 += duration;
    }
}

impl Sub for Instant {
    type Output = Duration;
    fn sub(self, earlier: Self) -> Duration {
        self.duration_since(earlier)
    }
}

impl Sub<Duration> for Instant {
    type Output = Self;
    fn sub(self, duration: Duration) -> Self {
        Self(self.0 - duration)
    }
}

impl SubAssign<Duration> for Instant {
    fn sub_assign(&mut self, duration: Duration) {
        self.0 -= duration;
    }
}

/// The future returned by [`sleep`] and [`sleep_until`].
#[derive(Debug)]
#[must_use = "this future does nothing unless it is awaited"]
pub struct Sleep {
    deadline: Instant,
    /// The kernel's timer, which is registered on the first poll.
    timer: Option<ResourceHandle>,
    /// The code that created the sleep. A passing sweep names it if none of its sleeps has ended.
    caller: Caller,
}

/// Waits until `duration` has elapsed.
#[track_caller]
pub fn sleep(duration: Duration) -> Sleep {
    sleep_until(Instant::after(duration))
}

/// Waits until `deadline` is reached.
#[track_caller]
pub const fn sleep_until(deadline: Instant) -> Sleep {
    Sleep { deadline, timer: None, caller: Location::caller() }
}

impl Sleep {
    /// Returns the instant at which the sleep completes.
    #[must_use]
    pub const fn deadline(&self) -> Instant {
        self.deadline
    }

    /// Returns whether the deadline has been reached.
    #[must_use]
    pub fn is_elapsed(&self) -> bool {
        self.deadline <= Instant::now()
    }

    /// Changes the deadline.
    pub fn reset(self: Pin<&mut Self>, deadline: Instant) {
        let this = self.get_mut();
        this.end();
        this.deadline = deadline;
    }

    fn end(&mut self) {
        if let Some(timer) = self.timer.take() {
            timer.release(|kernel, slot| drop(kernel.sleeps.borrow_mut().try_remove(slot)));
        }
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let this = self.get_mut();
        let timer = match this.timer {
            Some(timer) => timer,
            None if this.is_elapsed() => return Poll::Ready(()),
            None => with(|kernel| {
                kernel.sleep_sites.add(this.caller, false);
                let sleep = kernel.machine.sleep_until(this.deadline.tick());
                ResourceHandle::new(kernel, kernel.sleeps.borrow_mut().insert(sleep))
            }),
        };
        this.timer = Some(timer);
        timer.with(|kernel, slot| {
            let polled = Pin::new(&mut kernel.sleeps.borrow_mut()[slot]).poll(cx);
            polled.map(|()| kernel.sleep_sites.add(this.caller, true))
        })
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        self.end();
    }
}

pin_project! {
    /// A future with a time limit: see [`timeout`].
    #[derive(Debug)]
    #[must_use = "this future does nothing unless it is awaited"]
    pub struct Timeout<F> {
        #[pin]
        future: F,
        limit: Sleep,
    }
}

/// Requires a future to complete within `duration`. Otherwise, returns an error and drops the future.
#[track_caller]
pub fn timeout<F: IntoFuture>(duration: Duration, future: F) -> Timeout<F::IntoFuture> {
    timeout_at(Instant::after(duration), future)
}

/// Requires a future to complete by `deadline`. Otherwise, returns an error and drops the future.
#[track_caller]
pub fn timeout_at<F: IntoFuture>(deadline: Instant, future: F) -> Timeout<F::IntoFuture> {
    Timeout { future: future.into_future(), limit: sleep_until(deadline) }
}

impl<F> Timeout<F> {
    /// Returns a reference to the inner future.
    pub const fn get_ref(&self) -> &F {
        &self.future
    }

    /// Returns a mutable reference to the inner future.
    pub const fn get_mut(&mut self) -> &mut F {
        &mut self.future
    }

    /// Returns the inner future, removing the timeout.
    pub fn into_inner(self) -> F {
        self.future
    }
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, error::Elapsed>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let this = self.project();
        if let Poll::Ready(output) = this.future.poll(cx) {
            return Poll::Ready(Ok(output));
        }
        if is_delayed(cx) {
            return Poll::Pending;
        }
        Pin::new(this.limit).poll(cx).map(|()| Err(error::Elapsed(())))
    }
}

/// Determines what an [`Interval`] does when it misses a tick.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum MissedTickBehavior {
    /// Ticks as fast as possible until the interval has caught up.
    #[default]
    Burst,
    /// Ticks immediately, and schedules the next tick one period later.
    Delay,
    /// Ticks immediately, and then continues on the original schedule.
    Skip,
}

/// How late a tick can be before it counts as missed. This is the same threshold that tokio uses.
const MISSED_TICK_THRESHOLD: Duration = Duration::from_millis(5);

/// A periodic timer; see [`interval`].
#[derive(Debug)]
pub struct Interval {
    next: Sleep,
    period: Duration,
    missed: MissedTickBehavior,
}

/// Creates an interval that ticks immediately, and then every `period`.
///
/// # Panics
/// Panics if the period is zero.
#[must_use]
#[track_caller]
pub fn interval(period: Duration) -> Interval {
    interval_at(Instant::now(), period)
}

/// Creates an interval that ticks at `start`, and then every `period`.
///
/// # Panics
/// Panics if the period is zero.
#[must_use]
#[track_caller]
pub fn interval_at(start: Instant, period: Duration) -> Interval {
    assert!(!period.is_zero(), "`period` must be non-zero.");
    Interval { next: sleep_until(start), period, missed: MissedTickBehavior::Burst }
}

impl Interval {
    /// Waits for the next tick, and returns the instant for which it was scheduled.
    pub async fn tick(&mut self) -> Instant {
        poll_fn(|cx| self.poll_tick(cx)).await
    }

    /// Polls for the next tick.
    pub fn poll_tick(&mut self, cx: &mut Context<'_>) -> Poll<Instant> {
        if Pin::new(&mut self.next).poll(cx).is_pending() {
            return Poll::Pending;
        }
        let (planned, now) = (self.next.deadline(), Instant::now());
        let next = planned + self.period;
        let next = match self.missed {
            _ if now <= planned + MISSED_TICK_THRESHOLD => next,
            MissedTickBehavior::Burst => next,
            MissedTickBehavior::Delay => now + self.period,
            MissedTickBehavior::Skip => {
                let late = (now - planned).as_nanos() % self.period.as_nanos();
                let late = Duration::from_nanos(u64::try_from(late).unwrap_or(u64::MAX));
                now + self.period - late
            }
        };
        self.reset_at(next);
        Poll::Ready(planned)
    }

    /// Returns the instant for which the next tick is scheduled.
    #[must_use]
    pub const fn deadline(&self) -> Instant {
        self.next.deadline()
    }

    /// Schedules the next tick one period from now.
    pub fn reset(&mut self) {
        self.reset_after(self.period);
    }

    /// Makes the next tick complete immediately.
    pub fn reset_immediately(&mut self) {
        self.reset_at(Instant::now());
    }

    /// Schedules the next tick after the given duration.
    pub fn reset_after(&mut self, after: Duration) {
        self.reset_at(Instant::after(after));
    }

    /// Schedules the next tick at `deadline`.
    pub fn reset_at(&mut self, deadline: Instant) {
        Pin::new(&mut self.next).reset(deadline);
    }

    /// Returns how missed ticks are handled.
    #[must_use]
    pub const fn missed_tick_behavior(&self) -> MissedTickBehavior {
        self.missed
    }

    /// Sets how missed ticks are handled.
    pub const fn set_missed_tick_behavior(&mut self, missed: MissedTickBehavior) {
        self.missed = missed;
    }

    /// The time between two ticks.
    #[must_use]
    pub const fn period(&self) -> Duration {
        self.period
    }
}

/// Does nothing, because simulated time already behaves like tokio's paused clock: it only advances when all tasks are
/// waiting.
pub const fn pause() {}

/// Does nothing, because a simulation never uses the real clock. See [`pause`].
pub const fn resume() {}

/// Sleeps for `duration`.
pub async fn advance(duration: Duration) {
    sleep(duration).await;
}

pub mod error {
    //! Time-related errors.
    use super::fmt;

    /// A timer error, which never occurs in a simulation.
    #[derive(Clone, Copy, PartialEq, Eq, Debug)]
    pub enum Error {}

    impl Error {
        /// Whether the timer has shut down.
        #[must_use]
        pub const fn is_shutdown(&self) -> bool {
            match *self {}
        }

        /// Whether there are too many timers.
        #[must_use]
        pub const fn is_at_capacity(&self) -> bool {
            match *self {}
        }

        /// Whether the duration is too long.
        #[must_use]
        pub const fn is_invalid(&self) -> bool {
            match *self {}
        }
    }

    impl fmt::Display for Error {
        fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
            match *self {}
        }
    }

    impl std::error::Error for Error {}

    /// The error returned when a [`timeout`](super::timeout) expires.
    #[derive(PartialEq, Eq, Debug)]
    pub struct Elapsed(pub(super) ());

    impl fmt::Display for Elapsed {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("deadline has elapsed")
        }
    }

    impl std::error::Error for Elapsed {}

    impl From<Elapsed> for std::io::Error {
        fn from(_: Elapsed) -> Self {
            std::io::ErrorKind::TimedOut.into()
        }
    }
}
