//! The data types and workloads that a history can be checked against.

use super::specification::{CheckMethod, ErasedSpecification, Specification, Value};
use super::workloads::{self, Workload, WorkloadInfo};
use super::{AccessKind, CallBody, HistoryError, RecordedHistory};

/// The data type or workload that a history's operations belong to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum Model {
    /// Registers with read, write and cas
    #[value(alias = "register")]
    CasRegister,
    /// String values with get, put and append
    KeyValue,
    /// Sets with add, remove and read
    Set,
    /// Queues that may return elements in any order, with enqueue, dequeue and drain
    #[value(alias = "queue")]
    UnorderedQueue,
    /// First-in, first-out queues with enqueue and dequeue
    FifoQueue,
    /// Locks with acquire and release
    #[value(alias = "lock")]
    Mutex,
    /// Transactions that read lists and append to them
    ListAppend,
    /// Transactions that read and write registers
    RwRegister,
    /// A workload or a user-defined model
    #[value(skip)]
    Specified(ErasedSpecification),
}

impl Model {
    /// Returns the name used on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::CasRegister => "cas-register",
            Self::KeyValue => "key-value",
            Self::Set => "set",
            Self::UnorderedQueue => "unordered-queue",
            Self::FifoQueue => "fifo-queue",
            Self::Mutex => "mutex",
            Self::ListAppend => "list-append",
            Self::RwRegister => "rw-register",
            Self::Specified(specified) => specified.name,
        }
    }

    /// Creates a model from a user-defined specification.
    #[must_use]
    pub const fn specified<S: Specification>() -> Self {
        Self::Specified(ErasedSpecification::by::<S>())
    }

    /// Returns whether this model supports every function that is called in `history`. Only workloads and user-defined
    /// models are tested; the built-in data types always return `false`.
    #[must_use]
    pub fn describes(self, history: &RecordedHistory) -> bool {
        matches!(self, Self::Specified(specified) if specified.describes(history))
    }

    /// Whether the model's operations are transactions.
    #[must_use]
    pub const fn has_transactions(self) -> bool {
        matches!(self, Self::ListAppend | Self::RwRegister)
    }

    /// Iterates over the Jepsen and Maelstrom workloads that have a dedicated checker.
    pub fn workloads() -> impl Iterator<Item = Self> {
        workloads::ALL.iter().map(|info| Self::Specified(ErasedSpecification::of(info)))
    }

    /// Looks up a workload by its name, or by its alias in Jepsen or Maelstrom.
    #[must_use]
    pub fn workload(name: &str) -> Option<Self> {
        let is_match = |info: &&WorkloadInfo| info.name == name || info.aliases.contains(&name);
        workloads::ALL
            .iter()
            .find(is_match)
            .map(|info| Self::Specified(ErasedSpecification::of(info)))
    }

    /// Returns a description of what a workload guarantees. Returns `None` if this model is a data type, because the
    /// guarantee then depends on the consistency model that the user selects.
    #[must_use]
    pub fn promise(self) -> Option<&'static str> {
        self.workload_info().map(|info| info.promise)
    }

    /// Returns whether this is a workload that only makes guarantees about the final state, rather than about every
    /// operation.
    #[must_use]
    pub fn is_eventual(self) -> bool {
        self.workload_info().is_some_and(|info| info.is_eventual)
    }

    /// Returns the eventually consistent counterpart of this model, if there is one.
    #[must_use]
    pub fn in_the_end(self) -> Option<Self> {
        let workload = match self {
            Self::Set => Workload::GrowOnlySet,
            Self::UnorderedQueue | Self::FifoQueue => Workload::TotalQueue,
            _ if self.is_eventual() => return Some(self),
            _ if self.workload_info().is_some_and(|it| it.workload == Workload::Counter) => {
                Workload::PnCounter
            }
            _ => return None,
        };
        Some(Self::Specified(ErasedSpecification::of(workload.workload_info())))
    }

    /// Returns the counterpart of this workload that can be checked for linearizability, or `None` if there is none.
    /// For example, the counterpart of `grow-only-set` is `set`. A model that is not a workload is returned unchanged.
    #[must_use]
    pub fn in_order(self) -> Option<Self> {
        let Some(info) = self.workload_info() else { return Some(self) };
        match info.workload {
            Workload::GrowOnlySet => Some(Self::Set),
            Workload::TotalQueue => Some(Self::UnorderedQueue),
            Workload::Counter | Workload::PnCounter => {
                Some(Self::specified::<CounterSpecification>())
            }
            _ => None,
        }
    }

    /// Whether this is the linearizable counter that [`in_order`](Self::in_order) returns, or a user-defined model with
    /// the same name.
    pub(crate) fn is_built_in_counter(self) -> bool {
        self.workload_info().is_none() && self.name() == CounterSpecification::NAME
    }

    pub(crate) fn workload_info(self) -> Option<&'static WorkloadInfo> {
        match self {
            Self::Specified(ErasedSpecification {
                method: CheckMethod::Workload(workload),
                ..
            }) => Some(workload.workload_info()),
            _ => None,
        }
    }

    /// Guesses the model from the name of a function in the history. Several models have a `read` function; for that
    /// name, this returns the register model.
    pub(crate) fn with_function(function: &str) -> Option<Self> {
        Some(match function {
            "read" | "write" | "cas" | "delete" => Self::CasRegister,
            "get" | "put" | "append" => Self::KeyValue,
            "add" | "remove" => Self::Set,
            "enqueue" | "dequeue" => Self::UnorderedQueue,
            "acquire" | "release" => Self::Mutex,
            _ => return None,
        })
    }

    /// Detects the model from the functions that a history calls.
    pub(crate) fn of(history: &RecordedHistory) -> Result<Self, HistoryError> {
        if let Some(workload) = Workload::of(history) {
            return Ok(Self::Specified(ErasedSpecification::of(workload.workload_info())));
        }
        let mut found = None;
        for call in &history.calls {
            let function = match call.body {
                CallBody::Transaction { .. } => {
                    let is_append =
                        |access: &super::TransactionAccess| access.kind == AccessKind::Append;
                    let appends = history.accesses.iter().any(is_append);
                    return Ok(if appends { Self::ListAppend } else { Self::RwRegister });
                }
                CallBody::One { function, .. } => history.symbols.show(function),
            };
            let model = match (function.as_str(), Self::with_function(&function)) {
                // Both registers and sets have a `read` function, so look at further calls to tell them apart.
                ("read", registers) => {
                    found = found.or(registers);
                    continue;
                }
                (_, Some(Self::KeyValue)) => {
                    let has_key = matches!(call.body, CallBody::One { key: Some(_), .. });
                    if !has_key && !history.has_tuples {
                        let what = format!("line {}: `{function}` has no key", call.lines[0]);
                        let help = "write {:f :put, :key :x, :value 1}, or pass --model key-value if the store has \
                                    only one key";
                        return Err(HistoryError::whole(what, help));
                    }
                    Self::KeyValue
                }
                (_, Some(model)) => model,
                ("transaction", _) => {
                    let what = format!(
                        "line {}: the transaction does not list its reads and writes",
                        call.lines[0]
                    );
                    return Err(HistoryError::whole(
                        what,
                        "export the run again with this version of `sim`",
                    ));
                }
                (_, None) => {
                    let what =
                        format!("line {}: no model has the function `{function}`", call.lines[0]);
                    return Err(HistoryError::whole(what, FUNCTIONS));
                }
            };
            return Ok(model);
        }
        Ok(found.unwrap_or(Self::CasRegister))
    }
}

pub(crate) const FUNCTIONS: &str = "the supported functions are read, write, cas and delete for registers; get, put and append \
    for key-value stores; add, remove and read for sets; enqueue, dequeue and drain for queues; acquire and release for \
    locks; txn for transactions; and those of the Jepsen and Maelstrom workloads";

/// The sequential specification of a counter.
struct CounterSpecification;

impl Specification for CounterSpecification {
    const NAME: &'static str = "counter";
    const FUNCTIONS: &'static [&'static str] = &["add", "read"];
    type State = i64;

    fn apply(count: &i64, function: &str, argument: &Value) -> (i64, Value) {
        let number = match argument {
            Value::Number(number) => i64::try_from(*number).ok(),
            Value::Name(name) => name.parse().ok(),
            Value::Nil | Value::List(_) => None,
        };
        if function == "add" {
            return (count.saturating_add(number.unwrap_or(0)), Value::Nil);
        }
        let reply =
            u64::try_from(*count).map_or_else(|_| Value::Name(count.to_string()), Value::Number);
        (*count, reply)
    }
}
