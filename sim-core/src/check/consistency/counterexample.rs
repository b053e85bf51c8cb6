//! Formats an anomaly as a table of transactions followed by an explanation.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::list_append::{ListInterner, TransactionRecord, values};
use super::{Anomaly, CommitStatus, Dependency, DependencyKind, Finding, RequiredOrder};
use crate::check::rows::{ColumnWidths, OperationRow};
use crate::observe::history::{Access, Operation, Outcome, Value};
use crate::values::report::{Evidence, FailureKind};

/// An anomaly, together with the data needed to describe it in terms of the original operations.
pub(super) struct Counterexample<'a> {
    /// The transactions that the anomaly involves, by their index in the history.
    pub(super) records: &'a BTreeMap<u32, TransactionRecord>,
    pub(super) lists: &'a ListInterner,
    pub(super) found: Finding,
    pub(super) required_order: RequiredOrder,
}

impl<'a> Counterexample<'a> {
    pub(super) fn evidence<O: fmt::Debug, R: fmt::Debug>(
        &self,
        operations: &[Operation<O, R>],
    ) -> Evidence {
        let (among, (anomaly, because)) = match self.future_read() {
            Some((reader, list)) => {
                (vec![reader], ("future read", vec![self.read_ahead(reader, list)]))
            }
            None => (self.found.among.clone(), self.reasons()),
        };
        let row = |index: u32| {
            let Operation { id, request, invoked, ended, outcome } = &operations[index as usize];
            let ended = ended.filter(|_| matches!(outcome, Outcome::Ok(_)));
            OperationRow::new(
                *id,
                *invoked,
                ended,
                format!("{request:?}"),
                format!("returned {outcome}"),
            )
        };
        let rows: Vec<OperationRow> = among.chunk_by(u32::eq).map(|same| row(same[0])).collect();
        let columns = ColumnWidths::of(rows.iter());
        let mut text = match rows.len() {
            0 => "the transactions violate the isolation level\n".to_owned(),
            1 => "this transaction violates the isolation level (times in ms)\n".to_owned(),
            n => {
                format!("these {n} transactions violate the isolation level (times in ms)\n")
            }
        };
        for row in &rows {
            columns.line(&mut text, row).expect("writing to a string cannot fail");
        }
        Evidence::anomaly(anomaly, format!("{text}because\n  {}\n", because.join("\n  ")))
            .with_requests(among.iter().map(|&index| self.record(index).id))
    }

    /// Looks for a transaction in the cycle that read a value which it only appended later. Returns the transaction and
    /// the list that it read. Such a read proves the violation by itself, and is easier to understand than the cycle.
    fn future_read(&self) -> Option<(u32, &'a Value)> {
        self.found.cycle.iter().find_map(|&Dependency { from, .. }| {
            Some((from, self.appends(from).find(|(list, _)| self.sees(from, from, list))?.0))
        })
    }

    fn read_ahead(&self, reader: u32, list: &Value) -> String {
        let id = self.record(reader).id;
        format!("{id} read {list} and saw its own append before making it")
    }

    /// Returns the name of the anomaly, and the sentences that explain it.
    fn reasons(&self) -> (&'static str, Vec<String>) {
        let Finding { anomaly, cycle, among, object, value } = &self.found;
        let (Some(&first), Some(&last)) = (among.first(), among.last()) else {
            let reason = "no order of the transactions explains all of their reads";
            return (cycle_name(&[]), vec![reason.to_owned()]);
        };
        let [writer, reader] = [first, last].map(|index| self.record(index).id);
        let list = self.lists.name(*object);
        let read = |what: String| format!("{reader} read {list} and saw {what}");
        let (name, reason) = match anomaly {
            _ if !cycle.is_empty() => {
                let edge = |it: &Dependency| {
                    self.edge(it.kind, it.from, it.to, self.lists.name(it.object))
                };
                return self.explain(&cycle.iter().map(edge).collect::<Vec<_>>());
            }
            Anomaly::Internal => (
                "own write missed",
                format!("{reader} read {list} and did not see what it appended"),
            ),
            Anomaly::NonRepeatableRead => (
                "non-repeatable read",
                format!("{reader} read {list} twice and got different results"),
            ),
            Anomaly::IncompatibleOrder => (
                "incompatible order",
                format!("{writer} and {reader} read {list} in different orders"),
            ),
            Anomaly::GarbageRead => (
                "garbage read",
                read(format!("{}, which no transaction appended", self.lists.value(list, *value))),
            ),
            Anomaly::AbortedRead => (
                "aborted read",
                read(format!("what {writer} appended, although that transaction aborted")),
            ),
            Anomaly::TornAppends if value.is_none() => {
                ("duplicate write", read(format!("a duplicate of what {writer} appended")))
            }
            Anomaly::IntermediateRead if self.misses(last, first, list) == Some(true) => {
                ("intermediate read", read(format!("only a part of what {writer} appended")))
            }
            Anomaly::IntermediateRead | Anomaly::TornAppends => (
                "torn appends",
                read(format!("what {writer} appended, but interleaved or reordered")),
            ),
            Anomaly::FutureRead => ("future read", self.read_ahead(last, list)),
            _ => return self.conflict(),
        };
        (name, vec![reason])
    }

    fn explain(&self, edges: &[Edge<'a>]) -> (&'static str, Vec<String>) {
        (cycle_name(edges), edges.iter().map(|edge| self.sentence(edge)).collect())
    }

    fn edge(&self, kind: DependencyKind, earlier: u32, later: u32, list: &'a Value) -> Edge<'a> {
        let witness =
            self.found.among.iter().copied().find(|&reader| self.sees(reader, earlier, list));
        // Between only two transactions, an order of appends that nobody read is better explained as a missed append.
        let is_missed =
            kind == DependencyKind::Overwrote && witness.is_none() && self.found.cycle.len() <= 2;
        let kind = if is_missed { DependencyKind::Missed } else { kind };
        Edge { kind, earlier, later, list, witness }
    }

    fn sentence(&self, &Edge { kind, earlier, later, list, witness }: &Edge<'a>) -> String {
        let [from, to] = [earlier, later].map(|index| self.record(index).id);
        match (kind, witness) {
            (DependencyKind::Overwrote, Some(witness)) => {
                let witness = self.record(witness).id;
                format!("{from} appended to {list} before {to} did, as the read by {witness} shows")
            }
            // No third transaction read both appended values. We still know their order, because the first transaction
            // read the list and did not see the second transaction's append.
            (DependencyKind::Overwrote, None) => {
                format!("{from} appended to {list} before {to} did, as its own read shows")
            }
            (DependencyKind::Missed, _) => {
                format!("{from} read {list} but did not see what {to} appended")
            }
            (DependencyKind::Read, _) => format!("{to} read what {from} appended to {list}"),
            (DependencyKind::Session | DependencyKind::Time, _) => {
                format!("{from} was answered before {to} was invoked")
            }
            _ => format!("{from} must precede {to}"),
        }
    }

    /// Explains a violation in which the dependencies have no cycle, but there is still no valid order of the
    /// transactions. The explanation lists the dependencies and the write-write conflicts.
    fn conflict(&self) -> (&'static str, Vec<String>) {
        let among = &self.found.among;
        let mut edges = Vec::new();
        let mut writers = BTreeMap::<&Value, BTreeSet<u32>>::new();
        for &one in among {
            let others = among.iter().filter(|other| **other != one);
            edges.extend(others.filter_map(|&other| self.dependency(one, other)));
            for (list, _) in self.appends(one) {
                writers.entry(list).or_default().insert(one);
            }
        }
        let (mut name, mut reasons) = self.explain(&edges);
        for (list, writers) in writers.iter().filter(|(_, writers)| writers.len() > 1) {
            let ids: Vec<String> =
                writers.iter().map(|it| self.record(*it).id.to_string()).collect();
            let ids = ids.join(" and ");
            reasons.push(format!("{ids} appended to {list}, so they must not be concurrent"));
            name = "lost update";
        }
        (name, reasons)
    }

    /// Returns the most direct dependency of `later` on `earlier`, if there is one.
    fn dependency(&self, earlier: u32, later: u32) -> Option<Edge<'a>> {
        let (one, other) = (self.record(earlier), self.record(later));
        let is_kept = self.required_order == RequiredOrder::Time
            || self.required_order == RequiredOrder::Sessions && one.id.client == other.id.client;
        let seen = self.appends(earlier).find(|(list, _)| self.sees(later, earlier, list));
        let missed =
            self.appends(later).find(|(list, _)| self.misses(earlier, later, list) == Some(true));
        let (kind, list) = match (seen, missed) {
            (Some((list, _)), _) => (DependencyKind::Read, list),
            _ if is_kept && one.open.end < other.open.start => (DependencyKind::Time, &Value::Nil),
            (_, Some((list, _))) => (DependencyKind::Missed, list),
            (None, None) => return None,
        };
        Some(self.edge(kind, earlier, later, list))
    }

    fn record(&self, index: u32) -> &'a TransactionRecord {
        &self.records[&index]
    }

    /// Yields a transaction's appends as (list, value) pairs.
    fn appends(&self, index: u32) -> impl Iterator<Item = (&'a Value, &'a Value)> + use<'a> {
        self.record(index).accesses.iter().flatten().filter_map(|access| match access {
            Access::Append { object, value } => Some((object, value)),
            _ => None,
        })
    }

    /// Returns whether transaction `reader` read `list` without seeing a value that `writer` appended to it. The
    /// reader's own appends are ignored. Returns `None` if `reader` did not read the list.
    fn misses(&self, reader: u32, writer: u32, list: &Value) -> Option<bool> {
        let reader = Some(self.record(reader)).filter(|it| it.status == CommitStatus::Committed)?;
        let mut own = 0;
        let committed = reader.accesses.iter().flatten().find_map(|access| match access {
            Access::Read { object, found: Some(found) } if object == list => {
                values(found).map(|values| &values[..values.len().saturating_sub(own)])
            }
            Access::Append { object, .. } if object == list => {
                own += 1;
                None
            }
            _ => None,
        })?;
        Some(self.appends(writer).any(|(other, value)| other == list && !committed.contains(value)))
    }

    fn sees(&self, reader: u32, writer: u32, list: &Value) -> bool {
        self.misses(reader, writer, list) == Some(false)
    }
}

/// A dependency between two transactions, as it is explained.
struct Edge<'a> {
    kind: DependencyKind,
    earlier: u32,
    later: u32,
    list: &'a Value,
    /// A transaction that read what `earlier` appended.
    witness: Option<u32>,
}

/// Classifies a cycle by its anti-dependencies, in which a read does not see another transaction's append.
fn cycle_name(edges: &[Edge<'_>]) -> &'static str {
    let missed = || edges.iter().filter(|edge| edge.kind == DependencyKind::Missed);
    let lists: BTreeSet<&Value> = missed().map(|edge| edge.list).collect();
    let is_temporal =
        |edge: &Edge<'_>| matches!(edge.kind, DependencyKind::Session | DependencyKind::Time);
    match (missed().count(), lists.len()) {
        (0, _) => "circular information flow",
        (1, _) if edges.iter().any(is_temporal) => FailureKind::STALE_READ,
        (1, _) => "read skew",
        (_, 1) => "lost update",
        _ => "write skew",
    }
}
