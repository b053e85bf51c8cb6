//! Operations as Jepsen prints them, with tabs between process, type, function and value: in `history.txt` a line each, and
//! in `jepsen.log` behind the time and the place of the message. Other lines are left out.
//!
//! The logs that Jepsen recorded of etcd in 2014, which Porcupine and others are tested with, are older than both:
//! `INFO  jepsen.util - 3  :invoke  :cas  [1 2]`. There a read of `nil` found nothing, and a `cas` that failed without a
//! reason had found another value.

use super::notation::{End, Form, Kind as Node, Notation};
use super::operations::{Said, is_missing_key, is_nemesis, what};
use super::pairing::{Event, Kind, Misfit, Name, Pairing};
use super::stream::Stream;
use super::symbols::Symbol;
use super::{Format, Found, Mark, Mistake, Outcome, Recorded, What, Wrong};

pub(super) fn read(mut stream: Stream<'_>) -> Result<Recorded, Wrong> {
    let mut pairing = Pairing::new();
    let mut form = Form::default();
    while let Some(line) = stream.next_line()? {
        let number = stream.line_of(line.start);
        let Some(words) = operation(&stream.text()[line.clone()]) else { continue };
        let event = event(&mut pairing, &mut form, &words, number);
        if let Err((what, help)) = event.and_then(|event| pairing.add(event)) {
            return Err(stream.wrong(Mistake::at(line, what, help)));
        }
    }
    pairing.finish(Format::Log)
}

/// The part of a line that says which process did what.
struct Words<'a> {
    process: &'a str,
    kind: Kind,
    function: &'a str,
    /// The value, and behind it the reason of a failure.
    value: &'a str,
    /// Whether it is in the form of 2014.
    is_old: bool,
}

fn operation(line: &[u8]) -> Option<Words<'_>> {
    let line = std::str::from_utf8(line).ok()?;
    for (word, kind) in [
        (":invoke", Kind::Invoked),
        (":ok", Kind::Returned(Outcome::Ok)),
        (":fail", Kind::Returned(Outcome::Failed)),
        (":info", Kind::Returned(Outcome::Unknown)),
    ] {
        let Some((before, after)) = line.split_once(word) else { continue };
        let process = before.split_whitespace().next_back()?;
        // Knossos prints operations as well, in no order.
        let is_told = before.contains("jepsen.") || before.trim() == process;
        if !is_told || is_nemesis(process.as_bytes()) || !after.starts_with(char::is_whitespace) {
            return None;
        }
        let after = after.trim();
        let (function, value) = after.split_once(char::is_whitespace).unwrap_or((after, "nil"));
        let function = function.strip_prefix(':').unwrap_or(function);
        let is_old = before.contains("jepsen.util - ");
        return Some(Words { process, kind, function, value, is_old });
    }
    None
}

fn event(
    pairing: &mut Pairing,
    form: &mut Form,
    words: &Words<'_>,
    line: u64,
) -> Result<Event, Misfit> {
    let Words { process, kind, function, value, is_old } = *words;
    let name = match process.parse() {
        Ok(number) => Name { symbol: pairing.symbols.number(number), is_number: true },
        Err(_) => Name { symbol: pairing.symbols.word(process), is_number: false },
    };
    let is_value = matches!(kind, Kind::Invoked | Kind::Returned(Outcome::Ok));
    pairing.has_missing_keys |= !is_value && is_missing_key(value.as_bytes());
    let end = form.read(value.as_bytes(), 0, Notation::Edn, false);
    let value_node = match end {
        Ok(End::Whole(_)) => Some(0),
        _ if is_value => {
            return Err((
                format!("`{value}` is not a valid value"),
                "values must be written in EDN".into(),
            ));
        }
        _ => None,
    };
    let said = Said { function: function.as_bytes(), value: value_node, key: None };
    let done = what(pairing, form, value.as_bytes(), &said, kind);
    let mut done = done.map_err(|mistake| (mistake.what, mistake.help))?;
    let mut kind = kind;
    if let (What::One { found, .. }, true) = (&mut done, is_old) {
        let has_reason = matches!(end, Ok(End::Whole(end)) if !value[end..].trim().is_empty());
        match (kind, function) {
            (Kind::Returned(Outcome::Failed), "cas") if !has_reason => {
                (kind, *found) = (Kind::Returned(Outcome::Ok), Found::Declined);
            }
            (Kind::Returned(Outcome::Ok), "read") if form.kind(0) == Node::Nil => {
                *found = Found::Value(Symbol::NIL);
            }
            _ => {}
        }
    }
    let (index, time, mark) = (None, None, Mark::None);
    Ok(Event { process: Some(name), kind, line, index, time, mark, what: done })
}
