//! Finds reads of values that were never written.
//!
//! Such a read is invalid in every ordering of the operations. It is detected separately because the general search
//! could take a long time to rule out all orderings.

use sim_core::history::{History, Outcome};

use super::{Invocation, ObjectKey, ObjectOperation, Response};
use crate::symbols::{LookupTable, Symbol};

/// Finds the calls that read a value that was never written. Yields the index of each call and the value it read, or
/// `nil` if that value is a string.
pub(crate) fn find(
    history: &History<Invocation, Response>,
) -> impl Iterator<Item = (usize, Symbol)> {
    // Collect the values and strings that were written to each object.
    let mut values: LookupTable<(u32, Symbol), ()> = LookupTable::default();
    let mut texts: LookupTable<(u32, &str), ()> = LookupTable::default();
    let mut lengths: Vec<usize> = Vec::new();
    for operation in history.operations() {
        let object = operation.request.index;
        match &operation.request.function {
            ObjectOperation::Write(value)
            | ObjectOperation::Cas(_, value)
            | ObjectOperation::Add(value)
            | ObjectOperation::Enqueue(value) => drop(values.insert((object, *value), ())),
            ObjectOperation::Put(written) | ObjectOperation::Append(written) => {
                let text = &*written.text;
                if !lengths.contains(&text.len()) {
                    lengths.push(text.len());
                }
                texts.insert((object, text), ());
            }
            _ => {}
        }
    }
    let garbage = move |request: &Invocation, response: &Response| {
        let unknown = |value: &Symbol| !values.contains_key(&(request.index, *value));
        match (&request.function, response, &request.key) {
            (
                ObjectOperation::Read,
                Response::Value(value),
                ObjectKey::Register { initial, .. },
            )
            | (
                ObjectOperation::Cas(value, _),
                Response::Done,
                ObjectKey::Register { initial, .. },
            ) => Some(*value).filter(|value| value != initial && unknown(value)),
            (ObjectOperation::Read, Response::Members(members), _) => members.iter().find(unknown),
            (ObjectOperation::Dequeue, Response::Value(value), _) => {
                Some(*value).filter(|value| *value != Symbol::NIL && unknown(value))
            }
            // A string returned by a read must end with text that was written by a put or an append.
            (ObjectOperation::Read, Response::Text(text), _) if !text.is_empty() => {
                let is_end = |length: &usize| {
                    let end = text.len().checked_sub(*length).and_then(|from| text.get(from..));
                    end.is_some_and(|end| texts.contains_key(&(request.index, end)))
                };
                (!lengths.iter().any(is_end)).then_some(Symbol::NIL)
            }
            _ => None,
        }
    };
    history.operations().iter().filter_map(move |operation| match &operation.outcome {
        Outcome::Ok(response) => {
            garbage(&operation.request, response).map(|value| (operation.id.number as usize, value))
        }
        Outcome::Refused | Outcome::Unknown => None,
    })
}
