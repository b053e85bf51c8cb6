//! Reads of a set that miss an element.
//!
//! An element that had been added, and that nothing removes, is in every later read. This is seen at once, where a search
//! would have to try all orders.

use std::collections::BTreeMap;

use sim_core::history::{History, Moment, Operation, Outcome};

use super::members::Members;
use super::{Asked, Function, Told};
use crate::symbols::Symbol;

/// The places of reads that miss an element, each with the place of the call that had added it.
pub(crate) fn find(history: &History<Asked, Told>) -> Vec<(usize, usize)> {
    let operations = history.operations();
    let mut removed: Vec<(u32, Symbol)> = Vec::new();
    let mut moments: Vec<(Moment, usize)> = Vec::new();
    for (place, operation) in operations.iter().enumerate() {
        match (&operation.asked.what, &operation.outcome, operation.ended) {
            (Function::Remove(element), ..) => removed.push((operation.asked.place, *element)),
            (Function::Add(_), Outcome::Ok(_), Some(ended)) => moments.push((ended, place)),
            (Function::Read, Outcome::Ok(Told::Members(_)), _) => {
                moments.push((operation.invoked, place));
            }
            _ => {}
        }
    }
    removed.sort_unstable();
    moments.sort_unstable();
    let mut added: BTreeMap<u32, Members> = BTreeMap::new();
    let mut missing = Vec::new();
    for (moment, place) in moments {
        let Operation { asked, outcome, .. } = &operations[place];
        let known = added.entry(asked.place).or_default();
        match (&asked.what, outcome) {
            (Function::Add(element), _)
                if removed.binary_search(&(asked.place, *element)).is_err() =>
            {
                *known = known.with(*element);
            }
            (_, Outcome::Ok(Told::Members(found))) => {
                let Some(element) = found.lacks(known) else { continue };
                let is_it = |add: &&Operation<Asked, Told>| {
                    add.asked.place == asked.place
                        && add.asked.what == Function::Add(element)
                        && matches!(add.outcome, Outcome::Ok(_))
                        && add.ended.is_some_and(|ended| ended < moment)
                };
                let number = |operation: &Operation<Asked, Told>| operation.id.number as usize;
                let add = operations.iter().find(is_it);
                missing.extend(add.map(|add| (number(&operations[place]), number(add))));
            }
            _ => {}
        }
    }
    missing
}
