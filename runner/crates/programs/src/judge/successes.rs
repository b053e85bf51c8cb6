//! Finds kinds of requests that never succeed. Such a run says nothing about them, and Jepsen's `stats` checker makes
//! Maelstrom reject it.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Done, result};
use crate::ask::Ask;

/// Fewer failures than this prove nothing: a script may send a request into a partition on purpose.
const ATTEMPTS: usize = 3;

/// Names a kind of request that was tried several times and never succeeded.
pub(super) fn missing(operations: &[&Done]) -> Option<String> {
    // For each type of request, the number that failed or are still waiting; `None` after a success.
    let mut kinds: BTreeMap<String, Option<usize>> = BTreeMap::new();
    for done in operations {
        let kind = Value::from(&done.asked)["type"].as_str().unwrap_or_default().to_owned();
        let failures = kinds.entry(kind).or_insert(Some(0));
        *failures = failures
            .filter(|_| result(done).is_none())
            .map(|count| count + usize::from(could_succeed(done, operations)));
    }
    let (kind, _) = kinds.iter().find(|(_, failures)| failures.is_some_and(|it| it >= ATTEMPTS))?;
    Some(format!(
        "no `{kind}` request succeeded; replay the seed to see how the nodes handled these requests"
    ))
}

/// A correct store refuses most random `cas` requests, so only those count that expect the last acknowledged value.
fn could_succeed(done: &Done, operations: &[&Done]) -> bool {
    let Ask::Cas(key, expected, _) = done.asked else { return true };
    let written = operations.iter().filter_map(|write| match (&write.asked, write.ended) {
        (Ask::Write(to, value), Some(end)) if *to == key && result(write).is_some() => {
            (end.order < done.invoked.order).then_some((end.order, *value))
        }
        _ => None,
    });
    written.max().is_some_and(|(_, value)| value == expected)
}
