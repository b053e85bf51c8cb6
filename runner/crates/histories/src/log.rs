//! Parses Jepsen's text output, in which process, type, function and value are separated by tabs. `history.txt` has one
//! event per line, and `jepsen.log` adds a timestamp and logger name. Other lines are ignored.
//!
//! Jepsen's 2014 etcd logs, which Porcupine and other checkers use as test data, have an older format:
//! `INFO  jepsen.util - 3  :invoke  :cas  [1 2]`. There, reading `nil` means that the register was empty, and a `cas`
//! that fails without an error means that the comparison failed.

use super::calls::CallError;
use super::notation::{Form, Kind as Node, Notation, ParseStatus};
use super::operations::{OperationFields, is_missing_key, is_nemesis, what};
use super::pairing::{Event, HistoryBuilder, Kind, ProcessName};
use super::stream::Stream;
use super::symbols::Symbol;
use super::{
    Annotation, CallBody, CallResult, Format, HistoryError, Outcome, ParseError, RecordedHistory,
};

pub(super) fn read(mut stream: Stream<'_>) -> Result<RecordedHistory, HistoryError> {
    let mut pairing = HistoryBuilder::new();
    let mut form = Form::default();
    while let Some(line) = stream.next_line()? {
        let number = stream.line_of(line.start);
        let Some(words) = operation(&stream.text()[line.clone()]) else { continue };
        let event = event(&mut pairing, &mut form, &words, number);
        if let Err((what, help)) = event.and_then(|event| pairing.add(event)) {
            return Err(stream.error(ParseError::at(line, what, help)));
        }
    }
    pairing.finish(Format::Log)
}

/// The fields of a log line that describes an event.
struct LogLine<'a> {
    process: &'a str,
    kind: Kind,
    function: &'a str,
    /// The value, followed by the error if the operation failed.
    value: &'a str,
    /// Whether the line uses the 2014 format.
    is_old: bool,
}

fn operation(line: &[u8]) -> Option<LogLine<'_>> {
    let line = std::str::from_utf8(line).ok()?;
    for (word, kind) in [
        (":invoke", Kind::Invoked),
        (":ok", Kind::Returned(Outcome::Ok)),
        (":fail", Kind::Returned(Outcome::Failed)),
        (":info", Kind::Returned(Outcome::Unknown)),
    ] {
        let Some((before, after)) = line.split_once(word) else { continue };
        let process = before.split_whitespace().next_back()?;
        // Ignore the operations that Knossos logs during its analysis, which are out of order.
        let is_event = before.contains("jepsen.") || before.trim() == process;
        if !is_event || is_nemesis(process.as_bytes()) || !after.starts_with(char::is_whitespace) {
            return None;
        }
        let after = after.trim();
        let (function, value) = after.split_once(char::is_whitespace).unwrap_or((after, "nil"));
        let function = function.strip_prefix(':').unwrap_or(function);
        let is_old = before.contains("jepsen.util - ");
        return Some(LogLine { process, kind, function, value, is_old });
    }
    None
}

fn event(
    pairing: &mut HistoryBuilder,
    form: &mut Form,
    words: &LogLine<'_>,
    line: u64,
) -> Result<Event, CallError> {
    let LogLine { process, kind, function, value, is_old } = *words;
    let name = match process.parse() {
        Ok(number) => ProcessName { symbol: pairing.symbols.number(number), is_number: true },
        Err(_) => ProcessName { symbol: pairing.symbols.word(process), is_number: false },
    };
    let is_value = matches!(kind, Kind::Invoked | Kind::Returned(Outcome::Ok));
    pairing.has_missing_keys |= !is_value && is_missing_key(value.as_bytes());
    let end = form.read(value.as_bytes(), 0, Notation::Edn, false);
    let value_node = match end {
        Ok(ParseStatus::Whole(_)) => Some(0),
        _ if is_value => {
            return Err((
                format!("`{value}` is not a valid value"),
                "values must be written in EDN".into(),
            ));
        }
        _ => None,
    };
    let operation_fields =
        OperationFields { function: function.as_bytes(), value: value_node, key: None };
    let done = what(pairing, form, value.as_bytes(), &operation_fields, kind);
    let mut done = done.map_err(|mistake| (mistake.what, mistake.help))?;
    let mut kind = kind;
    if let (CallBody::One { found, .. }, true) = (&mut done, is_old) {
        let has_reason =
            matches!(end, Ok(ParseStatus::Whole(end)) if !value[end..].trim().is_empty());
        match (kind, function) {
            (Kind::Returned(Outcome::Failed), "cas") if !has_reason => {
                (kind, *found) = (Kind::Returned(Outcome::Ok), CallResult::Declined);
            }
            (Kind::Returned(Outcome::Ok), "read") if form.kind(0) == Node::Nil => {
                *found = CallResult::Value(Symbol::NIL);
            }
            _ => {}
        }
    }
    let (index, time, mark) = (None, None, Annotation::None);
    Ok(Event { process: Some(name), kind, line, index, time, mark, what: done })
}
