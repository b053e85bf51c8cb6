//! Pairs invocations with their completions to form operations.

use super::calls::CallError;
use super::exported::ExportMetadata;
use super::model::Model;
use super::nemesis::ActiveFaults;
use super::order::EventOrderingKeys;
use super::symbols::{LookupTable, Symbol, SymbolTable};
use super::{
    AccessKind, Call, CallAnnotation, CallBody, CallResult, Format, HistoryError, Outcome,
    RecordedHistory, TransactionAccess,
};

/// An invocation or a return.
pub(super) struct Event {
    /// The process that logged the event, or `None` if the file does not identify processes.
    pub(super) process: Option<ProcessName>,
    pub(super) kind: EventKind,
    pub(super) line: u64,
    /// The event's `:index`, if it has one.
    pub(super) index: Option<u64>,
    pub(super) time: Option<u64>,
    pub(super) mark: CallAnnotation,
    /// The error that a completion reports, or `nil`.
    pub(super) error: Symbol,
    /// The event's `:node`, or `nil`.
    pub(super) node: Symbol,
    pub(super) body: CallBody,
}

/// The name of a process.
#[derive(Clone, Copy)]
pub(super) struct ProcessName {
    pub(super) symbol: Symbol,
    /// Whether the name is a number. In Jepsen, only client processes have numeric names.
    pub(super) is_number: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventKind {
    Invoked,
    Returned(Outcome),
}

/// Builds a history from a stream of events.
pub(super) struct HistoryBuilder {
    pub(super) symbols: SymbolTable,
    pub(super) accesses: Vec<TransactionAccess>,
    calls: Vec<Call>,
    processes: Vec<ProcessState>,
    indexes: LookupTable<Symbol, u32>,
    order: EventOrderingKeys,
    /// The indexes in `calls` of the pending operations whose invocation did not name a process.
    unnamed: Vec<usize>,
    has_invocations: bool,
    pub(super) has_faults: bool,
    pub(super) faults: ActiveFaults,
    pub(super) has_missing_keys: bool,
    pub(super) metadata: ExportMetadata,
    tuples: KeyValueTupleDetector,
    /// The line and process of the first completion that has no invocation.
    first_unmatched_completion: Option<(u64, Symbol)>,
    mismatches: Vec<[String; 2]>,
}

/// The state that is tracked for each process while its events are paired.
struct ProcessState {
    name: Symbol,
    is_number: bool,
    /// Whether any of the process's operations is known to have succeeded or failed.
    is_answered: bool,
    /// The index of the pending operation, if any.
    open: Option<usize>,
    /// The time and line number of the process's last event.
    last: Option<(u64, u64)>,
}

impl HistoryBuilder {
    pub(super) fn new() -> Self {
        Self {
            symbols: SymbolTable::default(),
            accesses: Vec::new(),
            calls: Vec::new(),
            processes: Vec::new(),
            indexes: LookupTable::default(),
            order: EventOrderingKeys::default(),
            unnamed: Vec::new(),
            has_invocations: false,
            has_faults: false,
            faults: ActiveFaults::default(),
            has_missing_keys: false,
            metadata: ExportMetadata::default(),
            tuples: KeyValueTupleDetector::default(),
            first_unmatched_completion: None,
            mismatches: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, event: Event) -> Result<(), CallError> {
        let process = match event.process {
            Some(name) => self.process(name),
            None => self.unnamed(&event),
        };
        let Event { kind, line, index, time, body, mark, error, node, .. } = event;
        let meets_fault = self.faults.affect(time);
        let ProcessState { name, is_number, open, .. } = self.processes[process as usize];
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
            (EventKind::Invoked, None) => {
                let invoked = self.order.add(index, time);
                self.has_invocations = true;
                self.tuples.observe(&self.symbols, body);
                self.processes[process as usize].open = Some(self.calls.len());
                let (lines, outcome) = ([line, 0], Outcome::Unknown);
                self.calls.push(Call {
                    process,
                    lines,
                    invoked,
                    ended: None,
                    outcome,
                    mark,
                    error: Symbol::NIL,
                    node,
                    meets_fault,
                    times: [time.unwrap_or(0); 2],
                    body,
                });
                Ok(())
            }
            (EventKind::Invoked, Some(open)) => {
                let (name, of) = (self.symbols.show(name), self.calls[open].lines[0]);
                let what =
                    format!("process {name} is still waiting for its operation on line {of}");
                Err((
                    what,
                    "a process runs one operation at a time, so a completion is missing".into(),
                ))
            }
            (EventKind::Returned(outcome), Some(open)) => {
                let ended = self.order.add(index, time);
                let process = &mut self.processes[process as usize];
                process.open = None;
                process.is_answered |= outcome != Outcome::Unknown;
                let call = &mut self.calls[open];
                let is_ok = outcome == Outcome::Ok;
                let mismatch =
                    is_ok.then(|| mismatch(&self.symbols, &self.accesses, call.body, body));
                call.body = merge_completion(call.body, body, outcome, &mut self.accesses)
                    .map_err(|function| {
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
                call.times[1] = time.unwrap_or(0);
                call.outcome = outcome;
                call.error = error;
                call.meets_fault |= meets_fault;
                if node != Symbol::NIL {
                    call.node = node;
                }
                if mark != CallAnnotation::None {
                    call.mark = mark;
                }
                if let Some(words) = mismatch.flatten() {
                    let place =
                        u32::try_from(self.mismatches.len()).expect("fewer than 2^32 operations");
                    call.mark = CallAnnotation::Mismatched(place);
                    self.mismatches.push(words);
                }
                Ok(())
            }
            // Ignore this event, because it comes from a fault injector such as Jepsen's nemesis. Fault injectors have
            // non-numeric names, and log `info` events that have no invocation.
            (EventKind::Returned(Outcome::Unknown), None) if !is_number => Ok(()),
            (EventKind::Returned(_), None) if self.has_invocations => {
                let what = format!(
                    "process {} completes an operation that it never invoked",
                    self.symbols.show(name)
                );
                Err((what, CUT_OFF.into()))
            }
            // Some tools do not log invocations at all, so build the operation from its completion alone.
            (EventKind::Returned(outcome), None) => {
                let moment = self.order.add(index, time);
                self.first_unmatched_completion =
                    self.first_unmatched_completion.or(Some((line, name)));
                self.processes[process as usize].is_answered = true;
                let body = from_completion(body, outcome);
                let (lines, ended) = ([line, line], Some(moment));
                self.calls.push(Call {
                    process,
                    lines,
                    invoked: moment,
                    ended,
                    outcome,
                    mark,
                    error,
                    node,
                    meets_fault,
                    times: [time.unwrap_or(0); 2],
                    body,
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
        let place = self.add_process(symbol, is_number);
        self.indexes.insert(symbol, place);
        place
    }

    fn add_process(&mut self, name: Symbol, is_number: bool) -> u32 {
        self.processes.push(ProcessState {
            name,
            is_number,
            is_answered: false,
            open: None,
            last: None,
        });
        u32::try_from(self.processes.len() - 1).expect("fewer than 2^32 processes")
    }

    /// Chooses a process for an event that does not name one. An invocation is assigned to a new process. A completion
    /// is assigned to the process with the oldest matching pending operation.
    fn unnamed(&mut self, event: &Event) -> u32 {
        if event.kind == EventKind::Invoked {
            self.unnamed.push(self.calls.len());
            return self.add_process(Symbol::NIL, true);
        }
        let fits = |place: &usize| {
            could_complete(&self.symbols, &self.accesses, self.calls[*place].body, event.body)
        };
        match self.unnamed.iter().position(fits) {
            Some(position) => self.calls[self.unnamed.remove(position)].process,
            None => self.add_process(Symbol::NIL, true),
        }
    }

    pub(super) fn finish(mut self, format: Format) -> Result<RecordedHistory, HistoryError> {
        if let (Some((line, name)), true) = (self.first_unmatched_completion, self.has_invocations)
        {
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
            requests: Vec::new(),
            has_faults: self.has_faults,
            last_time: self.order.last_time().map(|time| time.max(self.faults.last_time)),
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

    /// Removes the calls that were made by fault injectors rather than clients. A call is removed if its process has a
    /// non-numeric name, none of that process's operations has a definite outcome, and no client or model uses the
    /// call's function.
    fn remove_fault_injectors(&mut self) {
        let is_client = |process: u32| {
            let ProcessState { is_number, is_answered, .. } = self.processes[process as usize];
            is_number || is_answered
        };
        if (0..).zip(&self.processes).all(|(place, _)| is_client(place)) {
            return;
        }
        let function = |call: &Call| match call.body {
            CallBody::One { function, .. } => function,
            CallBody::Transaction { .. } => Symbol::NIL,
        };
        let mut known: Vec<Symbol> = Vec::new();
        for call in self.calls.iter().filter(|call| is_client(call.process)) {
            if !known.contains(&function(call)) {
                known.push(function(call));
            }
        }
        let is_fault = |call: &Call| match call.body {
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

/// Detects whether the history wraps each value in a `[key value]` tuple, as tests that use `jepsen.independent` do.
#[derive(Default)]
struct KeyValueTupleDetector {
    /// Whether the history invokes a function that takes no argument, such as `read`. `has_key` records whether any
    /// such invocation included a key.
    has_nullary_call: bool,
    has_key: bool,
}

impl KeyValueTupleDetector {
    /// Looks for evidence of tuples in an invocation. If a function that takes no argument is invoked with a value such
    /// as `[:x nil]`, that value can only be a tuple with the key `:x`.
    fn observe(&mut self, symbols: &SymbolTable, invoked: CallBody) {
        if let CallBody::One { function, key: None, argument, .. } = invoked
            && NULLARY_FUNCTIONS.contains(&symbols.written(function))
        {
            self.has_nullary_call = true;
            let items = symbols.items(argument);
            self.has_key |= matches!(items, Some([_, value]) if is_all_nil(symbols, *value));
        }
    }

    /// Returns whether the history wraps its values in `[key value]` tuples. If the history only invokes functions that
    /// take an argument, this is true only if every value is a pair, and every `cas` has the nested form `[:x [1 2]]`.
    fn are_used(&self, symbols: &SymbolTable, calls: &[Call]) -> bool {
        let pair = |value| symbols.items(value).filter(|items| items.len() == 2);
        let is_tuple = |call: &Call| match call.body {
            CallBody::One { function, key: None, argument, .. } => {
                pair(argument).is_some_and(|items| {
                    symbols.written(function) != "cas" || pair(items[1]).is_some()
                })
            }
            _ => false,
        };
        // Also check whether read results repeat the key of their invocation. Some clients return a bare value, which
        // must not be decoded as a tuple.
        let returned = |call: &Call| match call.body {
            CallBody::One {
                function,
                key: None,
                argument,
                result: CallResult::Value(result),
                ..
            } if NULLARY_FUNCTIONS.contains(&symbols.written(function)) => Some(
                pair(result)
                    .is_some_and(|result| pair(argument).is_some_and(|it| it[0] == result[0])),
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
fn is_all_nil(symbols: &SymbolTable, value: Symbol) -> bool {
    let has_nothing =
        |items: &[Symbol]| !items.is_empty() && items.iter().all(|item| is_all_nil(symbols, *item));
    value == Symbol::NIL || symbols.items(value).is_some_and(has_nothing)
}

/// Functions that are invoked without a value.
const NULLARY_FUNCTIONS: [&str; 7] =
    ["read", "get", "delete", "dequeue", "drain", "acquire", "release"];

const CUT_OFF: &str = "add the missing invocation before this line";

/// Merges an invocation and its completion into one operation. If they name different functions, returns an error
/// containing both names.
fn merge_completion(
    invoked: CallBody,
    returned: CallBody,
    outcome: Outcome,
    accesses: &mut Vec<TransactionAccess>,
) -> Result<CallBody, [Symbol; 2]> {
    match (invoked, returned) {
        (
            CallBody::One { function, key, argument, .. },
            CallBody::One { function: other, key: other_key, argument: value, result },
        ) => {
            if function != other {
                return Err([other, function]);
            }
            let is_ok = outcome == Outcome::Ok;
            // Some histories only record the written value in the completion.
            let argument = if argument == Symbol::NIL && is_ok { value } else { argument };
            let result = match result {
                CallResult::Unknown if value != Symbol::NIL => CallResult::Value(value),
                result => result,
            };
            Ok(CallBody::One { function, key: key.or(other_key), argument, result })
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            if outcome != Outcome::Ok {
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            // Keep the completion's accesses, because they include the values that were read. There are usually as many
            // as in the invocation, in which case they can overwrite the invocation's accesses in place.
            if to - from == end - start {
                accesses.copy_within(start as usize..end as usize, from as usize);
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            Ok(returned)
        }
        // The completion of a failed transaction may not list its accesses, so use the invocation's.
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

/// If a request and its reply have different keys or accesses, returns a description of each. This must be checked
/// during pairing, because the merged operation does not keep both versions.
fn mismatch(
    symbols: &SymbolTable,
    accesses: &[TransactionAccess],
    invoked: CallBody,
    returned: CallBody,
) -> Option<[String; 2]> {
    match (invoked, returned) {
        (CallBody::One { key: Some(key), .. }, CallBody::One { key: Some(other), .. })
            if !matches_with_wildcards(symbols, key, other) =>
        {
            Some([key, other].map(|key| format!("key {}", symbols.brief(key))))
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            let [request, reply] =
                [from..to, start..end].map(|it| &accesses[it.start as usize..it.end as usize]);
            // Allow a value to be missing from the invocation, because some clients only choose what to write after
            // logging the invocation.
            let answers = |(one, other): (&TransactionAccess, &TransactionAccess)| {
                let is_open = one.kind == AccessKind::Read || one.value == Symbol::NIL;
                (one.kind, one.key) == (other.kind, other.key)
                    && (is_open || one.value == other.value)
            };
            let is_same = request.len() == reply.len() && request.iter().zip(reply).all(answers);
            let words = |accesses: &[TransactionAccess]| {
                let words =
                    accesses.iter().map(|it| it.describe(symbols, &|value| symbols.brief(value)));
                format!("[{}]", words.collect::<Vec<_>>().join(", "))
            };
            (!is_same && !request.is_empty()).then(|| [request, reply].map(words))
        }
        _ => None,
    }
}

/// Builds an operation from a completion that has no invocation.
fn from_completion(returned: CallBody, outcome: Outcome) -> CallBody {
    match returned {
        CallBody::One { function, key, argument, result: CallResult::Unknown }
            if outcome == Outcome::Ok =>
        {
            CallBody::One { function, key, argument, result: CallResult::Value(argument) }
        }
        other => other,
    }
}

/// Whether `returned` could be the completion of `invoked`.
fn could_complete(
    symbols: &SymbolTable,
    accesses: &[TransactionAccess],
    invoked: CallBody,
    returned: CallBody,
) -> bool {
    match (invoked, returned) {
        (
            CallBody::One { function, key, argument, .. },
            CallBody::One { function: other, key: other_key, argument: value, .. },
        ) => {
            let [key, other_key] = [key, other_key].map(|key| key.unwrap_or(Symbol::NIL));
            function == other
                && matches_with_wildcards(symbols, key, other_key)
                && matches_with_wildcards(symbols, argument, value)
        }
        (CallBody::Transaction { from, to }, CallBody::Transaction { from: start, to: end }) => {
            let invoked = &accesses[from as usize..to as usize];
            let returned = &accesses[start as usize..end as usize];
            let fits = |(one, other): (&TransactionAccess, &TransactionAccess)| {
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
fn matches_with_wildcards(symbols: &SymbolTable, one: Symbol, other: Symbol) -> bool {
    let is_filled = || match (symbols.items(one), symbols.items(other)) {
        (Some(one), Some(other)) if one.len() == other.len() => {
            one.iter().zip(other).all(|(one, other)| matches_with_wildcards(symbols, *one, *other))
        }
        _ => false,
    };
    one == other || [one, other].contains(&Symbol::NIL) || is_filled()
}
