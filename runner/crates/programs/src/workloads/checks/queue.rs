//! The queue workload: each acknowledged element is delivered at least once, at the latest by a final drain.
//!
//! Jepsen assumes that a dequeue with an unknown outcome removed nothing, but here it may be only the reply that was
//! lost. Such a dequeue therefore accounts for one missing element, provided that it could have taken that element.

use std::collections::BTreeMap;

use serde_json::Value;
use sim_core::history::Outcome;
use sim_core::internal::check::workload::Anomaly;
use sim_core::internal::history::RequestDelivery;
use sim_core::report::{Evidence, PropertyResult, ReasonKind};
use sim_core::{RequestId, Time};

use super::finals::{LastFaultEnd, PAUSE};
use super::workloads::{check_relevant, run, workload};
use super::{HistoryEntry, evidence, result};
use crate::workloads::operation::Operation::{self, Server};
use crate::workloads::operation::ServerOperation::{self, Dequeue, Drain, Enqueue};

/// How many lost elements a report lists.
const LISTED_ELEMENTS: usize = 5;

/// Returns when a node received a request, or `None` if none did.
type DeliveryLookup<'a> = &'a dyn Fn(RequestId) -> Option<RequestDelivery>;

pub(super) fn no_lost_messages(
    history: &[HistoryEntry],
    faults_ended: LastFaultEnd,
    delivery: DeliveryLookup<'_>,
) -> PropertyResult {
    let is_relevant =
        |operation: &Operation| matches!(operation, Server(Enqueue(_) | Dequeue | Drain));
    check_relevant(history, is_relevant, |operations| {
        let is_proven = |anomaly| !matches!(anomaly, Anomaly::LeftBehind { .. });
        let checked = run(operations, workload("total-queue"), &|_| false, &is_proven);
        if matches!(checked, PropertyResult::Violated(_)) {
            return checked;
        }
        let Some(drain) = final_drain(operations, faults_ended) else {
            return without_drain(operations);
        };
        let missing = missing_elements(operations);
        if missing.is_empty() {
            return checked;
        }
        let first_enqueues = acknowledged(operations).rev().collect();
        DrainedQueue { operations, first_enqueues, drain, delivery }.explain(&missing, faults_ended)
    })
}

/// Returns the first drain that had to find all remaining elements, or else the last one that succeeded.
fn final_drain<'a>(
    operations: &[&'a HistoryEntry],
    faults_ended: LastFaultEnd,
) -> Option<&'a HistoryEntry> {
    let drains = || {
        operations.iter().copied().filter(|it| it.request == Server(Drain) && result(it).is_some())
    };
    let last = acknowledged(operations).map(|(_, enqueue)| enqueue).max_by_key(|it| it.ended);
    drains()
        .find(|drain| last.is_none_or(|enqueue| is_overdue(enqueue, drain, faults_ended)))
        .or_else(|| drains().next_back())
}

/// Whether the nodes had time to converge between `enqueue` and `drain`.
fn is_overdue(enqueue: &HistoryEntry, drain: &HistoryEntry, faults_ended: LastFaultEnd) -> bool {
    let has_settled = |at: Time| at + PAUSE <= drain.invoked.time;
    enqueue.ended.is_some_and(|end| has_settled(end.time))
        && faults_ended.is_some_and(|at| at == Time::ZERO || has_settled(at))
}

fn without_drain(operations: &[&HistoryEntry]) -> PropertyResult {
    match operations.iter().rfind(|entry| entry.request == Server(Drain)) {
        Some(drain) => PropertyResult::not_checked(
            ReasonKind::NoProgress,
            format!("every drain failed, most recently {}; the replay shows its reply", drain.id),
        ),
        None => needs_drain("the queue was never drained"),
    }
}

fn needs_drain(why: &str) -> PropertyResult {
    PropertyResult::not_checked(
        ReasonKind::NothingToCheck,
        format!(
            "{why}; add `do: drain` to `script`, at least {PAUSE} after all requests and faults"
        ),
    )
}

/// Returns the acknowledged enqueues with their elements.
fn acknowledged<'a>(
    operations: &[&'a HistoryEntry],
) -> impl DoubleEndedIterator<Item = (u64, &'a HistoryEntry)> {
    operations.iter().filter_map(|entry| match entry.request {
        Server(Enqueue(element)) => result(entry).map(|_| (element, *entry)),
        _ => None,
    })
}

/// Returns the elements in the reply to a dequeue or a drain.
fn returned(entry: &HistoryEntry) -> impl Iterator<Item = u64> {
    let values = match result(entry) {
        Some(Value::Array(values)) => values.as_slice(),
        Some(value) => std::slice::from_ref(value),
        None => &[],
    };
    values.iter().filter_map(Value::as_u64)
}

/// Returns the acknowledged enqueues whose elements no reply contained.
fn missing_elements<'a>(operations: &[&'a HistoryEntry]) -> Vec<&'a HistoryEntry> {
    let mut counts: BTreeMap<u64, i64> = BTreeMap::new();
    for element in operations.iter().flat_map(|entry| returned(entry)) {
        *counts.entry(element).or_default() += 1;
    }
    // An element can be enqueued several times, and each delivery accounts for only one of them.
    let mut missing = Vec::new();
    for (element, enqueue) in acknowledged(operations) {
        let left = counts.entry(element).or_default();
        *left -= 1;
        missing.extend((*left < 0).then_some(enqueue));
    }
    missing
}

/// A history with its final drain.
struct DrainedQueue<'a> {
    operations: &'a [&'a HistoryEntry],
    /// The first acknowledged enqueue of each element. Equal elements cannot be told apart, so it represents them all.
    first_enqueues: BTreeMap<u64, &'a HistoryEntry>,
    drain: &'a HistoryEntry,
    delivery: DeliveryLookup<'a>,
}

impl<'a> DrainedQueue<'a> {
    /// Decides whether the `missing` elements are lost.
    fn explain(&self, missing: &[&'a HistoryEntry], faults_ended: LastFaultEnd) -> PropertyResult {
        let mut overdue = missing.to_vec();
        overdue.retain(|enqueue| is_overdue(enqueue, self.drain, faults_ended));
        let is_drain_early = overdue.len() < missing.len();

        // A violation needs proof, so it allows for a request that its node forwarded before it crashed.
        let drained_until = self.deadlines(Drain, |it| it.cluster_crashed).pop();
        overdue.retain(|enqueue| drained_until.is_none_or(|until| until < self.since(enqueue)));
        let lost = self.unmatched(&overdue, |it| it.cluster_crashed);
        if !lost.is_empty() {
            return self.loss(&lost, missing.len()).into();
        }
        if is_drain_early {
            return needs_drain("the last drain was too early");
        }
        if self.unmatched(missing, |it| it.node_crashed).is_empty() && !self.breaks_order(missing) {
            return PropertyResult::Held;
        }
        PropertyResult::not_checked(
            ReasonKind::Undecided,
            "acknowledged elements are missing, but requests without a reply may have removed them; to decide, \
             leave `dequeue` out of `clients.mix`, and make `clients.timeout` long enough for a drain",
        )
    }

    /// Returns the earliest time at which the element of `enqueue` can have been in the queue.
    fn since(&self, enqueue: &HistoryEntry) -> Time {
        let Server(Enqueue(element)) = enqueue.request else {
            unreachable!("only enqueues go missing")
        };
        self.first_enqueues[&element].invoked.time
    }

    /// Returns, in ascending order, until when each request of this `kind` with an unknown result could take elements.
    fn deadlines(
        &self,
        kind: ServerOperation,
        erased: fn(RequestDelivery) -> Option<Time>,
    ) -> Vec<Time> {
        let end = self.drain.ended.expect("the drain succeeded");
        let mut deadlines: Vec<Time> = self
            .operations
            .iter()
            .filter(|it| it.request == Server(kind) && it.invoked < end)
            .filter(|it| it.outcome != Outcome::Refused && result(it).is_none())
            .filter_map(|it| (self.delivery)(it.id))
            .filter(|delivery| delivery.received <= end.time)
            .map(|delivery| erased(delivery).unwrap_or(end.time))
            .collect();
        deadlines.sort_unstable();
        deadlines
    }

    /// Matches elements with the unknown dequeues that could have taken them, and returns the rest, oldest first.
    fn unmatched(
        &self,
        missing: &[&'a HistoryEntry],
        erased: fn(RequestDelivery) -> Option<Time>,
    ) -> Vec<&'a HistoryEntry> {
        let mut rest = missing.to_vec();
        rest.sort_by_key(|enqueue| self.since(enqueue));
        // A dequeue that ended too early for one element also did for all newer ones, so a greedy matching is maximal.
        let mut deadlines = self.deadlines(Dequeue, erased).into_iter();
        rest.retain(|enqueue| !deadlines.any(|until| self.since(enqueue) <= until));
        rest
    }

    /// Whether the drain is in FIFO order, and yet contains an element that is older than a missing one. A dequeue would
    /// have taken the older one first. This is not proof of a loss, because the property does not require any order.
    fn breaks_order(&self, missing: &[&HistoryEntry]) -> bool {
        let drained: Vec<&HistoryEntry> =
            returned(self.drain).filter_map(|it| self.first_enqueues.get(&it).copied()).collect();
        let is_before = |enqueue: &HistoryEntry, at| enqueue.ended.is_some_and(|end| end.time < at);
        let newest = missing.iter().map(|enqueue| self.since(enqueue)).max().unwrap_or(Time::ZERO);
        drained.len() > 1
            && drained.is_sorted_by(|one, next| !is_before(next, one.invoked.time))
            && drained.iter().any(|enqueue| is_before(enqueue, newest))
    }

    fn loss(&self, lost: &[&HistoryEntry], missing: usize) -> Evidence {
        let mut details = format!(
            "{} drained the queue, but {missing} of {} acknowledged elements {} never delivered",
            self.drain.id,
            acknowledged(self.operations).count(),
            if missing == 1 { "was" } else { "were" },
        );
        if lost.len() < missing {
            let excused = missing - lost.len();
            details += &format!("; an early drain or lost replies explain at most {excused}");
        }
        let listed = &lost[..lost.len().min(LISTED_ELEMENTS)];
        if listed.len() < lost.len() {
            details += "; the oldest are:";
        }
        let mut evidence = evidence("lost element", &details, listed);
        evidence.requests.push(self.drain.id);
        evidence
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;

    use super::super::tests::{NO_FAULTS, history};
    use super::*;

    /// Checks a history that starts with two enqueues. The requests of client 2 reach no node, and the node of client 3
    /// crashes at 10 ms. For client 4, the whole cluster crashes then.
    fn check(rest: &str) -> PropertyResult {
        let history = history(&format!("1 0 1 enqueue 7 => null; 1 2 3 enqueue 8 => null; {rest}"));
        no_lost_messages(&history, NO_FAULTS, &|id| {
            let crash = Time::ZERO + Duration::from_millis(10);
            let mut delivery = RequestDelivery::default();
            delivery.node_crashed = (id.client.0 >= 3).then_some(crash);
            delivery.cluster_crashed = (id.client.0 == 4).then_some(crash);
            (id.client.0 != 2).then_some(delivery)
        })
    }

    fn assert_all(cases: &[(&str, &str)]) {
        for (rest, expected) in cases {
            let found = match check(rest) {
                PropertyResult::Violated(_) => "Violated".into(),
                PropertyResult::NotChecked(why) => format!("{:?}", why.kind),
                other => format!("{other:?}"),
            };
            assert_eq!(found, *expected, "{rest}");
        }
    }

    #[test]
    fn every_acknowledged_element_is_delivered() {
        assert_all(&[
            ("1 4 5 dequeue => 7; 1 2000 2001 drain => [7,8]", "Held"),
            ("1 2000 2001 drain => [8]", "Violated"),
            ("1 2000 2001 drain => [7,8,9]", "Violated"),
            ("1 4 5 enqueue 7 => null; 1 2000 2001 drain => [7,8,7]", "Held"),
            ("1 4 5 enqueue 7 => null; 1 2000 2001 drain => [7,8]", "Violated"),
        ]);
    }

    #[test]
    fn an_unknown_dequeue_excuses_one_element_that_it_could_have_taken() {
        let then_9 = |client, drained| {
            format!(
                "{client} 4 5 dequeue => unknown; 1 20 21 enqueue 9 => null; 1 2000 2001 drain => {drained}"
            )
        };
        assert_all(&[
            (&then_9(1, "[8,9]"), "Held"),
            (&then_9(1, "[9]"), "Violated"),
            (&then_9(2, "[8,9]"), "Violated"),
            (&then_9(4, "[8,9]"), "Held"),
            (&then_9(4, "[8,7]"), "Violated"),
            (&then_9(3, "[8,7]"), "Undecided"),
            (&then_9(1, "[8,7]"), "Held"),
            (&then_9(1, "[7,8]"), "Undecided"),
            (
                "4 4 5 dequeue => unknown; 1 20 21 enqueue 7 => null; 1 2000 2001 drain => [8,7]",
                "Held",
            ),
            (
                "1 2000 2001 drain => [8]; 1 2002 2003 dequeue => unknown; 1 2004 2005 drain => []",
                "Violated",
            ),
        ]);
    }

    #[test]
    fn a_failed_drain_differs_from_a_missing_or_early_one() {
        assert_all(&[
            ("1 4 5 dequeue => 7", "NothingToCheck"),
            ("1 4 5 drain => [8]", "NothingToCheck"),
            ("1 2000 2001 drain => [7,8]; 1 2002 2003 enqueue 9 => null", "NothingToCheck"),
            ("1 4 5 drain => [8]; 1 2000 2001 drain => [7]", "Held"),
            ("1 2000 2001 drain => unknown", "NoProgress"),
            ("1 4 5 drain => unknown; 1 2000 2001 drain => []", "Undecided"),
            ("2 4 5 drain => unknown; 1 2000 2001 drain => []", "Violated"),
        ]);
    }

    #[test]
    fn a_report_counts_the_lost_elements_and_leaves_out_the_drained_ones() {
        let found = check("1 4 5 enqueue 9 => null; 1 2000 2001 drain => [9]");
        let PropertyResult::Violated(evidence) = found else { panic!("{found:?}") };
        assert_eq!(
            evidence.text,
            "lost element: c2#4 drained the queue, but 2 of 3 acknowledged elements were never delivered\
             \n  c2#1 enqueue 7: ok\n  c2#2 enqueue 8: ok"
        );
    }
}
