//! Checks the read uncommitted isolation level (Adya's PL-1). This level forbids cycles of write-write dependencies
//! between committed transactions (anomaly G0).
//!
//! A read may see any write, even a write that is later aborted or overwritten. However, it must not return a value
//! that was never written, or contain an element more times than it was appended.
//!
//! For lists, the order of writes is inferred from the contents that reads return. For registers, it is inferred from
//! transactions that read a value and then overwrite it, as with Elle's `:wfr-keys?` option.

use std::collections::{BTreeMap, BTreeSet};

use crate::initial::InitialValues;
use crate::symbols::Symbol;
use crate::{
    AccessKind, DependencyEdge, HistoryError, Model, RecordedHistory, TransactionAccess, Verdict,
    ViolationExplanation,
};

/// Maps each transaction to the transactions whose writes it overwrote. Each edge records the key that was written, and
/// the transaction whose read revealed the order of the two writes.
type WriteGraph = BTreeMap<usize, BTreeMap<usize, (Symbol, usize)>>;

pub(super) fn check(
    history: &RecordedHistory,
    model: Model,
    initial: &InitialValues,
) -> Result<Verdict, HistoryError> {
    let calls = &history.calls;
    let mut transactions: Vec<Vec<TransactionAccess>> = vec![Vec::new(); calls.len()];
    let mut writers: BTreeMap<(Symbol, Symbol), Vec<usize>> = BTreeMap::new();
    for (index, (call, accesses)) in calls.iter().zip(&mut transactions).enumerate() {
        history.accesses_of(call, accesses).map_err(|error| call.error(history, error))?;
        for write in accesses.iter().filter(|access| access.kind != AccessKind::Read) {
            writers.entry((write.key, write.value)).or_default().push(index);
        }
    }
    let mut overwritten = WriteGraph::new();
    let mut is_ambiguous = false;
    let mut lists: BTreeSet<(Symbol, Symbol)> = BTreeSet::new();
    for (reader, accesses) in transactions.iter().enumerate().filter(|(it, _)| calls[*it].is_ok()) {
        for (step, &TransactionAccess { kind, key, value }) in accesses.iter().enumerate() {
            if kind != AccessKind::Read || value == Symbol::NIL {
                continue;
            }
            let violation = |anomaly: &str, value: Symbol, why: &str| {
                let at = history.location(calls[reader].lines[0]);
                let [value, name] = [value, key].map(|it| history.symbols.brief(it));
                let because = format!("{at} read {value} from {name}, {why}");
                Ok(Verdict::Violated(history.explanation(
                    anomaly,
                    key,
                    vec![reader],
                    Some(0),
                    because,
                )))
            };
            let mut add = |earlier: usize, later: usize| {
                if earlier != later {
                    overwritten.entry(later).or_default().entry(earlier).or_insert((key, reader));
                }
            };
            if model == Model::ListAppend {
                if !lists.insert((key, value)) {
                    continue;
                }
                let mut counts: BTreeMap<Symbol, usize> = BTreeMap::new();
                let mut last = None;
                for &element in history.symbols.items(value).unwrap_or_default() {
                    let count = counts.entry(element).or_default();
                    *count += 1;
                    match writers.get(&(key, element)).map(Vec::as_slice) {
                        None => {
                            return violation(
                                "garbage read",
                                element,
                                "but no transaction appended it",
                            );
                        }
                        Some(all) if all.len() < *count => {
                            return violation(
                                "duplicate",
                                element,
                                "more often than it was appended",
                            );
                        }
                        Some(&[writer]) if calls[writer].is_ok() => {
                            last.replace(writer)
                                .into_iter()
                                .for_each(|earlier| add(earlier, writer));
                        }
                        Some(all) => is_ambiguous |= all.len() > 1,
                    }
                }
                continue;
            }
            let is_write =
                |access: &&TransactionAccess| access.kind != AccessKind::Read && access.key == key;
            let overwrites = accesses[step..].iter().any(|access| is_write(&access));
            let is_initial = value == initial.get(key);
            match writers.get(&(key, value)).map(Vec::as_slice) {
                None if is_initial => {}
                None => return violation("garbage read", value, "but no transaction wrote it"),
                Some(&[writer]) if !is_initial => {
                    let last = transactions[writer].iter().rfind(is_write);
                    if overwrites
                        && calls[writer].is_ok()
                        && last.is_some_and(|it| it.value == value)
                    {
                        add(writer, reader);
                    }
                }
                Some(_) => is_ambiguous |= overwrites,
            }
        }
    }
    Ok(match cycle(&overwritten) {
        Some(cycle) => Verdict::Violated(explanation(history, &overwritten, &cycle)),
        None if is_ambiguous => Verdict::Unknown(
            "the same value was written more than once, so it is unclear which write a read observed".to_owned(),
        ),
        None => Verdict::Holds,
    })
}

/// Finds a cycle of transactions in which each transaction wrote a value that the next one overwrote.
fn cycle(overwritten: &WriteGraph) -> Option<Vec<usize>> {
    let earlier = |index: usize| overwritten.get(&index).into_iter().flat_map(BTreeMap::keys);
    // For each visited transaction, whether the depth-first search has finished with it.
    let mut is_finished: BTreeMap<usize, bool> = BTreeMap::new();
    for &start in overwritten.keys() {
        if is_finished.contains_key(&start) {
            continue;
        }
        is_finished.insert(start, false);
        let mut path = vec![(start, earlier(start))];
        while let Some((index, rest)) = path.last_mut() {
            let Some(&next) = rest.next() else {
                is_finished.insert(*index, true);
                path.pop();
                continue;
            };
            match is_finished.get(&next) {
                Some(true) => {}
                Some(false) => {
                    let from = path.iter().position(|(index, _)| *index == next)?;
                    return Some(path[from..].iter().rev().map(|(index, _)| *index).collect());
                }
                None => {
                    is_finished.insert(next, false);
                    path.push((next, earlier(next)));
                }
            }
        }
    }
    None
}

fn explanation(
    history: &RecordedHistory,
    overwritten: &WriteGraph,
    cycle: &[usize],
) -> ViolationExplanation {
    let pairs = || cycle.iter().copied().zip(cycle.iter().copied().cycle().skip(1));
    let indexes = pairs().flat_map(|(from, to)| [from, overwritten[&to][&from].1]);
    let indexes: Vec<usize> = indexes.collect::<BTreeSet<_>>().into_iter().collect();
    let reason = |(from, to): (usize, usize)| {
        let (key, reader) = overwritten[&to][&from];
        let [from, to, reader] =
            [from, to, reader].map(|it| history.location(history.calls[it].lines[0]));
        let key = history.symbols.brief(key);
        format!("{from} wrote to {key} before {to} did, as the read by {reader} shows")
    };
    let shown = |index: usize| indexes.partition_point(|other| *other < index);
    let edge = |(from, to)| DependencyEdge { from: shown(from), to: shown(to), kind: "ww" };
    ViolationExplanation {
        anomaly: "dirty write (G0)".to_owned(),
        object: None,
        because: pairs().map(reason).collect(),
        stuck: None,
        cycle: pairs().map(edge).collect(),
        operations: history.format_operations(indexes),
    }
}
