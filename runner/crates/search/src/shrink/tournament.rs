//! Removes faults in a way that keeps the failure likely.
//!
//! The other passes accept the first smaller scenario that fails on some seed. If a failure needs luck, each such step
//! makes it rarer, until it only occurs on one seed. Every remaining fault then seems necessary, because removing it
//! changes the random decisions that follow. This pass instead runs several smaller scenarios on many seeds, and
//! continues with the one that fails most often.

use std::cmp::{Reverse, min_by_key};

use sim_core::Duration;
use sim_core::internal::rng::RngKey;

use super::draft::{CandidateScenario, length};
use super::mutations::Mutator;
use super::oracle::SeedPolicy;
use super::outages::time;
use super::preconditions::limit_of;
use super::search::Shrinker;
use super::size::count_faults;
use super::{Counterexample, lists, times};
use crate::threads::in_parallel;

/// The pass ends at this many faults, which the other passes can handle.
const ENOUGH: u64 = 5;
/// The number of candidates in a round, and the number of the best ones that run on further seeds.
const ENTRANTS: u64 = 12;
const FINALISTS: usize = 3;
/// How many times more seeds a finalist runs on.
const FINAL_FACTOR: u64 = 3;
/// The limits for the number of seeds on which each candidate runs at first.
const MIN_SEEDS: u64 = 3;
const MAX_SEEDS: u64 = 16;
/// The pass gives up after this many rounds in a row that removed nothing.
const PATIENCE: u32 = 10;
/// The percentage of the time limit after which no round starts, so that requests can still be removed.
const LAST_ROUND_STARTS: u64 = 65;

/// A candidate, and the seeds on which it has failed.
struct Entrant {
    draft: CandidateScenario,
    failures: Vec<u64>,
}

/// Goes back to `start`, where the failure was still likely, and removes faults until few remain or no smaller scenario
/// fails repeatedly. Ends with the scenario that has the fewest, which may be the current one.
pub(super) fn remove_faults(search: &mut Shrinker<'_>, start: Counterexample) {
    let Some(limits) = search.outage_limits.clone() else { return };
    let mut fewest = Counterexample::of(search);
    search.return_to(start);
    let (mut seeds, mut stalled) = (MAX_SEEDS, 0);
    let mut rearranges = false;
    let mut pruned: Option<CandidateScenario> = None;
    let deadline = search.deadline.after_percent(LAST_ROUND_STARTS);
    while stalled < PATIENCE
        && fewest.size.faults > ENOUGH
        && !search.is_over()
        && !deadline.is_over()
    {
        let (best, faults) = (&search.best, count_faults(&search.best));
        let rng = RngKey::new(search.budget.spent()).about_both(faults, stalled.into()).draw();
        let mut mutator = Mutator { rng, limits: &limits };
        let target = faults - faults.div_ceil(3 + u64::from(stalled));
        let draw = |number| match (rearranges, number, &pruned) {
            (true, 0, _) => Some(best.clone()),
            (true, ..) => Some(mutator.shake_faults(best)),
            (false, 0, Some(pruned)) => Some(pruned.clone()),
            (false, 1..=4, Some(pruned)) => Some(mutator.halfway(best, pruned)),
            (false, ..) => mutator.reduce_faults(best, target),
        };
        let drafts = (0..ENTRANTS).filter_map(draw).collect();
        if let Some(failures) = accept_winner(search, drafts, seeds) {
            // With this many seeds, an equally good candidate fails about twice.
            seeds = (2 * seeds * (1 + FINAL_FACTOR) / failures).clamp(MIN_SEEDS, MAX_SEEDS);
            let found = without_idle_faults(search);
            pruned = Some(found.draft.clone());
            fewest = min_by_key(fewest, found, |it| it.size.faults);
        } else {
            seeds = MAX_SEEDS;
        }
        // While the failure is rare, every other round looks for an arrangement of the same faults that fails more often.
        rearranges = !rearranges && seeds == MAX_SEEDS;
        stalled = if count_faults(&search.best) < faults { 0 } else { stalled + 1 };
    }
    search.return_to(fewest);
}

/// Returns the current scenario without the faults that its own seed does not need.
fn without_idle_faults(search: &mut Shrinker<'_>) -> Counterexample {
    let current = Counterexample::of(search);
    times::trim_end(search);
    lists::drop_ranges(search, "faults");
    let found = Counterexample::of(search);
    search.return_to(current);
    found
}

/// Accepts the candidate that fails most often, unless its failures look like luck. Returns their number.
fn accept_winner(
    search: &mut Shrinker<'_>,
    drafts: Vec<CandidateScenario>,
    seeds: u64,
) -> Option<u64> {
    const MIN_FAILURES: usize = 4;
    let fair = drafts.into_iter().filter_map(|draft| search.oracle.preconditions.apply(draft));
    let mut entrants: Vec<_> = fair.map(|draft| Entrant { draft, failures: Vec::new() }).collect();
    rank(search, &mut entrants, seeds);
    entrants.truncate(FINALISTS);
    rank(search, &mut entrants, seeds * FINAL_FACTOR);
    entrants.retain(|entrant| entrant.failures.len() >= MIN_FAILURES);
    let drafts: Vec<_> = entrants.iter().map(|it| it.draft.with_seed(it.failures[0])).collect();
    let winner = search.first_of(SeedPolicy::Own, &drafts)?;
    Some(entrants[winner].failures.len() as u64)
}

/// Runs each candidate on `count` new seeds, drops those that have never failed, and puts the best first.
fn rank(search: &mut Shrinker<'_>, entrants: &mut Vec<Entrant>, count: u64) {
    let (oracle, first) = (&search.oracle, search.budget.spent());
    let screen = |draft: &CandidateScenario, seeds: Vec<u64>| {
        Some(oracle.reproducing_seeds(&with_early_deadline(draft, oracle.property)?, seeds))
    };
    let can_screen = screen(&search.best, vec![search.best.seed]).is_some_and(|it| !it.is_empty());
    let sample = |index: usize| {
        let (draft, seeds) = (&entrants[index].draft, Vec::from_iter(first..first + count));
        let suspects = can_screen.then(|| screen(draft, seeds.clone())).flatten();
        oracle.reproducing_seeds(draft, suspects.unwrap_or(seeds))
    };
    let sample = |index| oracle.deadline.run(|| sample(index));
    let results = in_parallel(search.jobs, entrants.len(), || sample, |_| false);
    search.budget.take(count * entrants.len() as u64);
    for (entrant, failures) in entrants.iter_mut().zip(results) {
        entrant.failures.extend(failures.into_iter().flatten());
    }
    entrants.retain(|entrant| !entrant.failures.is_empty());
    entrants.sort_by_key(|entrant| (Reverse(entrant.failures.len()), count_faults(&entrant.draft)));
}

/// Shortens the time limit of a liveness property, and the run with it. Most of a run is spent waiting for that limit,
/// and a seed that meets the earlier deadline is not worth running in full.
fn with_early_deadline(draft: &CandidateScenario, property: &str) -> Option<CandidateScenario> {
    let path = limit_of(property);
    let limit = length(draft.at(&path))?.as_nanos();
    let short = limit / 8;
    let end = Duration::from_nanos(draft.duration().as_nanos().checked_sub(limit - short)?);
    Some(times::ending_at(draft, end).with_at(&path, Some(time(short))))
}

#[cfg(test)]
mod tests {
    use super::super::testing::with_search;
    use super::*;

    /// Two leaders are only elected if both halves time out during the partition.
    fn halves(until: &str) -> String {
        format!(
            "\
protocol: raft
nodes: [A, B, C, D]
config: {{ flaw: half_counts_as_majority }}
network: {{ latency: 1ms }}
faults: [{{ partition: 'A,B | C,D', at: 0s, until: {until} }}]
run: {{ for: 400ms, seeds: 0..1 }}
expect: {{ always: [one_leader_per_term] }}
"
        )
    }

    #[test]
    fn the_candidate_that_fails_most_often_wins_on_any_number_of_threads() {
        let winner = |jobs| {
            with_search(&halves("200ms"), |search| {
                search.jobs = jobs;
                let drafts = ["10ms", "200ms", "350ms"]
                    .map(|until| CandidateScenario::new(&halves(until), 0));
                accept_winner(search, drafts.into(), MAX_SEEDS).expect("a candidate fails");
                search.best.text()
            })
        };
        assert!(winner(1).contains("until: 350ms"));
        assert_eq!(winner(1), winner(3));
    }
}
