//! Decides which reads count as *final*, meaning that they can be used to check the state at the end of a run.
//!
//! An eventually consistent program may return stale data. A stale read is therefore only a violation if it began after
//! all writes and faults had ended, and after the nodes had time to converge.

use std::collections::BTreeMap;

use sim_core::history::Outcome;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_core::{Duration, Time};

use super::{HistoryEntry, result};
use crate::workloads::operation::{Operation, ReadPhase};

/// How long nodes must be given to converge before a read counts as final. This matches the wait in the `sim learn`
/// exercises. For comparison, Maelstrom waits 10 s.
pub(super) const PAUSE: Duration = Duration::from_secs(1);

/// When the last fault ended; `None` if a fault lasted until the end of the run.
pub(super) type LastFaultEnd = Option<Time>;

/// A predicate for whether a read counts as final.
pub(super) type FinalReadFilter<'a> = &'a dyn Fn(&HistoryEntry) -> bool;

/// Returns whether the scenario explicitly marks this operation as a final read.
pub(super) const fn is_declared(operation: &Operation) -> bool {
    matches!(
        operation,
        Operation::Messages(ReadPhase::Finally)
            | Operation::Elements(ReadPhase::Finally)
            | Operation::Count(ReadPhase::Finally)
            | Operation::Get(_, ReadPhase::Finally)
    )
}

/// Checks a property of the final state.
///
/// The `check` callback receives a predicate that identifies the final reads. If no read matches, the callback must
/// only report violations that can be established without a final read. `example` shows how to write a final read for
/// this workload, and is used in error messages.
pub(super) fn check(
    operations: &[&HistoryEntry],
    faults_ended: LastFaultEnd,
    example: &str,
    check: impl Fn(FinalReadFilter<'_>) -> PropertyResult,
) -> PropertyResult {
    let is_write =
        |entry: &&HistoryEntry| !entry.request.is_read() && entry.outcome != Outcome::Refused;
    let writes: Vec<&HistoryEntry> = operations.iter().copied().filter(is_write).collect();
    let is_read = |entry: &HistoryEntry| {
        entry.request.is_read()
            && !matches!(entry.request, Operation::Assign(_))
            && result(entry).is_some()
    };
    let reads = || operations.iter().copied().filter(|entry| is_read(entry));
    let unfinished = |read: &HistoryEntry| {
        writes.iter().find(|write| write.ended.is_none_or(|end| end.order > read.invoked.order))
    };
    let is_settled = |read: &HistoryEntry| {
        is_read(read)
            && is_meant_as_final(read, &writes)
            && unfinished(read).is_none()
            && faults_ended.is_some_and(|at| at == Time::ZERO || at + PAUSE <= read.invoked.time)
            && writes.iter().all(|write| has_had_time(write, read))
    };

    let settled = check(&is_settled);
    if matches!(settled, PropertyResult::Violated(_)) {
        return settled;
    }
    // A swarm leaves some operations out of some runs. No later read could decide such a run, but other runs can.
    if writes.is_empty() && matches!(settled, PropertyResult::NotChecked(_)) {
        return PropertyResult::not_checked(ReasonKind::NothingToCheck, "no write was sent");
    }
    let declared: Vec<&HistoryEntry> = reads().filter(|read| is_declared(&read.request)).collect();
    if let Some((read, write)) = declared.iter().find_map(|read| Some((read, unfinished(read)?))) {
        return PropertyResult::not_checked(
            ReasonKind::Precondition,
            format!(
                "the final read {} `{:?}` began before {} `{:?}` had ended; send it at least {PAUSE} after \
             all writes and faults",
                read.id, read.request, write.id, write.request
            ),
        );
    }
    if reads().any(is_settled) && declared.iter().all(|read| is_settled(read)) {
        return settled;
    }
    // The reads began before the nodes had enough time to converge, so fall back to the reads that followed the last
    // write. If these reads are up to date, the check passes. If they are stale, the result is inconclusive, because
    // the nodes might have converged later. The ending repeats its reads until they have, so each one replaces the
    // same client's previous one.
    let reader = |read: &HistoryEntry| match read.request {
        Operation::Get(key, _) => (read.id.client, key),
        _ => (read.id.client, 0),
    };
    let latest: BTreeMap<_, _> = reads().map(|read| (reader(read), read.id)).collect();
    let is_late = |read: &HistoryEntry| {
        is_read(read)
            && (declared.is_empty() && latest[&reader(read)] == read.id
                || is_declared(&read.request))
            && unfinished(read).is_none()
    };
    let fix = format!("send `{example}` at least {PAUSE} after all writes and faults");
    if !reads().any(is_late) {
        let was_sent = operations.iter().any(|entry| is_declared(&entry.request));
        let fix = if was_sent { "the replay shows how the nodes replied" } else { &fix };
        return PropertyResult::not_checked(
            ReasonKind::NoProgress,
            format!("no final read succeeded; {fix}"),
        );
    }
    match check(&is_late) {
        PropertyResult::Violated(_) => PropertyResult::not_checked(
            ReasonKind::Precondition,
            format!(
                "the last reads are out of date, but the nodes may still have been converging; {fix}"
            ),
        ),
        other => other,
    }
}

/// Returns whether a read is meant to observe the final state. A `drain` cannot be marked `finally`, so it counts as
/// final if it reads every log that was written to.
fn is_meant_as_final(read: &HistoryEntry, writes: &[&HistoryEntry]) -> bool {
    match read.request {
        Operation::Drain(keys) => {
            !writes.iter().any(|it| matches!(it.request, Operation::Send(key, _) if key >= keys))
        }
        _ => is_declared(&read.request),
    }
}

/// Returns whether `read` began at least [`PAUSE`] after `write` was acknowledged. If the write was never acknowledged,
/// its invocation time is used instead.
fn has_had_time(write: &HistoryEntry, read: &HistoryEntry) -> bool {
    let acknowledged = write.ended.filter(|_| result(write).is_some());
    acknowledged.unwrap_or(write.invoked).time + PAUSE <= read.invoked.time
}

#[cfg(test)]
mod tests {
    use super::super::tests::{NO_FAULTS, history};
    use super::super::workloads::right_sum;

    #[test]
    fn the_requests_of_an_ending_neither_cause_nor_hide_a_stale_read() {
        for (rest, expected) in [
            ("2 2 3 count => 0; 2 500 501 count => 2", "Held"),
            ("2 2 3 count => 0; 3 500 501 count => 2", "NotChecked"),
            ("2 2 3 count finally => 0; 2 500 501 count => 2", "NotChecked"),
            ("2 2000 2001 count finally => 2; 3 2002 2003 add 1 => null", "NotChecked"),
            ("3 2000 2001 add 1 => null; 2 2002 2003 count finally => 2", "NotChecked"),
        ] {
            let found = right_sum(&history(&format!("1 0 1 add 2 => null; {rest}")), NO_FAULTS);
            assert!(format!("{found:?}").starts_with(expected), "{rest}: {found:?}");
        }
    }
}
