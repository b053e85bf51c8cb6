//! Detects request types that never succeed in a run. Such a run has not tested those requests, so it must not pass.
//! Maelstrom applies the same rule through Jepsen's `stats` checker.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{HistoryEntry, result};
use crate::operation::Operation;

/// The minimum number of failed attempts before a request type is reported as never succeeding. A smaller number of
/// failures is tolerated, because a test may deliberately send a request during a partition.
const ATTEMPTS: usize = 3;

/// Returns an error message if some request type was tried several times and never succeeded.
pub(super) fn missing(operations: &[&HistoryEntry]) -> Option<String> {
    // Maps each request type to the number of its requests that could have succeeded but did not, or to `None` once any
    // request of that type has succeeded.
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

/// Returns whether a correct store could have accepted the request. Most random `cas` requests are supposed to fail, so
/// this is only true of a `cas` whose expected value is the last value that was successfully written.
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
