//! Measures availability: of the time in which somebody waits for an answer, the share in which the system answers.
//!
//! Time is divided into intervals of 100 ms. An interval counts if a request is pending in it. It counts as served if an
//! answer arrives in it, or if a pending request goes on to be answered without unusual delay. A healthy system is
//! therefore always available, however rare its requests and however distant its nodes.

use std::ops::Range;

use sim_core::{Duration, Time};

use crate::measures::operations::AvailabilitySamples;

const INTERVAL: Duration = Duration::from_millis(100);

/// A delay is unusual if it exceeds both an interval and this multiple of the run's median latency.
const USUAL_LATENCIES: u64 = 4;

/// Measures the availability of one run.
#[derive(Default)]
pub(crate) struct AvailabilityMeter {
    waiting: Intervals,
    served: Intervals,
    /// The requests that took longer than an interval. Whether that is unusual is only known at the end.
    slow: Vec<Range<Time>>,
    /// When the oldest request that is still pending was sent.
    pending: Option<Time>,
    last_sent: Time,
}

impl AvailabilityMeter {
    /// Adds a request. Requests must be added in the order in which they were sent.
    #[inline]
    pub(crate) fn add(&mut self, sent: Time, ended: Option<Time>, is_answered: bool) {
        self.last_sent = sent;
        match ended {
            None => self.pending = self.pending.or(Some(sent)),
            Some(ended) if !is_answered => self.waiting.add(sent..ended),
            Some(ended) if ended.since(sent) <= INTERVAL => self.served.add(sent..ended),
            Some(ended) => self.slow.push(sent..ended),
        }
    }

    /// Returns the availability of a run that ended at `end`, given the latencies of its answers.
    ///
    /// The measurement stops at `load_end`, when the clients stop sending. Otherwise a single lost request would count
    /// as an outage until it timed out.
    pub(crate) fn finish(
        mut self,
        latencies: &[Duration],
        load_end: Time,
        end: Time,
    ) -> AvailabilitySamples {
        let longest = self.slow.iter().map(|wait| wait.end.since(wait.start));
        let longest = longest.chain(self.pending.map(|sent| end.since(sent))).max();
        let usual = if longest > Some(INTERVAL) { usual_delay(latencies) } else { INTERVAL };
        for wait in self.slow {
            let is_usual = wait.end.since(wait.start) <= usual;
            self.served.add(if is_usual { wait.clone() } else { wait.end..wait.end });
            self.waiting.add(wait);
        }
        if let Some(sent) = self.pending.filter(|sent| end.since(*sent) > usual) {
            self.waiting.add(sent..end);
        }
        let limit = load_end.min(end).as_nanos().div_ceil(INTERVAL.as_nanos());
        let limit = limit.max(interval_of(self.last_sent) + 1);
        self.waiting.0.extend_from_slice(&self.served.0);
        AvailabilitySamples {
            of: self.waiting.count_below(limit),
            tenths: self.served.count_below(limit),
        }
    }
}

/// Returns the longest wait that does not count as an outage.
fn usual_delay(latencies: &[Duration]) -> Duration {
    let scaled = |latency: &Duration| latency.as_nanos().saturating_mul(USUAL_LATENCIES);
    // Usually the median is too small to matter, and counting is faster than selecting it.
    let short = latencies.iter().filter(|latency| scaled(latency) <= INTERVAL.as_nanos()).count();
    if 2 * short >= latencies.len() {
        return INTERVAL;
    }
    Duration::from_nanos(scaled(latencies.to_vec().select_nth_unstable(latencies.len() / 2).1))
}

const fn interval_of(time: Time) -> u64 {
    time.as_nanos() / INTERVAL.as_nanos()
}

/// A set of intervals, as ranges of their numbers. The ranges may overlap.
#[derive(Default)]
struct Intervals(Vec<Range<u64>>);

impl Intervals {
    /// Adds every interval that `period` touches, including the one in which it ends.
    #[inline]
    fn add(&mut self, period: Range<Time>) {
        let new = interval_of(period.start)..interval_of(period.end) + 1;
        match self.0.last_mut() {
            Some(last) if (last.start..=last.end).contains(&new.start) => {
                last.end = last.end.max(new.end)
            }
            _ => self.0.push(new),
        }
    }

    fn count_below(mut self, limit: u64) -> u64 {
        self.0.sort_unstable_by_key(|range| range.start);
        let (mut count, mut counted_to) = (0, 0);
        for range in self.0 {
            count += range.end.min(limit).saturating_sub(range.start.max(counted_to));
            counted_to = counted_to.max(range.end);
        }
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Measures a run of ten seconds. Each request has its times in milliseconds, and whether it was answered.
    fn served_of(requests: &[(u64, Option<u64>, bool)]) -> (u64, u64) {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let (mut meter, mut latencies) = (AvailabilityMeter::default(), Vec::new());
        for &(sent, ended, is_answered) in requests {
            meter.add(at(sent), ended.map(at), is_answered);
            latencies.extend(ended.filter(|_| is_answered).map(|ended| at(ended).since(at(sent))));
        }
        let samples = meter.finish(&latencies, Time::MAX, at(10_000));
        (samples.tenths, samples.of)
    }

    #[test]
    fn neither_idle_time_nor_distance_is_an_outage() {
        assert_eq!(served_of(&[]), (0, 0));
        assert_eq!(served_of(&[(90, Some(110), true), (5_000, Some(5_020), true)]), (3, 3));
        assert_eq!(served_of(&[(0, Some(350), true), (9_700, None, false)]), (4, 4));
    }

    #[test]
    fn waiting_in_vain_or_unusually_long_is_an_outage() {
        let with = |request| served_of(&[(0, Some(10), true), (20, Some(30), true), request]);
        assert_eq!(with((1_000, Some(1_950), true)), (2, 11));
        assert_eq!(with((1_000, Some(1_950), false)), (1, 11));
        assert_eq!(with((1_000, None, false)), (1, 91));
    }

    #[test]
    fn an_answer_to_another_client_ends_an_outage() {
        assert_eq!(served_of(&[(0, Some(950), false), (500, Some(510), true)]), (1, 10));
    }
}
