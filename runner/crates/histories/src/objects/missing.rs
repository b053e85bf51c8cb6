//! Finds reads of a set whose result is missing an element that should be present.
//!
//! An element that was added and never removed must appear in every later read. Checking this directly is much faster
//! than searching through all possible orders of the operations.

use std::collections::BTreeMap;

use sim_core::history::{History, HistoryTimestamp, Operation, Outcome};

use super::members::ValueSet;
use super::{Invocation, ObjectOperation, Response};
use crate::symbols::Symbol;

/// Finds each read whose result is missing a previously added element. Each returned pair holds the index of the read
/// and the index of the call that added the element.
pub(crate) fn find(history: &History<Invocation, Response>) -> Vec<(usize, usize)> {
    let operations = history.operations();
    let mut removed: Vec<(u32, Symbol)> = Vec::new();
    let mut moments: Vec<(HistoryTimestamp, usize)> = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        match (&operation.request.function, &operation.outcome, operation.ended) {
            (ObjectOperation::Remove(element), ..) => {
                removed.push((operation.request.index, *element))
            }
            (ObjectOperation::Add(_), Outcome::Ok(_), Some(ended)) => moments.push((ended, index)),
            (ObjectOperation::Read, Outcome::Ok(Response::Members(_)), _) => {
                moments.push((operation.invoked, index));
            }
            _ => {}
        }
    }
    removed.sort_unstable();
    moments.sort_unstable();
    let mut added: BTreeMap<u32, ValueSet> = BTreeMap::new();
    let mut missing = Vec::new();
    for (moment, index) in moments {
        let Operation { request, outcome, .. } = &operations[index];
        let known = added.entry(request.index).or_default();
        match (&request.function, outcome) {
            (ObjectOperation::Add(element), _)
                if removed.binary_search(&(request.index, *element)).is_err() =>
            {
                *known = known.with(*element);
            }
            (_, Outcome::Ok(Response::Members(found))) => {
                let Some(element) = found.lacks(known) else { continue };
                let is_match = |add: &&Operation<Invocation, Response>| {
                    add.request.index == request.index
                        && add.request.function == ObjectOperation::Add(element)
                        && matches!(add.outcome, Outcome::Ok(_))
                        && add.ended.is_some_and(|ended| ended < moment)
                };
                let number =
                    |operation: &Operation<Invocation, Response>| operation.id.number as usize;
                let add = operations.iter().find(is_match);
                missing.extend(add.map(|add| (number(&operations[index]), number(add))));
            }
            _ => {}
        }
    }
    missing
}
