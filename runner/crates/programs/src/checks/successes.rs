//! Detects request types that never succeed in a run. Such a run has not tested those requests, so it must not pass.
//! Maelstrom applies the same rule through Jepsen's `stats` checker.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{HistoryEntry, result};
use crate::operation::Operation;

/// The number of failed attempts needed before a request type is reported. Fewer are tolerated, because a test may
/// deliberately send a request during a partition.
const ATTEMPTS: usize = 3;

/// Returns an error message if some request type was tried several times and never succeeded.
pub(super) fn missing(operations: &[&HistoryEntry]) -> Option<String> {
    // For each type of request, the number that failed or are still waiting; `None` after a success.
    let mut kinds: BTreeMap<String, Option<usize>> = BTreeMap::new();
    for entry in operations {
        let kind = Value::from(&entry.asked)["type"].as_str().unwrap_or_default().to_owned();
        let failures = kinds.entry(kind).or_insert(Some(0));
        *failures = failures
            .filter(|_| result(entry).is_none())
            .map(|count| count + usize::from(could_succeed(entry, operations)));
    }
    let (kind, _) = kinds.iter().find(|(_, failures)| failures.is_some_and(|it| it >= ATTEMPTS))?;
    Some(format!(
        "no `{kind}` request succeeded; replay the seed to see how the nodes handled these requests"
    ))
}

/// Returns whether a correct store could have accepted the request. Most random `cas` requests fail, so one only counts
/// if it expects the last acknowledged value.
fn could_succeed(entry: &HistoryEntry, operations: &[&HistoryEntry]) -> bool {
    let Operation::Cas(key, expected, _) = entry.asked else { return true };
    let written = operations.iter().filter_map(|write| match (&write.asked, write.ended) {
        (Operation::Write(to, value), Some(end)) if *to == key && result(write).is_some() => {
            (end.order < entry.invoked.order).then_some((end.order, *value))
        }
        _ => None,
    });
    written.max().is_some_and(|(_, value)| value == expected)
}
