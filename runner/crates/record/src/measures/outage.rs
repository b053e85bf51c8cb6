//! Finds the longest *outage*: a period in which some request was pending or failing throughout, and none succeeded.
//!
//! A system that fails at once has a pending request for very little of the time. Requests therefore also count as failing
//! between one that did not succeed and the next, unless that one succeeds.
//!
//! That rule is too weak for a rest of the load, which can last minutes. If one of several nodes is down, the requests on
//! both sides of the rest may go to that node by chance. An outage must therefore be evident on each side to span a rest.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim_core::engine::Simulator;
use sim_core::{Duration, Time};
use sim_scenario::rest_margin;

/// A wait is ordinary latency unless it is longer than this, and than [`LATENCY_FACTOR`] times the median latency. The
/// overview of a run has the same limits, in `service.js`.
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
        let is_short = |latency: &&Duration| {
            latency.as_nanos().saturating_mul(LATENCY_FACTOR) < self.length_ns
        };
        // The median is short if at least half of the latencies are, so they need not be sorted.
        self.length() > SHORTEST_NOTABLE
            && 2 * latencies.iter().filter(is_short).count() >= latencies.len()
    }
}

/// Returns how long an outage must last on each side of a rest to span it, given the clients' `timeout`.
#[must_use]
pub fn side_of_rest(timeout: Duration) -> Duration {
    // The other half of the margin allows for the time until a request meets the fault.
    Duration::from_nanos(rest_margin(timeout).as_nanos() / 2)
}

/// Measures the longest outage of one run or history.
#[derive(Clone, Default)]
pub struct OutageMeter {
    /// The times at which the requests in progress will succeed.
    successes: BinaryHeap<Reverse<u64>>,
    /// When the current outage began.
    start: u64,
    /// When the last of the requests so far ends, and whether it fails.
    end: u64,
    is_failing: bool,
    longest: Outage,
    /// The rests of the load.
    rests: Vec<Range<u64>>,
    /// See [`side_of_rest`].
    side: u64,
    /// The rests so far that had failures on both sides.
    gaps: Vec<Gap>,
}

/// A rest between two failures.
#[derive(Clone)]
struct Gap {
    /// When the rest began.
    rest_start: u64,
    /// The period in which no request was pending.
    idle: Range<u64>,
}

impl OutageMeter {
    /// Creates a meter that knows when the load of a run rested.
    pub(crate) fn of_run(run: &dyn Simulator) -> Self {
        let Some(timing) = run.timing() else { return Self::default() };
        let rests = timing.rests.iter().map(|it| it.start.as_nanos()..it.end.as_nanos());
        let side = side_of_rest(run.world().clients.timeout).as_nanos();
        Self { rests: rests.collect(), side, ..Self::default() }
    }

    /// Adds a request. Requests must be added in the order in which they were sent. One that is still pending ends
    /// with the run, and without success.
    #[inline]
    pub fn add(&mut self, sent: Time, ended: Time, is_success: bool) {
        let (sent, ended) = (sent.as_nanos(), ended.as_nanos());
        self.apply_successes(sent);
        if sent > self.end {
            if is_success || !self.is_failing {
                self.close(self.end);
                self.start = sent;
            } else {
                self.note_gap(self.end..sent);
            }
        }
        if ended >= self.end {
            (self.end, self.is_failing) = (ended, !is_success);
        }
        if is_success {
            self.successes.push(Reverse(ended));
        }
    }

    /// Returns the longest outage, or the first of several. It is empty if there were no requests.
    pub fn finish(mut self) -> Outage {
        self.apply_successes(u64::MAX);
        self.close(self.end);
        self.longest
    }

    #[inline]
    fn apply_successes(&mut self, until: u64) {
        while let Some(&Reverse(time)) = self.successes.peek().filter(|it| it.0 <= until) {
            self.successes.pop();
            self.close(time);
            self.start = time;
        }
    }

    /// Remembers an idle period between two failures, if the load rested in it.
    fn note_gap(&mut self, idle: Range<u64>) {
        let rest = self.rests.iter().find(|it| it.start < idle.end && idle.start < it.end);
        self.gaps.extend(rest.map(|rest| Gap { rest_start: rest.start, idle }));
    }

    #[inline]
    fn close(&mut self, end: u64) {
        if end.saturating_sub(self.start) > self.longest.length_ns {
            self.keep_longest_part(self.start..end);
        }
    }

    /// Divides a period without a success at each rest that it does not span, and compares the parts with the longest outage.
    #[cold]
    fn keep_longest_part(&mut self, period: Range<u64>) {
        let divides = |gap: &&Gap| {
            let before = gap.rest_start.saturating_sub(period.start);
            let after = period.end.saturating_sub(gap.idle.end);
            period.contains(&gap.idle.start) && before.min(after) < self.side
        };
        let breaks = self.gaps.iter().filter(divides).map(|gap| gap.idle.clone());
        let mut start_ns = period.start;
        for idle in breaks.chain(std::iter::once(period.end..period.end)) {
            let length_ns = idle.start - start_ns;
            if length_ns > self.longest.length_ns {
                self.longest = Outage { start_ns, length_ns };
            }
            start_ns = idle.end;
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
        let outage = meter.finish();
        (outage.start_ns, outage.length_ns)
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
