//! Decodes non-transactional calls, and converts them to the history format of the linearizability checker.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;

use sim_core::history::{History, Outcome as CheckerOutcome};
use sim_core::internal::check::consistency::CommitStatus;
use sim_core::{ClientId, RequestId, Time};

use super::symbols::{Symbol, SymbolTable};
use super::{Call, CallBody, CallResult, HistoryError, Outcome, RecordedHistory};

/// An error message about a call, and a suggested fix.
pub(crate) type CallError = (String, String);

/// A call of one function on one object, as opposed to a transaction.
#[derive(Clone, Copy)]
pub(crate) struct SingleObjectCall<'a> {
    pub(crate) function: &'a str,
    /// The object's key, or `nil` if the file does not give one.
    pub(crate) object: Symbol,
    pub(crate) argument: Symbol,
    pub(crate) result: CallResult,
}

impl RecordedHistory {
    /// Decodes a non-transactional call. The key is either a separate field or the first half of a `jepsen.independent`
    /// tuple.
    pub(crate) fn decode_single(&self, call: &Call) -> Result<SingleObjectCall<'_>, CallError> {
        let CallBody::One { function, key, argument, result } = call.body else {
            let what = "this is a transaction, but other operations in the file are not";
            return Err((what.into(), "check the two kinds in separate files".into()));
        };
        let function = self.symbols.written(function);
        if key.is_some() || !self.has_tuples {
            return Ok(SingleObjectCall {
                function,
                object: key.unwrap_or(Symbol::NIL),
                argument,
                result,
            });
        }
        let (object, argument) = tuple(&self.symbols, argument)?;
        let result = match result {
            // In Jepsen, `nil` means that the result is unknown.
            CallResult::Value(value) => match tuple(&self.symbols, value)?.1 {
                Symbol::NIL => CallResult::Unknown,
                value => CallResult::Value(value),
            },
            result => result,
        };
        Ok(SingleObjectCall { function, object, argument, result })
    }
}

impl SingleObjectCall<'_> {
    /// Returns an error if this call writes a collection but its result is a different collection. This happens when a
    /// store attaches a version to each value. If such a history were accepted, reads would appear to return values
    /// that were never written.
    pub(crate) fn check_write_result(&self, symbols: &SymbolTable) -> Result<(), CallError> {
        match self.result {
            CallResult::Value(result)
                if result != self.argument
                    && [result, self.argument].map(|it| symbols.is_collection(it)) == [true; 2] =>
            {
                let [result, argument] = [result, self.argument].map(|value| symbols.brief(value));
                let what = format!("`{} {argument}` returned {result}", self.function);
                let help = "a write must complete with the value that it was invoked with: record the values without \
                            versions or other metadata, or define your own model";
                Err((what, help.into()))
            }
            _ => Ok(()),
        }
    }
}

/// Splits a `jepsen.independent` tuple into its key and value.
fn tuple(symbols: &SymbolTable, value: Symbol) -> Result<(Symbol, Symbol), CallError> {
    match symbols.items(value) {
        Some(&[key, value]) => Ok((key, value)),
        _ => {
            let what = format!("{} is not a [key value] pair", symbols.brief(value));
            Err((what, "the other operations use jepsen.independent pairs such as [:x 1], so this one must too".into()))
        }
    }
}

/// Builds the history for the linearizability checker from `calls`, which are in order of invocation. `translate` adds a
/// call's operations on the model, each with its result if that is known. An operation's request number is the index of
/// its call.
pub(crate) fn history<A, T>(
    recorded: &RecordedHistory,
    calls: &[Call],
    mut translate: impl FnMut(&Call, &mut Vec<(A, Option<T>)>) -> Result<(), CallError>,
) -> Result<History<A, T>, HistoryError> {
    let mut clients = Clients {
        history: History::default(),
        results: Vec::new(),
        returns: BinaryHeap::new(),
        idle: Vec::new(),
    };
    let mut operations = Vec::new();
    for (number, call) in (0..).zip(calls) {
        translate(call, &mut operations).map_err(|error| call.error(recorded, error))?;
        clients.complete_before(call.invoked);
        for (request, result) in operations.drain(..) {
            clients.invoke(number, request, result, call.ended);
        }
    }
    clients.complete_before(u64::MAX);
    Ok(clients.history)
}

/// Gives each pending operation its own client, because the checker allows only one pending operation per client. A
/// recorded process can have several: it may continue after an operation with an unknown outcome, and one call may
/// translate to several operations.
struct Clients<A, T> {
    history: History<A, T>,
    /// The result of each client's pending operation.
    results: Vec<Option<T>>,
    /// The positions at which the pending operations return.
    returns: BinaryHeap<Reverse<(u64, ClientId)>>,
    idle: Vec<ClientId>,
}

impl<A, T> Clients<A, T> {
    fn invoke(&mut self, number: u32, request: A, result: Option<T>, ended: Option<u64>) {
        let client = self.idle.pop().unwrap_or_else(|| {
            self.results.push(None);
            ClientId(u32::try_from(self.results.len() - 1).expect("fewer than 2^32 operations"))
        });
        self.results[client.index()] = result;
        if let Some(ended) = ended {
            self.returns.push(Reverse((ended, client)));
        }
        self.history.invoke(RequestId { client, number }, request, Time::ZERO);
    }

    fn complete_before(&mut self, position: u64) {
        while let Some(&Reverse((_, client))) = self.returns.peek().filter(|it| it.0.0 < position) {
            self.returns.pop();
            let result = self.results[client.index()].take();
            let outcome = result.map_or(CheckerOutcome::Unknown, CheckerOutcome::Ok);
            self.history.complete(client, outcome, Time::ZERO);
            self.idle.push(client);
        }
    }
}

impl Call {
    /// Builds an error that points to this call's line or request.
    pub(crate) fn error(&self, history: &RecordedHistory, (what, help): CallError) -> HistoryError {
        let line = self.lines[0];
        let at =
            history.request_at(line).map_or_else(|| format!("line {line}"), |id| id.to_string());
        HistoryError::whole(format!("{at}: {what}"), help)
    }

    pub(crate) fn is_ok(&self) -> bool {
        self.outcome == Outcome::Ok
    }

    /// Whether the call succeeded, and its condition, if it has one, was met.
    pub(crate) fn took_effect(&self) -> bool {
        self.is_ok() && !matches!(self.body, CallBody::One { result: CallResult::Declined, .. })
    }

    pub(crate) const fn status(&self) -> CommitStatus {
        match self.outcome {
            Outcome::Ok => CommitStatus::Committed,
            Outcome::Failed => CommitStatus::Undone,
            Outcome::Unknown => CommitStatus::Unknown,
        }
    }

    /// Returns the interval from invocation to return, which is unbounded if the call never returned.
    pub(crate) fn open(&self) -> Range<u64> {
        self.invoked..self.ended.unwrap_or(u64::MAX)
    }

    /// Returns the line of the history file on which the call returned. If it never returned, this is the line on which
    /// it was invoked.
    pub(crate) fn last_line(&self) -> u64 {
        self.lines[1].max(self.lines[0])
    }
}
