//! Writes of unknown outcome that no other operation can tell apart.
//!
//! A put whose value no get returned and no compare-and-set names can still matter: it makes a
//! compare-and-set fail. Any other such put explains the failure as well. With dozens of them, a
//! handful of failures have thousands of explanations that differ in nothing. So these puts become
//! *twins*: of those that are left, only the first may come next.
//!
//! A put whose value was seen becomes a twin too, after the last return of an operation that saw
//! it. Most values are seen soon or never.
//!
//! Here is the condition for two optional operations to be twins from a return on, without
//! reference to values. Both overwrite and leave states `s` and `t`. Every operation that returns
//! then or later, and does not overwrite, either fits in neither state, or fits in both and changes
//! neither. Now exchange the two in an order, or replace one by the other. All other operations
//! find the state they found, or `s` where they found `t`, where they have the same effect and
//! result. So if there is an order, there is one of the same length in which the first comes next.
//!
//! The search for twins takes a step for every pair of an optional operation and another one. That
//! is more than the whole search takes on most histories, so it runs only when the search gets no
//! further for a while.

use super::Model;
use super::plan::Plan;
use super::problem::Problem;
use crate::observe::history::Operation;

/// Finds the writes of a plan that no operation can tell apart, and marks them in the plan.
pub(super) fn find<M: Model>(
    plan: &mut Plan,
    operations: &[Operation<M::Operation, M::Result>],
    initial: &M::State,
) {
    let problem = Problem::<M>::new(plan, operations);
    let asked = |operation: u32| &operations[operation as usize].asked;
    let spares = plan.optional();
    let is_kept = |left: &M::State| {
        let mut seeing = plan.seeing().iter().map(|&place| spares[place as usize].operation);
        seeing.all(|operation| M::apply(left, asked(operation)).0 == *left)
    };
    let overwrites = (0..).zip(spares).filter(|(_, spare)| M::overwrites(asked(spare.operation)));
    let left =
        overwrites.map(|(place, spare)| (place, M::apply(initial, asked(spare.operation)).0));
    let left: Vec<(usize, M::State)> = left.filter(|(_, left)| is_kept(left)).collect();
    // Whether an operation leaves a state unchanged, or `None` if it cannot return its result there.
    let keeps =
        |state: &M::State, operation| problem.place(state, operation).map(|after| after == *state);
    let seeing = || plan.required().filter(|&operation| !M::overwrites(asked(operation)));
    let is_inert =
        |(_, left): &&(usize, M::State)| seeing().all(|it| keeps(left, it) != Some(false));
    let Some((_, first)) = left.iter().find(is_inert) else { return };
    let mut from = vec![0; left.len()];
    // An operation that never returns may come at any time.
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
    for ((place, _), from) in left.into_iter().zip(from) {
        plan.make_alike(place, from);
    }
}
