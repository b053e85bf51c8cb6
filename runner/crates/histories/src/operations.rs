//! Decodes the operation in a Jepsen event, which is either a function call or a transaction.

use super::notation::{NodeKind, SyntaxTree, excerpt};
use super::pairing::{EventKind, HistoryBuilder};
use super::symbols::{Symbol, SymbolTable};
use super::{AccessKind, CallBody, CallResult, Outcome, ParseError, TransactionAccess};

/// The function name of an event, and the indexes of the event's value and key in the syntax tree.
pub(super) struct OperationFields<'a> {
    pub(super) function: &'a [u8],
    pub(super) value: Option<usize>,
    pub(super) key: Option<usize>,
}

/// Decodes an event's operation.
pub(super) fn decode_operation(
    builder: &mut HistoryBuilder,
    form: &SyntaxTree,
    text: &[u8],
    operation_fields: &OperationFields<'_>,
    kind: EventKind,
) -> Result<CallBody, ParseError> {
    let is_log = operation_fields.value.is_some_and(|node| has_messages(form, node, text));
    // A failed or indeterminate operation may hold an error instead of a value. Kafka operations are an exception: they
    // always list their messages.
    let is_value = matches!(kind, EventKind::Invoked | EventKind::Returned(Outcome::Ok)) || is_log;
    if operation_fields.function == b"txn" && !is_log {
        let from = index(&builder.accesses);
        let read = match operation_fields.value {
            Some(node) if form.kind(node) == NodeKind::List => {
                transaction(&mut builder.symbols, &mut builder.accesses, form, node, text)
            }
            other => {
                let span = form.span(other.unwrap_or(0));
                Err(ParseError::at(
                    span,
                    "a transaction must be a list of reads and writes",
                    ACCESS,
                ))
            }
        };
        if read.is_err() && !is_value {
            builder.accesses.truncate(from as usize);
            return Ok(CallBody::Transaction { from, to: from });
        }
        return read;
    }
    let function = builder.symbols.word_from_bytes(operation_fields.function);
    let mut symbol = |node: usize| builder.symbols.of(form, node, text);
    let key = operation_fields.key.map(&mut symbol);
    let argument = operation_fields.value.filter(|_| is_value).map_or(Symbol::NIL, &mut symbol);
    Ok(CallBody::One { function, key, argument, result: CallResult::Unknown })
}

/// Whether a value starts with a `send` or `poll` step, as in the Kafka workload.
fn has_messages(form: &SyntaxTree, value: usize, text: &[u8]) -> bool {
    let items = |node: usize| Some(node).filter(|node| form.kind(*node) == NodeKind::List);
    let first = items(value).and_then(|value| items(form.items(value).next()?));
    let kind = first.and_then(|access| form.items(access).next());
    kind.is_some_and(|kind| matches!(word(&text[form.span(kind)]), b"send" | b"poll"))
}

/// Reads a list of steps such as `[:r :x 1]`, and adds them to `accesses`.
pub(super) fn transaction(
    symbols: &mut SymbolTable,
    accesses: &mut Vec<TransactionAccess>,
    form: &SyntaxTree,
    node: usize,
    text: &[u8],
) -> Result<CallBody, ParseError> {
    let from = index(accesses);
    for access in form.items(node) {
        let wrong = || {
            let what =
                format!("`{}` is not a read, write or append", excerpt(&text[form.span(access)]));
            ParseError::at(form.span(access), what, ACCESS)
        };
        if form.kind(access) != NodeKind::List {
            return Err(wrong());
        }
        let mut items = form.items(access);
        let (Some(kind), Some(key)) = (items.next(), items.next()) else { return Err(wrong()) };
        let kind = match word(&text[form.span(kind)]) {
            b"r" | b"read" => AccessKind::Read,
            b"w" | b"write" => AccessKind::Write,
            b"append" => AccessKind::Append,
            _ => return Err(wrong()),
        };
        let value = items.next();
        let key = symbols.of(form, key, text);
        let value = value.map_or(Symbol::NIL, |value| symbols.of(form, value, text));
        accesses.push(TransactionAccess { kind, key, value });
    }
    Ok(CallBody::Transaction { from, to: index(accesses) })
}

const ACCESS: &str = "write each step as [:r :x 1], [:w :x 1] or [:append :x 1]";

pub(super) fn index(accesses: &[TransactionAccess]) -> u32 {
    u32::try_from(accesses.len()).expect("fewer than 2^32 accesses")
}

/// Strips the colon from an EDN keyword, or the quotes from a string.
pub(super) fn word(written: &[u8]) -> &[u8] {
    match written {
        [b':', name @ ..] | [b'"', name @ .., b'"'] => name,
        name => name,
    }
}

/// Whether an error is Maelstrom's `key-does-not-exist`.
pub(super) fn is_missing_key(error: &[u8]) -> bool {
    const NAME: &[u8] = b"key-does-not-exist";
    error.windows(NAME.len()).any(|part| part == NAME)
}

/// Whether this is the name of the process that injects faults.
pub(super) fn is_nemesis(name: &[u8]) -> bool {
    word(name).get(..7).is_some_and(|name| name.eq_ignore_ascii_case(b"nemesis"))
}
