//! Builds self-contained counterexamples for locks and queues.
//!
//! A lock operation only shows whether the lock was free or held, so a few operations prove nothing without their
//! predecessors. However, a valid order stays valid if a matching acquire and release, or all operations on one queue
//! element, are removed. Such groups are therefore removed for as long as the rest is still not linearizable.

use std::collections::BTreeMap;

use sim_core::check::linearizable::{Checker, Counterexample, Verdict};
use sim_core::check::minimal;

use super::initial::InitialValues;
use super::model::Model;
use super::objects::{self, BuiltInModel};
use super::order;
use super::symbols::Symbol;
use super::verdict::ShouldContinue;
use super::{Call, CallResult, Outcome, RecordedHistory};

/// Returns the indexes of a minimal non-linearizable subset of the calls on `object`, and its counterexample.
pub(crate) fn part(
    recorded: &RecordedHistory,
    (model, initial): (Model, &InitialValues),
    object: Symbol,
    goes_on: ShouldContinue<'_>,
) -> Option<(Vec<usize>, Counterexample)> {
    let mut units = match model {
        Model::Mutex => holds(recorded, object)?,
        Model::FifoQueue => elements(recorded, object)?,
        _ => return None,
    };
    // A violation is usually detected soon after its cause, so try the latest groups first.
    let last = |unit: &Vec<usize>| unit.last().map(|index| recorded.calls[*index].invoked);
    units.sort_by_key(|unit| std::cmp::Reverse(last(unit)));
    let judged = |units: &[&Vec<usize>]| {
        let mut indexes: Vec<usize> = units.iter().copied().flatten().copied().collect();
        indexes.sort_unstable();
        let mut calls: Vec<Call> = indexes.iter().map(|index| recorded.calls[*index]).collect();
        order::rearrange(&mut calls, |moment| moment);
        let history = objects::history(recorded, &calls, model, initial).ok()?;
        match Checker::<BuiltInModel>::new(BUDGET).check_while(&history, goes_on) {
            Verdict::Violated(found) => Some((indexes, found)),
            _ => None,
        }
    };
    let all: Vec<&Vec<usize>> = units.iter().collect();
    let kept = minimal::part(&all, |units| !goes_on() || judged(units).is_some());
    let (indexes, found) = judged(&kept)?;
    let found = named(found, &indexes);
    Some((indexes, found))
}

/// Translates the call indexes in a counterexample from a subset back to the full history.
pub(crate) fn named(mut found: Counterexample, indexes: &[usize]) -> Counterexample {
    for entry in found.window.iter_mut().chain([&mut found.stuck]) {
        let index = indexes[entry.id.number as usize];
        entry.id.number = u32::try_from(index).expect("fewer than 2^32 operations");
    }
    found
}

/// The maximum number of search states per subset. A subset that needs more does not count as a proof.
const BUDGET: u64 = 10_000;

/// Groups each acquire with its release. Returns `None` if a process releases a lock that it did not acquire, since the
/// pairing is then unknown.
fn holds(recorded: &RecordedHistory, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut holds: Vec<Vec<usize>> = Vec::new();
    let mut held: BTreeMap<u32, usize> = BTreeMap::new();
    for (index, call) in recorded.calls.iter().enumerate() {
        let single = recorded.single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        if single.function == "acquire" {
            held.insert(call.process, holds.len());
            holds.push(vec![index]);
        } else {
            holds[held.remove(&call.process)?].push(index);
        }
    }
    Some(holds)
}

/// Groups a queue's operations by element. Returns `None` if it is unknown which element a dequeue removed.
fn elements(recorded: &RecordedHistory, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut elements: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
    for (index, call) in recorded.calls.iter().enumerate() {
        let single = recorded.single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        let element = match (single.function, single.found) {
            ("enqueue", _) => single.given,
            (_, CallResult::Value(found)) if call.outcome == Outcome::Ok => found,
            _ => return None,
        };
        elements.entry(element).or_default().push(index);
    }
    Some(elements.into_values().collect())
}
