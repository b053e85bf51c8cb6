//! Translates calls into operations on the built-in data types.

use std::collections::BTreeMap;
#[expect(clippy::disallowed_types, reason = "only used for lookups, never iterated")]
use std::collections::HashMap;
use std::rc::Rc;

use sim_core::history::History;

use super::{Invocation, ObjectKey, ObjectOperation, Response};
use crate::calls::{CallError, SingleObjectCall, TranslatedCalls};
use crate::initial::InitialValues;
use crate::model::{FUNCTIONS, Model};
use crate::symbols::{FastHasher, Symbol, SymbolTable};
use crate::{Call, CallResult, HistoryError, Outcome, RecordedHistory};

/// Translates `calls` into a history. Each operation's request number is its index in `calls`.
#[expect(clippy::disallowed_types, reason = "only used for lookups, never iterated")]
pub(crate) fn history(
    recorded: &RecordedHistory,
    calls: &[Call],
    model: Model,
    initial: &InitialValues,
) -> Result<History<Invocation, Response>, HistoryError> {
    let reader = CallTranslator { recorded, symbols: &recorded.symbols, model, initial };
    let mut translated =
        TranslatedCalls::read(recorded, calls, |call, into| reader.operations(call, into))?;
    if model == Model::KeyValue {
        attach_reads(&mut translated.operations);
    }
    let mut indexes: HashMap<ObjectKey, u32, FastHasher> = HashMap::default();
    for (invocation, _) in &mut translated.operations {
        invocation.index = match indexes.get(&invocation.key) {
            Some(index) => *index,
            None => {
                let index = u32::try_from(indexes.len()).expect("fewer than 2^32 objects");
                indexes.insert(invocation.key.clone(), index);
                index
            }
        };
    }
    Ok(translated.in_order(calls))
}

/// Collects the strings that reads returned for each key, and attaches them to every string operation on that key.
fn attach_reads(translated: &mut [(Invocation, Option<Response>)]) {
    let mut read: BTreeMap<ObjectKey, Vec<Rc<str>>> = BTreeMap::new();
    for (invocation, response) in translated.iter() {
        if let Some(Response::Text(text)) = response {
            read.entry(invocation.key.clone()).or_default().push(Rc::clone(text));
        }
    }
    let in_order = |(key, mut texts): (ObjectKey, Vec<Rc<str>>)| {
        texts.sort_unstable();
        texts.dedup();
        (key, texts.into())
    };
    let read: BTreeMap<ObjectKey, Rc<[Rc<str>]>> = read.into_iter().map(in_order).collect();
    let none = Rc::default();
    for (invocation, _) in translated.iter_mut() {
        invocation.read = Some(Rc::clone(read.get(&invocation.key).unwrap_or(&none)));
    }
}

/// Translates recorded calls into operations on one built-in data type.
struct CallTranslator<'a> {
    recorded: &'a RecordedHistory,
    symbols: &'a SymbolTable,
    model: Model,
    initial: &'a InitialValues,
}

impl CallTranslator<'_> {
    /// Translates a call into model operations. Produces no operations for a call that cannot affect the verdict, such
    /// as a call that failed.
    fn operations(
        &self,
        call: &Call,
        into: &mut Vec<(Invocation, Option<Response>)>,
    ) -> Result<(), CallError> {
        let single = self.recorded.decode_single(call)?;
        if call.outcome == Outcome::Failed {
            return Ok(());
        }
        let SingleObjectCall { function, object: name, argument, result } = single;
        if WRITE.contains(&function) {
            single.check_write_result(self.symbols)?;
        }
        let is_ok = call.outcome == Outcome::Ok;
        let done = is_ok.then_some(match result {
            CallResult::Declined => Response::Declined,
            _ => Response::Done,
        });
        let mut one = |key: ObjectKey, function: ObjectOperation, response: Option<Response>| {
            into.push((Invocation::new(key, function), response));
            Ok(())
        };
        // In Jepsen, `nil` is an unknown result that matches any state. Other formats record an empty result
        // explicitly.
        let value = match result {
            CallResult::Value(value) if is_ok => Some(value),
            _ => None,
        };
        let unclear = |what: &str| {
            let value = self.symbols.brief(argument);
            Err((
                format!("`{function}` has the invalid value {value}"),
                format!("its value must be a {what}"),
            ))
        };
        match (self.model, function) {
            (Model::CasRegister, "read") => match value {
                Some(value) => {
                    one(self.register(name), ObjectOperation::Read, Some(Response::Value(value)))
                }
                None => Ok(()),
            },
            (Model::CasRegister, "write") => {
                one(self.register(name), ObjectOperation::Write(argument), done)
            }
            (Model::CasRegister, "delete") => {
                one(self.register(name), ObjectOperation::Write(Symbol::NIL), done)
            }
            (Model::CasRegister, "cas") => match self.symbols.items(argument) {
                Some(&[expected, new]) => {
                    one(self.register(name), ObjectOperation::Cas(expected, new), done)
                }
                _ => unclear("pair of the expected and the new value"),
            },
            (Model::KeyValue, "get" | "read") => match value {
                Some(value) => {
                    let value = if value == Symbol::NIL { Symbol::EMPTY } else { value };
                    let text = Response::Text(self.symbols.text(value).into());
                    one(ObjectKey::Text { name }, ObjectOperation::Read, Some(text))
                }
                None => Ok(()),
            },
            (Model::KeyValue, "put" | "write") => one(
                ObjectKey::Text { name },
                ObjectOperation::Put(self.symbols.text(argument).into()),
                done,
            ),
            (Model::KeyValue, "append") => one(
                ObjectKey::Text { name },
                ObjectOperation::Append(self.symbols.text(argument).into()),
                done,
            ),
            (Model::Set, "read") => match value.map(|value| (value, self.symbols.items(value))) {
                Some((_, Some(members))) => {
                    let members = Response::Members(members.iter().copied().collect());
                    one(ObjectKey::Members { name }, ObjectOperation::Read, Some(members))
                }
                Some((Symbol::NIL, None)) => {
                    let none = Response::Members(std::iter::empty().collect());
                    one(ObjectKey::Members { name }, ObjectOperation::Read, Some(none))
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
            (Model::Set, "add") => {
                one(ObjectKey::Members { name }, ObjectOperation::Add(argument), done)
            }
            (Model::Set, "remove") => {
                one(ObjectKey::Members { name }, ObjectOperation::Remove(argument), done)
            }
            (Model::UnorderedQueue, "enqueue") => one(
                ObjectKey::Element { name, element: argument },
                ObjectOperation::Enqueue(argument),
                done,
            ),
            // Ignore a dequeue whose result is unknown. This is safe because leaving an extra element in an unordered
            // queue cannot make any other operation invalid.
            (Model::UnorderedQueue, "dequeue") => match value {
                Some(element) => {
                    one(ObjectKey::Element { name, element }, ObjectOperation::Dequeue, done)
                }
                None => Ok(()),
            },
            (Model::UnorderedQueue, "drain") => {
                match value.map(|value| self.symbols.items(value)) {
                    Some(Some(elements)) => {
                        let take = |&element: &Symbol| {
                            let key = ObjectKey::Element { name, element };
                            (Invocation::new(key, ObjectOperation::Dequeue), done.clone())
                        };
                        into.extend(elements.iter().map(take));
                        Ok(())
                    }
                    Some(None) => unclear("list of elements"),
                    None => Ok(()),
                }
            }
            (Model::FifoQueue, "enqueue") => {
                one(ObjectKey::Queue { name }, ObjectOperation::Enqueue(argument), done)
            }
            (Model::FifoQueue, "dequeue") => {
                one(ObjectKey::Queue { name }, ObjectOperation::Dequeue, value.map(Response::Value))
            }
            (Model::Mutex, "acquire") => {
                one(ObjectKey::Mutex { name }, ObjectOperation::Acquire, done)
            }
            (Model::Mutex, "release") => {
                one(ObjectKey::Mutex { name }, ObjectOperation::Release, done)
            }
            (model, function) => {
                let what = format!("the model {} has no function `{function}`", model.name());
                Err((what, FUNCTIONS.to_owned()))
            }
        }
    }

    fn register(&self, name: Symbol) -> ObjectKey {
        ObjectKey::Register { name, initial: self.initial.get(name) }
    }
}

/// The names of the functions that write a value. If such a call writes a collection, it must not return a different
/// collection.
const WRITE: [&str; 7] = ["write", "cas", "put", "append", "add", "remove", "enqueue"];
