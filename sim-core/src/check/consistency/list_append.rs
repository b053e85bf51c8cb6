//! Converts a run's history into [`TransactionHistory`] by interning its lists and values.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use super::counterexample::Counterexample;
use super::{Access, CommitStatus, ConsistencyModel, RequiredOrder, TransactionHistory, Verdict};
use crate::check::{CheckLimits, HistoryChecker, Verified};
use crate::observe::history::{self, GenericOperation, History, Operation, Outcome, Value};
use crate::values::id::RequestId;
use crate::values::report::{PropertyResult, ReasonKind};

/// Converts an operation to a protocol-independent form, like
/// [`OperationTable::reading`](crate::subject::OperationTable::reading).
pub type OperationConverter<O, R> = fn(RequestId, &O, Option<&R>) -> Option<GenericOperation>;

/// Checks histories whose transactions read lists and append to them.
///
/// The contents of a list reveal the order of the appends to it. A read therefore shows which transactions were visible
/// to the reader and which were not (Kingsbury & Alvaro, "Elle", VLDB 2020). The checker works with any protocol,
/// because it uses the same [`GenericOperation`] representation as exported histories. Each
/// [`Append`](history::Access::Append) must use a value that is unique within its list. Each client is treated as one
/// session, and transactions that were *declined* or refused count as aborted.
///
/// ```
/// use sim_core::check::{CheckLimits, HistoryChecker};
/// use sim_core::history::{Access, GenericOperation, History, Outcome, Value};
/// use sim_core::internal::check::consistency::{ConsistencyModel, ListAppendChecker, RequiredOrder};
/// use sim_core::report::PropertyResult;
/// use sim_core::RequestId;
/// # use sim_core::{ClientId, Time};
///
/// /// A transaction that reads one list and appends to another.
/// type Request = (&'static str, &'static str);
///
/// fn reading(id: RequestId, (read, append): &Request, reply: Option<&Vec<u64>>) -> Option<GenericOperation> {
///     let object = |name: &str| Value::Name(name.to_owned());
///     let found = reply.map(|found| Value::List(found.iter().copied().map(Value::Number).collect()));
///     let accesses = vec![
///         Access::Read { object: object(read), found },
///         Access::Append { object: object(append), value: Value::Name(id.to_string()) },
///     ];
///     let (function, given, accesses) = ("transaction", Value::Nil, Some(accesses));
///     Some(GenericOperation { function, object: None, given, found: None, declined: false, accesses })
/// }
///
/// // Write skew: two doctors each see that the other is on duty, so both go off duty.
/// let mut history = History::default();
/// for (client, asked) in [(0, ("a", "b")), (1, ("b", "a"))] {
///     let id = RequestId { client: ClientId(client), number: 1 };
///     history.invoke(id, asked, Time::ZERO);
/// }
/// for client in [0, 1].map(ClientId) {
///     history.complete(client, Outcome::Ok(vec![]), Time::ZERO);
/// }
/// let checker = |level| ListAppendChecker::new(level, RequiredOrder::Time, reading);
/// let verdict = |level| checker(level).check(&history, CheckLimits::default());
/// assert_eq!(verdict(ConsistencyModel::Snapshot), PropertyResult::Held);
/// assert!(matches!(verdict(ConsistencyModel::Serializable), PropertyResult::Violated(_)));
/// ```
#[derive(Clone, Copy, Debug)]
pub struct ListAppendChecker<O, R> {
    level: ConsistencyModel,
    required_order: RequiredOrder,
    reading: OperationConverter<O, R>,
    /// What the last evaluation verified.
    verified: Verified,
}

impl<O, R> ListAppendChecker<O, R> {
    /// Creates a checker for the given model. `reading` extracts the reads and appends from an operation.
    #[must_use]
    pub const fn new(
        level: ConsistencyModel,
        required_order: RequiredOrder,
        reading: OperationConverter<O, R>,
    ) -> Self {
        Self { level, required_order, reading, verified: Verified::NOTHING }
    }
}

/// The maximum number of steps to spend searching for a valid order of the appends that were never read.
const BUDGET: u64 = 50_000_000;

impl<O: fmt::Debug, R: fmt::Debug> HistoryChecker<O, R> for ListAppendChecker<O, R> {
    fn check(&mut self, history: &History<O, R>, _: CheckLimits<'_>) -> PropertyResult {
        let operations = history.operations();
        // Convert one operation at a time. Each read returns a whole list, so together they take quadratic space.
        let record = |operation| TransactionRecord::of(operation, self.reading);
        let mut lists = ListInterner::default();
        match lists.check(&mut operations.iter().map(record), self.level, self.required_order) {
            Verdict::Holds => {
                self.verified = lists.verified;
                PropertyResult::Held
            }
            Verdict::Violated(found) => {
                let in_cycle = found.cycle.iter().flat_map(|edge| [edge.from, edge.to]);
                let mut records = BTreeMap::new();
                for index in in_cycle.chain(found.among.iter().copied()) {
                    records.entry(index).or_insert_with(|| record(&operations[index as usize]));
                }
                let counterexample = Counterexample {
                    records: &records,
                    lists: &lists,
                    found,
                    required_order: self.required_order,
                };
                counterexample.evidence(operations).into()
            }
            Verdict::Exhausted => PropertyResult::not_checked(
                ReasonKind::CheckerBudget,
                "the search for a valid order gave up, because too many appends were never read",
            ),
            Verdict::Unknown(why) => PropertyResult::not_checked(ReasonKind::Precondition, why),
        }
    }

    fn verified(&self, _: &History<O, R>) -> Option<Verified> {
        Some(self.verified)
    }
}

/// A transaction from a run's history, in a form that does not depend on the protocol's request and reply types.
pub(super) struct TransactionRecord {
    pub(super) id: RequestId,
    pub(super) status: CommitStatus,
    /// The positions of the invocation and the return in the history's sequence of events.
    pub(super) open: Range<u64>,
    /// The transaction's reads and appends, or `None` if it contains any other kind of operation.
    pub(super) accesses: Option<Vec<history::Access>>,
}

impl TransactionRecord {
    fn of<O, R>(operation: &Operation<O, R>, reading: OperationConverter<O, R>) -> Self {
        let (status, reply) = match &operation.outcome {
            Outcome::Ok(reply) => (CommitStatus::Committed, Some(reply)),
            Outcome::Refused => (CommitStatus::Undone, None),
            Outcome::Unknown => (CommitStatus::Unknown, None),
        };
        let (status, accesses) = match reading(operation.id, &operation.request, reply) {
            Some(reading) if reading.declined && reply.is_some() => {
                (CommitStatus::Undone, reading.accesses)
            }
            Some(reading) => (status, reading.accesses),
            None => (status, Some(Vec::new())),
        };
        let ended = operation.ended.filter(|_| status != CommitStatus::Unknown);
        let open = operation.invoked.order..ended.map_or(u64::MAX, |moment| moment.order);
        Self { id: operation.id, status, open, accesses }
    }
}

/// Assigns numeric IDs to the lists in a history and to their values. The lists are keyed by name.
#[derive(Default)]
pub(super) struct ListInterner {
    lists: BTreeMap<Value, InternedList>,
    verified: Verified,
}

/// The numeric IDs assigned to one list and to its values.
#[derive(Default)]
struct InternedList {
    number: u32,
    /// Each value's ID, and whether a transaction has appended it.
    values: BTreeMap<Value, (u32, bool)>,
    /// The values returned by the most recent read of this list. Their IDs are cached in `numbers`, because the next
    /// read usually starts with the same values.
    latest: Vec<Value>,
    numbers: Vec<u32>,
    /// The most values of other transactions that one read returned.
    observed: usize,
}

impl ListInterner {
    fn check(
        &mut self,
        records: &mut dyn Iterator<Item = TransactionRecord>,
        level: ConsistencyModel,
        required_order: RequiredOrder,
    ) -> Verdict {
        let mut history = TransactionHistory::default();
        for record in records {
            if let Err(why) = self.add(&record, &mut history) {
                // The rest of the history cannot be checked. If an invalid read has already been found, still report it
                // as a violation.
                let wrong = history.first_invalid_read(level);
                let unknown = || Verdict::Unknown(format!("{} {why}", record.id));
                return wrong.map_or_else(unknown, Verdict::Violated);
            }
        }
        match history.check_keeping(level, required_order, BUDGET) {
            // The checker reports the most severe kind of cycle. Show a shorter cycle instead if there is one, because
            // it is easier to read.
            Verdict::Violated(found) if !found.cycle.is_empty() && found.among.len() > 2 => {
                let short = history.shortest_cycle(level, required_order, BUDGET);
                Verdict::Violated(
                    short.filter(|it| it.among.len() < found.among.len()).unwrap_or(found),
                )
            }
            verdict => verdict,
        }
    }

    /// Adds a transaction to the history, or returns the reason why it cannot be checked.
    fn add(
        &mut self,
        record: &TransactionRecord,
        history: &mut TransactionHistory,
    ) -> Result<(), &'static str> {
        // For each access: the list, the value appended (if any) and the values read.
        let mut numbered: Vec<(u32, Option<u32>, Vec<u32>)> = Vec::new();
        for access in
            record.accesses.as_ref().ok_or("contains operations other than reads and appends")?
        {
            match access {
                history::Access::Append { object, value } => {
                    self.verified.count_write(record.status == CommitStatus::Committed);
                    let list = self.list(object);
                    numbered.push((list.number, Some(list.append(value)?), Vec::new()));
                }
                history::Access::Read { object, found: Some(found) }
                    if record.status == CommitStatus::Committed =>
                {
                    let values = values(found).ok_or("read a value that is not a list")?;
                    let list = self.list(object);
                    let own = numbered.iter().filter(|(number, appended, _)| {
                        *number == list.number && appended.is_some()
                    });
                    let new = values.len().saturating_sub(own.count() + list.observed);
                    list.observed += new;
                    numbered.push((list.number, None, list.read(values)));
                    self.verified.observed_writes += new as u64;
                    self.verified.reads += 1;
                }
                history::Access::Read { .. } => self.verified.reads += 1,
                history::Access::Write { .. } => {
                    return Err(
                        "writes to a register, and reads cannot reveal the order of such writes",
                    );
                }
            }
        }
        let accesses = numbered.iter().map(|&(object, appended, ref values)| match appended {
            Some(value) => Access::Append { object, value },
            None => Access::ReadList { object, values },
        });
        let accesses: Vec<Access<'_>> = accesses.collect();
        history.add(record.id.client.0, record.status, record.open.clone(), &accesses);
        Ok(())
    }

    fn list(&mut self, name: &Value) -> &mut InternedList {
        let number = self.lists.len() as u32;
        self.lists
            .entry(name.clone())
            .or_insert_with(|| InternedList { number, ..InternedList::default() })
    }

    /// Looks up a list's name by ID.
    pub(super) fn name(&self, object: Option<u32>) -> &Value {
        let found = self.lists.iter().find(|(_, list)| Some(list.number) == object);
        found.map_or(&Value::Nil, |(name, _)| name)
    }

    /// Looks up a value in a list by ID.
    pub(super) fn value(&self, list: &Value, value: Option<u32>) -> &Value {
        let found = self.lists[list].values.iter().find(|(_, (number, _))| Some(*number) == value);
        found.map_or(&Value::Nil, |(value, _)| value)
    }
}

impl InternedList {
    fn entry(&mut self, value: &Value) -> &mut (u32, bool) {
        let number = self.values.len() as u32;
        self.values.entry(value.clone()).or_insert((number, false))
    }

    fn append(&mut self, value: &Value) -> Result<u32, &'static str> {
        let (number, is_appended) = self.entry(value);
        if std::mem::replace(is_appended, true) {
            return Err("appends a value that had already been appended");
        }
        Ok(*number)
    }

    fn read(&mut self, values: &[Value]) -> Vec<u32> {
        let same = values.iter().zip(&self.latest).take_while(|(one, other)| one == other).count();
        self.numbers.truncate(same);
        for value in &values[same..] {
            let (number, _) = *self.entry(value);
            self.numbers.push(number);
        }
        self.latest.truncate(same);
        self.latest.extend_from_slice(&values[same..]);
        self.numbers.clone()
    }
}

/// Interprets the result of a read as a list, if possible.
pub(super) fn values(found: &Value) -> Option<&[Value]> {
    match found {
        Value::List(values) => Some(values),
        Value::Nil => Some(&[]),
        Value::Number(_) | Value::Name(_) => None,
    }
}
