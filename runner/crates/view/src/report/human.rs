//! Formats the report that is printed to the terminal after a sweep. The report is 80 columns wide, and uses colour
//! only for problems and the verdict.
//!
//! This module assembles the report from the sections that its submodules format.

mod activity;
mod assertions;
mod coverage;
mod failures;
mod layout;
mod properties;
mod results;
mod script;

use anstyle::Style;

use self::activity::{exercised, unapplied_decisions};
use self::coverage::{coverage, unchecked_replies, untested};
pub use self::failures::causes;
use self::failures::{difference, failures, undecided};
pub(super) use self::failures::{example, kinds};
use self::layout::Layout;
use self::properties::{measured, properties};
pub use self::results::results_folder;
use crate::report::{ExecutionDetails, SweepReport, facts};
use crate::terminal::{BAD, DOUBTFUL, GOOD};
use sim_run::process::stopwatch::{pace, speed_up};
use sim_search::verdict::lines::ListLength;
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::durations::spent;
use sim_text::paths::visible;
use sim_text::words::{WIDTH, grouped, hex, many, wrapped};

/// The width of the label column.
const INDENT: usize = 12;

/// Formats the report. It contains colour codes, which the output stream removes if colours are disabled.
pub fn summary(
    report: &SweepReport<'_>,
    session: &ExecutionDetails<'_>,
    is_verbose: bool,
) -> String {
    let summary = report.summary;
    // The description and the script are the answer of a worked example, but would only delay an unexpected failure.
    let (description, requests) = match summary.has_failed() && !is_verbose {
        true => ("", Vec::new()),
        false => (report.about, script::requests(report, session)),
    };
    let render = |layout: Layout, coverage: Vec<String>| {
        let activity =
            if layout.is_verbose { exercised(summary) } else { unapplied_decisions(summary) };
        let mut sections = vec![
            header(report, session, layout),
            wrapped(description.trim(), WIDTH),
            script::script(&requests, summary.seeds.start, layout.requests),
        ];
        sections.extend(failures(report, session, layout));
        sections.extend([default_limits(report), undecided(report, session), difference(report)]);
        let body = [
            properties(report, layout),
            assertions::assertions(summary, layout),
            [facts::lines(summary), measured(summary)].concat(),
            [activity, unchecked_replies(report), untested(report, layout)].concat(),
            sweep_details(report, session, layout),
        ];
        match layout.is_verbose {
            true => sections.extend(body),
            false => sections.push(body.concat()),
        }
        sections.extend([coverage, verdict(&report.verdict, is_verbose)]);
        separated(sections, layout)
    };
    // The table of `--coverage` was requested in addition to the report, so it does not count towards its length.
    let layout = match is_verbose {
        true => Layout::VERBOSE,
        false => Layout::fitting(summary.failures.len(), |layout| render(layout, Vec::new())),
    };
    joined(&render(layout, coverage(summary)))
}

/// Says how to raise each default limit that has turned out to be too short for a run.
fn default_limits(report: &SweepReport<'_>) -> Vec<String> {
    let limits = report.summary.failures.values().filter_map(|it| it.sufficient_limit.as_ref());
    let mut advice = Vec::from_iter(limits.map(super::default_limit::advice));
    // `reply` and `still_works` have the same limit, and so the same declaration.
    advice.dedup_by(|one, other| one.last() == other.last());
    advice.concat()
}

/// Formats the short report for `--quiet`, which shows only the runs to examine and the verdict.
pub fn brief(report: &SweepReport<'_>, session: &ExecutionDetails<'_>, is_verbose: bool) -> String {
    let layout = Layout { explains_groups: is_verbose, ..Layout::VERBOSE };
    let mut sections = failures(report, session, layout);
    sections.extend([
        default_limits(report),
        undecided(report, session),
        difference(report),
        verdict(&report.verdict, false),
    ]);
    joined(&separated(sections, Layout::VERBOSE))
}

fn separated(mut sections: Vec<Vec<String>>, layout: Layout) -> Vec<String> {
    sections.retain(|lines| !lines.is_empty());
    if layout.is_spaced { sections.join(&String::new()) } else { sections.concat() }
}

fn joined(lines: &[String]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// Formats the report's heading, such as `scenarios/partition.yaml (protocol raft): 10,000 seeds in 12.3s`.
fn header(report: &SweepReport<'_>, session: &ExecutionDetails<'_>, layout: Layout) -> Vec<String> {
    let seeds = seeds_of(report.summary);
    let (path, protocol) = (visible(report.path), report.protocol);
    let elapsed = spent(session.elapsed);
    let mut lines = vec![format!("{path} (protocol {protocol}): {seeds} in {elapsed}")];
    if layout::columns(&lines[0]) > WIDTH {
        lines = vec![path.to_string(), format!("  (protocol {protocol}): {seeds} in {elapsed}")];
    }
    for one in report.overrides {
        lines.push(format!("  with {one}"));
    }
    for program in &report.prepared.compiled().config_usage.native_programs {
        lines.push(format!("  runs {}", visible(program)));
    }
    if let Some(roles) = report.prepared.roles().filter(|_| layout.has_context) {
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

/// Word-wraps a text beside a label.
pub(super) fn labelled(mut label: &str, text: &str) -> Vec<String> {
    let lines = wrapped(text, WIDTH - INDENT).into_iter();
    lines.map(|line| format!("{:INDENT$}{line}", std::mem::take(&mut label))).collect()
}

fn sweep_details(
    report: &SweepReport<'_>,
    session: &ExecutionDetails<'_>,
    layout: Layout,
) -> Vec<String> {
    let summary = report.summary;
    let speed = [
        pace(summary.ran, " seeds", session.elapsed),
        match speed_up(summary.simulated_ns, session.elapsed) {
            0 => String::from("slower than real time"),
            times => format!("{}x real time", grouped(times)),
        },
        many(session.jobs as u64, "thread"),
    ];
    let mut lines = if layout.is_verbose { paragraph("speed", &speed) } else { Vec::new() };
    let fingerprint = format!("{:INDENT$}{}", "fingerprint", hex(summary.fingerprint));
    if let Some(twice) = report.determinism.as_ref().filter(|twice| twice.difference.is_none()) {
        let seeds = many(twice.seeds, "seed");
        lines.push(format!("{fingerprint}; {seeds} ran twice with the same result"));
    } else if layout.is_verbose || !summary.has_failed() {
        lines.push(fingerprint);
    }
    if let Some(saved) = session.results.as_ref().filter(|_| layout.has_files) {
        lines.extend(results::saved_files(saved));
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

/// Formats the last lines of the report: the list of remarks, and the verdict line.
pub fn verdict(verdict: &Verdict, is_verbose: bool) -> Vec<String> {
    let (word, style) = word(verdict.kind());
    let length = if is_verbose { ListLength::Complete } else { ListLength::Bounded };
    verdict.lines(word, length, |word| format!("{style}{word}{style:#}"))
}
