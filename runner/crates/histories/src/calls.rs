//! Decodes non-transactional calls, and converts them to the history format of the linearizability checker.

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

/// The calls of a history, translated into operations on the model. Each operation is paired with its result, if that
/// is known.
pub(crate) struct TranslatedCalls<A, T> {
    pub(crate) operations: Vec<(A, Option<T>)>,
    /// For each call, the index in `operations` just past that call's last operation.
    ends: Vec<usize>,
}

impl<A, T> TranslatedCalls<A, T> {
    /// Translates each call with `read`, adding the line number to any error.
    pub(crate) fn read(
        history: &RecordedHistory,
        calls: &[Call],
        read: impl Fn(&Call, &mut Vec<(A, Option<T>)>) -> Result<(), CallError>,
    ) -> Result<Self, HistoryError> {
        let mut operations = Vec::with_capacity(calls.len());
        let mut ends = Vec::with_capacity(calls.len());
        for call in calls {
            read(call, &mut operations).map_err(|error| call.error(history, error))?;
            ends.push(operations.len());
        }
        Ok(Self { operations, ends })
    }

    /// Returns the range of indexes in `operations` that belong to the given call.
    fn indexes(&self, call: usize) -> Range<usize> {
        call.checked_sub(1).map_or(0, |before| self.ends[before])..self.ends[call]
    }

    /// Builds the history for the linearizability checker, adding invocations and returns in the order in which they
    /// happened. Each operation's request number is the index of the call that it came from.
    pub(crate) fn in_order(self, calls: &[Call]) -> History<A, T> {
        // Every invocation and return has a unique position in the history. Storing each event at that index puts the
        // events in order without sorting.
        let last = calls.iter().map(|call| call.invoked.max(call.ended.unwrap_or(0))).max();
        let index = |order: u64| usize::try_from(order).expect("an event position fits in usize");
        let mut events = vec![None; index(last.unwrap_or(0)) + 1];
        for (position, call) in calls.iter().enumerate() {
            if !self.indexes(position).is_empty() {
                events[index(call.invoked)] = Some((position, false));
                if let Some(ended) = call.ended {
                    events[index(ended)] = Some((position, true));
                }
            }
        }
        // Give each pending operation its own client ID, because the checker allows only one pending operation per
        // client. A process in the recorded history can have several: it may continue after an operation with an
        // unknown outcome, and one call may translate to several operations.
        let mut history = History::default();
        let mut free: Vec<ClientId> = Vec::new();
        let mut clients = 0;
        let mut open = vec![ClientId(0); self.operations.len()];
        let ends = self.ends;
        let (invocation, mut response): (Vec<A>, Vec<Option<T>>) =
            self.operations.into_iter().unzip();
        // Calls are sorted by invocation, so the loop below can consume their operations sequentially.
        let mut invocation = invocation.into_iter();
        for (position, is_return) in events.into_iter().flatten() {
            let number = u32::try_from(position).expect("fewer than 2^32 operations");
            let indexes = position.checked_sub(1).map_or(0, |before| ends[before])..ends[position];
            if is_return {
                for (client, response) in open[indexes.clone()].iter().zip(&mut response[indexes]) {
                    let outcome =
                        response.take().map_or(CheckerOutcome::Unknown, CheckerOutcome::Ok);
                    history.complete(*client, outcome, Time::ZERO);
                    free.push(*client);
                }
                continue;
            }
            for (client, invocation) in open[indexes].iter_mut().zip(&mut invocation) {
                *client = free.pop().unwrap_or_else(|| {
                    clients += 1;
                    ClientId(clients - 1)
                });
                history.invoke(RequestId { client: *client, number }, invocation, Time::ZERO);
            }
        }
        history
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
