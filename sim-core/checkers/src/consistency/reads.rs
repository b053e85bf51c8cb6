//! Matches each read to the transaction whose write it observed.
//!
//! When a list is read, its last element identifies the version that was read, just as a register's value does. The
//! other elements reveal the order of earlier appends. Only the longest value read from each list is stored, and every
//! other read must return a prefix of it. Memory use is therefore proportional to the amount of data appended rather
//! than the amount read.

use std::collections::BTreeMap;

use super::choices::WriterAssignment;
use super::{Access, Anomaly, CommitStatus, ConsistencyModel, Finding, Verdict, conditions};

/// Collects the reads and writes of all transactions that have been added to a history.
#[derive(Default)]
pub(super) struct AccessLog {
    reads: Vec<Read>,
    writes: Vec<Write>,
    statuses: Vec<CommitStatus>,
    has_conditions: bool,
    lists: Vec<LongestListRead>,
    /// Maps an object to its index in `lists`.
    indexes: BTreeMap<u32, usize>,
    /// The initial values that were set explicitly.
    begins: BTreeMap<u32, Option<u32>>,
    /// Anomalies that were detected while adding transactions, without needing the dependency graph.
    direct_anomalies: Vec<Finding>,
    /// Scratch space for sorting the current transaction's accesses by object.
    order: Vec<(u32, usize)>,
    own: Vec<u32>,
}

/// A read by a committed transaction, or the condition of a compare-and-set whose outcome is unknown. Reads of the
/// transaction's own writes are not recorded.
#[derive(Clone, Copy)]
pub(super) struct Read {
    pub(super) transaction: u32,
    pub(super) object: u32,
    pub(super) value: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Write {
    pub(super) object: u32,
    pub(super) value: u32,
    pub(super) transaction: u32,
    /// How many earlier writes the same transaction made to this object.
    nth: u32,
    /// Whether this is the transaction's final write to the object.
    pub(super) is_last: bool,
}

/// The read that returned the longest version of a list.
struct LongestListRead {
    object: u32,
    /// The longest version of the list that was read.
    values: Vec<u32>,
    reader: u32,
}

impl AccessLog {
    /// Adds the accesses of a transaction.
    pub(super) fn add(&mut self, transaction: u32, status: CommitStatus, accesses: &[Access<'_>]) {
        self.statuses.push(status);
        let mut order = std::mem::take(&mut self.order);
        order.clear();
        order.extend(accesses.iter().enumerate().map(|(index, access)| (access.object(), index)));
        order.sort_unstable();
        for group in order.chunk_by(|one, other| one.0 == other.0) {
            let accesses = group.iter().map(|&(_, index)| &accesses[index]);
            self.add_object(transaction, status, group[0].0, accesses);
        }
        self.order = order;
    }

    /// Records that the latest transaction can only have taken effect if `object` held `value`.
    pub(super) fn add_condition(&mut self, transaction: u32, object: u32, value: Option<u32>) {
        self.reads.push(Read { transaction, object, value });
        self.has_conditions = true;
    }

    /// Adds a transaction's accesses to one object, in program order.
    fn add_object<'a>(
        &mut self,
        transaction: u32,
        status: CommitStatus,
        object: u32,
        accesses: impl Iterator<Item = &'a Access<'a>>,
    ) {
        let mut found: Option<Option<u32>> = None;
        let mut last: Option<usize> = None;
        self.own.clear();
        for access in accesses {
            let value = match *access {
                Access::Write { value, .. } | Access::Append { value, .. } => {
                    if let Some(before) = last.replace(self.writes.len()) {
                        self.writes[before].is_last = false;
                    }
                    let nth = self.own.len() as u32;
                    self.writes.push(Write { object, value, transaction, nth, is_last: true });
                    self.own.push(value);
                    continue;
                }
                _ if status != CommitStatus::Committed => continue,
                Access::Read { value, .. } => match self.own.last() {
                    Some(own) if Some(*own) == value => continue,
                    Some(_) => {
                        self.report(Anomaly::Internal, &[transaction], object, value);
                        continue;
                    }
                    None => value,
                },
                Access::ReadList { values, .. } => match values.strip_suffix(&*self.own) {
                    Some(committed) => {
                        self.add_list(transaction, object, committed);
                        committed.last().copied()
                    }
                    None => {
                        let value = values.last().copied();
                        self.report(Anomaly::Internal, &[transaction], object, value);
                        continue;
                    }
                },
            };
            match found.replace(value) {
                Some(before) if before == value => continue,
                Some(_) => self.report(Anomaly::NonRepeatableRead, &[transaction], object, value),
                None => {}
            }
            self.reads.push(Read { transaction, object, value });
        }
    }

    /// Checks that `values` is consistent with the longest version of the list that has been read so far. If it is
    /// consistent and longer, it becomes the new longest version.
    fn add_list(&mut self, reader: u32, object: u32, values: &[u32]) {
        let index = *self.indexes.entry(object).or_insert_with(|| {
            self.lists.push(LongestListRead { object, values: Vec::new(), reader });
            self.lists.len() - 1
        });
        let longest = &mut self.lists[index];
        let common = values.len().min(longest.values.len());
        if values[..common] != longest.values[..common] {
            let among = [longest.reader, reader];
            let value = values.iter().zip(&longest.values).find(|(one, other)| one != other);
            let value = value.map(|(one, _)| *one);
            self.report(Anomaly::IncompatibleOrder, &among, object, value);
        } else if values.len() > common {
            longest.values.extend(&values[common..]);
            longest.reader = reader;
        }
    }

    fn report(&mut self, anomaly: Anomaly, among: &[u32], object: u32, value: Option<u32>) {
        self.direct_anomalies.push(Finding::of(anomaly, among, object, value));
    }

    /// Sets an object's initial value.
    pub(super) fn begins(&mut self, object: u32, value: Option<u32>) {
        self.begins.insert(object, value);
    }

    /// Returns the anomalies that were detected while adding transactions and that `level` forbids.
    pub(super) fn direct_anomalies(
        &self,
        level: ConsistencyModel,
    ) -> impl Iterator<Item = &Finding> {
        let repeats = level >= ConsistencyModel::ReadAtomic;
        self.direct_anomalies
            .iter()
            .filter(move |it| repeats || it.anomaly != Anomaly::NonRepeatableRead)
    }

    /// Indexes the writes so that the possible writers of each read can be looked up.
    pub(super) fn sources(&self) -> CandidateWriters<'_> {
        let written = WriteIndex::new(self.writes.clone());
        let indexes: Vec<(usize, usize)> =
            self.reads.iter().map(|read| written.find(read)).collect();
        let initial = self.initial(&indexes);
        CandidateWriters { reads: self, written, indexes, initial }
    }

    /// Infers the initial values that were not set explicitly, since a history may start with existing data. If the
    /// reads of a register return exactly one value that was never written, that value is assumed to be the initial
    /// value.
    fn initial(&self, indexes: &[(usize, usize)]) -> BTreeMap<u32, Option<u32>> {
        let mut initial = self.begins.clone();
        for (Read { transaction, object, value }, (_, write)) in self.reads.iter().zip(indexes) {
            let is_open = !self.indexes.contains_key(object) && !self.begins.contains_key(object);
            // A condition is only what a client expected, so it is no evidence of the initial value.
            let is_observed = self.statuses[*transaction as usize] == CommitStatus::Committed;
            if *write == NOT_FOUND && is_open && is_observed {
                let known = initial.entry(*object).or_insert(*value);
                // Two different values were read without ever being written. They cannot both be the initial value, so
                // assume that the register started empty.
                if *known != *value {
                    *known = None;
                }
            }
        }
        initial
    }
}

/// Maps each read in a history to the writes that it may have observed.
pub(super) struct CandidateWriters<'a> {
    reads: &'a AccessLog,
    written: WriteIndex,
    /// For each read, two indexes into `written`: the object that was read, and the first write of the value that was
    /// returned.
    indexes: Vec<(usize, usize)>,
    /// The initial value of each register, where known.
    initial: BTreeMap<u32, Option<u32>>,
}

impl CandidateWriters<'_> {
    /// Yields each read with its index.
    pub(super) fn reads(&self) -> impl Iterator<Item = (usize, &Read)> {
        self.reads.reads.iter().enumerate()
    }

    /// Yields each transaction's final write to each object, skipping aborted transactions.
    pub(super) fn writes(&self) -> impl Iterator<Item = &Write> {
        let counts = |write: &&Write| {
            write.is_last && self.status(write.transaction) != CommitStatus::Undone
        };
        self.written.writes.iter().filter(counts)
    }

    pub(super) fn status(&self, transaction: u32) -> CommitStatus {
        self.reads.statuses[transaction as usize]
    }

    /// Returns a register's initial value.
    pub(super) fn initial(&self, object: u32) -> Option<u32> {
        self.initial.get(&object).copied().flatten()
    }

    pub(super) fn has_lists(&self) -> bool {
        !self.reads.lists.is_empty()
    }

    /// Whether a read may have observed the initial value.
    pub(super) fn may_be_initial(&self, read: &Read) -> bool {
        read.value.is_none() || self.initial(read.object) == read.value
    }

    /// Yields the transactions whose write the given read may have observed.
    pub(super) fn writers(&self, index: usize) -> impl Iterator<Item = u32> {
        let reader = self.reads.reads[index].transaction;
        let could = move |write: &&Write| {
            write.is_last
                && write.transaction != reader
                && self.status(write.transaction) != CommitStatus::Undone
        };
        let writes = self.written.same(self.indexes[index].1).iter();
        writes.filter(could).map(|write| write.transaction)
    }

    /// Returns whether the read at `index` returned a value that some transaction wrote.
    pub(super) fn is_written(&self, index: usize) -> bool {
        self.indexes[index].1 != NOT_FOUND
    }

    /// Returns whether the read at `index` returned a value that was written exactly once.
    pub(super) fn is_written_once(&self, index: usize) -> bool {
        self.written.same(self.indexes[index].1).len() == 1
    }

    /// Matches every read to the transaction that wrote its value. If there are several candidates, `choices` selects
    /// the writer. Returns an error for the first invalid read.
    pub(super) fn versions(&self, choices: &WriterAssignment) -> Result<VersionHistory, Verdict> {
        match self.all_versions(choices) {
            (versions, wrong) if wrong.is_empty() => Ok(versions),
            (_, mut wrong) => Err(wrong.swap_remove(0)),
        }
    }

    /// Yields each read's transaction, the index of its object, and its writer (`None` for the initial value). The
    /// writer is an error if the read is invalid.
    fn resolve(
        &self,
        choices: &WriterAssignment,
    ) -> impl Iterator<Item = (u32, usize, Result<Option<u32>, Verdict>)> {
        let mut choices = choices.iter().peekable();
        self.reads().zip(&self.indexes).map(move |((number, read), &(index, write))| {
            let Read { transaction, object, value } = *read;
            let source = match (choices.next_if(|(chosen, _)| *chosen == number), value) {
                (Some((_, chosen)), _) => Ok(chosen),
                (None, Some(_)) if write == NOT_FOUND && self.may_be_initial(read) => Ok(None),
                (None, Some(value)) => self
                    .reads
                    .writer(self.written.same(write), transaction, object, value)
                    .map(Some),
                (None, None) => Ok(None),
            };
            (transaction, index, source)
        })
    }

    /// Like [`versions`](Self::versions), but skips invalid reads and lists instead of failing. Also returns a verdict
    /// for each item that was skipped.
    pub(super) fn all_versions(
        &self,
        choices: &WriterAssignment,
    ) -> (VersionHistory, Vec<Verdict>) {
        let written = &self.written;
        let mut wrong: Vec<Verdict> = Vec::new();
        let mut happened: Vec<bool> =
            self.reads.statuses.iter().map(|status| *status == CommitStatus::Committed).collect();
        let mut objects: Vec<ObjectVersions> =
            written.objects.iter().map(|it| ObjectVersions::new(it.0)).collect();
        if self.reads.has_conditions {
            let reads = self
                .resolve(choices)
                .filter_map(|(reader, _, source)| Some((reader, source.ok()??)));
            conditions::mark_observed(&mut happened, reads);
        }
        for (transaction, index, source) in self.resolve(choices) {
            if !happened[transaction as usize] {
                continue;
            }
            let source = match source {
                Ok(source) => source,
                Err(verdict) => {
                    wrong.push(verdict);
                    continue;
                }
            };
            if let Some(writer) = source {
                happened[writer as usize] = true;
            }
            // Reads of an object that was never written create no dependencies.
            if let Some(object) = objects.get_mut(index) {
                object.reads.push((transaction, source));
            }
        }
        // If the reads of an object contradict each other, do not use them to order transactions.
        let contradicts = |odd: &&Finding| odd.anomaly == Anomaly::IncompatibleOrder;
        for odd in self.reads.direct_anomalies(ConsistencyModel::Serializable).filter(contradicts) {
            let index = odd.object.map_or(NOT_FOUND, |object| written.object(object));
            if let Some(object) = objects.get_mut(index) {
                object.reads.clear();
            }
        }
        // For each list, the transactions whose appends were observed by a read, in sorted order.
        let mut listed: Vec<Vec<u32>> = vec![Vec::new(); objects.len()];
        for list in &self.reads.lists {
            let index = written.object(list.object);
            let chain = match self.chain(list, &mut happened) {
                Ok(chain) => chain,
                Err(verdict) => {
                    wrong.push(verdict);
                    if let Some(object) = objects.get_mut(index) {
                        object.reads.clear();
                    }
                    continue;
                }
            };
            if let Some(object) = objects.get_mut(index) {
                listed[index].clone_from(&chain);
                listed[index].sort_unstable();
                (object.is_list, object.ordered, object.writers) = (true, chain.len(), chain);
            }
        }
        for (index, (object, listed)) in objects.iter_mut().zip(&listed).enumerate() {
            let last = written.to(index).iter().filter(|write| write.is_last);
            let others = last.map(|write| write.transaction).filter(|writer| {
                happened[*writer as usize] && listed.binary_search(writer).is_err()
            });
            object.writers.extend(others);
            object.writers[object.ordered..].sort_unstable();
        }
        (VersionHistory { objects, happened }, wrong)
    }

    /// Returns the transactions that appended to a list, in order, and marks them as having taken effect.
    fn chain(&self, list: &LongestListRead, happened: &mut [bool]) -> Result<Vec<u32>, Verdict> {
        let index = self.written.object(list.object);
        let mut chain: Vec<u32> = Vec::new();
        let mut before: Option<Write> = None;
        let torn = |writer: u32, value: Option<u32>| {
            let among = [writer, list.reader];
            Verdict::Violated(Finding::of(Anomaly::TornAppends, &among, list.object, value))
        };
        for &value in &list.values {
            let found = self.written.same(self.written.value(index, value));
            let writer = self.reads.appender(found, list.reader, list.object, value)?;
            let Some(writer) = follower(found, before, writer) else {
                let first = before.filter(|before| !before.is_last).unwrap_or(writer);
                return Err(torn(first.transaction, Some(value)));
            };
            happened[writer.transaction as usize] = true;
            if writer.nth == 0 {
                chain.push(writer.transaction);
            }
            before = Some(writer);
        }
        let mut writers = chain.clone();
        writers.sort_unstable();
        match writers.windows(2).find(|pair| pair[0] == pair[1]) {
            Some(twice) => Err(torn(twice[0], None)),
            None => Ok(chain),
        }
    }
}

impl AccessLog {
    /// Returns the transaction that wrote the value returned by an unambiguous read. `found` contains all writes of
    /// that value. Returns an error if the read is invalid.
    fn writer(
        &self,
        found: &[Write],
        reader: u32,
        object: u32,
        value: u32,
    ) -> Result<u32, Verdict> {
        let is_last = |write: &&Write| write.is_last && write.transaction != reader;
        let Some(write) = found.iter().find(is_last).or_else(|| found.first()) else {
            return Err(garbage(reader, object, value));
        };
        let anomaly = match write {
            Write { transaction, .. }
                if self.statuses[*transaction as usize] == CommitStatus::Undone =>
            {
                Anomaly::AbortedRead
            }
            Write { transaction, .. } if *transaction == reader => Anomaly::FutureRead,
            Write { is_last: false, .. } => Anomaly::IntermediateRead,
            Write { transaction, .. } => return Ok(*transaction),
        };
        let mut among = vec![write.transaction, reader];
        among.dedup();
        Err(Verdict::Violated(Finding::of(anomaly, &among, object, Some(value))))
    }

    /// Returns the first append of a value that was read from a list. `found` contains all appends of that value.
    /// Returns an error unless exactly one transaction appended the value and that transaction did not abort.
    fn appender(
        &self,
        found: &[Write],
        reader: u32,
        object: u32,
        value: u32,
    ) -> Result<Write, Verdict> {
        let (Some(write), Some(last)) = (found.first(), found.last()) else {
            return Err(garbage(reader, object, value));
        };
        // If several transactions appended the value, the read may have observed any of them.
        if last.transaction != write.transaction {
            return Err(Verdict::Unknown(AMBIGUOUS.to_owned()));
        }
        if self.statuses[write.transaction as usize] == CommitStatus::Undone {
            let among = [write.transaction, reader];
            let finding = Finding::of(Anomaly::AbortedRead, &among, object, Some(value));
            return Err(Verdict::Violated(finding));
        }
        Ok(*write)
    }
}

fn garbage(reader: u32, object: u32, value: u32) -> Verdict {
    Verdict::Violated(Finding::of(Anomaly::GarbageRead, &[reader], object, Some(value)))
}

/// The message reported when no verdict can be reached because a read matches several writes.
pub(super) const AMBIGUOUS: &str =
    "the same value was written more than once, so it is unclear which write a read observed";

/// All writes, sorted by object and value.
struct WriteIndex {
    writes: Vec<Write>,
    /// Each written object, with the index of its first write.
    objects: Vec<(u32, usize)>,
}

/// The sentinel index for an object or value that was never written.
const NOT_FOUND: usize = usize::MAX;

impl WriteIndex {
    fn new(mut writes: Vec<Write>) -> Self {
        writes.sort_unstable();
        let mut objects = Vec::new();
        for (index, write) in writes.iter().enumerate() {
            if objects.last().is_none_or(|(object, _)| *object != write.object) {
                objects.push((write.object, index));
            }
        }
        Self { writes, objects }
    }

    /// Returns an object's index in `objects`, or `NOT_FOUND` if the object was never written.
    fn object(&self, name: u32) -> usize {
        self.objects.binary_search_by_key(&name, |(object, _)| *object).unwrap_or(NOT_FOUND)
    }

    /// Returns all writes to the object at the given index.
    fn to(&self, index: usize) -> &[Write] {
        let Some(&(_, from)) = self.objects.get(index) else { return &[] };
        let to = self.objects.get(index + 1).map_or(self.writes.len(), |(_, next)| *next);
        &self.writes[from..to]
    }

    /// Returns the index of the first write of `value` to the object at the given index.
    fn value(&self, index: usize, value: u32) -> usize {
        let writes = self.to(index);
        let found = writes.partition_point(|write| write.value < value);
        let is_match = writes.get(found).is_some_and(|write| write.value == value);
        if is_match { self.objects[index].1 + found } else { NOT_FOUND }
    }

    /// Returns the index of the object that `read` accessed, and the index of the first write of the value that it
    /// returned.
    fn find(&self, read: &Read) -> (usize, usize) {
        let index = self.object(read.object);
        (index, read.value.map_or(NOT_FOUND, |value| self.value(index, value)))
    }

    /// Returns all writes with the same object and value as the write at index `first`.
    fn same(&self, first: usize) -> &[Write] {
        let Some(writes) = self.writes.get(first..) else { return &[] };
        let is_match =
            |write: &Write| (write.object, write.value) == (writes[0].object, writes[0].value);
        // Fast path: most values are written only once.
        let is_one = !writes.get(1).is_some_and(is_match);
        &writes[..if is_one { 1 } else { writes.partition_point(is_match) }]
    }
}

/// Returns the append in `found` that can come directly after `before` in the list. A transaction's appends must appear
/// consecutively and in program order. `found` has several entries if the transaction appended the same value more than
/// once.
fn follower(found: &[Write], before: Option<Write>, writer: Write) -> Option<Write> {
    let nth = match before {
        Some(before) if !before.is_last && before.transaction != writer.transaction => return None,
        Some(before) if !before.is_last => before.nth + 1,
        _ => 0,
    };
    let index = found.binary_search_by_key(&nth, |write| write.nth).ok()?;
    Some(found[index])
}

impl Access<'_> {
    /// Returns the object that is accessed.
    const fn object(&self) -> u32 {
        match self {
            Self::Read { object, .. }
            | Self::ReadList { object, .. }
            | Self::Write { object, .. }
            | Self::Append { object, .. } => *object,
        }
    }
}

/// The versions of every object, counting only transactions that took effect.
pub(super) struct VersionHistory {
    pub(super) objects: Vec<ObjectVersions>,
    /// Whether each transaction took effect.
    pub(super) happened: Vec<bool>,
}

/// The versions of one object: the initial version and one for each writer.
pub(super) struct ObjectVersions {
    pub(super) name: u32,
    /// The transactions that wrote to the object. If the object is a list, `writers[..ordered]` is sorted in the order
    /// of their appends.
    pub(super) writers: Vec<u32>,
    pub(super) ordered: usize,
    /// Whether the object is a list rather than a register.
    pub(super) is_list: bool,
    /// The reads of this object, as (reader, writer) pairs. The writer is `None` if the initial version was read.
    pub(super) reads: Vec<(u32, Option<u32>)>,
}

impl ObjectVersions {
    const fn new(name: u32) -> Self {
        Self { name, writers: Vec::new(), ordered: 0, is_list: false, reads: Vec::new() }
    }

    /// Returns a transaction that read the longest observed version of the list.
    pub(super) fn longest_reader(&self) -> Option<u32> {
        let last = self.writers[..self.ordered].last();
        let found = self.reads.iter().find(|(_, source)| source.as_ref() == last);
        found.filter(|_| last.is_some()).map(|(reader, _)| *reader)
    }
}
