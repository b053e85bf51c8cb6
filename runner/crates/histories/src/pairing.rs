//! Pairs invocations with their completions to form operations.

use std::collections::BTreeMap;

use super::calls::CallError;
use super::exported::ExportMetadata;
use super::model::Model;
use super::order::EventOrder;
use super::symbols::{Symbol, Symbols};
use super::{
    Access, AccessKind, Annotation, Call, CallBody, CallResult, Format, HistoryError, Outcome,
    RecordedHistory,
};

/// An invocation or a return.
pub(super) struct Event {
    /// `None` if the file does not identify processes.
    pub(super) process: Option<ProcessName>,
    pub(super) kind: Kind,
    pub(super) line: u64,
    /// The event's `:index`, if it has one.
    pub(super) index: Option<u64>,
    pub(super) time: Option<u64>,
    pub(super) mark: Annotation,
    pub(super) what: CallBody,
}

/// The name of a process.
#[derive(Clone, Copy)]
pub(super) struct ProcessName {
    pub(super) symbol: Symbol,
    /// Whether the name is a number, which Jepsen uses only for clients.
    pub(super) is_number: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Invoked,
    Returned(Outcome),
}

/// Builds a history from a stream of events.
pub(super) struct HistoryBuilder {
    pub(super) symbols: Symbols,
    pub(super) accesses: Vec<Access>,
    calls: Vec<Call>,
    processes: Vec<Process>,
    indexes: BTreeMap<Symbol, u32>,
    order: EventOrder,
    /// The pending operations that have no process name.
    unnamed: Vec<usize>,
    has_invocations: bool,
    pub(super) has_faults: bool,
    pub(super) has_missing_keys: bool,
    pub(super) metadata: ExportMetadata,
    tuples: TupleDetector,
    /// The line and process of the first completion that has no invocation.
    alone: Option<(u64, Symbol)>,
    mismatches: Vec<[String; 2]>,
}

struct Process {
    name: Symbol,
    is_number: bool,
    /// Whether any of the process's operations had a definite outcome.
    is_answered: bool,
    /// The index of the pending operation, if any.
    open: Option<usize>,
    /// The time and line number of the process's last event.
    last: Option<(u64, u64)>,
}

impl HistoryBuilder {
    pub(super) fn new() -> Self {
        Self {
            symbols: Symbols::default(),
            accesses: Vec::new(),
            calls: Vec::new(),
            processes: Vec::new(),
            indexes: BTreeMap::new(),
            order: EventOrder::default(),
            unnamed: Vec::new(),
            has_invocations: false,
            has_faults: false,
            has_missing_keys: false,
            metadata: ExportMetadata::default(),
            tuples: TupleDetector::default(),
            alone: None,
            mismatches: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, event: Event) -> Result<(), CallError> {
        let process = match event.process {
            Some(name) => self.process(name),
            None => self.unnamed(&event),
        };
        let Event { kind, line, index, time, what, mark, .. } = event;
        let Process { name, is_number, open, .. } = self.processes[process as usize];
        if let Some(time) = time {
            let last = &mut self.processes[process as usize].last;
            if let Some((last, of)) = last.filter(|(last, _)| *last > time) {
                let name = self.symbols.show(name);
                let what = format!(
                    "time runs backwards for process {name}: it was already {last} on line {of}"
                );
                return Err((
                    what,
                    "list the events of each process in the order in which they happened".into(),
                ));
            }
            *last = Some((time, line));
        }
        match (kind, open) {
            (Kind::Invoked, None) => {
                let invoked = self.order.add(index, time);
                self.has_invocations = true;
                self.tuples.see(&self.symbols, what);
                self.processes[process as usize].open = Some(self.calls.len());
                let (lines, outcome) = ([line, 0], Outcome::Unknown);
                self.calls.push(Call { process, lines, invoked, ended: None, outcome, mark, what });
                Ok(())
            }
            (Kind::Invoked, Some(open)) => {
                let (name, of) = (self.symbols.show(name), self.calls[open].lines[0]);
                let what =
                    format!("process {name} is still waiting for its operation on line {of}");
                Err((
                    what,
                    "a process runs one operation at a time, so a completion is missing".into(),
                ))
            }
            (Kind::Returned(outcome), Some(open)) => {
                let ended = self.order.add(index, time);
                let process = &mut self.processes[process as usize];
                process.open = None;
                process.is_answered |= outcome != Outcome::Unknown;
                let call = &mut self.calls[open];
                let is_ok = outcome == Outcome::Ok;
                let mismatch =
                    is_ok.then(|| mismatch(&self.symbols, &self.accesses, call.what, what));
                call.what =
                    returned(call.what, what, outcome, &mut self.accesses).map_err(|function| {
                        let [returned, invoked] =
                            function.map(|function| self.symbols.show(function));
                        let of = call.lines[0];
                        let what = format!(
                            "this completes `{returned}`, but `{invoked}` was invoked on line {of}"
                        );
                        (
                            what,
                            "a completion must have the same function as its invocation".to_owned(),
                        )
                    })?;
                call.lines[1] = line;
                call.ended = Some(ended);
                call.outcome = outcome;
                if mark != Annotation::None {
                    call.mark = mark;
                }
                if let Some(words) = mismatch.flatten() {
                    let place =
                        u32::try_from(self.mismatches.len()).expect("fewer than 2^32 operations");
                    call.mark = Annotation::Mismatched(place);
                    self.mismatches.push(words);
                }
                Ok(())
            }
            // Fault injectors have non-numeric names, and log `info` events without an invocation.
            (Kind::Returned(Outcome::Unknown), None) if !is_number => Ok(()),
            (Kind::Returned(_), None) if self.has_invocations => {
                let what = format!(
                    "process {} completes an operation that it never invoked",
                    self.symbols.show(name)
                );
                Err((what, CUT_OFF.into()))
            }
            // Some tools log only completions.
            (Kind::Returned(outcome), None) => {
                let moment = self.order.add(index, time);
                self.alone = self.alone.or(Some((line, name)));
                self.processes[process as usize].is_answered = true;
                let what = alone(what, outcome);
                let (lines, ended) = ([line, line], Some(moment));
                self.calls.push(Call {
                    process,
                    lines,
                    invoked: moment,
                    ended,
                    outcome,
                    mark,
                    what,
                });
                Ok(())
            }
        }
    }

    fn process(&mut self, name: ProcessName) -> u32 {
        let ProcessName { symbol, is_number } = name;
        if let Some(place) = self.indexes.get(&symbol) {
            return *place;
        }
        let place = self.begin(symbol, is_number);
        self.indexes.insert(symbol, place);
        place
    }

    fn begin(&mut self, name: Symbol, is_number: bool) -> u32 {
        self.processes.push(Process {
            name,
            is_number,
            is_answered: false,
            open: None,
            last: None,
        });
        u32::try_from(self.processes.len() - 1).expect("fewer than 2^32 processes")
    }

    /// Assigns a process to an event that has none. Each invocation gets a new process, and each completion goes to the
    /// oldest pending operation that matches it.
    fn unnamed(&mut self, event: &Event) -> u32 {
        if event.kind == Kind::Invoked {
            self.unnamed.push(self.calls.len());
            return self.begin(Symbol::NIL, true);
        }
        let fits = |place: &usize| {
            answers(&self.symbols, &self.accesses, self.calls[*place].what, event.what)
        };
        match self.unnamed.iter().position(fits) {
            Some(found) => self.calls[self.unnamed.remove(found)].process,
            None => self.begin(Symbol::NIL, true),
        }
    }

    pub(super) fn finish(mut self, format: Format) -> Result<RecordedHistory, HistoryError> {
        if let (Some((line, name)), true) = (self.alone, self.has_invocations) {
            let name = self.symbols.show(name);
            let what =
                format!("line {line}: process {name} completes an operation that it never invoked");
            return Err(HistoryError::whole(what, CUT_OFF));
        }
        self.remove_fault_injectors();
        let has_lines = !self.order.name_events(&mut self.calls);
        self.order.sort(&mut self.calls, self.processes.len());
        Ok(RecordedHistory {
            format,
            has_lines,
            has_faults: self.has_faults,
            has_missing_keys: self.has_missing_keys,
            has_times: self.has_invocations || self.calls.is_empty(),
            has_tuples: self.tuples.are_used(&self.symbols, &self.calls),
            symbols: self.symbols,
            processes: self.processes.iter().map(|process| process.name).collect(),
            calls: self.calls,
            accesses: self.accesses,
            mismatches: self.mismatches,
            metadata: self.metadata,
        })
    }

    /// Removes the calls of fault injectors. These come from a process with a non-numeric name and no definite
    /// outcomes, and use a function that no client or model uses.
    fn remove_fault_injectors(&mut self) {
        let is_client = |process: u32| {
            let Process { is_number, is_answered, .. } = self.processes[process as usize];
            is_number || is_answered
        };
        if (0..).zip(&self.processes).all(|(place, _)| is_client(place)) {
            return;
        }
        let function = |call: &Call| match call.what {
            CallBody::One { function, .. } => function,
            CallBody::Transaction { .. } => Symbol::NIL,
        };
        let mut known: Vec<Symbol> = Vec::new();
        for call in self.calls.iter().filter(|call| is_client(call.process)) {
            if !known.contains(&function(call)) {
                known.push(function(call));
            }
        }
        let is_fault = |call: &Call| match call.what {
            CallBody::One { function, .. } => {
                !is_client(call.process)
                    && !known.contains(&function)
                    && Model::with_function(self.symbols.written(function)).is_none()
            }
            CallBody::Transaction { .. } => false,
        };
        let faults: Vec<bool> = self.calls.iter().map(is_fault).collect();
        let mut faults = faults.into_iter();
        self.calls.retain(|_| faults.next() != Some(true));
    }
}

/// Detects whether values are `jepsen.independent` (key, value) tuples.
#[derive(Default)]
struct TupleDetector {
    /// Whether a function without an argument was invoked, and whether any such invocation had a key.
    has_nullary_call: bool,
    has_key: bool,
}

impl TupleDetector {
    /// Examines an invocation. `[:x nil]` is a key without a value.
    fn see(&mut self, symbols: &Symbols, invoked: CallBody) {
        if let CallBody::One { function, key: None, given, .. } = invoked
            && NULLARY_FUNCTIONS.contains(&symbols.written(function))
        {
            self.has_nullary_call = true;
            let items = symbols.items(given);
            self.has_key |= matches!(items, Some([_, value]) if is_nothing(symbols, *value));
        }
    }

    /// Decides whether the history uses tuples. If every invoked function takes an argument, all values must be pairs,
    /// with a cas written as `[:x [1 2]]`.
    fn are_used(&self, symbols: &Symbols, calls: &[Call]) -> bool {
        let pair = |value| symbols.items(value).filter(|items| items.len() == 2);
        let is_tuple = |call: &Call| match call.what {
            CallBody::One { function, key: None, given, .. } => pair(given).is_some_and(|items| {
                symbols.written(function) != "cas" || pair(items[1]).is_some()
            }),
            _ => false,
        };
        // A client may omit the key from a read's result.
        let returned = |call: &Call| match call.what {
            CallBody::One {
                function, key: None, given, found: CallResult::Value(found), ..
            } if NULLARY_FUNCTIONS.contains(&symbols.written(function)) => Some(
                pair(found).is_some_and(|found| pair(given).is_some_and(|it| it[0] == found[0])),
            ),
            _ => None,
        };
        match self.has_key {
            true => calls.iter().filter_map(returned).max() != Some(false),
            false => !self.has_nullary_call && !calls.is_empty() && calls.iter().all(is_tuple),
        }
    }
}

/// Whether a value is `nil` or contains only `nil`s.
fn is_nothing(symbols: &Symbols, value: Symbol) -> bool {
    let has_nothing =
        |items: &[Symbol]| !items.is_empty() && items.iter().all(|item| is_nothing(symbols, *item));
    value == Symbol::NIL || symbols.items(value).is_some_and(has_nothing)
}

/// Functions that are invoked without a value.
const NULLARY_FUNCTIONS: [&str; 7] =
    ["read", "get", "delete", "dequeue", "drain", "acquire", "release"];

const CUT_OFF: &str = "add the missing invocation before this line";

/// Merges an invocation with its completion. If their functions differ, returns both as the error.
fn returned(
    invoked: CallBody,
    returned: CallBody,
    outcome: Outcome,
    accesses: &mut Vec<Access>,
) -> Result<CallBody, [Symbol; 2]> {
    match (invoked, returned) {
        (
            CallBody::One { function, key, given, .. },
            CallBody::One { function: other, key: other_key, given: value, found },
        ) => {
            if function != other {
                return Err([other, function]);
            }
            let is_ok = outcome == Outcome::Ok;
            // Some histories only record the written value in the completion.
            let given = if given == Symbol::NIL && is_ok { value } else { given };
            let found = match found {
                CallResult::Unknown if value != Symbol::NIL => CallResult::Value(value),
                found => found,
            };
            Ok(CallBody::One { function, key: key.or(other_key), given, found })
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            if outcome != Outcome::Ok {
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            // The completion has the values that were read. It usually has the same length, so overwrite the
            // invocation's accesses in place.
            if to - from == end - start {
                accesses.copy_within(start as usize..end as usize, from as usize);
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            Ok(returned)
        }
        // A failed transaction may return without its accesses.
        (CallBody::Transaction { .. }, CallBody::One { .. }) if outcome != Outcome::Ok => {
            Ok(invoked)
        }
        (CallBody::Transaction { .. }, CallBody::One { function, .. }) => {
            Err([function, Symbol::NIL])
        }
        (CallBody::One { function, .. }, CallBody::Transaction { .. }) => {
            Err([Symbol::NIL, function])
        }
    }
}

/// Formats the request and the reply if their keys or accesses differ. Pairing keeps only one of the two, so they
/// cannot be compared later.
fn mismatch(
    symbols: &Symbols,
    accesses: &[Access],
    invoked: CallBody,
    returned: CallBody,
) -> Option<[String; 2]> {
    match (invoked, returned) {
        (CallBody::One { key: Some(key), .. }, CallBody::One { key: Some(other), .. })
            if !fits(symbols, key, other) =>
        {
            Some([key, other].map(|key| format!("key {}", symbols.brief(key))))
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            let [request, reply] =
                [from..to, start..end].map(|it| &accesses[it.start as usize..it.end as usize]);
            // An invocation may omit values that the client only chooses later.
            let answers = |(one, other): (&Access, &Access)| {
                let is_open = one.kind == AccessKind::Read || one.value == Symbol::NIL;
                (one.kind, one.key) == (other.kind, other.key)
                    && (is_open || one.value == other.value)
            };
            let is_same = request.len() == reply.len() && request.iter().zip(reply).all(answers);
            let words = |accesses: &[Access]| {
                let words =
                    accesses.iter().map(|it| it.words(symbols, &|value| symbols.brief(value)));
                format!("[{}]", words.collect::<Vec<_>>().join(", "))
            };
            (!is_same && !request.is_empty()).then(|| [request, reply].map(words))
        }
        _ => None,
    }
}

/// Builds an operation from a completion that has no invocation.
fn alone(returned: CallBody, outcome: Outcome) -> CallBody {
    match returned {
        CallBody::One { function, key, given, found: CallResult::Unknown }
            if outcome == Outcome::Ok =>
        {
            CallBody::One { function, key, given, found: CallResult::Value(given) }
        }
        other => other,
    }
}

/// Whether `returned` could be the completion of `invoked`.
fn answers(symbols: &Symbols, accesses: &[Access], invoked: CallBody, returned: CallBody) -> bool {
    match (invoked, returned) {
        (
            CallBody::One { function, key, given, .. },
            CallBody::One { function: other, key: other_key, given: value, .. },
        ) => {
            let [key, other_key] = [key, other_key].map(|key| key.unwrap_or(Symbol::NIL));
            function == other && fits(symbols, key, other_key) && fits(symbols, given, value)
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            let invoked = &accesses[from as usize..to as usize];
            let returned = &accesses[start as usize..end as usize];
            let fits = |(one, other): (&Access, &Access)| {
                (one.kind, one.key) == (other.kind, other.key)
                    && (one.kind == AccessKind::Read || one.value == other.value)
            };
            returned.is_empty()
                || invoked.len() == returned.len() && invoked.iter().zip(returned).all(fits)
        }
        _ => false,
    }
}

/// Whether two values are equal, treating `nil` as a wildcard.
fn fits(symbols: &Symbols, one: Symbol, other: Symbol) -> bool {
    let is_filled = || match (symbols.items(one), symbols.items(other)) {
        (Some(one), Some(other)) if one.len() == other.len() => {
            one.iter().zip(other).all(|(one, other)| fits(symbols, *one, *other))
        }
        _ => false,
    };
    one == other || [one, other].contains(&Symbol::NIL) || is_filled()
}
