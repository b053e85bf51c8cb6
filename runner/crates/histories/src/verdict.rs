//! A verdict on a history, and the operations that prove it.

use sim_core::check::consistency::{Keeps, Level};

use super::checking::inapplicable;
use super::initial::Initial;
use super::model::Model;
use super::specification::{Judge, Specified};
use super::symbols::Symbol;
use super::workloads::{self, Judged, Known};
use super::{AccessKind, Call, Found, Outcome, Recorded, What, Wrong, linearized, transactions};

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
    /// Its name, as it is given on the command line.
    #[must_use]
    pub fn name(self) -> String {
        let value = clap::ValueEnum::to_possible_value(&self);
        value.map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    /// The strongest promise about a model.
    #[must_use]
    pub const fn strongest(model: Model) -> Self {
        if model.has_transactions() { Self::StrictSerializable } else { Self::Linearizable }
    }

    /// Whether it is about operations that had returned when others were invoked.
    const fn needs_times(self) -> bool {
        matches!(self.level().1, Keeps::Time)
    }

    /// Whether it can be promised of a model.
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

    /// All promises about a model.
    #[must_use]
    pub fn all_about(model: Model) -> Vec<String> {
        let all = <Self as clap::ValueEnum>::value_variants().iter();
        all.filter(|one| one.is_about(model)).map(|one| one.name()).collect()
    }

    /// The usual promises that are weaker, the strongest first.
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

    /// The same to the checker.
    pub(super) const fn level(self) -> (Level, Keeps) {
        match self {
            Self::Linearizable | Self::StrictSerializable => (Level::Serializable, Keeps::Time),
            Self::Sequential | Self::StrongSessionSerializable => {
                (Level::Serializable, Keeps::Sessions)
            }
            Self::Serializable | Self::RepeatableRead => (Level::Serializable, Keeps::Nothing),
            Self::StrongSnapshotIsolation => (Level::Snapshot, Keeps::Time),
            Self::StrongSessionSnapshotIsolation => (Level::Snapshot, Keeps::Sessions),
            Self::SnapshotIsolation => (Level::Snapshot, Keeps::Nothing),
            Self::Causal => (Level::Causal, Keeps::Sessions),
            Self::ReadAtomic => (Level::ReadAtomic, Keeps::Sessions),
            Self::ReadCommitted => (Level::ReadCommitted, Keeps::Nothing),
            Self::ReadYourWrites => (Level::ReadYourWrites, Keeps::Sessions),
            Self::MonotonicReads => (Level::MonotonicReads, Keeps::Sessions),
            Self::MonotonicWrites => (Level::MonotonicWrites, Keeps::Sessions),
            Self::WritesFollowReads => (Level::WritesFollowReads, Keeps::Sessions),
        }
    }
}

/// The question whether a history keeps a promise.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// The kind of its objects.
    pub model: Model,
    /// The promise.
    pub consistency: Consistency,
    /// The value of each register before the first write, in EDN, where the history does not tell it.
    pub initial: Option<String>,
    /// How long the search for an order may be: in configurations, or for transactions in steps of some nanoseconds.
    pub budget: u64,
}

impl Question {
    /// Whether a history is as the strongest promise about its operations.
    ///
    /// # Errors
    /// If its operations are unknown.
    pub fn about(history: &Recorded) -> Result<Self, Wrong> {
        Ok(Self::of(history, Model::of(history)?))
    }

    /// Whether a history is as the strongest promise about a model, as far as its format tells that.
    #[must_use]
    pub const fn of(history: &Recorded, model: Model) -> Self {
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

/// Asked now and then whether a search may go on.
pub type GoesOn<'a> = &'a dyn Fn() -> bool;

/// The answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// It is as promised.
    Holds,
    /// It is not.
    Violated(Explanation),
    /// The budget ran out.
    Exhausted,
    /// The history does not tell, for this reason.
    Unknown(String),
}

/// The few operations that prove a violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Explanation {
    /// The anomaly, by its name in the literature or in a few words.
    pub anomaly: String,
    /// The object that they are about, if it is one.
    pub object: Option<String>,
    /// The operations, by invocation.
    pub operations: Vec<Shown>,
    /// Why they prove it, a sentence each.
    pub because: Vec<String>,
    /// The place of the operation that fits in no order with the others.
    pub stuck: Option<usize>,
    /// The cycle of transactions, if that proves it. The reasons are in its order.
    pub cycle: Vec<Edge>,
}

/// A dependency of one transaction on another one, both by their places among the operations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edge {
    /// The earlier one.
    pub from: usize,
    /// The later one.
    pub to: usize,
    /// How it depends on it, as Elle writes it: `ww`, `wr`, `rw`, `process` or `realtime`.
    pub kind: &'static str,
}

/// An operation, as it is shown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Shown {
    /// Its process.
    pub process: String,
    /// The line of its invocation.
    pub line: u64,
    /// The line of its return, if that has one.
    pub returned: Option<u64>,
    /// The places of its invocation and its return among all. It has no end if its outcome is unknown.
    pub open: (u64, Option<u64>),
    /// Its function and its result: `read 3`.
    pub words: String,
}

impl Recorded {
    /// Checks a history that is known to be complete, guessing initial values where needed. For a file from an outside
    /// source, use [`check`](Self::check).
    ///
    /// # Errors
    /// If its operations are not of the model, or the promise is none about it.
    pub fn judge(&mut self, question: &Question) -> Result<Verdict, Wrong> {
        self.judge_while(question, &|| true)
    }

    /// The same, but gives up soon after `goes_on` returns `false`: so a search is bounded by time or memory.
    ///
    /// # Errors
    /// If its operations are not of the model, or the promise is none about it.
    pub fn judge_while(
        &mut self,
        question: &Question,
        goes_on: GoesOn<'_>,
    ) -> Result<Verdict, Wrong> {
        let Question { model, consistency, budget, .. } = question;
        self.supports(*model, *consistency)?;
        let verdict = match model {
            Model::Specified(Specified { judge, .. }) => match judge {
                Judge::Linearizable(judge) => judge(self, *budget, goes_on)?,
                Judge::Workload(workload) => workloads::judge(self, *workload)?,
            },
            _ => self.judged(question, goes_on)?,
        };
        match self.untested(*model) {
            Some(why) if verdict == Verdict::Holds => Ok(Verdict::Unknown(why.to_owned())),
            _ => Ok(verdict),
        }
    }

    /// Makes sure that a consistency model is defined for the model, and that the history has the times that it needs.
    pub(crate) fn supports(&self, model: Model, consistency: Consistency) -> Result<(), Wrong> {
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
        Err(Wrong::whole(what, help))
    }

    /// Anomalies that a workload allows, and a user may want to know: elements that were missing for a while, or came twice.
    ///
    /// # Errors
    /// If its operations are not of the model.
    pub fn notes(&self, question: &Question) -> Result<Vec<Explanation>, Wrong> {
        let found =
            question.model.about().map(|about| Judged::of(self, about.workload, Known::default()));
        Ok(found.transpose()?.map_or_else(Vec::new, |found| found.notes))
    }

    /// Judges the operations of a model that comes with the tool.
    fn judged(&mut self, question: &Question, goes_on: GoesOn<'_>) -> Result<Verdict, Wrong> {
        let Question { model, consistency, budget, .. } = question;
        let mut initial = self.initial(question)?;
        if *consistency == Consistency::Linearizable {
            return linearized::judge(self, *model, &mut initial, *budget, goes_on);
        }
        let history = transactions::read(self, *model, &initial)?;
        Ok(transactions::judge(self, &history, *consistency, *budget, goes_on))
    }

    /// The first values of the registers.
    fn initial(&mut self, Question { model, initial, .. }: &Question) -> Result<Initial, Wrong> {
        let named = match initial {
            Some(text) => Some(self.symbols.read(text)?),
            None => None,
        };
        Ok(Initial::of(self, *model, named))
    }

    /// All anomalies that the promise rules out, as far as they can be told apart: wrong reads, cycles of transactions, and one
    /// violation of each object. None if [`judge_while`](Self::judge_while) finds none.
    ///
    /// # Errors
    /// If its operations are not of the model, or the promise is none about it.
    pub fn anomalies(
        &mut self,
        question: &Question,
        goes_on: GoesOn<'_>,
    ) -> Result<Vec<Explanation>, Wrong> {
        let Question { model, consistency, budget, .. } = question;
        let Verdict::Violated(first) = self.judge_while(question, goes_on)? else {
            return Ok(Vec::new());
        };
        let all = match model {
            Model::Specified(_) => match model.about() {
                Some(about) => Judged::of(self, about.workload, Known::default())?.violations,
                None => Vec::new(),
            },
            _ if *consistency == Consistency::Linearizable => {
                let mut initial = self.initial(question)?;
                linearized::judge(self, *model, &mut initial, *budget, goes_on)?;
                linearized::anomalies(self, *model, &initial, *budget, goes_on)?
            }
            _ => {
                let initial = self.initial(question)?;
                let history = transactions::read(self, *model, &initial)?;
                transactions::anomalies(self, &history, *consistency, *budget, goes_on)
            }
        };
        Ok(if all.is_empty() { vec![first] } else { all })
    }

    /// Why the operations cannot show a violation, if they cannot.
    fn untested(&self, model: Model) -> Option<&'static str> {
        let answered = || self.calls.iter().filter(|call| call.is_ok());
        let is_read = |call: &Call| match call.what {
            What::One { function, .. } => self.symbols.written(function) == "read",
            What::Transaction { .. } => true,
        };
        if answered().next().is_none() {
            return Some("no operation succeeded; the test's log may say why");
        }
        let is_blind = model == Model::Set && !answered().any(is_read);
        is_blind.then_some("the set was never read")
    }

    /// The operations at these places, as they are shown.
    pub(crate) fn shown(&self, places: Vec<usize>) -> Vec<Shown> {
        let shown = places.iter().map(|place| {
            let call = &self.calls[*place];
            Shown {
                process: self.symbols.text(self.processes[call.process as usize]),
                line: call.lines[0],
                returned: Some(call.lines[1]).filter(|line| *line > 0),
                open: (call.invoked, call.ended.filter(|_| call.outcome == Outcome::Ok)),
                words: self.words(call, &places),
            }
        });
        shown.collect()
    }

    /// A place in the file, as people find it there.
    pub(crate) fn at(&self, number: u64) -> String {
        format!("{} {number}", self.counted_by())
    }

    /// How operations are found in the file: by their `line`, or by their `index`, if all are in one line.
    #[must_use]
    pub const fn counted_by(&self) -> &'static str {
        if self.has_lines { "line" } else { "index" }
    }

    /// An operation in words: `write 3`, `read 3`, `cas [1 2] failed`. Of a long list, it names the elements that other
    /// operations wrote.
    pub(crate) fn words(&self, call: &Call, others: &[usize]) -> String {
        let show = |value| {
            self.symbols.abridged(value, &|element| {
                others.iter().any(|other| self.writes(&self.calls[*other], element))
            })
        };
        let text = match call.what {
            What::One { function, given, found, .. } => {
                let shown = match found {
                    Found::Value(value) if call.outcome == Outcome::Ok => value,
                    _ => given,
                };
                let function = self.symbols.show(function);
                let value = if shown == Symbol::NIL && function != "read" {
                    String::new()
                } else {
                    format!(" {}", show(shown))
                };
                let declined = if found == Found::Declined { ", declined" } else { "" };
                format!("{function}{value}{declined}")
            }
            What::Transaction { from, to } => {
                let accesses = &self.accesses[from as usize..to as usize];
                let words = accesses.iter().map(|access| access.words(&self.symbols, &show));
                words.collect::<Vec<_>>().join(", ")
            }
        };
        match call.outcome {
            Outcome::Ok => text,
            Outcome::Failed => format!("{text} (failed)"),
            Outcome::Unknown => format!("{text} (outcome unknown)"),
        }
    }

    /// Whether a call was to write a value or an element.
    fn writes(&self, call: &Call, value: Symbol) -> bool {
        match call.what {
            What::One { given, .. } => given == value,
            What::Transaction { from, to } => self.accesses[from as usize..to as usize]
                .iter()
                .any(|access| access.kind != AccessKind::Read && access.value == value),
        }
    }
}
