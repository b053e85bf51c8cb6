//! The section of the terminal report that counts the faults, messages and requests in all runs.

use sim_core::internal::check::builtin;
use sim_core::internal::counters::RunCounters;
use sim_search::verdict::summary::SweepSummary;
use sim_text::durations::rough;
use sim_text::table::{Cell, aligned};
use sim_text::words::{grouped, many};

use super::{INDENT, labelled, paragraph};
use crate::report::fault_counts::faults;
use crate::terminal::DOUBTFUL;
use crate::verified::VerifiedCounts;

/// Formats the counts of faults, messages and requests, which let the reader see how much the runs actually tested.
pub(super) fn exercised(summary: &SweepSummary) -> Vec<String> {
    let totals = &summary.totals;
    let faults = faults(totals.faults, totals.cut_steps);
    let mut kinds: Vec<(&str, u64)> = summary
        .expectations
        .words
        .messages
        .iter()
        .copied()
        .zip(totals.kinds.iter().copied())
        .collect();
    kinds.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let mut lines = schedule(summary);
    lines.extend(paragraph("faults", &faults));
    lines.extend(traffic(totals, &kinds));
    if summary.expectations.has_clients {
        if let Some(counts) = summary.service().map(|service| service.requests) {
            let outcomes = [
                ("succeeded", counts.succeeded),
                ("failed", counts.failed),
                ("with no reply", counts.unanswered),
                ("still pending", counts.pending),
            ];
            lines.extend(paragraph("outcomes", &breakdown("in total", &outcomes)));
        }
        lines.extend(failed_requests(summary));
        if let Some(waited) = summary.reached.get(builtin::CLIENT_BUSY) {
            let waited = format!("{} had to wait for a busy client", many(waited.times, "request"));
            lines.extend(paragraph("", &[waited]));
        }
        let latencies = summary.successes().latencies;
        let [median, p99] = [500, 990].map(|permille| latencies.permille(permille));
        if let (Some(median), Some(p99)) = (median, p99) {
            let longest = rough(latencies.longest());
            let (median, p99) = (rough(median), rough(p99));
            lines.push(format!("{:INDENT$}p50 {median}, p99 {p99}, max {longest}", "latency"));
        }
    }
    lines.extend(verified(summary));
    lines
}

/// Shows what the checker of each property verified.
fn verified(summary: &SweepSummary) -> Vec<String> {
    let mut lines = Vec::new();
    for (property, verified) in summary.verified() {
        let mut phrases = VerifiedCounts::new(verified).phrases();
        phrases[0].insert_str(0, &format!("{property}: "));
        lines.extend(paragraph(if lines.is_empty() { "verified" } else { "" }, &phrases));
    }
    lines
}

/// Shows how many of the generated requests of each kind failed, as in `3 of 120 put`.
fn failed_requests(summary: &SweepSummary) -> Vec<String> {
    let failed = summary.requests_by_kind().filter(|(_, counts)| counts.failed > 0);
    let items = failed.map(|(kind, counts)| {
        format!("{} of {} {kind}", grouped(counts.failed), grouped(counts.answered + counts.failed))
    });
    paragraph("  failed", &items.collect::<Vec<_>>())
}

/// Formats the message counts. Each line shows a total, followed by the counts that add up to it.
///
/// `sent` and `delivered` count only messages between nodes, and `delivered` includes duplicates. The other counters
/// also include client requests and replies, so they cannot be shown as a breakdown of `sent`.
fn traffic(totals: &RunCounters, kinds: &[(&str, u64)]) -> Vec<String> {
    let mut lines = Vec::new();
    if totals.sent > 0 {
        let (sent, delivered) = (grouped(totals.sent), grouped(totals.delivered));
        let items = match totals.sent.checked_sub(totals.delivered) {
            Some(rest) if totals.duplicated == 0 => breakdown(
                "sent between nodes",
                &[("delivered", totals.delivered), ("not delivered", rest)],
            ),
            _ => vec![format!(
                "{sent} sent between nodes ({delivered} deliveries, counting duplicates)"
            )],
        };
        lines.extend(paragraph("messages", &items));
        if kinds.len() > 1 {
            lines.extend(paragraph("  by type", &counted(kinds.iter().copied())));
        }
    }
    let dropped = [
        ("by random loss", totals.lost),
        ("on cut links", totals.cut),
        ("at crashed nodes", totals.to_the_down),
    ];
    let what = match dropped.iter().map(|(_, count)| count).sum::<u64>() {
        1 => "message, including client traffic",
        _ => "messages, including client traffic",
    };
    lines.extend(paragraph("dropped", &breakdown(what, &dropped)));
    let others =
        [("duplicated", "", totals.duplicated), ("held back", " on stalled links", totals.held)];
    for (label, place, count) in others.into_iter().filter(|(.., count)| *count > 0) {
        let messages = many(count, "message");
        lines.push(format!("{label:INDENT$}{messages}{place} (client traffic included)"));
    }
    lines
}

/// Formats each non-zero count in `parts`, and prefixes the first item with the total, as in `12 in total: 10 answered`
/// and `2 refused`. Returns an empty list if all the counts are zero.
fn breakdown(what: &str, parts: &[(&str, u64)]) -> Vec<String> {
    let total = grouped(parts.iter().map(|(_, count)| count).sum());
    let mut items = counted(parts.iter().copied());
    if let Some(first) = items.first_mut() {
        *first = format!("{total} {what}: {first}");
    }
    items
}

/// Shows how many runs applied each entry in the scenario's `schedule`, or just a total if there are many entries.
fn schedule(summary: &SweepSummary) -> Vec<String> {
    const SHOWN: usize = 8;
    let decisions = &summary.expectations.schedule;
    if decisions.len() > SHOWN {
        let taken = summary.taken.iter().filter(|runs| **runs > 0).count() as u64;
        let all = many(decisions.len() as u64, "decision");
        return paragraph("schedule", &[format!("{} of {all} applied", grouped(taken))]);
    }
    let rows = decisions.iter().zip(&summary.taken).enumerate();
    let rows: Vec<[Cell; 3]> = rows
        .map(|(place, ((_, anchor), &runs))| {
            let label = if place == 0 { "schedule" } else { "" };
            let taken = match runs {
                0 => Cell::styled(String::from("NEVER APPLIED"), DOUBTFUL),
                runs => format!("applied in {}", many(runs, "run")).into(),
            };
            [Cell::from(label).at_least(INDENT - 2), anchor.as_str().into(), taken]
        })
        .collect();
    aligned(&rows)
}

/// Lists the entries of the scenario's `schedule` that no run applied.
pub(super) fn unapplied_decisions(summary: &SweepSummary) -> Vec<String> {
    let decisions = summary.expectations.schedule.iter().zip(&summary.taken);
    let unapplied =
        decisions.filter(|(_, runs)| **runs == 0).map(|((_, anchor), _)| anchor.as_str());
    let text = match &unapplied.collect::<Vec<_>>()[..] {
        [] => return Vec::new(),
        [only] => format!("NEVER APPLIED: {only}"),
        [first, rest @ ..] => {
            format!("NEVER APPLIED: {first}, and {}", many(rest.len() as u64, "more decision"))
        }
    };
    labelled("schedule", &text)
}

/// Formats the non-zero counts, as in `1,234 delivered`.
fn counted<'a>(counts: impl Iterator<Item = (&'a str, u64)>) -> Vec<String> {
    counts
        .filter(|(_, count)| *count > 0)
        .map(|(name, count)| format!("{} {name}", grouped(count)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_counts_add_up_to_a_stated_total() {
        // The 430 messages dropped at crashed nodes are mostly client requests, which `sent` does not count.
        let totals = RunCounters {
            sent: 430,
            delivered: 20,
            cut: 5,
            to_the_down: 430,
            ..RunCounters::default()
        };
        let expected = [
            "messages    430 sent between nodes: 20 delivered, 410 not delivered",
            "  by type   400 Ping, 30 Pong",
            "dropped     435 messages, including client traffic: 5 on cut links,",
            "            430 at crashed nodes",
        ];
        assert_eq!(traffic(&totals, &[("Ping", 400), ("Pong", 30)]), expected);
        let totals =
            RunCounters { sent: 10, delivered: 12, duplicated: 3, ..RunCounters::default() };
        let expected = [
            "messages    10 sent between nodes (12 deliveries, counting duplicates)",
            "duplicated  3 messages (client traffic included)",
        ];
        assert_eq!(traffic(&totals, &[]), expected);
    }
}
