//! Locks and queues: operations that prove a violation by themselves.
//!
//! Each operation on a lock tells only that it was free or held then, so a few of them tell nothing without those before.
//! But an order of all operations is one without any lock that was taken and given back, or without any element of a
//! queue. So these are left out one after another, as long as the rest has no order.

use std::collections::BTreeMap;

use sim_core::check::linearizable::{Checker, Counterexample, Verdict};
use sim_core::check::minimal;

use super::initial::Initial;
use super::model::Model;
use super::objects::{self, Objects};
use super::order;
use super::symbols::Symbol;
use super::verdict::GoesOn;
use super::{Call, Found, Outcome, Recorded};

/// Such a part of the operations on an object that has no order, by their places in the history, with the counterexample for
/// it.
pub(crate) fn part(
    recorded: &Recorded,
    (model, initial): (Model, &Initial),
    object: Symbol,
    goes_on: GoesOn<'_>,
) -> Option<(Vec<usize>, Counterexample)> {
    let mut units = match model {
        Model::Mutex => holds(recorded, object)?,
        Model::FifoQueue => elements(recorded, object)?,
        _ => return None,
    };
    // A violation is found soon after the operations that cause it, so the latest come first.
    let last = |unit: &Vec<usize>| unit.last().map(|place| recorded.calls[*place].invoked);
    units.sort_by_key(|unit| std::cmp::Reverse(last(unit)));
    let judged = |units: &[&Vec<usize>]| {
        let mut places: Vec<usize> = units.iter().copied().flatten().copied().collect();
        places.sort_unstable();
        let mut calls: Vec<Call> = places.iter().map(|place| recorded.calls[*place]).collect();
        order::rearrange(&mut calls, |moment| moment);
        let history = objects::history(recorded, &calls, model, initial).ok()?;
        match Checker::<Objects>::new(BUDGET).check_while(&history, goes_on) {
            Verdict::Violated(found) => Some((places, found)),
            _ => None,
        }
    };
    let all: Vec<&Vec<usize>> = units.iter().collect();
    let kept = minimal::part(&all, |units| !goes_on() || judged(units).is_some());
    let (places, found) = judged(&kept)?;
    let found = named(found, &places);
    Some((places, found))
}

/// A counterexample among some calls, with the places that these have in the history.
pub(crate) fn named(mut found: Counterexample, places: &[usize]) -> Counterexample {
    for entry in found.window.iter_mut().chain([&mut found.stuck]) {
        let place = places[entry.id.number as usize];
        entry.id.number = u32::try_from(place).expect("fewer than 2^32 operations");
    }
    found
}

/// How many configurations a part may take. If one needs more, it is no proof.
const BUDGET: u64 = 10_000;

/// The operations by which each process held a lock: it acquired it, and released it. `None` if a process released what it
/// had not acquired: then these belong together in another way.
fn holds(recorded: &Recorded, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut holds: Vec<Vec<usize>> = Vec::new();
    let mut held: BTreeMap<u32, usize> = BTreeMap::new();
    for (place, call) in recorded.calls.iter().enumerate() {
        let single = recorded.single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        if single.function == "acquire" {
            held.insert(call.process, holds.len());
            holds.push(vec![place]);
        } else {
            holds[held.remove(&call.process)?].push(place);
        }
    }
    Some(holds)
}

/// The operations on each element of a queue. `None` if one may have taken any of them.
fn elements(recorded: &Recorded, object: Symbol) -> Option<Vec<Vec<usize>>> {
    let mut elements: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
    for (place, call) in recorded.calls.iter().enumerate() {
        let single = recorded.single(call).ok()?;
        if single.object != object || call.outcome == Outcome::Failed {
            continue;
        }
        let element = match (single.function, single.found) {
            ("enqueue", _) => single.given,
            (_, Found::Value(found)) if call.outcome == Outcome::Ok => found,
            _ => return None,
        };
        elements.entry(element).or_default().push(place);
    }
    Some(elements.into_values().collect())
}
