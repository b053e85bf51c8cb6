//! Reads of what nothing wrote.
//!
//! No order explains them, and a search that tries all orders may take long to find that out.

#[expect(clippy::disallowed_types, reason = "nothing walks through it")]
use std::collections::HashMap;
use std::rc::Rc;

use sim_core::history::{History, Outcome};

use super::{Asked, Function, Key, Told};
use crate::symbols::{Quick, Symbol};

/// The places of the calls that found something that no call can have left there, and the values, if these are no texts.
#[expect(clippy::disallowed_types, reason = "nothing walks through it")]
pub(crate) fn find(history: &History<Asked, Told>) -> impl Iterator<Item = (usize, Symbol)> {
    // The values and texts that were written to each object.
    let mut values: HashMap<(u32, Symbol), (), Quick> = HashMap::default();
    let mut texts: HashMap<(u32, Rc<str>), (), Quick> = HashMap::default();
    let mut lengths: Vec<usize> = Vec::new();
    for operation in history.operations() {
        let object = operation.asked.place;
        match &operation.asked.what {
            Function::Write(value)
            | Function::Cas(_, value)
            | Function::Add(value)
            | Function::Enqueue(value) => drop(values.insert((object, *value), ())),
            Function::Put(text) | Function::Append(text) => {
                if !lengths.contains(&text.len()) {
                    lengths.push(text.len());
                }
                texts.insert((object, Rc::clone(text)), ());
            }
            _ => {}
        }
    }
    let garbage = move |asked: &Asked, told: &Told| {
        let unknown = |value: &Symbol| !values.contains_key(&(asked.place, *value));
        match (&asked.what, told, &asked.key) {
            (Function::Read, Told::Value(value), Key::Register { initial, .. })
            | (Function::Cas(value, _), Told::Done, Key::Register { initial, .. }) => {
                Some(*value).filter(|value| value != initial && unknown(value))
            }
            (Function::Read, Told::Members(members), _) => members.iter().find(unknown),
            (Function::Dequeue, Told::Value(value), _) => {
                Some(*value).filter(|value| *value != Symbol::NIL && unknown(value))
            }
            // A text ends with what was put or appended last.
            (Function::Read, Told::Text(text), _) if !text.is_empty() => {
                let is_end = |length: &usize| {
                    let end = text.len().checked_sub(*length).and_then(|from| text.get(from..));
                    end.is_some_and(|end| texts.contains_key(&(asked.place, end.into())))
                };
                (!lengths.iter().any(is_end)).then_some(Symbol::NIL)
            }
            _ => None,
        }
    };
    history.operations().iter().filter_map(move |operation| match &operation.outcome {
        Outcome::Ok(told) => {
            garbage(&operation.asked, told).map(|value| (operation.id.number as usize, value))
        }
        Outcome::Refused | Outcome::Unknown => None,
    })
}
