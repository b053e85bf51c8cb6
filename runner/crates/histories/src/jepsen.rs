//! Parses Jepsen histories (<https://github.com/jepsen-io/jepsen>, `jepsen.history`), which have one EDN or JSON map
//! for each invocation and each completion.

use super::notation::{NodeKind, Notation, SyntaxTree, excerpt};
use super::operations::{OperationFields, decode_operation, is_missing_key, is_nemesis, word};
use super::pairing::{Event, EventKind, HistoryBuilder, ProcessName};
use super::stream::HistoryReader;
use super::symbols::Symbol;
use super::{CallAnnotation, Format, HistoryError, Outcome, ParseError, RecordedHistory};

/// The parser state for one file.
pub(super) struct JepsenParser {
    builder: HistoryBuilder,
    notation: Notation,
}

/// The fields of a Jepsen event, as indexes of nodes in its syntax tree.
#[derive(Default)]
struct EventFields {
    kind: Option<usize>,
    process: Option<usize>,
    function: Option<usize>,
    value: Option<usize>,
    key: Option<usize>,
    index: Option<usize>,
    time: Option<usize>,
    error: Option<usize>,
    node: Option<usize>,
    check: Option<usize>,
    mark: Option<CallAnnotation>,
}

impl JepsenParser {
    pub(super) fn read(
        mut stream: HistoryReader<'_>,
        notation: Notation,
    ) -> Result<RecordedHistory, HistoryError> {
        let mut reader = Self { builder: HistoryBuilder::new(), notation };
        reader.builder.symbols.is_json = notation == Notation::Json;
        let mut form = SyntaxTree::default();
        stream.enter(notation);
        while stream.next(&mut form, notation)? {
            let line = stream.line_of(form.span(0).start);
            reader.event(&form, stream.text(), line).map_err(|error| stream.error(error))?;
        }
        reader.builder.finish(Format::Jepsen)
    }

    fn event(&mut self, form: &SyntaxTree, text: &[u8], line: u64) -> Result<(), ParseError> {
        let example = match self.notation {
            Notation::Edn => "{:process 0, :type :invoke, :f :read, :value nil}",
            Notation::Json => r#"{"process": 0, "type": "invoke", "f": "read", "value": null}"#,
        };
        if form.kind(0) != NodeKind::Map {
            let what = format!("`{}` is not an operation", excerpt(&text[form.span(0)]));
            return Err(ParseError::at(
                form.span(0),
                what,
                format!("an operation looks like {example}"),
            ));
        }
        let fields = fields(form, text);
        if let Some(node) = fields.check {
            let name = String::from_utf8_lossy(word(&text[form.span(node)]));
            self.builder.metadata.check = Some(name.into_owned());
        }
        let named = fields.process.filter(|node| form.kind(*node) != NodeKind::Nil);
        // Skip the events of Jepsen's fault injector (the "nemesis"), because they are not client operations.
        if named.is_some_and(|node| is_nemesis(&text[form.span(node)])) {
            self.builder.has_faults = true;
            if let Some(function) = fields.function {
                let time = fields.time.and_then(|node| self.time(form, node, text).ok());
                let function = String::from_utf8_lossy(word(&text[form.span(function)]));
                self.builder.faults.apply(&function, time);
            }
            return Ok(());
        }
        let process = named.map(|node| ProcessName {
            symbol: self.builder.symbols.of(form, node, text),
            is_number: form.kind(node) == NodeKind::Number,
        });
        let Some(node) = fields.kind else {
            let what = "this operation has no type";
            return Err(ParseError::at(
                form.span(0),
                what,
                format!("an operation looks like {example}"),
            ));
        };
        let kind = match word(&text[form.span(node)]) {
            b"invoke" => EventKind::Invoked,
            b"ok" => EventKind::Returned(Outcome::Ok),
            b"fail" => EventKind::Returned(Outcome::Failed),
            b"info" => EventKind::Returned(Outcome::Unknown),
            other => {
                let what = format!("`{}` is not a valid operation type", excerpt(other));
                return Err(ParseError::at(
                    form.span(node),
                    what,
                    "the types are invoke, ok, fail and info",
                ));
            }
        };
        let time = match fields.time {
            Some(node) if form.kind(node) != NodeKind::Nil => Some(self.time(form, node, text)?),
            _ => None,
        };
        let index = fields.index.and_then(|node| {
            std::str::from_utf8(&text[form.span(node)]).ok().and_then(|index| index.parse().ok())
        });
        let function = fields.function.map_or(&b"txn"[..], |node| word(&text[form.span(node)]));
        let operation_fields = OperationFields { function, value: fields.value, key: fields.key };
        let body = decode_operation(&mut self.builder, form, text, &operation_fields, kind)?;
        self.builder.has_missing_keys |=
            fields.error.is_some_and(|node| is_missing_key(&text[form.span(node)]));
        let mark = fields.mark.unwrap_or(CallAnnotation::None);
        let error = fields.error.map_or(Symbol::NIL, |it| self.builder.symbols.of(form, it, text));
        let node = fields.node.map_or(Symbol::NIL, |it| self.builder.symbols.of(form, it, text));
        let event = Event { process, kind, line, index, time, mark, error, node, body };
        let add = self.builder.add(event);
        add.map_err(|(what, help)| ParseError::at(form.span(0), what, help))
    }

    /// Parses a timestamp in nanoseconds. Negative times, which occur when a clock is set back, are clamped to zero.
    fn time(&self, form: &SyntaxTree, node: usize, text: &[u8]) -> Result<u64, ParseError> {
        let written = &text[form.span(node)];
        let number =
            std::str::from_utf8(written).ok().and_then(|written| written.parse::<f64>().ok());
        match number {
            #[expect(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "times are read to the nanosecond, and compared only within one process"
            )]
            Some(number) if form.kind(node) == NodeKind::Number => Ok(number.max(0.0) as u64),
            _ => {
                let what = format!("`{}` is not a valid time", excerpt(written));
                Err(ParseError::at(
                    form.span(node),
                    what,
                    "write the time as a number of nanoseconds",
                ))
            }
        }
    }
}

fn fields(form: &SyntaxTree, text: &[u8]) -> EventFields {
    let mut fields = EventFields::default();
    let mut items = form.items(0);
    while let (Some(key), value) = (items.next(), items.next()) {
        match word(&text[form.span(key)]) {
            b"type" => fields.kind = value,
            b"process" => fields.process = value,
            b"f" => fields.function = value,
            b"value" => fields.value = value,
            b"key" => fields.key = value,
            b"index" => fields.index = value,
            b"error" => fields.error = value,
            b"node" => fields.node = value,
            b"time" => fields.time = value,
            b"sim-check" => fields.check = value,
            b"final?" if value.is_some_and(|node| &text[form.span(node)] == b"true") => {
                fields.mark = Some(CallAnnotation::Final);
            }
            b"rebalance-log" if value.is_some_and(|node| form.items(node).next().is_some()) => {
                fields.mark = Some(CallAnnotation::Rebalanced);
            }
            _ => {}
        }
    }
    fields
}
