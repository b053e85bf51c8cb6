//! Finds interchangeable writes among the writes whose outcome is unknown. Two writes are interchangeable if no other
//! operation can tell which of them took effect.
//!
//! A put can matter even if its value is never read or compared, because it can cause a compare-and-set to fail. Any
//! other unobserved put would explain that failure equally well. A history with dozens of unobserved puts and a few
//! failed compare-and-sets therefore has thousands of equivalent linearizations. To avoid exploring them all, the
//! search only tries the first such put that it has not yet linearized.
//!
//! A put whose value was observed also becomes interchangeable once the last operation that observed it has returned.
//! Most values are either observed soon after they are written or not at all.
//!
//! More formally, take two optional blind writes that produce the states `s` and `t`. They are interchangeable from a
//! given return event onwards if each operation that returns then or later is a blind write, or is invalid in both
//! states, or is valid in both states and modifies neither.
//!
//! To see why, take a linearization and swap the two writes, or replace one with the other. Every other operation sees
//! either the same state as before, or `s` instead of `t`, so its effect and result do not change. Therefore, if any
//! linearization exists, there is a linearization of the same length that uses the first write next.
//!
//! This analysis compares every optional operation with every other operation. For most histories that costs more than
//! the whole search, so it only runs once the search has stalled.

use super::Model;
use super::plan::SearchPlan;
use super::problem::SearchInput;
use crate::observe::history::Operation;

/// Finds the writes in `plan` that no other operation can tell apart, and marks them as interchangeable.
pub(super) fn find<M: Model>(
    plan: &mut SearchPlan,
    operations: &[Operation<M::Operation, M::Result>],
    initial: &M::State,
) {
    let problem = SearchInput::<M>::new(plan, operations);
    let request = |operation: u32| &operations[operation as usize].request;
    let optional_ops = plan.optional();
    let is_kept = |left: &M::State| {
        let mut observers =
            plan.observers().iter().map(|&index| optional_ops[index as usize].operation);
        observers.all(|operation| M::apply(left, request(operation)).0 == *left)
    };
    let overwrites = (0..)
        .zip(optional_ops)
        .filter(|(_, optional_op)| M::overwrites(request(optional_op.operation)));
    let left = overwrites
        .map(|(index, optional_op)| (index, M::apply(initial, request(optional_op.operation)).0));
    let left: Vec<(usize, M::State)> = left.filter(|(_, left)| is_kept(left)).collect();
    // Returns whether `operation` leaves `state` unchanged, or `None` if the operation would not produce its recorded
    // result in that state.
    let keeps = |state: &M::State, operation| {
        problem.apply_required(state, operation).map(|after| after == *state)
    };
    let observers = || plan.required().filter(|&operation| !M::overwrites(request(operation)));
    let is_inert =
        |(_, left): &&(usize, M::State)| observers().all(|it| keeps(left, it) != Some(false));
    let Some((_, first)) = left.iter().find(is_inert) else { return };
    let mut from = vec![0; left.len()];
    // An operation that never returns can be linearized at any time, so treat it as returning last.
    let returns = (1..).take(plan.returns().len()).chain(std::iter::repeat(u32::MAX));
    for (operation, next) in plan.required().zip(returns) {
        if M::overwrites(request(operation)) {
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
