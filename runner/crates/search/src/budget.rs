//! Wall-clock limits: a budget shared by several sweeps, and the deadline of a single search.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use sim_core::Duration;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::process::watch;

/// An optional wall-clock time limit for one or more sweeps.
#[derive(Clone, Copy)]
pub struct TimeBudget {
    clock: Stopwatch,
    from: Duration,
    until: Option<Duration>,
    /// How long a sweep may continue if it needs more seeds to reach a verdict. This is never before `until`.
    extended_until: Option<Duration>,
}

impl TimeBudget {
    /// How long a sweep may overrun its budget in order to finish its first run. A sweep with no finished runs would
    /// have nothing to report.
    pub const GRACE: Duration = Duration::from_secs(5);

    /// An undecided sweep may take this many times as long as it leaves for each later sweep.
    const UNDECIDED_WEIGHT: u64 = 16;

    /// Starts a budget of the given length. `None` means no limit.
    pub fn new(length: Option<Duration>) -> Self {
        Self {
            clock: Stopwatch::start(),
            from: Duration::ZERO,
            until: length,
            extended_until: length,
        }
    }

    /// Returns the budget for the next sweep by dividing the remaining time equally among the `sweeps` that are left.
    /// Any time that a sweep does not use is available to later sweeps.
    pub fn share(self, sweeps: usize) -> Self {
        self.share_percent(sweeps, 100)
    }

    /// Like [`share`](Self::share), but holds some time back, so that there is still time to spare if one of the last
    /// sweeps is undecided. The very last sweep gets all that remains.
    pub fn share_with_reserve(self, sweeps: usize) -> Self {
        self.share_percent(sweeps, if sweeps > 1 { 75 } else { 100 })
    }

    fn share_percent(self, sweeps: usize, percent: u64) -> Self {
        let (from, later) = (self.clock.elapsed(), sweeps.saturating_sub(1) as u64);
        let part = |end: Option<Duration>, parts: u64, of: u64| {
            let left = end?.as_nanos().saturating_sub(from.as_nanos());
            Some(from.saturating_add(Duration::from_nanos(left / of * parts)))
        };
        let until = part(self.until, percent, 100 * (later + 1));
        let extended =
            part(self.extended_until, Self::UNDECIDED_WEIGHT, Self::UNDECIDED_WEIGHT + later);
        Self { from, until, extended_until: extended.max(until), ..self }
    }

    /// Returns the longer budget of a sweep that needs more seeds to reach a verdict.
    pub(crate) const fn extended(self) -> Self {
        Self { until: self.extended_until, ..self }
    }

    /// Returns a budget that ends earlier by `reserve`.
    pub(crate) fn keeping(self, reserve: Duration) -> Self {
        let earlier =
            |end: Duration| Duration::from_nanos(end.as_nanos().saturating_sub(reserve.as_nanos()));
        Self {
            until: self.until.map(earlier),
            extended_until: self.extended_until.map(earlier),
            ..self
        }
    }

    /// The remaining time, or `None` if there is no limit.
    pub(crate) fn left(self) -> Option<Duration> {
        let now = self.clock.elapsed().as_nanos();
        Some(Duration::from_nanos(self.until?.as_nanos().saturating_sub(now)))
    }

    /// The deadline for a sweep's report. It includes overtime, because the sweep itself may use the whole budget.
    pub fn report_deadline(self, stop: &AtomicBool) -> Option<Deadline<'_>> {
        let until = self.until?.max(self.clock.elapsed().min(self.extended_until?));
        Some(Deadline::since(self.clock, until, stop).with_overtime())
    }

    /// Whether the budget has run out.
    pub fn is_over(self) -> bool {
        self.left().is_some_and(Duration::is_zero)
    }

    /// Returns whether a sweep that has finished `seeds` runs is out of time. A sweep that has not finished any runs
    /// gets an extra grace period.
    pub(crate) fn ends_after(self, seeds: u64) -> bool {
        let grace = if seeds == 0 { Self::GRACE } else { Duration::ZERO };
        Self { until: self.until.map(|until| until.saturating_add(grace)), ..self }.is_over()
    }

    /// The fraction of the budget used so far, in thousandths.
    pub(crate) fn spent(self) -> u64 {
        let all =
            self.until.map_or(0, |until| until.as_nanos().saturating_sub(self.from.as_nanos()));
        let left = self.left().map_or(0, Duration::as_nanos);
        1_000 - (u128::from(left) * 1_000 / u128::from(all.max(1))).min(1_000) as u64
    }
}

/// Ends a search when its time limit expires or the user interrupts it.
#[derive(Clone, Copy)]
pub struct Deadline<'a> {
    clock: Stopwatch,
    /// The wall-clock time limit.
    time: Duration,
    /// Set by the caller to interrupt the search.
    stop: &'a AtomicBool,
}

impl<'a> Deadline<'a> {
    /// Creates a deadline that is `time` from now.
    pub fn new(time: Duration, stop: &'a AtomicBool) -> Self {
        Self::since(Stopwatch::start(), time, stop)
    }

    /// Creates a deadline that is `time` after the start of `clock`.
    pub const fn since(clock: Stopwatch, time: Duration, stop: &'a AtomicBool) -> Self {
        Self { clock, time, stop }
    }

    /// Calls `work`, and returns `None` if the time runs out first. That stops any run on this thread between two
    /// events. Such a run has no result, so it cannot be mistaken for a pass or a failure.
    pub fn run<T>(self, work: impl FnOnce() -> T) -> Option<T> {
        if self.is_over() {
            return None;
        }
        let Self { clock, time, .. } = self;
        let watch = move |_| match clock.elapsed() >= time {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        };
        watch::watched_adaptively(watch, work)
    }

    /// Returns the deadline for the work without which a command would have nothing to show. A command may exceed its
    /// budget by a second or a fifth, and this leaves a part of that for printing.
    pub fn with_overtime(self) -> Self {
        let overtime =
            Duration::from_nanos(self.time.as_nanos() / 10).max(Duration::from_millis(750));
        Self { time: self.time.saturating_add(overtime), ..self }
    }

    /// Returns a deadline that only an interrupt can end.
    pub const fn unlimited(self) -> Self {
        Self { time: Duration::MAX, ..self }
    }

    /// Returns an earlier deadline, which expires after `percent` percent of the remaining time.
    pub fn share(self, percent: u64) -> Self {
        Self::new(Duration::from_nanos(self.left().as_nanos() / 100 * percent), self.stop)
    }

    /// Returns an earlier deadline, which expires after `percent` percent of the time limit.
    pub(super) fn after_percent(self, percent: u64) -> Self {
        Self { time: Duration::from_nanos(self.time.as_nanos() / 100 * percent), ..self }
    }

    /// Whether the search has run out of time or been interrupted.
    pub fn is_over(&self) -> bool {
        self.is_interrupted() || self.elapsed() >= self.time
    }

    /// Whether the user stopped the search.
    pub(super) fn is_interrupted(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// The remaining wall-clock time.
    pub fn left(&self) -> Duration {
        Duration::from_nanos(self.time.as_nanos().saturating_sub(self.elapsed().as_nanos()))
    }

    /// The wall-clock time since the search started.
    pub(super) fn elapsed(&self) -> Duration {
        self.clock.elapsed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecided_sweep_borrows_time_but_stays_within_the_total() {
        let hours =
            |budget: TimeBudget| budget.left().unwrap().as_nanos().div_ceil(3_600_000_000_000);
        let budget = TimeBudget::new(Some(Duration::from_secs(100 * 3_600)));
        let (first, last) = (budget.share_with_reserve(5), budget.share_with_reserve(1));
        assert_eq!([first, first.extended(), last, last.extended()].map(hours), [15, 80, 100, 100]);
        let cell = first.share(5);
        assert_eq!([cell, cell.extended()].map(hours), [3, 64]);
    }

    #[test]
    fn sweeps_share_the_remaining_time() {
        let hours = |hours: u64| Duration::from_secs(hours * 3_600);
        let budget = TimeBudget::new(Some(hours(8)));
        let share = budget.share(4).left().expect("the budget has a limit");
        assert!(share <= hours(2) && share > hours(1), "{share}");
        assert!(budget.share(0).left() > Some(hours(7)), "the last one gets the rest");
        assert!(!budget.is_over() && TimeBudget::new(Some(Duration::ZERO)).is_over());
        assert!(!TimeBudget::new(None).share(3).is_over(), "an unlimited budget never runs out");
    }
}
