//! Handles timestamp ties within a process. A tie occurs when an operation returns and the process's next operation is
//! invoked at the same timestamp.
//!
//! The parsers treat all events with equal timestamps as concurrent, which loses the order of operations within a
//! process. This module restores that order.
//!
//! If several processes have a tie at the same timestamp, restoring their order also imposes an arbitrary order between
//! those processes. If the history then passes, the result is still valid. A violation, however, might be caused by the
//! arbitrary order. To confirm a violation, the history is checked again with the order restored for only one process
//! at a time.

use std::collections::BTreeMap;

use super::CheckReport;
use crate::{Call, HistoryError, RecordedHistory, Verdict};

type CheckFn<'a> = &'a dyn Fn(&mut RecordedHistory) -> Result<CheckReport, HistoryError>;

/// The maximum number of processes to try individually when confirming a violation.
const MAX_PROCESSES: usize = 64;

/// Restores the order of tied operations within each process, and then checks the history by calling `run`.
pub(super) fn check(
    history: &mut RecordedHistory,
    run: CheckFn<'_>,
) -> Result<CheckReport, HistoryError> {
    let mut last: Vec<Option<usize>> = vec![None; history.processes.len()];
    let mut touching: Vec<[usize; 2]> = Vec::new();
    for (index, call) in history.calls.iter().enumerate().filter(|_| history.has_times) {
        let before = last[call.process as usize].replace(index);
        let overlaps = |before: &usize| history.calls[*before].ended > Some(call.invoked);
        touching.extend(before.filter(overlaps).map(|before| [before, index]));
    }
    if touching.is_empty() {
        return run(history);
    }
    let text =
        "operations with equal timestamps are concurrent, unless they belong to the same process";
    let (calls, is_exact) = separated(&history.calls, &touching);
    let mut ordered = history.with_calls(Some(calls), run)?.assuming("equal_times", text);
    let Verdict::Violated(found) = &ordered.verdict else { return Ok(ordered) };
    if is_exact {
        return Ok(ordered);
    }
    let mut processes: BTreeMap<u32, Vec<[usize; 2]>> = BTreeMap::new();
    for pair in touching {
        processes.entry(history.calls[pair[0]].process).or_default().push(pair);
    }
    // Try the processes that appear in the counterexample first, since they are the most likely to confirm the
    // violation.
    let mut processes: Vec<_> = processes.into_iter().collect();
    processes.sort_by_cached_key(|(process, _)| {
        let name = history.symbols.text(history.processes[*process as usize]);
        found.operations.iter().all(|operation| operation.process != name)
    });
    for (_, pairs) in processes.iter().take(MAX_PROCESSES) {
        let (calls, _) = separated(&history.calls, pairs);
        let checked = history.with_calls(Some(calls), run)?;
        match checked.verdict {
            Verdict::Violated(_) => return Ok(checked.assuming("equal_times", text)),
            Verdict::Exhausted => break,
            _ => {}
        }
    }
    let why = "the verdict depends on the order of events that have equal timestamps. Record the history with a finer clock, \
               or number its events (invoked_order and ended_order, or :index)";
    ordered.verdict = Verdict::Unknown(why.to_owned());
    Ok(ordered)
}

/// Returns a copy of `calls` with the events renumbered, so that the first call of each pair in `pairs` returns before
/// the second is invoked. Also returns whether this was possible without imposing an order on any other concurrent
/// calls.
fn separated(calls: &[Call], pairs: &[[usize; 2]]) -> (Vec<Call>, bool) {
    let mut events: Vec<(u64, bool, usize)> = Vec::with_capacity(2 * calls.len());
    for (index, call) in calls.iter().enumerate() {
        events.push((call.invoked, false, index));
        events.extend(call.ended.map(|ended| (ended, true, index)));
    }
    events.sort_unstable();
    // Divide the events into blocks, each consisting of consecutive invocations followed by consecutive returns. Events
    // that had the same timestamp end up in the same block.
    let mut blocks = vec![[0; 2]; calls.len()];
    let (mut block, mut was_return) = (0_usize, false);
    for &(_, is_return, index) in &events {
        block += usize::from(was_return && !is_return);
        was_return = is_return;
        blocks[index][usize::from(is_return)] = block;
    }
    let mut is_moved = vec![[false; 2]; calls.len()];
    let mut owners: BTreeMap<usize, u32> = BTreeMap::new();
    let mut is_exact = true;
    for &[first, second] in pairs.iter().filter(|[one, next]| blocks[*one][1] == blocks[*next][0]) {
        (is_moved[first][1], is_moved[second][0]) = (true, true);
        let process = calls[first].process;
        is_exact &= *owners.entry(blocks[first][1]).or_insert(process) == process;
    }
    // Within each block, place the events that are being reordered after all other invocations and before all other
    // returns. This keeps their calls concurrent with the other calls in the block.
    events.sort_by_key(|&(_, is_return, index)| {
        let end = usize::from(is_return);
        match is_moved[index][end] {
            true => (blocks[index][end], 1, index, is_return),
            false => (blocks[index][end], 2 * end, 0, false),
        }
    });
    let mut calls = calls.to_vec();
    for (moment, (_, is_return, index)) in (1..).zip(events) {
        let call = &mut calls[index];
        if is_return { call.ended = Some(moment) } else { call.invoked = moment }
    }
    calls.sort_by_key(|call| call.invoked);
    (calls, is_exact)
}
