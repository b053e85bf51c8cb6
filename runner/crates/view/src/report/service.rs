//! Service metrics for a sweep: message cost, latency, throughput and availability.

use sim_core::Duration;
use sim_run::measures::histogram::Histogram;
use sim_run::measures::operations::AvailabilitySamples;
use sim_run::measures::throughput::Throughput;
use sim_search::verdict::summary::SweepSummary;
use sim_text::durations::rough;

/// The raw totals from which a sweep's service metrics are computed. They are stored as integers so that the output is
/// identical on every machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ServiceMetrics {
    /// The number of messages sent between nodes.
    pub(crate) sent: u64,
    /// The number of requests that were answered.
    pub(crate) answered: u64,
    /// The number of requests that were refused or not answered in time.
    pub(crate) unanswered: u64,
    /// The number of 100 ms intervals in which a request was pending, and how many of them were served.
    pub(crate) served: AvailabilitySamples,
    /// The simulated time of all runs, in nanoseconds.
    pub(crate) simulated_ns: u128,
    /// The time in which the clients were sending, in nanoseconds.
    pub(crate) sending_ns: u128,
    /// The number of replies that arrived in that time.
    pub(crate) answered_while_sending: u64,
    /// The median latency, or `None` if there were no replies.
    pub(crate) p50_latency: Option<Duration>,
    /// The 99th-percentile request latency, or `None` if there were no replies.
    pub(crate) p99_latency: Option<Duration>,
}

impl ServiceMetrics {
    /// Counts every reply, even one that reports a failure. Several keys of JSON and CSV have this meaning.
    pub fn of(summary: &SweepSummary) -> Self {
        Self::new(summary, &summary.latencies, summary.served, summary.throughput)
    }

    /// Counts only the requests that succeeded.
    pub fn of_successes(summary: &SweepSummary) -> Self {
        let successes = summary.successes();
        Self::new(summary, &successes.latencies, successes.served, successes.throughput)
    }

    fn new(
        summary: &SweepSummary,
        asked: &Histogram,
        served: AvailabilitySamples,
        throughput: Throughput,
    ) -> Self {
        let all = summary.latencies.count() + summary.refused + summary.unknown;
        Self {
            sent: summary.totals.sent,
            answered: asked.count(),
            unanswered: all.saturating_sub(asked.count()),
            served,
            simulated_ns: summary.simulated_ns,
            sending_ns: throughput.sending_ns,
            answered_while_sending: throughput.replies,
            p50_latency: asked.permille(500),
            p99_latency: asked.permille(990),
        }
    }

    /// The column headings for terminal tables.
    pub(crate) const HEADINGS: [&'static str; 5] =
        ["msgs/success", "p50", "p99", "successes/s", "available"];

    /// The column names for the metrics in CSV output.
    pub(crate) const NAMES: [&'static str; 5] =
        ["messages", "half in", "99% in", "answers/s", "available"];

    /// Formats the five metrics: the total number of messages divided by the number of replies, the p50 latency, the
    /// p99 latency, the replies per second of sending, and the availability. Availability is the share of the time with a
    /// pending request in which the system was answering.
    pub(crate) fn figures(&self) -> [String; 5] {
        let none = || String::from("–");
        let answered = u128::from(self.answered);
        let AvailabilitySamples { of, tenths } = self.served;
        [
            ratio(self.sent.into(), answered, 1).unwrap_or_else(none),
            self.p50_latency.map_or_else(none, rough),
            self.p99_latency.map_or_else(none, rough),
            ratio(u128::from(self.answered_while_sending) * 1_000_000_000, self.sending_ns, 1)
                .unwrap_or_else(none),
            ratio(u128::from(tenths) * 100, of.into(), 1)
                .map_or_else(none, |share| format!("{share}%")),
        ]
    }
}

/// Formats `of / to`, rounded to the given number of decimals. Returns `None` if `to` is zero.
pub(crate) fn ratio(of: u128, to: u128, decimals: u32) -> Option<String> {
    let size = 10u128.pow(decimals);
    let scaled = (of * size * 2 + to).checked_div(to * 2)?;
    Some(format!("{}.{:0width$}", scaled / size, scaled % size, width = decimals as usize))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_are_rounded_or_shown_as_missing() {
        let ms = |millis| Some(Duration::from_millis(millis));
        let service = ServiceMetrics {
            sent: 1_234,
            answered: 300,
            unanswered: 1,
            served: AvailabilitySamples { of: 70, tenths: 69 },
            simulated_ns: 9_000_000_000,
            sending_ns: 7_000_000_000,
            answered_while_sending: 293,
            p50_latency: ms(12),
            p99_latency: ms(250),
        };
        assert_eq!(service.figures(), ["4.1", "12.0ms", "250ms", "41.9", "98.6%"]);
        let served = AvailabilitySamples { tenths: 0, ..service.served };
        let silent = ServiceMetrics {
            answered: 0,
            answered_while_sending: 0,
            served,
            p50_latency: None,
            p99_latency: None,
            ..service
        };
        assert_eq!(silent.figures(), ["–", "–", "–", "0.0", "0.0%"]);
    }
}
