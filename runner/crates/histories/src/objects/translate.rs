//! Translates calls into operations on the built-in data types.

use std::collections::BTreeMap;
#[expect(clippy::disallowed_types, reason = "only used for lookups, never iterated")]
use std::collections::HashMap;
use std::rc::Rc;

use sim_core::history::History;

use super::{Function, Invocation, Key, Response};
use crate::calls::{CallError, SingleCall, TranslatedCalls};
use crate::initial::InitialValues;
use crate::model::{FUNCTIONS, Model};
use crate::symbols::{FastHasher, Symbol, Symbols};
use crate::{Call, CallResult, HistoryError, Outcome, RecordedHistory};

/// Translates `calls` into a history. Each operation's request number is its index in `calls`.
#[expect(clippy::disallowed_types, reason = "only used for lookups, never iterated")]
pub(crate) fn history(
    recorded: &RecordedHistory,
    calls: &[Call],
    model: Model,
    initial: &InitialValues,
) -> Result<History<Invocation, Response>, HistoryError> {
    let reader = Reader { recorded, symbols: &recorded.symbols, model, initial };
    let mut translated = TranslatedCalls::read(calls, |call, into| reader.operations(call, into))?;
    if model == Model::KeyValue {
        attach_reads(&mut translated.operations);
    }
    let mut indexes: HashMap<Key, u32, FastHasher> = HashMap::default();
    for (asked, _) in &mut translated.operations {
        asked.index = match indexes.get(&asked.key) {
            Some(index) => *index,
            None => {
                let index = u32::try_from(indexes.len()).expect("fewer than 2^32 objects");
                indexes.insert(asked.key.clone(), index);
                index
            }
        };
    }
    Ok(translated.in_order(calls))
}

/// Attaches to each string operation the values that reads of its key returned.
fn attach_reads(translated: &mut [(Invocation, Option<Response>)]) {
    let mut read: BTreeMap<Key, Vec<Rc<str>>> = BTreeMap::new();
    for (asked, response) in translated.iter() {
        if let Some(Response::Text(text)) = response {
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
    for (asked, _) in translated.iter_mut() {
        asked.read = Some(Rc::clone(read.get(&asked.key).unwrap_or(&none)));
    }
}

struct Reader<'a> {
    recorded: &'a RecordedHistory,
    symbols: &'a Symbols,
    model: Model,
    initial: &'a InitialValues,
}

impl Reader<'_> {
    /// Translates a call into operations. A call that constrains nothing produces none.
    fn operations(
        &self,
        call: &Call,
        into: &mut Vec<(Invocation, Option<Response>)>,
    ) -> Result<(), CallError> {
        let single = self.recorded.single(call)?;
        if call.outcome == Outcome::Failed {
            return Ok(());
        }
        let SingleCall { function, object: name, given, found } = single;
        if WRITE.contains(&function) {
            single.writes_as_given(self.symbols)?;
        }
        let is_ok = call.outcome == Outcome::Ok;
        let done = is_ok.then_some(match found {
            CallResult::Declined => Response::Declined,
            _ => Response::Done,
        });
        let mut one = |key: Key, what: Function, response: Option<Response>| {
            into.push((Invocation::new(key, what), response));
            Ok(())
        };
        // In Jepsen, `nil` is an unknown result that matches any state. Other formats record an empty result
        // explicitly.
        let value = match found {
            CallResult::Value(value) if is_ok => Some(value),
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
                Some(value) => {
                    one(self.register(name), Function::Read, Some(Response::Value(value)))
                }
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
                    let text = Response::Text(self.symbols.text(value).into());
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
                    let members = Response::Members(members.iter().copied().collect());
                    one(Key::Members { name }, Function::Read, Some(members))
                }
                Some((Symbol::NIL, None)) => {
                    let none = Response::Members(std::iter::empty().collect());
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
            // A dequeue with an unknown outcome can be dropped, since leaving an element in the queue invalidates no
            // other operation.
            (Model::UnorderedQueue, "dequeue") => match value {
                Some(element) => one(Key::Element { name, element }, Function::Dequeue, done),
                None => Ok(()),
            },
            (Model::UnorderedQueue, "drain") => {
                match value.map(|value| self.symbols.items(value)) {
                    Some(Some(elements)) => {
                        let take = |&element: &Symbol| {
                            let key = Key::Element { name, element };
                            (Invocation::new(key, Function::Dequeue), done.clone())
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
                one(Key::Queue { name }, Function::Dequeue, value.map(Response::Value))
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

/// The functions that return either nothing or their own argument.
const WRITE: [&str; 7] = ["write", "cas", "put", "append", "add", "remove", "enqueue"];
