//! Finds writes with an unknown outcome that are interchangeable, because no other operation can distinguish them.
//!
//! A put can matter even if its value is never read or compared, because it can make a compare-and-set fail. Any other
//! unobserved put would explain that failure equally well, so with dozens of them, a few failures have thousands of
//! equivalent explanations. The search therefore only tries the first of these puts that is still unused.
//!
//! A put whose value was observed also becomes interchangeable once the last operation that observed it has returned.
//! Most values are either observed soon after they are written or not at all.
//!
//! In general, two optional blind writes that produce states `s` and `t` are interchangeable from a given return
//! onwards if every operation that returns then or later, other than a blind write, is either invalid in both states,
//! or valid in both and changes neither. To see why, swap the two writes in a linearization, or replace one with the
//! other. Every other operation sees either the same state as before, or `s` instead of `t`, which does not change its
//! effect or result. If a linearization exists, there is therefore one of the same length that uses the first write
//! next.
//!
//! This analysis compares every optional operation with every other operation. For most histories that costs more than
//! the whole search, so it only runs once the search has stalled.

use super::Model;
use super::plan::SearchPlan;
use super::problem::SearchInput;
use crate::observe::history::Operation;

/// Finds the writes of a plan that no operation can tell apart, and marks them in the plan.
pub(super) fn find<M: Model>(
    plan: &mut SearchPlan,
    operations: &[Operation<M::Operation, M::Result>],
    initial: &M::State,
) {
    let problem = SearchInput::<M>::new(plan, operations);
    let asked = |operation: u32| &operations[operation as usize].asked;
    let optional_ops = plan.optional();
    let is_kept = |left: &M::State| {
        let mut observers =
            plan.observers().iter().map(|&index| optional_ops[index as usize].operation);
        observers.all(|operation| M::apply(left, asked(operation)).0 == *left)
    };
    let overwrites = (0..)
        .zip(optional_ops)
        .filter(|(_, optional_op)| M::overwrites(asked(optional_op.operation)));
    let left = overwrites
        .map(|(index, optional_op)| (index, M::apply(initial, asked(optional_op.operation)).0));
    let left: Vec<(usize, M::State)> = left.filter(|(_, left)| is_kept(left)).collect();
    // Whether an operation leaves a state unchanged, or `None` if it cannot return its result there.
    let keeps = |state: &M::State, operation| {
        problem.apply_required(state, operation).map(|after| after == *state)
    };
    let observers = || plan.required().filter(|&operation| !M::overwrites(asked(operation)));
    let is_inert =
        |(_, left): &&(usize, M::State)| observers().all(|it| keeps(left, it) != Some(false));
    let Some((_, first)) = left.iter().find(is_inert) else { return };
    let mut from = vec![0; left.len()];
    // An operation that never returns can be linearized at any time, so treat it as returning last.
    let returns = (1..).take(plan.returns().len()).chain(std::iter::repeat(u32::MAX));
    for (operation, next) in plan.required().zip(returns) {
        if M::overwrites(asked(operation)) {
            continue;
        }
        let kept = keeps(first, operation);
        for ((_, left), from) in left.iter().zip(&mut from) {
            if keeps(left, operation) != kept {
                *from = next;
            }
        }
    }
    for ((index, _), from) in left.into_iter().zip(from) {
        plan.mark_interchangeable(index, from);
    }
}
