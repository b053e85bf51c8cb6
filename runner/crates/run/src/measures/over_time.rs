//! Time series of the requests and faults in a sweep. Simulated time is divided into a bounded number of intervals.
//!
//! All intervals have the same width. When a run is too long to fit, adjacent intervals are merged and the width
//! doubles. All values are integer sums, so the result does not depend on the order or sharding of the runs.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim_core::internal::engine::Simulator;
use sim_core::internal::fault::{Fault, FaultCategory};
use sim_core::{Duration, Time};

use crate::measures::faults::is_ended_by;
use crate::measures::histogram::{bucket, upper_end};
use crate::measures::service::RequestClass;

/// The maximum number of intervals.
const MAX_INTERVALS: u64 = 160;

/// The initial width of an interval, in nanoseconds. It is 1/512 of a second, so that interval boundaries still align
/// with whole seconds as the width doubles.
const NARROWEST: u64 = 1_953_125;

/// How many adjacent buckets of the latency histogram are merged into one to save space. After merging, latencies are
/// accurate to within 12.5%.
const JOINED_BUCKETS: usize = 4;

/// The requests and faults of one run.
#[derive(Clone, Debug)]
pub struct RunTimeSeries {
    ended: Time,
    /// The time at which each request ended, its class and its latency.
    requests: Vec<(Time, RequestClass, Duration)>,
    /// The periods during which each kind of fault was active. Periods of the same kind do not overlap.
    faults: Vec<(FaultCategory, Range<Time>)>,
}

/// The requests and faults of many runs, totalled per interval of simulated time.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TimeSeries {
    runs: u64,
    /// The number of times that the interval width has been doubled.
    doublings: u8,
    intervals: Vec<IntervalTotals>,
}

/// The totals for one interval of simulated time.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct IntervalTotals {
    /// The simulated time spent in this interval, summed over all runs, in nanoseconds.
    pub simulated_ns: u128,
    /// The number of requests that failed in this interval.
    pub refused: u64,
    /// The number of requests that ended in this interval with no reply.
    pub unknown: u64,
    /// For each kind of fault, the portion of `simulated_ns` during which such a fault was active.
    pub faulty_ns: BTreeMap<String, u128>,
    /// A latency histogram of the requests that succeeded in this interval.
    latencies: BTreeMap<u16, u64>,
}

impl RunTimeSeries {
    /// Extracts the requests and faults from a finished run.
    pub(crate) fn of(run: &dyn Simulator, end: Time) -> Self {
        let mut requests = Vec::new();
        run.operations(&mut |operation| {
            // Skip pending requests, which would otherwise look like an outage at the end of every run.
            let Some(ended) = operation.ended.filter(|it| it.time < end) else { return };
            // A request counts when it ends. At its arrival, a success would seem to precede the system's recovery.
            let latency = ended.time.since(operation.arrived);
            requests.extend(RequestClass::of(operation).map(|class| (ended.time, class, latency)));
        });
        Self { ended: end, requests, faults: periods(&run.plan().faults, end) }
    }
}

/// Returns the periods during which faults were active, merging overlapping faults of the same kind.
fn periods(faults: &[Fault], ended: Time) -> Vec<(FaultCategory, Range<Time>)> {
    let is_repair = |fault: &&Fault| !fault.kind.has_an_end();
    let repairs: Vec<&Fault> = faults.iter().filter(is_repair).collect();
    let mut periods = Vec::new();
    for fault in faults.iter().filter(|fault| fault.kind.has_an_end()) {
        let ends = repairs
            .iter()
            .filter(|repair| repair.at >= fault.at && is_ended_by(&fault.kind, &repair.kind));
        let is_instant = fault.kind.category() == FaultCategory::Upgrade;
        let until = fault.until.unwrap_or(if is_instant { fault.at } else { ended });
        let until = ends.map(|repair| repair.at).fold(until.min(ended), Time::min);
        periods.push((fault.kind.category(), fault.at..until));
    }
    periods.retain(|(_, period)| !period.is_empty());
    periods.sort_by_key(|(category, period)| (*category as usize, period.start));
    periods.dedup_by(|(category, period), (kept_category, kept)| {
        let overlaps = category == kept_category && period.start <= kept.end;
        if overlaps {
            kept.end = kept.end.max(period.end);
        }
        overlaps
    });
    periods
}

impl TimeSeries {
    /// Returns the number of runs that have been added to this time series.
    pub const fn runs(&self) -> u64 {
        self.runs
    }

    /// The width of each interval.
    pub fn width(&self) -> Duration {
        Duration::from_nanos(NARROWEST.saturating_mul(2_u64.saturating_pow(self.doublings.into())))
    }

    /// Returns the totals for each interval, from time zero to the end of the longest run.
    pub fn intervals(&self) -> &[IntervalTotals] {
        &self.intervals
    }

    /// Adds a run.
    pub fn add(&mut self, run: &RunTimeSeries) {
        self.runs += 1;
        // Subtract one nanosecond so that a request that ends exactly at the end of the run is counted in the last
        // interval.
        let last = run.ended.as_nanos().saturating_sub(1);
        while last / self.width().as_nanos() >= MAX_INTERVALS {
            self.double();
        }
        let width = self.width().as_nanos();
        self.grow_to((last / width) as usize + 1);
        self.spread(Time::ZERO..run.ended, |interval, nanos| interval.simulated_ns += nanos);
        for (category, period) in &run.faults {
            self.spread(period.clone(), |interval, nanos| {
                *interval.faulty_ns.entry(category.name().into()).or_default() += nanos;
            });
        }
        for (ended, class, latency) in &run.requests {
            let interval = &mut self.intervals[(ended.as_nanos().min(last) / width) as usize];
            match class {
                RequestClass::Succeeded => {
                    let bucket = bucket(latency.as_nanos()) / JOINED_BUCKETS;
                    *interval.latencies.entry(bucket as u16).or_default() += 1;
                }
                RequestClass::Failed => interval.refused += 1,
                RequestClass::Unanswered => interval.unknown += 1,
            }
        }
    }

    /// Adds the totals of other runs.
    pub fn merge(&mut self, mut other: Self) {
        while self.doublings < other.doublings {
            self.double();
        }
        while other.doublings < self.doublings {
            other.double();
        }
        self.runs += other.runs;
        self.grow_to(other.intervals.len());
        self.intervals.iter_mut().zip(&other.intervals).for_each(|(sum, more)| sum.add(more));
    }

    /// Calls `add` for each interval that a period overlaps, with the length of the overlap in nanoseconds.
    fn spread(&mut self, period: Range<Time>, add: impl Fn(&mut IntervalTotals, u128)) {
        let (width, end) = (self.width().as_nanos(), period.end.as_nanos());
        let mut from = period.start.as_nanos();
        while from < end {
            let until = (from - from % width).saturating_add(width).min(end);
            add(&mut self.intervals[(from / width) as usize], (until - from).into());
            from = until;
        }
    }

    fn grow_to(&mut self, intervals: usize) {
        self.intervals.resize_with(intervals.max(self.intervals.len()), IntervalTotals::default);
    }

    fn double(&mut self) {
        let join = |pair: &[IntervalTotals]| {
            let mut sum = IntervalTotals::default();
            pair.iter().for_each(|interval| sum.add(interval));
            sum
        };
        self.intervals = self.intervals.chunks(2).map(join).collect();
        self.doublings += 1;
    }
}

impl IntervalTotals {
    /// The number of requests that succeeded in this interval.
    pub fn answered(&self) -> u64 {
        self.latencies.values().sum()
    }

    /// Returns the latency at a quantile given in thousandths, such as 990 for the 99th percentile. The result may be
    /// up to 12.5% too high. Returns `None` if no request succeeded.
    pub fn permille(&self, permille: u64) -> Option<Duration> {
        let rank = (self.answered() * permille).div_ceil(1_000).max(1);
        let mut below = 0;
        let (&joined, _) = self.latencies.iter().find(|(_, count)| {
            below += **count;
            below >= rank
        })?;
        // Clamp the index, because a corrupt file could refer to a bucket beyond the largest duration.
        let last = ((usize::from(joined) + 1) * JOINED_BUCKETS - 1).min(bucket(u64::MAX) - 1);
        Some(Duration::from_nanos(upper_end(last)))
    }

    fn add(&mut self, other: &Self) {
        self.simulated_ns += other.simulated_ns;
        self.refused += other.refused;
        self.unknown += other.unknown;
        for (category, nanos) in &other.faulty_ns {
            *self.faulty_ns.entry(category.clone()).or_default() += nanos;
        }
        for (bucket, count) in &other.latencies {
            *self.latencies.entry(*bucket).or_default() += count;
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::MachineId;
    use sim_core::internal::fault::FaultKind;
    use sim_core::internal::rng::RngKey;

    use super::*;

    fn at(millis: u64) -> Time {
        Time::ZERO + Duration::from_millis(millis)
    }

    /// Generates a random run that lasts up to 17 minutes and contains a crash and some requests.
    fn run(seed: u64) -> RunTimeSeries {
        let mut draw = RngKey::new(seed).draw();
        let scale = draw.below(21);
        let end = draw.below(1 << scale);
        let request = |_| {
            let classes = [RequestClass::Succeeded, RequestClass::Failed, RequestClass::Unanswered];
            let class = classes[draw.below(3) as usize];
            (at(draw.below(end + 1)), class, Duration::from_nanos(draw.below(1 << 30)))
        };
        let requests = (0..20).map(request).collect();
        RunTimeSeries {
            ended: at(end),
            requests,
            faults: vec![(FaultCategory::Crash, at(end / 3)..at(end))],
        }
    }

    fn sum(seeds: Range<u64>) -> TimeSeries {
        let mut sum = TimeSeries::default();
        seeds.for_each(|seed| sum.add(&run(seed)));
        sum
    }

    #[test]
    fn shards_add_up_to_the_whole_in_a_bounded_number_of_intervals() {
        let whole = sum(0..60);
        assert!((80..=160).contains(&whole.intervals.len()), "{}", whole.intervals.len());
        let requests = whole
            .intervals
            .iter()
            .map(|interval| interval.answered() + interval.refused + interval.unknown);
        assert_eq!(requests.sum::<u64>(), 60 * 20);
        for cut in 0..=60 {
            let mut merged = sum(cut..60);
            let file = serde_json::to_string(&sum(0..cut)).unwrap();
            merged.merge(serde_json::from_str(&file).unwrap());
            assert_eq!(merged, whole, "cut at {cut}");
        }
    }

    #[test]
    fn requests_count_where_they_end_and_faults_where_they_last() {
        let answered = |millis| (at(5_010), RequestClass::Succeeded, Duration::from_millis(millis));
        let requests = (1..=100)
            .map(answered)
            .chain([(at(20_000), RequestClass::Failed, Duration::ZERO)])
            .collect();
        let faults = vec![(FaultCategory::Crash, at(5_100)..at(8_000))];
        let mut sum = TimeSeries::default();
        sum.add(&RunTimeSeries { ended: at(20_000), requests, faults });
        assert_eq!((sum.width(), sum.intervals.len()), (Duration::from_millis(125), 160));
        let interval = &sum.intervals[40];
        assert_eq!((interval.answered(), interval.faulty_ns["crash"]), (100, 25_000_000));
        let median = interval.permille(500).unwrap().as_nanos();
        assert!((50_000_000..=56_250_000).contains(&median), "{median}");
        assert_eq!((sum.intervals[64].faulty_ns.len(), sum.intervals[159].refused), (0, 1));
    }

    #[test]
    fn overlapping_faults_count_once_and_a_restart_ends_a_crash() {
        let crash = |machine, from, until: Option<u64>| {
            let kind = FaultKind::Crash { machines: vec![MachineId(machine)], mid_step: false };
            Fault::new(at(from), until.map(at), kind)
        };
        let kind = FaultKind::Restart { machines: vec![MachineId(1)] };
        let restart = Fault::new(at(40), None, kind);
        let faults = [crash(0, 10, Some(30)), crash(1, 20, None), restart, crash(2, 70, None)];
        let expected =
            [(FaultCategory::Crash, at(10)..at(40)), (FaultCategory::Crash, at(70)..at(100))];
        assert_eq!(periods(&faults, at(100)), expected);
    }
}
