//! Reduces a non-linearizable history to a *window*: a small set of operations that cannot be linearized.
//!
//! The history of one key is reduced in three steps:
//!
//! 1. *Early operations are dropped.* For a short history, this keeps the shortest suffix that [cannot be
//!    linearized](WindowTester). A suffix of a long history has too many possible start states, so there the window
//!    begins with a blind write, which makes the start state irrelevant.
//! 2. *More operations are dropped*, in batches, until every remaining one is needed.
//! 3. If no small window is found within the budget, only the operation with the impossible result is reported, and all
//!    completed operations keep their constraints. This is needed for models such as a counter, whose state depends on
//!    all earlier operations.
//!
//! The cost is therefore independent of the length of the history, apart from reading it.

use super::Model;
use super::trial::WindowTester;
use crate::check::minimal;

/// Whether a small subset of the operations proves a violation that the full search has not yet proved.
pub(super) fn is_proven<M: Model>(mut trial: WindowTester<'_, M>, effort: u64) -> bool {
    trial.set_effort(effort.min(MAX_SHRINK_STEPS));
    let candidates = trial.returned().to_vec();
    after_a_write(&mut trial, &candidates).is_some()
}

/// Returns a small set of conflicting operations, as indexes into the history, in order of invocation. The set always
/// includes the operation at which the search got stuck, because those that returned earlier can be linearized.
pub(super) fn window<M: Model>(mut trial: WindowTester<'_, M>) -> Vec<u32> {
    trial.set_effort(MAX_SHRINK_STEPS);
    let returned = trial.returned().to_vec();
    // Include pending operations too, because their eventual results can show that they had not yet taken effect.
    let candidates = [&returned[..], trial.open()].concat();
    let found = if candidates.len() <= SHORT {
        tail(&mut trial, &returned).or_else(|| tail(&mut trial, &candidates))
    } else {
        after_a_write(&mut trial, &returned)
            .or_else(|| after_a_write(&mut trial, &candidates))
            .or_else(|| tail(&mut trial, &returned))
            .or_else(|| tail(&mut trial, &candidates))
    };
    let mut window = match found.map(|window| irreducible(&mut trial, &window)) {
        Some(window) if window.len() <= MAX_READABLE_WINDOW || !trial.is_cut_short() => window,
        _ => last(&mut trial),
    };
    window.sort_unstable();
    window
}

/// Shrinks a set of conflicting operations until removing any one of them would resolve the conflict.
fn irreducible<M: Model>(trial: &mut WindowTester<'_, M>, window: &[u32]) -> Vec<u32> {
    let mut window = minimal::part(window, |part| trial.is_contradictory(part));
    // `minimal::part` assumes that adding an operation never resolves a conflict. That has rare exceptions, so also try
    // removing each remaining operation.
    let mut index = window.len();
    while let Some(next) = index.checked_sub(1) {
        index = next;
        let operation = window.remove(index);
        if trial.is_contradictory(&window) {
            index = window.len();
        } else {
            window.insert(index, operation);
        }
    }
    window
}

/// Returns the shortest suffix of the given operations that cannot be linearized, if there is one.
fn tail<M: Model>(trial: &mut WindowTester<'_, M>, candidates: &[u32]) -> Option<Vec<u32>> {
    let all = candidates.len().min(RECENT);
    let tail = |length: usize| &candidates[candidates.len() - length..];
    let length = minimal::shortest(all, |length| trial.is_contradictory(tail(length)));
    let is_found = length < all || trial.is_contradictory(tail(all));
    is_found.then(|| tail(length).to_vec())
}

/// Looks for a conflict between a blind write and the most recent operations that were invoked after it returned. Short
/// suffixes are tried first, because the search is faster when fewer operations are constrained.
fn after_a_write<M: Model>(
    trial: &mut WindowTester<'_, M>,
    candidates: &[u32],
) -> Option<Vec<u32>> {
    let operations = trial.operations();
    let get = |position: u32| &operations[position as usize];
    let due = get(*trial.returned().last()?).invoked;
    let recent = &candidates[candidates.len().saturating_sub(RECENT)..];
    let is_early = |operation: &u32| get(*operation).ended.is_some_and(|ended| ended < due);
    let hides = |operation: &u32| M::overwrites(&get(*operation).asked) && is_early(operation);
    let writes: Vec<u32> = recent.iter().rev().copied().filter(hides).collect();
    let mut count = 1;
    loop {
        let last = &recent[recent.len().saturating_sub(count)..];
        let window = |length: usize| {
            let Some(write) = length.checked_sub(1).map(|index| writes[index]) else {
                return Vec::new();
            };
            let is_later = |&operation: &u32| Some(get(operation).invoked) > get(write).ended;
            let later = last.iter().copied().filter(is_later);
            std::iter::once(write).chain(later).collect::<Vec<u32>>()
        };
        let all = writes.len();
        let length = minimal::shortest(all, |length| trial.is_contradictory(&window(length)));
        if length < all || trial.is_contradictory(&window(all)) {
            return Some(window(length));
        }
        if count >= recent.len() {
            return None;
        }
        count *= 4;
    }
}

/// The fallback for when no small conflict is found. Returns the operation at which the search got stuck, and the
/// pending operations that are needed to show that it conflicts with the completed ones.
fn last<M: Model>(trial: &mut WindowTester<'_, M>) -> Vec<u32> {
    trial.set_effort(MAX_SHRINK_STEPS);
    let open = trial.open().to_vec();
    let mut window = minimal::part(&open, |open| trial.conflicts_with_completed(open));
    window.extend(trial.returned().last());
    window
}

/// The maximum number of model steps to spend on shrinking a counterexample. This takes a few tenths of a second.
const MAX_SHRINK_STEPS: u64 = 5_000_000;

/// The maximum length of a history for which it is cheap to test suffixes directly.
const SHORT: usize = 100;

/// How many of the most recent operations are considered when shrinking a counterexample.
const RECENT: usize = 1_000;

/// The maximum number of operations in a counterexample that is still easy to read.
const MAX_READABLE_WINDOW: usize = 16;
