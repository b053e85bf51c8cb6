//! Finds the point in a failing run at which the violation became inevitable. The run is replayed up to a given time
//! and then continued with new random seeds. Repeating this for various times gives a curve of the failure rate over
//! time.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::plan::SeedChange;
use sim_core::internal::rng::RngKey;
use sim_core::{Duration, Time};
use sim_run::choices::variation::RunVariation;
use sim_run::trace::run_trace::EventId;

use super::workers::{RerunOutcome, VariationRunner};
use super::{EventSummary, FailingRun, FailureRateCurve, FailureRateJump, FailureRateSample};

/// The number of reruns with fresh random choices for each point on the curve.
const RUNS_PER_POINT: u64 = 40;
/// The failure rate is first measured at `EVEN_POINTS` evenly spaced times. The interval in which it rises most is then
/// narrowed down by bisecting it up to `BISECTIONS` times.
const EVEN_POINTS: u64 = 14;
const BISECTIONS: usize = 12;
/// The minimum increase in failures between two adjacent points that counts as significant. A smaller increase could be
/// random noise.
const MIN_RISE: u64 = RUNS_PER_POINT / 4;
/// The report lists at most this many events, and at most this many random decisions.
const MAX_EVENTS: usize = 6;

/// Measures the failure rate over time. Returns `None` if the run has no random choices, or the budget runs out.
pub(super) fn draw(case: &FailingRun<'_>) -> Option<FailureRateCurve> {
    let FailingRun { ref workers, run, ref past, ref decisions, violated_at } = *case;
    workers.progress.is_at(|| String::from("finding when the violation became inevitable"));
    // Only test the times at which the run made a random choice. Changing the seed at any other time has no effect
    // until the next choice.
    let drawn: BTreeSet<Time> =
        decisions.iter().map(|decision| decision.time).filter(|at| *at <= violated_at).collect();
    let drawn: Vec<Time> = drawn.into_iter().collect();
    let last = drawn.len().checked_sub(1)?;
    // Let the reruns continue 10% longer than the original, so that a slightly later violation counts too.
    let slack = Duration::from_nanos(violated_at.as_nanos() / 10);
    let until = violated_at.saturating_add(slack).min(run.plan.end.max(violated_at));
    let mut shares: BTreeMap<usize, u64> = BTreeMap::new();
    let mut places: BTreeSet<usize> = BTreeSet::from([0, last]);
    for turn in 0..EVEN_POINTS {
        let at = violated_at.as_nanos() / EVEN_POINTS * turn;
        places.insert(drawn.partition_point(|time| time.as_nanos() < at).min(last));
    }
    let places: Vec<usize> = places.into_iter().collect();
    measure(workers, &drawn, &places, until, &mut shares)?;
    for _ in 0..BISECTIONS {
        let Some((from, to)) = steepest(&shares).filter(|(from, to)| to - from > 1) else { break };
        if measure(workers, &drawn, &[from.midpoint(to)], until, &mut shares).is_none() {
            break;
        }
    }
    let lost = steepest(&shares).map(|(from, to)| {
        let (since, until) = (drawn[from], drawn[to]);
        let point = shares.keys().position(|place| *place == to);
        let ids = (0..run.events.len()).map(EventId);
        let happened = ids.filter(|id| {
            let time = run.event(*id).time;
            since <= time && time < until && past.contains(id)
        });
        let made = case
            .relevant_decisions()
            .filter(|decision| since <= decision.time && decision.time < until);
        FailureRateJump {
            point: point.expect("the steepest rise ends at a measured point"),
            events: happened.take(MAX_EVENTS).map(|id| EventSummary::of(run, id)).collect(),
            decisions: made
                .take(MAX_EVENTS)
                .map(|decision| workers.scenario.entry(&decision.chosen))
                .collect(),
        }
    });
    let points = shares.iter();
    let points = points.map(|(place, failing)| FailureRateSample {
        at_ns: drawn[*place].as_nanos(),
        failing: *failing,
    });
    Some(FailureRateCurve {
        of_each: RUNS_PER_POINT,
        until_ns: until.as_nanos(),
        points: points.collect(),
        lost,
    })
}

/// Returns the pair of adjacent points with the largest increase in failures, or `None` if no increase is significant.
fn steepest(shares: &BTreeMap<usize, u64>) -> Option<(usize, usize)> {
    let pairs = shares.iter().zip(shares.iter().skip(1));
    let rises = pairs.map(|(from, to)| (to.1.saturating_sub(*from.1), *to.0, *from.0));
    let (rise, to, from) = rises.max()?;
    (rise >= MIN_RISE).then_some((from, to))
}

/// For each selected time, replays the run up to that time and continues it with several new seeds. Records how many of
/// those runs fail.
fn measure(
    workers: &VariationRunner<'_>,
    drawn: &[Time],
    places: &[usize],
    until: Time,
    shares: &mut BTreeMap<usize, u64>,
) -> Option<()> {
    // Use the same seeds at every point, so that the runs differ only in when they are reseeded.
    let seeds = (0..RUNS_PER_POINT).map(|number| RngKey::new(workers.seed).about(number).word());
    let seeds: Vec<u64> = seeds.collect();
    let from = |at: Time| {
        let until = workers.cut_at(until);
        seeds.iter().map(move |&seed| {
            let reseeds = vec![SeedChange { at, seed }];
            RunVariation { reseeds, until, ..RunVariation::default() }
        })
    };
    let variations: Vec<RunVariation> =
        places.iter().flat_map(|place| from(drawn[*place])).collect();
    let results = workers.attempt_all(&variations, |_| false);
    if results.len() < variations.len() {
        return None;
    }
    for (place, results) in places.iter().zip(results.chunks(seeds.len())) {
        let failing =
            results.iter().filter(|result| matches!(result, RerunOutcome::Violated(_))).count();
        shares.insert(*place, failing as u64);
    }
    Some(())
}
