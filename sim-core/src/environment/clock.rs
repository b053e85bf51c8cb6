//! A node's monotonic and wall clocks, which can drift, jump and stop. Only checkers see the true simulated time.

use std::collections::BTreeMap;

use crate::values::id::MachineId;
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};

const MILLION: i128 = 1_000_000;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock {
    drift_ppm: i32,
    offset_nanos: i64,
    /// `true` as long as the clock has never drifted, jumped or stopped. Reading such a clock simply returns the
    /// simulated time.
    is_exact: bool,
    /// When the clock resumes after its most recent stop.
    resumes_at: Time,
    /// The total time for which the clock has been stopped, up to `resumes_at`.
    stopped_for: Duration,
}

impl Clock {
    /// Creates a clock with the given offset and drift.
    pub(crate) const fn off_by(error: ClockDeviation) -> Self {
        Self {
            drift_ppm: error.drift_ppm,
            offset_nanos: error.offset_nanos,
            is_exact: error.drift_ppm == 0 && error.offset_nanos == 0,
            resumes_at: Time::ZERO,
            stopped_for: Duration::ZERO,
        }
    }

    /// Creates a clock whose offset and drift are chosen at random from the ranges in `settings`.
    pub(crate) fn drawn(settings: &ClockSettings, key: RngKey) -> Self {
        let (skew_from, skew_to) = settings.skew;
        let (drift_from, drift_to) = settings.drift_ppm;
        // Most scenarios have exact clocks, and every run creates one for each node.
        if skew_to == Duration::ZERO && drift_to == 0 {
            return Self::off_by(ClockDeviation::default());
        }
        let signed = |what: u64, from: u64, to: u64| {
            if to == 0 {
                return 0;
            }
            let mut draw = key.about(what).draw();
            let (from, to) = (Duration::from_nanos(from), Duration::from_nanos(to));
            let size = draw.between(from, to).as_nanos();
            let size = i64::try_from(size).unwrap_or(i64::MAX);
            if draw.below(2) == 0 { size } else { -size }
        };
        let drift = signed(2, u64::from(drift_from), u64::from(drift_to));
        Self::off_by(ClockDeviation {
            drift_ppm: i32::try_from(drift).expect("the scenario limits the drift"),
            offset_nanos: signed(1, skew_from.as_nanos(), skew_to.as_nanos()),
        })
    }

    /// Returns the clock's drift and its current offset. The offset includes any jumps so far.
    pub(crate) const fn error(self) -> ClockDeviation {
        ClockDeviation { offset_nanos: self.offset_nanos, drift_ppm: self.drift_ppm }
    }

    /// Returns what the monotonic clock and the wall clock show at the simulated time `time`.
    #[inline(always)]
    pub(crate) fn read(&self, time: Time) -> (Time, Time) {
        if self.is_exact { (time, time) } else { self.read_skewed(time) }
    }

    #[inline(never)]
    fn read_skewed(&self, time: Time) -> (Time, Time) {
        let now = self.now(time);
        (now, Time::from_nanos(now.as_nanos().saturating_add_signed(self.offset_nanos)))
    }

    /// Returns how far the wall clock is before the start of the run, in which case [`read`](Self::read) returns zero for it.
    pub(crate) fn wall_deficit(&self, time: Time) -> Duration {
        if self.offset_nanos >= 0 {
            return Duration::ZERO;
        }
        let behind = self.offset_nanos.unsigned_abs();
        Duration::from_nanos(behind.saturating_sub(self.now(time).as_nanos()))
    }

    /// Returns what the monotonic clock shows at the simulated time `time`.
    #[inline(always)]
    fn now(&self, time: Time) -> Time {
        // While the clock is stopped, its reading is frozen, so use the reading that it will have at `resumes_at`.
        let ran = time.max(self.resumes_at).as_nanos() - self.stopped_for.as_nanos();
        // Use 64-bit arithmetic where it cannot overflow. 128-bit division is slow, and only very long runs need it.
        if let Some(scaled) =
            i64::try_from(ran).ok().and_then(|ran| ran.checked_mul(self.drift_ppm.into()))
        {
            return Time::from_nanos(ran.saturating_add_signed(scaled / MILLION as i64));
        }
        let nanos = i128::from(ran);
        nanos_since_zero(nanos + nanos * i128::from(self.drift_ppm) / MILLION)
    }

    /// Returns the simulated time at which this clock will have advanced by `shown`, counting from `time`.
    #[inline]
    pub(crate) fn after(&self, time: Time, shown: Duration) -> Time {
        if self.is_exact { time.saturating_add(shown) } else { self.after_skewed(time, shown) }
    }

    fn after_skewed(&self, time: Time, shown: Duration) -> Time {
        if shown.is_zero() {
            return time;
        }
        time.max(self.resumes_at).saturating_add(self.true_length(shown))
    }

    /// Returns how much simulated time it takes for this clock to advance by `shown`, allowing for drift and assuming
    /// that the clock does not stop.
    fn true_length(&self, shown: Duration) -> Duration {
        let nanos = i128::from(shown.as_nanos()) * MILLION;
        let rate = MILLION + i128::from(self.drift_ppm);
        if let (Ok(nanos), Ok(rate)) = (u64::try_from(nanos), u64::try_from(rate)) {
            return Duration::from_nanos(nanos.div_ceil(rate));
        }
        Duration::from_nanos(nanos_since_zero((nanos + rate - 1) / rate).as_nanos())
    }

    /// Stops the clock until the given time. Returns a pair `(after, by)`, which tells the caller to add the duration
    /// `by` to every deadline that is later than `after`.
    pub(crate) fn stop(&mut self, now: Time, until: Time) -> (Time, Duration) {
        let runs_until = self.resumes_at.max(now);
        let longer = until.max(runs_until).since(runs_until);
        self.is_exact = false;
        self.resumes_at = runs_until.saturating_add(longer);
        self.stopped_for = self.stopped_for.saturating_add(longer);
        (runs_until, longer)
    }

    pub(crate) fn is_stopped(&self, now: Time) -> bool {
        self.resumes_at > now
    }

    pub(crate) const fn jump(&mut self, by_nanos: i64) {
        self.is_exact = false;
        self.offset_nanos = self.offset_nanos.saturating_add(by_nanos);
    }
}

fn nanos_since_zero(nanos: i128) -> Time {
    Time::from_nanos(u64::try_from(nanos.max(0)).unwrap_or(u64::MAX))
}

/// The skew and drift of the nodes' clocks.
///
/// ```
/// use sim_core::internal::Simulation;
/// use sim_core::Duration;
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// let clocks = &mut setup.plan.clocks;
/// clocks.skew = (Duration::ZERO, Duration::from_millis(500));
/// clocks.drift_ppm = (150_000, 150_000);
/// let mut run = Simulation::new(setup);
/// run.run();
/// // In 100 ms, a 10 ms timer fires 8 times on the slow node, and 11 times on each of the two fast ones.
/// assert_eq!(run.counters().timers, 8 + 11 + 11);
/// ```
#[derive(Clone, Default, Debug)]
pub struct ClockSettings {
    /// The minimum and maximum offset of a wall clock. Each machine's clock is set ahead or behind by a random amount
    /// in this range.
    pub skew: (Duration, Duration),
    /// The minimum and maximum clock drift, in parts per million. Each machine's clock runs fast or slow by a random
    /// amount in this range.
    pub drift_ppm: (u32, u32),
    /// The machines whose offset and drift are set explicitly instead of at random.
    pub fixed: BTreeMap<MachineId, ClockDeviation>,
}

/// How a machine's clock deviates from the true time: its initial offset and its drift.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct ClockDeviation {
    /// How far the wall clock is ahead at the start, in nanoseconds; negative if it is behind.
    pub offset_nanos: i64,
    /// How much faster the clock runs, in parts per million; negative if it is slower. Must be above −1,000,000.
    pub drift_ppm: i32,
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn clock(drift_ppm: i32, offset_nanos: i64) -> Clock {
        Clock::off_by(ClockDeviation { offset_nanos, drift_ppm })
    }

    #[test]
    fn timers_of_a_fast_clock_fire_early() {
        let fast = clock(100_000, 0);
        assert_eq!(fast.now(Time::ZERO + SECOND), Time::from_nanos(1_100_000_000));
        let fires = fast.after(Time::ZERO, SECOND);
        assert!(fires < Time::ZERO + SECOND);
        assert!(fast.now(fires) >= Time::ZERO + SECOND, "never before its own clock says so");
    }

    #[test]
    fn drift_is_exact_whether_or_not_it_fits_in_64_bits() {
        for nanos in (1..19).map(|digits| 10_u64.pow(digits)) {
            for (drift_ppm, shown) in [(100_000, nanos / 10 * 11), (-100_000, nanos / 10 * 9)] {
                let clock = clock(drift_ppm, 0);
                assert_eq!(clock.now(Time::from_nanos(nanos)).as_nanos(), shown);
                assert_eq!(clock.after(Time::ZERO, Duration::from_nanos(shown)).as_nanos(), nanos);
            }
        }
    }

    #[test]
    fn a_jump_moves_the_wall_clock_and_not_the_monotonic_one() {
        let mut clock = clock(0, 0);
        clock.jump(-5_000_000_000);
        clock.jump(2_000_000_000);
        let time = Time::from_nanos(10_000_000_000);
        assert_eq!(clock.now(time), time);
        assert_eq!(clock.read(time).1, Time::from_nanos(7_000_000_000));
        assert_eq!(clock.read(Time::ZERO).1, Time::ZERO);
        let deficits = [Time::ZERO + SECOND, time].map(|time| clock.wall_deficit(time));
        assert_eq!(deficits, [Duration::from_secs(2), Duration::ZERO]);
    }

    #[test]
    fn a_clock_that_stands_still_goes_on_from_where_it_stood() {
        let at = |secs| Time::ZERO + Duration::from_secs(secs);
        let mut clock = clock(0, 1_000_000_000);
        assert_eq!(clock.stop(at(5), at(8)), (at(5), Duration::from_secs(3)));
        assert_eq!([5, 7, 8, 10].map(|secs| clock.now(at(secs))), [5, 5, 5, 7].map(at));
        assert_eq!(clock.read(at(7)).1, at(6));
        assert_eq!(
            [0, 1].map(|secs| clock.after(at(6), Duration::from_secs(secs))),
            [6, 9].map(at)
        );
        // Stopping a clock that is already stopped only has an effect if the new stop ends later. In that case, it
        // extends the current stop.
        assert_eq!(clock.stop(at(6), at(7)).1, Duration::ZERO);
        assert_eq!(clock.stop(at(7), at(9)), (at(8), SECOND));
        assert_eq!([8, 9, 11].map(|secs| clock.now(at(secs))), [5, 5, 7].map(at));
    }

    #[test]
    fn skew_and_drift_are_drawn_within_bounds_and_to_both_sides() {
        let settings = ClockSettings {
            skew: (Duration::from_millis(1), Duration::from_millis(5)),
            drift_ppm: (10, 200),
            ..ClockSettings::default()
        };
        let mut signs = [0; 2];
        for machine in 0..200 {
            let clock = Clock::drawn(&settings, RngKey::new(machine));
            assert!((1_000_000..=5_000_000).contains(&clock.offset_nanos.abs()));
            assert!((10..=200).contains(&clock.drift_ppm.abs()));
            signs[usize::from(clock.offset_nanos < 0)] += 1;
        }
        assert!(signs.iter().all(|&count| count > 60), "{signs:?}");
    }
}
