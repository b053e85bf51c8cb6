//! Finds when the violation became inevitable: how many runs fail if all random choices from a time on are drawn anew.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::rng::Key;
use sim_core::sim::Reseed;
use sim_core::{Duration, Time};

use super::workers::{RunResult, Workers};
use super::{Case, Futures, Link, Lost, Point};
use sim_record::chronicle::EventId;
use sim_record::variation::Variation;

/// The number of runs for each time.
const OF_EACH: u64 = 40;
/// The number of times that are evenly spread, and of further ones where the share rises most.
const SPREAD: u64 = 14;
const CLOSER: usize = 12;
/// A smaller rise may be chance.
const A_RISE: u64 = OF_EACH / 4;
/// The most events and decisions that are reported.
const MOST_EVENTS: usize = 6;

/// Measures the shares; `None` if there was no time for it.
pub(super) fn draw(case: &Case<'_>) -> Option<Futures> {
    let Case { ref workers, run, ref past, ref decisions, broken } = *case;
    workers.progress.is_at(|| String::from("finding when the violation became inevitable"));
    // A new seed between two draws takes effect at the second one, so only the times of draws differ.
    let drawn: BTreeSet<Time> =
        decisions.iter().map(|it| it.time).filter(|at| *at <= broken).collect();
    let drawn: Vec<Time> = drawn.into_iter().collect();
    let last = drawn.len().checked_sub(1)?;
    // A violation that happens a little later counts too.
    let slack = Duration::from_nanos(broken.as_nanos() / 10);
    let until = broken.saturating_add(slack).min(run.world.end);
    let mut shares: BTreeMap<usize, u64> = BTreeMap::new();
    let mut places: BTreeSet<usize> = BTreeSet::from([0, last]);
    for turn in 0..SPREAD {
        let at = broken.as_nanos() / SPREAD * turn;
        places.insert(drawn.partition_point(|time| time.as_nanos() < at).min(last));
    }
    let places: Vec<usize> = places.into_iter().collect();
    measure(workers, &drawn, &places, until, &mut shares)?;
    for _ in 0..CLOSER {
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
        let made = case.relevant_decisions().filter(|it| since <= it.time && it.time < until);
        Lost {
            point: point.expect("it was measured"),
            events: happened.take(MOST_EVENTS).map(|id| Link::of(run, id)).collect(),
            decisions: made
                .take(MOST_EVENTS)
                .map(|it| workers.scenario.entry(&it.chosen))
                .collect(),
        }
    });
    let points = shares.iter();
    let points =
        points.map(|(place, failing)| Point { at_ns: drawn[*place].as_nanos(), failing: *failing });
    Some(Futures { of_each: OF_EACH, until_ns: until.as_nanos(), points: points.collect(), lost })
}

/// The neighbouring points between which the share rises most, if it rises.
fn steepest(shares: &BTreeMap<usize, u64>) -> Option<(usize, usize)> {
    let pairs = shares.iter().zip(shares.iter().skip(1));
    let rises = pairs.map(|(from, to)| (to.1.saturating_sub(*from.1), *to.0, *from.0));
    let (rise, to, from) = rises.max()?;
    (rise >= A_RISE).then_some((from, to))
}

/// Counts the failing runs, with a new seed from each of these draws on.
fn measure(
    workers: &Workers<'_>,
    drawn: &[Time],
    places: &[usize],
    until: Time,
    shares: &mut BTreeMap<usize, u64>,
) -> Option<()> {
    // The same seeds for each time, so that the runs differ in nothing else.
    let seeds = (0..OF_EACH).map(|number| Key::new(workers.seed).about(number).word());
    let seeds: Vec<u64> = seeds.collect();
    let from = |at: Time| {
        let until = Some(until);
        seeds.iter().map(move |&seed| {
            let reseeds = vec![Reseed { at, seed }];
            Variation { reseeds, until, ..Variation::default() }
        })
    };
    let variations: Vec<Variation> = places.iter().flat_map(|place| from(drawn[*place])).collect();
    let results = workers.attempt_all(&variations, |_| false);
    if results.len() < variations.len() {
        return None;
    }
    for (place, results) in places.iter().zip(results.chunks(seeds.len())) {
        let failing = results.iter().filter(|how| matches!(how, RunResult::Broke(_))).count();
        shares.insert(*place, failing as u64);
    }
    Some(())
}
