//! Checks the guarantees of a store that keeps concurrently written values as siblings (DeCandia et al. 2007, §4.4). A
//! `put` supersedes the values that its client last read for that key, as well as any values that those values
//! superseded.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use sim_core::ClientId;
use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult, ReasonKind};
use sim_histories::UniqueValues;

use super::finals::{self, FinalReadFilter, LastFaultEnd};
use super::{HistoryEntry, evidence, result, to_check_result};
use crate::workloads::operation::Operation;

/// The `put` operations in a history, indexed by key and written value. Each entry also lists the values that the
/// client had read before the `put`.
struct PutOperationIndex<'a>(BTreeMap<(u32, u64), (&'a HistoryEntry, Vec<u64>)>);

/// Returns the key and the values of a successful get.
fn read(entry: &HistoryEntry) -> Option<(u32, Vec<u64>)> {
    let Operation::Get(key, _) = entry.request else { return None };
    Some((key, result(entry)?.as_array()?.iter().filter_map(Value::as_u64).collect()))
}

/// Checks `rule` against the history. The rule is given a filter that identifies the final `get` operations, which are
/// expected to see the converged state.
fn check_final_state(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
    rule: fn(&[HistoryEntry], FinalReadFilter<'_>) -> Result<(), Evidence>,
) -> PropertyResult {
    let is_relevant =
        |entry: &&HistoryEntry| matches!(entry.request, Operation::Get(..) | Operation::Put(..));
    let operations: Vec<&HistoryEntry> = history.iter().filter(is_relevant).collect();
    finals::check(&operations, faults_ended, "get 0 finally", |is_final| {
        to_check_result(rule(history, is_final))
    })
}

/// Runs `check` unless two puts of a key have the same value, which [`PutOperationIndex`] cannot tell apart.
fn with_unique_values(
    history: &[HistoryEntry],
    check: impl FnOnce() -> PropertyResult,
) -> PropertyResult {
    let mut values = UniqueValues::default();
    for entry in history {
        if let Operation::Put(key, value) = entry.request {
            values.add((key, value), entry.id, entry.outcome == Outcome::Refused);
        }
    }
    let objection = values.objection(|id| id.to_string());
    objection.map_or_else(check, |why| PropertyResult::not_checked(ReasonKind::Precondition, why))
}

impl<'a> PutOperationIndex<'a> {
    fn of(history: &'a [HistoryEntry]) -> Self {
        let (mut puts, mut last_read) = (BTreeMap::new(), BTreeMap::new());
        for entry in history.iter().filter(|entry| !matches!(entry.outcome, Outcome::Refused)) {
            if let Some((key, values)) = read(entry) {
                last_read.insert((entry.id.client, key), values);
            } else if let Operation::Put(key, value) = entry.request {
                let seen = last_read.get(&(entry.id.client, key)).cloned().unwrap_or_default();
                puts.insert((key, value), (entry, seen));
            }
        }
        Self(puts)
    }

    fn put(&self, key: u32, value: u64) -> Option<&'a HistoryEntry> {
        self.0.get(&(key, value)).map(|(put, _)| *put)
    }

    /// Returns all values that are superseded by `values`, directly or indirectly. Only `put` operations invoked at or
    /// after `since` are considered.
    fn superseded(&self, key: u32, values: &[u64], since: u64) -> BTreeSet<u64> {
        let (mut found, mut open) = (BTreeSet::new(), values.to_vec());
        while let Some(value) = open.pop() {
            let put = self.0.get(&(key, value)).filter(|(put, _)| put.invoked.order >= since);
            open.extend(put.into_iter().flat_map(|(_, seen)| seen).filter(|it| found.insert(**it)));
        }
        found
    }
}

/// Checks that no acknowledged `put` is lost. After an acknowledged `put`, the same client's next successful `get` of
/// that key must return either the written value or a value that supersedes it. A final `get` must meet this
/// requirement for the writes of all clients.
pub(crate) fn no_lost_write(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    with_unique_values(history, || {
        if history.iter().any(|entry| finals::is_declared(&entry.request)) {
            check_final_state(history, faults_ended, returns_puts)
        } else {
            to_check_result(returns_puts(history, &|_| false))
        }
    })
}

fn returns_puts(history: &[HistoryEntry], is_final: FinalReadFilter<'_>) -> Result<(), Evidence> {
    let puts = PutOperationIndex::of(history);
    // `all` holds the acknowledged puts of each key. `own` holds each client's puts since its last get of the key.
    let mut all: BTreeMap<u32, Vec<(&HistoryEntry, u64)>> = BTreeMap::new();
    let mut own: BTreeMap<(ClientId, u32), Vec<(&HistoryEntry, u64)>> = BTreeMap::new();
    for entry in history {
        if let (Operation::Put(key, value), Some(_)) = (&entry.request, result(entry)) {
            all.entry(*key).or_default().push((entry, *value));
            own.entry((entry.id.client, *key)).or_default().push((entry, *value));
        }
        let Some((key, values)) = read(entry) else { continue };
        let own = own.remove(&(entry.id.client, key)).unwrap_or_default();
        let due = all.get(&key).filter(|_| is_final(entry)).unwrap_or(&own);
        let Some((oldest, _)) = due.first() else { continue };
        let superseded = puts.superseded(key, &values, oldest.invoked.order);
        let is_lost = |value: &u64| !values.contains(value) && !superseded.contains(value);
        if let Some((put, value)) = due.iter().find(|(_, value)| is_lost(value)) {
            return Err(evidence(
                "lost write",
                &format!("{} returns neither {value} nor a value that supersedes it", entry.id),
                &[*put, entry],
            ));
        }
    }
    Ok(())
}

/// Checks that every value returned by a `get` was actually written, appears only once, and is not superseded by
/// another value in the same result.
pub(crate) fn no_stale_sibling(history: &[HistoryEntry]) -> PropertyResult {
    with_unique_values(history, || to_check_result(returns_concurrent_values(history)))
}

fn returns_concurrent_values(history: &[HistoryEntry]) -> Result<(), Evidence> {
    let puts = PutOperationIndex::of(history);
    for (get, (key, values)) in history.iter().filter_map(|entry| Some((entry, read(entry)?))) {
        let mut siblings = BTreeMap::new();
        for &value in &values {
            let wrong = match puts.put(key, value).map(|put| siblings.insert(value, put)) {
                None => "unknown value",
                Some(Some(_)) => "repeated value",
                Some(None) => continue,
            };
            return Err(evidence(wrong, &format!("{} returns {value}", get.id), &[get]));
        }
        let since = siblings.values().map(|put| put.invoked.order).min().unwrap_or_default();
        for (value, newer) in &siblings {
            let superseded = puts.superseded(key, &[*value], since);
            if let Some((stale, older)) = siblings.iter().find(|(it, _)| superseded.contains(it)) {
                return Err(evidence(
                    "stale sibling",
                    &format!(
                        "{} returns {stale} together with {value}, which supersedes \
                     it",
                        get.id
                    ),
                    &[*older, *newer, get],
                ));
            }
        }
    }
    Ok(())
}

/// Checks that all final gets of a key return the same values.
pub(crate) fn same_siblings(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    check_final_state(history, faults_ended, gets_agree)
}

fn gets_agree(history: &[HistoryEntry], is_final: FinalReadFilter<'_>) -> Result<(), Evidence> {
    let mut first = BTreeMap::new();
    for get in history.iter().filter(|entry| is_final(entry)) {
        let Some((key, values)) = read(get) else { continue };
        let values = BTreeSet::from_iter(values);
        let (other, expected) = first.entry(key).or_insert_with(|| (get, values.clone()));
        if *expected != values {
            return Err(evidence(
                "replicas differ",
                &format!("{} and {} return different values for key {key}", other.id, get.id),
                &[*other, get],
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::tests::{NO_FAULTS, history, verdict};
    use super::*;

    fn outcome(result: PropertyResult) -> String {
        match result {
            PropertyResult::Held => verdict(Ok(())),
            PropertyResult::Violated(why) => verdict(Err(why)),
            _ => "unknown".into(),
        }
    }

    /// Builds a history of four puts followed by `get`. The value 8 supersedes 7, 9 supersedes 8, and 5 is concurrent
    /// with all of them.
    fn after_four_puts(get: &str) -> Vec<HistoryEntry> {
        history(&format!(
            "1 0 1 put 0 7 => null; 1 2 3 get 0 => [7]; 1 4 5 put 0 8 => null; 2 6 7 get 0 => [8]; \
             2 8 9 put 0 9 => null; 3 10 11 put 0 5 => null; {get}"
        ))
    }

    #[test]
    fn a_put_stays_until_a_client_that_read_it_puts_another() {
        let verdict_of = |get| outcome(no_lost_write(&after_four_puts(get), NO_FAULTS));
        assert_eq!(verdict_of("4 20 21 get 0 finally => [5,9]"), "holds");
        assert_eq!(verdict_of("4 2000 2001 get 0 finally => [5]"), "lost write");
        assert_eq!(verdict_of("4 20 21 get 0 finally => [5]"), "unknown", "it is too early");
        assert_eq!(verdict_of("4 2000 2001 get 0 finally => [5,8]"), "lost write");
        assert_eq!(verdict_of("4 20 21 get 0 => []"), "holds", "another replica may be behind");
        assert_eq!(verdict_of("3 20 21 get 0 => [9]"), "lost write", "its own put");
    }

    #[test]
    fn siblings_are_concurrent() {
        let verdict_of = |get| outcome(no_stale_sibling(&after_four_puts(get)));
        assert_eq!(verdict_of("4 20 21 get 0 => [5,9]"), "holds");
        assert_eq!(verdict_of("4 20 21 get 0 => [7,9]"), "stale sibling");
        assert_eq!(verdict_of("4 20 21 get 0 => [9,9]"), "repeated value");
        assert_eq!(verdict_of("4 20 21 get 1 => [9]"), "unknown value");
    }

    #[test]
    fn a_repeated_value_is_not_a_violation() {
        let history =
            after_four_puts("4 20 21 put 0 8 => null; 4 2000 2001 get 0 finally => [5,8,9]");
        assert_eq!(outcome(no_stale_sibling(&history)), "unknown");
        assert_eq!(outcome(no_lost_write(&history, NO_FAULTS)), "unknown");
        assert_eq!(outcome(same_siblings(&history, NO_FAULTS)), "holds");
    }

    #[test]
    fn replicas_end_with_the_same_siblings_in_any_order() {
        let verdict_of = |lines| outcome(same_siblings(&history(lines), NO_FAULTS));
        assert_eq!(
            verdict_of("1 0 1 get 0 finally => [5,9]; 2 2 3 get 0 finally => [9,5]"),
            "holds"
        );
        assert_eq!(
            verdict_of("1 0 1 get 0 finally => [5,9]; 2 2 3 get 0 finally => [9]"),
            "replicas differ"
        );
        let early =
            "1 0 1 get 0 finally => []; 1 2 3 put 0 9 => null; 2 2000 2001 get 0 finally => [9]";
        assert_eq!(verdict_of(early), "unknown");
    }
}
