//! Exports a history in Jepsen's format, with one map per line for each invocation and completion
//! (<https://github.com/jepsen-io/jepsen>, `jepsen.history`). Knossos and similar tools check it one key at a time.
//!
//! - Knossos's registers (`knossos.model`) take plain values, so the key goes in a separate `:key` field.
//!   `jepsen.independent` expects a Clojure `MapEntry`, which EDN cannot express, so users must build its tuples from
//!   `:key` and `:value` after parsing.
//! - Knossos treats a read of `nil` as an unknown result that matches anything, so we represent an empty register as
//!   `:absent` instead. The export starts by writing `:absent` to each register, and each deletion becomes a write of
//!   `:absent`.
//! - In Jepsen, a process stops after an operation whose outcome is unknown. Our clients keep going, so a client gets a
//!   new process number after each such operation.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use sim_core::Time;
use sim_core::history::{GenericOperation, HistoryTimestamp, Value};
use sim_run::seed::history::{Operation, OperationStatus};

use super::edn::{EdnValue, is_keyword};
use super::elle;

/// Formats the history, with one event per line.
pub(super) fn text(history: &[Operation]) -> String {
    let mut lines = HistoryWriter::default();
    let readings = history.iter().filter_map(|operation| operation.reading.as_ref());
    let registers: BTreeSet<Option<&Value>> = readings
        .filter(|reading| is_of_a_register(reading))
        .map(|reading| reading.object.as_ref())
        .collect();
    for object in registers {
        lines.initialise(object.map(EdnValue::from), &EdnValue::keyword(ABSENT));
    }
    lines.extend(history, to_jepsen);
    lines.text
}

/// Returns whether a history contains both transactions and non-transactional operations. No checker supports that
/// combination.
pub(super) fn mixes_kinds(history: &[Operation]) -> bool {
    let readings = || history.iter().filter_map(|operation| operation.reading.as_ref());
    readings().any(is_transaction) && !readings().all(is_transaction)
}

pub(super) const fn is_transaction(reading: &GenericOperation) -> bool {
    reading.object.is_none() && reading.accesses.is_some()
}

/// The value of an empty register.
pub(super) const ABSENT: &str = "absent";

/// An operation as Jepsen represents it: a function name, the `:value` of the invocation, and the `:value` of the
/// completion.
pub(super) struct JepsenOperation {
    pub(super) function: String,
    /// The key, if the operation accesses exactly one.
    pub(super) key: Option<EdnValue>,
    pub(super) invoked: EdnValue,
    pub(super) returned: EdnValue,
    /// Whether this is a read of the final state, which Jepsen marks with `:final?`.
    pub(super) is_final: bool,
}

impl JepsenOperation {
    pub(super) fn new(
        function: &str,
        key: Option<EdnValue>,
        invoked: EdnValue,
        returned: EdnValue,
    ) -> Self {
        Self { function: function.to_owned(), key, invoked, returned, is_final: false }
    }
}

/// Builds a history line by line.
#[derive(Default)]
pub(super) struct HistoryWriter {
    pub(super) text: String,
    index: u64,
}

impl HistoryWriter {
    /// Adds the write that gives a register its initial value.
    pub(super) fn initialise(&mut self, key: Option<EdnValue>, value: &EdnValue) {
        let write = JepsenOperation::new("write", key, EdnValue::Nil, EdnValue::Nil);
        for kind in ["invoke", "ok"] {
            self.add(Time::ZERO, 0, kind, &write, value);
        }
    }

    /// Appends the invocation and completion of each operation, using `to_jepsen` to convert it.
    pub(super) fn extend(
        &mut self,
        history: &[Operation],
        to_jepsen: impl Fn(&Operation) -> JepsenOperation,
    ) {
        for event in events(history) {
            let converted = to_jepsen(event.operation);
            let JepsenOperation { invoked, returned, .. } = &converted;
            let (kind, value) = match event.is_return {
                false => ("invoke", invoked),
                true => match (event.operation.how, declined(event.operation)) {
                    (OperationStatus::Ok, false) => ("ok", returned),
                    (OperationStatus::Ok, true) | (OperationStatus::Refused, _) => {
                        ("fail", invoked)
                    }
                    (OperationStatus::Unknown, _) => ("info", invoked),
                },
            };
            self.add(event.time, event.process, kind, &converted, value);
        }
    }

    fn add(
        &mut self,
        time: Time,
        process: u64,
        kind: &str,
        converted: &JepsenOperation,
        value: &EdnValue,
    ) {
        let (index, time) = (self.index, time.as_nanos());
        let JepsenOperation { function, key, is_final, .. } = converted;
        let key = key.as_ref().map(|key| format!(":key {key}, ")).unwrap_or_default();
        let mark = if *is_final { ", :final? true" } else { "" };
        writeln!(
            self.text,
            "{{:index {index}, :time {time}, :process {process}, :type :{kind}, :f :{function}, \
             {key}:value {value}{mark}}}"
        )
        .expect("writing to a String cannot fail");
        self.index += 1;
    }
}

/// Whether the reply says that the operation had no effect, which Jepsen records as `:fail`.
fn declined(operation: &Operation) -> bool {
    operation.reading.as_ref().is_some_and(|reading| reading.declined)
}

/// Whether this is one of the register operations that Knossos supports.
fn is_of_a_register(reading: &GenericOperation) -> bool {
    matches!(reading.function, "read" | "write" | "cas" | "delete")
}

fn to_jepsen(operation: &Operation) -> JepsenOperation {
    let Some(reading) = &operation.reading else {
        // The protocol provides no generic form of this operation, so export its printed text and use the first word as
        // the function name. Such an operation can only be checked with a custom model.
        let name = operation.request.split_whitespace().next().unwrap_or_default();
        let function = if is_keyword(name) { name.to_lowercase() } else { "operation".to_owned() };
        let invoked = EdnValue::Text(operation.request.clone());
        let returned = operation.reply.clone().map_or(EdnValue::Nil, EdnValue::Text);
        return JepsenOperation::new(&function, None, invoked, returned);
    };
    if is_transaction(reading) {
        return elle::to_jepsen(operation);
    }
    let is_register = is_of_a_register(reading);
    let stored = |value: &Value| match value {
        Value::Nil if is_register => EdnValue::keyword(ABSENT),
        value => EdnValue::from(value),
    };
    let given = || match reading.function {
        "write" | "delete" => stored(&reading.given),
        _ => EdnValue::from(&reading.given),
    };
    let function = if reading.function == "delete" { "write" } else { reading.function };
    let returned = reading.found.as_ref().map_or_else(given, stored);
    JepsenOperation::new(function, reading.object.as_ref().map(EdnValue::from), given(), returned)
}

/// An invocation or a return.
struct HistoryEvent<'a> {
    time: Time,
    is_return: bool,
    process: u64,
    operation: &'a Operation,
}

/// Lists the invocations and completions in order. An operation that is still pending at the end of the run gets a
/// completion with an unknown outcome. Without this, Elle would ignore a pending write, and then reject any read of the
/// written value.
fn events(history: &[Operation]) -> Vec<HistoryEvent<'_>> {
    let clients = history.iter().map(|operation| operation.client().index() + 1).max();
    let clients = clients.unwrap_or(0);
    // The current process number of each client.
    let mut processes: Vec<u64> = (0..clients as u64).collect();
    let mut events = Vec::with_capacity(2 * history.len());
    let mut open = Vec::new();
    for operation in history {
        let process = &mut processes[operation.client().index()];
        let event = |moment: HistoryTimestamp, is_return| {
            (
                moment.order,
                HistoryEvent { time: moment.time, is_return, process: *process, operation },
            )
        };
        events.push(event(operation.invoked, false));
        match operation.ended {
            Some(moment) => events.push(event(moment, true)),
            None => open.push(event(operation.invoked, true).1),
        }
        if operation.how == OperationStatus::Unknown {
            *process += clients as u64;
        }
    }
    events.sort_by_key(|(order, _)| *order);
    let mut events: Vec<HistoryEvent<'_>> = events.into_iter().map(|(_, event)| event).collect();
    let last = events.last().map_or(Time::ZERO, |event| event.time);
    events.extend(open.into_iter().map(|event| HistoryEvent { time: last, ..event }));
    events
}
