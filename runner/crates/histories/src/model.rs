//! The kinds of objects that a history can be about.

use super::specification::{Judge, Specification, Specified, Value};
use super::workloads::{self, About, Workload};
use super::{AccessKind, Recorded, What, Wrong};

/// The kind of objects that a history is about.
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
    /// Objects of your own
    #[value(skip)]
    Specified(Specified),
}

impl Model {
    /// Its name, as it is given on the command line.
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

    /// The model of a specification of your own.
    #[must_use]
    pub const fn specified<S: Specification>() -> Self {
        Self::Specified(Specified::by::<S>())
    }

    /// Whether it is one of your own, and a history calls its functions alone.
    #[must_use]
    pub fn describes(self, history: &Recorded) -> bool {
        matches!(self, Self::Specified(specified) if specified.describes(history))
    }

    /// Whether its operations are transactions.
    #[must_use]
    pub const fn has_transactions(self) -> bool {
        matches!(self, Self::ListAppend | Self::RwRegister)
    }

    /// The workloads of Jepsen and Maelstrom that have a checker of their own.
    pub fn workloads() -> impl Iterator<Item = Self> {
        workloads::ALL.iter().map(|about| Self::Specified(Specified::of(about)))
    }

    /// The workload of this name, or of one that Jepsen or Maelstrom has for it.
    #[must_use]
    pub fn workload(name: &str) -> Option<Self> {
        let is_it = |about: &&About| about.name == name || about.aliases.contains(&name);
        workloads::ALL.iter().find(is_it).map(|about| Self::Specified(Specified::of(about)))
    }

    /// The promise of a workload; `None` for objects whose promise can be chosen.
    #[must_use]
    pub fn promise(self) -> Option<&'static str> {
        self.about().map(|about| about.promise)
    }

    /// Whether it promises something about the end of a test, and not about each operation.
    #[must_use]
    pub fn is_eventual(self) -> bool {
        self.about().is_some_and(|about| about.is_eventual)
    }

    /// The same objects, judged by what is there in the end.
    #[must_use]
    pub fn in_the_end(self) -> Option<Self> {
        let workload = match self {
            Self::Set => Workload::GrowOnlySet,
            Self::UnorderedQueue | Self::FifoQueue => Workload::TotalQueue,
            _ if self.is_eventual() => return Some(self),
            _ if self.about().is_some_and(|it| it.workload == Workload::Counter) => {
                Workload::PnCounter
            }
            _ => return None,
        };
        Some(Self::Specified(Specified::of(workload.about())))
    }

    /// The same objects, judged by an order of all operations.
    #[must_use]
    pub fn in_order(self) -> Option<Self> {
        let Some(about) = self.about() else { return Some(self) };
        match about.workload {
            Workload::GrowOnlySet => Some(Self::Set),
            Workload::TotalQueue => Some(Self::UnorderedQueue),
            Workload::Counter | Workload::PnCounter => Some(Self::specified::<Counter>()),
            _ => None,
        }
    }

    /// Whether it is the linearizable counter that [`in_order`](Self::in_order) returns, or a user's own with its name.
    pub(crate) fn is_built_in_counter(self) -> bool {
        self.about().is_none() && self.name() == Counter::NAME
    }

    pub(crate) fn about(self) -> Option<&'static About> {
        match self {
            Self::Specified(Specified { judge: Judge::Workload(workload), .. }) => {
                Some(workload.about())
            }
            _ => None,
        }
    }

    /// The objects that have a function, as far as that tells: registers are read, and sets too.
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

    /// The model whose functions the operations call.
    pub(crate) fn of(history: &Recorded) -> Result<Self, Wrong> {
        if let Some(workload) = Workload::of(history) {
            return Ok(Self::Specified(Specified::of(workload.about())));
        }
        let mut found = None;
        for call in &history.calls {
            let function = match call.what {
                What::Transaction { .. } => {
                    let is_append = |access: &super::Access| access.kind == AccessKind::Append;
                    let appends = history.accesses.iter().any(is_append);
                    return Ok(if appends { Self::ListAppend } else { Self::RwRegister });
                }
                What::One { function, .. } => history.symbols.show(function),
            };
            let model = match (function.as_str(), Self::with_function(&function)) {
                // Registers and sets are read.
                ("read", registers) => {
                    found = found.or(registers);
                    continue;
                }
                (_, Some(Self::KeyValue)) => {
                    let has_key = matches!(call.what, What::One { key: Some(_), .. });
                    if !has_key && !history.has_tuples {
                        let what = format!("line {}: `{function}` has no key", call.lines[0]);
                        let help = "write {:f :put, :key :x, :value 1}, or pass --model key-value if the store has \
                                    only one key";
                        return Err(Wrong::whole(what, help));
                    }
                    Self::KeyValue
                }
                (_, Some(model)) => model,
                ("transaction", _) => {
                    let what = format!(
                        "line {}: the transaction does not list its reads and writes",
                        call.lines[0]
                    );
                    return Err(Wrong::whole(
                        what,
                        "export the run again with this version of `sim`",
                    ));
                }
                (_, None) => {
                    let what =
                        format!("line {}: no model has the function `{function}`", call.lines[0]);
                    return Err(Wrong::whole(what, FUNCTIONS));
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

/// A counter that is linearizable.
struct Counter;

impl Specification for Counter {
    const NAME: &'static str = "counter";
    const FUNCTIONS: &'static [&'static str] = &["add", "read"];
    type State = i64;

    fn apply(count: &i64, function: &str, given: &Value) -> (i64, Value) {
        let number = match given {
            Value::Number(number) => i64::try_from(*number).ok(),
            Value::Name(name) => name.parse().ok(),
            Value::Nil | Value::List(_) => None,
        };
        if function == "add" {
            return (count.saturating_add(number.unwrap_or(0)), Value::Nil);
        }
        let told =
            u64::try_from(*count).map_or_else(|_| Value::Name(count.to_string()), Value::Number);
        (*count, told)
    }
}
