//! Checks a history and reports a verdict. For a violation, the verdict includes the operations that demonstrate it.

use sim_core::internal::check::consistency::{ConsistencyModel, RequiredOrder};

use super::checking::inapplicable;
use super::initial::InitialValues;
use super::linearizability::LinearizabilityChecker;
use super::model::Model;
use super::specification::{CheckMethod, ErasedSpecification};
use super::symbols::Symbol;
use super::workloads::{self, InitialState, WorkloadFindings};
use super::{
    AccessKind, Call, CallBody, CallResult, HistoryError, Outcome, RecordedHistory, transactions,
};

/// A consistency model that a database guarantees.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum Consistency {
    /// Each operation takes effect at one instant between its invocation and its return
    Linearizable,
    /// Operations appear to run one at a time, in an order that respects each process's own order
    Sequential,
    /// Transactions appear to run one at a time, in an order that respects real time
    StrictSerializable,
    /// Transactions appear to run one at a time, in an order that respects each process's own order
    StrongSessionSerializable,
    /// Transactions appear to run one at a time
    Serializable,
    /// No G0, G1 or G2-item; the same as serializable when there are no predicate reads
    RepeatableRead,
    /// Snapshot isolation, where a snapshot includes every transaction that has already returned
    StrongSnapshotIsolation,
    /// Snapshot isolation, where a snapshot includes the process's own earlier transactions
    StrongSessionSnapshotIsolation,
    /// Each transaction reads from a snapshot, and concurrent writes to the same key cannot both commit
    SnapshotIsolation,
    /// A process that sees a write also sees every write that causally precedes it
    Causal,
    /// A transaction sees either all or none of another transaction's writes
    ReadAtomic,
    /// No dirty writes, dirty reads or circular information flow (G0, G1a, G1b, G1c)
    ReadCommitted,
    /// A process reads its own writes, or newer ones
    ReadYourWrites,
    /// A process never reads an older value than it has read before
    MonotonicReads,
    /// A process's writes take effect in the order in which it made them
    MonotonicWrites,
    /// A process's writes take effect after the writes that it has read
    WritesFollowReads,
}

impl Consistency {
    /// Returns the name used on the command line.
    #[must_use]
    pub fn name(self) -> String {
        let value = clap::ValueEnum::to_possible_value(&self);
        value.map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    /// Returns the strongest consistency model for a data type.
    #[must_use]
    pub const fn strongest(model: Model) -> Self {
        if model.has_transactions() { Self::StrictSerializable } else { Self::Linearizable }
    }

    /// Whether this consistency model depends on real-time order.
    const fn needs_times(self) -> bool {
        matches!(self.level().1, RequiredOrder::Time)
    }

    /// Whether this consistency model is defined for the given data type.
    #[must_use]
    pub const fn is_about(self, model: Model) -> bool {
        match self {
            Self::Linearizable => !model.has_transactions(),
            Self::Sequential => matches!(model, Model::CasRegister),
            Self::Causal
            | Self::ReadYourWrites
            | Self::MonotonicReads
            | Self::MonotonicWrites
            | Self::WritesFollowReads => {
                matches!(model, Model::CasRegister) || model.has_transactions()
            }
            _ => model.has_transactions(),
        }
    }

    /// Returns the names of all consistency models that are defined for a data type.
    #[must_use]
    pub fn all_about(model: Model) -> Vec<String> {
        let all = <Self as clap::ValueEnum>::value_variants().iter();
        all.filter(|one| one.is_about(model)).map(|one| one.name()).collect()
    }

    /// Returns the commonly used consistency models that are weaker than `self`, strongest first.
    #[must_use]
    pub const fn weaker(self) -> &'static [Self] {
        match self {
            Self::Linearizable => &[Self::Sequential, Self::Causal],
            Self::Sequential => &[Self::Causal],
            Self::StrictSerializable => &[
                Self::StrongSessionSerializable,
                Self::Serializable,
                Self::SnapshotIsolation,
                Self::Causal,
                Self::ReadAtomic,
                Self::ReadCommitted,
            ],
            Self::StrongSessionSerializable => &[
                Self::Serializable,
                Self::SnapshotIsolation,
                Self::Causal,
                Self::ReadAtomic,
                Self::ReadCommitted,
            ],
            Self::Serializable
            | Self::RepeatableRead
            | Self::StrongSnapshotIsolation
            | Self::StrongSessionSnapshotIsolation => {
                &[Self::SnapshotIsolation, Self::Causal, Self::ReadAtomic, Self::ReadCommitted]
            }
            Self::SnapshotIsolation => &[Self::Causal, Self::ReadAtomic, Self::ReadCommitted],
            Self::Causal => &[Self::ReadAtomic, Self::ReadCommitted],
            Self::ReadAtomic => &[Self::ReadCommitted],
            _ => &[],
        }
    }

    /// Returns the model and the ordering requirement that the transaction checker uses to check this consistency
    /// model.
    pub(super) const fn level(self) -> (ConsistencyModel, RequiredOrder) {
        match self {
            Self::Linearizable | Self::StrictSerializable => {
                (ConsistencyModel::Serializable, RequiredOrder::Time)
            }
            Self::Sequential | Self::StrongSessionSerializable => {
                (ConsistencyModel::Serializable, RequiredOrder::Sessions)
            }
            Self::Serializable | Self::RepeatableRead => {
                (ConsistencyModel::Serializable, RequiredOrder::Nothing)
            }
            Self::StrongSnapshotIsolation => (ConsistencyModel::Snapshot, RequiredOrder::Time),
            Self::StrongSessionSnapshotIsolation => {
                (ConsistencyModel::Snapshot, RequiredOrder::Sessions)
            }
            Self::SnapshotIsolation => (ConsistencyModel::Snapshot, RequiredOrder::Nothing),
            Self::Causal => (ConsistencyModel::Causal, RequiredOrder::Sessions),
            Self::ReadAtomic => (ConsistencyModel::ReadAtomic, RequiredOrder::Sessions),
            Self::ReadCommitted => (ConsistencyModel::ReadCommitted, RequiredOrder::Nothing),
            Self::ReadYourWrites => (ConsistencyModel::ReadYourWrites, RequiredOrder::Sessions),
            Self::MonotonicReads => (ConsistencyModel::MonotonicReads, RequiredOrder::Sessions),
            Self::MonotonicWrites => (ConsistencyModel::MonotonicWrites, RequiredOrder::Sessions),
            Self::WritesFollowReads => {
                (ConsistencyModel::WritesFollowReads, RequiredOrder::Sessions)
            }
        }
    }
}

/// Specifies what to check a history against.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CheckRequest {
    /// The data type or workload.
    pub model: Model,
    /// The consistency model.
    pub consistency: Consistency,
    /// The initial value of every register, in EDN. By default it is inferred from the history.
    pub initial: Option<String>,
    /// The maximum amount of work that the search may do. The linearizability checker counts search states. The
    /// transaction checker counts steps, which take a few nanoseconds each.
    pub budget: u64,
}

impl CheckRequest {
    /// Detects the history's data type, and selects the strongest consistency model that can be checked.
    ///
    /// # Errors
    ///
    /// Returns an error if the operations do not match any known model.
    pub fn about(history: &RecordedHistory) -> Result<Self, HistoryError> {
        Ok(Self::of(history, Model::of(history)?))
    }

    /// Creates a request to check `history` against `model`. It uses the strongest consistency model that can be
    /// checked with the information in the history.
    #[must_use]
    pub const fn of(history: &RecordedHistory, model: Model) -> Self {
        let consistency = match Consistency::strongest(model) {
            Consistency::StrictSerializable if !history.has_times => {
                Consistency::StrongSessionSerializable
            }
            Consistency::Linearizable
                if !history.has_times && Consistency::Sequential.is_about(model) =>
            {
                Consistency::Sequential
            }
            strongest => strongest,
        };
        Self { model, consistency, initial: None, budget: 1 << 20 }
    }
}

/// A callback that a search polls periodically. Returning `false` cancels the search.
pub type ShouldContinue<'a> = &'a dyn Fn() -> bool;

/// The result of checking a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The history satisfies the guarantee.
    Holds,
    /// The history violates the guarantee.
    Violated(ViolationExplanation),
    /// No verdict was reached, because the search used up its budget or was cancelled.
    Exhausted,
    /// The history does not contain enough information to decide, for the given reason.
    Unknown(String),
}

/// A small set of operations that proves a violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ViolationExplanation {
    /// The anomaly's name in the literature, or a short description.
    pub anomaly: String,
    /// The name of the object on which the violation occurred, or `None` if the violation is not about a single named
    /// object.
    pub object: Option<String>,
    /// The operations, in invocation order.
    pub operations: Vec<FormattedOperation>,
    /// The reasoning that shows why the operations are a violation, with one sentence per step.
    pub because: Vec<String>,
    /// The index into `operations` of the operation that does not fit into any valid order.
    pub stuck: Option<usize>,
    /// The dependency cycle, if there is one. `because` describes its edges in the same order.
    pub cycle: Vec<DependencyEdge>,
}

/// A dependency between two transactions, given as indexes into [`ViolationExplanation::operations`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DependencyEdge {
    /// The earlier transaction.
    pub from: usize,
    /// The later transaction.
    pub to: usize,
    /// The kind of dependency, in Elle's notation: `ww`, `wr`, `rw`, `process` or `realtime`.
    pub kind: &'static str,
}

/// An operation, formatted for display.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FormattedOperation {
    /// The name of the calling process.
    pub process: String,
    /// The line of the history file on which the operation was invoked.
    pub line: u64,
    /// The line number of the completion, if the file records it separately from the invocation.
    pub returned: Option<u64>,
    /// The positions of the operation's invocation and return in the sequence of all events. The return position is
    /// `None` unless the operation succeeded.
    pub open: (u64, Option<u64>),
    /// The function and its result, such as `read 3`.
    pub words: String,
}

impl RecordedHistory {
    /// Checks a history that is known to be complete, guessing initial values where needed. For a file from an outside
    /// source, use [`check`](Self::check).
    ///
    /// # Errors
    ///
    /// Returns an error if the history contains operations that the data type does not support, or if the consistency
    /// model does not apply to that data type.
    pub fn verdict(&mut self, request: &CheckRequest) -> Result<Verdict, HistoryError> {
        self.verdict_while(request, &|| true)
    }

    /// Like [`verdict`](Self::verdict), but gives up soon after `should_continue` returns `false`. Use this to limit
    /// time or memory.
    ///
    /// # Errors
    ///
    /// Returns an error if the history contains operations that the data type does not support, or if the consistency
    /// model does not apply to that data type.
    pub fn verdict_while(
        &mut self,
        request: &CheckRequest,
        should_continue: ShouldContinue<'_>,
    ) -> Result<Verdict, HistoryError> {
        let CheckRequest { model, consistency, budget, .. } = request;
        self.supports(*model, *consistency)?;
        let verdict = match model {
            Model::Specified(ErasedSpecification { method, .. }) => match method {
                CheckMethod::Linearizable(check) => check(self, *budget, should_continue)?,
                CheckMethod::Workload(workload) => workloads::check(self, *workload)?,
            },
            _ => self.check_built_in(request, should_continue)?,
        };
        match self.untested(*model) {
            Some(why) if verdict == Verdict::Holds => Ok(Verdict::Unknown(why.to_owned())),
            _ => Ok(verdict),
        }
    }

    /// Checks that the consistency model is defined for the data type. If the consistency model depends on real-time
    /// order, also checks that the history includes timing information.
    pub(crate) fn supports(
        &self,
        model: Model,
        consistency: Consistency,
    ) -> Result<(), HistoryError> {
        if !consistency.is_about(model) {
            return Err(inapplicable(&consistency.name(), model));
        }
        if !consistency.needs_times() || self.has_times {
            return Ok(());
        }
        let lack = match self.format.has_times() {
            true => "the history has no invocations".to_owned(),
            false => format!("the {} format does not record it", self.format.name()),
        };
        let what = format!("{} depends on real-time order, but {lack}", consistency.name());
        let help = match model.has_transactions() {
            true => "try --consistency strong-session-serializable or causal, which do not need it",
            false => "for registers, try --consistency sequential or causal, which do not need it",
        };
        Err(HistoryError::whole(what, help))
    }

    /// Returns anomalies that the workload allows but that may be of interest, such as temporarily missing or
    /// duplicated elements.
    ///
    /// # Errors
    ///
    /// Returns an error if the history contains operations that the model does not support.
    pub fn notes(&self, request: &CheckRequest) -> Result<Vec<ViolationExplanation>, HistoryError> {
        let found = request
            .model
            .workload_info()
            .map(|about| WorkloadFindings::of(self, about.workload, InitialState::default()));
        Ok(found.transpose()?.map_or_else(Vec::new, |found| found.notes))
    }

    /// Checks a history of a built-in data type.
    fn check_built_in(
        &mut self,
        request: &CheckRequest,
        should_continue: ShouldContinue<'_>,
    ) -> Result<Verdict, HistoryError> {
        let CheckRequest { model, consistency, budget, .. } = request;
        let mut initial = self.initial(request)?;
        if *consistency == Consistency::Linearizable {
            return LinearizabilityChecker::new(self, *model, *budget, should_continue)
                .check(&mut initial);
        }
        let history = transactions::read(self, *model, &initial)?;
        Ok(transactions::check(self, &history, *consistency, *budget, should_continue))
    }

    /// Determines the initial values of the registers.
    fn initial(
        &mut self,
        CheckRequest { model, initial, .. }: &CheckRequest,
    ) -> Result<InitialValues, HistoryError> {
        let named = match initial {
            Some(text) => Some(self.symbols.read(text)?),
            None => None,
        };
        Ok(InitialValues::of(self, *model, named))
    }

    /// Returns all distinct anomalies: invalid reads, dependency cycles and one violation per object. The result is
    /// empty if [`verdict_while`](Self::verdict_while) finds no violation.
    ///
    /// # Errors
    ///
    /// Returns an error if the history contains operations that the data type does not support, or if the consistency
    /// model does not apply to that data type.
    pub fn anomalies(
        &mut self,
        request: &CheckRequest,
        should_continue: ShouldContinue<'_>,
    ) -> Result<Vec<ViolationExplanation>, HistoryError> {
        let CheckRequest { model, consistency, budget, .. } = request;
        let Verdict::Violated(first) = self.verdict_while(request, should_continue)? else {
            return Ok(Vec::new());
        };
        let all = match model {
            Model::Specified(_) => match model.workload_info() {
                Some(about) => {
                    WorkloadFindings::of(self, about.workload, InitialState::default())?.violations
                }
                None => Vec::new(),
            },
            _ if *consistency == Consistency::Linearizable => {
                let mut initial = self.initial(request)?;
                let mut checker =
                    LinearizabilityChecker::new(self, *model, *budget, should_continue);
                checker.check(&mut initial)?;
                checker.anomalies(&initial)?
            }
            _ => {
                let initial = self.initial(request)?;
                let history = transactions::read(self, *model, &initial)?;
                transactions::anomalies(self, &history, *consistency, *budget, should_continue)
            }
        };
        Ok(if all.is_empty() { vec![first] } else { all })
    }

    /// Checks whether the history contains enough operations for a passing verdict to be meaningful. If it does not,
    /// returns a description of what is missing.
    fn untested(&self, model: Model) -> Option<&'static str> {
        let answered = || self.calls.iter().filter(|call| call.is_ok());
        let is_read = |call: &Call| match call.body {
            CallBody::One { function, .. } => self.symbols.written(function) == "read",
            CallBody::Transaction { .. } => true,
        };
        if answered().next().is_none() {
            return Some("no operation succeeded; the test's log may say why");
        }
        let is_blind = model == Model::Set && !answered().any(is_read);
        is_blind.then_some("the set was never read")
    }

    /// Formats the operations at the given indexes for display.
    pub(crate) fn format_operations(&self, indexes: Vec<usize>) -> Vec<FormattedOperation> {
        let shown = indexes.iter().map(|index| {
            let call = &self.calls[*index];
            FormattedOperation {
                process: self.symbols.text(self.processes[call.process as usize]),
                line: call.lines[0],
                returned: Some(call.lines[1]).filter(|line| *line > 0),
                open: (call.invoked, call.ended.filter(|_| call.outcome == Outcome::Ok)),
                words: self.describe(call, &indexes),
            }
        });
        shown.collect()
    }

    /// Formats a location in the file, such as `line 7`, or the request that it stands for.
    pub(crate) fn location(&self, number: u64) -> String {
        self.request_at(number)
            .map_or_else(|| format!("{} {number}", self.counted_by()), |id| id.to_string())
    }

    /// Returns the word used to refer to positions in the history file. This is normally `line`, but is `index` if the
    /// whole history is on one line.
    #[must_use]
    pub const fn counted_by(&self) -> &'static str {
        if self.has_lines { "line" } else { "index" }
    }

    /// Formats an operation, such as `write 3` or `cas [1 2] (failed)`. If a value is a long list, it is abbreviated to
    /// the elements written by the calls whose indexes are in `others`.
    pub(crate) fn describe(&self, call: &Call, others: &[usize]) -> String {
        let show = |value| {
            self.symbols.abridged(value, &|element| {
                others.iter().any(|other| self.writes(&self.calls[*other], element))
            })
        };
        let text = match call.body {
            CallBody::One { function, argument, result, .. } => {
                let shown = match result {
                    CallResult::Value(value) if call.outcome == Outcome::Ok => value,
                    _ => argument,
                };
                let function = self.symbols.show(function);
                let value = if shown == Symbol::NIL && function != "read" {
                    String::new()
                } else {
                    format!(" {}", show(shown))
                };
                let declined = if result == CallResult::Declined { ", declined" } else { "" };
                format!("{function}{value}{declined}")
            }
            CallBody::Transaction { from, to } => {
                let accesses = &self.accesses[from as usize..to as usize];
                let words = accesses.iter().map(|access| access.describe(&self.symbols, &show));
                words.collect::<Vec<_>>().join(", ")
            }
        };
        match call.outcome {
            Outcome::Ok => text,
            Outcome::Failed => format!("{text} (failed)"),
            Outcome::Unknown => format!("{text} (outcome unknown)"),
        }
    }

    /// Whether a call tried to write the given value or element.
    fn writes(&self, call: &Call, value: Symbol) -> bool {
        match call.body {
            CallBody::One { argument, .. } => argument == value,
            CallBody::Transaction { from, to } => self.accesses[from as usize..to as usize]
                .iter()
                .any(|access| access.kind != AccessKind::Read && access.value == value),
        }
    }
}
