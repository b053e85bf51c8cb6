//! Finds the *outages* of a run or a history, for every report.
//!
//! An outage begins with a request that waits or fails, and lasts until the next success ends. A system that fails at once
//! has a pending request for very little of the time. The idle time after a failed request therefore counts too, if the next
//! one also fails or is slow. Otherwise, the outage ended with that failure.
//!
//! That rule is too weak for a rest of the load, which can last minutes. If one of several nodes is down, the requests on
//! both sides of the rest may go to that node by chance. An outage must therefore be evident on each side to span a rest.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim_core::internal::engine::Simulator;
use sim_core::{Duration, Time};
use sim_scenario::rest_margin;

/// A wait is ordinary latency unless it is longer than this, and than [`LATENCY_FACTOR`] times the median latency.
const SHORTEST_NOTABLE: Duration = Duration::from_millis(50);
const LATENCY_FACTOR: u64 = 5;

/// A period without a success.
#[non_exhaustive]
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Outage {
    start_ns: u64,
    length_ns: u64,
}

impl Outage {
    /// When it began.
    pub const fn start(self) -> Time {
        Time::from_nanos(self.start_ns)
    }

    /// How long it lasted.
    pub const fn length(self) -> Duration {
        Duration::from_nanos(self.length_ns)
    }

    /// Returns whether it is more than ordinary latency, given the `latencies` of the requests that succeeded in the
    /// same run. Text for people only calls it an outage if it is.
    pub fn is_notable(self, latencies: &[Duration]) -> bool {
        is_slow(self.length_ns, latencies)
    }

    const fn between(start_ns: u64, end_ns: u64) -> Self {
        Self { start_ns, length_ns: end_ns - start_ns }
    }
}

/// The rule that tells an outage from a wait.
pub(crate) fn is_slow(wait_ns: u64, latencies: &[Duration]) -> bool {
    let is_short =
        |latency: &&Duration| latency.as_nanos().saturating_mul(LATENCY_FACTOR) < wait_ns;
    // The median is short if at least half of the latencies are, so they need not be sorted.
    wait_ns > SHORTEST_NOTABLE.as_nanos()
        && 2 * latencies.iter().filter(is_short).count() >= latencies.len()
}

/// The periods without a success in one run or history.
#[derive(Clone, Default, Debug)]
pub struct Outages {
    /// The longest of the periods that are too short to be notable in any run.
    longest_brief: Outage,
    /// All others, the longest first. Those of equal length are in the order of time.
    long: Vec<Outage>,
}

impl Outages {
    /// Returns the longest period, or the first of several. It is empty if there were no requests.
    pub fn longest(&self) -> Outage {
        self.long.first().copied().unwrap_or(self.longest_brief)
    }

    /// Returns those that are [notable](Outage::is_notable), the longest first.
    #[must_use]
    pub fn notable(&self, latencies: &[Duration]) -> &[Outage] {
        &self.long[..self.long.partition_point(|outage| outage.is_notable(latencies))]
    }

    #[inline]
    fn add(&mut self, outage: Outage) {
        if outage.length() > SHORTEST_NOTABLE {
            self.long.push(outage);
        } else if outage.length_ns > self.longest_brief.length_ns {
            self.longest_brief = outage;
        }
    }
}

/// Measures the outages of one run or history.
#[derive(Clone, Default)]
pub struct OutageMeter {
    /// The times at which the requests in progress will succeed.
    successes: BinaryHeap<Reverse<u64>>,
    /// When the current outage began.
    start: u64,
    /// When the last of the requests so far ends, and whether it fails.
    end: u64,
    is_failing: bool,
    found: Outages,
    /// The rests of the load.
    rests: Vec<Range<u64>>,
    /// How long an outage must last on each side of a rest to span it.
    side: u64,
    /// The gaps of the current outage.
    gaps: Vec<Gap>,
    /// The earlier periods that have gaps. Only the latencies of the whole run can decide whether those count.
    undecided: Vec<(Range<u64>, Vec<Gap>)>,
}

/// Idle time after a failure, which may or may not be part of an outage.
#[derive(Clone)]
struct Gap {
    /// The period in which no request was pending.
    idle: Range<u64>,
    /// When the load began to rest, if it did.
    rest_start: Option<u64>,
    /// How long the next request took, if it succeeded.
    next_latency: Option<u64>,
}

impl OutageMeter {
    /// Creates a meter that knows when the load of a run rested.
    pub(crate) fn of_run(run: &dyn Simulator) -> Self {
        let Some(timing) = run.timing() else { return Self::default() };
        let rests = timing.rests.iter().map(|it| it.start.as_nanos()..it.end.as_nanos());
        // The other half of the margin allows for the time until a request meets the fault.
        let side = rest_margin(run.plan().clients.timeout).as_nanos() / 2;
        Self { rests: rests.collect(), side, ..Self::default() }
    }

    /// Adds a request. Requests must be added in the order in which they were sent. One that is still pending ends
    /// with the run, and without success.
    #[inline]
    pub fn add(&mut self, sent: Time, ended: Time, is_success: bool) {
        let (sent, ended) = (sent.as_nanos(), ended.as_nanos());
        self.apply_successes(sent);
        if sent > self.end {
            let latency = is_success.then_some(ended.saturating_sub(sent));
            if self.is_failing && latency.is_none_or(|it| it > SHORTEST_NOTABLE.as_nanos()) {
                self.note_gap(self.end..sent, latency);
            } else {
                self.close(self.end);
                self.start = sent;
            }
        }
        if ended >= self.end {
            (self.end, self.is_failing) = (ended, !is_success);
        }
        if is_success {
            self.successes.push(Reverse(ended));
        }
    }

    /// Returns the outages, given the `latencies` of the requests that succeeded.
    #[must_use]
    pub fn finish(mut self, latencies: &[Duration]) -> Outages {
        self.apply_successes(u64::MAX);
        self.close(self.end);
        if !self.undecided.is_empty() {
            self.divide_at_gaps(latencies);
        }
        self.found.long.sort_unstable_by_key(|it| (Reverse(it.length_ns), it.start_ns));
        self.found
    }

    #[inline]
    fn apply_successes(&mut self, until: u64) {
        while let Some(&Reverse(time)) = self.successes.peek().filter(|it| it.0 <= until) {
            self.successes.pop();
            self.close(time);
            self.start = time;
        }
    }

    /// Remembers the idle time after a failure, unless it is certain to count.
    #[cold]
    fn note_gap(&mut self, idle: Range<u64>, next_latency: Option<u64>) {
        let rest = self.rests.iter().find(|it| it.start < idle.end && idle.start < it.end);
        if rest.is_some() || next_latency.is_some() {
            self.gaps.push(Gap { rest_start: rest.map(|it| it.start), idle, next_latency });
        }
    }

    #[inline]
    fn close(&mut self, end: u64) {
        let end = end.max(self.start);
        if self.gaps.is_empty() {
            self.found.add(Outage::between(self.start, end));
        } else {
            self.undecided.push((self.start..end, std::mem::take(&mut self.gaps)));
        }
    }

    /// Divides the undecided periods at each gap that does not count.
    #[cold]
    fn divide_at_gaps(&mut self, latencies: &[Duration]) {
        // The rule visits every latency, so a binary search applies it to only a few of the waits.
        let gaps = self.undecided.iter().flat_map(|(_, gaps)| gaps);
        let mut waits = Vec::from_iter(gaps.filter_map(|gap| gap.next_latency));
        waits.sort_unstable();
        let ordinary = &waits[..waits.partition_point(|wait| !is_slow(*wait, latencies))];

        for (period, gaps) in &self.undecided {
            let divides = |gap: &&Gap| {
                let after = period.end.saturating_sub(gap.idle.end);
                let shorter_side = |rest: u64| rest.saturating_sub(period.start).min(after);
                gap.next_latency.is_some_and(|wait| ordinary.binary_search(&wait).is_ok())
                    || gap.rest_start.is_some_and(|rest| shorter_side(rest) < self.side)
            };
            let mut start = period.start;
            for gap in gaps.iter().filter(divides) {
                self.found.add(Outage::between(start, gap.idle.start.max(start)));
                start = gap.idle.end;
            }
            self.found.add(Outage::between(start, period.end.max(start)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the start and the length of the longest outage.
    fn longest(requests: &[(u64, u64, bool)]) -> (u64, u64) {
        longest_with(OutageMeter::default(), requests)
    }

    fn longest_with(mut meter: OutageMeter, requests: &[(u64, u64, bool)]) -> (u64, u64) {
        for &(sent, ended, is_success) in requests {
            meter.add(Time::from_nanos(sent), Time::from_nanos(ended), is_success);
        }
        let outage = meter.finish(&[]).longest();
        (outage.start_ns, outage.length_ns)
    }

    /// Returns the start and the length of each notable outage. All times are in milliseconds.
    fn notable(requests: &[(u64, u64, bool)]) -> Vec<(u64, u64)> {
        let (mut meter, mut latencies) = (OutageMeter::default(), Vec::new());
        for &(sent, ended, is_success) in requests {
            let at = |millis| Time::ZERO + Duration::from_millis(millis);
            meter.add(at(sent), at(ended), is_success);
            latencies.extend(is_success.then(|| Duration::from_millis(ended - sent)));
        }
        let outages = meter.finish(&latencies);
        let in_millis = |it: &Outage| (it.start_ns / 1_000_000, it.length_ns / 1_000_000);
        outages.notable(&latencies).iter().map(in_millis).collect()
    }

    #[test]
    fn an_outage_lasts_until_a_slow_success_ends() {
        let with_next = |latency: u64| {
            let next = (9_100, 9_100 + latency, true);
            notable(&[(0, 100, true), (200, 300, true), (3_000, 9_000, false), next])
        };
        assert_eq!(with_next(4_000), [(3_000, 10_100)]);
        assert_eq!(with_next(501), [(3_000, 6_601)]);
        assert_eq!(with_next(500), [(3_000, 6_000)], "five times the median is an ordinary wait");
    }

    #[test]
    fn idle_time_after_a_success_never_counts() {
        let requests = [
            (0, 1, true),
            (2, 3, true),
            (10, 110, true),
            (5_000, 5_200, true),
            (9_000, 9_001, true),
        ];
        assert_eq!(notable(&requests), [(5_000, 200), (10, 100)]);
    }

    #[test]
    fn idle_time_is_not_an_outage() {
        assert_eq!(longest(&[]), (0, 0));
        assert_eq!(longest(&[(10, 12, true), (500, 503, true)]), (500, 3));
        assert_eq!(longest(&[(10, 14, false), (500, 503, true)]), (10, 4));
        assert_eq!(longest(&[(10, 12, true), (500, 503, false)]), (500, 3));
    }

    #[test]
    fn ordinary_latency_is_not_notable() {
        let is_notable = |millis: u64, latencies: &[u64]| {
            let latencies = Vec::from_iter(latencies.iter().copied().map(Duration::from_millis));
            Outage { start_ns: 0, length_ns: millis * 1_000_000 }.is_notable(&latencies)
        };
        assert!(!is_notable(50, &[1, 1, 50]) && is_notable(51, &[1, 1, 51]));
        assert!(!is_notable(500, &[1, 100, 500]) && is_notable(501, &[1, 100, 501]));
        assert!(!is_notable(60_000, &[60_000]), "a system may always be slow");
        assert!(is_notable(1_000, &[]), "no request succeeded");
    }

    #[test]
    fn quick_failures_add_up() {
        let failures = [(10, 11, false), (50, 51, false), (90, 91, false), (130, 131, true)];
        assert_eq!(longest(&failures), (10, 81));
    }

    #[test]
    fn an_outage_spans_a_rest_only_if_it_is_evident_on_both_sides() {
        let longest = |last_success: u64, next_success: u64| {
            let rests = vec![100..1_000, 5_000..6_000];
            let meter = OutageMeter { rests, side: 20, ..OutageMeter::default() };
            let requests = [
                (0, last_success, true),
                (0, 110, false),
                (1_005, 1_100, false),
                (1_006, next_success, true),
            ];
            longest_with(meter, &requests)
        };
        assert_eq!(longest(10, 1_025), (10, 1_015));
        assert_eq!(longest(10, 1_024), (10, 100));
        assert_eq!(longest(80, 1_095), (80, 1_015));
        assert_eq!(longest(81, 1_095), (1_005, 90));
    }

    #[test]
    fn a_request_that_waits_throughout_a_rest_is_an_outage() {
        let rests = vec![100..1_000, 5_000..6_000];
        let meter = OutageMeter { rests, side: 20, ..OutageMeter::default() };
        assert_eq!(longest_with(meter, &[(99, 1_001, false)]), (99, 902));
    }

    #[test]
    fn any_success_ends_an_outage() {
        assert_eq!(longest(&[(0, 100, false), (30, 40, true), (35, 38, true)]), (40, 60));
        assert_eq!(longest(&[(0, 60, false), (50, 90, true)]), (0, 90));
    }
}
