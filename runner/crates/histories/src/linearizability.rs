//! Checks the built-in data types for linearizability.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::check::linearizable::{Checker, Counterexample, Verdict as CheckerVerdict};

use super::initial::InitialValues;
use super::model::Model;
use super::objects::{self, BuiltInModel};
use super::order;
use super::symbols::Symbol;
use super::verdict::{FormattedOperation, ShouldContinue, Verdict, ViolationExplanation};
use super::{Call, HistoryError, RecordedHistory, minimise};

/// Checks whether a history is linearizable. `budget` limits the number of states that each search may explore. Updates
/// `initial` to the initial values that were assumed in reaching the verdict.
pub(crate) fn check(
    recorded: &RecordedHistory,
    model: Model,
    initial: &mut InitialValues,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Result<Verdict, HistoryError> {
    loop {
        let history = objects::history(recorded, &recorded.calls, model, initial)?;
        if let Some((index, value)) = objects::garbage(&history).next() {
            return Ok(Verdict::Violated(ViolationExplanation::of_garbage(recorded, index, value)));
        }
        if let Some((read, add)) = objects::missing(&history).first() {
            return Ok(Verdict::Violated(ViolationExplanation::of_missing(recorded, *read, *add)));
        }
        let found =
            match Checker::<BuiltInModel>::new(budget).check_while(&history, should_continue) {
                CheckerVerdict::Linearizable => return Ok(Verdict::Holds),
                CheckerVerdict::Unknown { .. } => return Ok(Verdict::Exhausted),
                CheckerVerdict::Violated(found) => found,
            };
        // Before reporting a violation, check whether the history passes with different initial values.
        if !try_other_initial_values(recorded, model, initial, budget, should_continue)? {
            let stuck = history.operations().iter().find(|it| it.id == found.stuck.id);
            let object = stuck.map_or(Symbol::NIL, |operation| operation.request.key.name());
            let about = (model, &*initial, object);
            return Ok(Verdict::Violated(explanation(recorded, about, &found, should_continue)));
        }
    }
}

/// Returns the calls that took effect in a valid order, or `None` if the search finds none.
pub(crate) fn order(
    recorded: &RecordedHistory,
    model: Model,
    initial: &InitialValues,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Result<Option<Vec<FormattedOperation>>, HistoryError> {
    let history = objects::history(recorded, &recorded.calls, model, initial)?;
    let order = Checker::<BuiltInModel>::new(budget).linearization(&history, should_continue);
    Ok(order.map(|order| {
        // A `drain` is one operation for each element, and is listed where it removes the last one.
        let mut listed = BTreeSet::new();
        let calls = order.iter().rev().map(|&it| history.operations()[it].id.number as usize);
        let calls: Vec<usize> = calls.filter(|&call| listed.insert(call)).collect();
        calls.into_iter().rev().flat_map(|call| recorded.format_operations(vec![call])).collect()
    }))
}

/// Explains why the operations on `object` are not linearizable, using a minimal counterexample if one can be found.
fn explanation(
    recorded: &RecordedHistory,
    (model, initial, object): (Model, &InitialValues, Symbol),
    found: &Counterexample,
    should_continue: ShouldContinue<'_>,
) -> ViolationExplanation {
    match minimise::minimal_violation(recorded, (model, initial), object, should_continue) {
        Some((indexes, found)) => {
            ViolationExplanation::of_object(recorded, (model, object), &found, Some(indexes))
        }
        None => ViolationExplanation::of_object(recorded, (model, object), found, None),
    }
}

/// Returns every invalid read in the history. Also returns one violation for each object that has no invalid reads but
/// is still not linearizable.
pub(crate) fn anomalies(
    recorded: &RecordedHistory,
    model: Model,
    initial: &InitialValues,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Result<Vec<ViolationExplanation>, HistoryError> {
    let mut objects: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
    for (index, call) in recorded.calls.iter().enumerate() {
        let single = recorded.decode_single(call).map_err(|error| call.error(recorded, error))?;
        objects.entry(single.object).or_default().push(index);
    }
    let mut all = Vec::new();
    for (object, indexes) in objects {
        let mut calls: Vec<Call> = indexes.iter().map(|index| recorded.calls[*index]).collect();
        order::rearrange(&mut calls, |moment| moment);
        let history = objects::history(recorded, &calls, model, initial)?;
        let before = all.len();
        let garbage = objects::garbage(&history);
        all.extend(
            garbage.map(|(at, it)| ViolationExplanation::of_garbage(recorded, indexes[at], it)),
        );
        let missing = objects::missing(&history).into_iter();
        all.extend(missing.map(|(read, add)| {
            ViolationExplanation::of_missing(recorded, indexes[read], indexes[add])
        }));
        if all.len() > before {
            continue;
        }
        let verdict = Checker::<BuiltInModel>::new(budget).check_while(&history, should_continue);
        if let CheckerVerdict::Violated(found) = verdict {
            let found = minimise::with_original_indexes(found, &indexes);
            all.push(explanation(recorded, (model, initial, object), &found, should_continue));
        }
    }
    Ok(all)
}

/// Rechecks each non-linearizable register with its other possible initial values. Returns `true` if this made at least
/// one register linearizable.
fn try_other_initial_values(
    recorded: &RecordedHistory,
    model: Model,
    initial: &mut InitialValues,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Result<bool, HistoryError> {
    let possible = std::mem::take(&mut initial.candidates);
    let mut calls: BTreeMap<Symbol, Vec<Call>> = BTreeMap::new();
    for call in recorded.calls.iter().filter(|_| !possible.is_empty()) {
        let single = recorded.decode_single(call).map_err(|error| call.error(recorded, error))?;
        if possible.contains_key(&single.object) {
            calls.entry(single.object).or_default().push(*call);
        }
    }
    let mut is_changed = false;
    for (register, values) in possible {
        let Some(calls) = calls.get_mut(&register) else { continue };
        order::rearrange(calls, |moment| moment);
        let holds = |initial: &InitialValues| {
            let history = objects::history(recorded, calls, model, initial)?;
            Ok::<bool, HistoryError>(
                Checker::<BuiltInModel>::new(budget).check_while(&history, should_continue)
                    == CheckerVerdict::Linearizable,
            )
        };
        if holds(initial)? {
            continue;
        }
        for value in values {
            initial.set(register, value);
            if holds(initial)? {
                is_changed = true;
                break;
            }
            initial.set(register, Symbol::NIL);
        }
    }
    Ok(is_changed)
}
