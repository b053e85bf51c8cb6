//! Removes entries of a list: faults, requests or decisions. It tries halves, quarters, eighths, down to single entries
//! (the greedy form of delta debugging: Zeller and Hildebrandt, 2002, `ddmin`).

use super::recount::MidStepCrashes;
use super::search::Search;

/// Removes entries from a list of the scenario; returns whether any could be removed.
pub(super) fn drop_entries(search: &mut Search<'_>, key: &str) -> bool {
    drop_ranges(search, key) | drop_pairs(search, key)
}

/// Removes ranges of consecutive entries, the longest first.
pub(super) fn drop_ranges(search: &mut Search<'_>, key: &str) -> bool {
    let mut size = search.best.list(key).len();
    let mut changed = false;
    while size > 0 && !search.is_over() {
        let dropped = drop_chunks(search, key, size);
        changed |= dropped;
        size = match size {
            // An entry may become superfluous when another one is gone.
            1 if dropped => 1,
            1 => break,
            size => size.div_ceil(2),
        };
        size = size.min(search.best.list(key).len());
    }
    changed
}

/// Removes chunks of one size, from the first entry to the last.
fn drop_chunks(search: &mut Search<'_>, key: &str, size: usize) -> bool {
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
                Some(crashes) if number % ways > 0 => crashes.recounted(oracle, &fewer),
                _ => Some(fewer),
            }
        });
        let Some(number) = dropped else { return changed };
        from += number / ways * size;
        changed = true;
    }
}

/// Removes two entries at once, because some only make sense together: a crash and its restart.
fn drop_pairs(search: &mut Search<'_>, key: &str) -> bool {
    /// A longer list has too many pairs.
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
