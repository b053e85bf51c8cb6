//! Which reads are final, for the properties about the state at the end of a run.
//!
//! A correct program may lag behind, so a read is only evidence against it if it began after all writes and faults had
//! ended and the nodes had time to converge.

use sim_core::check::Judgement;
use sim_core::history::Outcome;
use sim_core::{Duration, Time};

use super::{Done, result};
use crate::ask::{Ask, When};

/// The least time that nodes get to converge. The exercises allow this much; Maelstrom allows 10 s.
const PAUSE: Duration = Duration::from_secs(1);

/// When the last fault ended; `None` if a fault lasted until the end of the run.
pub(super) type FaultsEnded = Option<Time>;

/// Tells whether a read counts as final.
pub(super) type IsFinal<'a> = &'a dyn Fn(&Done) -> bool;

/// Whether the scenario says that a request is a final read.
pub(super) const fn is_declared(ask: &Ask) -> bool {
    matches!(
        ask,
        Ask::Messages(When::Finally)
            | Ask::Elements(When::Finally)
            | Ask::Count(When::Finally)
            | Ask::Get(_, When::Finally)
    )
}

/// Checks a property of the final state.
///
/// `check` gets the reads to treat as final. If there are none, it must only report violations that need no final read.
/// `example` is a final read of this workload, for the suggested fix.
pub(super) fn check(
    operations: &[&Done],
    faults_ended: FaultsEnded,
    example: &str,
    check: impl Fn(IsFinal<'_>) -> Judgement,
) -> Judgement {
    let is_write = |done: &&Done| !done.asked.is_read() && done.outcome != Outcome::Refused;
    let writes: Vec<&Done> = operations.iter().copied().filter(is_write).collect();
    let is_read = |done: &Done| {
        done.asked.is_read() && !matches!(done.asked, Ask::Assign(_)) && result(done).is_some()
    };
    let reads = || operations.iter().copied().filter(|done| is_read(done));
    let unfinished = |read: &Done| {
        writes.iter().find(|write| write.ended.is_none_or(|end| end.order > read.invoked.order))
    };
    let is_settled = |read: &Done| {
        is_read(read)
            && is_meant_as_final(read, &writes)
            && unfinished(read).is_none()
            && faults_ended.is_some_and(|at| at == Time::ZERO || at + PAUSE <= read.invoked.time)
            && writes.iter().all(|write| has_had_time(write, read))
    };

    let settled = check(&is_settled);
    if matches!(settled, Judgement::Violated(_)) {
        return settled;
    }
    let declared: Vec<&Done> = reads().filter(|read| is_declared(&read.asked)).collect();
    if let Some((read, write)) = declared.iter().find_map(|read| Some((read, unfinished(read)?))) {
        return Judgement::Unknown(format!(
            "the final read {} `{:?}` began before {} `{:?}` had ended; send it at least {PAUSE} after \
             all writes and faults",
            read.id, read.asked, write.id, write.asked
        ));
    }
    if reads().any(is_settled) && declared.iter().all(|read| is_settled(read)) {
        return settled;
    }
    // Any read after the last write can show that the nodes have converged, but not that they never will.
    let is_late = |read: &Done| {
        is_read(read)
            && (declared.is_empty() || is_declared(&read.asked))
            && unfinished(read).is_none()
    };
    let fix = format!("send `{example}` at least {PAUSE} after all writes and faults");
    if !reads().any(is_late) {
        return Judgement::Unknown(format!("no final read succeeded; {fix}"));
    }
    match check(&is_late) {
        Judgement::Violated(_) => Judgement::Unknown(format!(
            "the last reads are out of date, but the nodes may still have been converging; {fix}"
        )),
        other => other,
    }
}

/// A `drain` has no `finally`: it is meant as final if it reads every log that was written.
fn is_meant_as_final(read: &Done, writes: &[&Done]) -> bool {
    match read.asked {
        Ask::Drain(keys) => {
            !writes.iter().any(|it| matches!(it.asked, Ask::Send(key, _) if key >= keys))
        }
        _ => is_declared(&read.asked),
    }
}

/// The pause starts when a write is acknowledged or, if it never is, when it was sent.
fn has_had_time(write: &Done, read: &Done) -> bool {
    let acknowledged = write.ended.filter(|_| result(write).is_some());
    acknowledged.unwrap_or(write.invoked).time + PAUSE <= read.invoked.time
}
