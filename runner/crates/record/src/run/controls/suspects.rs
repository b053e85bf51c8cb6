//! Chooses the interruptions of a run that get a control run.
//!
//! Examining all of them takes time that is quadratic in the length of the run. An interruption is therefore *suspected* if
//! something already looked wrong. Not every problem shows, so a *sample* of the others is examined too.

use std::collections::BTreeMap;

use sim_core::engine::Simulator;
use sim_core::id::ClientId;
use sim_core::{Duration, Time};
use sim_probe::programs::{Interruption, Suspicion};

use super::hidden::just_before;
use crate::run::ending::EndingRule;
use crate::run::ending::survey::{is_required, median_latency};
use crate::run::programs::Machines;

/// How many interruptions are examined without a suspicion. This finds a bug that the scenario's faults hide in every seed.
#[derive(Clone, Copy)]
struct Sampling {
    /// One in this many seeds has a sample.
    interval: u64,
    /// The greatest number of control runs in a sample.
    size: usize,
}

impl Sampling {
    const DEFAULT: Self = Self { interval: 8, size: 4 };
    /// The faults of a swarm differ between seeds, so the time is better spent on more seeds than on a large sample.
    const SWARM: Self = Self { interval: 8, size: 1 };
    /// Test commands and services do not show their failed requests, so those raise no suspicion.
    const HIDDEN_REQUESTS: Self = Self { interval: 1, size: 4 };

    /// Whether a seed's sample has the instant `index` of `count`. Each sample continues where the previous one has stopped.
    const fn includes(self, index: usize, count: usize, seed: u64) -> bool {
        let turn = seed / self.interval % count.div_ceil(self.size) as u64;
        seed.is_multiple_of(self.interval) && (index / self.size) as u64 == turn
    }
}

/// Returns the interruptions for each control run, in order. Those of one instant share a run.
pub(super) fn choose(
    run: &dyn Simulator,
    machines: &Machines,
    rule: &EndingRule,
    is_swarm: bool,
) -> Vec<Vec<Interruption>> {
    let all = machines.interruptions();
    let instants = Vec::from_iter(all.chunk_by(|first, second| first.time == second.time));
    let requests = Requests::of(run, rule);
    let sampling = if is_swarm {
        Sampling::SWARM
    } else if machines.final_check().is_some() && rule.kinds.is_empty() {
        Sampling::HIDDEN_REQUESTS
    } else {
        Sampling::DEFAULT
    };
    // Most crashes of a swarm come while requests are failing because of an earlier fault.
    let is_explained = |time| is_swarm && had_recent_fault(time, rule.limit, run);
    let chosen = instants.iter().enumerate().map(|(index, instant)| {
        let is_sampled = sampling.includes(index, instants.len(), rule.seed);
        let time = just_before(instant[0].time.unwrap_or(rule.end));
        let were_failing = !requests.latest_failures(time).all(is_explained);
        let mut chosen = instant.to_vec();
        chosen.retain_mut(|it| {
            // An ignored node may hang, but must not fail.
            if rule.ignored.contains(&it.node) {
                return it.suspicion == Suspicion::UnreportedFailure;
            }
            if is_sampled {
                it.suspicion = Suspicion::UnreportedFailure;
            }
            it.suspicion != Suspicion::None
                || were_failing
                || machines.report(it.node).is_some_and(|report| report.looked_stuck(it))
        });
        chosen
    });
    chosen.filter(|it| !it.is_empty()).collect()
}

/// Whether the system had had less than `recovery` to recover from some fault.
fn had_recent_fault(time: Time, recovery: Duration, run: &dyn Simulator) -> bool {
    let mut begun = run.world().faults.iter().filter(|fault| fault.at <= time);
    begun.any(|fault| fault.until.unwrap_or(fault.at).saturating_add(recovery) > time)
}

/// The requests of a run that are expected to succeed.
struct Requests {
    /// The requests of each client and kind, in the order in which they were sent.
    series: BTreeMap<(ClientId, Option<usize>), Vec<Request>>,
    /// A request that has been pending for longer than this may be stuck.
    patience: Duration,
}

struct Request {
    sent: Time,
    /// [`Time::MAX`] if it never ended.
    ended: Time,
    is_success: bool,
}

impl Requests {
    fn of(run: &dyn Simulator, rule: &EndingRule) -> Self {
        let mut series = BTreeMap::<_, Vec<Request>>::new();
        run.operations(&mut |operation| {
            if is_required(operation, rule) {
                series.entry((operation.id.client, operation.kind)).or_default().push(Request {
                    sent: operation.invoked.time,
                    ended: operation.ended.map_or(Time::MAX, |it| it.time),
                    is_success: operation.is_success(),
                });
            }
        });
        let median = median_latency(run, rule).unwrap_or_default();
        Self { series, patience: median.saturating_add(median) }
    }

    /// Returns a time for each series whose latest request had failed, or was overdue, at `now`.
    fn latest_failures(&self, now: Time) -> impl Iterator<Item = Time> {
        self.series.values().filter_map(move |requests| {
            let sent = &requests[..requests.partition_point(|it| it.sent <= now)];
            let latest =
                sent.iter().rfind(|it| it.ended <= now || now.since(it.sent) > self.patience)?;
            (!latest.is_success || latest.ended > now).then(|| latest.ended.min(now))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_latest_decided_request_counts() {
        let at = Time::from_nanos;
        let series = [(10, 11, true), (20, 30, false), (40, 41, true), (50, 90, true)].map(
            |(sent, ended, is_success)| Request { sent: at(sent), ended: at(ended), is_success },
        );
        let requests = Requests {
            series: BTreeMap::from([((ClientId(0), None), series.into())]),
            patience: Duration::from_nanos(2),
        };
        for (now, failure) in
            [(5, None), (22, None), (23, Some(23)), (40, Some(30)), (41, None), (60, Some(60))]
        {
            assert_eq!(requests.latest_failures(at(now)).next(), failure.map(at), "at {now}");
        }
    }

    #[test]
    fn samples_take_turns() {
        let sample =
            |seed| Vec::from_iter((0..6).filter(|it| Sampling::DEFAULT.includes(*it, 6, seed)));
        assert_eq!([0, 1, 8, 16].map(sample), [&[0, 1, 2, 3][..], &[], &[4, 5], &[0, 1, 2, 3]]);
    }
}
