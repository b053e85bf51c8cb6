//! Adds the requests in a scenario's script to the report, together with the replies that they received.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use sim_core::{Duration, Time};
use sim_run::seed::history::{Operation, OperationStatus};
use sim_search::verdict::VerdictKind;
use sim_text::words::{WIDTH, clipped, many, readable, wrapped};

use super::INDENT;
use crate::report::{ExecutionDetails, SweepReport};

/// The maximum length of a request and its reply, in characters.
const LENGTH: usize = 200;
/// Collecting the replies requires an extra run. That run is skipped if the average run takes longer than this.
const LONG_RUN: Duration = Duration::from_secs(5);

/// Returns the scripted requests of the run with the first seed, each with its sender.
pub(super) fn requests(
    report: &SweepReport<'_>,
    session: &ExecutionDetails<'_>,
) -> Vec<(String, Operation)> {
    let (seed, ran) = (report.summary.seeds.start, report.summary.ran);
    let is_quick = session.elapsed.as_nanos() < LONG_RUN.as_nanos().saturating_mul(ran);
    if !is_quick || report.verdict.kind() == VerdictKind::Interrupted {
        return Vec::new();
    }
    report.prepared.script_history(seed)
}

/// Formats up to `limit` scripted requests and their results.
pub(super) fn script(operations: &[(String, Operation)], seed: u64, limit: usize) -> Vec<String> {
    if operations.is_empty() {
        return Vec::new();
    }
    let mut lines = vec![format!("{:INDENT$}requests and their replies in seed {seed}", "script")];
    let shown = most_informative(operations, limit);
    for (sender, operation) in &shown {
        let time = operation.invoked.time.since(Time::ZERO).to_string();
        let text = readable(&format!("{sender}: {} -> {}", operation.request, result(operation)));
        let rows = wrapped(&clipped(&text, LENGTH), WIDTH - INDENT);
        let labels = [&*time].into_iter().chain(std::iter::repeat(""));
        lines.extend(labels.zip(rows).map(|(label, row)| format!("{label:>10}  {row}")));
    }
    if shown.len() < operations.len() {
        let rest = many((operations.len() - shown.len()) as u64, "more request");
        lines.push(format!("{:INDENT$}and {rest}, which `replay --plot` shows", ""));
    }
    lines
}

fn result(operation: &Operation) -> &str {
    match (operation.how, operation.reply.as_deref()) {
        (OperationStatus::Ok, Some(reply)) if !reply.is_empty() => reply,
        (OperationStatus::Unknown, _) => "no reply",
        (how, _) => how.word(),
    }
}

/// Chooses which operations to show. It prefers rare replies over common ones such as `done`, and always keeps the last
/// few, because a script usually ends with its key result.
fn most_informative(operations: &[(String, Operation)], limit: usize) -> Vec<&(String, Operation)> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for (_, operation) in operations {
        *counts.entry(result(operation)).or_default() += 1;
    }
    let (before, last) = operations.split_at(operations.len().saturating_sub(limit / 3));
    let mut shown: Vec<_> = before.iter().collect();
    shown.sort_by_key(|(_, operation)| (counts[result(operation)], Reverse(operation.invoked)));
    shown.truncate(limit - last.len());
    shown.sort_by_key(|(_, operation)| operation.invoked);
    shown.extend(last);
    shown
}
