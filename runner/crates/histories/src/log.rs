//! Parses Jepsen's text logs. Each event is a line with four tab-separated fields: process, type, function and value.
//! `history.txt` contains just these fields, while `jepsen.log` prefixes them with a timestamp and a logger name. Lines
//! that are not events are ignored.
//!
//! Jepsen's 2014 etcd logs, which Porcupine and other checkers use as test data, have an older format:
//! `INFO  jepsen.util - 3  :invoke  :cas  [1 2]`. There, reading `nil` means that the register was empty, and a `cas`
//! that fails without an error means that the comparison failed.

use super::calls::CallError;
use super::notation::{NodeKind, Notation, ParseStatus, SyntaxTree, too_deep};
use super::operations::{OperationFields, decode_operation, is_missing_key, is_nemesis};
use super::pairing::{Event, EventKind, HistoryBuilder, ProcessName};
use super::stream::HistoryReader;
use super::symbols::Symbol;
use super::{
    CallAnnotation, CallBody, CallResult, Format, HistoryError, Outcome, ParseError,
    RecordedHistory,
};

pub(super) fn read(mut stream: HistoryReader<'_>) -> Result<RecordedHistory, HistoryError> {
    let mut builder = HistoryBuilder::new();
    let mut form = SyntaxTree::default();
    while let Some(line) = stream.next_line()? {
        let number = stream.line_of(line.start);
        let Some(fields) = operation(&stream.text()[line.clone()]) else {
            if is_damaged_event(&stream.text()[line.clone()]) {
                let help = "an event has a process, one of :invoke, :ok, :fail and :info, a function and a value";
                return Err(stream.error(ParseError::at(
                    line,
                    "this event is incomplete or has an unknown type",
                    help,
                )));
            }
            continue;
        };
        if is_nemesis(fields.process.as_bytes()) {
            builder.faults.apply(fields.function, None);
            continue;
        }
        let event = event(&mut builder, &mut form, &fields, number);
        if let Err((what, help)) = event.and_then(|event| builder.add(event)) {
            return Err(stream.error(ParseError::at(line, what, help)));
        }
    }
    builder.finish(Format::Log)
}

/// The fields of a log line that describes an event.
struct LogLine<'a> {
    process: &'a str,
    kind: EventKind,
    function: &'a str,
    /// The value, followed by the error if the operation failed.
    value: &'a str,
    /// Whether the line is in the older format used by Jepsen's 2014 etcd logs.
    is_old: bool,
}

fn operation(line: &[u8]) -> Option<LogLine<'_>> {
    let line = std::str::from_utf8(line).ok()?;
    for (word, kind) in [
        (":invoke", EventKind::Invoked),
        (":ok", EventKind::Returned(Outcome::Ok)),
        (":fail", EventKind::Returned(Outcome::Failed)),
        (":info", EventKind::Returned(Outcome::Unknown)),
    ] {
        let Some((before, after)) = line.split_once(word) else { continue };
        let process = before.split_whitespace().next_back()?;
        // Jepsen's checker, Knossos, also logs operations while it analyses the history. Ignore those lines, because
        // they are not in chronological order.
        let is_event = before.contains("jepsen.") || before.trim() == process;
        if !is_event || !after.starts_with(char::is_whitespace) {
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

/// Whether a line that is not an event nevertheless begins like one in `history.txt`. Skipping it could hide a violation.
fn is_damaged_event(line: &[u8]) -> bool {
    let mut words = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
    line.first().is_some_and(u8::is_ascii_digit)
        && words.next().is_some_and(|process| process.iter().all(u8::is_ascii_digit))
        && words.next().is_some_and(|kind| kind.starts_with(b":"))
}

fn event(
    builder: &mut HistoryBuilder,
    form: &mut SyntaxTree,
    fields: &LogLine<'_>,
    line: u64,
) -> Result<Event, CallError> {
    let LogLine { process, kind, function, value, is_old } = *fields;
    let name = match process.parse() {
        Ok(number) => ProcessName { symbol: builder.symbols.number(number), is_number: true },
        Err(_) => ProcessName { symbol: builder.symbols.word(process), is_number: false },
    };
    let is_value = matches!(kind, EventKind::Invoked | EventKind::Returned(Outcome::Ok));
    builder.has_missing_keys |= !is_value && is_missing_key(value.as_bytes());
    let end = form.read(value.as_bytes(), 0, Notation::Edn, false);
    let value_node = match end {
        Ok(ParseStatus::Complete(_)) => Some(0),
        Ok(ParseStatus::TooDeep(at)) => {
            let ParseError { what, help, .. } = too_deep(at);
            return Err((what, help));
        }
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
    let body = decode_operation(builder, form, value.as_bytes(), &operation_fields, kind);
    let mut body = body.map_err(|error| (error.what, error.help))?;
    let reason = match end {
        Ok(ParseStatus::Complete(end)) => value[end..].trim(),
        _ => "",
    };
    let error = if reason.is_empty() { Symbol::NIL } else { builder.symbols.word(reason) };
    let mut kind = kind;
    if let (CallBody::One { result, .. }, true) = (&mut body, is_old) {
        match (kind, function) {
            (EventKind::Returned(Outcome::Failed), "cas") if reason.is_empty() => {
                (kind, *result) = (EventKind::Returned(Outcome::Ok), CallResult::Declined);
            }
            (EventKind::Returned(Outcome::Ok), "read") if form.kind(0) == NodeKind::Nil => {
                *result = CallResult::Value(Symbol::NIL);
            }
            _ => {}
        }
    }
    let (index, time, mark) = (None, None, CallAnnotation::None);
    Ok(Event { process: Some(name), kind, line, index, time, mark, error, node: Symbol::NIL, body })
}
