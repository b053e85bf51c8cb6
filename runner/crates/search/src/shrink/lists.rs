//! Removes entries of a list: faults, requests or decisions. It tries halves, quarters, eighths, down to single entries
//! (the greedy form of delta debugging: Zeller and Hildebrandt, 2002, `ddmin`).

use super::crash_steps::MidStepCrashes;
use super::search::Shrinker;

/// Removes entries from a list of the scenario; returns whether any could be removed.
pub(super) fn drop_entries(search: &mut Shrinker<'_>, key: &str) -> bool {
    drop_ranges(search, key) | drop_pairs(search, key)
}

/// Removes ranges of consecutive entries, the longest first.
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

/// Tries to remove pairs of entries, because some, such as a crash and its restart, can only be removed together.
fn drop_pairs(search: &mut Shrinker<'_>, key: &str) -> bool {
    /// The longest list for which all pairs are tried.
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
