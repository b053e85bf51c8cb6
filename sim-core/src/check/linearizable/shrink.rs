//! Reduces a non-linearizable history to a *window*: a small set of operations that cannot be linearized.
//!
//! The history of one key is reduced in three steps:
//!
//! 1. *Early operations are dropped.* For a short history, this step keeps the shortest suffix that [cannot be
//!    linearized](SubhistoryChecker). For a long history, a suffix could start in too many different states. The window is
//!    therefore made to begin with a blind write, which overwrites the state regardless of its previous value.
//! 2. *More operations are dropped*, in batches, until every remaining operation is needed to show the conflict.
//! 3. If no small window is found within the budget, only the operation with the impossible result is reported. In that
//!    case, the conflict is between that operation and all of the completed operations. This fallback is needed for
//!    models such as a counter, whose state depends on all earlier operations.
//!
//! Apart from the time needed to read the history, the cost of shrinking does not depend on the history's length.

use super::Model;
use super::trial::SubhistoryChecker;
use sim_checkers::minimal;

/// Tries to prove a violation from a small subset of the operations, without waiting for the full search to finish.
/// Returns `true` if it finds such a subset.
pub(super) fn is_proven<M: Model>(mut trial: SubhistoryChecker<'_, M>, effort: u64) -> bool {
    trial.set_effort(effort.min(MAX_SHRINK_STEPS));
    let candidates = trial.returned().to_vec();
    after_a_write(&mut trial, &candidates).is_some()
}

/// Returns the history indexes of a small set of conflicting operations, in order of invocation. The set always
/// includes the operation at which the search got stuck, because the operations that returned before it can be
/// linearized.
pub(super) fn window<M: Model>(mut trial: SubhistoryChecker<'_, M>) -> Vec<u32> {
    let mut window = small_window(&mut trial, MAX_SHRINK_STEPS).unwrap_or_else(|| last(&mut trial));
    window.sort_unstable();
    window
}

/// Like [`window`], but gives up early. This is for a caller that has another way of finding a conflict.
pub(super) fn quick_window<M: Model>(mut trial: SubhistoryChecker<'_, M>) -> Option<Vec<u32>> {
    let mut window = small_window(&mut trial, MAX_SHRINK_STEPS / 10)?;
    window.sort_unstable();
    Some(window)
}

fn small_window<M: Model>(trial: &mut SubhistoryChecker<'_, M>, effort: u64) -> Option<Vec<u32>> {
    trial.set_effort(effort);
    let returned = trial.returned().to_vec();
    // Also consider operations that were still pending when the search got stuck. The result that such an operation
    // returned later can prove that it had not yet taken effect.
    let candidates = [&returned[..], trial.open()].concat();
    let found = if candidates.len() <= SHORT {
        tail(trial, &returned).or_else(|| tail(trial, &candidates))
    } else {
        after_a_write(trial, &returned)
            .or_else(|| after_a_write(trial, &candidates))
            .or_else(|| tail(trial, &returned))
            .or_else(|| tail(trial, &candidates))
    };
    let window = irreducible(trial, &found?);
    (window.len() <= MAX_READABLE_WINDOW || !trial.is_cut_short()).then_some(window)
}

/// Shrinks a set of conflicting operations until removing any one of them would resolve the conflict.
fn irreducible<M: Model>(trial: &mut SubhistoryChecker<'_, M>, window: &[u32]) -> Vec<u32> {
    let mut window = minimal::part(window, |part| trial.is_contradictory(part));
    // `minimal::part` assumes that adding an operation never resolves a conflict. In rare cases this assumption is
    // false, so also try removing each remaining operation individually.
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
fn tail<M: Model>(trial: &mut SubhistoryChecker<'_, M>, candidates: &[u32]) -> Option<Vec<u32>> {
    let all = candidates.len().min(RECENT);
    let tail = |length: usize| &candidates[candidates.len() - length..];
    let length = minimal::shortest(all, |length| trial.is_contradictory(tail(length)));
    let is_found = length < all || trial.is_contradictory(tail(all));
    is_found.then(|| tail(length).to_vec())
}

/// Looks for a conflict that consists of a blind write (a write that does not depend on the previous state) and the
/// most recent operations invoked after that write returned. Small sets of operations are tried first, because they are
/// faster to check.
fn after_a_write<M: Model>(
    trial: &mut SubhistoryChecker<'_, M>,
    candidates: &[u32],
) -> Option<Vec<u32>> {
    let operations = trial.operations();
    let get = |position: u32| &operations[position as usize];
    let due = get(*trial.returned().last()?).invoked;
    let recent = &candidates[candidates.len().saturating_sub(RECENT)..];
    let is_early = |operation: &u32| get(*operation).ended.is_some_and(|ended| ended < due);
    let hides = |operation: &u32| M::overwrites(&get(*operation).request) && is_early(operation);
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

/// Builds a fallback counterexample when no small conflict has been found. The result contains the operation at which
/// the search got stuck. It also contains any pending operations that are needed to show that the stuck operation
/// conflicts with the completed operations.
fn last<M: Model>(trial: &mut SubhistoryChecker<'_, M>) -> Vec<u32> {
    trial.set_effort(MAX_SHRINK_STEPS);
    let open = trial.open().to_vec();
    let mut window = minimal::part(&open, |open| trial.conflicts_with_completed(open));
    window.extend(trial.returned().last());
    window
}

/// The maximum number of model steps to spend on shrinking a counterexample. Running this many steps takes a few tenths
/// of a second.
const MAX_SHRINK_STEPS: u64 = 5_000_000;

/// A history with at most this many operations is short enough that its suffixes can be tested directly.
const SHORT: usize = 100;

/// How many of the most recent operations are considered when shrinking a counterexample.
const RECENT: usize = 1_000;

/// The maximum number of operations in a counterexample that is still easy to read.
const MAX_READABLE_WINDOW: usize = 16;
