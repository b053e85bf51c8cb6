//! Finds the few operations of a violated history that cannot be ordered.
//!
//! It takes three steps, for the history of one key:
//!
//! 1. *Early operations are left out.* In a short history the shortest [contradictory](WindowTester) tail
//!    remains. In a long one a tail can begin in too many states, so the window begins with a write
//!    that hides them.
//! 2. *Further operations are left out*, many at a time, until none can go.
//! 3. If no short window is found within the effort, no returned operation is excused, and the
//!    window is the operation that could not return its result. Models that never forget, such as a
//!    counter, need this: their state depends on all earlier operations.
//!
//! The cost is therefore independent of the length of the history, apart from reading it.

use super::Model;
use super::trial::WindowTester;
use crate::check::minimal;

/// Whether a small subset of the operations proves a violation that the full search has not yet proved.
pub(super) fn is_proven<M: Model>(mut trial: WindowTester<'_, M>, effort: u64) -> bool {
    trial.set_effort(effort.min(EFFORT));
    let told = trial.returned().to_vec();
    after_a_write(&mut trial, &told).is_some()
}

/// A small window, as indexes into the history, in order of invocation. It contains the operation
/// at whose return every order fails, because all operations that returned before can be ordered.
pub(super) fn window<M: Model>(mut trial: WindowTester<'_, M>) -> Vec<u32> {
    trial.set_effort(EFFORT);
    let returned = trial.returned().to_vec();
    // An operation that is still open counts too: its later result can rule out that it came first.
    let told = [&returned[..], trial.open()].concat();
    let found = if told.len() <= SHORT {
        tail(&mut trial, &returned).or_else(|| tail(&mut trial, &told))
    } else {
        after_a_write(&mut trial, &returned)
            .or_else(|| after_a_write(&mut trial, &told))
            .or_else(|| tail(&mut trial, &returned))
            .or_else(|| tail(&mut trial, &told))
    };
    let mut window = match found.map(|window| irreducible(&mut trial, &window)) {
        Some(window) if window.len() <= HANDFUL || !trial.is_cut_short() => window,
        _ => last(&mut trial),
    };
    window.sort_unstable();
    window
}

/// A part of a contradictory window that is also contradictory, and would not be without any one of
/// its operations.
fn irreducible<M: Model>(trial: &mut WindowTester<'_, M>, window: &[u32]) -> Vec<u32> {
    let mut window = minimal::part(window, |part| trial.is_contradictory(part));
    // Contradictions are almost monotone, but not quite, so each removal is tested again.
    let mut place = window.len();
    while let Some(next) = place.checked_sub(1) {
        place = next;
        let operation = window.remove(place);
        if trial.is_contradictory(&window) {
            place = window.len();
        } else {
            window.insert(place, operation);
        }
    }
    window
}

/// The shortest contradictory tail of some operations.
fn tail<M: Model>(trial: &mut WindowTester<'_, M>, told: &[u32]) -> Option<Vec<u32>> {
    let all = told.len().min(RECENT);
    let tail = |length: usize| &told[told.len() - length..];
    let length = minimal::shortest(all, |length| trial.is_contradictory(tail(length)));
    let is_found = length < all || trial.is_contradictory(tail(all));
    is_found.then(|| tail(length).to_vec())
}

/// A contradictory window that consists of an overwriting write and of some last operations, all
/// invoked after it returned. Tries few last operations first: the ones in between are excused,
/// which makes the search easier.
fn after_a_write<M: Model>(trial: &mut WindowTester<'_, M>, told: &[u32]) -> Option<Vec<u32>> {
    let operations = trial.operations();
    let get = |position: u32| &operations[position as usize];
    let due = get(*trial.returned().last()?).invoked;
    let recent = &told[told.len().saturating_sub(RECENT)..];
    let is_early = |operation: &u32| get(*operation).ended.is_some_and(|ended| ended < due);
    let hides = |operation: &u32| M::overwrites(&get(*operation).asked) && is_early(operation);
    let writes: Vec<u32> = recent.iter().rev().copied().filter(hides).collect();
    let mut count = 1;
    loop {
        let last = &recent[recent.len().saturating_sub(count)..];
        let window = |length: usize| {
            let Some(write) = length.checked_sub(1).map(|place| writes[place]) else {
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

/// The operation at whose return every order fails, with the open operations that matter, if no
/// other is excused.
fn last<M: Model>(trial: &mut WindowTester<'_, M>) -> Vec<u32> {
    trial.set_effort(EFFORT);
    let open = trial.open().to_vec();
    let mut window = minimal::part(&open, |open| trial.contradicts_the_past(open));
    window.extend(trial.returned().last());
    window
}

/// The maximum number of model steps spent on finding a window, which is a few tenths of a second.
const EFFORT: u64 = 5_000_000;

/// The tails of a history of up to this many operations are cheap to search.
const SHORT: usize = 100;

/// The number of recent operations among which a self-contained window is searched.
const RECENT: usize = 1_000;

/// The largest window that is still easy to read.
const HANDFUL: usize = 16;
