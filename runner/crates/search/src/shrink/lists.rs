//! Shrinks a scenario by removing entries from its lists of faults, requests and decisions. It first tries to remove
//! half of a list at a time, then a quarter, and so on down to single entries. This is the greedy form of delta
//! debugging (`ddmin`; Zeller and Hildebrandt, 2002).

use super::crash_steps::MidStepCrashes;
use super::search::Shrinker;

/// Tries to remove entries from the scenario's list named `key`. Returns whether any entries were removed.
pub(super) fn drop_entries(search: &mut Shrinker<'_>, key: &str) -> bool {
    drop_ranges(search, key) | drop_pairs(search, key)
}

/// Tries to remove ranges of consecutive entries, starting with the longest ranges.
pub(super) fn drop_ranges(search: &mut Shrinker<'_>, key: &str) -> bool {
    let mut size = search.best.list(key).len();
    let mut changed = false;
    while size > 0 && !search.is_over() {
        let dropped = drop_chunks(search, key, size);
        changed |= dropped;
        size = match size {
            // Repeat after a successful removal, which may have made another entry unnecessary.
            1 if dropped => 1,
            1 => break,
            size => size.div_ceil(2),
        };
        size = size.min(search.best.list(key).len());
    }
    changed
}

/// Tries to remove each chunk of `size` consecutive entries, and returns whether any was removed.
fn drop_chunks(search: &mut Shrinker<'_>, key: &str, size: usize) -> bool {
    let (mut from, mut changed) = (0, false);
    loop {
        let items = search.best.list(key).to_vec();
        if from >= items.len() || search.is_over() {
            return changed;
        }
        let best = search.best.clone();
        let chunks = (items.len() - from).div_ceil(size);
        let oracle = search.oracle;
        let crashes = MidStepCrashes::of(oracle, &best);
        let ways = 1 + usize::from(crashes.is_some());
        let dropped = search.first(chunks * ways, |number| {
            let start = from + number / ways * size;
            let end = (start + size).min(items.len());
            let mut left = items.clone();
            left.drain(start..end);
            let fewer = best.with_list(key, left);
            match &crashes {
                Some(crashes) if number % ways > 0 => crashes.renumbered(oracle, &fewer),
                _ => Some(fewer),
            }
        });
        let Some(number) = dropped else { return changed };
        from += number / ways * size;
        changed = true;
    }
}

/// Tries to remove entries two at a time. Some entries can only be removed together, such as a crash and the matching
/// restart.
fn drop_pairs(search: &mut Shrinker<'_>, key: &str) -> bool {
    /// Lists longer than this are skipped, because they have too many pairs to try.
    const MAX_ENTRIES: usize = 12;
    let mut changed = false;
    loop {
        let items = search.best.list(key).to_vec();
        if items.len() > MAX_ENTRIES || search.is_over() {
            return changed;
        }
        let places = 0..items.len();
        let pairs: Vec<(usize, usize)> =
            places.flat_map(|one| (0..one).map(move |other| (other, one))).collect();
        let best = search.best.clone();
        let dropped = search.first(pairs.len(), |pair| {
            let (one, other) = pairs[pair];
            let kept = items.iter().enumerate().filter(|(place, _)| ![one, other].contains(place));
            Some(best.with_list(key, kept.map(|(_, item)| item.clone()).collect()))
        });
        if dropped.is_none() {
            return changed;
        }
        changed = true;
    }
}
