//! Precomputes which optional operations (operations that may or may not have taken effect) the search should try at
//! each return event in the history.
//!
//! The search only linearizes an optional operation immediately before another operation that observes its effect (rule
//! 2 in `search`). A blind write produces the same state whatever the previous state was. The operations that can
//! observe it can therefore be computed once, instead of in every search configuration. This module only filters out
//! operations that the search would reject anyway.

use super::Model;
use super::plan::{PendingOperation, to_u32};
use super::problem::SearchInput;

/// For each return event, a list of the optional operations that the search should try there. The lists are built on
/// demand.
pub(super) struct RelevantOperations<S> {
    /// The state that each optional operation produces, or `None` if it is not a blind write.
    left: Vec<Option<S>>,
    /// The optional operations that must be tried at every return event. An operation is in this list if it is not a
    /// blind write, or if another optional operation can observe its effect.
    always: Vec<u32>,
    /// Caches the optional writes that each required operation can observe. The cache is indexed by the operation's bit
    /// position. Positions are reused, so each entry also stores the operation that it was computed for.
    seen: Vec<(u32, Vec<u32>)>,
    /// For each return event, the range of `listed` that holds the operations relevant to that event.
    lists: Vec<Option<RelevantSubset>>,
    listed: Vec<u32>,
}

/// The optional operations that the search should try at one return event.
#[derive(Clone, Copy)]
enum RelevantSubset {
    /// Try all optional operations. This is used when so many are relevant that a list is not worth storing.
    All,
    Some {
        begin: usize,
        end: usize,
    },
}

impl<S> Default for RelevantOperations<S> {
    fn default() -> Self {
        Self {
            left: Vec::new(),
            always: Vec::new(),
            seen: Vec::new(),
            lists: Vec::new(),
            listed: Vec::new(),
        }
    }
}

impl<S: Clone + Eq> RelevantOperations<S> {
    /// Removes all lists, keeping the allocations.
    pub(super) fn clear(&mut self) {
        self.left.clear();
        self.always.clear();
        self.seen.clear();
        self.lists.clear();
        self.listed.clear();
    }

    /// Returns the optional operation at index `number` among those relevant to the return event `event`, ordered by
    /// invocation time. The result does not depend on `state`.
    pub(super) fn get<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        event: usize,
        number: usize,
        state: &S,
    ) -> Option<usize> {
        let all = problem.plan.optional_at(event).len();
        if all <= FEW {
            return Some(number).filter(|&number| number < all);
        }
        if self.lists.is_empty() {
            self.prepare(problem, state);
        }
        let list = self.lists[event].unwrap_or_else(|| self.list(problem, event, all));
        match list {
            RelevantSubset::All => Some(number).filter(|&number| number < all),
            RelevantSubset::Some { begin, end } => {
                self.listed[begin..end].get(number).map(|&optional_op| optional_op as usize)
            }
        }
    }

    fn prepare<M: Model<State = S>>(&mut self, problem: &SearchInput<'_, M>, state: &S) {
        let plan = problem.plan;
        self.lists.resize(plan.returns().len(), None);
        self.seen.resize(plan.slot_words() * 64, (u32::MAX, Vec::new()));
        for (index, optional_op) in plan.optional().iter().enumerate() {
            let left = problem.overwrites(optional_op.operation);
            let left = left.then(|| problem.apply(state, optional_op.operation).0);
            let is_seen = |left: &S| {
                let mut observers = plan.observers().iter();
                observers.any(|&other| {
                    let other = plan.optional()[other as usize].operation;
                    problem.apply(left, other).0 != *left
                })
            };
            if left.as_ref().is_none_or(is_seen) {
                self.always.push(to_u32(index));
            }
            self.left.push(left);
        }
    }

    fn list<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        event: usize,
        all: usize,
    ) -> RelevantSubset {
        let mut relevant = self.always.clone();
        for &PendingOperation { operation, slot } in problem.plan.open(event) {
            if problem.overwrites(operation) {
                continue;
            }
            let (last, seen) = &mut self.seen[slot as usize];
            if *last != operation {
                *last = operation;
                let is_seen = |left: &S| problem.apply_required(left, operation).is_some();
                seen.clear();
                seen.extend((0..).zip(&self.left).filter_map(|(index, left)| {
                    left.as_ref().is_some_and(is_seen).then_some(index)
                }));
            }
            relevant.extend(&*seen);
        }
        relevant.retain(|&optional_op| (optional_op as usize) < all);
        relevant.sort_unstable();
        relevant.dedup();
        let list = if relevant.len() > all / 2 {
            RelevantSubset::All
        } else {
            let begin = self.listed.len();
            self.listed.extend(relevant);
            RelevantSubset::Some { begin, end: self.listed.len() }
        };
        self.lists[event] = Some(list);
        list
    }
}

/// With at most this many optional operations, trying all of them is faster than building a list.
const FEW: usize = 16;
