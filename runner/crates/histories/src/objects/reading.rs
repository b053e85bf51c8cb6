//! The calls of a history as operations on objects.

use std::collections::BTreeMap;
#[expect(
    clippy::disallowed_types,
    reason = "objects are looked up in it, and nothing walks through it"
)]
use std::collections::HashMap;
use std::rc::Rc;

use sim_core::history::History;

use super::{Asked, Function, Key, Told};
use crate::calls::{Judged, Misfit, Single};
use crate::initial::Initial;
use crate::model::{FUNCTIONS, Model};
use crate::symbols::{Quick, Symbol, Symbols};
use crate::{Call, Found, Outcome, Recorded, Wrong};

/// Some calls of a history as operations, each named by its place among them.
#[expect(
    clippy::disallowed_types,
    reason = "objects are looked up in it, and nothing walks through it"
)]
pub(crate) fn history(
    recorded: &Recorded,
    calls: &[Call],
    model: Model,
    initial: &Initial,
) -> Result<History<Asked, Told>, Wrong> {
    let reader = Reader { recorded, symbols: &recorded.symbols, model, initial };
    let mut judged = Judged::read(calls, |call, into| reader.operations(call, into))?;
    if model == Model::KeyValue {
        find_read(&mut judged.operations);
    }
    let mut places: HashMap<Key, u32, Quick> = HashMap::default();
    for (asked, _) in &mut judged.operations {
        asked.place = match places.get(&asked.key) {
            Some(place) => *place,
            None => {
                let place = u32::try_from(places.len()).expect("fewer than 2^32 objects");
                places.insert(asked.key.clone(), place);
                place
            }
        };
    }
    Ok(judged.in_order(calls))
}

/// Tells each operation on a text what was read of it.
fn find_read(judged: &mut [(Asked, Option<Told>)]) {
    let mut read: BTreeMap<Key, Vec<Rc<str>>> = BTreeMap::new();
    for (asked, told) in judged.iter() {
        if let Some(Told::Text(text)) = told {
            read.entry(asked.key.clone()).or_default().push(Rc::clone(text));
        }
    }
    let in_order = |(key, mut texts): (Key, Vec<Rc<str>>)| {
        texts.sort_unstable();
        texts.dedup();
        (key, texts.into())
    };
    let read: BTreeMap<Key, Rc<[Rc<str>]>> = read.into_iter().map(in_order).collect();
    let none = Rc::default();
    for (asked, _) in judged.iter_mut() {
        asked.read = Some(Rc::clone(read.get(&asked.key).unwrap_or(&none)));
    }
}

struct Reader<'a> {
    recorded: &'a Recorded,
    symbols: &'a Symbols,
    model: Model,
    initial: &'a Initial,
}

impl Reader<'_> {
    /// Translates a call into operations on objects; none if nothing follows from it.
    fn operations(&self, call: &Call, into: &mut Vec<(Asked, Option<Told>)>) -> Result<(), Misfit> {
        let single = self.recorded.single(call)?;
        if call.outcome == Outcome::Failed {
            return Ok(());
        }
        let Single { function, object: name, given, found } = single;
        if WRITE.contains(&function) {
            single.writes_as_given(self.symbols)?;
        }
        let is_ok = call.outcome == Outcome::Ok;
        let done = is_ok.then_some(match found {
            Found::Declined => Told::Declined,
            _ => Told::Done,
        });
        let mut one = |key: Key, what: Function, told: Option<Told>| {
            into.push((Asked::new(key, what), told));
            Ok(())
        };
        // `nil` is no result to Jepsen, and fits everywhere. A file that means "nothing there" says so.
        let value = match found {
            Found::Value(value) if is_ok => Some(value),
            _ => None,
        };
        let unclear = |what: &str| {
            let value = self.symbols.brief(given);
            Err((
                format!("`{function}` has the invalid value {value}"),
                format!("its value must be a {what}"),
            ))
        };
        match (self.model, function) {
            (Model::CasRegister, "read") => match value {
                Some(value) => one(self.register(name), Function::Read, Some(Told::Value(value))),
                None => Ok(()),
            },
            (Model::CasRegister, "write") => one(self.register(name), Function::Write(given), done),
            (Model::CasRegister, "delete") => {
                one(self.register(name), Function::Write(Symbol::NIL), done)
            }
            (Model::CasRegister, "cas") => match self.symbols.items(given) {
                Some(&[expected, new]) => {
                    one(self.register(name), Function::Cas(expected, new), done)
                }
                _ => unclear("pair of the expected and the new value"),
            },
            (Model::KeyValue, "get" | "read") => match value {
                Some(value) => {
                    let value = if value == Symbol::NIL { Symbol::EMPTY } else { value };
                    let text = Told::Text(self.symbols.text(value).into());
                    one(Key::Text { name }, Function::Read, Some(text))
                }
                None => Ok(()),
            },
            (Model::KeyValue, "put" | "write") => {
                one(Key::Text { name }, Function::Put(self.symbols.text(given).into()), done)
            }
            (Model::KeyValue, "append") => {
                one(Key::Text { name }, Function::Append(self.symbols.text(given).into()), done)
            }
            (Model::Set, "read") => match value.map(|value| (value, self.symbols.items(value))) {
                Some((_, Some(members))) => {
                    let members = Told::Members(members.iter().copied().collect());
                    one(Key::Members { name }, Function::Read, Some(members))
                }
                Some((Symbol::NIL, None)) => {
                    let none = Told::Members(std::iter::empty().collect());
                    one(Key::Members { name }, Function::Read, Some(none))
                }
                Some((value, None)) => {
                    let what = format!("`read` of a set returned {}", self.symbols.brief(value));
                    Err((
                        what,
                        "it must return a set or a list; for single values, pass --model cas-register".into(),
                    ))
                }
                None => Ok(()),
            },
            (Model::Set, "add") => one(Key::Members { name }, Function::Add(given), done),
            (Model::Set, "remove") => one(Key::Members { name }, Function::Remove(given), done),
            (Model::UnorderedQueue, "enqueue") => {
                one(Key::Element { name, element: given }, Function::Enqueue(given), done)
            }
            // One of unknown outcome took any element or none. Without it, all others could do what they did.
            (Model::UnorderedQueue, "dequeue") => match value {
                Some(element) => one(Key::Element { name, element }, Function::Dequeue, done),
                None => Ok(()),
            },
            (Model::UnorderedQueue, "drain") => {
                match value.map(|value| self.symbols.items(value)) {
                    Some(Some(elements)) => {
                        let take = |&element: &Symbol| {
                            let key = Key::Element { name, element };
                            (Asked::new(key, Function::Dequeue), done.clone())
                        };
                        into.extend(elements.iter().map(take));
                        Ok(())
                    }
                    Some(None) => unclear("list of elements"),
                    None => Ok(()),
                }
            }
            (Model::FifoQueue, "enqueue") => {
                one(Key::Queue { name }, Function::Enqueue(given), done)
            }
            (Model::FifoQueue, "dequeue") => {
                one(Key::Queue { name }, Function::Dequeue, value.map(Told::Value))
            }
            (Model::Mutex, "acquire") => one(Key::Mutex { name }, Function::Acquire, done),
            (Model::Mutex, "release") => one(Key::Mutex { name }, Function::Release, done),
            (model, function) => {
                let what = format!("the model {} has no function `{function}`", model.name());
                Err((what, FUNCTIONS.to_owned()))
            }
        }
    }

    fn register(&self, name: Symbol) -> Key {
        Key::Register { name, initial: self.initial.get(name) }
    }
}

/// Functions that return nothing, or the value that they were called with.
const WRITE: [&str; 7] = ["write", "cas", "put", "append", "add", "remove", "enqueue"];
