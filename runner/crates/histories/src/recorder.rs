//! Builds a history from the requests of a simulated run. Its explanations refer to requests instead of lines.

use sim_core::RequestId;
use sim_core::internal::check::consistency::CommitStatus;

use crate::operations::index as next_index;
use crate::pairing::{Event, EventKind, HistoryBuilder, ProcessName};
use crate::symbols::{Symbol, SymbolTable};
use crate::{
    AccessKind, CallAnnotation, CallBody, CallResult, Format, HistoryError, Outcome,
    RecordedHistory, TransactionAccess,
};

/// An argument or a result.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Datum {
    /// No value.
    Nil,
    /// A non-negative integer.
    Number(u64),
    /// Any other scalar, as it is displayed. Two scalars are equal if their texts are.
    Scalar(String),
    /// A sequence.
    List(Vec<Self>),
    /// Keys and their values, in any order.
    Map(Vec<[Self; 2]>),
}

impl Datum {
    fn intern(&self, symbols: &mut SymbolTable) -> Symbol {
        match self {
            Self::Nil => Symbol::NIL,
            Self::Number(number) => symbols.number(*number),
            Self::Scalar(text) => symbols.word(text),
            Self::List(items) => {
                let items: Vec<Symbol> = items.iter().map(|item| item.intern(symbols)).collect();
                symbols.list(&items)
            }
            Self::Map(entries) => {
                let entries =
                    entries.iter().map(|it| it.each_ref().map(|it| it.intern(symbols))).collect();
                symbols.map(entries)
            }
        }
    }
}

/// One step of a transaction, with its key and value.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Step {
    /// Reads a register or a list.
    Read(Datum, Datum),
    /// Writes a register.
    Write(Datum, Datum),
    /// Appends to a list.
    Append(Datum, Datum),
}

/// What an invocation or a completion contains, by the conventions of Jepsen's workloads.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Payload {
    /// A function and its value.
    Call(&'static str, Datum),
    /// The steps of a transaction.
    Transaction(Vec<Step>),
}

/// Collects invocations and completions in the order in which they happened.
pub struct HistoryRecorder {
    builder: HistoryBuilder,
    requests: Vec<RequestId>,
}

impl Default for HistoryRecorder {
    fn default() -> Self {
        Self { builder: HistoryBuilder::new(), requests: Vec::new() }
    }
}

impl HistoryRecorder {
    /// Adds the completion of a request, or its invocation if `status` is `None`.
    ///
    /// # Errors
    ///
    /// Returns an error unless the invocations and completions of `process` alternate and match.
    pub fn add(
        &mut self,
        process: u32,
        request: RequestId,
        status: Option<CommitStatus>,
        payload: &Payload,
        is_final: bool,
    ) -> Result<(), HistoryError> {
        let kind = match status {
            None => EventKind::Invoked,
            Some(CommitStatus::Committed) => EventKind::Returned(Outcome::Ok),
            Some(CommitStatus::Undone) => EventKind::Returned(Outcome::Failed),
            Some(CommitStatus::Unknown) => EventKind::Returned(Outcome::Unknown),
        };
        self.requests.push(request);
        let symbol = self.builder.symbols.number(process.into());
        let event = Event {
            process: Some(ProcessName { symbol, is_number: true }),
            kind,
            line: self.requests.len() as u64,
            index: None,
            time: None,
            mark: if is_final { CallAnnotation::Final } else { CallAnnotation::None },
            error: Symbol::NIL,
            node: Symbol::NIL,
            body: self.body(payload, status.is_none_or(|it| it == CommitStatus::Committed)),
        };
        self.builder.add(event).map_err(|(what, help)| HistoryError::whole(what, help))
    }

    fn body(&mut self, payload: &Payload, has_value: bool) -> CallBody {
        let HistoryBuilder { symbols, accesses, .. } = &mut self.builder;
        match payload {
            Payload::Call(function, value) => CallBody::One {
                function: symbols.word(function),
                key: None,
                argument: if has_value { value.intern(symbols) } else { Symbol::NIL },
                result: CallResult::Unknown,
            },
            Payload::Transaction(steps) => {
                let from = next_index(accesses);
                accesses.extend(steps.iter().map(|step| {
                    let (kind, key, value) = match step {
                        Step::Read(key, value) => (AccessKind::Read, key, value),
                        Step::Write(key, value) => (AccessKind::Write, key, value),
                        Step::Append(key, value) => (AccessKind::Append, key, value),
                    };
                    TransactionAccess {
                        kind,
                        key: key.intern(symbols),
                        value: value.intern(symbols),
                    }
                }));
                CallBody::Transaction { from, to: next_index(accesses) }
            }
        }
    }

    /// Returns the history.
    ///
    /// # Errors
    ///
    /// Returns an error if a completion has no invocation.
    pub fn finish(self) -> Result<RecordedHistory, HistoryError> {
        Ok(RecordedHistory { requests: self.requests, ..self.builder.finish(Format::Jepsen)? })
    }
}

impl RecordedHistory {
    /// Returns the request at a [position](crate::FormattedOperation::line), unless the history was read from a file.
    #[must_use]
    pub fn request_at(&self, position: u64) -> Option<RequestId> {
        self.requests.get(usize::try_from(position).ok()?.checked_sub(1)?).copied()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;

    use super::*;
    use crate::{CheckRequest, Verdict};

    #[test]
    fn data_is_interned_like_the_same_value_in_a_file() {
        let mut symbols = SymbolTable::default();
        let parsed = symbols.read(r#"{"a" [nil -1 99999999999], 7 []}"#).expect("valid EDN");
        let items = vec![Datum::Nil, Datum::Scalar("-1".into()), Datum::Number(99_999_999_999)];
        let map = Datum::Map(vec![
            [Datum::Scalar(r#""a""#.into()), Datum::List(items)],
            [Datum::Number(7), Datum::List(Vec::new())],
        ]);
        assert_eq!(map.intern(&mut symbols), parsed);
    }

    #[test]
    fn an_explanation_refers_to_requests() {
        let mut recorder = HistoryRecorder::default();
        let request = |number| RequestId { client: ClientId(0), number };
        for number in [4, 9] {
            for (status, value) in [
                (None, Datum::Nil),
                (Some(CommitStatus::Committed), Datum::Scalar("line 1".into())),
            ] {
                let payload = Payload::Call("generate", value);
                recorder
                    .add(0, request(number), status, &payload, false)
                    .expect("events alternate");
            }
        }
        let mut history = recorder.finish().expect("the history is complete");
        let check = CheckRequest::about(&history).expect("the model is detected");
        let Ok(Verdict::Violated(found)) = history.verdict(&check) else { panic!("a duplicate") };
        assert_eq!(found.because, ["c1#4 and c1#9 both returned line 1"]);
        assert_eq!(history.request_at(found.operations[1].line), Some(request(9)));
    }
}
