//! Simulated time: the node's own clock, which may run fast or slow.

use std::fmt;
use std::future::{Future, IntoFuture, poll_fn};
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::sync::LazyLock;
use std::task::{Context, Poll};

use pin_project_lite::pin_project;
use sim_core::Time;

pub use std::time::Duration;

use crate::kernel::{Handle, try_with, with};
use crate::system::beginning;
use crate::task::delay::is_delayed;

/// The beginning of every run, on the clock of the standard library.
static START: LazyLock<std::time::Instant> = LazyLock::new(beginning);

/// The smallest time that a sleep can take.
const TICK: Duration = Duration::from_millis(1);

/// For ever, as tokio has it.
const FAR: Duration = Duration::from_secs(86_400 * 365 * 30);

/// A moment on the clock of the node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Instant(std::time::Instant);

impl Instant {
    /// The present, by the node's monotonic clock. Outside of a node, the beginning of the run.
    #[must_use]
    pub fn now() -> Self {
        let since = try_with(|kernel| kernel.now().as_nanos()).unwrap_or(0);
        Self(*START + Duration::from_nanos(since))
    }

    /// Takes over a moment of the standard library. One that was read from the real clock means nothing here.
    #[must_use]
    pub const fn from_std(std: std::time::Instant) -> Self {
        Self(std)
    }

    /// The same moment for the standard library.
    #[must_use]
    pub const fn into_std(self) -> std::time::Instant {
        self.0
    }

    /// The time since an earlier moment; zero if it is later.
    #[must_use]
    pub fn duration_since(&self, earlier: Self) -> Duration {
        self.0.saturating_duration_since(earlier.0)
    }

    /// The time since an earlier moment, if it is earlier.
    #[must_use]
    pub fn checked_duration_since(&self, earlier: Self) -> Option<Duration> {
        self.0.checked_duration_since(earlier.0)
    }

    /// The time since an earlier moment; zero if it is later.
    #[must_use]
    pub fn saturating_duration_since(&self, earlier: Self) -> Duration {
        self.duration_since(earlier)
    }

    /// The time since this moment.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        Self::now().duration_since(*self)
    }

    /// A later moment, if there is one.
    #[must_use]
    pub fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(duration).map(Self)
    }

    /// An earlier moment, if there is one.
    #[must_use]
    pub fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(duration).map(Self)
    }

    fn after(duration: Duration) -> Self {
        let now = Self::now();
        now.checked_add(duration).unwrap_or_else(|| now + FAR)
    }

    /// The time at which a sleep until this moment ends: tokio counts in whole milliseconds.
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

/// A wait for a moment: see [`sleep`].
#[derive(Debug)]
#[must_use = "this future does nothing unless it is awaited"]
pub struct Sleep {
    deadline: Instant,
    /// The sleep of the node, once it has begun.
    began: Option<Handle>,
}

/// Waits so long.
pub fn sleep(duration: Duration) -> Sleep {
    sleep_until(Instant::after(duration))
}

/// Waits until a moment.
pub const fn sleep_until(deadline: Instant) -> Sleep {
    Sleep { deadline, began: None }
}

impl Sleep {
    /// The moment at which it ends.
    #[must_use]
    pub const fn deadline(&self) -> Instant {
        self.deadline
    }

    /// Whether it has ended.
    #[must_use]
    pub fn is_elapsed(&self) -> bool {
        self.deadline <= Instant::now()
    }

    /// Lets it end at another moment.
    pub fn reset(self: Pin<&mut Self>, deadline: Instant) {
        let this = self.get_mut();
        this.end();
        this.deadline = deadline;
    }

    fn end(&mut self) {
        if let Some(began) = self.began.take() {
            began.release(|kernel, slot| drop(kernel.sleeps.borrow_mut().try_remove(slot)));
        }
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let this = self.get_mut();
        let began = match this.began {
            Some(began) => began,
            None if this.is_elapsed() => return Poll::Ready(()),
            None => with(|kernel| {
                let sleep = kernel.machine.sleep_until(this.deadline.tick());
                Handle::new(kernel, kernel.sleeps.borrow_mut().insert(sleep))
            }),
        };
        this.began = Some(began);
        began.with(|kernel, slot| Pin::new(&mut kernel.sleeps.borrow_mut()[slot]).poll(cx))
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

/// The output of a future, or an error if that takes longer. Then the future is dropped.
pub fn timeout<F: IntoFuture>(duration: Duration, future: F) -> Timeout<F::IntoFuture> {
    timeout_at(Instant::after(duration), future)
}

/// The output of a future, or an error if it is not ready at this moment.
pub fn timeout_at<F: IntoFuture>(deadline: Instant, future: F) -> Timeout<F::IntoFuture> {
    Timeout { future: future.into_future(), limit: sleep_until(deadline) }
}

impl<F> Timeout<F> {
    /// The future.
    pub const fn get_ref(&self) -> &F {
        &self.future
    }

    /// The future.
    pub const fn get_mut(&mut self) -> &mut F {
        &mut self.future
    }

    /// The future, without a limit.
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

/// The behaviour of an [`Interval`] whose tick was missed.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum MissedTickBehavior {
    /// Ticks without a pause until it has caught up.
    #[default]
    Burst,
    /// Ticks at once, and then a period after that.
    Delay,
    /// Ticks at once, and then when the next tick would have been.
    Skip,
}

/// A tick that is not later than this was not missed: as in tokio.
const PUNCTUAL: Duration = Duration::from_millis(5);

/// Ticks once a period: see [`interval`].
#[derive(Debug)]
pub struct Interval {
    next: Sleep,
    period: Duration,
    missed: MissedTickBehavior,
}

/// Ticks at once, and then once a period.
///
/// # Panics
/// If the period is zero.
#[must_use]
pub fn interval(period: Duration) -> Interval {
    interval_at(Instant::now(), period)
}

/// Ticks at this moment, and then once a period.
///
/// # Panics
/// If the period is zero.
#[must_use]
pub fn interval_at(start: Instant, period: Duration) -> Interval {
    assert!(!period.is_zero(), "`period` must be non-zero.");
    Interval { next: sleep_until(start), period, missed: MissedTickBehavior::Burst }
}

impl Interval {
    /// Waits for the next tick, and returns the moment for which it was planned.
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
            _ if now <= planned + PUNCTUAL => next,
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

    /// Lets the next tick come a period from now.
    pub fn reset(&mut self) {
        self.reset_after(self.period);
    }

    /// Lets the next tick come at once.
    pub fn reset_immediately(&mut self) {
        self.reset_at(Instant::now());
    }

    /// Lets the next tick come after this time.
    pub fn reset_after(&mut self, after: Duration) {
        self.reset_at(Instant::after(after));
    }

    /// Lets the next tick come at this moment.
    pub fn reset_at(&mut self, deadline: Instant) {
        Pin::new(&mut self.next).reset(deadline);
    }

    /// The behaviour when a tick was missed.
    #[must_use]
    pub const fn missed_tick_behavior(&self) -> MissedTickBehavior {
        self.missed
    }

    /// Changes the behaviour when a tick was missed.
    pub const fn set_missed_tick_behavior(&mut self, missed: MissedTickBehavior) {
        self.missed = missed;
    }

    /// The time between two ticks.
    #[must_use]
    pub const fn period(&self) -> Duration {
        self.period
    }
}

/// Does nothing: time is always simulated, and passes when every task waits.
pub const fn pause() {}

/// Does nothing: see [`pause`].
pub const fn resume() {}

/// Waits so long.
pub async fn advance(duration: Duration) {
    sleep(duration).await;
}

pub mod error {
    //! Errors of time.
    use super::fmt;

    /// An error of a timer. There is none in a simulation.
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

    /// A [`timeout`](super::timeout) is over.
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
