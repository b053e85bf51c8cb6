//! The queue workload: each acknowledged element is delivered at least once, at the latest by a final drain.

use std::collections::BTreeMap;

use serde_json::Value;
use sim_core::Time;
use sim_core::check::workload::Anomaly;
use sim_core::history::Outcome;
use sim_core::report::{PropertyResult, ReasonKind};

use super::finals::{LastFaultEnd, PAUSE};
use super::workloads::{check_relevant, run, workload};
use super::{HistoryEntry, result};
use crate::operation::Operation::{self, Server};
use crate::operation::ServerOperation::{Dequeue, Drain, Enqueue};

pub(super) fn no_lost_messages(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
) -> PropertyResult {
    let is_relevant =
        |operation: &Operation| matches!(operation, Server(Enqueue(_) | Dequeue | Drain));
    check_relevant(history, is_relevant, |operations| {
        let doubt = doubt(operations, faults_ended);
        let checked = run(operations, workload("total-queue"), &|_| false, &|anomaly| {
            doubt.is_none() || !matches!(anomaly, Anomaly::LeftBehind { .. })
        });
        match (checked, doubt) {
            (checked @ PropertyResult::Violated(_), _) | (checked, None) => checked,
            (_, Some(doubt)) => PropertyResult::not_checked(ReasonKind::NothingToCheck, doubt),
        }
    })
}

/// Returns why the history cannot show whether an element was lost.
fn doubt(operations: &[&HistoryEntry], faults_ended: LastFaultEnd) -> Option<String> {
    let successes = || operations.iter().filter_map(|entry| Some((*entry, result(entry)?)));
    let fix =
        format!("add `do: drain` to `script`, at least {PAUSE} after all requests and faults");
    let Some((drain, _)) = successes().rfind(|(entry, _)| entry.asked == Server(Drain)) else {
        return Some(format!("no drain succeeded; {fix}"));
    };
    let mut deliveries: BTreeMap<u64, i64> = BTreeMap::new();
    successes()
        .flat_map(|(_, value)| {
            value.as_array().map_or_else(|| std::slice::from_ref(value), Vec::as_slice)
        })
        .filter_map(Value::as_u64)
        .for_each(|element| *deliveries.entry(element).or_default() += 1);
    // An element can be enqueued several times, and each delivery accounts for only one of them.
    let missing = successes().filter(|(entry, _)| {
        let Server(Enqueue(element)) = entry.asked else { return false };
        let left = deliveries.entry(element).or_default();
        *left -= 1;
        *left < 0
    });
    let (overdue, recent): (Vec<_>, Vec<_>) = missing.partition(|(entry, _)| {
        entry.ended.is_some_and(|end| end.time + PAUSE <= drain.invoked.time)
    });
    if overdue.is_empty() && recent.is_empty() {
        return None;
    }
    let is_calm =
        faults_ended.is_some_and(|at| at == Time::ZERO || at + PAUSE <= drain.invoked.time);
    if overdue.is_empty() || !is_calm {
        return Some(format!("the last drain was too early; {fix}"));
    }
    // Jepsen assumes that such a request removed nothing, but here it may be only the reply that was lost.
    let unknown = |kind| {
        operations
            .iter()
            .filter(|it| it.asked == Server(kind) && it.outcome == Outcome::Unknown)
            .count()
    };
    (unknown(Drain) > 0 || unknown(Dequeue) >= overdue.len())
        .then(|| "requests without a reply may have removed the missing elements".into())
}

#[cfg(test)]
mod tests {
    use super::super::tests::{NO_FAULTS, history};
    use super::*;

    #[test]
    fn an_element_is_lost_only_if_nothing_can_have_removed_it() {
        for (rest, expected) in [
            ("1 4 5 dequeue => 7; 1 2000 2001 drain => [7,8]", "Held"),
            ("1 2000 2001 drain => [8]", "Violated"),
            ("1 2000 2001 drain => [7,8,9]", "Violated"),
            ("1 4 5 dequeue => unknown; 1 2000 2001 drain => []", "Violated"),
            ("1 4 5 dequeue => unknown; 1 2000 2001 drain => [8]", "NotChecked"),
            ("1 4 5 drain => unknown; 1 2000 2001 drain => []", "NotChecked"),
            ("1 4 5 enqueue 7 => null; 1 2000 2001 drain => [7,8,7]", "Held"),
            ("1 4 5 enqueue 7 => null; 1 2000 2001 drain => [7,8]", "Violated"),
            (
                "1 4 5 enqueue 7 => null; 1 6 7 dequeue => unknown; 1 2000 2001 drain => [8,7]",
                "NotChecked",
            ),
            ("1 4 5 drain => [8]", "NotChecked"),
            ("1 4 5 dequeue => 7", "NotChecked"),
        ] {
            let history =
                history(&format!("1 0 1 enqueue 7 => null; 1 2 3 enqueue 8 => null; {rest}"));
            let found = format!("{:?}", no_lost_messages(&history, NO_FAULTS));
            assert!(found.starts_with(expected), "{rest}: {found}");
        }
    }
}
