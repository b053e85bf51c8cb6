//! The operation in an event of Jepsen's: the call of a function, or the accesses of a transaction.

use super::notation::{Form, Kind as Node, shown};
use super::pairing::{Kind, Pairing};
use super::symbols::{Symbol, Symbols};
use super::{Access, AccessKind, Found, Mistake, Outcome, What};

/// The parts of an event that say it, by their nodes in a form.
pub(super) struct Said<'a> {
    pub(super) function: &'a [u8],
    pub(super) value: Option<usize>,
    pub(super) key: Option<usize>,
}

/// Reads what was done.
pub(super) fn what(
    pairing: &mut Pairing,
    form: &Form,
    text: &[u8],
    said: &Said<'_>,
    kind: Kind,
) -> Result<What, Mistake> {
    let is_log = said.value.is_some_and(|node| has_messages(form, node, text));
    // The value of an operation that failed or is in doubt may be a reason, but for messages that it polled.
    let is_value = matches!(kind, Kind::Invoked | Kind::Returned(Outcome::Ok)) || is_log;
    if said.function == b"txn" && !is_log {
        let from = place(&pairing.accesses);
        let read = match said.value {
            Some(node) if form.kind(node) == Node::List => {
                transaction(&mut pairing.symbols, &mut pairing.accesses, form, node, text)
            }
            other => {
                let span = form.span(other.unwrap_or(0));
                Err(Mistake::at(span, "a transaction must be a list of reads and writes", ACCESS))
            }
        };
        if read.is_err() && !is_value {
            pairing.accesses.truncate(from as usize);
            return Ok(What::Transaction { from, to: from });
        }
        return read;
    }
    let function = pairing.symbols.word(&String::from_utf8_lossy(said.function));
    let mut symbol = |node: usize| pairing.symbols.of(form, node, text);
    let key = said.key.map(&mut symbol);
    let given = said.value.filter(|_| is_value).map_or(Symbol::NIL, &mut symbol);
    Ok(What::One { function, key, given, found: Found::Unknown })
}

/// Whether a value begins with a message that was sent to a log or polled from it.
fn has_messages(form: &Form, value: usize, text: &[u8]) -> bool {
    let items = |node: usize| Some(node).filter(|node| form.kind(*node) == Node::List);
    let first = items(value).and_then(|value| items(form.items(value).next()?));
    let kind = first.and_then(|access| form.items(access).next());
    kind.is_some_and(|kind| matches!(word(&text[form.span(kind)]), b"send" | b"poll"))
}

/// Reads a list of steps such as `[:r :x 1]`, and adds them to `accesses`.
pub(super) fn transaction(
    symbols: &mut Symbols,
    accesses: &mut Vec<Access>,
    form: &Form,
    node: usize,
    text: &[u8],
) -> Result<What, Mistake> {
    let from = place(accesses);
    for access in form.items(node) {
        let wrong = || {
            let what =
                format!("`{}` is not a read, write or append", shown(&text[form.span(access)]));
            Mistake::at(form.span(access), what, ACCESS)
        };
        if form.kind(access) != Node::List {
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
        accesses.push(Access { kind, key, value });
    }
    Ok(What::Transaction { from, to: place(accesses) })
}

const ACCESS: &str = "write each step as [:r :x 1], [:w :x 1] or [:append :x 1]";

fn place(accesses: &[Access]) -> u32 {
    u32::try_from(accesses.len()).expect("fewer than 2^32 accesses")
}

/// A name without the signs that EDN or JSON puts around it.
pub(super) fn word(written: &[u8]) -> &[u8] {
    match written {
        [b':', name @ ..] | [b'"', name @ .., b'"'] => name,
        name => name,
    }
}

/// Whether the error of an operation is Maelstrom's for a key that does not exist.
pub(super) fn is_missing_key(error: &[u8]) -> bool {
    const NAME: &[u8] = b"key-does-not-exist";
    error.windows(NAME.len()).any(|part| part == NAME)
}

/// Whether this is the name of the process that injects faults.
pub(super) fn is_nemesis(name: &[u8]) -> bool {
    word(name).get(..7).is_some_and(|name| name.eq_ignore_ascii_case(b"nemesis"))
}
