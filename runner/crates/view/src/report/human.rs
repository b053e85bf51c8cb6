//! Formats the report that is printed to the terminal after a sweep. The report is 80 columns wide, and uses colour
//! only for problems and the verdict.
//!
//! This module assembles the report from the sections that its submodules format.

mod activity;
mod coverage;
mod failures;
mod properties;
mod script;
mod untested;

use anstyle::Style;

use self::activity::exercised;
use self::coverage::{coverage, untested};
pub(super) use self::failures::example;
use self::failures::{difference, failures};
use self::properties::{measured, properties};
use crate::report::{ExecutionDetails, FinalVerdict, SavedResults, SweepReport, VerdictKind};
use crate::terminal::{BAD, DOUBTFUL, GOOD};
use sim_record::run::stopwatch::{pace, speed_up};
use sim_record::summary::SweepSummary;
use sim_text::durations::spent;
use sim_text::paths::visible;
use sim_text::words::{WIDTH, grouped, hex, many, wrapped};

/// The width of the label column.
const INDENT: usize = 12;

/// Formats the full report. It contains colour codes, which the output stream removes if colours are disabled.
pub fn summary(report: &SweepReport<'_>, session: &ExecutionDetails<'_>) -> String {
    let mut lines = header(report, session);
    lines.push(String::new());
    lines.extend(about(report.about));
    lines.extend(script::script(report, session));
    lines.extend(properties(report.summary, &report.prepared.invariants()));
    lines.push(String::new());
    lines.extend(measured(report.summary));
    lines.extend(exercised(report.summary));
    lines.extend(untested(report));
    lines.extend(coverage(report.summary));
    lines.push(String::new());
    lines.extend(sweep_details(report, session));
    lines.extend(failures(report, session));
    lines.extend(difference(report));
    lines.push(String::new());
    lines.extend(verdict(&report.ending));
    joined(&lines)
}

/// Formats the short report for `--quiet`, which shows only the violations and the verdict.
pub fn brief(report: &SweepReport<'_>, session: &ExecutionDetails<'_>) -> String {
    let mut lines = failures(report, session);
    lines.extend(difference(report));
    if !lines.is_empty() {
        lines.remove(0);
        lines.push(String::new());
    }
    lines.extend(verdict(&report.ending));
    joined(&lines)
}

fn joined(lines: &[String]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// Formats the report's heading, such as `scenarios/partition.yaml (protocol raft): 10,000 seeds in 12.3s`.
fn header(report: &SweepReport<'_>, session: &ExecutionDetails<'_>) -> Vec<String> {
    let seeds = seeds_of(report.summary);
    let (path, protocol) = (visible(report.path), report.protocol);
    let elapsed = spent(session.elapsed);
    let mut lines = vec![format!("{path} (protocol {protocol}): {seeds} in {elapsed}")];
    for one in report.overrides {
        lines.push(format!("  with {one}"));
    }
    for program in report.prepared.config_usage().native_programs {
        lines.push(format!("  runs {}", visible(&program)));
    }
    if let Some(roles) = report.prepared.roles() {
        let roles = wrapped(&format!("initial roles: {roles}"), WIDTH - 2);
        lines.extend(roles.iter().map(|line| format!("  {line}")));
    }
    lines
}

/// Word-wraps a scenario's description, and adds a blank line after it.
pub(super) fn about(text: &str) -> Vec<String> {
    let mut lines = wrapped(text.trim(), WIDTH);
    lines.extend((!lines.is_empty()).then(String::new));
    lines
}

/// Describes the seeds that ran, such as `100 seeds (500..600)`.
pub fn seeds_of(summary: &SweepSummary) -> String {
    match (summary.ran, summary.seeds.start) {
        (0, _) => String::from("no seeds"),
        (1, from) => format!("seed {from}"),
        (ran, 0) => many(ran, "seed"),
        (ran, from) => format!("{} ({from}..{})", many(ran, "seed"), from + ran),
    }
}

/// Formats a labelled list, wrapping only between items.
pub(super) fn paragraph(label: &str, items: &[String]) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = format!("{label:INDENT$}");
    let mut is_new = true;
    for (position, item) in items.iter().enumerate() {
        let comma = if position + 1 < items.len() { "," } else { "" };
        let needed =
            line.chars().count() + usize::from(!is_new) + item.chars().count() + comma.len();
        if !is_new && needed > WIDTH {
            lines.push(std::mem::replace(&mut line, " ".repeat(INDENT)));
            is_new = true;
        }
        line.push_str(if is_new { "" } else { " " });
        line.push_str(item);
        line.push_str(comma);
        is_new = false;
    }
    lines.extend((!is_new).then_some(line));
    lines
}

fn sweep_details(report: &SweepReport<'_>, session: &ExecutionDetails<'_>) -> Vec<String> {
    let summary = report.summary;
    let speed = [
        pace(summary.ran, " seeds", session.elapsed),
        match speed_up(summary.simulated_ns, session.elapsed) {
            0 => String::from("slower than real time"),
            times => format!("{}x real time", grouped(times)),
        },
        many(session.jobs as u64, "thread"),
    ];
    let mut lines = paragraph("speed", &speed);
    let mut fingerprint = hex(summary.fingerprint);
    if let Some(twice) = report.determinism.as_ref().filter(|twice| twice.difference.is_none()) {
        let seeds = many(twice.seeds, "seed");
        fingerprint.push_str(&format!("; {seeds} ran twice with the same result"));
    }
    lines.push(format!("{:INDENT$}{fingerprint}", "fingerprint"));
    if let Some(SavedResults { folder, failures, earlier_failures }) = &session.results {
        let mut files = folder.join("summary.json").display().to_string();
        if *failures > 0 {
            files += &format!(", {}/ ({})", SavedResults::FAILURES, many(*failures as u64, "file"));
        }
        lines.push(format!("{:INDENT$}{files}", "results"));
        if *earlier_failures > 0 {
            let (name, count) =
                (SavedResults::EARLIER_FAILURES, many(*earlier_failures as u64, "file"));
            lines.push(format!("{:INDENT$}{name}/ ({count}, kept until you use --prune)", ""));
        }
    }
    lines
}

/// Returns the label and the colour with which a verdict is printed.
pub(super) const fn word(word: VerdictKind) -> (&'static str, Style) {
    match word {
        VerdictKind::Passed => ("PASSED", GOOD),
        VerdictKind::Failed => ("FAILED", BAD),
        VerdictKind::Unmet => ("UNMET", BAD),
        VerdictKind::Inconclusive => ("INCONCLUSIVE", DOUBTFUL),
        VerdictKind::Interrupted => ("INTERRUPTED", DOUBTFUL),
    }
}

/// Formats the last lines of the report: the verdict and the reasons for it.
pub fn verdict(ending: &FinalVerdict) -> Vec<String> {
    let (word, style) = word(ending.word);
    let text = format!("{word}: {}", ending.why.join("; "));
    let mut lines = wrapped(&text, WIDTH);
    if let Some(first) = lines.first_mut() {
        *first = first.replacen(word, &format!("{style}{word}{style:#}"), 1);
    }
    lines
}
