//! Precomputes which optional operations are worth trying at each return event.
//!
//! The search only linearizes an optional operation immediately before another that observes its effect (rule 2 in
//! `search`). A blind write always produces the same state, so its possible observers can be computed once instead of
//! in every configuration. This module only filters out operations that the search would reject anyway.

use super::Model;
use super::plan::{PendingOperation, to_u32};
use super::problem::SearchInput;

/// Lazily built lists of the optional operations that are relevant at each return.
pub(super) struct RelevantOperations<S> {
    /// The state that each optional operation produces, or `None` if it is not a blind write.
    left: Vec<Option<S>>,
    /// The optional operations that are relevant at every return, because they are not blind writes or because another
    /// optional operation can observe them.
    always: Vec<u32>,
    /// A cache with one entry per bit position: the required operation that last used the position, and the optional
    /// writes that it can observe.
    seen: Vec<(u32, Vec<u32>)>,
    /// For each return, where its list is stored in `listed`.
    lists: Vec<Option<RelevantSubset>>,
    listed: Vec<u32>,
}

#[derive(Clone, Copy)]
enum RelevantSubset {
    /// Most operations are relevant, so no list is stored.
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

    /// Returns the `number`th optional operation that is relevant at a return, in order of invocation. The result does
    /// not depend on `state`.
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
