//! Enumerates the operations that can be linearized next, and applies them to a state.

use std::cell::Cell;

use super::Model;
use super::bits::contains_bit;
use super::plan::{OptionalOperation, PendingOperation, SearchPlan};
use crate::observe::history::{Operation, Outcome};

/// The input of a linearizability search: a history's operations, and the plan that indexes them for one key.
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
    /// The operation's bit in a configuration.
    pub(super) bit: usize,
    pub(super) required: bool,
    /// The bit of an identical, earlier operation, which must be linearized before this one.
    duplicate_of: Option<usize>,
}

impl CandidateOperation {
    /// Whether this operation can be linearized next, after those in `placed` and `more`.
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

    /// Returns the `number`th operation that is pending at a return, starting with the one that returns. If there are
    /// too few, the error is `number` minus their count.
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

    /// Returns the optional operation at the given index as a candidate. Its bit follows those of the required
    /// operations.
    pub(super) fn optional(&self, index: usize) -> CandidateOperation {
        let OptionalOperation { operation, duplicate_of, .. } = self.plan.optional()[index];
        let first = self.plan.slot_words() * 64;
        let duplicate_of = duplicate_of.map(|duplicate_of| first + duplicate_of as usize);
        CandidateOperation { operation, bit: first + index, required: false, duplicate_of }
    }

    /// Whether an optional operation is interchangeable with others at the given return.
    pub(super) fn is_interchangeable(&self, index: usize, event: usize) -> bool {
        self.plan.optional()[index].interchangeable_from as usize <= event
    }

    /// The candidates whose result or effect can depend on earlier operations.
    pub(super) fn observers(&self, event: usize) -> impl Iterator<Item = CandidateOperation> {
        let open = (0..).map_while(move |number| self.required(event, number).ok());
        let optional_ops = self.plan.observers_at(event).iter();
        open.chain(optional_ops.map(|&index| self.optional(index as usize)))
    }

    /// Returns the state after applying a candidate. Returns `None` if a required operation would not produce its
    /// recorded result, or if an optional operation would have no effect.
    pub(super) fn after(&self, state: &M::State, choice: CandidateOperation) -> Option<M::State> {
        if choice.required {
            return self.apply_required(state, choice.operation);
        }
        let (after, _) = self.apply(state, choice.operation);
        (after != *state).then_some(after)
    }

    /// The state after a required operation, if it returns its recorded result.
    pub(super) fn apply_required(&self, state: &M::State, operation: u32) -> Option<M::State> {
        let (after, result) = self.apply(state, operation);
        match &self.get(operation).outcome {
            Outcome::Ok(recorded) => (*recorded == result).then_some(after),
            Outcome::Refused | Outcome::Unknown => None,
        }
    }

    /// Whether an operation observes the change from `before` to `after`: it is valid in state `after`, and would have
    /// a different effect or result in state `before`.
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
        M::is_read(&self.get(operation).asked)
    }

    pub(super) fn overwrites(&self, operation: u32) -> bool {
        M::overwrites(&self.get(operation).asked)
    }

    pub(super) fn apply(&self, state: &M::State, operation: u32) -> (M::State, M::Result) {
        self.steps.set(self.steps.get() + 1);
        M::apply(state, &self.get(operation).asked)
    }

    fn get(&self, operation: u32) -> &Operation<M::Operation, M::Result> {
        &self.operations[operation as usize]
    }
}
