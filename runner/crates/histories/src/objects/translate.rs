//! Translates calls into operations on the built-in data types.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::history::History;

use super::{Invocation, ObjectKey, ObjectOperation, Response, WrittenText};
use crate::calls::{self, CallError, SingleObjectCall};
use crate::initial::InitialValues;
use crate::model::{FUNCTIONS, Model};
use crate::symbols::{LookupTable, Symbol, SymbolTable};
use crate::{Call, CallResult, HistoryError, Outcome, RecordedHistory};

/// Translates `calls` into a history. Each operation's request number is its index in `calls`.
pub(crate) fn history(
    recorded: &RecordedHistory,
    calls: &[Call],
    model: Model,
    initial: &InitialValues,
) -> Result<History<Invocation, Response>, HistoryError> {
    let read = ReadTexts::of(recorded, if model == Model::KeyValue { calls } else { &[] });
    let translator = CallTranslator { recorded, symbols: &recorded.symbols, model, initial, read };
    let mut indexes: LookupTable<ObjectKey, u32> = LookupTable::default();
    calls::history(recorded, calls, |call, into| {
        translator.operations(call, &mut |key, function, response| {
            let next = u32::try_from(indexes.len()).expect("fewer than 2^32 objects");
            let index = *indexes.entry(key).or_insert(next);
            into.push((Invocation { index, key, function }, response));
        })
    })
}

/// The strings that the reads of a key-value store returned.
struct ReadTexts {
    by_result: LookupTable<Symbol, Rc<str>>,
    /// The strings of each key, in sorted order.
    by_key: BTreeMap<Symbol, Rc<[Rc<str>]>>,
}

impl ReadTexts {
    fn of(recorded: &RecordedHistory, calls: &[Call]) -> Self {
        let mut by_result: LookupTable<Symbol, Rc<str>> = LookupTable::default();
        let mut by_key: BTreeMap<Symbol, Vec<Rc<str>>> = BTreeMap::new();
        let successful = calls.iter().filter(|call| call.is_ok());
        for single in successful.filter_map(|call| recorded.decode_single(call).ok()) {
            if let ("get" | "read", CallResult::Value(result)) = (single.function, single.result) {
                let value = if result == Symbol::NIL { Symbol::EMPTY } else { result };
                let text =
                    by_result.entry(result).or_insert_with(|| recorded.symbols.text(value).into());
                by_key.entry(single.object).or_default().push(Rc::clone(text));
            }
        }
        let in_order = |(key, mut texts): (Symbol, Vec<Rc<str>>)| {
            texts.sort_unstable();
            texts.dedup();
            (key, texts.into())
        };
        Self { by_result, by_key: by_key.into_iter().map(in_order).collect() }
    }
}

/// Translates recorded calls into operations on one built-in data type.
struct CallTranslator<'a> {
    recorded: &'a RecordedHistory,
    symbols: &'a SymbolTable,
    model: Model,
    initial: &'a InitialValues,
    read: ReadTexts,
}

impl CallTranslator<'_> {
    /// Translates a call into model operations. Produces no operations for a call that cannot affect the verdict, such
    /// as a call that failed.
    fn operations(
        &self,
        call: &Call,
        add: &mut impl FnMut(ObjectKey, ObjectOperation, Option<Response>),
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
            add(key, function, response);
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
                    let text = Response::Text(Rc::clone(&self.read.by_result[&value]));
                    one(ObjectKey::Text { name }, ObjectOperation::Read, Some(text))
                }
                None => Ok(()),
            },
            (Model::KeyValue, "put" | "write") => one(
                ObjectKey::Text { name },
                ObjectOperation::Put(self.written(name, argument)),
                done,
            ),
            (Model::KeyValue, "append") => one(
                ObjectKey::Text { name },
                ObjectOperation::Append(self.written(name, argument)),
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
                        for &element in elements {
                            let key = ObjectKey::Element { name, element };
                            add(key, ObjectOperation::Dequeue, done.clone());
                        }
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

    fn written(&self, name: Symbol, argument: Symbol) -> Rc<WrittenText> {
        let read = self.read.by_key.get(&name).cloned().unwrap_or_default();
        Rc::new(WrittenText { text: self.symbols.text(argument).into(), read })
    }

    fn register(&self, name: Symbol) -> ObjectKey {
        ObjectKey::Register { name, initial: self.initial.get(name) }
    }
}

/// The names of the functions that write a value. If such a call writes a collection, it must not return a different
/// collection.
const WRITE: [&str; 7] = ["write", "cas", "put", "append", "add", "remove", "enqueue"];
