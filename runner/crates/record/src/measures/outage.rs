//! Finds the longest *outage*: a period in which some request was pending or failing throughout, and none succeeded.
//!
//! A system that fails at once has a pending request for very little of the time. Requests therefore also count as failing
//! between one that did not succeed and the next, unless that one succeeds.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use serde::{Deserialize, Serialize};
use sim_core::{Duration, Time};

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

/// Measures the longest outage of one run or history.
#[derive(Default)]
pub struct OutageMeter {
    /// The times at which the requests in progress will succeed.
    successes: BinaryHeap<Reverse<u64>>,
    /// When the current outage began.
    start: u64,
    /// When the last of the requests so far ends, and whether it fails.
    end: u64,
    is_failing: bool,
    longest: Outage,
}

impl OutageMeter {
    /// Adds a request. Requests must be added in the order in which they were sent. One that is still pending ends
    /// with the run, and without success.
    #[inline]
    pub fn add(&mut self, sent: Time, ended: Time, is_success: bool) {
        let (sent, ended) = (sent.as_nanos(), ended.as_nanos());
        self.apply_successes(sent);
        if sent > self.end && (is_success || !self.is_failing) {
            self.close(self.end);
            self.start = sent;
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

    #[inline]
    const fn close(&mut self, end: u64) {
        let length_ns = end.saturating_sub(self.start);
        if length_ns > self.longest.length_ns {
            self.longest = Outage { start_ns: self.start, length_ns };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the start and the length of the longest outage.
    fn longest(requests: &[(u64, u64, bool)]) -> (u64, u64) {
        let mut meter = OutageMeter::default();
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
    fn any_success_ends_an_outage() {
        assert_eq!(longest(&[(0, 100, false), (30, 40, true), (35, 38, true)]), (40, 60));
        assert_eq!(longest(&[(0, 60, false), (50, 90, true)]), (0, 90));
    }
}
