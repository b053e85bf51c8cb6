//! Builds self-contained counterexamples for locks and queues.
//!
//! A lock operation only reveals whether the lock was free or held. The few operations around a violation therefore
//! prove nothing without the operations that came before them. However, certain groups of operations can be removed
//! from a linearizable history without making it non-linearizable: a matching acquire and release, or all operations on
//! one queue element. We keep removing such groups for as long as the remaining history is not linearizable. What is
//! left proves the violation.

use std::collections::BTreeMap;

use sim_core::internal::check::linearizable::{Checker, Counterexample, Verdict};
use sim_core::internal::check::minimal;

use super::initial::InitialValues;
use super::model::Model;
use super::objects::{self, BuiltInModel};
use super::symbols::Symbol;
use super::verdict::ShouldContinue;
use super::{Call, CallResult, Outcome, RecordedHistory};

/// Finds a minimal subset of the calls on `object` that is not linearizable. Returns the indexes of those calls, along
/// with a counterexample.
pub(crate) fn minimal_violation(
    recorded: &RecordedHistory,
    (model, initial): (Model, &InitialValues),
    object: Symbol,
    should_continue: ShouldContinue<'_>,
) -> Option<(Vec<usize>, Counterexample)> {
    let mut units = match model {
        Model::Mutex => lock_holds(recorded, object)?,
        Model::FifoQueue => elements(recorded, object)?,
        _ => return None,
    };
    // The cause of a violation is usually close to where it was detected, so sort the groups of calls with the most
    // recent first.
    let last = |unit: &Vec<usize>| unit.last().map(|index| recorded.calls[*index].invoked);
    units.sort_by_key(|unit| std::cmp::Reverse(last(unit)));
    let find_violation = |units: &[&Vec<usize>]| {
        let mut indexes: Vec<usize> = units.iter().copied().flatten().copied().collect();
        indexes.sort_unstable();
        let calls: Vec<Call> = indexes.iter().map(|index| recorded.calls[*index]).collect();
        let history = objects::history(recorded, &calls, model, initial).ok()?;
        match Checker::<BuiltInModel>::new(BUDGET).check_while(&history, should_continue) {
            Verdict::Violated(found) => Some((indexes, found)),
            _ => None,
        }
    };
    let all: Vec<&Vec<usize>> = units.iter().collect();
    let kept = minimal::part(&all, |units| !should_continue() || find_violation(units).is_some());
    let (indexes, found) = find_violation(&kept)?;
    let found = with_original_indexes(found, &indexes);
    Some((indexes, found))
}

/// Converts the call indexes in a counterexample so that they refer to the full history instead of the subset
/// `indexes`.
pub(crate) fn with_original_indexes(
    mut found: Counterexample,
    indexes: &[usize],
) -> Counterexample {
    for entry in found.window.iter_mut().chain([&mut found.stuck]) {
        let index = indexes[entry.id.number as usize];
        entry.id.number = u32::try_from(index).expect("fewer than 2^32 operations");
    }
    found
}

/// The maximum number of search states to visit when checking a subset of the calls. If the check exceeds this budget,
/// the subset is not used as a counterexample.
const BUDGET: u64 = 10_000;

/// Groups each acquire with its release. Returns `None` if a process releases a lock that it did not acquire, since the
/// pairing is then unknown.
fn lock_holds(recorded: &RecordedHistory, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut lock_holds: Vec<Vec<usize>> = Vec::new();
    let mut held: BTreeMap<u32, usize> = BTreeMap::new();
    for (index, call) in recorded.calls.iter().enumerate() {
        let single = recorded.decode_single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        if single.function == "acquire" {
            held.insert(call.process, lock_holds.len());
            lock_holds.push(vec![index]);
        } else {
            lock_holds[held.remove(&call.process)?].push(index);
        }
    }
    Some(lock_holds)
}

/// Groups a queue's operations by element. Returns `None` if it is unknown which element a dequeue removed.
fn elements(recorded: &RecordedHistory, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut elements: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
    for (index, call) in recorded.calls.iter().enumerate() {
        let single = recorded.decode_single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        let element = match (single.function, single.result) {
            ("enqueue", _) => single.argument,
            (_, CallResult::Value(found)) if call.outcome == Outcome::Ok => found,
            _ => return None,
        };
        elements.entry(element).or_default().push(index);
    }
    Some(elements.into_values().collect())
}
