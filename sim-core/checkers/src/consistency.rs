//! Checks a history of transactions against a consistency model, and names the anomalies that it finds.
//!
//! The checker handles long histories over registers and lists. [`TransactionHistory`] represents objects and values as
//! integers. The check has these stages:
//!
//! * `reads` matches each read to the transaction that wrote the value. A read is already an anomaly if its value was
//!   written by an aborted transaction, was later overwritten within the writing transaction, or was never written
//!   (Adya 1999, G1a and G1b). If several transactions wrote the same value, `choices` tries each possible writer in
//!   turn, and `states` searches for an order without choosing the writers first.
//! * `conditions` decides which compare-and-set operations with an unknown outcome took effect.
//! * `sessions` checks the session guarantees.
//! * `dependencies` builds the dependency graph. List reads reveal the order of the writes to an object, but register
//!   reads reveal only part of it. `inference` adds the edges that the model implies (Biswas & Enea, OOPSLA 2019),
//!   using the reachability index in `reach`.
//! * A cycle in the graph is an anomaly. `cycle` finds a short one and classifies it by its edges.
//! * Even without a cycle, there may be no valid order of the transactions. `schedule` searches for one. This search
//!   can take exponential time, so it may give up without a verdict.
//! * `witnesses` collects the transactions that justify a cycle, and `proof` shrinks them to a sub-history (`part`)
//!   that violates the model on its own. `anomalies` lists further anomalies after the first.

mod anomalies;
mod budget;
mod choices;
mod conditions;
mod cycle;
mod dependencies;
mod graph;
mod inference;
mod part;
mod proof;
mod reach;
mod reads;
mod schedule;
mod sessions;
mod states;
mod table;
#[cfg(test)]
mod tests;
mod witnesses;

use std::fmt;
use std::ops::Range;

use self::budget::WorkBudget;
use self::choices::WriterAssignment;
pub use self::cycle::Anomaly;
use self::graph::DependencyGraph;
pub use self::graph::{Dependency, DependencyKind};
use self::reads::{AMBIGUOUS, AccessLog, VersionHistory};

/// A consistency model or isolation level. The variants are ordered roughly from weakest to strongest.
///
/// A *session* is the sequence of transactions from one client. An operation on a single object also counts as a
/// transaction. For a history of such operations, [`Serializable`](Self::Serializable) combined with session order is
/// equivalent to sequential consistency.
///
/// ```
/// use sim_core::internal::check::consistency::{Access, CommitStatus, ConsistencyModel, TransactionHistory, Verdict};
///
/// // Write skew: each of two doctors sees that the other is on duty, so they both go off duty.
/// let mut history = TransactionHistory::default();
/// for (session, seen, left) in [(0, 1, 0), (1, 0, 1)] {
///     let accesses =
///         [Access::Read { object: seen, value: None }, Access::Write { object: left, value: 7 }];
///     history.add(session, CommitStatus::Committed, 0..9, &accesses);
/// }
/// assert_eq!(history.check(ConsistencyModel::Snapshot, 1_000), Verdict::Holds);
/// let Verdict::Violated(found) = history.check(ConsistencyModel::Serializable, 1_000) else { panic!() };
/// assert_eq!(found.anomaly.to_string(), "write skew");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum ConsistencyModel {
    /// After a session has written to an object, its reads return that version or a newer version.
    ReadYourWrites,
    /// After a session has read a version of an object, it never reads an older version.
    MonotonicReads,
    /// A session's writes take effect in the order in which they were issued.
    MonotonicWrites,
    /// The writes of a session take effect after the writes that it has read.
    WritesFollowReads,
    /// No transaction reads a write that was aborted, was overwritten within the writing transaction, or had not
    /// happened yet. In addition, there is no cycle of transactions that read or overwrite each other's writes. This
    /// rules out G0, G1a, G1b and G1c (Adya's PL-2).
    ReadCommitted,
    /// Provides the guarantees of `ReadCommitted`. In addition, each transaction sees either all or none of another
    /// transaction's writes.
    ReadAtomic,
    /// Provides the guarantees of `ReadAtomic`. In addition, if transaction A sees the writes of transaction B, it also
    /// sees everything that causally precedes B.
    Causal,
    /// Each transaction reads from a snapshot taken when it started. If two concurrent transactions write to the same
    /// object, one of them aborts.
    Snapshot,
    /// The transactions appear to have run one after another.
    Serializable,
}

/// An ordering constraint that the transactions must satisfy in addition to the [`ConsistencyModel`].
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, CommitStatus, ConsistencyModel, RequiredOrder, TransactionHistory, Verdict,
/// };
///
/// // A client reads the old value after the write of another client has returned.
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Committed, 0..1, &[Access::Write { object: 0, value: 7 }]);
/// history.add(1, CommitStatus::Committed, 2..3, &[Access::Read { object: 0, value: None }]);
/// let holds = |required_order| history.check_keeping(ConsistencyModel::Serializable, required_order, 1_000) == Verdict::Holds;
/// // Serializability allows this stale read, even with session order, but strict serializability does not.
/// assert_eq!([RequiredOrder::Nothing, RequiredOrder::Sessions, RequiredOrder::Time].map(holds), [true, true, false]);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum RequiredOrder {
    /// Requires no ordering beyond what the consistency model itself requires.
    #[default]
    Nothing,
    /// Session order: a transaction is ordered after the earlier transactions in its session.
    Sessions,
    /// Both session order and real-time order. If transaction A returned before transaction B was invoked, A must be
    /// ordered before B.
    Time,
}

/// How a transaction ended.
///
/// ```
/// use sim_core::internal::check::consistency::{Access, CommitStatus, ConsistencyModel, TransactionHistory, Verdict};
///
/// let is_sound = |writer: CommitStatus| {
///     let mut history = TransactionHistory::default();
///     history.add(0, writer, 0..1, &[Access::Write { object: 0, value: 7 }]);
///     history.add(1, CommitStatus::Committed, 2..3, &[Access::Read { object: 0, value: Some(7) }]);
///     history.check(ConsistencyModel::ReadCommitted, 1_000) == Verdict::Holds
/// };
/// // The read proves that a commit whose reply was lost took effect. If the writer aborted, it is an
/// // aborted read.
/// assert!(is_sound(CommitStatus::Unknown));
/// assert!(!is_sound(CommitStatus::Undone));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommitStatus {
    /// The transaction took effect.
    Committed,
    /// The transaction aborted and had no effect.
    Undone,
    /// The outcome is unknown. The transaction counts as committed if another transaction read one of its writes.
    Unknown,
}

/// A read or write within a transaction.
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, Anomaly, CommitStatus, ConsistencyModel, TransactionHistory, Verdict,
/// };
///
/// // A read of a list shows the order of all appends before it, so two reads can contradict each other.
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Committed, 0..9, &[Access::Append { object: 0, value: 1 }]);
/// history.add(1, CommitStatus::Committed, 0..9, &[Access::Append { object: 0, value: 2 }]);
/// history.add(2, CommitStatus::Committed, 0..9, &[Access::ReadList { object: 0, values: &[1, 2] }]);
/// history.add(3, CommitStatus::Committed, 0..9, &[Access::ReadList { object: 0, values: &[2, 1] }]);
/// let Verdict::Violated(found) = history.check(ConsistencyModel::ReadCommitted, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::IncompatibleOrder);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Access<'a> {
    /// Reads a register.
    Read {
        /// The register that is read.
        object: u32,
        /// The value that was read, or `None` if the register was empty. A value that was never written is assumed to
        /// be the register's initial value.
        value: Option<u32>,
    },
    /// Reads a list.
    ReadList {
        /// The list that is read.
        object: u32,
        /// The full contents of the list.
        values: &'a [u32],
    },
    /// Writes a value to a register. The value should be unique for that register.
    Write {
        /// The register that is written.
        object: u32,
        /// The value that is written.
        value: u32,
    },
    /// Appends a value to a list. The value should be unique for that list.
    Append {
        /// The list that is appended to.
        object: u32,
        /// The value that is appended.
        value: u32,
    },
}

/// A history of transactions.
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, Anomaly, CommitStatus, ConsistencyModel, TransactionHistory, Verdict,
/// };
///
/// // A transfer writes to two accounts. Another transaction sees only one of the writes.
/// let write = |object, value| Access::Write { object, value };
/// let read = |object, value| Access::Read { object, value };
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Committed, 0..9, &[write(0, 90), write(1, 10)]);
/// history.add(1, CommitStatus::Committed, 0..9, &[read(0, Some(90)), read(1, None)]);
/// assert_eq!(history.check(ConsistencyModel::ReadCommitted, 1_000), Verdict::Holds);
/// let Verdict::Violated(found) = history.check(ConsistencyModel::ReadAtomic, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::ReadSkew);
/// ```
#[derive(Default)]
pub struct TransactionHistory {
    transactions: Vec<Transaction>,
    reads: AccessLog,
}

/// The session, outcome and timing of a transaction. Its reads and writes are stored separately.
#[derive(Clone, Copy, Debug)]
struct Transaction {
    session: u32,
    status: CommitStatus,
    invoked: u64,
    /// When the transaction returned, or `u64::MAX` if it never did.
    returned: u64,
}

/// The verdict on a history.
///
/// ```
/// use sim_core::internal::check::consistency::{Access, CommitStatus, ConsistencyModel, TransactionHistory, Verdict};
///
/// // Two transactions append the same value, so a read of it is ambiguous.
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Committed, 0..9, &[Access::Append { object: 0, value: 7 }]);
/// history.add(1, CommitStatus::Committed, 0..9, &[Access::Append { object: 0, value: 7 }]);
/// assert_eq!(history.check(ConsistencyModel::Serializable, 1_000), Verdict::Holds);
/// history.add(2, CommitStatus::Committed, 0..9, &[Access::ReadList { object: 0, values: &[7] }]);
/// assert!(matches!(history.check(ConsistencyModel::Serializable, 1_000), Verdict::Unknown(_)));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The history satisfies the model.
    Holds,
    /// The history violates the model.
    Violated(Finding),
    /// The search for a valid order of the transactions used up its budget, or was cancelled, before it reached a
    /// verdict.
    Exhausted,
    /// The history does not contain enough information to decide, for the given reason.
    Unknown(String),
}

/// An anomaly and the transactions that prove it. Transactions are identified by index, in the order in which they were
/// added.
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, Anomaly, CommitStatus, ConsistencyModel, Finding, TransactionHistory, Verdict,
/// };
///
/// // Transaction 1 reads a write of transaction 0, which aborted. No cycle is involved.
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Undone, 0..1, &[Access::Write { object: 5, value: 7 }]);
/// history.add(1, CommitStatus::Committed, 2..3, &[Access::Read { object: 5, value: Some(7) }]);
/// let (anomaly, cycle, among) = (Anomaly::AbortedRead, vec![], vec![0, 1]);
/// let found = Finding { anomaly, cycle, among, object: Some(5), value: Some(7) };
/// assert_eq!(history.check(ConsistencyModel::ReadCommitted, 1_000), Verdict::Violated(found));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// The kind of anomaly.
    pub anomaly: Anomaly,
    /// A cycle in which each transaction depends on the previous one. Empty if the anomaly does not involve a cycle.
    pub cycle: Vec<Dependency>,
    /// The indexes of all transactions that are involved in the anomaly.
    pub among: Vec<u32>,
    /// The object involved, if the anomaly concerns a single object.
    pub object: Option<u32>,
    /// The value involved, if the anomaly concerns a single value.
    pub value: Option<u32>,
}

impl TransactionHistory {
    /// Adds a transaction. `open` is the interval from its invocation to its return. A session's transactions must be
    /// added in order.
    pub fn add(
        &mut self,
        session: u32,
        status: CommitStatus,
        open: Range<u64>,
        accesses: &[Access<'_>],
    ) {
        let index = u32::try_from(self.transactions.len()).expect("fewer than 2^32 transactions");
        let Range { start: invoked, end: returned } = open;
        self.transactions.push(Transaction { session, status, invoked, returned });
        self.reads.add(index, status, accesses);
    }

    /// Adds a compare-and-set whose outcome is unknown. If it wrote `new`, the register must have held `expected`. In
    /// contrast, [`add`](Self::add) ignores the reads of a transaction whose outcome is unknown.
    ///
    /// ```
    /// use sim_core::internal::check::consistency::{
    ///     Access, CommitStatus, ConsistencyModel, TransactionHistory, Verdict,
    /// };
    ///
    /// // Nothing wrote 7, so the compare-and-set cannot have written 5.
    /// let mut history = TransactionHistory::default();
    /// history.add_unknown_cas(0, 0..1, 0, Some(7), 5);
    /// assert_eq!(history.check(ConsistencyModel::Causal, 1_000), Verdict::Holds);
    /// history.add(1, CommitStatus::Committed, 2..3, &[Access::Read { object: 0, value: Some(5) }]);
    /// assert!(matches!(history.check(ConsistencyModel::Causal, 1_000), Verdict::Violated(_)));
    /// ```
    pub fn add_unknown_cas(
        &mut self,
        session: u32,
        open: Range<u64>,
        object: u32,
        expected: Option<u32>,
        new: u32,
    ) {
        let index = u32::try_from(self.transactions.len()).expect("fewer than 2^32 transactions");
        self.add(session, CommitStatus::Unknown, open, &[Access::Write { object, value: new }]);
        self.reads.add_condition(index, object, expected);
    }

    /// Returns the number of transactions.
    #[must_use]
    pub fn len(&self) -> usize {
        self.transactions.len()
    }

    /// Returns `true` if there are no transactions.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.transactions.is_empty()
    }

    /// Checks the history against the consistency model `level`. `budget` is the maximum number of steps to spend
    /// searching for a valid order. Each step takes a few nanoseconds.
    #[must_use]
    pub fn check(&self, level: ConsistencyModel, budget: u64) -> Verdict {
        self.check_keeping(level, RequiredOrder::Nothing, budget)
    }

    /// Sets an object's initial value, where `None` means that the object starts out empty. If this is not called, a
    /// value that is read but never written is assumed to be the initial value.
    ///
    /// ```
    /// use sim_core::internal::check::consistency::{
    ///     Access, Anomaly, CommitStatus, ConsistencyModel, TransactionHistory, Verdict,
    /// };
    ///
    /// // The read returns 7, but no transaction wrote that value.
    /// let mut history = TransactionHistory::default();
    /// history.add(0, CommitStatus::Committed, 0..1, &[Access::Read { object: 0, value: Some(7) }]);
    /// assert_eq!(history.check(ConsistencyModel::Serializable, 1_000), Verdict::Holds);
    /// history.begins(0, Some(0));
    /// let Verdict::Violated(found) = history.check(ConsistencyModel::Serializable, 1_000) else { panic!() };
    /// assert_eq!(found.anomaly, Anomaly::GarbageRead);
    /// ```
    pub fn begins(&mut self, object: u32, value: Option<u32>) {
        self.reads.begins(object, value);
    }

    /// Like [`check`](Self::check), but can also require session order or real-time order.
    #[must_use]
    pub fn check_keeping(
        &self,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        budget: u64,
    ) -> Verdict {
        self.check_while(level, required_order, budget, &|| true)
    }

    /// Like [`check_keeping`](Self::check_keeping), but gives up soon after `should_continue` returns `false`. This
    /// lets the caller limit wall-clock time or memory, which this crate cannot measure.
    #[must_use]
    pub fn check_while(
        &self,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        budget: u64,
        should_continue: &dyn Fn() -> bool,
    ) -> Verdict {
        let effort = WorkBudget::new(budget, should_continue);
        if let Some(found) = self.reads.direct_anomalies(level).next() {
            return Verdict::Violated(found.clone());
        }
        if effort.is_cancelled() {
            return Verdict::Exhausted;
        }
        let sources = self.reads.sources();
        let mut choices = WriterAssignment::new(&sources, &self.transactions);
        // If a read is invalid and no other transaction could have written its value, report it right away. It is an
        // anomaly no matter how the ambiguous reads are resolved.
        let versions = match sources.versions(&choices) {
            Ok(versions) => versions,
            Err(verdict) => return verdict,
        };
        let likeliest = self.check_versions(&versions, level, required_order, effort);
        let proved = |verdict| match verdict {
            Verdict::Violated(found) => Verdict::Violated(proof::reduced(
                self,
                &versions,
                found,
                effort,
                (level, required_order),
            )),
            verdict => verdict,
        };
        if choices.is_empty() || likeliest == Verdict::Holds {
            return proved(likeliest);
        }
        if effort.is_cancelled() {
            return Verdict::Exhausted;
        }
        if level == ConsistencyModel::Serializable && !sources.has_lists() {
            return states::search(&self.transactions, &sources, required_order, effort);
        }
        let mut is_certain = matches!(likeliest, Verdict::Violated(_));
        let mut left = effort;
        let mut happened = versions.happened.clone();
        while left.spend(self.len() as u64 + 1).is_some() {
            if !choices.advance(&happened) {
                return if is_certain { proved(likeliest) } else { Verdict::Exhausted };
            }
            let (versions, invalid) = sources.all_versions(&choices);
            let check = || self.check_versions(&versions, level, required_order, effort);
            let verdict = invalid.into_iter().next().unwrap_or_else(check);
            happened = versions.happened;
            match verdict {
                Verdict::Holds => return Verdict::Holds,
                Verdict::Violated(_) => {}
                _ if effort.is_cancelled() => return Verdict::Exhausted,
                _ => is_certain = false,
            }
        }
        Verdict::Unknown(AMBIGUOUS.to_owned())
    }

    /// Checks the history once every read has been matched to a writer.
    fn check_versions(
        &self,
        versions: &VersionHistory,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        effort: WorkBudget<'_>,
    ) -> Verdict {
        if effort.is_cancelled() {
            return Verdict::Exhausted;
        }
        if level < ConsistencyModel::ReadCommitted {
            let found = sessions::find_violation(&self.transactions, versions, level);
            return found.map_or(Verdict::Holds, Verdict::Violated);
        }
        if level >= ConsistencyModel::Snapshot {
            return self.search(versions, level, required_order, effort);
        }
        let known = dependencies::known(&self.transactions, versions, level, required_order);
        match inference::infer(&self.transactions, versions, known, level, effort.unbounded()) {
            Ok((_, true)) => Verdict::Holds,
            Ok((_, false)) => Verdict::Exhausted,
            Err(edges) => Verdict::Violated(cycle::find(&edges, versions)),
        }
    }

    /// Searches for a valid order of all transactions, or for a proof that none exists.
    fn search(
        &self,
        versions: &VersionHistory,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        effort: WorkBudget<'_>,
    ) -> Verdict {
        let known = |level, required_order| {
            dependencies::known(&self.transactions, versions, level, required_order)
        };
        let follows_return_order = |edges: &DependencyGraph, effort: WorkBudget<'_>| {
            schedule::follows_return_order(&self.transactions, versions, edges, effort)
        };
        let mut edges = known(level, required_order);
        if edges.has_cycle() {
            return Verdict::Violated(cycle::find(&edges, versions));
        }
        if inference::is_fully_ordered(versions, level) {
            return Verdict::Holds;
        }
        if let Some(found) = cycle::lost_updates(versions).next() {
            return Verdict::Violated(found);
        }
        // Limit the early searches to a small budget, because inference may still add edges that make them easier.
        let short = effort.at_most(8 * u64::from(edges.count));
        // Try stronger models first, since an order that is valid for a stronger model is also valid for the requested
        // model. Most databases satisfy the stronger models, and the extra dependency edges make an order easier to
        // find.
        let asked = (level, required_order);
        for level in [ConsistencyModel::Serializable, ConsistencyModel::Snapshot] {
            for required_order in
                [RequiredOrder::Time, RequiredOrder::Sessions, RequiredOrder::Nothing]
            {
                if (level, required_order) == asked || level < asked.0 || required_order < asked.1 {
                    continue;
                }
                if effort.is_cancelled() {
                    return Verdict::Exhausted;
                }
                let mut edges = known(level, required_order);
                if !edges.has_cycle()
                    && (inference::is_fully_ordered(versions, level)
                        || follows_return_order(&edges, short)
                        || required_order > RequiredOrder::Nothing
                            && self.infer(versions, &mut edges, short) == Some(true))
                {
                    return Verdict::Holds;
                }
            }
        }
        if follows_return_order(&edges, short) {
            return Verdict::Holds;
        }
        let few_choices = 128 * u64::from(edges.count);
        match self.infer(versions, &mut edges, short) {
            Some(true) => Verdict::Holds,
            Some(false) => Verdict::Violated(cycle::find(&edges, versions)),
            // Inference was inconclusive, and only an exhaustive search can prove that no valid order exists. Try that
            // search with a small budget first, because it finishes quickly if there are few choices.
            None => match schedule::search(versions, &edges, effort.at_most(few_choices)) {
                Verdict::Exhausted if follows_return_order(&edges, effort) => Verdict::Holds,
                Verdict::Exhausted => schedule::search(versions, &edges, effort),
                verdict => verdict,
            },
        }
    }

    /// Adds inferred edges until a valid order or a cycle is found. Returns whether an order exists, or `None` if that
    /// is still unknown.
    fn infer(
        &self,
        versions: &VersionHistory,
        edges: &mut DependencyGraph,
        short: WorkBudget<'_>,
    ) -> Option<bool> {
        loop {
            let found = inference::follows(versions, edges, short.unbounded());
            let found = found.filter(|found| !found.is_empty())?;
            edges.edges.extend(found);
            if edges.has_cycle() {
                return Some(false);
            }
            if schedule::follows_return_order(&self.transactions, versions, edges, short) {
                return Some(true);
            }
        }
    }
}

impl fmt::Debug for TransactionHistory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transactions").field("len", &self.len()).finish_non_exhaustive()
    }
}
