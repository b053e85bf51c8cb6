//! Reads and checks recorded histories: which operations clients invoked, and what each one returned.
//!
//! `sim check` is this library with a command line. A crate of its own is optimised in every build: files have millions of
//! operations. A file is read as a stream, form by form or line by line:
//!
//! - `notation` and `stream`: text as forms of EDN or JSON, with their places.
//! - `refused`: what people have beside a history.
//! - `symbols`: the values in them, as numbers that can be compared.
//! - `jepsen`, `log`, `lines`, `sessions`: forms or lines as operations, a file a format or two; `operations`: the operation in
//!   an event of Jepsen's.
//! - `pairing`: invocations and returns as operations, and `order`: in which order they happened.
//! - `model`: the kinds of objects. `calls` has what all need of an operation.
//! - `objects`: operations as those of registers, sets, queues and locks; `specification`: as those of your own objects.
//!   `linearized` judges them, and `closed` has the proofs for locks and queues.
//! - `accesses` and `transactions`: the same as transactions, and `initial`: what registers held before.
//! - `workloads`: the same as those of Jepsen's and Maelstrom's workloads, which need no order of all operations.
//! - `verdict`: what is said of a history, and the operations that prove it. `misfits` and `reasons` say why they do, of single
//!   operations and of transactions.
//! - `checking`: the verdict of `sim check`, with the assumptions that it makes about an incomplete file.
//! - `exported`: the check that a history from `sim replay --export` asks for.
//!
//! ```
//! use sim_histories::{Question, Verdict};
//!
//! // Process 1 still reads 2 after process 0 has written 3.
//! let file = "{:process 0, :type :invoke, :f :write, :value 2}
//!             {:process 0, :type :ok, :f :write, :value 2}
//!             {:process 0, :type :invoke, :f :write, :value 3}
//!             {:process 0, :type :ok, :f :write, :value 3}
//!             {:process 1, :type :invoke, :f :read, :value nil}
//!             {:process 1, :type :ok, :f :read, :value 2}";
//! let mut history = sim_histories::read(file.as_bytes(), None).expect("a history of Jepsen's");
//! let question = Question::about(&history).expect("reads and writes are known");
//! let Verdict::Violated(found) = history.judge(&question).expect("it can be judged") else { panic!() };
//! assert_eq!(found.operations.len(), 2);
//! ```

#![forbid(unsafe_code)]

mod accesses;
mod calls;
mod checking;
mod closed;
mod exported;
mod initial;
mod jepsen;
mod linearized;
mod lines;
mod log;
mod misfits;
mod model;
mod notation;
mod objects;
mod operations;
mod order;
mod pairing;
#[cfg(test)]
mod random;
mod reasons;
mod refused;
mod sessions;
mod specification;
mod stream;
mod symbols;
#[cfg(test)]
mod tests;
mod transactions;
#[cfg(test)]
mod unsaid;
mod verdict;
mod workloads;

use std::fmt;
use std::io::{self, Read};
use std::ops::Range;

pub use self::checking::{Assumption, Checked, Guarantee, Settings, inapplicable};
pub use self::exported::NO_CHECK;
use self::exported::Remarks;
use self::jepsen::Jepsen;
pub use self::model::Model;
use self::notation::Notation;
pub use self::refused::unreadable;
pub use self::specification::{Specification, Specified, Value};
use self::stream::Stream;
use self::symbols::{Symbol, Symbols};
pub use self::verdict::{Consistency, Edge, Explanation, GoesOn, Question, Shown, Verdict};

/// A format of files.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum Format {
    /// Jepsen's history.edn, or its JSON equivalent: one map per invocation or completion, either one per line or all in
    /// one list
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
    /// Its name, as it is given on the command line.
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

    /// Whether it tells which operations ran at the same time.
    #[must_use]
    pub const fn has_times(self) -> bool {
        !matches!(self, Self::Plume | Self::Awdit)
    }
}

/// A history, as its file has it.
pub struct Recorded {
    format: Format,
    /// Whether it tells which operations ran at the same time.
    has_times: bool,
    /// Whether it has several lines. The events in a single one are named by their indexes.
    has_lines: bool,
    /// Whether it has events of processes that inject faults.
    has_faults: bool,
    /// Whether an operation failed with Maelstrom's error for a key that does not exist.
    has_missing_keys: bool,
    /// Whether values are tuples of `jepsen.independent`, a key and its value.
    has_tuples: bool,
    symbols: Symbols,
    /// The processes, as they are named in the file.
    processes: Vec<Symbol>,
    /// In order of invocation.
    calls: Vec<Call>,
    /// The reads and writes of all transactions: each call has its part.
    accesses: Vec<Access>,
    /// The request and the reply, in words, of each call that is marked as mismatched.
    mismatches: Vec<[String; 2]>,
    remarks: Remarks,
}

impl Recorded {
    /// The format of its file.
    #[must_use]
    pub const fn format(&self) -> Format {
        self.format
    }

    /// How many operations it has.
    #[must_use]
    pub const fn operations(&self) -> usize {
        self.calls.len()
    }

    /// How many processes invoked them.
    #[must_use]
    pub const fn processes(&self) -> usize {
        self.processes.len()
    }
}

impl fmt::Debug for Recorded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Recorded").field("operations", &self.operations()).finish_non_exhaustive()
    }
}

/// An operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    /// Its place among the processes.
    pub(crate) process: u32,
    /// The lines or indexes of its invocation and of its return; 0 if it has none.
    pub(crate) lines: [u64; 2],
    /// The places of its invocation and its return among all.
    pub(crate) invoked: u64,
    pub(crate) ended: Option<u64>,
    pub(crate) outcome: Outcome,
    pub(crate) mark: Mark,
    pub(crate) what: What,
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Ok,
    /// It had no effect.
    Failed,
    /// It had an effect at some time from its invocation on, or none.
    Unknown,
}

/// A remark in the file on an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Mark {
    None,
    /// It is one of the reads with which the test ended.
    Final,
    /// The client lost or got partitions of a log meanwhile.
    Rebalanced,
    /// Its reply is for another key or other accesses than its request. The number is its place among the mismatches.
    Mismatched(u32),
}

/// The call of one function, or the accesses of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum What {
    One {
        /// `:read`, `:write`, …, as a symbol without its colon.
        function: Symbol,
        /// The object that the file names beside the value.
        key: Option<Symbol>,
        /// The value with which it was invoked, and that with which it returned.
        given: Symbol,
        found: Found,
    },
    /// From one place in the accesses up to another one.
    Transaction { from: u32, to: u32 },
}

/// The result of an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Found {
    /// Nothing that is known.
    Unknown,
    Value(Symbol),
    /// That nothing was done, because of the value that was there.
    Declined,
}

/// A read or a write of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Access {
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

/// Something wrong in a text that is in memory.
#[derive(Debug)]
struct Mistake {
    span: Range<usize>,
    what: String,
    help: String,
}

impl Mistake {
    fn at(span: Range<usize>, what: impl Into<String>, help: impl Into<String>) -> Self {
        Self { span, what: what.into(), help: help.into() }
    }
}

/// Why a file is no history.
#[derive(Debug)]
pub enum Wrong {
    /// It cannot be read.
    File(io::Error),
    /// A line of it is wrong.
    Text {
        /// Counted from one.
        number: u64,
        /// The line.
        text: String,
        /// Which bytes of it.
        span: Range<usize>,
        /// The error.
        what: String,
        /// The remedy.
        help: String,
    },
    /// It is wrong as a whole.
    Whole {
        /// The error.
        what: String,
        /// The remedy.
        help: String,
    },
}

impl From<io::Error> for Wrong {
    fn from(error: io::Error) -> Self {
        Self::File(error)
    }
}

impl Wrong {
    fn whole(what: impl Into<String>, help: impl Into<String>) -> Self {
        Self::Whole { what: what.into(), help: help.into() }
    }
}

/// Reads a history. Its format is recognised by its beginning, unless it is given.
///
/// # Errors
/// If the file cannot be read or is no history. The error names the place.
pub fn read(mut source: impl Read, format: Option<Format>) -> Result<Recorded, Wrong> {
    recorded(&mut source, format)
}

fn recorded(source: &mut dyn Read, format: Option<Format>) -> Result<Recorded, Wrong> {
    let stream = Stream::new(source)?;
    let beginning = stream.beginning();
    if let Some(wrong) = unreadable(beginning) {
        return Err(wrong);
    }
    let format = match format.or_else(|| recognised(beginning)) {
        Some(format) => format,
        None if beginning.iter().all(u8::is_ascii_whitespace) => {
            return Err(Wrong::whole(
                "the file is empty",
                "a history needs at least one operation",
            ));
        }
        None => return Err(refused::unrecognised(beginning)),
    };
    if format == Format::Jepsen && refused::is_result(beginning) {
        let help = "pass the history.edn in the same folder";
        return Err(Wrong::whole("the file contains the results of a test, not its history", help));
    }
    let notation = notation_of(beginning);
    let recorded = match format {
        Format::Jepsen => Jepsen::read(stream, notation)?,
        Format::Log => log::read(stream)?,
        Format::History => lines::read(stream)?,
        Format::Plume => sessions::plume(stream)?,
        Format::Awdit => sessions::awdit(stream)?,
    };
    if recorded.calls.is_empty() && !recorded.has_faults {
        let help = format!("none of its lines is an operation in the {} format", format.name());
        return Err(Wrong::whole("the file has no operations", help));
    }
    Ok(recorded)
}

/// The format of a file that begins like this.
fn recognised(beginning: &[u8]) -> Option<Format> {
    let beginning = without_notes(beginning);
    let has = |word: &[u8]| beginning.windows(word.len()).any(|part| part == word);
    let first = beginning.iter().find(|byte| !byte.is_ascii_whitespace())?;
    match first {
        b'{' | b'[' if has(b"\"invoked_ns\"") => Some(Format::History),
        b'{' | b'[' | b'(' | b';' | b'#' => Some(Format::Jepsen),
        // The log of a test can begin with a long preparation.
        _ if has(b":invoke") || has(b" jepsen.") => Some(Format::Log),
        b'r' | b'w' => match beginning.trim_ascii_start()[1..] {
            [b'(', ..] => Some(Format::Plume),
            [b' ' | b'\t', b'0'..=b'9', ..] => Some(Format::Awdit),
            _ => None,
        },
        _ => None,
    }
}

/// The text from the first line on that is no note of a person, behind `;`; all of it if there is none.
fn without_notes(text: &[u8]) -> &[u8] {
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

/// Names stand in quotes in JSON, and behind a colon in EDN.
fn notation_of(beginning: &[u8]) -> Notation {
    let mut letters = beginning.iter().filter(|byte| !byte.is_ascii_whitespace());
    match letters.find(|byte| !b"[(".contains(byte)) {
        Some(b'{') if letters.next() == Some(&b'"') => Notation::Json,
        _ => Notation::Edn,
    }
}
