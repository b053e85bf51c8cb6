//! Parses the output of `sim replay --export history`, which is described in `docs/reference/exports.md`. Each line is
//! a JSON object for one operation, with its invocation and return times.

use std::collections::BTreeMap;

use super::exported::ExportMetadata;
use super::notation::{NodeKind, Notation, SyntaxTree, excerpt};
use super::operations::{transaction, word};
use super::stream::HistoryReader;
use super::symbols::{Symbol, SymbolTable};
use super::{
    Call, CallAnnotation, CallBody, CallResult, Format, HistoryError, Outcome, ParseError,
    RecordedHistory, TransactionAccess,
};

/// The sort key of an event, as `(timestamp, sequence number)`. If the file has no sequence numbers, an invocation
/// sorts before a return with the same timestamp, so the two operations count as concurrent.
type EventTime = (u64, u64);

/// The parser state, with the operations read so far.
struct JsonLinesParser {
    symbols: SymbolTable,
    calls: Vec<Call>,
    accesses: Vec<TransactionAccess>,
    metadata: ExportMetadata,
    moments: Vec<[Option<EventTime>; 2]>,
    processes: Vec<Symbol>,
    /// Maps each process name to the process's index, the time at which its last operation ended, and that operation's
    /// line number.
    known: BTreeMap<Symbol, (u32, Option<EventTime>, u64)>,
}

pub(super) fn read(mut stream: HistoryReader<'_>) -> Result<RecordedHistory, HistoryError> {
    let mut reader = JsonLinesParser {
        symbols: SymbolTable::default(),
        calls: Vec::new(),
        accesses: Vec::new(),
        metadata: ExportMetadata::default(),
        moments: Vec::new(),
        processes: Vec::new(),
        known: BTreeMap::new(),
    };
    let mut form = SyntaxTree::default();
    stream.enter(Notation::Json);
    while stream.next(&mut form, Notation::Json)? {
        let line = stream.line_of(form.span(0).start);
        let text = stream.text();
        reader
            .operation(&JsonObject { form: &form, text, node: 0 }, line)
            .map_err(|error| stream.error(error))?;
    }
    if reader.calls.is_empty() && reader.metadata.skipped > 0 {
        let what = "there is no model for the operations in this history";
        let help = "only the simulation can check this protocol: use `sim run` or `sim replay`";
        return Err(HistoryError::whole(what, help));
    }
    Ok(reader.finish())
}

/// A view of a JSON object.
#[derive(Clone, Copy)]
struct JsonObject<'a> {
    form: &'a SyntaxTree,
    text: &'a [u8],
    node: usize,
}

impl<'a> JsonObject<'a> {
    fn get(&self, name: &str) -> Option<usize> {
        let mut items = self.form.items(self.node);
        while let (Some(key), value) = (items.next(), items.next()) {
            if self.written(key).strip_prefix(b"\"").and_then(|key| key.strip_suffix(b"\""))
                == Some(name.as_bytes())
            {
                return value;
            }
        }
        None
    }

    fn is_true(&self, name: &str) -> bool {
        self.get(name).is_some_and(|node| self.written(node) == b"true")
    }

    fn written(&self, node: usize) -> &'a [u8] {
        &self.text[self.form.span(node)]
    }

    fn missing(&self, name: &str, example: &str) -> ParseError {
        let what = format!("this operation has no `{name}`");
        ParseError::at(self.form.span(self.node), what, format!("add it, for example {example}"))
    }

    /// Reads an integer field. The integer may be quoted, because the export writes values above 2^53 as strings.
    fn number(&self, name: &str) -> Result<Option<u64>, ParseError> {
        let Some(node) = self.get(name).filter(|node| self.form.kind(*node) != NodeKind::Nil)
        else {
            return Ok(None);
        };
        let written = String::from_utf8_lossy(self.written(node));
        match written.trim_matches('"').parse() {
            Ok(number) => Ok(Some(number)),
            Err(_) => {
                let what = format!(
                    "`{name}` is {}, which is not a non-negative integer",
                    excerpt(self.written(node))
                );
                Err(ParseError::at(
                    self.form.span(node),
                    what,
                    "write digits only, such as 1500000, or null if there is no value",
                ))
            }
        }
    }

    fn moment(
        &self,
        time: &str,
        order: &str,
        otherwise: u64,
    ) -> Result<Option<EventTime>, ParseError> {
        let (time, order) = (self.number(time)?, self.number(order)?);
        Ok(time.map(|time| (time, order.unwrap_or(otherwise))))
    }
}

impl JsonLinesParser {
    fn operation(&mut self, fields: &JsonObject<'_>, line: u64) -> Result<(), ParseError> {
        let JsonObject { form, text, .. } = *fields;
        if form.kind(0) != NodeKind::Map {
            let what = format!("`{}` is not an operation", excerpt(&text[form.span(0)]));
            return Err(ParseError::at(form.span(0), what, "each operation must be a JSON object"));
        }
        if self.calls.is_empty()
            && let Some(node) = fields.get("sim_check")
        {
            let name = String::from_utf8_lossy(word(fields.written(node)));
            self.metadata.check = Some(name.into_owned());
        }
        let reading = fields.get("reading").filter(|node| form.kind(*node) == NodeKind::Map);
        if reading.is_none() && fields.is_true("sim_skip") {
            self.metadata.skipped += 1;
            return Ok(());
        }
        let client = fields.get("client");
        let client = client.ok_or_else(|| fields.missing("client", r#""client": "c1""#))?;
        let name = self.symbols.of(form, client, text);
        let outcome = match fields.get("outcome").map(|node| (node, fields.written(node))) {
            Some((_, b"\"ok\"")) => Outcome::Ok,
            Some((_, b"\"refused\"")) => Outcome::Failed,
            Some((_, b"\"unknown\"")) => Outcome::Unknown,
            Some((node, other)) => {
                let what = format!("{} is not a valid outcome", excerpt(other));
                return Err(ParseError::at(
                    form.span(node),
                    what,
                    "the outcomes are ok, refused and unknown",
                ));
            }
            None => return Err(fields.missing("outcome", r#""outcome": "ok""#)),
        };
        let invoked = fields.moment("invoked_ns", "invoked_order", 0)?;
        let invoked =
            invoked.ok_or_else(|| fields.missing("invoked_ns", r#""invoked_ns": 1500000"#))?;
        let ended = fields.moment("ended_ns", "ended_order", 1)?;
        if ended.is_none() && outcome == Outcome::Ok {
            return Err(fields.missing("ended_ns", r#""ended_ns": 2500000"#));
        }
        if ended.is_some_and(|ended| ended < invoked) {
            let what = "this operation returned before it was invoked";
            return Err(ParseError::at(
                form.span(0),
                what,
                "ended_ns must not be less than invoked_ns",
            ));
        }
        let indexes = u32::try_from(self.processes.len()).expect("fewer than 2^32 processes");
        let (process, last, of) = self.known.entry(name).or_insert((indexes, None, 0));
        if *process == indexes {
            self.processes.push(name);
        } else if last.is_none_or(|last| last.0 > invoked.0) {
            let what = format!("this client is still waiting for its operation on line {of}");
            return Err(ParseError::at(
                form.span(0),
                what,
                "a client runs one operation at a time, and they must be listed in order",
            ));
        }
        (*last, *of) = (ended, line);
        let process = *process;
        let example =
            r#""reading": {"function": "read", "object": "x", "given": null, "found": 7}"#;
        let reading = reading.ok_or_else(|| fields.missing("reading", example))?;
        let reading = JsonObject { node: reading, ..*fields };
        let body = self.call_body(&reading)?;
        let mark =
            if reading.is_true("final") { CallAnnotation::Final } else { CallAnnotation::None };
        let lines = [line, 0];
        self.calls.push(Call {
            process,
            lines,
            invoked: 0,
            ended: None,
            outcome,
            mark,
            error: Symbol::NIL,
            node: Symbol::NIL,
            meets_fault: false,
            times: [invoked.0, ended.unwrap_or(invoked).0],
            body,
        });
        self.moments.push([Some(invoked), ended]);
        Ok(())
    }

    fn call_body(&mut self, reading: &JsonObject<'_>) -> Result<CallBody, ParseError> {
        let JsonObject { form, text, .. } = *reading;
        if let Some(steps) = reading.get("steps").filter(|node| form.kind(*node) == NodeKind::List)
        {
            return transaction(&mut self.symbols, &mut self.accesses, form, steps, text);
        }
        let function = reading.get("function");
        let function =
            function.ok_or_else(|| reading.missing("function", r#""function": "read""#))?;
        let function = String::from_utf8_lossy(reading.written(function)).replace('"', "");
        let mut value = |node: Option<usize>| node.map(|node| self.symbols.of(form, node, text));
        let (key, argument) = (value(reading.get("object")), value(reading.get("given")));
        let result = match value(reading.get("found")) {
            _ if reading.is_true("declined") => CallResult::Declined,
            Some(result) => CallResult::Value(result),
            None => CallResult::Unknown,
        };
        let function = self.symbols.word(&function);
        Ok(CallBody::One { function, key, argument: argument.unwrap_or(Symbol::NIL), result })
    }

    /// Sorts all invocations and returns, and builds the history.
    fn finish(mut self) -> RecordedHistory {
        let mut moments = Vec::with_capacity(2 * self.calls.len());
        for (index, [invoked, ended]) in self.moments.iter().enumerate() {
            moments.extend(invoked.map(|moment| (moment, index, false)));
            moments.extend(ended.map(|moment| (moment, index, true)));
        }
        moments.sort_unstable();
        for (order, (_, index, is_end)) in (1..).zip(moments) {
            let call = &mut self.calls[index];
            if is_end { call.ended = Some(order) } else { call.invoked = order }
        }
        self.calls.sort_unstable_by_key(|call| call.invoked);
        RecordedHistory {
            format: Format::History,
            has_times: true,
            last_time: self.calls.iter().map(|call| call.times[1]).max(),
            has_lines: true,
            requests: Vec::new(),
            has_faults: false,
            has_missing_keys: false,
            has_tuples: false,
            symbols: self.symbols,
            processes: self.processes,
            calls: self.calls,
            accesses: self.accesses,
            mismatches: Vec::new(),
            metadata: self.metadata,
        }
    }
}
