//! Decides the history of a register without trying the orders of its concurrent writes.
//!
//! The general search treats the model as a black box, so its cost is exponential in the number of concurrent writes.
//! If the model says which value each operation reads and writes, most of the order follows from the values:
//!
//! 1. `values` finds the values that have only one writer, and which operations of unknown outcome took effect.
//! 2. `zones` applies the test of Gibbons & Korach (SIAM J. Comput. 1997). It takes O(n log n) time, and decides a
//!    history of reads, writes and successful compare-and-sets in which no value is written twice.
//! 3. `search` makes the choices that remain: which write of a repeated value a read saw (every delete writes the same
//!    value), and which write made a compare-and-set fail.
//!
//! Values are replaced by numbers first, so that these steps are compiled once instead of once per model.

mod search;
mod values;
mod zones;

use self::values::{Call, NEVER, Register};
use super::Model;
use super::counterexample::Conflict;
use super::partition::Event;
use super::plan::to_u32;
use super::search::{ContinueCallback, MAX_REPORTED_STATES};
use crate::observe::history::{Operation, Outcome};
use crate::values::hash::content;
use crate::values::integer_map::IntegerMap;
use sim_checkers::minimal;

/// What an operation did to a register whose state has the type `S`. See [`Model::register_access`].
///
/// ```
/// use sim_core::check::linearizable::RegisterAccess;
///
/// // `swapped` is `None` if the request timed out.
/// fn compare_and_set(expected: u64, new: u64, swapped: Option<bool>) -> RegisterAccess<u64> {
///     match swapped {
///         Some(true) | None => RegisterAccess::Swap { expected, new },
///         Some(false) => RegisterAccess::Mismatch(expected),
///     }
/// }
/// assert_eq!(compare_and_set(1, 2, Some(false)), RegisterAccess::Mismatch(1));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum RegisterAccess<S> {
    /// It found exactly this state, and changed nothing.
    Read(S),
    /// It replaced any state with this one. A delete writes the empty state.
    Write(S),
    /// It is a compare-and-set that succeeded, or whose outcome is unknown.
    Swap {
        /// The only state in which the operation has an effect.
        expected: S,
        /// The state that it leaves.
        new: S,
    },
    /// It found any state except this one, and changed nothing, like a compare-and-set that failed.
    Mismatch(S),
}

/// An access whose states have been replaced by numbers.
type Access = RegisterAccess<usize>;

/// Whether some calls can be linearized.
pub(super) enum Decision {
    /// They can, in this order.
    Ordered(Vec<usize>),
    Violated,
    /// The search gave up after this many dead ends.
    Undecided(u64),
}

/// When the search gives up.
#[derive(Clone, Copy)]
pub(super) struct Limits<'a> {
    pub(super) dead_ends: u64,
    pub(super) should_continue: ContinueCallback<'a>,
}

/// The calls on one register, in order of invocation. The first call writes the initial value.
pub(super) struct RegisterHistory {
    calls: Vec<Call>,
    /// For each call except the first, the index of its operation in the history.
    operations: Vec<u32>,
    /// The number of distinct values.
    values: usize,
}

impl RegisterHistory {
    /// Translates the events of a key, and also returns the state that each value stands for. Returns `None` if an
    /// operation is not a register access.
    pub(super) fn of<M: Model>(
        key: &M::Key,
        events: &[Event],
        history: &[Operation<M::Operation, M::Result>],
    ) -> Option<(Self, Vec<M::State>)> {
        let (mut numbers, mut states) = (IntegerMap::default(), Vec::new());
        // If two states have the same hash, the history is left to the general search.
        let mut number = |state: M::State| {
            let hash = content(&state);
            if let Some(known) = numbers.get(hash) {
                return (states[known as usize] == state).then_some(known as usize);
            }
            numbers.insert(hash, to_u32(states.len()));
            states.push(state);
            Some(states.len() - 1)
        };
        let initial = Access::Write(number(M::initial(key))?);
        let mut calls = vec![Call { access: initial, invoked: 0, deadline: 1 }];
        let mut operations = Vec::new();
        for event in events {
            let Event::Invoked(position) = *event else { continue };
            let operation = &history[position as usize];
            // The history numbers its events from 1, and the initial write must come before all of them.
            let (result, deadline) = match (&operation.outcome, operation.ended) {
                (Outcome::Ok(result), Some(ended)) => (Some(result), ended.order + 1),
                _ => (None, NEVER),
            };
            let access = match M::register_access(&operation.request, result)? {
                RegisterAccess::Read(state) => Access::Read(number(state)?),
                RegisterAccess::Write(state) => Access::Write(number(state)?),
                RegisterAccess::Swap { expected, new } if expected == new => {
                    Access::Read(number(new)?)
                }
                RegisterAccess::Swap { expected, new } => {
                    Access::Swap { expected: number(expected)?, new: number(new)? }
                }
                RegisterAccess::Mismatch(state) => Access::Mismatch(number(state)?),
            };
            calls.push(Call { access, invoked: operation.invoked.order + 1, deadline });
            operations.push(position);
        }
        Some((Self { calls, operations, values: states.len() }, states))
    }

    /// Decides whether the whole history is linearizable.
    pub(super) fn decide(&self, limits: Limits<'_>) -> Decision {
        self.decide_calls(self.calls.clone(), limits)
    }

    /// Converts an order of calls to the indexes of their operations in the history.
    pub(super) fn operations(&self, order: &[usize]) -> Vec<u32> {
        order[1..].iter().map(|call| self.operations[call - 1]).collect()
    }

    /// Locates the violation in a history that has one. Every prefix of a linearizable history is linearizable, so a
    /// binary search finds the shortest prefix that is not.
    pub(super) fn first_conflict(&self, limits: Limits<'_>) -> Conflict<usize> {
        let mut returns: Vec<usize> =
            (1..self.calls.len()).filter(|&call| self.calls[call].is_required()).collect();
        returns.sort_unstable_by_key(|&call| self.calls[call].deadline);
        let (mut low, mut high) = (0, returns.len() - 1);
        while low < high {
            let middle = low.midpoint(high);
            match self.decide_calls(self.before(self.calls[returns[middle]].deadline + 1), limits) {
                Decision::Violated => high = middle,
                Decision::Ordered(_) | Decision::Undecided(_) => low = middle + 1,
            }
        }
        let (due, end) = (self.operations[returns[high] - 1], self.calls[returns[high]].deadline);
        let Decision::Ordered(order) = self.decide_calls(self.before(end), limits) else {
            return Conflict { due, order: Vec::new(), states: Vec::new() };
        };
        let last = order.iter().rev().find_map(|&call| self.calls[call].written());
        let others = self.values_at(end, limits).filter(|&value| Some(value) != last);
        let states = last.into_iter().chain(others).take(MAX_REPORTED_STATES).collect();
        Conflict { due, order: self.operations(&order), states }
    }

    /// Returns `due` and a minimal set of earlier operations whose zones conflict with it, even if the outcomes of all
    /// other operations were unknown. Returns only `due` if it takes a search to prove the violation.
    pub(super) fn window(&self, due: u32) -> Vec<u32> {
        let due = 1 + self.operations.binary_search(&due).expect("the operation is on this key");
        let calls = self.before(self.calls[due].deadline + 1);
        let conflicts = |others: &[usize]| {
            let mut relaxed: Vec<Call> =
                calls.iter().map(|&call| Call { deadline: NEVER, ..call }).collect();
            others.iter().chain(&[0, due]).for_each(|&call| relaxed[call] = calls[call]);
            Register::new(relaxed, self.values).is_none_or(|it| zones::Zones::of(&it).is_none())
        };
        let others: Vec<usize> =
            (1..calls.len()).filter(|&call| call != due && calls[call].is_required()).collect();
        let mut window =
            if conflicts(&others) { minimal::part(&others, conflicts) } else { Vec::new() };
        window.extend([0, due]);
        window.sort_unstable();
        self.operations(&window)
    }

    /// Yields recently written values that a read at the time `end` could return.
    fn values_at(&self, end: u64, limits: Limits<'_>) -> impl Iterator<Item = usize> {
        const MAX_CANDIDATES: usize = 16;
        let calls = self.before(end);
        let last_write = calls.iter().rfind(|call| call.is_required() && call.written().is_some());
        let since = last_write.map_or(0, |call| call.invoked);
        let mut candidates: Vec<usize> =
            calls.iter().filter(|call| call.deadline > since).filter_map(Call::written).collect();
        candidates.sort_unstable();
        candidates.dedup();
        candidates.into_iter().rev().take(MAX_CANDIDATES).filter(move |&value| {
            let read = Call { access: Access::Read(value), invoked: end, deadline: end + 1 };
            let calls = [&calls[..], &[read]].concat();
            matches!(self.decide_calls(calls, limits), Decision::Ordered(_))
        })
    }

    /// Returns the calls as they were known just before the time `end`.
    fn before(&self, end: u64) -> Vec<Call> {
        let invoked = self.calls.iter().take_while(|call| call.invoked < end);
        invoked
            .map(|&call| if call.deadline < end { call } else { Call { deadline: NEVER, ..call } })
            .collect()
    }

    fn decide_calls(&self, calls: Vec<Call>, limits: Limits<'_>) -> Decision {
        let Some(register) = Register::new(calls, self.values) else { return Decision::Violated };
        let Some(zones) = zones::Zones::of(&register) else { return Decision::Violated };
        let decision = if register.has_choices() {
            search::run(&register, &zones, limits)
        } else {
            Decision::Ordered(zones.order())
        };
        match decision {
            Decision::Ordered(order) => Decision::Ordered(register.complete(&order)),
            other => other,
        }
    }
}
