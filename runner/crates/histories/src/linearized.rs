//! Whether the operations on objects are linearizable.

use std::collections::BTreeMap;

use sim_core::check::linearizable::{Checker, Counterexample, Verdict as Linearized};

use super::initial::Initial;
use super::model::Model;
use super::objects::{self, Objects};
use super::order;
use super::symbols::Symbol;
use super::verdict::{Explanation, GoesOn, Verdict};
use super::{Call, Recorded, Wrong, closed};

/// Judges a history. The budget is a number of configurations. Afterwards the first values are those of the verdict.
pub(crate) fn judge(
    recorded: &Recorded,
    model: Model,
    initial: &mut Initial,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Result<Verdict, Wrong> {
    loop {
        let history = objects::history(recorded, &recorded.calls, model, initial)?;
        if let Some((place, value)) = objects::garbage(&history).next() {
            return Ok(Verdict::Violated(Explanation::of_garbage(recorded, place, value)));
        }
        if let Some((read, add)) = objects::missing(&history).first() {
            return Ok(Verdict::Violated(Explanation::of_missing(recorded, *read, *add)));
        }
        let found = match Checker::<Objects>::new(budget).check_while(&history, goes_on) {
            Linearized::Linearizable => return Ok(Verdict::Holds),
            Linearized::Unknown { .. } => return Ok(Verdict::Exhausted),
            Linearized::Violated(found) => found,
        };
        // The registers may have held something else at first.
        if !try_others(recorded, model, initial, budget, goes_on)? {
            let stuck = history.operations().iter().find(|it| it.id == found.stuck.id);
            let object = stuck.map_or(Symbol::NIL, |operation| operation.asked.key.name());
            let about = (model, &*initial, object);
            return Ok(Verdict::Violated(explanation(recorded, about, &found, goes_on)));
        }
    }
}

/// The operations on an object that prove a violation.
fn explanation(
    recorded: &Recorded,
    (model, initial, object): (Model, &Initial, Symbol),
    found: &Counterexample,
    goes_on: GoesOn<'_>,
) -> Explanation {
    match closed::part(recorded, (model, initial), object, goes_on) {
        Some((places, found)) => {
            Explanation::of_object(recorded, (model, object), &found, Some(places))
        }
        None => Explanation::of_object(recorded, (model, object), found, None),
    }
}

/// All wrong reads, and a violation of each object that has one besides.
pub(crate) fn anomalies(
    recorded: &Recorded,
    model: Model,
    initial: &Initial,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Result<Vec<Explanation>, Wrong> {
    let mut objects: BTreeMap<Symbol, Vec<usize>> = BTreeMap::new();
    for (place, call) in recorded.calls.iter().enumerate() {
        let single = recorded.single(call).map_err(|misfit| call.wrong(misfit))?;
        objects.entry(single.object).or_default().push(place);
    }
    let mut all = Vec::new();
    for (object, places) in objects {
        let mut calls: Vec<Call> = places.iter().map(|place| recorded.calls[*place]).collect();
        order::rearrange(&mut calls, |moment| moment);
        let history = objects::history(recorded, &calls, model, initial)?;
        let before = all.len();
        let garbage = objects::garbage(&history);
        all.extend(garbage.map(|(at, it)| Explanation::of_garbage(recorded, places[at], it)));
        let missing = objects::missing(&history).into_iter();
        all.extend(
            missing.map(|(read, add)| Explanation::of_missing(recorded, places[read], places[add])),
        );
        if all.len() > before {
            continue;
        }
        let verdict = Checker::<Objects>::new(budget).check_while(&history, goes_on);
        if let Linearized::Violated(found) = verdict {
            let found = closed::named(found, &places);
            all.push(explanation(recorded, (model, initial, object), &found, goes_on));
        }
    }
    Ok(all)
}

/// Looks for other first values of the registers that were not empty; `false` if there is none.
fn try_others(
    recorded: &Recorded,
    model: Model,
    initial: &mut Initial,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Result<bool, Wrong> {
    let possible = std::mem::take(&mut initial.possible);
    let mut calls: BTreeMap<Symbol, Vec<Call>> = BTreeMap::new();
    for call in recorded.calls.iter().filter(|_| !possible.is_empty()) {
        let single = recorded.single(call).map_err(|misfit| call.wrong(misfit))?;
        if possible.contains_key(&single.object) {
            calls.entry(single.object).or_default().push(*call);
        }
    }
    let mut is_changed = false;
    for (register, values) in possible {
        let Some(calls) = calls.get_mut(&register) else { continue };
        order::rearrange(calls, |moment| moment);
        let holds = |initial: &Initial| {
            let history = objects::history(recorded, calls, model, initial)?;
            Ok::<bool, Wrong>(
                Checker::<Objects>::new(budget).check_while(&history, goes_on)
                    == Linearized::Linearizable,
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
