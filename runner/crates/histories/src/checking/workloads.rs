//! Infers facts that the checkers need but that a recorded history does not state: a bank's total balance, which reads
//! observe the final state, and whether any client tried to read an element that appears to be lost.

use std::collections::BTreeMap;

use sim_core::internal::check::workload::Anomaly;

use super::{CheckReport, CheckSettings, abbreviated_list};
use crate::symbols::Symbol;
use crate::workloads::{InitialState, Workload, WorkloadFindings};
use crate::{
    Call, CallAnnotation, CallResult, HistoryError, Model, Outcome, RecordedHistory, Verdict,
};

/// The default total balance in Jepsen's bank test (`:total-amount` in `jepsen.tests.bank`).
const USUAL_TOTAL: i64 = 100;

pub(super) fn is_bank(model: Model) -> bool {
    model
        .workload_info()
        .is_some_and(|it| matches!(it.workload, Workload::Bank | Workload::OverdraftBank))
}

pub(super) fn is_counter(model: Model) -> bool {
    model
        .workload_info()
        .is_some_and(|it| matches!(it.workload, Workload::Counter | Workload::PnCounter))
}

/// Checks the history of a workload.
pub(super) fn check(
    history: &mut RecordedHistory,
    workload: Workload,
    settings: &CheckSettings,
) -> Result<CheckReport, HistoryError> {
    let run = |history: &RecordedHistory| {
        WorkloadFindings::of(history, workload, InitialState::default())
    };
    match workload {
        Workload::Bank | Workload::OverdraftBank => bank(history, workload, settings.total),
        Workload::Counter | Workload::PnCounter => counter(history, workload, settings),
        Workload::Kafka => Ok(log(history, run(history)?)),
        Workload::TotalQueue => Ok(queue(history, run(history)?)),
        Workload::GrowOnlySet => {
            let text = match history.calls.iter().any(|call| call.mark == CallAnnotation::Final) {
                true => "the last read and every read marked `:final?` count as final reads",
                false => {
                    "no read is marked `:final?`, so only the last read counts as a final read"
                }
            };
            Ok(checked(run(history)?).assuming("final_reads", text))
        }
        _ => Ok(checked(run(history)?)),
    }
}

fn checked(findings: WorkloadFindings) -> CheckReport {
    let checked = CheckReport::new(findings.verdict());
    let WorkloadFindings { violations, kinds, notes, unchecked, .. } = findings;
    let checked = CheckReport { anomalies: violations, kinds, notes, ..checked };
    if unchecked.is_empty() || checked.verdict != Verdict::Holds {
        return checked;
    }
    let keys = abbreviated_list(unchecked.into_iter().map(|(key, why)| format!("{key} ({why})")));
    checked.assuming(
        "unchecked_keys",
        format!("the verdict excludes the keys that could not be checked: {keys}"),
    )
}

/// Iterates over the successful calls of the named function.
fn successful<'a>(
    history: &'a RecordedHistory,
    function: &'a str,
) -> impl Iterator<Item = &'a Call> {
    let is_match =
        move |call: &&Call| history.decode_single(call).is_ok_and(|it| it.function == function);
    history.calls.iter().filter(|call| call.is_ok()).filter(is_match)
}

fn bank(
    history: &RecordedHistory,
    workload: Workload,
    specified: Option<i64>,
) -> Result<CheckReport, HistoryError> {
    let run = |total| {
        WorkloadFindings::of(history, workload, InitialState { total, ..InitialState::default() })
    };
    if let Some(total) = specified {
        let text = format!("the bank holds {total} in total (from --total)");
        return Ok(checked(run(specified)?).assuming("total", text));
    }
    let usual = run(Some(USUAL_TOTAL))?;
    let other = usual.kinds.iter().find_map(|kind| match kind {
        Anomaly::WrongTotal { found, .. } => Some(*found),
        _ => None,
    });
    let Some(other) = other else {
        let text = format!(
            "the bank holds {USUAL_TOTAL} in total (Jepsen's default; change this with --total)"
        );
        return Ok(checked(usual).assuming("total", text));
    };
    // Check again without assuming a total, because reads that disagree with each other are a violation whatever the
    // total is.
    let mut checked = checked(run(None)?);
    if checked.is_violated() {
        let text = "the bank's total is unknown but constant (use --total to specify it)";
        return Ok(checked.assuming("total", text));
    }
    checked.verdict = Verdict::Unknown(format!(
        "the balances add up to {other}, but the history does not say how much money the bank started with. Pass \
         --total {other} if that amount is correct; otherwise pass the real total (Jepsen's default is {USUAL_TOTAL})"
    ));
    Ok(checked)
}

fn counter(
    history: &mut RecordedHistory,
    workload: Workload,
    settings: &CheckSettings,
) -> Result<CheckReport, HistoryError> {
    let (start, source) = match settings.initial.as_deref().map(str::trim) {
        None => (0, "change this with --initial"),
        Some("nil") => (0, "from --initial"),
        Some(text) => {
            let what = format!("`{text}` is not a valid initial value for a counter");
            (
                text.parse().map_err(|_| HistoryError::whole(what, "pass an integer"))?,
                "from --initial",
            )
        }
    };
    let known = InitialState { start, ..InitialState::default() };
    let run = |history: &mut RecordedHistory| {
        let text = format!("the counter starts at {start} ({source})");
        Ok::<_, HistoryError>(
            checked(WorkloadFindings::of(history, workload, known)?).assuming("initial", text),
        )
    };
    if workload == Workload::Counter {
        let checked = run(history)?;
        if !checked.is_violated() {
            return Ok(checked);
        }
        let text = "every read must be up to date; for an eventually consistent counter, such as Maelstrom's g-counter, \
                    pass --consistency eventual";
        return Ok(checked.assuming("consistency", text));
    }
    if history.calls.iter().any(|call| call.mark == CallAnnotation::Final) {
        return Ok(run(history)?
            .assuming("final_reads", "only the reads marked `:final?` must return the full sum"));
    }
    let mut calls = history.calls.clone();
    let finals = last_reads(history);
    finals.iter().for_each(|index| calls[*index].mark = CallAnnotation::Final);
    let lines =
        abbreviated_list(finals.iter().map(|index| history.location(calls[*index].last_line())));
    let lines = if finals.is_empty() { "there are none".to_owned() } else { lines };
    let text = format!(
        "no read is marked `:final?`, so the last read of each process counts as final if it started after all additions \
         ({lines})"
    );
    Ok(history.with_calls(Some(calls), run)?.assuming("final_reads", text))
}

/// Returns the index of each process's last operation, if that operation is a successful read. Excludes reads that
/// started before the last addition finished. Such a read need not show the final state, since its process simply
/// stopped early.
fn last_reads(history: &RecordedHistory) -> Vec<usize> {
    let mut last: BTreeMap<(Symbol, u32), Option<usize>> = BTreeMap::new();
    let mut added: BTreeMap<Symbol, u64> = BTreeMap::new();
    for (index, call) in history.calls.iter().enumerate() {
        let Ok(single) = history.decode_single(call) else { continue };
        let is_read = single.function == "read";
        last.insert((single.object, call.process), (is_read && call.is_ok()).then_some(index));
        if !is_read && call.outcome != Outcome::Failed {
            let until = added.entry(single.object).or_default();
            *until = call.ended.unwrap_or(call.invoked).max(*until);
        }
    }
    let is_late = |object, index: &usize| {
        added.get(&object).is_none_or(|it| *it < history.calls[*index].invoked)
    };
    let late =
        last.into_iter().filter_map(|((object, _), read)| read.filter(|it| is_late(object, it)));
    let mut late: Vec<usize> = late.collect();
    late.sort_unstable();
    late
}

/// Drops the violations that the history cannot prove. If the check no longer fails without them, the verdict is
/// unknown, with `why` as the reason.
fn without_unproven(
    mut findings: WorkloadFindings,
    is_unproven: fn(&Anomaly) -> bool,
    why: String,
) -> CheckReport {
    let mut kinds = findings.kinds.iter();
    findings.violations.retain(|_| !kinds.next().is_some_and(is_unproven));
    findings.kinds.retain(|kind| !is_unproven(kind));
    let mut checked = checked(findings);
    if !checked.is_violated() {
        checked.verdict = Verdict::Unknown(why);
    }
    checked
}

fn log(history: &RecordedHistory, findings: WorkloadFindings) -> CheckReport {
    let symbols = &history.symbols;
    let polls = |call: &Call| -> Vec<&[Symbol]> {
        let Ok(single) = history.decode_single(call) else { return Vec::new() };
        let value =
            if let CallResult::Value(found) = single.result { found } else { single.argument };
        let steps = symbols.items(value).unwrap_or_default().iter();
        let is_poll = |step: &&[Symbol]| {
            step.first()
                .is_some_and(|kind| symbols.written(*kind).trim_matches(['"', ':']) == "poll")
        };
        steps.filter_map(|step| symbols.items(*step)).filter(is_poll).collect()
    };
    let successful = || history.calls.iter().filter(|call| call.is_ok());
    let is_unseen = |kind: &Anomaly| {
        matches!(
            kind,
            Anomaly::Unseen { .. }
                | Anomaly::Skipped { .. }
                | Anomaly::Polled { is_back: false, .. }
        )
    };
    if let Some(call) = successful().find(|call| polls(call).iter().any(|poll| poll.len() == 1)) {
        let why = format!(
            "the poll at {} succeeded, but its result is not recorded. Try the test's \
             history.txt, which may contain the result",
            history.location(call.last_line())
        );
        let checked = without_unproven(findings, is_unseen, why);
        return CheckReport { lacks_results: !checked.is_violated(), ..checked };
    }
    if successful().all(|call| polls(call).is_empty()) {
        return without_unproven(findings, is_unseen, "no poll succeeded".to_owned());
    }
    checked(findings).assuming(
        "final_reads",
        "consumers polled every partition to its end before the test stopped",
    )
}

fn queue(history: &RecordedHistory, findings: WorkloadFindings) -> CheckReport {
    let is_lost = |kind: &Anomaly| matches!(kind, Anomaly::LeftBehind { .. });
    if !findings.kinds.iter().any(is_lost) {
        return checked(findings);
    }
    if successful(history, "drain").next().is_none() {
        let why = "some elements were never dequeued, but no drain succeeded, so they may still be in the queue";
        return without_unproven(findings, is_lost, why.to_owned());
    }
    let text = "a dequeue with an unknown outcome removed nothing, as in Jepsen";
    let is_in_doubt = |call: &Call| {
        call.outcome == Outcome::Unknown
            && history.decode_single(call).is_ok_and(|it| it.function == "dequeue")
    };
    match history.calls.iter().any(is_in_doubt) {
        true => checked(findings).assuming("unknown_outcomes", text),
        false => checked(findings),
    }
}
