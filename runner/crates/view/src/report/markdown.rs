//! Formats results as Markdown for a CI job summary.

use anstream::adapter::strip_str;
use sim_search::verdict::lines::{ListLength, remark_entries};
use sim_text::durations::spent;
use sim_text::paths::visible;
use sim_text::words::many;

use super::human::word;
use super::scenario_report::ScenarioReport;
use super::suite::SuiteReport;

/// The maximum number of failures to show in full. GitHub rejects summaries larger than a megabyte.
const MAX_FAILURES: usize = 50;
/// The maximum number of tables of `faults: each` to show, for the same reason.
const MAX_TABLES: usize = 50;

pub(super) fn text(suite: &SuiteReport<'_>) -> String {
    let verdict = suite.verdict();
    let why = verdict.headline();
    let mut text = format!("### {}: {why}\n\n{}", word(verdict.kind()).0, suite.size());
    if suite.scenarios > 1 {
        text += &format!("; slowest: {}", suite.slowest().join(", "));
    }
    text.push_str("\n\n");
    let remarks = remark_entries(verdict.remarks(), ListLength::Bounded);
    if !remarks.is_empty() {
        text += &format!("{}\n\n", block(&remarks.join("\n")));
    }
    let mut tables = suite.reports.iter().filter_map(|report| report.table.as_ref());
    for table in tables.by_ref().take(MAX_TABLES) {
        text += &format!("{}\n\n", block(&strip_str(&table.text).to_string()));
    }
    if let more @ 1.. = tables.count() {
        text += &format!("The results folder has {}.\n\n", many(more as u64, "more table"));
    }
    for ScenarioReport { path, brief, .. } in suite.failed().take(MAX_FAILURES) {
        text += &format!("#### {}\n\n{}\n\n", code(path), block(&strip_str(brief).to_string()));
    }
    if let Some(more) = suite.failed().count().checked_sub(MAX_FAILURES).filter(|more| *more > 0) {
        text += &format!("See the log for {more} more.\n\n");
    }
    text.push_str("<details><summary>All scenarios</summary>\n\n");
    text.push_str("| verdict | scenario | seeds | time | facts |\n|---|---|---|---|---|\n");
    for ScenarioReport { path, verdict, ran, elapsed, facts, .. } in suite.reports {
        let (path, verdict) = (code(path).replace('|', "\\|"), verdict.kind().name());
        let facts: Vec<_> =
            facts.iter().map(|fact| code(&fact.to_string()).replace('|', "\\|")).collect();
        let (time, facts) = (spent(*elapsed), facts.join("<br>"));
        text += &format!("| {verdict} | {path} | {ran} | {time} | {facts} |\n");
    }
    text + "\n</details>\n\n"
}

/// Formats text as inline code.
fn code(text: &str) -> String {
    format!("`{}`", visible(text).replace('`', "'"))
}

/// Formats text as a fenced code block. The fence is longer than any run of backticks in the text, so the text cannot
/// close the block early.
fn block(text: &str) -> String {
    let runs = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat((runs + 1).max(3));
    format!("{fence}text\n{}\n{fence}", text.trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fence_is_longer_than_those_inside() {
        assert_eq!(block("a `b`\n"), "```text\na `b`\n```");
        assert_eq!(code("a\nb`"), "`a\\u{a}b'`");
        assert_eq!(block("````"), "`````text\n````\n`````");
    }
}
