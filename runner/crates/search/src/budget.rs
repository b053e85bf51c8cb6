//! Limits of real time: that which several sweeps share, and that of a search.

use std::sync::atomic::{AtomicBool, Ordering};

use sim_core::Duration;

use sim_record::run::stopwatch::Stopwatch;

/// The time until which sweeps may run; without an end if none was set.
#[derive(Clone, Copy)]
pub struct Budget {
    clock: Stopwatch,
    from: Duration,
    until: Option<Duration>,
}

impl Budget {
    /// How long a sweep may exceed its budget to finish its first seed, without which it has no result.
    pub const GRACE: Duration = Duration::from_secs(5);

    /// A budget that begins now.
    pub fn new(length: Option<Duration>) -> Self {
        Self { clock: Stopwatch::start(), from: Duration::ZERO, until: length }
    }

    /// The share of the next sweep, if so many are left. Time that a sweep does not use goes to the later ones.
    pub fn share(self, sweeps: usize) -> Self {
        let from = self.clock.elapsed();
        let share = |until: Duration| {
            let left = until.as_nanos().saturating_sub(from.as_nanos());
            from.saturating_add(Duration::from_nanos(left / (sweeps.max(1) as u64)))
        };
        Self { from, until: self.until.map(share), ..self }
    }

    /// The time left, if there is an end.
    pub(crate) fn left(self) -> Option<Duration> {
        let now = self.clock.elapsed().as_nanos();
        Some(Duration::from_nanos(self.until?.as_nanos().saturating_sub(now)))
    }

    /// Whether the time is over.
    pub fn is_over(self) -> bool {
        self.left().is_some_and(Duration::is_zero)
    }

    /// Whether a sweep that has finished this many seeds must end.
    pub(crate) fn ends_after(self, seeds: u64) -> bool {
        let grace = if seeds == 0 { Self::GRACE } else { Duration::ZERO };
        Self { until: self.until.map(|until| until.saturating_add(grace)), ..self }.is_over()
    }

    /// The part of the time that is over, in thousandths.
    pub(crate) fn spent(self) -> u64 {
        let all =
            self.until.map_or(0, |until| until.as_nanos().saturating_sub(self.from.as_nanos()));
        let left = self.left().map_or(0, Duration::as_nanos);
        1_000 - (u128::from(left) * 1_000 / u128::from(all.max(1))).min(1_000) as u64
    }
}

/// When a search must end: after some real time, or when the user stops it. Every thread checks it before each run.
#[derive(Clone, Copy)]
pub(super) struct Deadline<'a> {
    clock: Stopwatch,
    /// The real time that may be used.
    time: Duration,
    /// Set from outside to stop early.
    stop: &'a AtomicBool,
}

impl<'a> Deadline<'a> {
    pub(super) fn new(time: Duration, stop: &'a AtomicBool) -> Self {
        Self { clock: Stopwatch::start(), time, stop }
    }

    /// An earlier deadline, after this percentage of the time.
    pub(super) fn after_percent(self, percent: u64) -> Self {
        Self { time: Duration::from_nanos(self.time.as_nanos() / 100 * percent), ..self }
    }

    /// Whether no further run may begin.
    pub(super) fn is_over(&self) -> bool {
        self.is_interrupted() || self.elapsed() >= self.time
    }

    /// Whether the user stopped the search.
    pub(super) fn is_interrupted(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// The real time that is left.
    pub(super) fn left(&self) -> Duration {
        Duration::from_nanos(self.time.as_nanos().saturating_sub(self.elapsed().as_nanos()))
    }

    /// The real time that was used.
    pub(super) fn elapsed(&self) -> Duration {
        self.clock.elapsed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sweeps_share_what_earlier_ones_left() {
        let hours = |hours: u64| Duration::from_secs(hours * 3_600);
        let budget = Budget::new(Some(hours(8)));
        let share = budget.share(4).left().expect("it has an end");
        assert!(share <= hours(2) && share > hours(1), "{share}");
        assert!(budget.share(0).left() > Some(hours(7)), "the last one gets the rest");
        assert!(!budget.is_over() && Budget::new(Some(Duration::ZERO)).is_over());
        assert!(!Budget::new(None).share(3).is_over(), "there is no end");
    }
}
