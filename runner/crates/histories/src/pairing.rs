//! Invocations and returns as operations.

use std::collections::BTreeMap;

use super::exported::Remarks;
use super::model::Model;
use super::order::Order;
use super::symbols::{Symbol, Symbols};
use super::{Access, AccessKind, Call, Format, Found, Mark, Outcome, Recorded, What, Wrong};

/// An invocation or a return.
pub(super) struct Event {
    /// `None` if the file names no processes.
    pub(super) process: Option<Name>,
    pub(super) kind: Kind,
    pub(super) line: u64,
    /// Its place in the history, as the file tells it.
    pub(super) index: Option<u64>,
    pub(super) time: Option<u64>,
    pub(super) mark: Mark,
    pub(super) what: What,
}

/// The name of a process.
#[derive(Clone, Copy)]
pub(super) struct Name {
    pub(super) symbol: Symbol,
    /// Whether it is a number, as Jepsen gives them to clients.
    pub(super) is_number: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Invoked,
    Returned(Outcome),
}

/// An error in an event, and its remedy.
pub(super) type Misfit = (String, String);

/// A history that is being read.
pub(super) struct Pairing {
    pub(super) symbols: Symbols,
    pub(super) accesses: Vec<Access>,
    calls: Vec<Call>,
    processes: Vec<Process>,
    places: BTreeMap<Symbol, u32>,
    order: Order,
    /// The operations that have not returned and have no process.
    unnamed: Vec<usize>,
    has_invocations: bool,
    pub(super) has_faults: bool,
    pub(super) has_missing_keys: bool,
    pub(super) remarks: Remarks,
    tuples: Tuples,
    /// The first return without an invocation, with the name of its process.
    alone: Option<(u64, Symbol)>,
    mismatches: Vec<[String; 2]>,
}

struct Process {
    name: Symbol,
    is_number: bool,
    /// Whether it was told how an operation ended.
    is_answered: bool,
    /// The operation that has not returned.
    open: Option<usize>,
    /// When its last event was, and in which line.
    last: Option<(u64, u64)>,
}

impl Pairing {
    pub(super) fn new() -> Self {
        Self {
            symbols: Symbols::default(),
            accesses: Vec::new(),
            calls: Vec::new(),
            processes: Vec::new(),
            places: BTreeMap::new(),
            order: Order::default(),
            unnamed: Vec::new(),
            has_invocations: false,
            has_faults: false,
            has_missing_keys: false,
            remarks: Remarks::default(),
            tuples: Tuples::default(),
            alone: None,
            mismatches: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, event: Event) -> Result<(), Misfit> {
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
                if mark != Mark::None {
                    call.mark = mark;
                }
                if let Some(words) = mismatch.flatten() {
                    let place =
                        u32::try_from(self.mismatches.len()).expect("fewer than 2^32 operations");
                    call.mark = Mark::Mismatched(place);
                    self.mismatches.push(words);
                }
                Ok(())
            }
            // Faults are injected by a process with a name, and reported like this.
            (Kind::Returned(Outcome::Unknown), None) if !is_number => Ok(()),
            (Kind::Returned(_), None) if self.has_invocations => {
                let what = format!(
                    "process {} completes an operation that it never invoked",
                    self.symbols.show(name)
                );
                Err((what, CUT_OFF.into()))
            }
            // Some tools log only what has committed.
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

    fn process(&mut self, name: Name) -> u32 {
        let Name { symbol, is_number } = name;
        if let Some(place) = self.places.get(&symbol) {
            return *place;
        }
        let place = self.begin(symbol, is_number);
        self.places.insert(symbol, place);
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

    /// Where no process is named, each operation has one of its own, and a return belongs to the oldest one that it can
    /// answer.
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

    pub(super) fn finish(mut self, format: Format) -> Result<Recorded, Wrong> {
        if let (Some((line, name)), true) = (self.alone, self.has_invocations) {
            let name = self.symbols.show(name);
            let what =
                format!("line {line}: process {name} completes an operation that it never invoked");
            return Err(Wrong::whole(what, CUT_OFF));
        }
        self.leave_out_faults();
        let has_lines = !self.order.name_events(&mut self.calls);
        self.order.sort(&mut self.calls, self.processes.len());
        Ok(Recorded {
            format,
            has_lines,
            has_faults: self.has_faults,
            has_missing_keys: self.has_missing_keys,
            has_times: self.has_invocations || self.calls.is_empty(),
            has_tuples: self.tuples.are_there(&self.symbols, &self.calls),
            symbols: self.symbols,
            processes: self.processes.iter().map(|process| process.name).collect(),
            calls: self.calls,
            accesses: self.accesses,
            mismatches: self.mismatches,
            remarks: self.remarks,
        })
    }

    /// Leaves out what a process with a name did, if it was never told an outcome, and neither a client nor the objects have
    /// its functions: it injects faults.
    fn leave_out_faults(&mut self) {
        let is_client = |process: u32| {
            let Process { is_number, is_answered, .. } = self.processes[process as usize];
            is_number || is_answered
        };
        if (0..).zip(&self.processes).all(|(place, _)| is_client(place)) {
            return;
        }
        let function = |call: &Call| match call.what {
            What::One { function, .. } => function,
            What::Transaction { .. } => Symbol::NIL,
        };
        let mut known: Vec<Symbol> = Vec::new();
        for call in self.calls.iter().filter(|call| is_client(call.process)) {
            if !known.contains(&function(call)) {
                known.push(function(call));
            }
        }
        let is_fault = |call: &Call| match call.what {
            What::One { function, .. } => {
                !is_client(call.process)
                    && !known.contains(&function)
                    && Model::with_function(self.symbols.written(function)).is_none()
            }
            What::Transaction { .. } => false,
        };
        let faults: Vec<bool> = self.calls.iter().map(is_fault).collect();
        let mut faults = faults.into_iter();
        self.calls.retain(|_| faults.next() != Some(true));
    }
}

/// Whether the values are tuples of `jepsen.independent`, a key and its value.
#[derive(Default)]
struct Tuples {
    /// Whether a function that takes no value was invoked, and whether one was with a key.
    is_told: bool,
    has_key: bool,
}

impl Tuples {
    /// Looks at an invocation. `[:x nil]` is a key without a value.
    fn see(&mut self, symbols: &Symbols, invoked: What) {
        if let What::One { function, key: None, given, .. } = invoked
            && TAKE_NOTHING.contains(&symbols.written(function))
        {
            self.is_told = true;
            let items = symbols.items(given);
            self.has_key |= matches!(items, Some([_, value]) if is_nothing(symbols, *value));
        }
    }

    /// Where no such function was invoked, all values are pairs, and those of a cas are `[:x [1 2]]`.
    fn are_there(&self, symbols: &Symbols, calls: &[Call]) -> bool {
        let pair = |value| symbols.items(value).filter(|items| items.len() == 2);
        let is_tuple = |call: &Call| match call.what {
            What::One { function, key: None, given, .. } => pair(given).is_some_and(|items| {
                symbols.written(function) != "cas" || pair(items[1]).is_some()
            }),
            _ => false,
        };
        // A client may return what it read without the key.
        let returned = |call: &Call| match call.what {
            What::One { function, key: None, given, found: Found::Value(found), .. }
                if TAKE_NOTHING.contains(&symbols.written(function)) =>
            {
                Some(
                    pair(found)
                        .is_some_and(|found| pair(given).is_some_and(|it| it[0] == found[0])),
                )
            }
            _ => None,
        };
        match self.has_key {
            true => calls.iter().filter_map(returned).max() != Some(false),
            false => !self.is_told && !calls.is_empty() && calls.iter().all(is_tuple),
        }
    }
}

/// Whether a value is `nil`, or has no other parts.
fn is_nothing(symbols: &Symbols, value: Symbol) -> bool {
    let has_nothing =
        |items: &[Symbol]| !items.is_empty() && items.iter().all(|item| is_nothing(symbols, *item));
    value == Symbol::NIL || symbols.items(value).is_some_and(has_nothing)
}

/// Functions that are invoked without a value.
const TAKE_NOTHING: [&str; 7] = ["read", "get", "delete", "dequeue", "drain", "acquire", "release"];

const CUT_OFF: &str = "add the missing invocation before this line";

/// An operation after its return, or the functions that differ.
fn returned(
    invoked: What,
    returned: What,
    outcome: Outcome,
    accesses: &mut Vec<Access>,
) -> Result<What, [Symbol; 2]> {
    match (invoked, returned) {
        (
            What::One { function, key, given, .. },
            What::One { function: other, key: other_key, given: value, found },
        ) => {
            if function != other {
                return Err([other, function]);
            }
            let is_ok = outcome == Outcome::Ok;
            // Some histories have a written value only where the write returns.
            let given = if given == Symbol::NIL && is_ok { value } else { given };
            let found = match found {
                Found::Unknown if value != Symbol::NIL => Found::Value(value),
                found => found,
            };
            Ok(What::One { function, key: key.or(other_key), given, found })
        }
        (What::Transaction { from, to }, What::Transaction { from: start, to: end }) => {
            if outcome != Outcome::Ok {
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            // The return tells the values that were read. As a rule its accesses replace those of the invocation.
            if to - from == end - start {
                accesses.copy_within(start as usize..end as usize, from as usize);
                accesses.truncate(start as usize);
                return Ok(invoked);
            }
            Ok(returned)
        }
        // A failed transaction may return without its accesses.
        (What::Transaction { .. }, What::One { .. }) if outcome != Outcome::Ok => Ok(invoked),
        (What::Transaction { .. }, What::One { function, .. }) => Err([function, Symbol::NIL]),
        (What::One { function, .. }, What::Transaction { .. }) => Err([Symbol::NIL, function]),
    }
}

/// The request and the reply in words, if the reply is for another key or other accesses. Pairing keeps only one of the two,
/// so they cannot be compared later.
fn mismatch(
    symbols: &Symbols,
    accesses: &[Access],
    invoked: What,
    returned: What,
) -> Option<[String; 2]> {
    match (invoked, returned) {
        (What::One { key: Some(key), .. }, What::One { key: Some(other), .. })
            if !fits(symbols, key, other) =>
        {
            Some([key, other].map(|key| format!("key {}", symbols.brief(key))))
        }
        (What::Transaction { from, to }, What::Transaction { from: start, to: end }) => {
            let [request, reply] =
                [from..to, start..end].map(|it| &accesses[it.start as usize..it.end as usize]);
            // An invocation may leave out what the client decides only later.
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

/// An operation of which only the return is known.
fn alone(returned: What, outcome: Outcome) -> What {
    match returned {
        What::One { function, key, given, found: Found::Unknown } if outcome == Outcome::Ok => {
            What::One { function, key, given, found: Found::Value(given) }
        }
        other => other,
    }
}

/// Whether an operation can return like this.
fn answers(symbols: &Symbols, accesses: &[Access], invoked: What, returned: What) -> bool {
    match (invoked, returned) {
        (
            What::One { function, key, given, .. },
            What::One { function: other, key: other_key, given: value, .. },
        ) => {
            let [key, other_key] = [key, other_key].map(|key| key.unwrap_or(Symbol::NIL));
            function == other && fits(symbols, key, other_key) && fits(symbols, given, value)
        }
        (What::Transaction { from, to }, What::Transaction { from: start, to: end }) => {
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

/// Whether two values differ only where one of them has nothing.
fn fits(symbols: &Symbols, one: Symbol, other: Symbol) -> bool {
    let is_filled = || match (symbols.items(one), symbols.items(other)) {
        (Some(one), Some(other)) if one.len() == other.len() => {
            one.iter().zip(other).all(|(one, other)| fits(symbols, *one, *other))
        }
        _ => false,
    };
    one == other || [one, other].contains(&Symbol::NIL) || is_filled()
}
