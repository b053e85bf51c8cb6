//! The retry statistics that a sweep can measure.

use sim_protocol_parts::prelude::*;

use super::caller::{Caller, RetryStatistics};
use super::{RetriesSubject, RetryProtocolNode};

pub(super) const QUANTITIES: &[MetricDefinition<RetriesSubject>] = &[
    MetricDefinition {
        name: "pause",
        about: "the time between a failed call and the next one",
        gauge: MeasurementFn::Lengths(|run| {
            all(run)
                .flat_map(|statistics| statistics.retries.iter().map(|(_, pause)| *pause))
                .collect()
        }),
    },
    MetricDefinition {
        name: "attempts",
        about: "the number of calls made for a request",
        gauge: MeasurementFn::Numbers(|run| {
            let attempts = all(run).flat_map(|statistics| &statistics.attempts);
            attempts.map(|attempts| u64::from(*attempts)).collect()
        }),
    },
    MetricDefinition {
        name: "peak",
        about: "the number of retries that the service receives in its busiest 100 ms",
        gauge: MeasurementFn::Numbers(|run| {
            let times = all(run)
                .flat_map(|statistics| statistics.retries.iter().map(|(time, _)| *time))
                .collect();
            vec![busiest(times, Duration::from_millis(100))]
        }),
    },
];

fn all(run: &RunOf<RetriesSubject>) -> impl Iterator<Item = &RetryStatistics> {
    run.processes().filter_map(|node| match node {
        RetryProtocolNode::Caller(Caller { statistics, .. }) => Some(statistics),
        RetryProtocolNode::Service => None,
    })
}

/// Returns the largest number of `times` that fall within any interval of length `window`.
fn busiest(mut times: Vec<Time>, window: Duration) -> u64 {
    times.sort_unstable();
    let mut first = 0;
    let within = times.iter().zip(1..).map(|(time, next)| {
        while time.since(times[first]) >= window {
            first += 1;
        }
        (next - first) as u64
    });
    within.max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_busiest_window_has_the_most_times() {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let window = Duration::from_millis(100);
        assert_eq!(busiest(vec![], window), 0);
        assert_eq!(busiest([350, 0, 99, 100, 199].map(at).into(), window), 2);
        assert_eq!(busiest([350, 0, 99, 100, 198, 150].map(at).into(), window), 4);
    }
}
