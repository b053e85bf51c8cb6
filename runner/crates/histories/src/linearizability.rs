//! Checks the built-in data types for linearizability.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::history::History;
use sim_core::internal::check::linearizable::{Checker, Counterexample, Verdict as CheckerVerdict};

use super::initial::InitialValues;
use super::model::Model;
use super::objects::{self, BuiltInModel, Invocation, Response};
use super::symbols::Symbol;
use super::verdict::{FormattedOperation, ShouldContinue, Verdict, ViolationExplanation};
use super::{Call, HistoryError, RecordedHistory, minimise};

/// The linearizability checks of one history, which may differ in the initial values of its registers.
pub(crate) struct LinearizabilityChecker<'a> {
    recorded: &'a RecordedHistory,
    model: Model,
    /// The number of states that each search may explore.
    budget: u64,
    should_continue: ShouldContinue<'a>,
    /// The result if every register starts as `nil`, once it is known. That is the convention, and usually also what is
    /// inferred after a violation.
    from_nil: Option<Attempt>,
}

/// The result of checking a history with one choice of initial values.
#[derive(Clone)]
enum Attempt {
    Final(Verdict),
    /// The search found no order, but might find one with other initial values.
    Unordered(ViolationExplanation),
}

impl<'a> LinearizabilityChecker<'a> {
    pub(crate) const fn new(
        recorded: &'a RecordedHistory,
        model: Model,
        budget: u64,
        should_continue: ShouldContinue<'a>,
    ) -> Self {
        Self { recorded, model, budget, should_continue, from_nil: None }
    }

    /// Checks whether the history is linearizable. Updates `initial` to the initial values that were assumed in reaching
    /// the verdict.
    pub(crate) fn check(&mut self, initial: &mut InitialValues) -> Result<Verdict, HistoryError> {
        loop {
            let attempt = match &self.from_nil {
                _ if !initial.are_nil() => self.attempt(initial)?,
                Some(known) => known.clone(),
                None => {
                    let attempt = self.attempt(initial)?;
                    self.from_nil.insert(attempt).clone()
                }
            };
            match attempt {
                Attempt::Final(verdict) => return Ok(verdict),
                Attempt::Unordered(_) if self.try_other_initial_values(initial)? => {}
                Attempt::Unordered(explanation) => return Ok(Verdict::Violated(explanation)),
            }
        }
    }

    fn attempt(&self, initial: &InitialValues) -> Result<Attempt, HistoryError> {
        let recorded = self.recorded;
        if !(self.should_continue)() {
            return Ok(Attempt::Final(Verdict::Exhausted));
        }
        let history = objects::history(recorded, &recorded.calls, self.model, initial)?;
        if let Some(invalid) = self.invalid_reads(&history, |call| call).next() {
            return Ok(Attempt::Final(Verdict::Violated(invalid)));
        }
        Ok(match self.search(&history) {
            CheckerVerdict::Linearizable => Attempt::Final(Verdict::Holds),
            CheckerVerdict::Unknown { .. } => Attempt::Final(Verdict::Exhausted),
            CheckerVerdict::Violated(found) => {
                let operations = history.operations();
                let stuck = operations.partition_point(|it| it.id.number < found.stuck.id.number);
                let object = operations[stuck].request.key.name();
                Attempt::Unordered(self.explanation(initial, object, &found))
            }
        })
    }

    fn search(&self, history: &History<Invocation, Response>) -> CheckerVerdict {
        Checker::<BuiltInModel>::new(self.budget).check_while(history, self.should_continue)
    }

    /// Explains the reads that are invalid in every order. `index` finds a request number among the recorded calls.
    fn invalid_reads(
        &self,
        history: &History<Invocation, Response>,
        index: impl Fn(usize) -> usize + Copy,
    ) -> impl Iterator<Item = ViolationExplanation> {
        let recorded = self.recorded;
        let garbage = objects::garbage(history).map(move |(read, value)| {
            ViolationExplanation::of_garbage(recorded, index(read), value)
        });
        let missing =
            (self.model == Model::Set).then_some(history).into_iter().flat_map(objects::missing);
        garbage.chain(missing.map(move |(read, add)| {
            ViolationExplanation::of_missing(recorded, index(read), index(add))
        }))
    }

    /// Returns the calls that took effect in a valid order, or `None` if the search finds none.
    pub(crate) fn order(
        &self,
        initial: &InitialValues,
    ) -> Result<Option<Vec<FormattedOperation>>, HistoryError> {
        let recorded = self.recorded;
        let history = objects::history(recorded, &recorded.calls, self.model, initial)?;
        let order =
            Checker::<BuiltInModel>::new(self.budget).linearization(&history, self.should_continue);
        Ok(order.map(|order| {
            // A `drain` is one operation for each element, and is listed where it removes the last one.
            let mut listed = BTreeSet::new();
            let calls = order.iter().rev().map(|&it| history.operations()[it].id.number as usize);
            let calls: Vec<usize> = calls.filter(|&call| listed.insert(call)).collect();
            calls
                .into_iter()
                .rev()
                .flat_map(|call| recorded.format_operations(vec![call]))
                .collect()
        }))
    }

    /// Explains why the operations on `object` are not linearizable, using a minimal counterexample if one can be found.
    fn explanation(
        &self,
        initial: &InitialValues,
        object: Symbol,
        found: &Counterexample,
    ) -> ViolationExplanation {
        let Self { recorded, model, should_continue, .. } = *self;
        match minimise::minimal_violation(recorded, (model, initial), object, should_continue) {
            Some((indexes, found)) => {
                ViolationExplanation::of_object(recorded, (model, object), &found, Some(indexes))
            }
            None => ViolationExplanation::of_object(recorded, (model, object), found, None),
        }
    }

    /// Returns every invalid read in the history. Also returns one violation for each object that has no invalid reads
    /// but is still not linearizable. If the check is cancelled, returns what it has found so far.
    pub(crate) fn anomalies(
        &self,
        initial: &InitialValues,
    ) -> Result<Vec<ViolationExplanation>, HistoryError> {
        let mut all = Vec::new();
        for (object, indexes) in self.calls_by_object(|_| true)? {
            if !(self.should_continue)() {
                break;
            }
            let history = self.history_of(&indexes, initial)?;
            let before = all.len();
            let invalid = self.invalid_reads(&history, |call| indexes[call]);
            all.extend(invalid.take_while(|_| (self.should_continue)()));
            if all.len() == before
                && let CheckerVerdict::Violated(found) = self.search(&history)
            {
                let found = minimise::with_original_indexes(found, &indexes);
                all.push(self.explanation(initial, object, &found));
            }
        }
        Ok(all)
    }

    /// Rechecks each non-linearizable register with its other possible initial values. Returns `true` if this made at
    /// least one register linearizable.
    fn try_other_initial_values(&self, initial: &mut InitialValues) -> Result<bool, HistoryError> {
        let candidates = std::mem::take(&mut initial.candidates);
        if candidates.is_empty() {
            return Ok(false);
        }
        let mut is_changed = false;
        for (register, indexes) in self.calls_by_object(|it| candidates.contains_key(&it))? {
            let holds = |initial: &InitialValues| {
                let history = self.history_of(&indexes, initial)?;
                Ok::<bool, HistoryError>(self.search(&history) == CheckerVerdict::Linearizable)
            };
            if holds(initial)? {
                continue;
            }
            for value in &candidates[&register] {
                initial.set(register, *value);
                if holds(initial)? {
                    is_changed = true;
                    break;
                }
                initial.set(register, Symbol::NIL);
            }
        }
        Ok(is_changed)
    }

    /// Returns the indexes of the calls on each object for which `is_wanted` returns `true`.
    fn calls_by_object(
        &self,
        is_wanted: impl Fn(Symbol) -> bool,
    ) -> Result<BTreeMap<Symbol, Vec<usize>>, HistoryError> {
        let recorded = self.recorded;
        let mut objects: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
        for (index, call) in recorded.calls.iter().enumerate() {
            let single =
                recorded.decode_single(call).map_err(|error| call.error(recorded, error))?;
            if is_wanted(single.object) {
                objects.entry(single.object).or_default().push(index);
            }
        }
        Ok(objects)
    }

    fn history_of(
        &self,
        indexes: &[usize],
        initial: &InitialValues,
    ) -> Result<History<Invocation, Response>, HistoryError> {
        let calls: Vec<Call> = indexes.iter().map(|index| self.recorded.calls[*index]).collect();
        objects::history(self.recorded, &calls, self.model, initial)
    }
}
