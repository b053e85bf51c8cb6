//! Enumerates the operations that can be linearized next, and applies them to a state.

use std::cell::Cell;

use super::Model;
use super::bits::contains_bit;
use super::plan::{OptionalOperation, PendingOperation, SearchPlan};
use crate::observe::history::{Operation, Outcome};

/// The input to a linearizability search. It consists of the operations in a history, and a precomputed index (the
/// plan) of the operations on the key being checked.
pub(super) struct SearchInput<'a, M: Model> {
    pub(super) plan: &'a SearchPlan,
    operations: &'a [Operation<M::Operation, M::Result>],
    /// Counts the calls to [`Model::apply`], which dominate the running time.
    steps: Cell<u64>,
}

/// A candidate for the next operation in the linearization.
#[derive(Clone, Copy)]
pub(super) struct CandidateOperation {
    pub(super) operation: u32,
    /// The position of this operation in the bit set that records which operations have been linearized.
    pub(super) bit: usize,
    pub(super) required: bool,
    /// If an earlier operation is identical to this one, the bit position of that operation. It must be linearized
    /// first.
    duplicate_of: Option<usize>,
}

impl CandidateOperation {
    /// Returns whether this operation can be linearized next, given that the operations in the bit set `placed`, and
    /// `more` if present, have already been linearized.
    #[inline]
    pub(super) fn is_available(self, placed: &[u64], more: Option<Self>) -> bool {
        let placed = |bit| contains_bit(placed, bit) || more.is_some_and(|more| more.bit == bit);
        !placed(self.bit) && self.duplicate_of.is_none_or(placed)
    }
}

impl<'a, M: Model> SearchInput<'a, M> {
    pub(super) fn new(
        plan: &'a SearchPlan,
        operations: &'a [Operation<M::Operation, M::Result>],
    ) -> Self {
        Self { plan, operations, steps: Cell::new(0) }
    }

    /// Returns the operation at index `number` among those pending at the return event `event`. Index 0 is the
    /// operation that is returning. If `number` is out of range, returns `Err` with `number` minus the number of
    /// pending operations.
    pub(super) fn required(
        &self,
        event: usize,
        number: usize,
    ) -> Result<CandidateOperation, usize> {
        let open = self.plan.open(event);
        let &PendingOperation { operation, slot } =
            open.get(number).ok_or_else(|| number - open.len())?;
        Ok(CandidateOperation { operation, bit: slot as usize, required: true, duplicate_of: None })
    }

    /// Returns the optional operation at the given index as a candidate. In the bit set of linearized operations,
    /// optional operations come after all the required operations.
    pub(super) fn optional(&self, index: usize) -> CandidateOperation {
        let OptionalOperation { operation, duplicate_of, .. } = self.plan.optional()[index];
        let first = self.plan.slot_words() * 64;
        let duplicate_of = duplicate_of.map(|duplicate_of| first + duplicate_of as usize);
        CandidateOperation { operation, bit: first + index, required: false, duplicate_of }
    }

    /// Returns whether the optional operation at `index` is interchangeable with other optional operations at the
    /// return event `event`.
    pub(super) fn is_interchangeable(&self, index: usize, event: usize) -> bool {
        self.plan.optional()[index].interchangeable_from as usize <= event
    }

    /// Returns the operations that might observe a state change at the return event `event`. These are all the pending
    /// required operations, and the optional operations that are not blind writes.
    pub(super) fn observers(&self, event: usize) -> impl Iterator<Item = CandidateOperation> {
        let open = (0..).map_while(move |number| self.required(event, number).ok());
        let optional_ops = self.plan.observers_at(event).iter();
        open.chain(optional_ops.map(|&index| self.optional(index as usize)))
    }

    /// Returns the state after applying a candidate. Returns `None` if a required operation would not produce its
    /// recorded result, or if an optional operation would have no effect.
    #[inline(always)]
    pub(super) fn after(&self, state: &M::State, choice: CandidateOperation) -> Option<M::State> {
        if choice.required {
            return self.apply_required(state, choice.operation);
        }
        let (after, _) = self.apply(state, choice.operation);
        (after != *state).then_some(after)
    }

    /// Applies a required operation to `state` and returns the new state, or `None` if the operation's result differs
    /// from the result recorded in the history.
    #[inline(always)]
    pub(super) fn apply_required(&self, state: &M::State, operation: u32) -> Option<M::State> {
        let (after, result) = self.apply(state, operation);
        match &self.get(operation).outcome {
            Outcome::Ok(recorded) => (*recorded == result).then_some(after),
            Outcome::Refused | Outcome::Unknown => None,
        }
    }

    /// Returns whether an operation observes the state change from `before` to `after`. It does so if it is valid in
    /// state `after`, and would have a different effect or result in state `before`.
    pub(super) fn observes(
        &self,
        choice: CandidateOperation,
        before: &M::State,
        after: &M::State,
    ) -> bool {
        if self.overwrites(choice.operation) {
            return false;
        }
        let seen = self.after(after, choice);
        seen.is_some() && seen != self.after(before, choice)
    }

    /// The number of times that an operation was applied to a state.
    pub(super) fn steps(&self) -> u64 {
        self.steps.get()
    }

    pub(super) fn is_read(&self, operation: u32) -> bool {
        M::is_read(&self.get(operation).request)
    }

    pub(super) fn overwrites(&self, operation: u32) -> bool {
        M::overwrites(&self.get(operation).request)
    }

    pub(super) fn apply(&self, state: &M::State, operation: u32) -> (M::State, M::Result) {
        self.steps.set(self.steps.get() + 1);
        M::apply(state, &self.get(operation).request)
    }

    fn get(&self, operation: u32) -> &Operation<M::Operation, M::Result> {
        &self.operations[operation as usize]
    }
}
