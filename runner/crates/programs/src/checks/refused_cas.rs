//! Detects a store that refuses every `cas`.
//!
//! The linearizability checker ignores a refused `cas`, and the evidence rule of a sweep counts it as an answer, so
//! neither would notice.

use sim_core::history::Outcome;

use super::{HistoryEntry, result};
use crate::operation::Operation;

/// The number of needless refusals that is too many to be explained by concurrent writes.
const REFUSALS: usize = 3;

/// Whether no `cas` succeeded, although several of the refused ones expected the right value.
pub(super) fn is_always_refused(operations: &[&HistoryEntry]) -> bool {
    let requests = || operations.iter().filter(|entry| matches!(entry.asked, Operation::Cas(..)));
    let refused = requests().filter(|entry| entry.outcome == Outcome::Refused);
    requests().all(|entry| result(entry).is_none())
        && refused.filter(|entry| could_succeed(entry, operations)).nth(REFUSALS - 1).is_some()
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
