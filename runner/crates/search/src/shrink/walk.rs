//! Searches for the same failure in a smaller scenario, when removing parts is not enough.
//!
//! In a random run, many faults are only needed by accident: one blocks a retry that would have repaired the damage, and
//! another decides who is elected. None of them can be removed on its own. This search therefore also accepts
//! [edits](super::mutations) that merely rearrange the scenario. That is a random walk among failing scenarios, and from
//! some of those, a removal succeeds.

use sim_core::internal::rng::RngKey;

use super::draft::CandidateScenario;
use super::mutations::Mutator;
use super::oracle::SeedPolicy;
use super::search::Shrinker;
use super::size::CounterexampleSize;
use super::times;

/// With fewer runs than this in all, plain removals give better results.
pub(super) const MIN_BUDGET: u64 = 2_000;
/// The number of faults and requests that is not worth a search.
pub(super) const FEW_FAULTS: u64 = 2;
const FEW_REQUESTS: usize = 4;
/// The number of candidates that are drawn at a time.
const BATCH: usize = 8;
/// The search starts to rearrange the scenario after this many runs without progress.
const STALLED: u64 = 50;

/// What one round of the search tries.
#[derive(Clone, Copy)]
enum Move {
    /// A smaller scenario, on the current seed and on this many new ones.
    Reduce(u64),
    /// A rearranged scenario, on the current seed.
    Rearrange,
    /// A rearranged scenario, on a new seed. This favours scenarios that fail on many seeds, and those are the most
    /// likely to keep failing after a removal.
    Reseed,
}

/// The most new seeds that a round uses.
const MAX_SEEDS: u64 = BATCH as u64;
const WHILE_SHRINKING: Move = Move::Reduce(2);
const WHILE_STALLED: [Move; 8] = {
    use Move::{Rearrange, Reduce, Reseed};
    [Rearrange, Rearrange, Reduce(0), Reseed, Rearrange, Reduce(0), Reseed, Reduce(MAX_SEEDS)]
};

/// Whether the current scenario may be rearranged, and is large enough to justify it.
pub(super) fn is_worthwhile(search: &Shrinker<'_>) -> bool {
    let (faults, requests) = size(search);
    search.outage_limits.is_some() && (faults > FEW_FAULTS || requests > FEW_REQUESTS)
}

fn size(search: &Shrinker<'_>) -> (u64, usize) {
    (CounterexampleSize::of(&search.best, &search.outcome).faults, search.best.list("script").len())
}

/// Searches until the scenario is small, or `patience` runs in a row have not made it smaller. Returns whether it became
/// smaller.
pub(super) fn search_again(search: &mut Shrinker<'_>, patience: u64) -> bool {
    let Some(limits) = search.outage_limits.clone() else { return false };
    let (start, key) = (size(search), RngKey::new(search.budget.spent()));
    let mut wasted = 0;
    for (round, if_stalled) in (0..).zip(WHILE_STALLED.into_iter().cycle()) {
        if wasted >= patience || !is_worthwhile(search) || search.is_over() {
            break;
        }
        let (best, before, spent) = (search.best.clone(), size(search), search.budget.spent());
        let (is_stalled, from) = (wasted >= STALLED, round * MAX_SEEDS);
        let next = if is_stalled { if_stalled } else { WHILE_SHRINKING };
        let candidate = |number: usize| -> Option<CandidateScenario> {
            let rng = key.about_both(round, number as u64).draw();
            let mut mutator = Mutator { rng, limits: &limits };
            match next {
                Move::Rearrange => mutator.rearrange(&best),
                Move::Reseed => Some(mutator.rearrange(&best)?.with_seed(from + number as u64)),
                Move::Reduce(_) => {
                    let smaller = mutator.reduce(&best)?;
                    let adjusts = is_stalled && number % 2 == 1;
                    adjusts.then(|| mutator.rearrange(&smaller)).flatten().or(Some(smaller))
                }
            }
        };
        let seeds = match next {
            Move::Reduce(others) => SeedPolicy::Any { from, others },
            Move::Rearrange | Move::Reseed => SeedPolicy::Own,
        };
        search.first_on(seeds, BATCH, candidate);
        if size(search) < before {
            times::trim_end(search);
            wasted = 0;
        } else {
            // A round in which no edit applies must count too, or the search might never end.
            wasted += (search.budget.spent() - spent).max(1);
        }
    }
    size(search) < start
}
