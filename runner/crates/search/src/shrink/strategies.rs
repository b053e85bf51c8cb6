//! Decides which shrinking passes run, in which order, and with how many seeds.

use super::nodes::NodeRemovalMode;
use super::oracle::SeedPolicy;
use super::search::Shrinker;
use super::size::count_faults;
use super::{
    Counterexample, coarse, exhaustive, lists, losses, nodes, pins, recovery, requests, settings,
    times, tournament, walk,
};

/// An order in which to apply the shrinking passes. No order is always best, so several are tried.
struct ShrinkStrategy {
    /// A cheap pass to start with. That saves runs, but may miss the smallest result.
    shortcut: Option<Shortcut>,
    /// Whether random ranges are replaced with constants before anything else is removed.
    fixes_first: bool,
    /// The start of the range of other seeds with which each candidate scenario is also tried.
    others_from: u64,
}

/// A pass that takes few runs, so that a search with a small budget still gives a useful result.
#[derive(Clone, Copy)]
enum Shortcut {
    /// Removes large parts of the scenario, using only the original seed.
    LargeCuts,
    /// Tries every kind of removal, but with only a few other seeds.
    FewSeeds,
}

const STRATEGIES: [ShrinkStrategy; 6] = [
    ShrinkStrategy { shortcut: Some(Shortcut::LargeCuts), fixes_first: true, others_from: 0 },
    ShrinkStrategy { shortcut: Some(Shortcut::FewSeeds), fixes_first: true, others_from: 0 },
    ShrinkStrategy { shortcut: None, fixes_first: true, others_from: 0 },
    ShrinkStrategy { shortcut: None, fixes_first: false, others_from: 0 },
    ShrinkStrategy { shortcut: None, fixes_first: true, others_from: 1_000 },
    ShrinkStrategy { shortcut: None, fixes_first: false, others_from: 1_000 },
];

/// How many seeds a removal pass tries while the scenario still has random choices.
#[derive(Clone, Copy)]
struct Effort {
    /// The number of alternative seeds for each candidate. Most candidates are rejected, and use all of them.
    alternative_seeds: u64,
    /// The number of seeds to try when looking for a shorter failing run.
    shortest_of: u64,
}

const QUICK: Effort = Effort { alternative_seeds: 2, shortest_of: 16 };
const THOROUGH: Effort = Effort { alternative_seeds: 24, shortest_of: 200 };

/// Applies each strategy to the current scenario until a result is small enough, and returns the smallest result.
pub(super) fn try_each(search: &mut Shrinker<'_>) -> Counterexample {
    let (first, outcome) = (search.best.clone(), search.outcome.clone());
    let (mut has_completed_one, mut rounded_weight) = (false, None);
    for strategy in &STRATEGIES {
        if search.is_over() {
            break;
        }
        if has_completed_one && strategy.shortcut.is_some() {
            continue;
        }
        search.seeds = SeedPolicy::Own;
        (search.best, search.outcome) = (first.clone(), outcome.clone());
        let is_completed = take_shortcut(search, strategy);
        has_completed_one |= is_completed;
        if is_completed {
            if strategy.shortcut.is_none() {
                remove_faults(search);
                rearrange(search, strategy);
            }
            remove_parts(search, strategy, THOROUGH);
            pin_random_choices(search);
        }
        let found = Counterexample::of(search);
        let is_small = found.fails_on_every_seed && found.size.is_small();
        if search.smallest.as_ref().is_none_or(|known| found.weight() < known.weight()) {
            rounded_weight = is_completed.then(|| found.weight());
            search.smallest = Some(found);
        }
        if is_small {
            break;
        }
    }
    let found = search.smallest.take().unwrap_or_else(|| Counterexample::of(search));
    let needs_rounding = rounded_weight != Some(found.weight());
    // If the budget is spent, `end` rounds the result anyway.
    if needs_rounding && !search.is_over() { search.rounded(found) } else { found }
}

/// Runs the strategy's shortcut, if it has one.
///
/// Returns whether the result is worth shrinking further. If many requests or faults remain, the failure depends on their
/// exact timing, and it is better to start again with a different seed that fails sooner.
fn take_shortcut(search: &mut Shrinker<'_>, strategy: &ShrinkStrategy) -> bool {
    const FEW_REQUESTS: u64 = 6;
    const MAX_FAULTS: u64 = 12;
    const MAX_QUICK_RUNS: u64 = 1_000;
    let has_few_requests =
        |search: &Shrinker<'_>| search.outcome.operations.count() <= FEW_REQUESTS;
    match strategy.shortcut {
        None => true,
        Some(Shortcut::LargeCuts) => {
            coarse::remove_most(search);
            let faults = Counterexample::of(search).size.faults;
            if !has_few_requests(search) || (walk::is_worthwhile(search) && faults > MAX_FAULTS) {
                return false;
            }
            rearrange(search, strategy);
            true
        }
        Some(Shortcut::FewSeeds) => {
            let has_fewer_faults = remove_faults(search);
            search.with_run_limit(MAX_QUICK_RUNS, |search| remove_parts(search, strategy, QUICK));
            search.seeds = SeedPolicy::Own;
            let is_promising = has_fewer_faults || has_few_requests(search);
            if is_promising {
                rearrange(search, strategy);
            }
            is_promising
        }
    }
}

/// If the earlier strategies left many faults, searches for a run with fewer, and returns whether it found one. This
/// comes before requests are removed, because a full workload triggers the bug with many more arrangements of faults.
fn remove_faults(search: &mut Shrinker<'_>) -> bool {
    const MANY_FAULTS: u64 = 8;
    const FIRST_TRY: u64 = 150;
    const PATIENCE: u64 = 400;
    let is_needed =
        search.smallest.as_ref().is_some_and(|known| known.size.faults > walk::FEW_FAULTS);
    if !is_needed || !walk::is_worthwhile(search) {
        return false;
    }
    times::trim_end(search);
    let start = Counterexample::of(search);
    search.with_run_limit(FIRST_TRY, |search| _ = walk::search_again(search, PATIENCE));
    // A rare failure is not found again on other seeds. It is then quicker to remove the faults that had no effect.
    lists::drop_ranges(search, "faults");
    let before = start.size.faults;
    if count_faults(&search.best) > MANY_FAULTS {
        // A search that is cut short must not fall back on a scenario with many more faults.
        keep_as_fallback(search);
        search.with_run_limit(search.budget.left() / 2, |search| {
            tournament::remove_faults(search, start)
        });
        keep_as_fallback(search);
    }
    walk::search_again(search, PATIENCE);
    count_faults(&search.best) < before
}

/// Quickly removes requests from a copy of the current scenario, and keeps that if it is the smallest result so far.
fn keep_as_fallback(search: &mut Shrinker<'_>) {
    let current = Counterexample::of(search);
    coarse::remove_most(search);
    search.smallest = Some(search.smaller_of(Counterexample::of(search)));
    search.return_to(current);
}

/// Alternates between removing parts of the scenario and searching for an arrangement that needs fewer of them.
fn rearrange(search: &mut Shrinker<'_>, strategy: &ShrinkStrategy) {
    const PATIENCE: u64 = 1_000;
    // A triggered fault that could not be resolved at first hides how often it occurs.
    if search.outage_limits.is_some() {
        search.seeds =
            SeedPolicy::Any { from: strategy.others_from, others: THOROUGH.alternative_seeds };
        pins::resolve_triggers(search);
    }
    while walk::is_worthwhile(search) && !search.is_over() {
        remove_parts(search, strategy, QUICK);
        if walk::is_worthwhile(search) && !exhaustive::search_small_models(search) {
            requests::pin_to_serving_nodes(search);
        }
        if !walk::search_again(search, PATIENCE) {
            return;
        }
    }
}

/// Removes every part of the scenario that is not needed for the failure. A removal is kept if the scenario still fails
/// with the current seed or with one of several other seeds.
fn remove_parts(search: &mut Shrinker<'_>, strategy: &ShrinkStrategy, effort: Effort) {
    times::end_sooner(search);
    search.seeds = SeedPolicy::Any { from: strategy.others_from, others: effort.alternative_seeds };
    loop {
        let mut changed = requests::drop_workload(search);
        changed |= strategy.fixes_first && settings::fix_ranges(search);
        changed |= settings::lower_numbers(search);
        changed |= lists::drop_entries(search, "faults");
        changed |= lists::drop_entries(search, "schedule");
        changed |= times::end_sooner(search);
        changed |= settings::drop_settings(search);
        changed |= nodes::drop_nodes(search, NodeRemovalMode::AlsoInPairs);
        changed |= requests::convert_to_script(search);
        changed |= requests::drop_requests(search);
        changed |= requests::move_to_local_clients(search);
        changed |= settings::fix_ranges(search);
        changed |= times::close_gaps(search);
        changed |= search.shortest_of(effort.shortest_of);
        if !changed || search.is_over() {
            return;
        }
    }
}

/// Replaces random choices with scheduled decisions, and then repeats all the removal passes.
fn pin_random_choices(search: &mut Shrinker<'_>) {
    pins::pin_crashes(search);
    if !search.oracle.must_recover() && !search.oracle.preconditions.needs_progress() {
        // Only replace random delays with scheduled delays if the property has no deadline. A scheduled delay may be
        // longer than any random delay, so it could make even a correct system miss the deadline.
        pins::pin_decisions(search);
    }
    loop {
        let mut changed = lists::drop_entries(search, "schedule");
        changed |= losses::replace_by_fault(search);
        changed |= requests::drop_workload(search);
        changed |= lists::drop_entries(search, "faults");
        changed |= requests::drop_requests(search);
        changed |= requests::move_to_local_clients(search);
        changed |= nodes::drop_nodes(search, NodeRemovalMode::AlsoInPairs);
        changed |= settings::drop_settings(search);
        changed |= settings::fix_ranges(search);
        changed |= settings::lower_numbers(search);
        changed |= times::end_sooner(search);
        changed |= times::close_gaps(search);
        changed |= times::round(search);
        changed |= settings::round_lengths(search);
        changed |= requests::unify_operations(search);
        changed |= requests::shorten_operations(search);
        if !changed || search.is_over() {
            break;
        }
    }
    nodes::rename_nodes(search);
    recovery::leave_time(search);
}
