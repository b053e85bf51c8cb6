//! Reads and checks recorded histories. A history lists the operations that clients invoked, and the result of each
//! operation.
//!
//! `sim check` is the command-line interface to this library. History files can contain millions of operations, so they
//! are parsed as a stream. For the same reason, this is a separate crate that can be compiled with optimisations even
//! in debug builds. The modules are:
//!
//! - `notation`, `stream`: parse EDN and JSON values, with their positions.
//! - `unsupported`: recognises files that are commonly mistaken for a history.
//! - `symbols`: interns values as integers.
//! - `jepsen`, `log`, `json_lines`, `sessions`: parse the file formats. `operations` decodes the operation in a Jepsen
//!   event.
//! - `recorder`: builds a history from the requests of a simulated run.
//! - `pairing`, `order`: match invocations with completions, and put them in order.
//! - `model`: the supported data types. `calls` decodes operations for all of them.
//! - `objects`, `specification`: the built-in and user-defined sequential specifications. `linearizability` checks a
//!   history against a specification, and `minimise` builds counterexamples for locks and queues.
//! - `accesses`, `transactions`: convert operations for the transaction checker. `initial` infers initial values.
//! - `workloads`: converts operations for the Jepsen and Maelstrom workload checkers.
//! - `unique_values`: detects repeated values, for the checkers that cannot handle them.
//! - `verdict`: the result and its evidence. `explain_operations` and `explain_transactions` write the explanations.
//! - `checking`: implements `sim check`, and reports the assumptions that it makes about an incomplete file.
//! - `verified`: counts what a check verified. `answers`, `outages` and `nemesis` find the requests that stopped working.
//! - `exported`: reads the metadata that `sim replay --export` adds to a history to specify how it should be checked.
//!
//! ```
//! use sim_histories::{CheckRequest, Verdict};
//!
//! // Process 1 still reads 2 after process 0 has written 3.
//! let file = "{:process 0, :type :invoke, :f :write, :value 2}
//!             {:process 0, :type :ok, :f :write, :value 2}
//!             {:process 0, :type :invoke, :f :write, :value 3}
//!             {:process 0, :type :ok, :f :write, :value 3}
//!             {:process 1, :type :invoke, :f :read, :value nil}
//!             {:process 1, :type :ok, :f :read, :value 2}";
//! let mut history = sim_histories::read(file.as_bytes(), None).expect("a valid Jepsen history");
//! let request = CheckRequest::about(&history).expect("reads and writes are known");
//! let Verdict::Violated(found) = history.verdict(&request).expect("the check applies") else { panic!() };
//! assert_eq!(found.operations.len(), 3);
//! ```

#![forbid(unsafe_code)]

mod accesses;
mod answers;
mod calls;
mod checking;
mod explain_operations;
mod explain_register;
mod explain_transactions;
mod exported;
mod initial;
mod jepsen;
mod json_lines;
mod linearizability;
mod log;
mod minimise;
mod model;
mod nemesis;
mod notation;
mod objects;
mod operations;
mod order;
mod outages;
mod pairing;
pub mod recorder;
mod sessions;
mod specification;
mod stream;
mod symbols;
#[cfg(test)]
mod tests;
mod transactions;
mod unique_values;
mod unsupported;
mod verdict;
mod verified;
mod workloads;

use std::fmt;
use std::io::{self, Read};
use std::ops::Range;

pub use self::answers::{RequestResult, TimedRequest};
pub use self::checking::{
    Assumption, CheckReport, CheckSettings, ConsistencyGuarantee, inapplicable,
};
use self::exported::ExportMetadata;
pub use self::exported::NO_CHECK;
use self::jepsen::JepsenParser;
pub use self::model::Model;
use self::notation::Notation;
pub use self::outages::Outage;
pub use self::specification::{ErasedSpecification, Specification, Value};
use self::stream::HistoryReader;
use self::symbols::{Symbol, SymbolTable};
pub use self::unique_values::UniqueValues;
pub use self::unsupported::{nested_too_deeply, unreadable};
pub use self::verdict::{
    CheckRequest, Consistency, DependencyEdge, FormattedOperation, ShouldContinue, Verdict,
    ViolationExplanation,
};

/// A history file format.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum Format {
    /// Jepsen's history.edn, or its JSON equivalent: one map per invocation or completion, either one per line or all
    /// in one list
    Jepsen,
    /// Jepsen's history.txt or jepsen.log; lines that are not operations are ignored
    Log,
    /// The output of `sim replay --export history`: one JSON object per operation
    History,
    /// One line `r(KEY,VALUE,SESSION,TRANSACTION)` or `w(…)` per read or write, as used by Plume, PolySI and AWDIT
    Plume,
    /// One line `r KEY VALUE` or `w KEY VALUE` per read or write, as in AWDIT's tests
    Awdit,
}

impl Format {
    /// Returns the name used on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Jepsen => "jepsen",
            Self::Log => "log",
            Self::History => "history",
            Self::Plume => "plume",
            Self::Awdit => "awdit",
        }
    }

    /// Whether the format records which operations were concurrent.
    #[must_use]
    pub const fn has_times(self) -> bool {
        !matches!(self, Self::Plume | Self::Awdit)
    }
}

/// A history that was read from a file.
pub struct RecordedHistory {
    format: Format,
    /// Whether the history records which operations were concurrent.
    has_times: bool,
    /// Whether each event is on its own line in the file. If not, reports identify events by index instead of by line
    /// number.
    has_lines: bool,
    /// Whether the file contains events from the nemesis, Jepsen's fault injector.
    has_faults: bool,
    /// The latest `:time` in the file, if every operation has one.
    last_time: Option<u64>,
    /// Whether an operation failed with Maelstrom's error for a key that does not exist.
    has_missing_keys: bool,
    /// Whether each value is wrapped in a `[key value]` tuple, as in tests that use `jepsen.independent`.
    has_tuples: bool,
    symbols: SymbolTable,
    /// The process names used in the file.
    processes: Vec<Symbol>,
    /// The operations, in invocation order.
    calls: Vec<Call>,
    /// The reads and writes of all transactions. Each transaction refers to a range of this vector.
    accesses: Vec<TransactionAccess>,
    /// For each call whose reply does not match its request, the text of the request and of the reply.
    mismatches: Vec<[String; 2]>,
    metadata: ExportMetadata,
    /// The request of each event, if the history comes from a simulated run.
    requests: Vec<sim_core::RequestId>,
}

impl RecordedHistory {
    /// Returns the format of the file.
    #[must_use]
    pub const fn format(&self) -> Format {
        self.format
    }

    /// Returns the number of operations.
    #[must_use]
    pub const fn operations(&self) -> usize {
        self.calls.len()
    }

    /// Returns the number of client processes.
    #[must_use]
    pub const fn processes(&self) -> usize {
        self.processes.len()
    }
}

impl fmt::Debug for RecordedHistory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RecordedHistory")
            .field("operations", &self.operations())
            .finish_non_exhaustive()
    }
}

/// A client operation: an invocation and its completion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    /// The index of the calling process.
    pub(crate) process: u32,
    /// The line numbers (or event indexes) of the invocation and the completion. The second number is 0 if the call
    /// never completed.
    pub(crate) lines: [u64; 2],
    /// The position of the invocation in the ordered sequence of all events. `ended` is the position of the completion.
    pub(crate) invoked: u64,
    pub(crate) ended: Option<u64>,
    pub(crate) outcome: Outcome,
    pub(crate) mark: CallAnnotation,
    /// The error that the file gives for a call that did not succeed, or `nil`.
    pub(crate) error: Symbol,
    /// The node that the file names for the call, or `nil`.
    pub(crate) node: Symbol,
    /// Whether the call began or ended during a fault, or during the recovery from one.
    pub(crate) meets_fault: bool,
    /// The `:time` of the invocation and of the completion, or 0.
    pub(crate) times: [u64; 2],
    pub(crate) body: CallBody,
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Ok,
    /// The operation had no effect.
    Failed,
    /// The operation may have taken effect at any time after its invocation, or never.
    Unknown,
}

/// Extra information about an operation that affects how it is checked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallAnnotation {
    None,
    /// A final read, made at the end of the test.
    Final,
    /// Log partitions were assigned to or revoked from the client during the operation.
    Rebalanced,
    /// The reply's key, or its list of reads and writes, does not match the request. Holds an index into
    /// `RecordedHistory::mismatches`.
    Mismatched(u32),
}

/// What a call does. It is either a single operation on one object, or a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallBody {
    One {
        /// The name of the function without the leading colon of an EDN keyword, such as `read` for `:read`.
        function: Symbol,
        /// The object's key, if the file gives it in a separate field.
        key: Option<Symbol>,
        /// The function's argument.
        argument: Symbol,
        result: CallResult,
    },
    /// A transaction, whose reads and writes are `accesses[from..to]` in the history.
    Transaction { from: u32, to: u32 },
}

/// The result of an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallResult {
    /// No result was recorded.
    Unknown,
    Value(Symbol),
    /// The operation did nothing because its condition failed, as with a compare-and-set.
    Declined,
}

/// A read or write within a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TransactionAccess {
    pub(crate) kind: AccessKind,
    pub(crate) key: Symbol,
    pub(crate) value: Symbol,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AccessKind {
    Read,
    Write,
    Append,
}

/// A parse error, with its byte range in the read buffer.
#[derive(Debug)]
struct ParseError {
    span: Range<usize>,
    what: String,
    help: String,
}

impl ParseError {
    fn at(span: Range<usize>, what: impl Into<String>, help: impl Into<String>) -> Self {
        Self { span, what: what.into(), help: help.into() }
    }
}

/// The reason why a history cannot be read or checked.
#[derive(Debug)]
pub enum HistoryError {
    /// The file cannot be read.
    File(io::Error),
    /// A particular line is invalid.
    Text {
        /// The line number, starting at 1.
        number: u64,
        /// The text of the line.
        text: String,
        /// The byte range of the error within the line.
        span: Range<usize>,
        /// A description of the error.
        what: String,
        /// A suggested fix.
        help: String,
    },
    /// An error that is reported without quoting a particular line of the file.
    Whole {
        /// A description of the error.
        what: String,
        /// A suggested fix.
        help: String,
    },
}

impl From<io::Error> for HistoryError {
    fn from(error: io::Error) -> Self {
        Self::File(error)
    }
}

impl HistoryError {
    fn whole(what: impl Into<String>, help: impl Into<String>) -> Self {
        Self::Whole { what: what.into(), help: help.into() }
    }
}

/// Reads a history. If `format` is `None`, it is detected from the start of the file.
///
/// # Errors
///
/// Returns an error if the file cannot be read or is not a valid history. Where possible, the error includes the
/// position of the problem in the file.
pub fn read(
    mut source: impl Read,
    format: Option<Format>,
) -> Result<RecordedHistory, HistoryError> {
    recorded(&mut source, format)
}

fn recorded(
    source: &mut dyn Read,
    format: Option<Format>,
) -> Result<RecordedHistory, HistoryError> {
    let stream = HistoryReader::new(source)?;
    let beginning = stream.beginning();
    if let Some(error) = unreadable(beginning) {
        return Err(error);
    }
    let format = match format.or_else(|| recognised(beginning)) {
        Some(format) => format,
        None if beginning.iter().all(u8::is_ascii_whitespace) => {
            return Err(HistoryError::whole(
                "the file is empty",
                "a history needs at least one operation",
            ));
        }
        None => return Err(unsupported::unrecognised(beginning)),
    };
    if format == Format::Jepsen && unsupported::is_result(beginning) {
        let help = "pass the history.edn in the same folder";
        return Err(HistoryError::whole(
            "the file contains the results of a test, not its history",
            help,
        ));
    }
    let notation = notation_of(beginning);
    let recorded = match format {
        Format::Jepsen => JepsenParser::read(stream, notation)?,
        Format::Log => log::read(stream)?,
        Format::History => json_lines::read(stream)?,
        Format::Plume => sessions::plume(stream)?,
        Format::Awdit => sessions::awdit(stream)?,
    };
    if recorded.calls.is_empty() && !recorded.has_faults {
        let help = format!("none of its lines is an operation in the {} format", format.name());
        return Err(HistoryError::whole("the file has no operations", help));
    }
    Ok(recorded)
}

/// Detects the format from the start of a file.
fn recognised(beginning: &[u8]) -> Option<Format> {
    let beginning = skip_comments(beginning);
    let has = |word: &[u8]| beginning.windows(word.len()).any(|part| part == word);
    let first = beginning.iter().find(|byte| !byte.is_ascii_whitespace())?;
    match first {
        b'{' | b'[' if has(b"\"invoked_ns\"") => Some(Format::History),
        b'{' | b'[' | b'(' | b';' | b'#' => Some(Format::Jepsen),
        // A Jepsen log may have a long setup phase before the first operation, so also recognise it by its logger
        // names.
        _ if has(b":invoke") || has(b" jepsen.") => Some(Format::Log),
        b'r' | b'w' => match beginning.trim_ascii_start()[1..] {
            [b'(', ..] => Some(Format::Plume),
            [b' ' | b'\t', b'0'..=b'9', ..] => Some(Format::Awdit),
            _ => None,
        },
        _ => None,
    }
}

/// Skips leading blank lines and `;` comments. If `text` consists only of such lines, returns it unchanged.
fn skip_comments(text: &[u8]) -> &[u8] {
    let is_note = |line: &[u8]| matches!(line.trim_ascii_start(), [] | [b';', ..]);
    let mut from = 0;
    for line in text.split_inclusive(|byte| *byte == b'\n') {
        if !is_note(line) {
            return &text[from..];
        }
        from += line.len();
    }
    text
}

/// Distinguishes JSON from EDN by whether the first key is quoted.
fn notation_of(beginning: &[u8]) -> Notation {
    let mut letters = beginning.iter().filter(|byte| !byte.is_ascii_whitespace());
    match letters.find(|byte| !b"[(".contains(byte)) {
        Some(b'{') if letters.next() == Some(&b'"') => Notation::Json,
        _ => Notation::Edn,
    }
}
